//! Verdicts about R-CHECK systems, with rechecked evidence.
//!
//! The crate `rcheck-engine` computes the steps, and the crate `explicit` searches. A counterexample is replayed on
//! the reference semantics, and the property is evaluated on it by its definition. A proof is repeated on the
//! reference semantics if there are few states. Nothing is proved if a runtime error is reachable. The one exception is
//! the overflow of an `int` that grows without bound: a proof that does not depend on it states that assumption.

use paramcheck_base::limits::{Budget, Instant};
use paramcheck_checker::budget::roll_call;
use paramcheck_explicit::cluster::Job;
use paramcheck_explicit::ltl::is_safety;
use paramcheck_explicit::result::{Incomplete, Limits, Run as FoundRun, SearchResult};
use paramcheck_explicit::system::Halt;
use paramcheck_interface::{Assumption, Bug, Failure, Options, Reason, Unknown};
use paramcheck_rcheck_engine::{Engine, Explored, NO_VALUE, Property, Reducer, Trace};
use paramcheck_rcheck_model::codes::meaning::NO_START;
use paramcheck_rcheck_model::model::{Spec, System};
use paramcheck_rcheck_model::semantics::check as reference;
use paramcheck_rcheck_model::semantics::explore::{Space, explore};
use paramcheck_rcheck_model::semantics::step::Fault;
use paramcheck_temporal::system::{End, Fairness};

use paramcheck_checker::{Finding, Proof, Rechecked, Status};

mod dialect;
mod evidence;
mod foreign;
mod judge;
mod vacuity;

pub use dialect::unchecked_warning;
pub(crate) use evidence::continued;
pub use evidence::{Run, truth};
pub use foreign::Foreign;
pub use judge::starved;
pub use paramcheck_rcheck_engine::program::Goal;
pub use paramcheck_rcheck_engine::{Counts, NoStart};

/// The maximum number of states of a system whose proofs are rechecked.
pub const MAX_RECHECKED_STATES: usize = 500;
/// The maximum work of rechecking one proof, in checks of the budget: some tenths of a second.
const MAX_RECHECKING_WORK: u64 = 1 << 13;

/// The least number of states that are searched for an overflow before a proof disregards it.
const MIN_OVERFLOW_STATES: usize = 200_000;

/// The result for one [`Goal`]. The state count comes from the largest search of the same call, up to
/// symmetry. A warning means that the published engine gives, or may give, a different verdict.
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
    let engine = match started_by_all(system, options, budget) {
        Err(Failure::Stopped(stop)) => return Ok(vec![Outcome::unknown(stop); goals.len()]),
        engine => engine?,
    };
    let reducer = Reducer::new(&engine);
    let limits = limits(options, budget);
    let mut decider = Decider {
        system,
        limits,
        budget,
        engine: &engine,
        reducer,
        explored: None,
        space: None,
        is_endless: None,
    };
    // Only a user who selects nothing else gets a complete search for an overflow.
    if matches!(goals, [Goal::Fault]) || options.cluster.is_some() || !engine.may_only_overflow() {
        decider.is_endless = Some(false);
    }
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
    let Reducer { states, most_states, .. } = decider.reducer;
    for (goal, outcome) in goals.iter().zip(&mut outcomes) {
        let is_proved = matches!(outcome.status, Ok(Status::Proved(_)));
        outcome.states = if is_proved { states } else { most_states };
        if let Goal::Spec(position, _) = goal
            && is_proved
            && states <= vacuity::MAX_STATES
        {
            let vacuous = vacuity::vacuous(&mut decider.reducer, &system.specs[*position], budget);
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
    /// The reason why the counts are incomplete, if they are.
    pub incomplete: Option<Unknown>,
}

/// Counts the states of a system.
///
/// # Errors
/// There is no initial state.
pub fn count(system: &System, options: &Options<'_>, budget: &Budget) -> Result<Counted, Failure> {
    let engine = match started_by_all(system, options, budget) {
        Err(Failure::Stopped(stop)) => {
            return Ok(Counted { counts: Counts::default(), incomplete: Some(stop.into()) });
        }
        engine => engine?,
    };
    let limits = Limits { job: job(system, options), ..limits(options, budget) };
    let Explored { counts, incomplete, .. } = engine.space(budget).explore(&limits);
    Ok(Counted { counts, incomplete: incomplete.map(|incomplete| unknown(incomplete, &limits)) })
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
    match Engine::new(system, limits(options, budget).memory, budget) {
        Ok(engine) if engine.initial().next().is_none() => Err(no_start(None)),
        engine => engine.map_err(|why| no_start(Some(why))),
    }
}

/// Like [`started`], but a limit that stops one process of a cluster stops all of them.
fn started_by_all<'a>(
    system: &'a System,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Engine<'a>, Failure> {
    let engine = started(system, options, budget);
    if let Some(job) = job(system, options) {
        let own = if let Err(Failure::Stopped(stop)) = engine { Err(stop) } else { Ok(Vec::new()) };
        job.part("start").gather(own, budget)?;
    }
    engine
}

/// The failure for a system whose initial states are not known, or which has none.
pub fn no_start(reason: Option<NoStart>) -> Failure {
    let message = match reason {
        None => "there is no initial state: no values satisfy all conditions",
        Some(NoStart::TooManyInitial) => "there are too many initial states",
        Some(NoStart::NoValue(..)) => "there is no initial state: a condition causes a runtime error",
        Some(NoStart::Stopped(stop)) => return stop.into(),
    };
    Failure::input(&NO_START, message, "check each agent's `init` and each instance's condition")
}

/// The name of a goal's property.
fn name(system: &System, goal: Goal) -> String {
    match goal {
        Goal::Spec(position, _) => system.specs[position].name(),
        Goal::Deadlock | Goal::Fault => goal.name(),
    }
}

fn limits<'a>(options: &Options<'_>, budget: &'a Budget) -> Limits<'a> {
    let memory = options.memory.and_then(|bytes| usize::try_from(bytes).ok());
    Limits { threads: options.threads, max_states: options.state_limit(), memory, ..Limits::new(budget) }
}

/// The cluster's job. Checkpoints are found by its name, which therefore determines the system.
fn job<'a>(system: &System, options: &Options<'a>) -> Option<Job<'a>> {
    options.cluster.map(|cluster| Job::of(cluster).part(format!("{system:?}")))
}

