//! Reconstructs a run from the labels and participating agents of its steps.
//!
//! A step may have several target states, so the search follows all matching paths in lockstep and merges
//! those that reach the same state with the same turn. For a lasso, the system may have to repeat the steps
//! of the cycle several times before it returns to an earlier state. Every run found is confirmed by
//! [`replay`], so soundness does not depend on this module.

use std::collections::BTreeSet;

use rustc_hash::{FxHashMap, FxHashSet};

use super::replay::{Evidence, Mismatch, acting_agent, replay};
use super::{Run, RunStep, Schedule};
use crate::model::Goal;
use crate::semantics::behavior::BehaviorId;
use crate::semantics::explore::after;
use crate::semantics::network::Interpreter;

/// The maximum number of paths followed at once.
const MAX_PATHS: usize = 10_000;
/// The maximum number of times that a cycle is repeated.
const MAX_ROUNDS: usize = 64;

/// A state and the agent that has the turn.
type Node = (Vec<BehaviorId>, u32);

/// The criterion for merging paths that have the same steps.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Merge {
    /// Merges paths that end in the same node. This is fast, but may keep an unfair path and drop a fair one.
    SameEnd,
    /// Also requires the same enabled steps at each position, so that [`replay`] cannot distinguish the
    /// paths.
    SameHistory,
}

/// Finds a run that takes `steps` and violates `goal`, and returns it with the evidence from its replay. The
/// steps from `loop_start` on repeat forever.
///
/// # Errors
/// No such run exists, none was found within the search limits, or the budget is exhausted.
pub fn retrace(
    interpreter: &mut Interpreter<'_>,
    goal: &Goal,
    schedule: Schedule,
    steps: &[RunStep],
    loop_start: Option<usize>,
) -> Result<(Run, Evidence), Mismatch> {
    match search(interpreter, goal, schedule, steps, loop_start, Merge::SameEnd) {
        Err(Mismatch::Invalid(_)) => {
            search(interpreter, goal, schedule, steps, loop_start, Merge::SameHistory)
        }
        found => found,
    }
}

fn search(
    interpreter: &mut Interpreter<'_>,
    goal: &Goal,
    schedule: Schedule,
    steps: &[RunStep],
    loop_start: Option<usize>,
    merge: Merge,
) -> Result<(Run, Evidence), Mismatch> {
    let first = (interpreter.initial(), 0);
    let (before, round) = steps.split_at(loop_start.unwrap_or(steps.len()).min(steps.len()));
    let mut reason = Mismatch::Invalid("the system has no run with these steps");
    for path in paths(interpreter, schedule, first, before, merge)? {
        if round.is_empty() {
            let run = as_run(&path, before, None);
            match replay(interpreter, goal, schedule, &run) {
                Ok(found) => return Ok((run, found)),
                Err(mismatch) => reason = mismatch,
            }
            continue;
        }
        // Repeat the cycle depth first. Each entry is a path and the positions at which its repetitions
        // began.
        let mut open: Vec<(Vec<Node>, Vec<usize>)> = vec![(path, vec![before.len()])];
        let mut tried = 0;
        while let Some((path, begins)) = open.pop() {
            tried += 1;
            let Some(last) = path.last().filter(|_| tried <= MAX_PATHS) else { break };
            let again = begins.iter().rev().skip(1).find(|begin| path.get(**begin) == Some(last));
            if let Some(begin) = again {
                let all: Vec<RunStep> =
                    before.iter().chain(round.iter().cycle()).take(path.len() - 1).cloned().collect();
                let run = as_run(&path, &all, Some(*begin));
                match replay(interpreter, goal, schedule, &run) {
                    Ok(found) => return Ok((run, found)),
                    Err(mismatch) => reason = mismatch,
                }
                continue;
            }
            if begins.len() > MAX_ROUNDS {
                continue;
            }
            for next in paths(interpreter, schedule, last.clone(), round, merge)? {
                let longer: Vec<Node> = path.iter().chain(next.iter().skip(1)).cloned().collect();
                let begins = begins.iter().copied().chain([longer.len() - 1]).collect();
                open.push((longer, begins));
            }
        }
    }
    Err(reason)
}

/// Returns the paths from `from` that take `steps`, one for each equivalence class of `merge`.
fn paths(
    interpreter: &mut Interpreter<'_>,
    schedule: Schedule,
    from: Node,
    steps: &[RunStep],
    merge: Merge,
) -> Result<Vec<Vec<Node>>, Mismatch> {
    // The nodes at each position of the path, each with the index of a predecessor.
    let mut moments: Vec<Vec<(Node, usize)>> = vec![vec![(from, 0)]];
    // For each node at the last position, an id of the sequence of enabled steps on the path to it.
    let mut histories = vec![0];
    for wanted in steps {
        let mut known = FxHashSet::default();
        let mut numbers = FxHashMap::default();
        let mut next = Vec::new();
        let mut next_histories = Vec::new();
        for (position, ((state, turn), _)) in moments.last().into_iter().flatten().enumerate() {
            let possible = interpreter.steps(state)?;
            let actor = match schedule {
                Schedule::RoundRobin => acting_agent(&possible, *turn, interpreter.agents()),
                Schedule::Any | Schedule::WeaklyFair | Schedule::StronglyFair => None,
            };
            if actor.is_some_and(|actor| !wanted.agents.contains(&actor)) {
                continue;
            }
            let turn = actor.map_or(*turn, |actor| (actor + 1) % interpreter.agents().max(1) as u32);
            let enabled: BTreeSet<(_, Vec<u32>)> = (possible.iter())
                .filter(|_| merge == Merge::SameHistory)
                .map(|step| (step.label, step.changes.iter().map(|(agent, _)| *agent).collect()))
                .collect();
            let count = numbers.len();
            let history = *numbers.entry((histories[position], enabled)).or_insert(count);
            for step in possible.iter().filter(|step| wanted.is(step)) {
                let node = (after(state, step), turn);
                if next.len() < MAX_PATHS && known.insert((node.clone(), history)) {
                    next.push((node, position));
                    next_histories.push(history);
                }
            }
        }
        moments.push(next);
        histories = next_histories;
    }
    let ends = 0..moments[steps.len()].len();
    let path = |end: usize| {
        let mut position = end;
        let mut path: Vec<Node> = Vec::new();
        for moment in moments.iter().rev() {
            let (node, before) = &moment[position];
            path.push(node.clone());
            position = *before;
        }
        path.reverse();
        path
    };
    Ok(ends.map(path).collect())
}

fn as_run(path: &[Node], steps: &[RunStep], loop_start: Option<usize>) -> Run {
    Run { states: path.iter().map(|(state, _)| state.clone()).collect(), steps: steps.to_vec(), loop_start }
}
