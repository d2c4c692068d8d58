//! R-CHECK: from properties to answers with checked evidence.
//!
//! The engine of `emulation` makes the steps, the crate `temporal` searches. A run that is claimed to violate a
//! property is gone through by the rules as they are written, and the property evaluated on it by its
//! definition (`evidence`); a proof is checked again by the rules, where states are few. With a reachable
//! error of the model nothing is called proved.

use std::time::{Duration, Instant};

use paramcheck_emulation::rcheck::{Checked, Engine, Explored, Halt, Incomplete, Question, Reducer};
use paramcheck_nets::explore::cluster::Job;
use paramcheck_rcheck::model::{Spec, System};
use paramcheck_rcheck::semantics::check as reference;
use paramcheck_rcheck::semantics::explore::{Space, explore};
use paramcheck_rcheck::semantics::step::Fault;
use paramcheck_temporal::check::{Answer as Found, Options as Search, Reason, is_safety};
use paramcheck_temporal::replay::{Refusal, violates};
use paramcheck_temporal::system::Run as FoundRun;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::{Budget, Stop};

use super::Status;
use crate::labs::roll_call;

mod dialect;
mod evidence;
mod judge;
mod vacuity;
pub mod verifiers;

pub use evidence::{Run, RunStep};
pub use paramcheck_emulation::rcheck::{Counts, Unfit};
pub use paramcheck_temporal::system::{End, Fairness};
pub use vacuity::Vacuous;

/// The most states of a system whose proofs are checked again.
pub const MAX_RECHECKED_STATES: usize = 500;
/// The most work of checking one proof again, in the units of [`reference::check_within`].
const MAX_RECHECKING_WORK: usize = 2_000_000;

/// How properties are decided.
#[derive(Clone, Debug)]
pub struct Options {
    /// Which runs count.
    pub fairness: Fairness,
    /// The most states.
    pub max_states: usize,
    /// The most bytes, about.
    pub memory: Option<usize>,
    /// Whether states without a step are looked for.
    pub deadlock: bool,
    /// Time, memory, interruption.
    pub budget: Budget,
}

impl Default for Options {
    fn default() -> Self {
        Options {
            fairness: Fairness::None,
            max_states: 1_000_000,
            memory: None,
            deadlock: false,
            budget: Budget::unlimited(),
        }
    }
}

/// The answers about a system.
#[derive(Clone, Debug)]
pub struct Decision {
    /// How many states were met; up to symmetry, in the largest search.
    pub states: usize,
    /// Per property, in order.
    pub answers: Vec<Answer>,
    /// Whether a state without a step is reachable, if that was asked.
    pub deadlock: Option<Answer>,
    /// Whether an error of the model is reachable; none where no answer depends on it, and none was met.
    pub fault: Option<Answer>,
    /// The properties, by position, that are not [`unshared`] and that each process decided alone all the same: only
    /// a whole run shows their violation.
    pub alone: Vec<usize>,
    /// The warnings that the published engine gives other verdicts, or may.
    pub warnings: Vec<Diagnostic>,
}

/// An answer.
#[derive(Clone, Debug)]
pub struct Answer {
    /// The answer with its evidence.
    pub status: Status<Proof, Violation, NoAnswer>,
    /// How long it took.
    pub elapsed: Duration,
    /// What shows that the search is wrong: its evidence does not stand up. There is no answer then.
    pub bug: Option<String>,
    /// Why a proof says little, as far as that was looked for.
    pub vacuous: Option<Vacuous>,
    /// What other verifiers answer, if any were asked.
    pub others: Vec<verifiers::VerifierAnswer>,
}

impl Answer {
    /// An answer without a remark, and without those of others.
    pub fn new(status: Status<Proof, Violation, NoAnswer>, elapsed: Duration, bug: Option<String>) -> Answer {
        Answer { status, elapsed, bug, vacuous: None, others: Vec::new() }
    }
}

/// Evidence that nothing violates a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Proof {
    /// The rules as they are written agree.
    Rechecked,
    /// The search met no violation; to search again would be too much work.
    Searched,
}

