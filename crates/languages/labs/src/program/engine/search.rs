//! The search that decides each modality.

use paramcheck_explicit::breadth_first::breadth_first;
use paramcheck_explicit::closed::closed_set;
use paramcheck_explicit::fair::fair_cycle;
use paramcheck_explicit::ltl::ltl;
use paramcheck_explicit::monitor::{Avoids, Monitor};
use paramcheck_explicit::product::Product;
use paramcheck_explicit::result::{Fault, Incomplete, Limits, Report, Run, SearchResult};
use paramcheck_explicit::safety::bad_prefix;
use paramcheck_explicit::system::{Packed, State, StateGoal, TransitionSystem};
use paramcheck_temporal::letter::holds;
use paramcheck_temporal::system::End;

use crate::program::atoms::{Atoms, CONDITION, PackedCells};
use crate::program::monitors::{Deadline, Invariant, Scope, Starves};
use crate::program::successors::{Space, id_of};
use crate::syntax::model::Modality;
use crate::syntax::number;

/// The number of operators and operands of a condition that make one unit of a goal's weight.
const PARTS_PER_WEIGHT: usize = 16;

/// The result of a search.
pub(super) struct Found {
    pub(super) report: Report,
    /// The size of the closed set in which the counterexample ends.
    pub(super) closed: Option<usize>,
}

/// Searches for a counterexample in the runs of at most [`Limits::depth`] steps.
pub(super) fn search(
    space: &mut Space<'_>,
    atoms: &Atoms,
    modality: &Modality,
    limits: &Limits<'_>,
) -> Found {
    let report = match (modality, limits.depth) {
        (Modality::Ltl(temporal), _) => {
            ltl(&*space, &temporal.formula, &Limits { prefers_faults: true, ..*limits })
        }
        (Modality::Always, Some(_)) => monitored_invariant(space, limits),
        (Modality::Always, None) => match of_condition(space, atoms, modality, limits).report {
            // That search ends at the nearest runtime error in the condition, but another run may violate it.
            Report { result: SearchResult::Fault(Fault { action: None, .. }), .. } => {
                monitored_invariant(space, &limits.part("monitor"))
            }
            report => report,
        },
        (Modality::Scope { is_open, within, .. }, _) => {
            scopes(space, Scope { is_open: *is_open, within }, limits)
        }
        (Modality::Eventually { is_finally }, Some(steps)) => {
            space.observe_dead();
            let monitor = Deadline { steps, is_finally: *is_finally };
            let report = bad_prefix(&Product::new(&*space, &monitor), limits);
            // A state counts once for each length of the runs that reach it.
            let mut report = Report { states: report.pairs, ..report };
            if report.result == SearchResult::Holds && report.depth >= Some(Deadline::MAX_STEPS) {
                report.result = SearchResult::Unknown(Incomplete::States);
            }
            report
        }
        _ => return of_condition(space, atoms, modality, limits),
    };
    Found { report, closed: None }
}

fn monitored_invariant(space: &Space<'_>, limits: &Limits<'_>) -> Report {
    bad_prefix(&Product::new(space, &Invariant), &Limits { prefers_faults: true, ..*limits })
}

fn scopes(space: &mut Space<'_>, scope: Scope<'_>, limits: &Limits<'_>) -> Report {
    if limits.depth.is_some() {
        // A bounded run cannot stay in a scope forever, but it can end in one.
        if scope.is_liveness() {
            space.observe_dead();
        }
        let mut report = bad_prefix(&Product::new(&*space, &scope), limits);
        // Seeing all states within the bound does not rule out a cycle. If there may be one, the bound matters.
        let is_exhaustive = report.result == SearchResult::Holds && report.depth < limits.depth;
        if is_exhaustive && scope.is_liveness() && starvation(space, scope, limits) != SearchResult::Holds {
            report.depth = limits.depth;
        }
        return report;
    }

    let report = bad_prefix(&Product::new(&*space, &scope), &Limits { prefers_faults: true, ..*limits });
    let result = match report.result {
        SearchResult::Holds if scope.is_liveness() => starvation(space, scope, limits),
        result => result,
    };
    Report { result, ..report }
}

