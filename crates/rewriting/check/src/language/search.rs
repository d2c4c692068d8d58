//! The search of one instance for violations of safety properties, on its net if it has one.

use itertools::Itertools;
use paramcheck_dispatch::Finding;
use paramcheck_dispatch::verifiers::Verifier;
use paramcheck_explicit::cluster::Job;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{CheckResult, Choice, Decided, Failure, Options, Property, Reason, Unknown};
use paramcheck_rewriting_engine::nets::system::search::{Reduction, symmetry_pays};
use paramcheck_rewriting_engine::system::ProtocolSystem;
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_protocol::codes::NO_INITIAL_STATE;
use paramcheck_rewriting_protocol::instance::Instance;
use paramcheck_rewriting_protocol::semantics::{Halt, Interpreter};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::Span;

use super::instance;
use super::model::RewritingModel;
use super::properties::net_error;
use super::semantics::Reference;
use paramcheck_rewriting_strategy::protocol::foreign::run_verifier;
use paramcheck_rewriting_strategy::protocol::{
    Counterexample, Searched, Violation, no_system, not_built, search,
};
use paramcheck_rewriting_strategy::{Status, net, protocol};

/// The values of `--reduction`.
pub(super) const REDUCTIONS: &[Choice] = &[
    Choice { name: "none", help: "visit every reachable state" },
    Choice { name: "stubborn", help: "partial-order reduction by stubborn sets; preserves deadlocks only" },
    Choice { name: "symmetry", help: "identify states that differ by a permutation of symmetric components" },
    Choice { name: "all", help: "every reduction that is sound for the properties" },
];

/// The number of states up to which a check uses no symmetry by default, so that it reports their exact number.
const UNREDUCED_STATES: usize = 10_000;

/// An instance as guarded commands.
pub(super) struct Prepared<'a> {
    pub(super) instance: Instance<'a>,
    pub(super) system: ProtocolSystem,
}

/// An instance in the encoding that is searched fastest.
pub(super) struct Encoded<'a> {
    model: &'a RewritingModel,
    pub(super) net: &'a Net,
    /// The commands, unless the net describes the whole instance.
    pub(super) commands: Option<Prepared<'a>>,
}

/// A safety property with its meaning.
#[derive(Clone, Copy)]
pub(super) struct Wanted<'a> {
    pub(super) property: &'a Property,
    pub(super) violation: &'a Violation,
}