/// A run that violates a property, leads to a state without a step, or to an error of the model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The run.
    pub run: Run,
    /// The error of the model at its end, if it is that.
    pub fault: Option<Fault>,
}

/// Why there is no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoAnswer {
    /// There are more states than allowed.
    #[error("there are more than {0} states")]
    States(usize),
    /// A limit of the run was reached.
    #[error("{0}")]
    Stopped(Stop),
    /// The automaton of the formula is too large.
    #[error("the automaton of the formula is too large")]
    Formula,
    /// A message can be received in too many ways.
    #[error("a message can be received in too many ways")]
    Receivers,
    /// A condition or observation has no value.
    #[error("a condition or an observation of it has no value")]
    NoValue,
    /// An error of the model is reachable.
    #[error("the model has an error, and nothing is proved then")]
    Fault,
    /// The question was put to other verifiers alone.
    #[error("this program was not asked")]
    NotAsked,
}

impl NoAnswer {
    /// The code of the reason in documents, which never changes.
    pub fn code(self) -> &'static str {
        match self {
            NoAnswer::States(_) => "state-limit",
            NoAnswer::Stopped(stop) => stop.word(),
            NoAnswer::Formula | NoAnswer::Receivers => "too-large",
            NoAnswer::NoValue => "no-value",
            NoAnswer::Fault => "fault",
            NoAnswer::NotAsked => "not-decided",
        }
    }
}

/// Why nothing can be decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoStart {
    /// No values of the locals satisfy all conditions.
    NoInitialState,
    /// The initial states are not known.
    Unfit(Unfit),
}

/// Decides all properties of a system.
///
/// # Errors
/// There is no initial state.
pub fn decide(system: &System, options: &Options) -> Result<Decision, NoStart> {
    decide_on(None, system, options)
}

/// The properties for which processes can't divide the search among them: all but safety properties.
pub fn unshared(system: &System) -> Vec<&Spec> {
    let Ok(engine) = Engine::new(system, None) else { return Vec::new() };
    system.specs.iter().filter(|spec| !is_shared(&engine, spec)).collect()
}

fn is_shared(engine: &Engine<'_>, spec: &Spec) -> bool {
    is_safety(Question::new(engine, &spec.formula, &spec.observations).formula())
}

/// As [`decide`], together with the other processes of `job` where there is one; its name must determine the
/// system. What is [`unshared`] each process decides alone, at the end.
///
/// # Errors
/// There is no initial state.
pub fn decide_on(job: Option<Job<'_>>, system: &System, options: &Options) -> Result<Decision, NoStart> {
    let engine = match started(system, options) {
        Err(NoStart::Unfit(Unfit::Stopped(stop))) => {
            return Ok(undecided(system, options, NoAnswer::Stopped(stop)));
        }
        engine => engine?,
    };
    let reducer = Reducer::new(&engine);
    let mut decider =
        Decider { system, options, engine, reducer, explored: None, space: None, alone: Vec::new() };
    let (mut answers, deadlock) = match job {
        Some(job) => decider.shared_first(job),
        None => {
            let answers = system.specs.iter().map(|spec| decider.property(spec)).collect();
            (answers, options.deadlock.then(|| decider.deadlock()))
        }
    };
    let fault = decider.fault(system.specs.is_empty() && !options.deadlock);
    let states = decider.engine.len().max(decider.reducer.states());
    if states <= vacuity::MAX_STATES {
        for (spec, answer) in system.specs.iter().zip(&mut answers) {
            if matches!(answer.status, Status::Proved(_)) {
                answer.vacuous =
                    vacuity::vacuous(&mut decider.engine, &mut decider.reducer, spec, &options.budget);
            }
        }
    }
    let alone = std::mem::take(&mut decider.alone);
    let warnings = decider.dialect_warnings(&answers, fault.as_ref());
    Ok(Decision { states, answers, deadlock, fault, alone, warnings })
}

