//! Deadlock and `always` by the explicit-state engine, which keeps no transitions and which several processes
//! can share. All such checks are one search, and it comes before anything that a process does alone.

use paramcheck_emulation::Structure;
use paramcheck_emulation::question::{Condition, Demand, Question};
use paramcheck_nets::explore::cluster::Job;
use paramcheck_nets::explore::engine::SearchOptions;
use paramcheck_process::model::Goal;
use paramcheck_process::semantics::check::{Finding, Schedule, find};
use paramcheck_process::semantics::network::Incomplete;
use paramcheck_text::limits::Stop;

use super::{Fault, Known, Options, Process, ProcessChecker, Space, Unseen};
use crate::process::state_space::{Search, StateSpace, search};

impl<P: Process> ProcessChecker<'_, P> {
    /// What the engine finds, and for which checks; `None` where it can search for none.
    pub(super) fn search(
        &self,
        job: Option<Job<'_>>,
        structure: &Structure,
        goals: &[Goal],
    ) -> Result<Option<(Search, Vec<usize>)>, Stop> {
        let Options { schedule, max_states, threads, ref budget, .. } = *self.options;
        let never = |(check, goal)| match Question::demand_of(goal) {
            Some(Demand::Never(condition)) => Some((check, condition)),
            _ => None,
        };
        let (searched, conditions): (Vec<usize>, Vec<Condition>) =
            goals.iter().enumerate().filter_map(never).unzip();
        // With turns, which steps are possible depends on more than the state.
        if searched.is_empty() || schedule == Schedule::RoundRobin {
            return Ok(None);
        }
        let options = SearchOptions { threads, max_states, ..SearchOptions::default() };
        let conditions: Vec<&Condition> = conditions.iter().collect();
        let found = search(job, structure, &conditions, Unseen::new(goals), &options, budget)?;
        Ok(found.map(|found| (found, searched)))
    }

    /// Explores with the other processes; `None` where there are none, or no check that they can share.
    pub(super) fn explore_together<'b>(&self, structure: &'b Structure, goals: &[Goal]) -> Option<Known<'b>> {
        let Options { schedule, max_states, max_lts_states, ref budget, .. } = *self.options;
        let job = self.job?;
        let known = |space, search| Some(Known::new(Some(structure), Space::Triples(space), search));
        let empty = |incomplete| StateSpace::empty(structure, Some(incomplete));
        let (mut found, searched) = match self.search(Some(job), structure, goals) {
            Ok(found) => found?,
            Err(stop) => {
                job.withdraw(stop, budget);
                return known(empty(stop.into()), None);
            }
        };
        let is_small = found.states <= max_lts_states;
        let space = match (found.incomplete, found.recheck) {
            (Some(Incomplete::Stopped(stop)), _) | (_, Err(Fault::Stopped(stop))) => empty(stop.into()),
            _ if is_small || searched.len() < goals.len() => StateSpace::new(structure, max_states, budget),
            _ => empty(Incomplete::States(0)),
        };
        // One machine reads the runs of a small system off its transitions, and so picks others among the shortest.
        for (check, run) in searched.iter().zip(&mut found.runs) {
            if is_small
                && (run.is_some() || found.incomplete.is_some())
                && let Ok(Finding::Violated(path)) = find(&space.lts, &goals[*check], schedule, budget)
            {
                *run = Some(path.steps);
            }
        }
        known(space, Some((found, searched)))
    }
}
