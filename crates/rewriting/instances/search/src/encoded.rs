//! The search of one instance for violations of safety properties, on its net if it has one.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_checker::Finding;
use paramcheck_checker::Status;
use paramcheck_checker::verifiers::Verifier;
use paramcheck_explicit::cluster::Job;
use paramcheck_explicit::result::{Limits, Traversal};
use paramcheck_interface::{Choice, Options, Property, Reason, Unknown};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, Representation};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_protocol::semantics::{Halt, Interpreter};
use paramcheck_rewriting_successors::interpreted::Interpreted;
use paramcheck_rewriting_successors::nets::system::search::{Reduction, symmetry_pays};
use paramcheck_rewriting_successors::system::{NoSystem, ProtocolSystem};
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, try_unfold};

use super::sweep::Observations;
use super::system::Searchable;
use crate::foreign::run_verifier;
use crate::initial::has_initial_fault;
use crate::net::{self, ExpansionNet};
use crate::safety::{self, Counterexample, Searched, Violation, no_system, not_built, search};
use crate::subject::{Invalid, Subject};
use crate::temporal::{Lasso, Refutation};

/// The number of values in all initial states of an interned instance that is searched by novelty. These states are stored
/// before the first step, and their work does not depend on their size. So the limit on work does not bound their memory.
const MAX_INITIAL_VALUES: usize = 1 << 22;

/// The values of `--reduction`.
pub const REDUCTIONS: &[Choice] = &[
    Choice { name: "none", help: "visit every reachable state" },
    Choice { name: "all", help: "merge symmetric states; in LAbS, skip messages that have no effect" },
];

/// The number of states up to which a check uses no symmetry by default, so that it reports their exact number.
const UNREDUCED_STATES: usize = 1_000;

/// A counterexample that the reference semantics has confirmed.
#[derive(Clone, Debug)]
pub struct Violated {
    /// The instance.
    pub net: Net,
    /// The representation of the states of the run.
    pub representation: Representation,
    /// The run.
    pub run: Run,
    /// The search that has found it, which says whether it is a shortest one.
    pub finder: Finder,
}

impl Violated {
    /// Wraps the result of a breadth-first search.
    pub fn new(instance: &Instance<'_>, run: Run) -> Self {
        Violated {
            net: instance.net.clone(),
            representation: instance.representation.clone(),
            run,
            finder: Finder::BreadthFirst,
        }
    }

    /// Records that only the instances with fewer than `size` components are known to have no counterexample.
    pub fn beyond(mut self, size: usize) -> Violated {
        if self.finder == Finder::BreadthFirst && self.net.tree().size() > size {
            self.finder = Finder::SingleInstance;
        }
        self
    }
}

/// A run that violates a property.
#[derive(Clone, Debug)]
pub enum Run {
    /// A finite run to an error state.
    Steps(Counterexample),
    /// A run that violates a temporal property.
    Lasso(Refutation),
}

impl Run {
    /// Returns the number of steps, with one round of a cycle.
    pub fn length(&self) -> usize {
        match self {
            Run::Steps(run) | Run::Lasso(Refutation { lasso: Lasso { run, .. }, .. }) => run.steps.len(),
        }
    }
}

/// A kind of search.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Finder {
    /// Breadth-first search.
    BreadthFirst,
    /// The same in one instance, although smaller ones have not all been searched.
    SingleInstance,
    /// A directed or a symbolic search.
    Heuristic,
    /// A random walk, in an instance that may be larger than necessary.
    RandomWalk,
}

impl Finder {
    /// Whether its counterexample is a shortest one in its instance.
    pub fn is_exhaustive(self) -> bool {
        matches!(self, Finder::BreadthFirst | Finder::SingleInstance)
    }
}

/// An instance as guarded commands.
pub struct Prepared<'a> {
    /// The layout of its variables.
    pub instance: Instance<'a>,
    /// The commands.
    pub system: ProtocolSystem,
}

/// An instance in the encoding that is searched fastest.
pub struct Encoded<'a> {
    /// The net of its architecture.
    pub net: &'a Net,
    encoding: Encoding<'a>,
}

