//! Searches single instances beyond the reach of the search in order of size: those with two or three components of
//! each type, the smallest that the assumptions allow, and those in which a prover could not exclude a violation.
//!
//! None of these searches can be resumed, so the method saves most of its share for its last turn.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{Reason, Unknown};
use paramcheck_rewriting_protocol::property::Goal;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_successors::nets::system::Reach;

use crate::Status;
use crate::instances::encoded::Finder;
use crate::instances::explorer::Explorer;
use crate::methods::{Method, Turn};
use crate::recheck::recheck;
use crate::task::{Attempt, Decision, Ending, Obstacle, Task, require};
use crate::tuning::probes::{EARLY_PARTS, FIRST_ROUND, STATE_PARTS};
use crate::verdict::not_proved;
use crate::views::{Probe, Problem};
use crate::work::{INSTANCES, metered, with_part};

pub(super) fn start<'p, 's>(problem: &'p Problem<'s>) -> Method<'p, 's> {
    let mut search = Search { problem, finished: Vec::new(), is_suspect_open: false };
    Box::new(move |task, turn| {
        require(!problem.tuning.has_conjectures)?;
        search.resume(task, turn)
    })
}

/// The search of one instance by one engine.
#[derive(Clone, PartialEq, Eq)]
struct Job {
    tree: RewritingTree,
    probe: Probe,
}

struct Search<'p, 's> {
    problem: &'p Problem<'s>,
    /// The jobs that more work would not help.
    finished: Vec<Job>,
    /// Whether the search for the potential counterexample of `sets` has lacked work.
    is_suspect_open: bool,
}

impl Search<'_, '_> {
    fn resume(&mut self, task: &mut Task<'_>, turn: &Turn<'_>) -> Attempt {
        // `search` gets to all instances of a finite family, unless they have too many states.
        let is_covered = self.problem.is_exhaustible() && !turn.is_unlimited;
        if turn.round < FIRST_ROUND || is_covered || self.problem.lacks_start() {
            return Err(Ending::Postponed);
        }
        if let Some(decision) =
            with_part(turn.budget, 2, |budget| self.head_for_suspect(task, &Turn { budget, ..*turn }))?
        {
            return Ok(decision);
        }

        let is_safety = matches!(task.goal, Goal::Safety(_));
        let jobs = self.jobs(
            task,
            if is_safety { &[Probe::Exhaustive, Probe::RandomRuns] } else { &[Probe::Exhaustive] },
        );
        let parts = if turn.is_last() && !is_safety { 1 } else { EARLY_PARTS };
        let early = turn.budget.work.left() / parts;
        for job in &jobs {
            if let Some(decision) =
                turn.budget.bounded(early / jobs.len() as u64, |budget| self.run(job, task, budget))?
            {
                return Ok(decision);
            }
        }

        // IC3 takes as long as a hard proof. It begins with the largest instance, which usually has the runs of the others.
        if turn.is_last() && is_safety && !self.problem.tuning.skips("probe/ic3") {
            for job in self.jobs(task, &[Probe::Ic3]).iter().rev() {
                if let Some(decision) = self.run(job, task, turn.budget)? {
                    return Ok(decision);
                }
            }
        }

        let is_open = |job: &Job| !self.finished.contains(job) && !task.is_cleared(&job.tree);
        let has_lacked_work =
            self.is_suspect_open || jobs.iter().any(is_open) || turn.budget.work.left() == 0;
        if has_lacked_work {
            return Err(Ending::Paused);
        }

        // The provers may still find further suspects.
        Err(if turn.is_last() { Ending::Exhausted } else { Ending::Postponed })
    }

    /// Returns the jobs that remain for these engines, in order of size.
    fn jobs(&self, task: &Task<'_>, probes: &[Probe]) -> Vec<Job> {
        let mut trees = self.problem.telling_instances(task);
        trees.extend(task.suspects.iter().filter(|tree| !task.is_cleared(tree)).cloned());

        let mut jobs = Vec::new();
        for tree in trees.into_iter().unique().sorted_by_key(RewritingTree::size) {
            jobs.extend(probes.iter().map(|&probe| Job { tree: tree.clone(), probe }));
        }
        jobs.retain(|job| !self.finished.contains(job));
        jobs
    }

    fn run(&mut self, job: &Job, task: &mut Task<'_>, budget: &Budget) -> Result<Option<Decision>, Ending> {
        let problem = self.problem;
        if task.is_cleared(&job.tree) {
            return Ok(None);
        }

        let states = problem.tuning.sweep_states() / STATE_PARTS;
        match problem.search_instance(&job.tree, problem.query(task), states, job.probe, budget)? {
            Status::Violated(found) if found.finder != Finder::BreadthFirst => return Ok(Some(found.into())),
            Status::Violated(found) => return Ok(Some(problem.shortened(task, found, budget)?.into())),
            Status::Proved(()) => task.cleared.push(job.tree.clone()),
            Status::Unknown(()) if budget.work.left() == 0 => {}
            Status::Unknown(()) => self.finished.push(job.clone()),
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