/// Searches for a fair run that stays in an unsatisfied scope forever, once all states are known to fit the limit.
fn starvation(space: &Space<'_>, scope: Scope<'_>, limits: &Limits<'_>) -> SearchResult {
    let monitor = Starves(scope);
    // Each state may be paired with any state of the monitor.
    let max_states = limits.max_states.saturating_mul(monitor.states() as usize);
    fair_cycle(&Product::new(space, &monitor), &Limits { max_states, depth: None, ..*limits }).result
}

/// Decides a modality whose only atom is [`CONDITION`].
fn of_condition(space: &mut Space<'_>, atoms: &Atoms, modality: &Modality, limits: &Limits<'_>) -> Found {
    let until = matches!(modality, Modality::Eventually { .. } | Modality::Fairly).then_some(CONDITION);
    // A step may be expensive, so the initial states are checked first.
    let mut open = Vec::new();
    for state in space.initial() {
        let result = match space.machine.check_if_large(limits.budget).map(|()| condition(space, &state)) {
            Err(stop) => SearchResult::Unknown(stop.into()),
            Ok(Ok(true)) if until.is_some() => continue,
            Ok(Ok(holds)) if holds || *modality != Modality::Always => {
                open.extend_from_slice(state.words());
                continue;
            }
            Ok(_) => refuted(space, Run { positions: vec![(state, None)], end: End::Open }),
        };
        return Found { report: Report { result, states: 0, pairs: 0, depth: None }, closed: None };
    }
    space.initial = open;
    let monitor = Avoids(until);
    let product = Product::new(&*space, &monitor);
    match modality {
        Modality::Always => Found { report: invariant(space, atoms, limits), closed: None },
        Modality::Eventually { .. } => Found { report: fair_cycle(&product, limits), closed: None },
        _ => {
            let found = closed_set(&product, CONDITION, limits);
            Found { report: found.report, closed: found.size }
        }
    }
}

fn invariant(space: &Space<'_>, atoms: &Atoms, limits: &Limits<'_>) -> Report {
    let goal = StateGoal::new(|state, _| Some(condition(space, state) != Ok(true)));
    reach(space, goal.weighing(atoms.size() / PARTS_PER_WEIGHT), limits, |run| refuted(space, run))
}

/// Searches for a nearest state without steps in which some agent has not terminated.
pub(super) fn deadlock(space: &Space<'_>, limits: &Limits<'_>) -> Found {
    let machine = space.machine;
    let goal = StateGoal::of_dead(|state: &Packed| {
        !machine.is_terminated(&PackedCells { layout: &machine.layout, words: state.words() })
    });
    let report = reach(space, goal, limits, |run| SearchResult::Violated(Run { end: End::Stops, ..run }));
    Found { report, closed: None }
}

/// Searches for a nearest state that satisfies `goal`. `verdict` judges the run to it.
fn reach(
    space: &Space<'_>,
    goal: StateGoal<'_, Packed>,
    limits: &Limits<'_>,
    verdict: impl FnOnce(Run) -> SearchResult,
) -> Report {
    let mut reached = breadth_first(space, &[goal], limits);
    let result = match (reached.goals[0].run.take(), reached.fault.take(), reached.incomplete) {
        (Some(run), ..) => verdict(run),
        (None, Some(fault), _) => SearchResult::Fault(fault),
        (None, None, Some(incomplete)) => SearchResult::Unknown(incomplete),
        (None, None, None) => SearchResult::Holds,
    };
    Report { result, states: reached.states, pairs: reached.states, depth: Some(reached.depth) }
}

/// The verdict for a run whose last state violates the property, unless a condition there causes a runtime error.
fn refuted(space: &Space<'_>, run: Run) -> SearchResult {
    match condition(space, &run.positions[run.positions.len() - 1].0) {
        Err(fault) => SearchResult::Fault(Fault { id: id_of(fault), run, action: None }),
        Ok(_) => SearchResult::Violated(run),
    }
}

#[inline]
fn condition(space: &Space<'_>, state: &Packed) -> Result<bool, number::Fault> {
    let mut letter = [0];
    space.evaluate(state, &mut letter).map(|()| holds(&letter, CONDITION))
}