enum Encoding<'a> {
    Net(Box<ExpansionNet<'a>>),
    Commands(Box<Prepared<'a>>),
    Interned(Box<Instance<'a>>, Interpreted),
}

/// A safety property with its meaning.
#[derive(Clone, Copy)]
pub struct Wanted<'a> {
    /// The property.
    pub property: &'a Property,
    /// The states that violate it.
    pub violation: &'a Violation,
}

impl<'a> Encoded<'a> {
    /// Whether its values are interned, so that no reduction applies.
    pub fn is_interned(&self) -> bool {
        matches!(self.encoding, Encoding::Interned(..))
    }

    /// Returns the instance with its steps, unless a net describes it.
    pub(crate) fn system(&self) -> Option<(&Instance<'a>, &dyn Searchable)> {
        match &self.encoding {
            Encoding::Net(_) => None,
            Encoding::Commands(commands) => Some((&commands.instance, &commands.system)),
            Encoding::Interned(instance, system) => Some((instance, system)),
        }
    }

    /// Returns the commands, if the instance has been grounded.
    pub(crate) fn commands(&self) -> Option<&Prepared<'a>> {
        if let Encoding::Commands(commands) = &self.encoding { Some(commands) } else { None }
    }

    /// Makes the commands charge their choices to another `budget`, for a search that is resumed.
    pub(crate) fn charge_to(&mut self, budget: &Budget) {
        if let Encoding::Commands(commands) = &mut self.encoding {
            commands.system.interpreter.budget = budget.clone();
        }
    }

    /// Whether the instance has an initial state.
    pub fn has_initial_state(&self) -> bool {
        self.system().is_none_or(|(_, system)| !system.starts().is_empty())
    }

    /// Whether the assumptions exclude the instance, so that it has no initial state by design.
    pub(crate) fn is_excluded(&self) -> bool {
        self.system().is_some_and(|(instance, _)| instance.parameter_values().is_empty())
    }

    /// Searches for a counterexample to each property. Without properties, it visits all reachable states.
    pub fn search(
        &self,
        wanted: &[Wanted<'_>],
        reduction: Reduction,
        limits: &Limits<'_>,
    ) -> Searched<Violated> {
        let finder = if limits.is_breadth_first() { Finder::BreadthFirst } else { Finder::Heuristic };
        if let Encoding::Net(net) = &self.encoding {
            return net::search(net, wanted, reduction, limits)
                .map(|_, found| Ok(Violated { finder, ..found }));
        }
        let (instance, system) = self.system().expect("the instance is no net");
        let violations = wanted.iter().map(|wanted| wanted.violation).collect_vec();
        search(instance, system, &violations, reduction, limits)
            .map(|_, steps| Ok(Violated { finder, ..Violated::new(instance, Run::Steps(steps)) }))
    }

    /// Like [`Encoded::search`], with the user's reduction. By default, a large instance is reduced by symmetry if
    /// that pays.
    pub(crate) fn search_reduced(
        &self,
        wanted: &[Wanted<'_>],
        options: &Options<'_>,
        limits: &Limits<'_>,
    ) -> Searched<Violated> {
        let mut reduction = reduction(options);
        // Representatives would exchange the slots whose values make a state novel.
        if options.reduction.is_some()
            || !limits.is_breadth_first()
            || limits.max_states <= UNREDUCED_STATES
            || !self.symmetry_pays(wanted, limits.budget)
        {
            return self.search(
                wanted,
                reduction,
                &Limits { job: limits.job.map(|job| job.part(reduction)), ..*limits },
            );
        }

        // Each process of a cluster runs this search alone, and all continue together.
        let brief =
            self.search(wanted, reduction, &Limits { max_states: UNREDUCED_STATES, job: None, ..*limits });
        let is_large = brief.incomplete.as_ref().is_some_and(|limit| limit.reason == Reason::StateLimit);
        if !is_large && limits.job.is_none() {
            return brief;
        }

        if is_large {
            reduction = Reduction::Symmetry;
        }
        let job = limits.job.map(|job| job.part(reduction));
        let mut whole = self.search(wanted, reduction, &Limits { job, ..*limits });
        if limits.job.is_some() {
            return whole;
        }

        // The second search may be stopped before it finds these counterexamples again.
        for (first, second) in brief.found.into_iter().zip(&mut whole.found) {
            if !matches!(first, Ok(Status::Unknown(_))) {
                *second = first;
            }
        }
        whole
    }

    fn symmetry_pays(&self, wanted: &[Wanted<'_>], budget: &Budget) -> bool {
        let Prepared { instance, system } = match &self.encoding {
            Encoding::Commands(commands) => &**commands,
            Encoding::Interned(..) => return false,
            Encoding::Net(net) => {
                let errors = net.errors(wanted);
                let formulas = errors.iter().map(|error| &error.formula).collect_vec();
                return symmetry_pays(&net.expansion.system, &net.net, &formulas, budget);
            }
        };
        safety::symmetry_pays(instance, system, &wanted.iter().map(|wanted| wanted.violation).collect_vec())
    }

    /// Decides a property on the triples of the instance. `name` is that of the model.
    pub fn run_verifier(
        &self,
        verifier: &Verifier<'_>,
        name: &str,
        wanted: Wanted<'_>,
        budget: &Budget,
    ) -> Finding<Violated> {
        let Prepared { instance, system } = match &self.encoding {
            Encoding::Commands(commands) => &**commands,
            Encoding::Interned(..) => unreachable!("a verifier gets a flat instance"),
            Encoding::Net(net) => return net::run_verifier(verifier, name, net, wanted, budget),
        };
        run_verifier(verifier, instance, system, &wanted.property.name, wanted.violation, budget)
            .map(|steps| Ok(Violated::new(instance, Run::Steps(steps))))
    }

    /// Whether a runtime error in `init` cannot be ruled out. Verifiers ignore the initial values that cause one.
    pub fn may_fault_initially(&self, budget: &Budget) -> bool {
        let Some(Prepared { instance, .. }) = self.commands() else { return false };
        !instance.protocol.initial.is_empty() && !matches!(has_initial_fault(instance, budget), Ok(false))
    }
}

impl<'a> Subject<'a> {
    /// Like [`Self::prepare`], but returns a net if that can decide the safety properties among `goals`.
    ///
    /// # Errors
    /// An `init` condition has a runtime error.
    pub fn encode(
        self,
        net: &'a Net,
        goals: &[&Goal],
        limits: &Limits<'_>,
    ) -> Result<Result<Encoded<'a>, Unknown>, Invalid> {
        let violations = goals
            .iter()
            .filter_map(|goal| if let Goal::Safety(violation) = goal { Some(violation) } else { None });
        let encoding = match self.expansion_net(net, violations, limits.budget) {
            Some(encoding) => Ok(encoding),
            None => self.prepare(net, limits)?.map(|commands| Encoding::Commands(commands.into())),
        };
        Ok(encoding.map(|encoding| Encoded { net, encoding }))
    }

    /// Like [`Self::encode`], for explicit searches alone. The instance is interned if that is likely to be faster, or if it
    /// cannot be grounded. `seen` remembers such failures.
    ///
    /// # Errors
    /// An `init` condition has a runtime error.
    pub fn encode_for_search(
        self,
        net: &'a Net,
        goals: &[&Goal],
        options: &Options<'_>,
        seen: &mut Observations,
        limits: &Limits<'_>,
    ) -> Result<Result<Encoded<'a>, Unknown>, Invalid> {
        // Only a flat instance has symmetry reduction, and can be shared by a cluster.
        let needs_flat = !self.can_intern() || limits.job.is_some();
        let prefers_flat = reduction(options) == Reduction::Symmetry
            || matches!(Representation::of(self.protocol, net), Representation::Flat);
        if needs_flat || prefers_flat {
            let flat = match seen.grounding_failure(self, net) {
                Some(why) => Err(why.clone()),
                None => {
                    let flat = self.encode(net, goals, limits)?;
                    if let Err(why) = &flat {
                        seen.record_failure(self, net, why);
                    }
                    flat
                }
            };
            if needs_flat || !matches!(&flat, Err(why) if why.reason == Reason::Unsupported) {
                return Ok(flat);
            }
        }
        self.intern(net, limits)
    }

    /// Prepares the search of an interned instance. The inner error is the limit that prevented it.
    ///
    /// # Errors
    /// An `init` condition has a runtime error.
    pub fn intern(self, net: &'a Net, limits: &Limits<'_>) -> Result<Result<Encoded<'a>, Unknown>, Invalid> {
        let instance = match self.represented(net, Some(Representation::interned()), limits.budget) {
            Ok(instance) => instance,
            Err(reason) => return Ok(Err(not_built(reason))),
        };
        let mut max_states = limits.max_states;
        if !limits.is_breadth_first() {
            max_states = max_states.min(MAX_INITIAL_VALUES / instance.slots.len().max(1));
        }
        match Interpreted::new(&instance, max_states, limits.budget) {
            Ok(system) => Ok(Ok(Encoded { net, encoding: Encoding::Interned(instance.into(), system) })),
            Err(reason) => limit_of(reason, &instance, limits).map(Err),
        }
    }

    /// Like [`Self::encode`], without the initial states. The result serves only [`Encoded::run_verifier`].
    pub fn encode_steps(
        self,
        net: &'a Net,
        violation: &Violation,
        budget: &Budget,
    ) -> Result<Encoded<'a>, NotBuilt> {
        if let Some(encoding) = self.expansion_net(net, [violation], budget) {
            return Ok(Encoded { net, encoding });
        }

        let instance = self.instance(net, budget)?;
        let system = ProtocolSystem::without_initial_states(&instance, budget)?;
        Ok(Encoded { net, encoding: Encoding::Commands(Prepared { instance, system }.into()) })
    }

    /// Returns the net of an instance, if it has one that can express all `violations`.
    fn expansion_net<'v>(
        self,
        architecture: &Net,
        violations: impl IntoIterator<Item = &'v Violation>,
        budget: &Budget,
    ) -> Option<Encoding<'a>> {
        let expansion = self.nets()?;
        for violation in violations {
            expansion.error("", violation.goal())?;
        }

        let tree = Expansion::lift(&expansion.system, architecture.tree());
        let net = try_unfold(&expansion.system, &tree, MAX_TRANSITIONS, budget).ok()?;
        Some(Encoding::Net(ExpansionNet { subject: self, expansion, net }.into()))
    }

    /// Grounds an instance. The inner error is the limit that prevented it.
    ///
    /// # Errors
    /// An `init` condition has a runtime error.
    pub fn prepare(
        self,
        net: &'a Net,
        limits: &Limits<'_>,
    ) -> Result<Result<Prepared<'a>, Unknown>, Invalid> {
        let instance = match self.instance(net, limits.budget) {
            Ok(instance) => instance,
            Err(reason) => return Ok(Err(not_built(reason))),
        };
        match ProtocolSystem::new(&instance, limits.max_states, limits.budget) {
            Ok(mut system) => {
                system.interpreter.counts_misses = limits.threads == 1;
                Ok(Ok(Prepared { instance, system }))
            }
            Err(reason) => limit_of(reason, &instance, limits).map(Err),
        }
    }
}

