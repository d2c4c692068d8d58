//! Searches single instances with too many states to list: for the state that no set of states excludes, and with IC3.
//!
//! Neither search can be resumed, so the method saves most of its share for its last turn.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Reason, Unknown};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::recheck::recheck;
use paramcheck_rewriting_successors::nets::system::Reach;

use crate::Status;
use crate::explorer::Explorer;
use crate::methods::{Method, Turn};
use crate::task::{Attempt, Decision, Ending, Obstacle, Task, require};
use crate::tuning::probes::{FIRST_ROUND, STATE_PARTS};
use crate::verdict::not_proved;
use crate::views::Problem;
use crate::work::{INSTANCES, metered, with_part};

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    let mut search = Search { problem, finished: Vec::new(), is_suspect_open: false };
    Box::new(move |task, turn| {
        require(!problem.tuning.has_conjectures)?;
        search.resume(task, turn)
    })
}

struct Search<'p, 's> {
    problem: &'p Problem<'s>,
    /// The instances in which more work would not help IC3.
    finished: Vec<RewritingTree>,
    /// Whether the search for the potential counterexample of `sets` has lacked work.
    is_suspect_open: bool,
}

impl Search<'_, '_> {
    fn resume(&mut self, task: &mut Task<'_>, turn: &Turn<'_>) -> Attempt {
        if turn.round < FIRST_ROUND || self.problem.awaits_search(turn.is_unlimited) {
            return Err(Ending::Postponed);
        }
        if let Some(decision) =
            with_part(turn.budget, 2, |budget| self.head_for_suspect(task, &Turn { budget, ..*turn }))?
        {
            return Ok(decision);
        }

        // IC3 takes as long as a hard proof.
        if turn.is_last()
            && !self.problem.tuning.skips("probe/ic3")
            && let Some(decision) = self.run_ic3(task, turn.budget)?
        {
            return Ok(decision);
        }

        if self.is_suspect_open || turn.budget.work.left() == 0 {
            return Err(Ending::Paused);
        }

        // The provers may still find further suspects.
        Err(if turn.is_last() { Ending::Exhausted } else { Ending::Postponed })
    }

    /// Runs IC3 on the instances with two or three components of each type, and on those in which a prover could not exclude
    /// a violation. It begins with the largest, which usually has the runs of the others.
    fn run_ic3(&mut self, task: &mut Task<'_>, budget: &Budget) -> Result<Option<Decision>, Ending> {
        let problem = self.problem;
        let mut trees = problem.telling_instances(task);
        trees.extend(task.suspects.iter().cloned());

        let states = problem.tuning.sweep_states() / STATE_PARTS;
        for tree in trees.into_iter().unique().sorted_by_key(RewritingTree::size).rev() {
            if task.is_cleared(&tree) || self.finished.contains(&tree) {
                continue;
            }
            match problem.run_ic3(&tree, task, states, budget)? {
                Status::Violated(found) => return Ok(Some(problem.shrunk(task, found, budget)?.into())),
                Status::Proved(()) => task.cleared.push(tree),
                Status::Unknown(()) if budget.work.left() == 0 => {}
                Status::Unknown(()) => self.finished.push(tree),
            }
        }
        Ok(None)
    }

    /// Searches for a run to the state that no set of states excludes, and records whether there is none. Its instance can
    /// be far larger than the others, because the search heads for that state.
    fn head_for_suspect(&mut self, task: &mut Task<'_>, turn: &Turn<'_>) -> Result<Option<Decision>, Ending> {
        let Some(position) =
            task.obstacles.iter().position(|obstacle| matches!(obstacle, Obstacle::Sets(..)))
        else {
            return Ok(None);
        };
        let view = self.problem.system(task, turn.budget)?;
        let Obstacle::Sets(unresolved, _) = &mut task.obstacles[position] else {
            unreachable!("it was just found")
        };
        let Some(suspect) =
            unresolved.potential_counterexample.as_mut().filter(|suspect| suspect.reach == Reach::Undecided)
        else {
            return Ok(None);
        };

        let reached = metered(turn.budget, INSTANCES, |budget| {
            let mut explorer = Explorer::new(view.decider.system, &view.error, 1, budget);
            let reach = explorer.reach(&suspect.tree, &suspect.marking, self.problem.tuning.max_states);
            self.is_suspect_open = reach.is_err();
            suspect.reach = reach.unwrap_or(Reach::Undecided);
            explorer.reached
        });
        let is_spurious = suspect.reach == Reach::Unreached;
        if turn.is_last() && !is_spurious && unresolved.is_beyond_invariants() {
            unresolved.why = Unknown::new(Reason::StateLimit, "not proved within --max-states");
        } else if is_spurious && unresolved.why.reason == Reason::StateLimit {
            unresolved.why = not_proved();
        }

        let Some(reached) = reached else { return Ok(None) };
        recheck(view.decider.system, &reached.net, &view.error, &reached.trace)?;
        match view.violated(self.problem, task, *reached, turn.budget) {
            // The run is spurious.
            Err(Ending::Exhausted) => Ok(None),
            attempt => attempt.map(Some),
        }
    }
}
