//! R-CHECK systems decided by another verifier.
//!
//! The verifier gets one [`Sequential`] program per goal, and first one about runtime errors if the model may have
//! any. Its proofs count only if it has ruled those out. A counterexample is replayed on the triples, the engine and
//! the reference semantics.

use paramcheck_base::limits::Budget;
use paramcheck_checker::budget::share;
use paramcheck_checker::verifiers::Verifier;
use paramcheck_checker::{Finding, Status};
use paramcheck_explicit::random::random_run;
use paramcheck_interface::{Assumption, Bug, Failure};
use paramcheck_program::program::Program;
use paramcheck_program::replay::Replayed;
use paramcheck_rcheck_engine::Engine;
use paramcheck_rcheck_engine::program::{Goal, Integers, NotProgrammed, Sequential};
use paramcheck_rcheck_model::model::System;
use paramcheck_reference::Schedule;
use paramcheck_temporal::system::Run;

use super::{End, Violation, confirmed, evidence, open_overflow, starved, truth};

/// The maximum number of random runs that are joined to a fair continuation of a bad prefix.
const MAX_ROUNDS: u64 = 100;

/// Another verifier, applied to one system.
pub struct Foreign<'a> {
    /// The verifier.
    pub verifier: &'a Verifier<'a>,
    /// The model's name, for comments in programs.
    pub name: &'a str,
    /// The model.
    pub system: &'a System,
    /// Its engine, from [`started`](super::started).
    pub engine: Engine<'a>,
    /// Time and interruption.
    pub budget: &'a Budget,
}

impl Foreign<'_> {
    /// Decides `goals`, one per call of the iterator. They share the time, so that a hard one does not starve the rest.
    pub fn decide(self, goals: &[Goal]) -> impl Iterator<Item = Finding<Violation>> {
        let mut open = goals.iter().filter(|goal| !matches!(goal, Goal::Fault)).count();
        let faults = self.reply(Goal::Fault, &share(self.budget, open.min(1) + 1));
        goals.iter().map(move |&goal| {
            if matches!(goal, Goal::Fault) {
                let is_open = faults.is_proved() && faults.assumption.is_some();
                return if is_open { Finding::unknown(open_overflow()) } else { faults.clone() };
            }
            let budget = share(self.budget, open);
            open -= 1;
            self.reply(goal, &budget)
                .unless_faulty(&faults)
                .recorded(&super::name(self.system, goal), &budget)
        })
    }

    fn reply(&self, goal: Goal, budget: &Budget) -> Finding<Violation> {
        let integers = if self.verifier.has_integers() { Integers::Unbounded } else { Integers::Bounded };
        let made = match Sequential::with_integers(&self.engine, goal, integers, budget) {
            Err(NotProgrammed::Stopped(stop)) => return Finding::unknown(stop),
            Err(why) => return Finding::unsupported(why),
            Ok(made) => made,
        };
        let Sequential { structure, query, .. } = &made;
        let verifier = self.verifier;
        let program = Program { model: self.name, structure, query, schedule: Schedule::Any };
        let mut finding = match goal {
            Goal::Fault if !made.may_fail => verifier.proved(),
            _ => verifier.decide(&program, budget, |run| self.violation(goal, &made, run)),
        };
        if finding.is_proved() && structure.is_unbounded() {
            finding.assumption = Some(Assumption::NoOverflow);
        }
        finding
    }

    /// Confirms a run of a program as a violation.
    fn violation(&self, goal: Goal, made: &Sequential, replayed: &Replayed) -> Result<Violation, Failure> {
        let system = self.system;
        let budget = &self.budget.for_evidence();
        let space = self.engine.space(budget);
        let mut run = made.run(space, replayed).ok_or_else(|| Bug::new("the system has no such steps"))?;
        // The automaton may recognize a bad prefix earlier than the definition, which then needs a complete
        // run.
        if let (Goal::Spec(position, fairness), End::Open) = (goal, run.end)
            && let Ok(trace) = space.trace(&run)
            && truth(system, &system.specs[position], &evidence::replayed(system, &trace)?.run) == Ok(None)
            && let Some((last, _)) = run.positions.pop()
        {
            let is_fair = |whole: &Run<_, _>| {
                let found = space.trace(whole).ok().and_then(|trace| evidence::replayed(system, &trace).ok());
                found.is_none_or(|found| starved(system, fairness, &found.run).is_none())
            };
            // Each round continues the walk, so its cycle grows until every instance has had its turn.
            let prefix = run.positions.len();
            let mut state = last;
            for seed in 1.. {
                let rest = random_run(&space, state.clone(), seed, budget)
                    .filter(|_| seed <= MAX_ROUNDS)
                    .ok_or_else(|| {
                        Failure::unsupported(
                            "a violation was found, but no fair run that continues it",
                            "use `--engine explicit`",
                        )
                    })?;
                run.end = rest.end;
                run.positions.extend_from_slice(&rest.positions);
                let End::Loop(begin) = rest.end else { break };
                state = rest.positions[begin].0.clone();
                run.end = End::Loop(
                    prefix + run.positions[prefix..].iter().take_while(|(own, _)| *own != state).count(),
                );
                if is_fair(&run) {
                    break;
                }
            }
        }
        match confirmed(system, &self.engine, goal, &run, self.budget)? {
            Status::Violated(found) => Ok(found),
            Status::Unknown(why) => Err(Bug::new(why.text).into()),
            Status::Proved(_) => unreachable!("a replay proves nothing"),
        }
    }
}
