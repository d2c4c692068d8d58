//! Searches single instances with too many states to list: for the state that no set of states excludes, and with IC3.
//!
//! Neither search can be resumed, so the method saves most of its share for its last turn.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::recheck::recheck;
use paramcheck_rewriting_successors::nets::system::Reach;

use crate::Status;
use crate::explorer::Explorer;
use crate::facts::{Draft, Fact};
use crate::methods::SingleMethod;
use crate::table::parts::PROBE_IC3;
use crate::task::{Decision, Target};
use crate::tuning::probes::STATE_PARTS;
use crate::turn::{Attempt, Ending, Turn};
use crate::views::Problem;
use crate::work::{INSTANCES, metered, with_part};

pub(crate) fn start<'p, 's>(problem: &'p Problem<'s>) -> SingleMethod<'p, 's> {
    let mut search = Search { problem, finished: Vec::new(), is_suspect_open: false };
    Box::new(move |target, draft, turn| search.resume(target, draft, turn))
}

struct Search<'p, 's> {
    problem: &'p Problem<'s>,
    /// The instances in which more work would not help IC3.
    finished: Vec<RewritingTree>,
    /// Whether the search for the potential counterexample of `sets` has lacked work.
    is_suspect_open: bool,
}

impl Search<'_, '_> {
    fn resume(&mut self, target: Target<'_>, draft: &mut Draft<'_>, turn: &Turn<'_>) -> Attempt {
        if self.problem.awaits_search(draft, turn.is_unlimited) {
            return Err(Ending::Postponed);
        }
        if let Some(decision) = with_part(turn.budget, 2, |budget| {
            self.head_for_suspect(target, draft, &Turn { budget, ..*turn })
        })? {
            return Ok(decision);
        }

        if PROBE_IC3.is_due(turn)
            && !PROBE_IC3.is_skipped(self.problem.tuning)
            && let Some(decision) = self.run_ic3(target, draft, turn.budget)?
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
    fn run_ic3(
        &mut self,
        target: Target<'_>,
        draft: &mut Draft<'_>,
        budget: &Budget,
    ) -> Result<Option<Decision>, Ending> {
        let problem = self.problem;
        let task = draft.task(target.id);
        let mut trees = problem.telling_instances(task);
        trees.extend(task.suspects.iter().cloned());

        let states = problem.tuning.sweep_states() / STATE_PARTS;
        for tree in trees.into_iter().unique().sorted_by_key(RewritingTree::size).rev() {
            if draft.task(target.id).is_cleared(&tree) || self.finished.contains(&tree) {
                continue;
            }
            match problem.run_ic3(&tree, target, states, draft, budget)? {
                Status::Violated(found) => {
                    return Ok(Some(problem.shrunk(target.id, found, draft, budget)?.into()));
                }
                Status::Proved(()) => draft.add(Fact::Cleared(target.id, tree)),
                Status::Unknown(()) if budget.work.left() == 0 => {}
                Status::Unknown(()) => self.finished.push(tree),
            }
        }
        Ok(None)
    }

    /// Searches for a run to the state that no set of states excludes, and records whether there is none. Its instance can
    /// be far larger than the others, because the search heads for that state.
    fn head_for_suspect(
        &mut self,
        target: Target<'_>,
        draft: &mut Draft<'_>,
        turn: &Turn<'_>,
    ) -> Result<Option<Decision>, Ending> {
        let Some(unresolved) = draft.task(target.id).failure_of_sets() else { return Ok(None) };
        let view = self.problem.system(target, turn.budget)?;
        let Some(suspect) =
            unresolved.potential_counterexample.as_ref().filter(|suspect| suspect.reach == Reach::Undecided)
        else {
            return Ok(None);
        };

        let (reach, reached) = metered(turn.budget, INSTANCES, |budget| {
            let mut explorer = Explorer::new(view.decider.system, &view.error, 1, budget);
            (
                explorer.reach(&suspect.tree, &suspect.marking, self.problem.tuning.max_states),
                explorer.reached,
            )
        });
        self.is_suspect_open = reach.is_err();
        draft.add(Fact::PotentialCounterexampleSearched {
            property: target.id,
            reach: reach.unwrap_or(Reach::Undecided),
            is_final: turn.is_last(),
        });

        let Some(reached) = reached else { return Ok(None) };
        recheck(view.decider.system, &reached.net, &view.error, &reached.trace)?;
        match view.violated(self.problem, target, *reached, draft, turn.budget) {
            // The run is spurious.
            Err(Ending::Exhausted) => Ok(None),
            attempt => attempt.map(Some),
        }
    }
}
