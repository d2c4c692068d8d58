//! LAbS systems as programs for other verifiers.
//!
//! A counterexample counts after it has been replayed and judged on the reference semantics. A proof counts only if
//! the verifier has also excluded runtime errors; see [`Reply::unless_faulty`].

use paramcheck_emulation::labs::program::{AgentProgram, AgentRun, Goal, NotProgrammed, program};
use paramcheck_emulation::program::Program;
use paramcheck_interface::{Reason, Unknown};
use paramcheck_labs::model::{Modality, Property, System};
use paramcheck_labs::number::Fault;
use paramcheck_labs::semantics::explore::{NoSpace, initial_values};
use paramcheck_labs::semantics::run::{Ending, Violation as Claimed};
use paramcheck_labs::semantics::step::{Fairness, Rules};
use paramcheck_process::semantics::check::Schedule;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

use super::engine::share;
use super::recheck::{Refusal, gone_round, recheck};
use super::{FaultyRun, NoStart, ReplayedRun, Violation, within_bound};
use crate::Status;
use crate::verifiers::{Reply, Unconfirmed, Verifier};

/// A system that is translated to programs.
#[derive(Clone, Copy, Debug)]
pub struct Translation<'a> {
    /// The text of the model.
    pub source: &'a SourceFile,
    /// The system, fitted to the integer width.
    pub system: &'a System,
    /// The semantics.
    pub rules: Rules,
    /// The bound on the length of runs.
    pub max_steps: Option<usize>,
}

/// The results of one verifier.
#[derive(Clone, Debug)]
pub struct Replies {
    /// The result about runtime errors in steps.
    pub fault: Reply<FaultyRun>,
    /// The result for each property.
    pub properties: Vec<Reply<Violation>>,
}

/// The reason why there is no program, in the terms of the command line.
pub fn no_program(why: NotProgrammed) -> Unknown {
    let text = match why {
        NotProgrammed::Stopped(stop) => return stop.into(),
        NotProgrammed::Temporal => "`ltl` properties are not translated for other verifiers".to_owned(),
        NotProgrammed::StaysOpen => {
            "a scope that may stay open is translated only with --max-steps".to_owned()
        }
        why => why.to_string(),
    };
    Unknown::new(Reason::Unsupported, text)
}