/// Returns the decision in which everything that was asked is unknown for one reason.
fn undecided(system: &System, options: &Options, reason: NoAnswer) -> Decision {
    let unknown = Answer::new(Status::Unknown(reason), Duration::ZERO, None);
    Decision {
        alone: Vec::new(),
        warnings: Vec::new(),
        states: 0,
        answers: vec![unknown.clone(); system.specs.len()],
        deadlock: options.deadlock.then(|| unknown.clone()),
        fault: (system.specs.is_empty() && !options.deadlock).then_some(unknown),
    }
}

/// What is counted of a system.
#[derive(Clone, Copy, Debug)]
pub struct Counted {
    /// States and steps between them.
    pub counts: Counts,
    /// Why these are not all, if they are not.
    pub incomplete: Option<NoAnswer>,
}

/// Counts the states of a system.
///
/// # Errors
/// There is no initial state.
pub fn count(system: &System, options: &Options) -> Result<Counted, NoStart> {
    count_on(None, system, options)
}

/// As [`count`], together with the other processes of `job` where there is one.
///
/// # Errors
/// There is no initial state.
pub fn count_on(job: Option<Job<'_>>, system: &System, options: &Options) -> Result<Counted, NoStart> {
    let mut engine = match started(system, options) {
        Err(NoStart::Unfit(Unfit::Stopped(stop))) => {
            return Ok(Counted { counts: Counts::default(), incomplete: Some(NoAnswer::Stopped(stop)) });
        }
        engine => engine?,
    };
    let explored = engine.explore_on(job, options.max_states, options.memory, &options.budget);
    Ok(Counted { counts: explored.counts, incomplete: incomplete(&explored, options) })
}

/// The engine of a system.
///
/// # Errors
/// There is no initial state, or the budget is exhausted before all are known.
pub fn started<'a>(system: &'a System, options: &Options) -> Result<Engine<'a>, NoStart> {
    let engine = Engine::within(system, options.memory, &options.budget).map_err(NoStart::Unfit)?;
    if engine.initial().is_empty() {
        return Err(NoStart::NoInitialState);
    }
    Ok(engine)
}

/// Why not all states are known, if they are not.
fn incomplete(explored: &Explored, options: &Options) -> Option<NoAnswer> {
    Some(match explored.incomplete? {
        Incomplete::States => NoAnswer::States(options.max_states),
        Incomplete::TooMany => NoAnswer::Receivers,
        Incomplete::Stopped(stop) => NoAnswer::Stopped(stop),
    })
}

/// A run of the engine as a violation of a property, or why that can't be told.
///
/// # Errors
/// What is wrong with it, by the definition of formulas or by the rules as they are written.
fn confirmed(
    system: &System,
    spec: &Spec,
    checked: &mut Checked<'_, '_>,
    run: &FoundRun<u32, u32>,
    options: &Options,
) -> Result<Result<Violation, NoAnswer>, String> {
    let question = checked.question;
    let budget = options.budget.for_evidence();
    checked.engine.set_budget(&crate::labs::for_replay(&options.budget));
    let judged = violates(checked, question.formula(), run, options.fairness, &budget);
    // With steps missing, the judgment is worthless either way.
    let judged = checked.engine.stop().map_or(judged, |stop| Err(Refusal::Stopped(stop)));
    checked.engine.set_budget(&options.budget);
    match judged {
        _ if question.is_undefined() => return Ok(Err(NoAnswer::NoValue)),
        Ok(()) => {}
        Err(Refusal::Stopped(stop)) => return Ok(Err(NoAnswer::Stopped(stop))),
        Err(refusal) => return Err(format!("the run does not violate it: {refusal:?}")),
    }
    let run = evidence::replayed(system, checked.engine, run)?;
    if let Some(whole) = evidence::continued(system, &run, &budget)
        && !evidence::violates(system, spec, &whole)?
    {
        return Err("by the rules as they are written the run satisfies it".to_owned());
    }
    Ok(Ok(Violation { run, fault: None }))
}