fn unknown(incomplete: Incomplete, limits: &Limits<'_>) -> Unknown {
    match incomplete {
        Incomplete::States => Unknown::state_limit(limits.max_states),
        Incomplete::Steps => too_many_receivers(),
        Incomplete::NoRoom | Incomplete::Formula => Unknown::new(Reason::Unsupported, incomplete.to_string()),
        Incomplete::Stopped(stop) => stop.into(),
    }
}

fn too_many_receivers() -> Unknown {
    Unknown::new(Reason::Unsupported, "a message can be received in too many ways")
}

fn open_overflow() -> Unknown {
    Unknown::new(Reason::Inconclusive, "an `int` may overflow 64 bits")
}

fn no_value() -> Unknown {
    Unknown::new(Reason::RuntimeError, "a condition or observation in the property causes a runtime error")
}

/// Replays a counterexample to a goal on the reference semantics. The result is unknown if that cannot be completed.
fn confirmed(
    system: &System,
    engine: &Engine<'_>,
    goal: Goal,
    run: &FoundRun,
    budget: &Budget,
) -> Rechecked<Violation> {
    let trace = match engine.space(&budget.for_evidence()).trace(run) {
        Ok(trace) => trace,
        Err(Halt::Stopped(stop)) => return Ok(Status::Unknown(stop.into())),
        Err(halt) => return Err(Bug::new(format!("the run passes a state without known steps: {halt:?}"))),
    };
    match goal {
        Goal::Deadlock => {
            evidence::replayed(system, &Trace { end: End::Stops, ..trace }).map(Status::Violated)
        }
        Goal::Fault => Ok(evidence::faulty(system, &trace)?
            .map_or_else(|| Status::Unknown(too_many_receivers()), Status::Violated)),
        Goal::Spec(position, fairness) => {
            let spec = &system.specs[position];
            let found = evidence::replayed(system, &trace)?;
            if fairness != Fairness::None && starved(system, fairness, &found.run).is_some() {
                return Err(Bug::new("on the reference semantics the run is not fair"));
            }
            let Ok(value) = truth(system, spec, &found.run) else { return Ok(Status::Unknown(no_value())) };
            // A bad prefix is also checked on one of its continuations.
            let whole = (trace.end == End::Open)
                .then(|| evidence::continued(system, &found.run, &budget.for_evidence()));
            if value != Some(false)
                || whole.flatten().is_some_and(|whole| truth(system, spec, &whole) == Ok(Some(true)))
            {
                return Err(Bug::new("the run does not violate the property in the reference semantics"));
            }
            Ok(Status::Violated(found))
        }
    }
}

/// The state shared by the searches of one call of [`decide`].
struct Decider<'a> {
    system: &'a System,
    limits: Limits<'a>,
    budget: &'a Budget,
    engine: &'a Engine<'a>,
    reducer: Reducer<'a>,
    /// The explored state space, computed on demand.
    explored: Option<Explored>,
    /// The state space of the reference semantics if it is small, computed on demand.
    space: Option<Option<Space>>,
    /// The result of [`Decider::is_endless`], computed on demand.
    is_endless: Option<bool>,
}

