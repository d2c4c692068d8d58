//! Verdicts by the reference semantics and the reference checker alone: for processes with too many triples, and
//! as a second opinion on the results from triples.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_ccs_model::model::Goal;
use paramcheck_ccs_model::semantics::check::{
    Execution, Finding, Mismatch, Outcome, RunStep, decide, find, replay,
};
use paramcheck_ccs_model::semantics::explore::{Space, explore_turns_with, explore_with, with_interpreter};
use paramcheck_ccs_model::semantics::network::Interpreter;
use paramcheck_checker::{Proof, Status};
use paramcheck_interface::{Bug, Unknown};
use paramcheck_reference::{Incomplete, Lts, Schedule};

use super::{Decided, ProcessChecker};
use crate::verdict::offered::Unseen;
use crate::verdict::{Explored, Findings, unknown};

/// The state limit for rechecking `states` states. The reference semantics may distinguish states that the
/// triples do not.
pub(super) fn recheck_limit(states: usize) -> usize {
    states.saturating_mul(2).max(1_000)
}

/// A state space of the reference semantics under round-robin.
#[derive(Clone, Copy)]
pub(super) enum States {
    /// All states of the unscheduled system.
    All,
    /// The states reachable under round-robin, each paired with its turn. There may be far fewer of these, or
    /// several times more.
    InTurn,
}

impl ProcessChecker<'_> {
    /// A state space, and the schedule that remains to be applied to it. Under round-robin, it is the first of
    /// `choices` that has at most `limit` states, or else a part of the last.
    fn space(
        &self,
        interpreter: &mut Interpreter<'_>,
        choices: &[States],
        limit: usize,
        budget: &Budget,
    ) -> (Space, Schedule) {
        let system = self.process.system;
        let (space, schedule) = match (self.schedule, choices[0]) {
            (Schedule::RoundRobin, States::InTurn) => {
                (explore_turns_with(interpreter, system, limit, budget), Schedule::Any)
            }
            _ => (explore_with(interpreter, system, limit, budget), self.schedule),
        };
        let is_beyond = matches!(space.lts.incomplete, Some(Incomplete::States(_)));
        if is_beyond && self.schedule == Schedule::RoundRobin && choices.len() > 1 {
            drop(space);
            return self.space(interpreter, &choices[1..], limit, budget);
        }
        (space, schedule)
    }

    /// Like [`ProcessChecker::space`], without the contents of the states.
    pub(super) fn lts(
        &self,
        choices: &[States],
        limit: usize,
        budget: &Budget,
    ) -> Result<(Lts, Schedule), Incomplete> {
        let found = with_interpreter(self.process.system, budget, |interpreter| {
            self.space(interpreter, choices, limit, budget)
        });
        found.map(|(space, schedule)| (space.lts, schedule))
    }

    pub(super) fn count_by_rules(&self) -> Result<Explored, Incomplete> {
        Ok(explored(&self.lts(&[States::InTurn], self.options.state_limit(), self.budget)?.0))
    }

    pub(super) fn decide_by_rules(&self, goals: &[Goal]) -> Result<Findings, Incomplete> {
        let (lts, schedule) =
            self.lts(&[States::All, States::InTurn], self.options.state_limit(), self.budget)?;
        let unseen = lts.incomplete.is_none().then(|| Unseen::of(goals, &lts));
        let mut findings = self.findings(
            goals,
            explored(&lts),
            unseen.as_ref(),
            &|check, budget| match find(&lts, &goals[check], schedule, budget)? {
                Finding::Holds => Ok(Ok(Status::Proved(Proof::Explored))),
                Finding::Violated(path) => {
                    self.violation(&goals[check], &path.steps, path.loop_start, budget)
                }
                Finding::Unknown(reason) => Ok(Ok(Status::Unknown(unknown(reason)))),
            },
        );
        for finding in &mut findings.checks {
            finding.is_alone = self.options.cluster.is_some();
        }
        Ok(findings)
    }

    /// Replays a counterexample that is given by its steps. If that fails, the reference semantics must find
    /// another one.
    pub(super) fn violation(
        &self,
        goal: &Goal,
        steps: &[RunStep],
        loop_start: Option<usize>,
        budget: &Budget,
    ) -> Result<Decided, Stop> {
        match self.process.retrace(goal, self.schedule, steps, loop_start, budget) {
            Ok(violation) => Ok(Ok(Status::Violated(violation))),
            Err(Mismatch::Stopped(stop)) => Err(stop),
            Err(mismatch) => match self.by_rules(goal, budget)? {
                Ok(Status::Proved(_)) => Ok(Err(Bug::new(mismatch))),
                other => Ok(other),
            },
        }
    }

    /// Decides one property from scratch.
    pub(super) fn by_rules(&self, goal: &Goal, budget: &Budget) -> Result<Decided, Stop> {
        let max_states = self.options.state_limit();
        let found = self.process.interpret(budget, |interpreter| {
            let (space, schedule) =
                self.space(interpreter, &[States::InTurn, States::All], recheck_limit(max_states), budget);
            Ok(match decide(&space, goal, schedule, budget)? {
                Outcome::Holds => Status::Proved(Proof::Explored),
                // Report the limit that the user set.
                Outcome::Unknown(Incomplete::States(_)) => Status::Unknown(Unknown::state_limit(max_states)),
                Outcome::Unknown(incomplete) => Status::Unknown(unknown(incomplete)),
                Outcome::Violated(run) => {
                    let evidence = replay(interpreter, goal, self.schedule, &run)?;
                    Status::Violated(Execution::new(interpreter, &run, &evidence))
                }
            })
        });
        match found {
            Err(Mismatch::Stopped(stop)) => Err(stop),
            found => Ok(found.map_err(Bug::new)),
        }
    }
}

fn explored(lts: &Lts) -> Explored {
    let is_stuck = |&state: &u32| lts.transitions(state).is_empty() && !lts.is_terminated(state);
    let deadlocks = lts.incomplete.is_none().then(|| (0..).take(lts.states()).filter(is_stuck).count());
    Explored {
        states: lts.states(),
        transitions: lts.transition_count(),
        deadlocks,
        incomplete: lts.incomplete,
    }
}
