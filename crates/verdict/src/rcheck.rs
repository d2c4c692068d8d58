//! Verdicts about R-CHECK systems, with rechecked evidence.
//!
//! The engine of `emulation` computes the steps, and the crate `temporal` searches. A counterexample is replayed on
//! the reference semantics, and the property is evaluated on it by its definition. A proof is repeated on the
//! reference semantics if there are few states. Nothing is proved if a runtime error is reachable.

use std::time::Instant;

use paramcheck_explore::cluster::Job;
use paramcheck_interface::{Bug, Failure, Options, Reason, Unknown};
use paramcheck_rcheck::model::{Spec, System};
use paramcheck_rcheck::semantics::check as reference;
use paramcheck_rcheck::semantics::explore::{Space, explore};
use paramcheck_rcheck::semantics::step::Fault;
use paramcheck_rcheck_engine::{Checked, Engine, Explored, Halt, Incomplete, Question, Reducer};
use paramcheck_temporal::check::{self, Answer as Found, Options as Search, is_safety};
use paramcheck_temporal::replay::{Refusal, violates};
use paramcheck_temporal::system::{End, Fairness, Run as FoundRun};
use paramcheck_text::diagnostic::codes::rcheck::meaning::NO_START;
use paramcheck_text::limits::Budget;

use super::{Finding, Proof, Rechecked, Status};
use crate::labs::{roll_call, runtime_error};

mod dialect;
mod evidence;
mod foreign;
mod judge;
mod vacuity;

pub use dialect::unchecked_warning;
pub use evidence::Run;
pub use foreign::Foreign;
pub use judge::{starved, truth};
pub use paramcheck_rcheck_engine::sequential::Goal;
pub use paramcheck_rcheck_engine::{Counts, Unfit};

/// The maximum number of states of a system whose proofs are rechecked.
pub const MAX_RECHECKED_STATES: usize = 500;
/// The maximum work of rechecking one proof, in the units of [`reference::check_within`].
const MAX_RECHECKING_WORK: usize = 2_000_000;

/// The result for one [`Goal`]. Its states are those of the largest search of the same call, up to symmetry. Its
/// warning is that the published engine gives another verdict, or may.
pub type Outcome = Finding<Violation>;

/// A run that violates a property, or leads to a deadlock or a runtime error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The run.
    pub run: Run,
    /// The runtime error at its end, if the goal was to find one.
    pub fault: Option<Fault>,
}