/// A decision in progress.
struct Decider<'a> {
    system: &'a System,
    options: &'a Options,
    engine: Engine<'a>,
    reducer: Reducer<'a>,
    /// All states, once they were needed.
    explored: Option<Explored>,
    /// All states by the rules as they are written, if they are few; once they were needed.
    space: Option<Option<Space>>,
    /// See [`Decision::alone`].
    alone: Vec<usize>,
}

impl<'a> Decider<'a> {
    /// The answers to the properties and about deadlock. Nothing is left to do together afterwards.
    fn shared_first(&mut self, job: Job<'a>) -> (Vec<Answer>, Option<Answer>) {
        let (specs, budget) = (&self.system.specs, &self.options.budget);
        let stopped = |stop| Answer::new(Status::Unknown(NoAnswer::Stopped(stop)), Duration::ZERO, None);
        self.reducer.work_on(Some(job));
        let together = |(at, spec)| {
            let goes_on = is_shared(&self.engine, spec).then(|| roll_call(Some(job), budget))?;
            Some(goes_on.map_or_else(stopped, |()| {
                let answer = self.property(spec);
                self.alone.extend(self.reducer.is_alone().then_some(at));
                answer
            }))
        };
        let shared: Vec<Option<Answer>> = specs.iter().enumerate().map(together).collect();
        let deadlock = self.options.deadlock.then(|| self.deadlock());
        if self.engine.may_fail() {
            self.explored();
        }
        self.reducer.work_on(None);
        let goes_on = roll_call(Some(job), budget);
        let answers = shared.into_iter().zip(specs).map(|(shared, spec)| {
            shared.unwrap_or_else(|| goes_on.map_or_else(stopped, |()| self.property(spec)))
        });
        (answers.collect(), deadlock)
    }

    fn explored(&mut self) -> Explored {
        let Options { max_states, memory, budget, .. } = self.options;
        let (engine, reducer) = (&mut self.engine, &mut self.reducer);
        self.explored.get_or_insert_with(|| reducer.explore(engine, *max_states, *memory, budget)).clone()
    }

    /// Why not all states are known, if they are not.
    fn incomplete(&mut self) -> Option<NoAnswer> {
        incomplete(&self.explored(), self.options)
    }

    fn property(&mut self, spec: &'a Spec) -> Answer {
        let begin = Instant::now();
        let outcome = self.searched(spec);
        let (status, bug) = match outcome {
            Ok(status) => (status, None),
            Err(bug) => (Status::Unknown(NoAnswer::NoValue), Some(bug)),
        };
        status.record(&spec.name(), &self.options.budget);
        Answer::new(status, begin.elapsed(), bug)
    }

    /// The answer to a property.
    ///
    /// # Errors
    /// What is wrong with the evidence.
    fn searched(&mut self, spec: &'a Spec) -> Result<Status<Proof, Violation, NoAnswer>, String> {
        let Options { fairness, max_states, memory, budget, .. } = self.options;
        let question = Question::new(&self.engine, &spec.formula, &spec.observations);
        let mut checked = Checked { engine: &mut self.engine, question: &question };
        let search = Search { fairness: *fairness, max_states: *max_states, memory: *memory };
        let run = match self.reducer.check(&mut checked, &spec.formula, &search, budget) {
            Found::Violated(run) => run,
            Found::Fault(Halt::Fault, _) => return Ok(Status::Unknown(NoAnswer::Fault)),
            Found::Fault(Halt::TooMany, _) => return Ok(Status::Unknown(NoAnswer::Receivers)),
            Found::Fault(Halt::Full, _) | Found::Unknown(Reason::States) => {
                return Ok(Status::Unknown(NoAnswer::States(*max_states)));
            }
            Found::Unknown(Reason::Formula) => return Ok(Status::Unknown(NoAnswer::Formula)),
            Found::Fault(Halt::Stopped(stop), _) | Found::Unknown(Reason::Stopped(stop)) => {
                return Ok(Status::Unknown(NoAnswer::Stopped(stop)));
            }
            Found::Holds if question.is_undefined() => return Ok(Status::Unknown(NoAnswer::NoValue)),
            Found::Holds => return self.holds(spec),
        };
        Ok(confirmed(self.system, spec, &mut checked, &run, self.options)?
            .map_or_else(Status::Unknown, Status::Violated))
    }

