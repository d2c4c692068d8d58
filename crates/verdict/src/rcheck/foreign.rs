//! R-CHECK systems decided by another verifier.
//!
//! The verifier gets one [`Sequential`] program per goal, and first one about runtime errors if the model may have
//! any. Its proofs count only if it has ruled those out. A counterexample is replayed on the triples, the engine and
//! the reference semantics.

use paramcheck_emulation::program::Program;
use paramcheck_emulation::replay::Replayed;
use paramcheck_interface::Bug;
use paramcheck_process::semantics::check::Schedule;
use paramcheck_rcheck::model::System;
use paramcheck_rcheck_engine::sequential::{Goal, NotProgrammed, Sequential};
use paramcheck_rcheck_engine::{Checked, Engine, Question};
use paramcheck_temporal::replay::{Refusal, violates};
use paramcheck_temporal::system::Run;
use paramcheck_text::limits::Budget;

use super::{End, Violation, confirmed, evidence};
use crate::Finding;
use crate::labs::share;
use crate::verifiers::Verifier;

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
    pub fn decide(mut self, goals: &[Goal]) -> impl Iterator<Item = Finding<Violation>> {
        let mut open = goals.iter().filter(|goal| !matches!(goal, Goal::Fault)).count();
        let faults = self.reply(Goal::Fault, &share(self.budget, open.min(1) + 1));
        goals.iter().map(move |&goal| {
            if matches!(goal, Goal::Fault) {
                return faults.clone();
            }
            let budget = share(self.budget, open);
            open -= 1;
            self.reply(goal, &budget)
                .unless_faulty(&faults)
                .recorded(&super::name(self.system, goal), &budget)
        })
    }

    fn reply(&mut self, goal: Goal, budget: &Budget) -> Finding<Violation> {
        let made = match Sequential::new(&self.engine, goal, budget) {
            Err(NotProgrammed::Stopped(stop)) => return Finding::unknown(stop),
            Err(why) => return Finding::unsupported(why),
            Ok(made) if matches!(goal, Goal::Fault) && !made.may_fail => return self.verifier.proved(),
            Ok(made) => made,
        };
        let Sequential { structure, question, .. } = &made;
        let (verifier, program) =
            (self.verifier, Program { model: self.name, structure, question, schedule: Schedule::Any });
        verifier.decide(&program, budget, |run| Ok(self.violation(goal, &made, run)?))
    }

    /// Confirms a run of a program as a violation.
    fn violation(&mut self, goal: Goal, made: &Sequential, replayed: &Replayed) -> Result<Violation, Bug> {
        let mut run =
            made.run(&mut self.engine, replayed).ok_or_else(|| Bug::new("the system has no such steps"))?;
        let (spec, fairness) = match goal {
            Goal::Spec(position, fairness) => (&self.system.specs[position], fairness),
            Goal::Deadlock => {
                return evidence::replayed(self.system, &self.engine, &Run { end: End::Stops, ..run });
            }
            Goal::Fault => {
                let found = evidence::faulty(self.system, &self.engine, &run)?;
                return found.ok_or_else(|| Bug::new("its last state has too many steps"));
            }
        };
        let question = Question::new(&self.engine, &spec.formula, &spec.observations);
        let mut checked = Checked { engine: &mut self.engine, question: &question };
        let budget = self.budget.for_evidence();
        // The automaton may see that no continuation helps before the definition does, which then needs a whole run.
        if run.end == End::Open
            && violates(&mut checked, question.formula(), &run, fairness, &budget) == Err(Refusal::Satisfies)
            && let Some((last, _)) = run.positions.pop()
        {
            run = checked
                .engine
                .random_run(run.positions, last, 1, &budget)
                .ok_or_else(|| Bug::new("no end of it was found"))?;
        }
        confirmed(self.system, spec, &mut checked, &run, fairness, self.budget)?
            .map_err(|why| Bug::new(why.text))
    }
}
