//! Other verifiers about agents: queried side by side, and what of their answers is believed.
//!
//! Each gets a program per property ([`AgentProgram`]), and first one about faults, where one may be reached.
//! A violation is believed when its run was replayed, by the triples and then by the rules of the language,
//! and is what the property forbids. A proof is the verifier's word; it counts only where the verifier has
//! also proved that no fault is reached.

use std::time::Duration;

use paramcheck_emulation::labs::program::{AgentProgram, AgentRun, Goal, NotProgrammed, program};
use paramcheck_emulation::program::Program;
use paramcheck_labs::model::{Modality, Property, System};
use paramcheck_labs::number::Fault;
use paramcheck_labs::semantics::explore::{NoSpace, initial_values};
use paramcheck_labs::semantics::run::{Ending, Run, Violation as Found, replay_all};
use paramcheck_labs::semantics::step::{Label, Rules};
use paramcheck_process::semantics::check::Schedule;
use paramcheck_text::limits::Budget;

use super::engine::share;
use super::recheck::{for_replay, gone_round, recheck};
use super::{FaultyRun, NoStart, ReplayedRun, Violation};
use crate::Status;
use crate::process::{NoAnswer, Verifier, verifiers};

/// What verifiers are to decide, and how long they may take.
#[derive(Clone, Debug)]
pub struct Options {
    /// Only runs of so many steps at most.
    pub max_steps: Option<usize>,
    /// How long a verifier may take for a question, where the call has no limit of its own.
    pub patience: Option<Duration>,
    /// Time, interruption.
    pub budget: Budget,
}

/// Another verifier reports that a property holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Claimed;

/// Why there is no answer that is believed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoVerdict {
    /// As where this program itself has none.
    #[error(transparent)]
    Agents(#[from] super::NoAnswer),
    /// As of verifiers of processes.
    #[error(transparent)]
    Verifier(#[from] NoAnswer),
}

impl NoVerdict {
    /// The code of the reason in documents, which never changes.
    pub fn code(&self) -> &'static str {
        match self {
            NoVerdict::Agents(why) => why.code(),
            NoVerdict::Verifier(why) => why.code(),
        }
    }
}

/// What a verifier answers to one property.
#[derive(Clone, Debug)]
pub struct VerifierAnswer {
    /// The verifier's name.
    pub verifier: String,
    /// The answer with its evidence.
    pub status: Status<Claimed, Violation, NoVerdict>,
    /// How long it took.
    pub elapsed: Duration,
    /// The most memory that its processes had at once, in bytes, where that is known.
    pub memory: Option<u64>,
    /// What was run and what it wrote, for a bug report.
    pub transcript: String,
}

/// What a verifier answers.
#[derive(Clone, Debug)]
pub struct VerifierAnswers {
    /// A run that leaves the language.
    pub fault: Option<FaultyRun>,
    /// Whether the verifier reports that there is none.
    pub denies_fault: bool,
    /// Per property.
    pub answers: Vec<VerifierAnswer>,
}

/// A question to verifiers.
#[derive(Clone, Copy, Debug)]
pub struct Question<'a> {
    /// What the system is called.
    pub name: &'a str,
    /// What it was read from.
    pub text: &'a str,
    /// The system.
    pub system: &'a System,
    /// The properties.
    pub properties: &'a [Property],
    /// The rules of runs.
    pub rules: Rules,
}

/// The answers of all verifiers, and what `native` gives, which is done meanwhile.
///
/// # Errors
/// There is no initial state: then a verifier would prove anything.
pub fn query<T>(
    question: Question<'_>,
    verifiers: &[&dyn Verifier],
    options: &Options,
    native: impl FnOnce() -> T,
) -> Result<(T, Vec<VerifierAnswers>), NoStart> {
    let Question { text, system, properties, rules, .. } = question;
    match initial_values(system, &rules, 1, &options.budget) {
        Ok(values) if values.is_empty() => return Err(NoStart::NoInitialState),
        Err(NoSpace::Fault(fault)) => return Err(NoStart::Assumption(fault)),
        // There is one, or the budget has ended, which verifiers see too.
        Ok(_) | Err(_) => {}
    }
    let made = |goal| program(system, text, rules, goal, options.max_steps, &options.budget);
    let fault = made(Goal::Fault);
    let programs: Vec<Result<AgentProgram, NotProgrammed>> =
        properties.iter().map(|property| made(Goal::Property(property))).collect();
    let poser = Poser { question, options, fault: &fault, programs: &programs };
    Ok(verifiers::side_by_side(verifiers, |verifier| poser.all(verifier), native))
}