/// Returns the limit that has left an instance without a transition system, or else the runtime error of `init`.
fn limit_of(reason: NoSystem, instance: &Instance<'_>, limits: &Limits<'_>) -> Result<Unknown, Invalid> {
    if let Some(limit) = no_system(reason) {
        return Ok(limit);
    }

    // The reference semantics knows where the runtime error is.
    let interpreter = Interpreter::new(instance, limits.budget);
    match interpreter.initial_states(&interpreter.partial(), &mut |_| true) {
        Err(Halt::Fault(fault)) => Err(Invalid::InitialFault(Some(fault))),
        _ => Err(Invalid::InitialFault(None)),
    }
}

/// The limits of a search in one instance.
pub fn search_limits<'a>(options: &Options<'a>, net: &Net, budget: &'a Budget) -> Limits<'a> {
    Limits {
        threads: options.threads,
        max_states: options.state_limit(),
        memory: options.memory.and_then(|bytes| usize::try_from(bytes).ok()),
        job: options.cluster.map(|cluster| Job::of(cluster).part(net.tree())),
        traversal: if options.is_by_novelty {
            Traversal::Novelty { seed: options.seed }
        } else {
            Traversal::BreadthFirst
        },
        ..Limits::new(budget)
    }
}

/// Returns the reduction that the user has chosen.
pub fn reduction(options: &Options<'_>) -> Reduction {
    if options.reduction == Some("all") { Reduction::Symmetry } else { Reduction::None }
}

/// Notifies the other processes of the cluster that this process will not join their next search.
pub fn withdraw(options: &Options<'_>, limit: &Unknown, budget: &Budget) {
    if let (Some(cluster), Some(stop)) = (options.cluster, limit.reason.stop()) {
        Job::of(cluster).withdraw(stop, budget);
    }
}
