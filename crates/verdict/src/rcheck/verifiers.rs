//! Other verifiers about a system in R-CHECK: queried side by side, and what of their answers is believed.
//!
//! Each gets a program per question ([`Sequential`]), and first one about errors of the model, where one may be
//! reached. A violation is believed once its run was replayed by the triples, the engine and the rules as they are
//! written. A proof is the verifier's word; it counts only if that verifier has also ruled out errors of the model.

use std::time::Duration;

use paramcheck_emulation::program::Program;
use paramcheck_emulation::rcheck::sequential::{Goal, NotProgrammed, Sequential};
use paramcheck_emulation::rcheck::{Checked, Engine, Question};
use paramcheck_emulation::replay::Replayed;
use paramcheck_process::semantics::check::Schedule;
use paramcheck_rcheck::model::System;
use paramcheck_temporal::replay::{Refusal, violates};
use paramcheck_temporal::system::Run;
use paramcheck_text::limits::Budget;

use super::{Answer, Decision, End, NoAnswer, NoStart, Options, Violation, confirmed, evidence, started};
use crate::Status;
use crate::labs::share;
use crate::process::verifiers::{Claim, side_by_side};
use crate::process::{self, Verifier};

/// What another verifier answers.
pub type VerifierAnswer = process::Answer<Violation>;

/// Who is asked.
#[derive(Clone, Copy)]
pub struct Asked<'a> {
    /// What the system is called in programs.
    pub name: &'a str,
    /// Whether this program answers too.
    pub is_native: bool,
    /// The others.
    pub verifiers: &'a [&'a dyn Verifier],
    /// How long one of them may take for a question, where the call has no limit of its own.
    pub patience: Option<Duration>,
}

/// As [`decide`](super::decide), with the answers of other verifiers in [`Answer::others`]. Answers that contradict
/// each other are an [`Answer::bug`].
///
/// # Errors
/// There is no initial state: then a verifier would prove anything.
pub fn compare(system: &System, asked: Asked<'_>, options: &Options) -> Result<Decision, NoStart> {
    let specs = (0..system.specs.len()).map(|position| Goal::Spec(position, options.fairness));
    let goals: Vec<Goal> = specs.chain(options.deadlock.then_some(Goal::Deadlock)).collect();
    let query = |verifier: &dyn Verifier| {
        started(system, options).map(|engine| Poser { system, asked, options, verifier, engine }.all(&goals))
    };
    let (native, others) =
        side_by_side(asked.verifiers, query, || asked.is_native.then(|| super::decide(system, options)));
    let none = Answer::new(Status::Unknown(NoAnswer::NotAsked), Duration::ZERO, None);
    let mut decision = native.transpose()?.unwrap_or_else(|| Decision {
        warnings: super::dialect::unchecked(system),
        ..super::undecided(system, options, NoAnswer::NotAsked)
    });
    let mut faults = Vec::new();
    for answered in others {
        let (fault, answers) = match answered {
            Err(NoStart::Unfit(super::Unfit::Stopped(_))) if asked.is_native => continue,
            Err(NoStart::Unfit(super::Unfit::Stopped(stop))) => {
                return Ok(super::undecided(system, options, NoAnswer::Stopped(stop)));
            }
            answered => answered?,
        };
        faults.push(fault);
        let own = decision.answers.iter_mut().chain(&mut decision.deadlock);
        own.zip(answers).for_each(|(own, other)| own.others.push(other));
    }
    if decision.fault.is_some() || faults.iter().any(|fault| matches!(fault.status, Status::Violated(_))) {
        decision.fault.get_or_insert(none).others = faults;
    }
    note_conflicts(&mut decision);
    Ok(decision)
}

/// Runs were replayed, so whoever has a proof beside one is wrong; beside a run to a fault, of whatever question.
fn note_conflicts(decision: &mut Decision) {
    let finder = |answer: &Answer| match answer.status {
        Status::Violated(_) => Some("native".to_owned()),
        _ => answer
            .others
            .iter()
            .find(|one| matches!(one.status, Status::Violated(_)))
            .map(|one| one.verifier.clone()),
    };
    let of_fault = decision.fault.as_ref().and_then(finder);
    for answer in decision.answers.iter_mut().chain(&mut decision.deadlock).chain(&mut decision.fault) {
        let prover = match answer.status {
            Status::Proved(_) => Some("native"),
            _ => answer
                .others
                .iter()
                .find(|one| matches!(one.status, Status::Proved(_)))
                .map(|one| one.verifier.as_str()),
        };
        if let (Some(prover), Some(finder)) = (prover, finder(answer).or(of_fault.clone())) {
            answer.bug = Some(format!(
                "verifiers contradict each other: {prover} proves it, and {finder} has a run against it"
            ));
        }
    }
}

