//! A job is one row of the table on one problem. It keeps the method's state between turns, and the account of its work.
//!
//! If a turn of `sets` on `mutex` ends as paused after 256 units, the job deducts these from its next allowance for
//! `mutex`. It also turns the ending into facts: an entry `sets: paused (work 256)` for the log, and `Fact::Paused`.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use itertools::Itertools;
use log::{debug, info};
use paramcheck_base::limits::{Budget, Instant};
use paramcheck_interface::PropertyId;
use paramcheck_rewriting_search::subject::Invalid;

use super::needs::ProblemId;
use super::slots::Allowance;
use crate::facts::{Fact, Facts};
use crate::table::{Grouping, MethodId, Role};
use crate::task::{Decision, Record, Target};
use crate::turn::{Attempt, Ending, Method, Report, Turn};
use crate::views::Problem;

/// The key of a job.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct JobId {
    pub(super) problem: ProblemId,
    pub(super) method: MethodId,
}

/// One method on one problem.
pub(super) struct Job<'p, 's> {
    method: MethodId,
    problem: &'p Problem<'s>,
    /// The state for each property, or else the one state for all.
    states: BTreeMap<Option<PropertyId>, Box<dyn Method<'s> + 'p>>,
    /// The properties that it has given up.
    ended: BTreeSet<PropertyId>,
    /// The work of its turns on each property.
    spent: BTreeMap<PropertyId, u64>,
    /// The work of all its turns.
    total: u64,
}

/// A turn that has not been recorded yet.
pub(super) struct Ended {
    pub(super) report: Report,
    work: u64,
    time: Duration,
}

impl<'p, 's> Job<'p, 's> {
    pub(super) fn new(method: MethodId, problem: &'p Problem<'s>) -> Self {
        Job {
            method,
            problem,
            states: BTreeMap::new(),
            ended: BTreeSet::new(),
            spent: BTreeMap::new(),
            total: 0,
        }
    }

    pub(super) fn has_given_up(&self, id: PropertyId) -> bool {
        self.ended.contains(&id)
    }

    /// Frees the state that only this property needs.
    pub(super) fn forget(&mut self, id: PropertyId) {
        self.states.remove(&Some(id));
    }

    /// Returns the work that a turn for `group` may do in this `round`.
    pub(super) fn allowance(&self, round: usize, group: &[Target<'_>]) -> Allowance {
        // A joint turn is charged in full to each of its properties, so a sum would count it several times.
        let spent = match self.method.row().role {
            Role::Solver => self.total,
            _ => group.iter().filter_map(|target| self.spent.get(&target.id)).copied().fold(0, u64::max),
        };
        Allowance::up_to(self.method, round, self.problem).without(spent)
    }

    /// Calls the method within its allowance, and starts it first if necessary.
    pub(super) fn run(
        &mut self,
        round: usize,
        group: &[Target<'s>],
        known: &Facts<'s>,
        budget: &Budget,
    ) -> Ended {
        let allowance = self.allowance(round, group);
        let mut names = group.iter().map(|target| &target.property.name);
        debug!("{}: round {round} allows {allowance:?} for {}", self.method.name(), names.join(", "));
        self.call(allowance, round, group, known, budget)
    }

    /// Like [`Job::run`], with what an `interrupted` turn has left of the allowance.
    pub(super) fn continue_turn(
        &mut self,
        interrupted: Ended,
        round: usize,
        group: &[Target<'s>],
        known: &Facts<'s>,
        budget: &Budget,
    ) -> Ended {
        let allowance = self.allowance(round, group).without(interrupted.work);
        let rest = self.call(allowance, round, group, known, budget);
        Ended { report: rest.report, work: interrupted.work + rest.work, time: interrupted.time + rest.time }
    }

    fn call(
        &mut self,
        allowance: Allowance,
        round: usize,
        group: &[Target<'s>],
        known: &Facts<'s>,
        budget: &Budget,
    ) -> Ended {
        let row = self.method.row();
        let units = if let Allowance::Units(units) = allowance { units } else { u64::MAX };
        let begin = Instant::now();

        let owner = (row.grouping() == Grouping::Each).then_some(group[0].id);
        let method = self.states.entry(owner).or_insert_with(|| row.start(self.problem));
        budget.bounded(units, |budget| {
            let granted = budget.work.left();
            let turn = Turn { budget, round, is_unlimited: allowance == Allowance::Unlimited };
            let report = method.resume(group, known, &turn);
            Ended { report, work: granted - budget.work.left(), time: begin.elapsed() }
        })
    }

    /// Charges a turn, and returns its facts. Those for the result of each property come last.
    ///
    /// # Errors
    /// The method has found a mistake in the model.
    pub(super) fn record(&mut self, group: &[Target<'_>], ended: Ended) -> Result<Vec<Fact>, Invalid> {
        let Ended { report: Report { mut facts, attempts }, work, time } = ended;
        let method = self.method;
        self.total += work;

        for (&Target { id, property, .. }, attempt) in group.iter().zip_eq(attempts) {
            *self.spent.entry(id).or_default() += work;
            if let Some(outcome) = outcome(&attempt, work) {
                info!("{}: {outcome} for `{}` (work {work})", method.name(), property.name);
                facts.push(Fact::Logged(id, Record::of_turn(method, outcome, work, time)));
            }
            facts.push(Fact::Paused {
                property: id,
                method,
                is_paused: matches!(attempt, Err(Ending::Paused)),
            });

            match attempt {
                Ok(decision) => facts.push(Fact::Decided(id, Ok(decision))),
                Err(Ending::Bug(bug)) => facts.push(Fact::Decided(id, Err(bug))),
                Err(Ending::Invalid(invalid)) => return Err(invalid),
                Err(Ending::Diagnosed) => unreachable!("an interrupted turn is continued"),
                Err(Ending::Postponed | Ending::Waiting | Ending::Paused) => {}
                Err(ending @ (Ending::Exhausted | Ending::Declined(_))) => {
                    self.ended.insert(id);
                    self.forget(id);
                    if let Ending::Declined(Some(obstacle)) = ending {
                        facts.push(Fact::Obstacle(id, obstacle));
                    }
                }
            }
        }
        Ok(facts)
    }
}

/// Returns the entry in the log, unless the method has done nothing.
fn outcome(attempt: &Attempt, work: u64) -> Option<&'static str> {
    match attempt {
        Ok(Decision::Proved(_)) => Some("proved"),
        Ok(Decision::Violated(_)) => Some("violated"),
        Err(Ending::Paused) => Some("paused"),
        Err(Ending::Waiting | Ending::Postponed) => (work > 0).then_some("waiting"),
        Err(Ending::Exhausted) => Some("exhausted"),
        Err(Ending::Declined(Some(_))) => Some("declined"),
        Err(Ending::Declined(None) | Ending::Diagnosed | Ending::Bug(_) | Ending::Invalid(_)) => None,
    }
}
