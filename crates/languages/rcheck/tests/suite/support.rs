//! The language under test, and its random systems.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::{Finding, Finite, Size, verdict};
use paramcheck_interface::{CheckResult, Failure, Fairness, Options, Settings, Trace, Verdict};
use paramcheck_rcheck::finite;
use paramcheck_rcheck::semantics::initial::initial_states;
use paramcheck_rcheck::semantics::step::{Halt, Message, State, steps};
use paramcheck_rcheck::syntax::model::System;
use paramcheck_reference::graph::Graph;
use paramcheck_test_support::verdicts::all_by_reference;
use paramcheck_text::source::SourceFile;

/// The languages under test.
pub(super) static ALL: &[&dyn paramcheck_interface::Language] =
    &[&paramcheck_rcheck::Rcheck { rewriting: None }];

/// The finding for one property.
pub(super) type Outcome = Finding<Trace>;

/// The model of a system. Positions in its text are meaningless.
pub(super) fn model(system: &System, fairness: Fairness) -> Box<dyn Finite> {
    let source = SourceFile::new("model.rcp", " ".repeat(1 << 14));
    finite(system.clone(), source.into(), &Settings { fairness: Some(fairness), ..Settings::default() })
}

/// Decides each `SPEC`, deadlock and runtime errors, by explicit search.
pub(super) fn decide(
    system: &System,
    fairness: Fairness,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Vec<Outcome>, Failure> {
    let all: Vec<_> = (0..system.specs.len() + 2).map(Idx::new).collect();
    verdict::decide(&*model(system, fairness), None, &all, options, budget)
}

pub(super) fn count(system: &System, options: &Options<'_>, budget: &Budget) -> Result<Size, Failure> {
    verdict::count(&*model(system, Fairness::None), options, budget)
}

/// Decides each `SPEC`, deadlock and runtime errors, by the reference semantics.
pub(super) fn reference(system: &System, fairness: Fairness) -> Vec<CheckResult> {
    all_by_reference(&*model(system, fairness), 100_000)
}

/// Returns the verdict of the reference semantics on each `SPEC`.
pub(super) fn verdicts(system: &System, fairness: Fairness) -> Vec<Verdict> {
    reference(system, fairness)[..system.specs.len()].iter().map(CheckResult::verdict).collect()
}

/// Lists the states and steps of the reference semantics, unless there are too many or one has a runtime error.
pub(super) fn explore(system: &System, max_states: usize) -> Result<Graph<State, Message>, Halt> {
    let initial = initial_states(system, &Budget::unlimited())
        .ok()
        .filter(|all| all.len() <= max_states)
        .ok_or(Halt::TooMany)?;
    let graph = Graph::explore(initial.iter(), max_states, |state, each| {
        for step in steps(system, state)? {
            each(step.message, step.target);
        }
        Ok(())
    });
    graph.map_err(|cut| cut.into_error(Halt::TooMany))
}

/// Counts the initial states, the states, the pairs of states with a step between them, and the deadlocks.
pub(super) fn counts(graph: &Graph<State, Message>) -> [usize; 4] {
    let pairs = graph.transitions.iter().map(|steps| steps.iter().map(|(_, target)| target).unique().count());
    [graph.initial, graph.states.len(), pairs.clone().sum(), pairs.filter(|count| *count == 0).count()]
}