/// What is known of faults.
enum Faults {
    /// None is reached.
    None,
    /// One is.
    Found(Box<FaultyRun>),
    /// That was not decided.
    Unknown(NoAnswer),
}

/// What a verifier claims of a program.
struct Claim {
    /// That it holds, or a run of the system.
    run: Result<Option<AgentRun>, NoAnswer>,
    elapsed: Duration,
    memory: Option<u64>,
    transcript: String,
}

struct Poser<'a> {
    question: Question<'a>,
    options: &'a Options,
    fault: &'a Result<AgentProgram, NotProgrammed>,
    programs: &'a [Result<AgentProgram, NotProgrammed>],
}

impl Poser<'_> {
    fn all(&self, verifier: &dyn Verifier) -> VerifierAnswers {
        let faults = match self.fault {
            Ok(program) if program.may_fault => self.faults(verifier, program),
            Ok(_) => Faults::None,
            Err(why) => Faults::Unknown(no_program(*why)),
        };
        // A hard question leaves time to the others.
        let answer = |(position, program)| {
            let budget = share(&self.options.budget, self.programs.len() - position);
            let options = Options { budget, ..self.options.clone() };
            Poser { options: &options, ..*self }.property(verifier, position, program, &faults)
        };
        let answers = self.programs.iter().enumerate().map(answer).collect();
        let denies_fault = matches!(faults, Faults::None) && self.options.max_steps.is_none();
        let fault = match faults {
            Faults::Found(fault) => Some(*fault),
            Faults::None | Faults::Unknown(_) => None,
        };
        VerifierAnswers { fault, denies_fault, answers }
    }

    fn faults(&self, verifier: &dyn Verifier, program: &AgentProgram) -> Faults {
        let Question { system, rules, .. } = self.question;
        let title = verifier.about().title;
        let not_replayed = |why: &str| {
            Faults::Unknown(NoAnswer::NotReplayed(format!(
                "{title} claims a fault, but its run is none: {why}"
            )))
        };
        match self.claim(verifier, program).run {
            Ok(None) => Faults::None,
            Err(why) => Faults::Unknown(why),
            Ok(Some(claimed)) => match claimed.fault {
                Some(label) => match faulty(system, rules, &claimed.run, &label, &self.options.budget) {
                    Some(fault) => Faults::Found(Box::new(fault)),
                    None => not_replayed("the rules do not lead out of the language there"),
                },
                None => not_replayed("it ends within the language"),
            },
        }
    }

    fn property(
        &self,
        verifier: &dyn Verifier,
        position: usize,
        program: &Result<AgentProgram, NotProgrammed>,
        faults: &Faults,
    ) -> VerifierAnswer {
        let name = verifier.about().name.to_owned();
        let property = &self.question.properties[position];
        let program = match program {
            Ok(program) => program,
            Err(why) => {
                let status = Status::Unknown(no_program(*why).into());
                let (elapsed, transcript) = (Duration::ZERO, String::new());
                return VerifierAnswer { verifier: name, status, elapsed, memory: None, transcript };
            }
        };
        let Claim { run, elapsed, memory, transcript } = self.claim(verifier, program);
        let status = match run {
            Err(why) => Status::Unknown(why.into()),
            Ok(Some(claimed)) => match self.violation(property, claimed) {
                Ok(violation) => Status::Violated(violation),
                Err(why) => {
                    let title = verifier.about().title;
                    let why = format!("{title} claims a violation, but its run is none: {why}");
                    Status::Unknown(NoAnswer::NotReplayed(why).into())
                }
            },
            Ok(None) => match (faults, self.options.max_steps) {
                (Faults::Found(_), _) => Status::Unknown(super::NoAnswer::Fault.into()),
                (Faults::Unknown(why), _) => {
                    let why =
                        format!("it holds unless a run leaves the language, and that is not known: {why}");
                    Status::Unknown(NoAnswer::Inconclusive(why).into())
                }
                (Faults::None, Some(steps)) => Status::Unknown(super::NoAnswer::Steps(steps).into()),
                (Faults::None, None) => Status::Proved(Claimed),
            },
        };
        status.record(&property.name, &self.options.budget);
        VerifierAnswer { verifier: name, status, elapsed, memory, transcript }
    }

    /// What a verifier claims, as far as the triples bear it out.
    fn claim(&self, verifier: &dyn Verifier, own: &AgentProgram) -> Claim {
        let Question { name, system, rules, .. } = self.question;
        let program = Program {
            model: name,
            structure: &own.structure,
            question: &own.question,
            schedule: Schedule::Any,
        };
        let run = verifiers::Claim::new(verifier, &program, self.options.patience, &self.options.budget);
        let title = verifier.about().title;
        let decode = |replayed| {
            let none =
                || NoAnswer::NotReplayed(format!("{title} claims a violation whose steps mean nothing"));
            own.run(system, &replayed, rules.is_sync).ok_or_else(none)
        };
        let found = run.run.and_then(|replayed| replayed.map(decode).transpose());
        Claim { run: found, elapsed: run.elapsed, memory: run.memory, transcript: run.transcript }
    }

    /// A run as a violation of a property, rechecked by the rules.
    fn violation(&self, property: &Property, claimed: AgentRun) -> Result<Violation, String> {
        let Question { system, rules, .. } = self.question;
        if claimed.fault.is_some() {
            return Err("it leaves the language".to_owned());
        }
        let open = |ending| (claimed.run.clone(), ending);
        let runs = match (claimed.loop_start, &property.modality) {
            (Some(start), _) => vec![gone_round(system, rules, claimed.run, start, &self.options.budget)],
            (None, Modality::Always | Modality::Fairly | Modality::FairlyInfinite) => {
                vec![open(Ending::Open)]
            }
            (None, Modality::Eventually { .. } | Modality::Scope { .. } | Modality::Ltl(_)) => {
                vec![open(Ending::Open), open(Ending::Stuck)]
            }
        };
        let mut reason = String::new();
        for (run, ending) in runs {
            let found = Found { run, ending, searched: None };
            let Options { max_steps, budget, .. } = self.options;
            match recheck(system, rules, property, &found, *max_steps, budget, budget) {
                Ok((replayed, closed)) => {
                    let run = ReplayedRun::new(&found.run, replayed, found.ending);
                    return Ok(Violation { run, closed });
                }
                Err(why) => reason = why.to_string(),
            }
        }
        Err(reason)
    }
}

/// The run to a fault by the rules: which fault it is, is theirs to tell.
fn faulty(system: &System, rules: Rules, run: &Run, label: &Label, budget: &Budget) -> Option<FaultyRun> {
    let all = [Fault::Overflow, Fault::ZeroDivisor, Fault::Index, Fault::NoAgent];
    all.into_iter().find_map(|fault| {
        let ending = Ending::Fault(label.clone(), fault);
        let mut replayed = replay_all(system, rules, run, &ending, &for_replay(budget)).ok()?;
        let place = replayed.fault_place(label, fault);
        Some(FaultyRun { run: ReplayedRun::new(run, replayed, ending), fault, place, property: None })
    })
}

fn no_program(why: NotProgrammed) -> NoAnswer {
    match why {
        NotProgrammed::Stopped(stop) => stop.into(),
        why => NoAnswer::Refused(why.to_string()),
    }
}
