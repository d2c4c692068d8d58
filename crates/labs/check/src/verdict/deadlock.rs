//! Breadth-first search for a deadlock on the reference semantics.
//!
//! A state without successors is a deadlock unless every agent has terminated. The search uses the semantics that
//! other results are rechecked against, so its results need no recheck.

use std::ops::ControlFlow;

use paramcheck_base::limits::{Budget, Phase, Stop};
use paramcheck_checker::Proof;
use paramcheck_interface::{Reason, Unknown};
use paramcheck_labs_model::model::System;
use paramcheck_labs_model::semantics::explore::{NoSpace, initial_values};
use paramcheck_labs_model::semantics::run::{Ending, MAX_OUTCOMES, Run};
use paramcheck_labs_model::semantics::step::{Label, Rules, State, Stepper};
use paramcheck_reference::tree::Tree;

use super::engine::{Claim, Faulty};
use super::{NoStart, ReplayedRun, within_bound};

/// Searches at most `max_states` states for a shortest run to a deadlock. If it finds a runtime error instead, and
/// `first_fault` is absent, it stores the run and the failing step there.
///
/// # Errors
/// There is no initial state.
pub(super) fn search<'g>(
    system: &System,
    rules: Rules,
    max_states: usize,
    max_steps: Option<usize>,
    budget: &Budget,
    first_fault: &mut Option<Faulty>,
) -> Result<Claim<'g>, NoStart> {
    budget.progress.enter(Phase::Exploring);
    let unsupported = |text| Claim::Unknown(Unknown::new(Reason::Unsupported, text));
    let stopped = |stop: Stop| Claim::Unknown(stop.into());
    let initial = match initial_values(system, &rules, max_states, budget) {
        Ok(initial) if initial.is_empty() => return Err(NoStart::NoInitialState),
        Ok(initial) => initial,
        Err(NoSpace::Fault(fault)) => return Err(NoStart::Assumption(fault)),
        Err(NoSpace::TooMany) => return Ok(Claim::Unknown(Unknown::state_limit(max_states))),
        Err(NoSpace::Stopped(stop)) => return Ok(stopped(stop)),
        Err(NoSpace::Foreign) => return Ok(unsupported("an assumption cannot be evaluated")),
    };
    let mut stepper = Stepper::limited(system, rules, MAX_OUTCOMES).within(budget);
    let mut states = Vec::new();
    for cells in initial {
        if let Err(stop) = budget.check() {
            return Ok(stopped(stop));
        }
        states.push(stepper.initial(cells));
    }
    // The first reason why some reachable state is not visited. The states that are known are still examined.
    let mut gap = None;
    let ended = Tree::search(states, |tree, state| {
        let successors = stepper.successors(state);
        if let Some(stop) = stepper.stop().or(budget.check().err()) {
            return ControlFlow::Break(stopped(stop));
        }
        if stepper.is_last_cut() {
            return ControlFlow::Break(unsupported("a state has too many successors to be listed"));
        }
        if successors.is_empty() && !state.terms.iter().all(|term| stepper.control().is_done(*term)) {
            stepper.set_budget(&budget.for_evidence());
            return ControlFlow::Break(Claim::Deadlock(run_to(&mut stepper, tree)));
        }
        for (label, outcome) in successors {
            match outcome {
                Ok(target) if tree.states().contains(&target) => {}
                _ if max_steps == Some(tree.depth()) => {
                    gap.get_or_insert_with(|| within_bound(tree.depth()));
                }
                Err(fault) => {
                    let ReplayedRun { labels, mut stores, .. } = run_to(&mut stepper, tree);
                    let initial = stores.remove(0).cells;
                    let run = Run { initial, steps: labels.into_iter().zip(stores).collect() };
                    first_fault.get_or_insert((run, label, fault));
                    return ControlFlow::Break(Claim::Unknown(Unknown::runtime_error()));
                }
                Ok(_) if tree.states().len() >= max_states => {
                    gap.get_or_insert_with(|| Unknown::state_limit(max_states));
                }
                Ok(target) => tree.add(label, target),
            }
        }
        budget.progress.set(tree.states().len() as u64);
        ControlFlow::Continue(())
    });
    Ok(match ended {
        ControlFlow::Break(claim) => claim,
        ControlFlow::Continue(states) => {
            gap.map_or(Claim::Proved(Proof::Rechecked, states as u64), Claim::Unknown)
        }
    })
}

/// The path to the current state of `tree`, as a run that is stuck there.
fn run_to(stepper: &mut Stepper<'_>, tree: &Tree<State, Label>) -> ReplayedRun {
    let (mut from, steps) = tree.path();
    let mut labels = Vec::new();
    let mut stores = vec![from.store.clone()];
    let mut places = Vec::new();
    for (label, target) in steps {
        places.push(stepper.step_span(from, label, &Ok(target.clone())));
        labels.push(label.clone());
        stores.push(target.store.clone());
        from = target;
    }
    ReplayedRun { labels, stores, places, ending: Ending::Stuck }
}
