//! Breadth-first search for a deadlock on the reference semantics.
//!
//! A state without successors is a deadlock unless every agent has terminated. The search uses the semantics that
//! other results are rechecked against, so its results need no recheck.

use std::rc::Rc;

use paramcheck_interface::{Reason, Unknown};
use paramcheck_labs::model::System;
use paramcheck_labs::semantics::explore::{NoSpace, initial_values};
use paramcheck_labs::semantics::run::{Ending, MAX_OUTCOMES, Run};
use paramcheck_labs::semantics::step::{Label, Rules, State, Stepper};
use paramcheck_text::limits::{Budget, Phase, Stop};
use rustc_hash::FxHashSet;

use super::engine::{Claim, Faulty};
use super::{NoStart, ReplayedRun, runtime_error, within_bound};
use crate::Proof;

struct Node {
    state: Rc<State>,
    /// The position of the predecessor, and the step from it.
    parent: Option<(usize, Label)>,
    depth: usize,
}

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
    let (mut known, mut nodes) = (FxHashSet::default(), Vec::new());
    for cells in initial {
        if let Err(stop) = budget.check() {
            return Ok(stopped(stop));
        }
        let state = Rc::new(stepper.initial(cells));
        if known.insert(Rc::clone(&state)) {
            nodes.push(Node { state, parent: None, depth: 0 });
        }
    }
    // The first reason why some reachable state is not visited. The states that are known are still examined.
    let mut gap = None;
    let mut next = 0;
    while let Some(Node { state, depth, .. }) = nodes.get(next) {
        let (state, depth) = (Rc::clone(state), *depth);
        let successors = stepper.successors(&state);
        if let Some(stop) = stepper.stop().or(budget.check().err()) {
            return Ok(stopped(stop));
        }
        if stepper.is_last_cut() {
            return Ok(unsupported("a state has too many successors to be listed"));
        }
        if successors.is_empty() && !state.terms.iter().all(|term| stepper.control().is_done(*term)) {
            stepper.set_budget(&super::for_replay(budget));
            return Ok(Claim::Deadlock(run_to(&mut stepper, &nodes, next)));
        }
        for (label, outcome) in successors {
            match outcome {
                Ok(target) if known.contains(&target) => {}
                _ if max_steps == Some(depth) => gap = gap.or_else(|| Some(within_bound(depth))),
                Err(fault) => {
                    let ReplayedRun { labels, mut stores, .. } = run_to(&mut stepper, &nodes, next);
                    let initial = stores.remove(0).cells;
                    let run = Run { initial, steps: labels.into_iter().zip(stores).collect() };
                    first_fault.get_or_insert((run, label, fault));
                    return Ok(Claim::Unknown(runtime_error()));
                }
                Ok(_) if nodes.len() >= max_states => {
                    gap = gap.or_else(|| Some(Unknown::state_limit(max_states)))
                }
                Ok(target) => {
                    let state = Rc::new(target);
                    known.insert(Rc::clone(&state));
                    nodes.push(Node { state, parent: Some((next, label)), depth: depth + 1 });
                }
            }
        }
        next += 1;
        budget.progress.set(nodes.len() as u64);
    }
    Ok(gap.map_or(Claim::Proved(Proof::Rechecked, nodes.len() as u64), Claim::Unknown))
}

/// The path from an initial state to the node at `end`, as a run that is stuck there.
fn run_to(stepper: &mut Stepper<'_>, nodes: &[Node], end: usize) -> ReplayedRun {
    let mut node = &nodes[end];
    let (mut labels, mut stores, mut places) = (Vec::new(), vec![node.state.store.clone()], Vec::new());
    while let Some((parent, label)) = &node.parent {
        let target = Ok(State::clone(&node.state));
        node = &nodes[*parent];
        places.push(stepper.place_of(&node.state, label, &target));
        labels.push(label.clone());
        stores.push(node.state.store.clone());
    }
    labels.reverse();
    stores.reverse();
    places.reverse();
    ReplayedRun { labels, stores, places, ending: Ending::Stuck }
}