    /// That no run violates a property, as far as the search came: no error of the model may be reachable, and
    /// the rules must agree, if states are few.
    fn holds(&mut self, spec: &Spec) -> Result<Status<Proof, Violation, NoAnswer>, String> {
        if self.engine.may_fail() {
            if self.explored().fault.is_some() {
                return Ok(Status::Unknown(NoAnswer::Fault));
            }
            if let Some(open) = self.incomplete() {
                return Ok(Status::Unknown(open));
            }
        }
        let fairness = match self.options.fairness {
            Fairness::None => reference::Fairness::Unfair,
            Fairness::Weak => reference::Fairness::Weak,
            Fairness::Strong => reference::Fairness::Strong,
        };
        let is_small = self.engine.len().max(self.reducer.states()) <= MAX_RECHECKED_STATES;
        let (system, budget) = (self.system, &self.options.budget);
        let space = self.space.get_or_insert_with(|| {
            is_small.then(|| explore(system, MAX_RECHECKED_STATES, budget).ok()).flatten()
        });
        let Some(space) = space else { return Ok(Status::Proved(Proof::Searched)) };
        let (mut spent, mut pace) = (0, budget.pace());
        let mut affords = |work: usize| {
            spent += work;
            spent <= MAX_RECHECKING_WORK && pace().is_ok()
        };
        match reference::check_within(system, space, spec, fairness, &mut affords) {
            reference::Answer::Holds => Ok(Status::Proved(Proof::Rechecked)),
            reference::Answer::Unknown(_) => Ok(Status::Proved(Proof::Searched)),
            other => Err(format!("by the rules as they are written it does not hold: {other:?}")),
        }
    }

    fn deadlock(&mut self) -> Answer {
        let begin = Instant::now();
        let explored = self.explored();
        let (mut bug, mut status) = (None, Status::Proved(Proof::Searched));
        if let Some(way) = explored.deadlock {
            match evidence::replayed(self.system, &self.engine, &way.run(End::Stops)) {
                Ok(run) => status = Status::Violated(Violation { run, fault: None }),
                Err(wrong) => bug = Some(wrong),
            }
        } else if explored.fault.is_some() {
            status = Status::Unknown(NoAnswer::Fault);
        } else if let Some(open) = self.incomplete() {
            status = Status::Unknown(open);
        }
        Answer::new(status, begin.elapsed(), bug)
    }

    /// Whether an error of the model is reachable; none if there is none, unless that is `wanted`.
    fn fault(&mut self, is_wanted: bool) -> Option<Answer> {
        let begin = Instant::now();
        let is_known = self.explored.is_some() || is_wanted;
        if !self.engine.may_fail() {
            let status = Status::Proved(Proof::Searched);
            return is_wanted.then(|| Answer::new(status, begin.elapsed(), None));
        }
        // A fault that a search met is shown, even if no proof depended on it.
        if !is_known && self.system.specs.is_empty() {
            return None;
        }
        let explored = self.explored();
        let mut bug = None;
        let status = match explored.fault {
            Some(way) => {
                let run = way.run(End::Open);
                match evidence::faulty(self.system, &self.engine, &run) {
                    Ok(Some((run, fault))) => Status::Violated(Violation { run, fault: Some(fault) }),
                    Ok(None) => Status::Unknown(NoAnswer::Receivers),
                    Err(wrong) => {
                        bug = Some(wrong);
                        Status::Unknown(NoAnswer::Fault)
                    }
                }
            }
            None if is_wanted => match self.incomplete() {
                Some(open) => Status::Unknown(open),
                None => Status::Proved(Proof::Searched),
            },
            None => return None,
        };
        Some(Answer::new(status, begin.elapsed(), bug))
    }
}
