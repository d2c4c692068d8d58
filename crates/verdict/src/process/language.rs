//! The checks of a process on its reference semantics, and their translation for other verifiers.

use paramcheck_emulation::Structure;
use paramcheck_emulation::process::encode;
use paramcheck_emulation::program::Program;
use paramcheck_emulation::question::Question;
use paramcheck_process::model::{Check, Goal, System};
use paramcheck_process::semantics::check::{self, Execution, Mismatch, RunStep, Schedule, retrace};
use paramcheck_process::semantics::explore::{explore_turns_with, explore_with, with_interpreter};
use paramcheck_process::semantics::lts::Lts;
use paramcheck_process::semantics::network::Incomplete;
use paramcheck_text::limits::{Budget, Stop};

use super::faithful::is_faithful;
use super::not_encoded;
use crate::Status;
use crate::verifiers::{Reply, Unconfirmed, Verifier};

/// Some checks of a process or choreography.
#[derive(Clone, Copy, Debug)]
pub struct ProcessChecks<'a> {
    /// The model's name, for comments in programs.
    pub name: &'a str,
    /// The model.
    pub system: &'a System,
    /// The checks.
    pub checks: &'a [Check],
}

impl ProcessChecks<'_> {
    /// Decides the checks with another verifier, one per call of the iterator.
    pub fn ask(
        self,
        verifier: &Verifier<'_>,
        schedule: Schedule,
        budget: &Budget,
    ) -> impl Iterator<Item = Reply<Execution>> {
        let structure = encode(self.system, budget);
        self.checks.iter().map(move |check| {
            let structure = match &structure {
                Ok(structure) => structure,
                Err(why) => return Reply::unknown(not_encoded(*why)),
            };
            let Some(question) = &Question::of_check(check) else {
                return Reply::unsupported("LTL properties are not written for other verifiers");
            };
            let program = Program { model: self.name, structure, question, schedule };
            let reply = verifier.decide(&program, budget, |run| {
                let triples = run.steps.iter().filter_map(|id| structure.triples.get(*id));
                let steps: Vec<RunStep> = triples
                    .filter_map(|triple| {
                        Some(RunStep { label: triple.label()?, agents: triple.agents.clone() })
                    })
                    .collect();
                let found =
                    self.retrace(&check.goal, schedule, &steps, run.loop_start, &budget.for_evidence());
                found.map_err(|mismatch| match mismatch {
                    Mismatch::Stopped(stop) => Unconfirmed::Stopped(stop),
                    Mismatch::Wrong(why) => Unconfirmed::Wrong(why.to_owned()),
                })
            });
            reply.status.record(&check.name, budget);
            reply
        })
    }

    /// Up to `max_states` of the states that are reachable under round-robin, each with whose turn it is. Every run
    /// of the result respects the turns. Absent if there is no interpreter.
    pub(super) fn states_in_turn(&self, max_states: usize, budget: &Budget) -> Option<Lts> {
        with_interpreter(self.system, budget, |interpreter| {
            explore_turns_with(interpreter, self.system, max_states, budget).lts
        })
        .ok()
    }

    /// Whether the triples are strongly bisimilar to the process, including termination and the participants of each
    /// step. Also false if that needs more than `max_states` states of one agent.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn is_faithful(
        &self,
        structure: &Structure,
        max_states: usize,
        budget: &Budget,
    ) -> Result<bool, Stop> {
        let found = with_interpreter(self.system, budget, |interpreter| {
            is_faithful(structure, interpreter, max_states, budget)
        });
        match found {
            Ok(found) => found,
            Err(Incomplete::Stopped(stop)) => Err(stop),
            Err(_) => Ok(false),
        }
    }

    /// Finds and replays a run of the reference semantics that takes these steps and violates `goal`.
    pub(super) fn retrace(
        &self,
        goal: &Goal,
        schedule: Schedule,
        steps: &[RunStep],
        loop_start: Option<usize>,
        budget: &Budget,
    ) -> Result<Execution, Mismatch> {
        let found = with_interpreter(self.system, budget, |interpreter| {
            let (run, evidence) = retrace(interpreter, goal, schedule, steps, loop_start)?;
            Ok(Execution::new(interpreter, &run, &evidence))
        });
        found.unwrap_or_else(|incomplete| Err(mismatch(incomplete)))
    }

    /// Decides `goal` on the reference semantics alone.
    pub(super) fn decide_by_rules(
        &self,
        goal: &Goal,
        schedule: Schedule,
        max_states: usize,
        budget: &Budget,
    ) -> Result<Status<(), Execution, Incomplete>, Mismatch> {
        let found = with_interpreter(self.system, budget, |interpreter| {
            let space = explore_with(interpreter, self.system, max_states, budget);
            Ok(match check::decide(&space, goal, schedule, budget)? {
                check::Outcome::Holds => Status::Proved(()),
                check::Outcome::Unknown(incomplete) => Status::Unknown(incomplete),
                check::Outcome::Violated(run) => {
                    let evidence = check::replay(interpreter, goal, schedule, &run)?;
                    Status::Violated(Execution::new(interpreter, &run, &evidence))
                }
            })
        });
        found.unwrap_or_else(|incomplete| Err(mismatch(incomplete)))
    }
}

/// The reason why a run cannot be replayed if there is no interpreter.
fn mismatch(incomplete: Incomplete) -> Mismatch {
    match incomplete {
        Incomplete::Stopped(stop) => Mismatch::Stopped(stop),
        Incomplete::States(_) | Incomplete::Agents | Incomplete::Formula => {
            Mismatch::Wrong("the process has too many agents")
        }
    }
}