impl Translation<'_> {
    /// The program for one goal.
    ///
    /// # Errors
    /// The system or the goal cannot be translated, or a limit is reached.
    pub fn program(&self, goal: Goal<'_>, budget: &Budget) -> Result<AgentProgram, Unknown> {
        if self.rules.fairness != Fairness::None {
            let text = "programs for other verifiers have no fairness; omit --fairness";
            return Err(Unknown::new(Reason::Unsupported, text));
        }
        program(self.system, &self.source.text, self.rules, goal, self.max_steps, budget).map_err(no_program)
    }

    /// A program as the writers and back ends take it. The schedule is already encoded in its variables.
    pub fn sequential<'p>(&'p self, program: &'p AgentProgram) -> Program<'p> {
        let AgentProgram { structure, question, .. } = program;
        Program { model: &self.source.name, structure, question, schedule: Schedule::Any }
    }

    /// Runs a verifier, first on runtime errors and then on each property.
    ///
    /// # Errors
    /// There is no initial state, so that a verifier would prove anything.
    pub fn ask(
        &self,
        verifier: &Verifier<'_>,
        properties: &[&Property],
        budget: &Budget,
    ) -> Result<Replies, NoStart> {
        match initial_values(self.system, &self.rules, 1, budget) {
            Ok(values) if values.is_empty() => return Err(NoStart::NoInitialState),
            Err(NoSpace::Fault(fault)) => return Err(NoStart::Assumption(fault)),
            // There is one, or the budget is exhausted, which the verifier notices too.
            Ok(_) | Err(_) => {}
        }
        let fault = match self.program(Goal::Fault, budget) {
            Ok(program) if program.may_fault => {
                self.run(verifier, &program, budget, |run| self.fault(run, budget))
            }
            Ok(_) => Reply::proved(),
            Err(why) => Reply::unknown(why),
        };
        let ask = |(position, property): (usize, &&Property)| {
            let budget = &share(budget, properties.len() - position);
            let reply = match self.program(Goal::Property(property), budget) {
                Ok(program) => {
                    self.run(verifier, &program, budget, |run| self.violation(property, run, budget))
                }
                Err(why) => Reply::unknown(why),
            };
            let reply = self.bounded(reply.unless_faulty(&fault));
            reply.status.record(&property.name, budget);
            reply
        };
        let properties = properties.iter().enumerate().map(ask).collect();
        Ok(Replies { fault: self.bounded(fault), properties })
    }

    fn run<V>(
        &self,
        verifier: &Verifier<'_>,
        program: &AgentProgram,
        budget: &Budget,
        confirm: impl FnOnce(AgentRun) -> Result<V, Unconfirmed>,
    ) -> Reply<V> {
        verifier.decide(&self.sequential(program), budget, |replayed| {
            let run = program.run(self.system, replayed, self.rules.is_sync);
            confirm(run.ok_or_else(|| wrong("its steps are not steps of the system"))?)
        })
    }

    /// Withdraws a proof that covers bounded runs only.
    fn bounded<V>(&self, mut reply: Reply<V>) -> Reply<V> {
        if let (Status::Proved(()), Some(max_steps)) = (&reply.status, self.max_steps) {
            reply.status = Status::Unknown(within_bound(max_steps));
        }
        reply
    }

    /// Confirms a runtime error. The program does not distinguish their kinds.
    fn fault(&self, claimed: AgentRun, budget: &Budget) -> Result<FaultyRun, Unconfirmed> {
        let label = claimed.fault.ok_or_else(|| wrong("it does not end in a runtime error"))?;
        let replay =
            |fault| FaultyRun::of_step(self.system, self.rules, &claimed.run, label.clone(), fault, budget);
        [Fault::Overflow, Fault::ZeroDivisor, Fault::Index, Fault::NoAgent]
            .into_iter()
            .find_map(|fault| replay(fault).ok())
            .ok_or_else(|| wrong("its last step causes no runtime error"))
    }

    /// Confirms a counterexample.
    fn violation(
        &self,
        property: &Property,
        claimed: AgentRun,
        budget: &Budget,
    ) -> Result<Violation, Unconfirmed> {
        let Translation { system, rules, max_steps, .. } = *self;
        if claimed.fault.is_some() {
            return Err(wrong("it ends in a runtime error"));
        }
        let finite = |ending| (claimed.run.clone(), ending);
        let runs = match (claimed.loop_start, &property.modality) {
            (Some(start), _) => vec![gone_round(system, rules, claimed.run, start, budget)],
            (None, Modality::Always | Modality::Fairly | Modality::FairlyInfinite) => {
                vec![finite(Ending::Open)]
            }
            (None, Modality::Eventually { .. } | Modality::Scope { .. } | Modality::Ltl(_)) => {
                vec![finite(Ending::Open), finite(Ending::Stuck)]
            }
        };
        let mut reason = String::new();
        for (run, ending) in runs {
            let found = Claimed { run, ending, searched: None };
            match recheck(system, rules, property, &found, max_steps, budget, budget) {
                Ok((replayed, closed)) => {
                    return Ok(Violation {
                        run: ReplayedRun::new(&found.run, replayed, found.ending),
                        closed,
                    });
                }
                Err(Refusal::Stopped(stop)) => return Err(Unconfirmed::Stopped(stop)),
                Err(why) => reason = why.to_string(),
            }
        }
        Err(Unconfirmed::Wrong(reason))
    }
}

fn wrong(why: &str) -> Unconfirmed {
    Unconfirmed::Wrong(why.to_owned())
}