impl<'a> Decider<'a> {
    /// Decides the goals that the cluster can share, and then the others alone.
    fn shared_first(&mut self, job: Job<'a>, goals: &[Goal]) -> Vec<Outcome> {
        let specs = &self.system.specs;
        let budget = self.budget;
        self.limits.job = Some(job);
        let distributed = |&goal: &Goal| {
            let Goal::Spec(position, _) = goal else { return Some(self.outcome(goal)) };
            let Spec { formula, observations, .. } = &specs[position];
            let is_shared = is_safety(Property::new(self.engine, formula, observations).formula());
            Some(is_shared.then(|| roll_call(Some(job), budget))?.map_or_else(Outcome::unknown, |()| {
                let outcome = self.outcome(goal);
                Outcome { is_alone: self.reducer.is_alone, ..outcome }
            }))
        };
        let shared: Vec<Option<Outcome>> = goals.iter().map(distributed).collect();
        if self.engine.may_fail() {
            self.explored();
        }
        self.limits.job = None;
        let goes_on = roll_call(Some(job), budget);
        let mut alone = |goal| {
            goes_on.map_or_else(Outcome::unknown, |()| Outcome { is_alone: true, ..self.outcome(goal) })
        };
        shared.into_iter().zip(goals).map(|(shared, goal)| shared.unwrap_or_else(|| alone(*goal))).collect()
    }

    fn explored(&mut self) -> &Explored {
        self.explored.get_or_insert_with(|| self.reducer.explore(&self.limits))
    }

    /// Whether the only possible runtime error is an overflow, and a search finds neither one nor the last state.
    fn is_endless(&mut self) -> bool {
        *self.is_endless.get_or_insert_with(|| {
            let states = self.reducer.states;
            let most = MIN_OVERFLOW_STATES.max(2 * self.reducer.states);
            let found = self.reducer.explore(&Limits { max_states: most, ..self.limits });
            self.reducer.states = states;
            found.fault.is_none() && found.incomplete == Some(Incomplete::States)
        })
    }

    /// A proof if all states are known and none has a runtime error.
    fn exhausted(&mut self) -> Status<Proof, Violation, Unknown> {
        match *self.explored() {
            Explored { fault: Some(_), .. } => Status::Unknown(Unknown::runtime_error()),
            Explored { incomplete: Some(incomplete), .. } => {
                Status::Unknown(unknown(incomplete, &self.limits))
            }
            _ => Status::Proved(Proof::Explored),
        }
    }

    fn outcome(&mut self, goal: Goal) -> Outcome {
        let begin = Instant::now();
        let mut outcome = Outcome::new(self.status(goal));
        outcome.elapsed = begin.elapsed();
        if outcome.is_proved() && self.is_endless == Some(true) && matches!(goal, Goal::Spec(..)) {
            outcome.assumption = Some(Assumption::NoOverflow);
        }
        outcome.recorded(&name(self.system, goal), self.budget)
    }

    fn status(&mut self, goal: Goal) -> Rechecked<Violation> {
        let counterexample = match goal {
            Goal::Fault if !self.engine.may_fail() => return Ok(Status::Proved(Proof::Explored)),
            Goal::Fault if self.is_endless == Some(true) && self.explored.is_none() => {
                return Ok(Status::Unknown(open_overflow()));
            }
            Goal::Fault => self.explored().fault.clone(),
            Goal::Deadlock => self.explored().deadlock.clone(),
            Goal::Spec(position, fairness) => {
                let spec = &self.system.specs[position];
                match self.reducer.check(&spec.formula, &spec.observations, fairness, &self.limits) {
                    SearchResult::Holds => return self.holds(spec, fairness),
                    SearchResult::Violated(run) => Some(run),
                    SearchResult::Fault(fault) if fault.id == NO_VALUE => {
                        return Ok(Status::Unknown(no_value()));
                    }
                    SearchResult::Fault(_) => return Ok(Status::Unknown(Unknown::runtime_error())),
                    SearchResult::Unknown(incomplete) => {
                        return Ok(Status::Unknown(unknown(incomplete, &self.limits)));
                    }
                }
            }
        };
        match counterexample {
            Some(run) => confirmed(self.system, self.engine, goal, &run, self.budget),
            None => Ok(self.exhausted()),
        }
    }

    /// Completes the proof of a property: no runtime error may be reachable, and the reference semantics must agree
    /// if there are few states.
    fn holds(&mut self, spec: &Spec, fairness: Fairness) -> Rechecked<Violation> {
        if self.engine.may_fail()
            && !self.is_endless()
            && let open @ Status::Unknown(_) = self.exhausted()
        {
            return Ok(open);
        }
        let is_small = self.reducer.states <= MAX_RECHECKED_STATES;
        let system = self.system;
        let budget = self.budget;
        let space = self.space.get_or_insert_with(|| {
            is_small.then(|| explore(system, MAX_RECHECKED_STATES, budget).ok()).flatten()
        });
        let Some(space) = space else { return Ok(Status::Proved(Proof::Explored)) };
        match reference::check_within(system, space, spec, fairness, &budget.with_work(MAX_RECHECKING_WORK)) {
            reference::ReferenceResult::Holds => Ok(Status::Proved(Proof::Rechecked)),
            reference::ReferenceResult::Unknown(_) => Ok(Status::Proved(Proof::Explored)),
            other => {
                Err(Bug::new(format!("the property does not hold in the reference semantics: {other:?}")))
            }
        }
    }
}