fn net_errors(wanted: &[Wanted<'_>]) -> Vec<NamedError> {
    wanted.iter().map(|wanted| net_error(wanted.property, wanted.violation)).collect()
}

impl Encoded<'_> {
    pub(super) fn has_initial_state(&self) -> bool {
        self.commands.as_ref().is_none_or(|commands| commands.system.has_initial_state())
    }

    /// Whether the assumptions exclude the instance, so that it has no initial state by design.
    pub(super) fn is_excluded(&self) -> bool {
        self.commands.as_ref().is_some_and(|commands| commands.instance.parameter_values().is_empty())
    }

    /// Searches for a counterexample to each property. Without properties, it visits all reachable states.
    pub(super) fn search(
        &self,
        wanted: &[Wanted<'_>],
        reduction: Reduction,
        limits: &Limits<'_>,
    ) -> Searched<CheckResult> {
        let Some(Prepared { instance, system }) = &self.commands else {
            let errors = net_errors(wanted);
            let searched = net::search(&self.model.core.system, self.net, &errors, reduction, limits);
            return searched.map(|at, sequence| {
                self.model.violated_on_net(wanted[at].property, Some(&errors[at]), self.net, &sequence)
            });
        };
        let violations = wanted.iter().map(|wanted| wanted.violation).collect_vec();
        search(instance, system, &violations, reduction, limits)
            .map(|at, run| self.violated(instance, wanted[at], run, limits.budget))
    }

    /// Like [`Encoded::search`], with the user's reductions. By default, a large instance is reduced by symmetry if
    /// that pays.
    pub(super) fn search_reduced(
        &self,
        wanted: &[Wanted<'_>],
        options: &Options<'_>,
        limits: &Limits<'_>,
    ) -> Searched<CheckResult> {
        let mut reduction = reduction(options);
        if options.reduction.is_some() || options.cluster.is_some() || limits.max_states <= UNREDUCED_STATES {
            return self.search(wanted, reduction, limits);
        }
        let brief = self.search(wanted, reduction, &Limits { max_states: UNREDUCED_STATES, ..*limits });
        if brief.incomplete.as_ref().is_none_or(|limit| limit.reason != Reason::StateLimit) {
            return brief;
        }
        reduction.symmetry = self.symmetry_pays(wanted, limits.budget);
        let mut whole = self.search(wanted, reduction, limits);
        // The second search may be stopped before it finds these counterexamples again.
        for (first, second) in brief.found.into_iter().zip(&mut whole.found) {
            if !matches!(first, Ok(Status::Unknown(_))) {
                *second = first;
            }
        }
        whole
    }

    fn symmetry_pays(&self, wanted: &[Wanted<'_>], budget: &Budget) -> bool {
        let Some(Prepared { instance, system }) = &self.commands else {
            let errors = net_errors(wanted);
            let formulas = errors.iter().map(|error| &error.formula).collect_vec();
            return symmetry_pays(&self.model.core.system, self.net, &formulas, budget);
        };
        protocol::symmetry_pays(instance, system, &wanted.iter().map(|wanted| wanted.violation).collect_vec())
    }

    /// Decides a property on the triples of the instance.
    pub(super) fn run_verifier(
        &self,
        verifier: &Verifier<'_>,
        wanted: Wanted<'_>,
        budget: &Budget,
    ) -> Finding<CheckResult> {
        let Wanted { property, violation } = wanted;
        let Some(Prepared { instance, system }) = &self.commands else {
            let core = &self.model.core;
            let error = net_error(property, violation);
            let finding =
                net::run_verifier(verifier, &core.source.name, &core.system, self.net, &error, budget);
            return finding
                .map(|sequence| self.model.violated_on_net(property, Some(&error), self.net, &sequence));
        };
        run_verifier(verifier, instance, system, &property.name, violation, budget)
            .map(|run| self.violated(instance, wanted, run, budget))
    }

    fn violated(
        &self,
        instance: &Instance<'_>,
        wanted: Wanted<'_>,
        run: Counterexample,
        budget: &Budget,
    ) -> Decided {
        self.model.announce_violation(wanted.property, budget);
        let interpreter = Interpreter::new(instance, &budget.for_evidence());
        Reference::new(self.model, interpreter).violated(wanted.property, wanted.violation, run)
    }
}

impl RewritingModel {
    /// Like [`Self::prepare`], but does not ground an instance that its net describes.
    pub(super) fn encode<'a>(
        &'a self,
        unfolded: &'a instance::Instance,
        limits: &Limits<'_>,
    ) -> Result<Result<Encoded<'a>, Unknown>, Failure> {
        let commands =
            if self.plain.is_some() { Ok(None) } else { self.prepare(unfolded, limits)?.map(Some) };
        Ok(commands.map(|commands| Encoded { model: self, net: &unfolded.net, commands }))
    }

    /// Grounds an instance. The inner error is the limit that prevented it.
    ///
    /// # Errors
    /// An `init` condition has a runtime error.
    pub(super) fn prepare<'a>(
        &'a self,
        unfolded: &'a instance::Instance,
        limits: &Limits<'_>,
    ) -> Result<Result<Prepared<'a>, Unknown>, Failure> {
        let instance = match self.instance(&unfolded.net, limits.budget) {
            Ok(instance) => instance,
            Err(reason) => return Ok(Err(not_built(reason))),
        };
        match ProtocolSystem::new(&instance, limits.max_states, limits.budget) {
            Ok(system) => Ok(Ok(Prepared { instance, system })),
            Err(reason) => no_system(reason, limits.max_states)
                .map(Err)
                .ok_or_else(|| self.initial_fault(&instance, limits.budget)),
        }
    }

    fn initial_fault(&self, instance: &Instance<'_>, budget: &Budget) -> Failure {
        let interpreter = Interpreter::new(instance, budget);
        let (span, problem) = match interpreter.initial_states(&interpreter.partial(), &mut |_| true) {
            Err(Halt::Fault(fault)) => (fault.span, fault.problem),
            _ => (self.initial_span(), String::new()),
        };
        let error =
            Diagnostic::new(&NO_INITIAL_STATE, "an `init` condition causes a runtime error", span, problem);
        error.help("test the reference or the index first, as in `p != none & p.x`").into()
    }

    /// The position of the `init` conditions, or else of the assumptions or the first variable.
    pub(super) fn initial_span(&self) -> Span {
        let (assumptions, conditions) = self.protocol.initial.split_at(self.protocol.parameters.conditions);
        let variables = self.protocol.variables.iter().map(|variable| variable.span);
        conditions
            .iter()
            .chain(assumptions)
            .map(|condition| condition.span)
            .chain(variables)
            .next()
            .unwrap_or_default()
    }

    /// The error that no instance with `components` has an initial state.
    pub(super) fn no_initial_state(&self, components: &str) -> Failure {
        let error = Diagnostic::new(
            &NO_INITIAL_STATE,
            format!("no instance with {components} has an initial state"),
            self.initial_span(),
            "",
        );
        error.help("`init` only selects among the initial values; give the variables that it constrains the value `any`. If it needs more components, use --size").into()
    }
}

/// The limits of a search in one instance.
pub(super) fn search_limits<'a>(
    options: &Options<'a>,
    instance: &instance::Instance,
    budget: &'a Budget,
) -> Limits<'a> {
    Limits {
        threads: options.threads,
        max_states: options.state_limit(),
        memory: options.memory.and_then(|bytes| usize::try_from(bytes).ok()),
        job: options.cluster.map(|cluster| Job::of(cluster).part(&instance.tree)),
        ..Limits::new(budget)
    }
}

pub(super) fn reduction(options: &Options<'_>) -> Reduction {
    Reduction {
        stubborn: matches!(options.reduction, Some("stubborn" | "all")),
        symmetry: matches!(options.reduction, Some("symmetry" | "all")),
    }
}

/// Notifies the other processes of the cluster that this process will not join their next search.
pub(super) fn withdraw(options: &Options<'_>, limit: &Unknown, budget: &Budget) {
    if let (Some(cluster), Some(stop)) = (options.cluster, limit.reason.stop()) {
        Job::of(cluster).withdraw(stop, budget);
    }
}