/// Puts questions to one verifier.
struct Poser<'a> {
    system: &'a System,
    asked: Asked<'a>,
    options: &'a Options,
    verifier: &'a dyn Verifier,
    engine: Engine<'a>,
}

impl Poser<'_> {
    /// Its answer about errors of the model, and those to the goals. A hard question leaves time to the others.
    fn all(&mut self, goals: &[Goal]) -> (VerifierAnswer, Vec<VerifierAnswer>) {
        let budget = &self.options.budget;
        let fault = self.answer(Goal::Fault, &share(budget, goals.len().min(1) + 1));
        let doubt = match &fault.status {
            Status::Proved(_) => None,
            Status::Violated(_) => Some(NoAnswer::Fault.to_string()),
            Status::Unknown(why) => {
                Some(format!("it holds unless the model has an error, and that is not known: {why}"))
            }
        };
        let mut answers = Vec::new();
        for (position, goal) in goals.iter().enumerate() {
            let mut answer = self.answer(*goal, &share(budget, goals.len() - position));
            if let (Status::Proved(_), Some(doubt)) = (&answer.status, &doubt) {
                answer.status = Status::Unknown(process::NoAnswer::Inconclusive(doubt.clone()));
            }
            match goal {
                Goal::Spec(spec, _) => answer.status.record(&self.system.specs[*spec].name(), budget),
                Goal::Deadlock => answer.status.record("deadlock", budget),
                Goal::Fault => {}
            }
            answers.push(answer);
        }
        (fault, answers)
    }

    fn answer(&mut self, goal: Goal, budget: &Budget) -> VerifierAnswer {
        let about = self.verifier.about();
        let made = Sequential::new(&self.engine, goal, budget).map_err(|why| match why {
            NotProgrammed::Stopped(stop) => stop.into(),
            why => process::NoAnswer::Refused(why.to_string()),
        });
        let claim = match &made {
            Err(why) => Claim::unasked(Err(why.clone())),
            Ok(made) if matches!(goal, Goal::Fault) && !made.may_fail => Claim::unasked(Ok(None)),
            Ok(Sequential { structure, question, .. }) => {
                let program =
                    Program { model: self.asked.name, structure, question, schedule: Schedule::Any };
                Claim::new(self.verifier, &program, self.asked.patience, budget)
            }
        };
        let mut answer = claim.believed(about, |replayed| {
            self.violation(goal, &made?, replayed).map_err(|why| {
                process::NoAnswer::NotReplayed(format!(
                    "{} claims a violation, but its run is none: {why}",
                    about.title
                ))
            })
        });
        // Steps of the system, not of the program.
        if let Status::Violated(violation) = &answer.status {
            answer.steps = Some(violation.run.steps.len());
        }
        answer
    }

    /// A run of a program as a violation, or why it is none.
    fn violation(&mut self, goal: Goal, made: &Sequential, replayed: &Replayed) -> Result<Violation, String> {
        let mut run = made.run(&mut self.engine, replayed).ok_or("the system has no such steps")?;
        let (spec, fairness) = match goal {
            Goal::Spec(position, fairness) => (&self.system.specs[position], fairness),
            Goal::Deadlock => {
                let run = evidence::replayed(self.system, &self.engine, &Run { end: End::Stops, ..run })?;
                return Ok(Violation { run, fault: None });
            }
            Goal::Fault => {
                let (run, fault) = evidence::faulty(self.system, &self.engine, &run)?
                    .ok_or("its last state has too many steps")?;
                return Ok(Violation { run, fault: Some(fault) });
            }
        };
        let question = Question::new(&self.engine, &spec.formula, &spec.observations);
        let mut checked = Checked { engine: &mut self.engine, question: &question };
        let budget = self.options.budget.for_evidence();
        // The automaton may see that no continuation helps before the definition does, which then needs a whole run.
        if run.end == End::Open
            && violates(&mut checked, question.formula(), &run, fairness, &budget) == Err(Refusal::Satisfies)
            && let Some((last, _)) = run.positions.pop()
        {
            run =
                checked.engine.random_run(run.positions, last, 1, &budget).ok_or("no end of it was found")?;
        }
        confirmed(self.system, spec, &mut checked, &run, self.options)?.map_err(|why| why.to_string())
    }
}
