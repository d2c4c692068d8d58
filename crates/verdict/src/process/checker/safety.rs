//! Deadlock and `always` by the explicit-state engine, which keeps no transitions and which several processes
//! can share. All such checks are searched for at once, before anything that a process does alone.

use paramcheck_emulation::Structure;
use paramcheck_emulation::question::{Condition, Demand};
use paramcheck_explore::breadth_first::SearchOptions;
use paramcheck_explore::cluster::Job;
use paramcheck_process::model::Goal;
use paramcheck_process::semantics::check::{Finding, Schedule, find};
use paramcheck_process::semantics::network::Incomplete;
use paramcheck_process_engine::question::demand_of;
use paramcheck_text::limits::Stop;

use super::{Explored, Fault, Known, ProcessChecker, Space, Unseen};
use crate::process::state_space::{Search, StateSpace, Work};

impl ProcessChecker<'_> {
    /// What the engine finds, and for which checks; `None` where it can search for none.
    pub(super) fn search(
        &self,
        job: Option<Job<'_>>,
        structure: &Structure,
        goals: &[Goal],
    ) -> Result<Option<(Search, Vec<usize>)>, Stop> {
        let ProcessChecker { schedule, options, budget, .. } = *self;
        let (max_states, threads) = (options.state_limit(), options.threads);
        // On one machine, the caller watches the memory of the whole process.
        let memory = options.cluster.and(options.memory).and_then(|bytes| usize::try_from(bytes).ok());
        let never = |(check, goal)| match demand_of(goal) {
            Some(Demand::Never(condition)) => Some((check, condition)),
            _ => None,
        };
        let (searched, conditions): (Vec<usize>, Vec<Condition>) =
            goals.iter().enumerate().filter_map(never).unzip();
        if searched.is_empty() {
            return Ok(None);
        }
        let work = Work {
            job,
            structure,
            conditions: &conditions,
            takes_turns: schedule == Schedule::RoundRobin,
            unseen: &Unseen::new(goals),
            options: SearchOptions { threads, max_states, memory, stops_at_goals: false },
            budget,
        };
        let Some(mut found) = work.search()? else { return Ok(None) };
        if work.takes_turns && matches!(found.explored.incomplete, Some(Incomplete::States(_))) {
            match without_counting_turns(work) {
                Ok(whole) => found = whole.unwrap_or(found),
                Err(stop) => found.explored.incomplete = Some(stop.into()),
            }
        }
        Ok(Some((found, searched)))
    }

    /// Explores with the other processes; `None` where there are none, or no check that they can share.
    pub(super) fn explore_together<'b>(&self, structure: &'b Structure, goals: &[Goal]) -> Option<Known<'b>> {
        let ProcessChecker { schedule, max_lts_states, budget, .. } = *self;
        let max_states = self.options.state_limit();
        let triples = |limit| Space::Triples(StateSpace::new(structure, limit, budget));
        let empty = |incomplete| Space::Triples(StateSpace::empty(structure, Some(incomplete)));
        let (mut found, searched) = match self.search(Some(self.job()?), structure, goals) {
            Ok(found) => found?,
            Err(stop) => return Some(Known::new(Some(structure), empty(stop.into()), None)),
        };
        let (is_small, takes_turns) =
            (found.explored.states <= max_lts_states, schedule == Schedule::RoundRobin);
        let wants_transitions = is_small || searched.len() < goals.len();
        let space = match (found.explored.incomplete, found.recheck) {
            (Some(Incomplete::Stopped(stop)), _) | (_, Err(Fault::Stopped(stop))) => empty(stop.into()),
            _ if wants_transitions && takes_turns => self.explore(structure, goals).space,
            _ if wants_transitions => triples(max_states),
            // Many states with their turns may be few without.
            _ if takes_turns => triples(max_lts_states),
            _ => empty(Incomplete::States(0)),
        };
        let mut known = Known::new(Some(structure), space, None);
        let lts = known.lts();
        let is_whole = takes_turns && lts.incomplete.is_none();
        if is_whole {
            if found.explored.incomplete.is_some() {
                // The rules have fewer states than the triples.
                return Some(known);
            }
            // These are the states that one machine counts.
            (found.explored.states, found.explored.transitions) = (lts.states(), lts.transition_count());
            found.unseen = Some(Unseen::of(goals, lts));
        }
        // One machine reads its runs off these transitions, and so picks others among the shortest.
        for (check, run) in searched.iter().zip(&mut found.runs) {
            if (is_small || is_whole)
                && (run.is_some() || found.explored.incomplete.is_some())
                && let Ok(Finding::Violated(path)) =
                    find(lts, &goals[*check], known.schedule(schedule), budget)
            {
                *run = Some(path.steps);
            }
        }
        known.search = Some((found, searched));
        Some(known)
    }
}

/// In turn a state counts once for each turn. Where that made too many but all states, in any order, are within
/// the limit, one machine has an answer. So the search in turn is then taken to its end. `None` where they are not.
fn without_counting_turns(work: Work<'_>) -> Result<Option<Search>, Stop> {
    let whole = |work: Work<'_>| match work.search()? {
        Some(Search { explored: Explored { incomplete: Some(Incomplete::Stopped(stop)), .. }, .. }) => {
            Err(stop)
        }
        found => Ok(found.filter(|found| found.explored.incomplete.is_none())),
    };
    let Some(all) = whole(Work { conditions: &[], takes_turns: false, ..work })? else { return Ok(None) };
    let options = SearchOptions { max_states: usize::MAX, ..work.options };
    let turns = whole(Work { job: work.job.map(|job| job.part("to the end")), options, ..work })?;
    Ok(turns.map(|Search { runs, recheck, .. }| Search { runs, recheck, ..all }))
}