/// Decides `goals`, and returns an outcome for each. With a cluster, its processes search together for all but
/// liveness properties.
///
/// # Errors
/// There is no initial state.
pub fn decide(
    system: &System,
    goals: &[Goal],
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Vec<Outcome>, Failure> {
    let engine = match started(system, options, budget) {
        Err(Failure::Stopped(stop)) => return Ok(vec![Outcome::unknown(stop); goals.len()]),
        engine => engine?,
    };
    let (reducer, limits) = (Reducer::new(&engine), limits(options));
    let mut decider = Decider { system, limits, budget, engine, reducer, explored: None, space: None };
    let mut outcomes = match job(system, options) {
        Some(job) => decider.shared_first(job, goals),
        None => {
            // Deadlock and runtime errors need all states, which may use up the budget.
            let specs =
                goals.iter().map(|&goal| matches!(goal, Goal::Spec(..)).then(|| decider.outcome(goal)));
            let early = specs.collect::<Vec<_>>().into_iter().zip(goals);
            early.map(|(outcome, goal)| outcome.unwrap_or_else(|| decider.outcome(*goal))).collect()
        }
    };
    let states = decider.engine.len().max(decider.reducer.states());
    for (goal, outcome) in goals.iter().zip(&mut outcomes) {
        outcome.states = states;
        if let (Goal::Spec(position, _), Ok(Status::Proved(_))) = (goal, &outcome.status)
            && states <= vacuity::MAX_STATES
        {
            let spec = &system.specs[*position];
            let vacuous = vacuity::vacuous(&mut decider.engine, &mut decider.reducer, spec, budget);
            outcome.remarks.extend(vacuous.map(str::to_owned));
        }
    }
    decider.add_dialect_warnings(goals, &mut outcomes);
    Ok(outcomes)
}

/// The size of a state space.
#[derive(Clone, Debug)]
pub struct Counted {
    /// The numbers of states and transitions.
    pub counts: Counts,
    /// The reason why these are not all.
    pub incomplete: Option<Unknown>,
}

/// Counts the states of a system.
///
/// # Errors
/// There is no initial state.
pub fn count(system: &System, options: &Options<'_>, budget: &Budget) -> Result<Counted, Failure> {
    let mut engine = match started(system, options, budget) {
        Err(Failure::Stopped(stop)) => {
            return Ok(Counted { counts: Counts::default(), incomplete: Some(stop.into()) });
        }
        engine => engine?,
    };
    let Search { max_states, memory, .. } = limits(options);
    let explored = engine.explore_on(job(system, options), max_states, memory, budget);
    Ok(Counted { counts: explored.counts, incomplete: incomplete(&explored, max_states) })
}

/// The engine of a system.
///
/// # Errors
/// There is no initial state, or the budget is exhausted before all are known.
pub fn started<'a>(
    system: &'a System,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Engine<'a>, Failure> {
    match Engine::within(system, limits(options).memory, budget) {
        Ok(engine) if engine.initial().is_empty() => Err(no_start(None)),
        engine => engine.map_err(|unfit| no_start(Some(unfit))),
    }
}

/// The failure for a system whose initial states are not known, or which has none.
pub fn no_start(reason: Option<Unfit>) -> Failure {
    let message = match reason {
        None => "there is no initial state: no values satisfy all conditions",
        Some(Unfit::TooManyInitial) => "there are too many initial states",
        Some(Unfit::NoValue(..)) => "there is no initial state: a condition has no value",
        Some(Unfit::Stopped(stop)) => return stop.into(),
    };
    Failure::input(&NO_START, message, "look at `init` of the agents, and at the conditions of the instances")
}

/// The name of a goal's property.
fn name(system: &System, goal: Goal) -> String {
    match goal {
        Goal::Spec(position, _) => system.specs[position].name(),
        Goal::Deadlock | Goal::Fault => goal.name(),
    }
}

fn limits(options: &Options<'_>) -> Search {
    let memory = options.memory.and_then(|bytes| usize::try_from(bytes).ok());
    Search { fairness: Fairness::None, max_states: options.state_limit(), memory }
}

/// The cluster's job. Checkpoints are found by its name, which therefore determines the system.
fn job<'a>(system: &System, options: &Options<'a>) -> Option<Job<'a>> {
    options.cluster.map(|cluster| Job::of(cluster).part(format!("{system:?}")))
}

fn incomplete(explored: &Explored, max_states: usize) -> Option<Unknown> {
    Some(match explored.incomplete? {
        Incomplete::States => Unknown::state_limit(max_states),
        Incomplete::TooMany => too_many_receivers(),
        Incomplete::Stopped(stop) => stop.into(),
    })
}

fn too_many_receivers() -> Unknown {
    Unknown::new(Reason::Unsupported, "a message can be received in too many ways")
}

fn no_value() -> Unknown {
    Unknown::new(Reason::RuntimeError, "a condition or an observation in it has no value")
}

