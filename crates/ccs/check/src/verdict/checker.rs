//! The built-in engine for processes. It searches the triples, with rechecks, or the reference semantics.

use std::time::Duration;

use paramcheck_base::limits::{Budget, Instant, Stop};
use paramcheck_ccs_engine::encode;
use paramcheck_ccs_model::model::Goal;
use paramcheck_ccs_model::semantics::check::Execution;
use paramcheck_ccs_model::semantics::explore::with_interpreter;
use paramcheck_checker::{Finding, Rechecked, Status};
use paramcheck_explicit::cluster::Job;
use paramcheck_interface::Options;
use paramcheck_program::Structure;
use paramcheck_program::triple::NotEncoded;
use paramcheck_reference::{Incomplete, Schedule};

use super::offered::{Unseen, never_offered};
use super::{Explored, Findings, MAX_LTS_STATES, ProcessChecks, unknown};

mod rules;
mod triples;

/// The built-in engine for processes. With a cluster, its processes search for deadlock and `always` together.
#[derive(Clone, Copy, Debug)]
pub struct ProcessChecker<'a> {
    /// The model and its properties.
    pub process: ProcessChecks<'a>,
    /// The order in which agents act.
    pub schedule: Schedule,
    /// The limits and resources.
    pub options: Options<'a>,
    /// The number of states up to which the reference checker repeats proofs of `eventually` and `ltl`, and up to
    /// which round-robin reports the counts of the unscheduled system.
    pub max_lts_states: usize,
    /// Time and interruption.
    pub budget: &'a Budget,
}

type Decided = Rechecked<Execution>;

impl<'a> ProcessChecker<'a> {
    /// A checker with the default [`ProcessChecker::max_lts_states`].
    pub fn new(
        process: ProcessChecks<'a>,
        schedule: Schedule,
        options: &Options<'a>,
        budget: &'a Budget,
    ) -> Self {
        ProcessChecker { process, schedule, options: *options, max_lts_states: MAX_LTS_STATES, budget }
    }

    /// Explores the state space and decides the properties.
    pub fn decide(&self) -> Findings {
        self.structure()
            .map_or_else(|reason| self.undecided(reason), |structure| self.decide_from(structure.as_ref()))
    }

    /// Like [`ProcessChecker::decide`], with given triples, which are not trusted. Without any, the reference
    /// semantics is explored.
    pub fn decide_from(&self, structure: Option<&Structure>) -> Findings {
        let goals: Vec<Goal> = self.process.checks.iter().map(|check| check.goal.clone()).collect();
        let findings = match structure {
            Some(structure) => self.decide_by_triples(structure, &goals).map_err(Incomplete::Stopped),
            None => self.decide_by_rules(&goals),
        };
        findings.unwrap_or_else(|reason| self.undecided(reason))
    }

    /// Counts the states. Under round-robin, the turn is part of the state.
    pub fn count(&self) -> Explored {
        let structure = if self.schedule == Schedule::RoundRobin { Ok(None) } else { self.structure() };
        let explored = structure.and_then(|structure| match structure {
            Some(structure) => Ok(self.search(self.job(), &structure, &[], &[])?.explored),
            None => self.count_by_rules(),
        });
        explored.unwrap_or_else(|reason| Explored { incomplete: Some(reason), ..Explored::default() })
    }

    fn undecided(&self, reason: Incomplete) -> Findings {
        let count = self.process.checks.len();
        Findings {
            explored: Explored { incomplete: Some(reason), ..Explored::default() },
            checks: vec![Finding::unknown(unknown(reason)); count],
            never_offered: vec![Vec::new(); count],
        }
    }

    fn job(&self) -> Option<Job<'a>> {
        self.options.cluster.map(Job::of)
    }

    /// The triples, unless there would be too many. If the budget is exhausted, the cluster is notified.
    fn structure(&self) -> Result<Option<Structure>, Incomplete> {
        let system = self.process.system;
        let budget = self.budget;
        let structure =
            with_interpreter(system, budget, |_| ()).and_then(|()| match encode(system, budget) {
                Ok(structure) => Ok(Some(structure)),
                Err(NotEncoded::Stopped(stop)) => Err(stop.into()),
                Err(NotEncoded::Triples | NotEncoded::Conditions) => Ok(None),
            });
        if let (Some(job), Err(Incomplete::Stopped(stop))) = (self.job(), &structure) {
            job.withdraw(*stop, budget);
        }
        structure
    }

    /// The findings for all properties. `unseen` is absent unless the search was exhaustive.
    fn findings(
        &self,
        goals: &[Goal],
        explored: Explored,
        unseen: Option<&Unseen>,
        result: &dyn Fn(usize, &Budget) -> Result<Decided, Stop>,
    ) -> Findings {
        let results = self.results(explored.incomplete, result).into_iter();
        let checks =
            results.map(|status| Finding { states: explored.states, ..Finding::new(status) }).collect();
        let never_offered =
            unseen.map_or_else(|| vec![Vec::new(); goals.len()], |unseen| never_offered(goals, unseen));
        Findings { explored, checks, never_offered }
    }

    /// Decides all properties. If the budget runs out, the remaining ones are decided from the states found
    /// so far, so that no counterexample is lost. Each gets a share of the grace period for evidence, unless
    /// it has already run for that long. `eventually` and `ltl` come last, because they need the most memory.
    fn results(
        &self,
        incomplete: Option<Incomplete>,
        result: &dyn Fn(usize, &Budget) -> Result<Decided, Stop>,
    ) -> Vec<Decided> {
        let checks = self.process.checks;
        let budget = self.budget;
        let mut results: Vec<Option<Decided>> = checks.iter().map(|_| None).collect();
        let mut late: Vec<(usize, Duration)> = Vec::new();
        let conclude = |check: usize, status: Decided| {
            Some(status.inspect(|status| status.record(&checks[check].name, budget)))
        };
        for (check, slot) in results.iter_mut().enumerate() {
            let begin = Instant::now();
            let status = budget.check().and_then(|()| result(check, budget));
            match status {
                Ok(status) => *slot = conclude(check, status),
                Err(_) => late.push((check, begin.elapsed())),
            }
        }
        late.sort_by_key(|(check, _)| matches!(checks[*check].goal, Goal::Eventually(_) | Goal::Ltl(_)));
        let all = budget.for_evidence();
        for (position, &(check, taken)) in late.iter().enumerate() {
            let begin = Instant::now();
            let left = u32::try_from(late.len() - position).unwrap_or(u32::MAX);
            let share = all.deadline.map(|end| end.saturating_duration_since(begin) / left);
            let own = match share {
                Some(share) if share <= taken => None,
                Some(share) => Some(all.within(share)),
                None => Some(all.clone()),
            };
            let found = own.and_then(|own| result(check, &own).ok());
            let status = found.unwrap_or_else(|| {
                let stop = budget.check().err().unwrap_or(Stop::Time);
                let incomplete = incomplete.unwrap_or(Incomplete::Stopped(stop));
                Ok(Status::Unknown(unknown(incomplete)))
            });
            results[check] = conclude(check, status);
        }
        results.into_iter().flatten().collect()
    }
}
