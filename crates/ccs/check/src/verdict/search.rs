//! Breadth-first search of the triples: it counts the states and decides deadlock and `always`. It stores no
//! transitions, and a cluster can share it.

use std::collections::BTreeMap;

use paramcheck_backends::packed::PackedTriples;
use paramcheck_base::limits::{Phase, Stop};
use paramcheck_explicit::breadth_first::{Reached, breadth_first};
use paramcheck_explicit::result::{
    Limits, {self},
};
use paramcheck_explicit::system::Goal;
use paramcheck_program::Structure;
use paramcheck_program::query::Condition;
use paramcheck_program::triple::TripleId;
use paramcheck_reference::{Incomplete, Schedule};

use super::Explored;
use super::inductive::{Fault, Recheck, Steps};
use super::offered::Unseen;

/// The input of a search.
#[derive(Clone, Copy)]
pub(super) struct Task<'a, 'b> {
    pub structure: &'a Structure,
    pub schedule: Schedule,
    /// The conditions that must never hold, each with the index of its property.
    pub never: &'b [(usize, Condition)],
    /// The labels to look for.
    pub unseen: &'b Unseen,
    pub limits: Limits<'b>,
}

/// The result of a search. All processes of a cluster get the same, apart from their own states.
pub(super) struct Search<'a> {
    pub system: PackedTriples<'a>,
    pub reached: Reached,
    pub explored: Explored,
    /// A shortest counterexample for each property that has one.
    pub runs: BTreeMap<usize, Vec<TripleId>>,
    /// If the search was exhaustive, the result of rechecking its states for the properties without a
    /// counterexample.
    pub recheck: Result<(), Fault>,
    /// The labels that no state offers, if that is known.
    pub unseen: Option<Unseen>,
}

impl Search<'_> {
    /// The reason why it was stopped, if it was.
    pub(super) fn stop(&self) -> Option<Stop> {
        match self.explored.incomplete {
            Some(Incomplete::Stopped(stop)) => Some(stop),
            _ => None,
        }
    }
}

impl<'a> Task<'a, '_> {
    /// Searches under the schedule.
    ///
    /// Under round-robin, a state is stored once for each turn. The counts and the limit still refer to the states of
    /// the unscheduled system if it has at most `few`, or if only the turns exceed the limit.
    ///
    /// # Errors
    /// The budget was exhausted before the search began. The cluster has been notified.
    pub(super) fn search(self, few: usize) -> Result<Search<'a>, Stop> {
        let mut found = self.search_once()?;
        if self.schedule != Schedule::RoundRobin || found.stop().is_some() {
            return Ok(found);
        }
        let unscheduled = Task { schedule: Schedule::Any, never: &[], ..self };
        if found.explored.incomplete.is_none() {
            let limits = Limits {
                job: None,
                memory: None,
                max_states: few.min(self.limits.max_states),
                ..self.limits
            };
            if let Ok(Some(all)) = (Task { limits, ..unscheduled }).exhaustively() {
                (found.explored, found.unseen) = (all.explored, all.unseen);
            }
            return Ok(found);
        }
        let beyond_limit = || {
            let Some(Search { explored, unseen, .. }) = unscheduled.exhaustively()? else { return Ok(None) };
            let job = self.limits.job.map(|job| job.part("to the end"));
            let limits = Limits { job, max_states: usize::MAX, ..self.limits };
            Ok(Task { limits, ..self }.exhaustively()?.map(|turns| Search { explored, unseen, ..turns }))
        };
        match beyond_limit() {
            Ok(Some(whole)) => return Ok(whole),
            Ok(None) => {}
            Err(stop) => found.explored.incomplete = Some(Incomplete::Stopped(stop)),
        }
        Ok(found)
    }

    /// The result of a search that stays within the state limit.
    fn exhaustively(self) -> Result<Option<Search<'a>>, Stop> {
        let found = self.search_once()?;
        found.stop().map_or(Ok(found.explored.incomplete.is_none().then_some(found)), Err)
    }

    fn search_once(self) -> Result<Search<'a>, Stop> {
        let Task { structure, schedule, never, limits, .. } = self;
        let Limits { threads, budget, .. } = limits;
        let takes_turns = schedule == Schedule::RoundRobin;
        let job = limits.job.map(|job| job.part((format!("{structure:?} {never:?}"), takes_turns)));
        let system = PackedTriples::new(structure, schedule, budget).inspect_err(|stop| {
            if let Some(job) = job {
                job.withdraw(*stop, budget);
            }
        })?;
        let mut goals: Vec<_> =
            never.iter().map(|(_, condition)| system.goal(condition, budget).optional()).collect();
        goals.push(Goal::of_dead(|state| !system.is_terminated(state)).counted());
        budget.progress.enter(Phase::Exploring);
        let reached = breadth_first(&system, &goals, &Limits { job, ..limits });
        drop(goals);
        let incomplete = match reached.incomplete {
            Some(reason) => Some(incomplete(reason, limits.max_states)),
            // Only an exhausted budget leaves a goal undecided.
            None if reached.goals.iter().any(|goal| goal.undecided > 0) => {
                Some(budget.check().err().unwrap_or(Stop::Time).into())
            }
            None => None,
        };
        let mut runs = BTreeMap::new();
        let mut unreached = Vec::new();
        for ((check, condition), goal) in never.iter().zip(&reached.goals) {
            match &goal.run {
                Some(run) => runs.extend([(*check, system.steps_to(condition, run))]),
                None => unreached.push(condition),
            }
        }
        let mut recheck = Ok(());
        if incomplete.is_none() && !unreached.is_empty() {
            let check =
                Recheck { job, system: &system, never: &unreached, steps: Steps::Ignored, threads, budget };
            recheck = check.of(reached.own_states());
        }
        let mut unseen = self.unseen.clone();
        let is_unseen_known = incomplete.is_none() && {
            let looked = unseen.look_at(&system, reached.own_states(), budget);
            job.map_or(looked, |job| unseen.share(job, looked, budget)).is_ok()
        };
        let explored = Explored {
            states: reached.states,
            transitions: reached.transitions as usize,
            deadlocks: incomplete.is_none().then(|| reached.goals[never.len()].count as usize),
            incomplete,
        };
        Ok(Search { system, reached, explored, runs, recheck, unseen: is_unseen_known.then_some(unseen) })
    }
}

/// The reason why a search of triples is incomplete, with the state limit that the user set.
pub(super) fn incomplete(reason: result::Incomplete, max_states: usize) -> Incomplete {
    match reason {
        result::Incomplete::Stopped(stop) => stop.into(),
        result::Incomplete::Formula => Incomplete::Formula,
        result::Incomplete::States | result::Incomplete::Steps | result::Incomplete::NoRoom => {
            Incomplete::States(max_states)
        }
    }
}
