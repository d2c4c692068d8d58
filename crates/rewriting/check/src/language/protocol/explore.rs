//! The search of one instance, and the state spaces of the selected instances.

use paramcheck_dispatch::counting;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Detail, Failure, Options, Scope, StateSpace, Unknown};
use paramcheck_rewriting_engine::ground;
use paramcheck_rewriting_engine::system::ProtocolSystem;
use paramcheck_rewriting_engine::triples::Triples;
use paramcheck_rewriting_variables::codes::NO_INITIAL_STATE;
use paramcheck_rewriting_variables::instance::Instance;
use paramcheck_rewriting_variables::semantics::{Halt, Interpreter};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::{Budget, Instant, Phase};
use paramcheck_text::source::Span;

use super::ProtocolModel;
use crate::language::instance::{
    Selected, reduction, search_limits, symmetry_detail, withdraw, {self},
};
use crate::language::sizes;
use crate::verdict::protocol::{no_system, not_built, search};

/// An instance that is ready to be searched.
pub(super) struct Prepared<'a> {
    pub(super) instance: Instance<'a>,
    pub(super) system: ProtocolSystem,
}

impl ProtocolModel {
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

    /// The position of the `init` conditions, or else of the first variable.
    pub(super) fn initial_span(&self) -> Span {
        let variables = self.protocol.variables.iter().map(|variable| variable.span);
        self.protocol
            .initial
            .iter()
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

/// Reports the state space of each selected instance. Stops after the first incomplete one.
pub(super) fn explore(
    model: &ProtocolModel,
    selected: &Selected,
    options: &Options<'_>,
    budget: &Budget,
    each: &mut dyn FnMut(StateSpace),
) -> Result<(), Failure> {
    let core = &model.core;
    let mut instances = selected.all(&model.core.system, model.signature());
    while let Some(next) = instances.next(budget).transpose() {
        let start = Instant::now();
        budget.progress.enter(Phase::Exploring);
        let space = match next {
            Ok(unfolded) => {
                let explicit = |options: &Options<'_>| {
                    let limits = search_limits(options, &unfolded, budget);
                    Ok(match model.prepare(&unfolded, &limits)? {
                        Ok(prepared) => state_space(&prepared, unfolded.scope(core), options, &limits),
                        Err(limit) => unexplored(unfolded.scope(core), limit, options, budget),
                    })
                };
                counting::state_space(unfolded.tree.size(), options, explicit, |options| {
                    let instance = &model.instance(&unfolded.net, budget).map_err(super::not_built)?;
                    let triples = ground::commands(instance, budget)
                        .and_then(|commands| Triples::new(instance, &commands, budget));
                    counting::of_triples(&triples.map_err(super::not_built)?.structure, options, budget)
                })?
            }
            Err(limit) => {
                let extent = sizes::extent(&core.system, instances.size..=instances.size);
                unexplored(Scope::new(extent, &core.settings), limit, options, budget)
            }
        };
        let is_incomplete = space.incomplete.is_some();
        each(StateSpace { elapsed: start.elapsed(), ..space });
        if is_incomplete {
            break;
        }
    }
    Ok(())
}

fn unexplored(scope: Scope, limit: Unknown, options: &Options<'_>, budget: &Budget) -> StateSpace {
    withdraw(options, &limit, budget);
    instance::unexplored(scope, limit)
}

fn state_space(
    Prepared { instance, system }: &Prepared<'_>,
    scope: Scope,
    options: &Options<'_>,
    limits: &Limits<'_>,
) -> StateSpace {
    let found = search(instance, system, &[], reduction(options), limits);
    let counts = [("terminated-states", found.terminated), ("states-with-faults", found.faulty)];
    let counts = counts.into_iter().filter(|(_, count)| *count > 0);
    let mut details: Vec<_> =
        counts.map(|(key, count)| Detail::new(key, count.to_string()).with_value(count)).collect();
    if let Some(mut detail) = symmetry_detail(instance.net, &found.families) {
        if found.is_partially_reduced {
            detail.key = "partial-symmetry";
            detail.text = "some symmetric states may be counted more than once".to_owned();
        }
        details.push(detail);
    }
    details.push(
        Detail::verbose("bits-per-state", system.layout.bits().to_string()).with_value(system.layout.bits()),
    );
    StateSpace {
        scope,
        states: found.states.to_string(),
        transitions: Some(found.transitions.to_string()),
        deadlocks: Some(found.deadlocks.to_string()),
        depth: Some(found.depth),
        incomplete: found.incomplete,
        details,
        elapsed: Default::default(),
    }
}