/// Confirms a run of the engine as a violation of a property, unless that cannot be decided.
///
/// # Errors
/// The run is no violation, by the definition of formulas or on the reference semantics.
fn confirmed(
    system: &System,
    spec: &Spec,
    checked: &mut Checked<'_, '_>,
    run: &FoundRun<u32, u32>,
    fairness: Fairness,
    budget: &Budget,
) -> Result<Result<Violation, Unknown>, Bug> {
    let question = checked.question;
    let moment = budget.for_evidence();
    checked.engine.set_budget(&crate::labs::for_replay(budget));
    let judged = violates(checked, question.formula(), run, fairness, &moment);
    // With steps missing, the judgment is worthless either way.
    let judged = checked.engine.stop().map_or(judged, |stop| Err(Refusal::Stopped(stop)));
    checked.engine.set_budget(budget);
    match judged {
        _ if question.is_undefined() => return Ok(Err(no_value())),
        Ok(()) => {}
        Err(Refusal::Stopped(stop)) => return Ok(Err(stop.into())),
        Err(refusal) => return Err(Bug::new(format!("the run does not violate it: {refusal:?}"))),
    }
    let found = evidence::replayed(system, checked.engine, run)?;
    if let Some(whole) = evidence::continued(system, &found.run, &moment)
        && !evidence::violates(system, spec, &whole)?
    {
        return Err(Bug::new("on the reference semantics the run satisfies it"));
    }
    Ok(Ok(found))
}

/// The searches of one call of [`decide`], with what they share.
struct Decider<'a> {
    system: &'a System,
    limits: Search,
    budget: &'a Budget,
    engine: Engine<'a>,
    reducer: Reducer<'a>,
    /// All states, once they were needed.
    explored: Option<Explored>,
    /// All states of the reference semantics if they are few, once they were needed.
    space: Option<Option<Space>>,
}

impl<'a> Decider<'a> {
    /// Decides the goals that the cluster can share, and then the others alone.
    fn shared_first(&mut self, job: Job<'a>, goals: &[Goal]) -> Vec<Outcome> {
        let (specs, budget) = (&self.system.specs, self.budget);
        self.reducer.work_on(Some(job));
        let together = |&goal: &Goal| {
            let Goal::Spec(position, _) = goal else { return Some(self.outcome(goal)) };
            let Spec { formula, observations, .. } = &specs[position];
            let is_shared = is_safety(Question::new(&self.engine, formula, observations).formula());
            Some(is_shared.then(|| roll_call(Some(job), budget))?.map_or_else(Outcome::unknown, |()| {
                let outcome = self.outcome(goal);
                Outcome { is_alone: self.reducer.is_alone(), ..outcome }
            }))
        };
        let shared: Vec<Option<Outcome>> = goals.iter().map(together).collect();
        if self.engine.may_fail() {
            self.explored();
        }
        self.reducer.work_on(None);
        let goes_on = roll_call(Some(job), budget);
        let mut alone = |goal| {
            goes_on.map_or_else(Outcome::unknown, |()| Outcome { is_alone: true, ..self.outcome(goal) })
        };
        shared.into_iter().zip(goals).map(|(shared, goal)| shared.unwrap_or_else(|| alone(*goal))).collect()
    }

    fn explored(&mut self) -> Explored {
        let Search { max_states, memory, .. } = self.limits;
        let (engine, reducer) = (&mut self.engine, &mut self.reducer);
        self.explored.get_or_insert_with(|| reducer.explore(engine, max_states, memory, self.budget)).clone()
    }

    /// A proof if all states are known.
    fn exhausted(&mut self) -> Status<Proof, Violation, Unknown> {
        let open = incomplete(&self.explored(), self.limits.max_states);
        open.map_or(Status::Proved(Proof::Explored), Status::Unknown)
    }

    fn outcome(&mut self, goal: Goal) -> Outcome {
        let (begin, system) = (Instant::now(), self.system);
        let status = match goal {
            Goal::Spec(position, fairness) => self.searched(&system.specs[position], fairness),
            Goal::Deadlock => self.deadlock(),
            Goal::Fault => self.fault(),
        };
        let status = status.inspect(|status| status.record(&name(system, goal), self.budget));
        Outcome { elapsed: begin.elapsed(), ..Outcome::new(status) }
    }

