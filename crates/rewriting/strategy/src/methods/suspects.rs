//! Explores the instances of the states that no set of states excludes. They can be far larger than those of the search
//! in order of size, because the search heads for the state.

use paramcheck_interface::{Reason, Unknown};
use paramcheck_rewriting_successors::nets::system::Reach;
use paramcheck_rewriting_successors::nets::system::trace::ReachedError;

use crate::Unresolved;
use crate::methods::{Method, Turn};
use crate::problem::{Problem, SystemView};
use crate::recheck::recheck;
use crate::systems::bounded_exploration::Explorer;
use crate::task::{Ending, Obstacle};

/// The budget checks that a turn gets at least, and the number of states for which it gets another.
const LEAST_CHECKS: u64 = 20_000;
const STATES_PER_CHECK: u64 = 10;

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    Box::new(move |task, turn| {
        let position = task.obstacles.iter().position(|obstacle| matches!(obstacle, Obstacle::Sets(..)));
        let position = position.ok_or(Ending::Postponed)?;
        let view = problem.system(task, turn.budget)?;
        let Obstacle::Sets(unresolved, _) = &mut task.obstacles[position] else {
            unreachable!("it was just found")
        };

        let states = turn.states.min(problem.tuning.max_states);
        let reached = turn.budget.bounded(LEAST_CHECKS + states as u64 / STATES_PER_CHECK, |budget| {
            explore(view, unresolved, &Turn { budget, states, ..*turn })
        });

        let reached = reached.ok_or(Ending::Paused)?;
        recheck(view.decider.system, &reached.net, &view.error, &reached.trace)?;
        view.violated(problem, task, *reached, turn.budget)
    })
}

/// Searches for a run to the error, and records in `unresolved` whether its potential counterexample is spurious.
fn explore(view: &SystemView<'_>, unresolved: &mut Unresolved, turn: &Turn<'_>) -> Option<Box<ReachedError>> {
    let mut explorer = Explorer::new(view.decider.system, &view.error, 1, turn.budget);
    let suspect = unresolved.potential_counterexample.as_mut()?;
    if suspect.reach == Reach::Undecided {
        suspect.reach =
            explorer.reach(&suspect.tree, &suspect.marking, turn.states).unwrap_or(Reach::Undecided);
    }

    let is_spurious = suspect.reach == Reach::Unreached;
    if turn.is_last && !is_spurious && unresolved.is_beyond_invariants() {
        unresolved.why = Unknown::new(Reason::StateLimit, "not proved within --max-states");
    }
    explorer.reached
}
