//! Finds the run of a system that is given by its steps only: what is done, and by whom.
//!
//! A step may lead to several states, so all runs with these steps are followed side by side, moment by
//! moment, from each state by each turn once. An infinite run is given by the steps of its loop; the system
//! may go through them several times before it is where it was. What is found is [`replay`]ed: nothing rests
//! on this.

use std::collections::BTreeSet;

use rustc_hash::{FxHashMap, FxHashSet};

use super::replay::{Evidence, Mismatch, replay, whose_turn};
use super::{Run, RunStep, Schedule};
use crate::model::Goal;
use crate::semantics::behavior::BehaviorId;
use crate::semantics::explore::after;
use crate::semantics::network::Interpreter;

/// More runs are not followed side by side.
const MAX_PATHS: usize = 10_000;
/// A loop is not gone through more often.
const MAX_ROUNDS: usize = 64;

/// A state and whose turn it is.
type Node = (Vec<BehaviorId>, u32);

/// Which paths with the same steps are treated as one.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Merge {
    /// Those that end in the same node. This is fast, but may keep an unfair path and drop a fair one.
    SameEnd,
    /// Those that also have the same steps enabled at each moment, so that [`replay`] cannot tell them apart.
    SameHistory,
}

/// A run that takes these steps (the last ones again and again, from `loop_start` on) and violates a check,
/// and what the rules make of it.
///
/// # Errors
/// There is none, or none was found.
pub fn retrace(
    interpreter: &mut Interpreter<'_>,
    goal: &Goal,
    schedule: Schedule,
    steps: &[RunStep],
    loop_start: Option<usize>,
) -> Result<(Run, Evidence), Mismatch> {
    match search(interpreter, goal, schedule, steps, loop_start, Merge::SameEnd) {
        Err(Mismatch::Wrong(_)) => search(interpreter, goal, schedule, steps, loop_start, Merge::SameHistory),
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
    let mut reason = Mismatch::Wrong("the system has no run with these steps");
    for path in paths(interpreter, schedule, first, before, merge)? {
        if round.is_empty() {
            let run = as_run(&path, before, None);
            match replay(interpreter, goal, schedule, &run) {
                Ok(found) => return Ok((run, found)),
                Err(mismatch) => reason = mismatch,
            }
            continue;
        }
        // Round by round, depth first: the path so far, and where each round began.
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

/// The paths from a node by these steps, one for each class of `merge`.
fn paths(
    interpreter: &mut Interpreter<'_>,
    schedule: Schedule,
    from: Node,
    steps: &[RunStep],
    merge: Merge,
) -> Result<Vec<Vec<Node>>, Mismatch> {
    // Per moment the nodes, each with the position of one that leads to it.
    let mut moments: Vec<Vec<(Node, usize)>> = vec![vec![(from, 0)]];
    // For each node of the last moment, a number for the steps that were enabled on the path to it.
    let mut histories = vec![0];
    for wanted in steps {
        let (mut known, mut numbers) = (FxHashSet::default(), FxHashMap::default());
        let (mut next, mut next_histories) = (Vec::new(), Vec::new());
        for (position, ((state, turn), _)) in moments.last().into_iter().flatten().enumerate() {
            let possible = interpreter.steps(state)?;
            let actor = match schedule {
                Schedule::RoundRobin => whose_turn(&possible, *turn, interpreter.agents()),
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