    fn searched(&mut self, spec: &'a Spec, fairness: Fairness) -> Rechecked<Violation> {
        let budget = self.budget;
        let question = Question::new(&self.engine, &spec.formula, &spec.observations);
        let mut checked = Checked { engine: &mut self.engine, question: &question };
        let search = Search { fairness, ..self.limits };
        let run = match self.reducer.check(&mut checked, &spec.formula, &search, budget) {
            Found::Violated(run) => run,
            Found::Fault(Halt::Fault, _) => return Ok(Status::Unknown(runtime_error())),
            Found::Fault(Halt::TooMany, _) => return Ok(Status::Unknown(too_many_receivers())),
            Found::Fault(Halt::Full, _) | Found::Unknown(check::Reason::States) => {
                return Ok(Status::Unknown(Unknown::state_limit(search.max_states)));
            }
            Found::Unknown(check::Reason::Formula) => {
                let text = "the automaton of the formula is too large";
                return Ok(Status::Unknown(Unknown::new(Reason::Unsupported, text)));
            }
            Found::Fault(Halt::Stopped(stop), _) | Found::Unknown(check::Reason::Stopped(stop)) => {
                return Ok(Status::Unknown(stop.into()));
            }
            Found::Holds if question.is_undefined() => return Ok(Status::Unknown(no_value())),
            Found::Holds => return self.holds(spec, fairness),
        };
        Ok(confirmed(self.system, spec, &mut checked, &run, fairness, budget)?
            .map_or_else(Status::Unknown, Status::Violated))
    }

    /// Completes the proof of a property: no runtime error may be reachable, and the reference semantics must agree
    /// if there are few states.
    fn holds(&mut self, spec: &Spec, fairness: Fairness) -> Rechecked<Violation> {
        if self.engine.may_fail() {
            if self.explored().fault.is_some() {
                return Ok(Status::Unknown(runtime_error()));
            }
            if let open @ Status::Unknown(_) = self.exhausted() {
                return Ok(open);
            }
        }
        let fairness = match fairness {
            Fairness::None => reference::Fairness::Unfair,
            Fairness::Weak => reference::Fairness::Weak,
            Fairness::Strong => reference::Fairness::Strong,
        };
        let is_small = self.engine.len().max(self.reducer.states()) <= MAX_RECHECKED_STATES;
        let (system, budget) = (self.system, self.budget);
        let space = self.space.get_or_insert_with(|| {
            is_small.then(|| explore(system, MAX_RECHECKED_STATES, budget).ok()).flatten()
        });
        let Some(space) = space else { return Ok(Status::Proved(Proof::Explored)) };
        let (mut spent, mut pace) = (0, budget.pace());
        let mut affords = |work: usize| {
            spent += work;
            spent <= MAX_RECHECKING_WORK && pace().is_ok()
        };
        match reference::check_within(system, space, spec, fairness, &mut affords) {
            reference::Answer::Holds => Ok(Status::Proved(Proof::Rechecked)),
            reference::Answer::Unknown(_) => Ok(Status::Proved(Proof::Explored)),
            other => Err(Bug::new(format!("on the reference semantics it does not hold: {other:?}"))),
        }
    }

    fn deadlock(&mut self) -> Rechecked<Violation> {
        let explored = self.explored();
        Ok(match explored.deadlock {
            Some(path) => {
                Status::Violated(evidence::replayed(self.system, &self.engine, &path.run(End::Stops))?)
            }
            None if explored.fault.is_some() => Status::Unknown(runtime_error()),
            None => self.exhausted(),
        })
    }

    fn fault(&mut self) -> Rechecked<Violation> {
        if !self.engine.may_fail() {
            return Ok(Status::Proved(Proof::Explored));
        }
        let Some(path) = self.explored().fault else { return Ok(self.exhausted()) };
        let found = evidence::faulty(self.system, &self.engine, &path.run(End::Open))?;
        Ok(found.map_or_else(|| Status::Unknown(too_many_receivers()), Status::Violated))
    }
}
