//! Verdicts on LAbS systems, with rechecked evidence.
//!
//! The search on packed states is not trusted. A counterexample is accepted only after a replay on the
//! reference semantics ([`replay_all`]) confirms the violation. A proof by exhaustive search is repeated on
//! the reference semantics if the state space is small. A proof by value analysis is checked to be inductive.
//! If a search meets a runtime error, no property is reported as proved. Unless a proof
//! [covers all states](Goal::covers_all_states), the caller still searches for later errors.

use std::borrow::Cow;
use std::time::Duration;

use engine::Claim;
use paramcheck_base::limits::{Budget, Instant};
use paramcheck_checker::{Finding, Proof, Status};
use paramcheck_explicit::ltl::is_safety;
use paramcheck_interface::{Bug, Options, Reason, Unknown};
use paramcheck_labs_model::model::{Expr, Modality, Property, System, Within};
use paramcheck_labs_model::number::Fault;
use paramcheck_labs_model::semantics::run::{Ending, NoRun, Replayed, Run, replay_all};
use paramcheck_labs_model::semantics::step::{Label, Rules};
use paramcheck_labs_model::semantics::store::Store;
use paramcheck_text::source::Span;
use recheck::confirm;
use recheck::proof::Rechecks;

mod deadlock;
mod engine;
mod recheck;
pub mod simulate;
pub mod verifiers;

pub use engine::{Explored, REDUCTIONS, count};
pub use recheck::proof::MAX_RECHECKED_STATES;

/// The name of the built-in property [`Goal::Deadlock`].
pub const DEADLOCK: &str = "deadlock";

/// A property to decide.
#[derive(Clone, Copy, Debug)]
pub enum Goal<'a> {
    /// A property written in LAbS.
    Property(&'a Property),
    /// No state is reachable in which no step is enabled although some agent has not terminated.
    Deadlock,
}

impl<'a> From<&'a Property> for Goal<'a> {
    fn from(property: &'a Property) -> Self {
        Goal::Property(property)
    }
}

impl Goal<'_> {
    /// Whether a proof also excludes runtime errors. The other searches stop where the property is settled.
    pub fn covers_all_states(self) -> bool {
        let Goal::Property(property) = self else { return true };
        matches!(property.modality, Modality::Always | Modality::FairlyInfinite)
    }

    /// Whether the processes of a cluster divide the search among them. They do if it is about reachability only.
    pub fn is_shared(self, max_steps: Option<usize>) -> bool {
        let Goal::Property(property) = self else { return false };
        match &property.modality {
            Modality::Always => true,
            // A bounded run cannot stay in a scope forever.
            Modality::Scope { is_open: true, within: Within::ThereIs, .. } => max_steps.is_some(),
            Modality::Scope { .. } => true,
            Modality::Ltl(temporal) => is_safety(&temporal.formula),
            Modality::Eventually { .. } | Modality::Fairly | Modality::FairlyInfinite => false,
        }
    }
}

/// The invariant `always true`. Only a runtime error prevents its proof.
pub fn always_true() -> Property {
    let span = Span::default();
    Property {
        name: String::new(),
        modality: Modality::Always,
        formula: Expr::Number(1),
        span,
        body_span: span,
    }
}

/// The results of [`decide`].
#[derive(Clone, Debug)]
pub struct Findings {
    /// A run to a runtime error.
    pub fault: Option<FaultyRun>,
    /// The result for each goal, in order.
    pub results: Vec<Finding<Violation>>,
}

/// The states that are reachable from the end of a run, none of which satisfies the formula.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ClosedSet {
    /// The number of states.
    pub states: usize,
    /// Whether they were explored again on the reference semantics.
    pub is_rechecked: bool,
}

/// A counterexample that has been replayed.
#[derive(Clone, Debug)]
pub struct Violation {
    /// The run.
    pub run: ReplayedRun,
    /// For `fairly` and `fairly_inf`, the states after the end of the run.
    pub closed: Option<ClosedSet>,
}

/// A run of the reference semantics.
#[derive(Clone, Debug)]
pub struct ReplayedRun {
    /// The label of each step.
    pub labels: Vec<Label>,
    /// The initial store, and the store after each step.
    pub stores: Vec<Store>,
    /// The position of each step in the model's text. Messages have none.
    pub places: Vec<Option<Span>>,
    /// The continuation after the last step.
    pub ending: Ending,
}

/// A run to a runtime error.
#[derive(Clone, Debug)]
pub struct FaultyRun {
    /// The run up to the error.
    pub run: ReplayedRun,
    /// The kind of error.
    pub fault: Fault,
    /// The position of the failing action, if the error is in one.
    pub place: Option<Span>,
    /// The property whose formula fails in the last state, if the error is in one.
    pub property: Option<String>,
}

/// The reason why a system has no initial state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoStart {
    /// The assumptions are unsatisfiable.
    #[error("no values satisfy all assumptions")]
    NoInitialState,
    /// An assumption causes a runtime error.
    #[error("an assumption causes a runtime error: {0}")]
    Assumption(Fault),
    /// This cell has this initial value, which does not fit the integer width.
    #[error("the initial value {1} is out of range")]
    OutOfRange(usize, i64),
    /// This many random samples all violate an assumption.
    #[error("none of {0} random samples satisfies all assumptions")]
    NotFound(usize),
}

/// The result of a bounded search that finds no counterexample.
fn within_bound(max_steps: usize) -> Unknown {
    let unit = if max_steps == 1 { "step" } else { "steps" };
    Unknown::new(Reason::Bounded, format!("no counterexample with up to {max_steps} {unit}"))
}

/// The system with its initial values wrapped to the integer width.
fn fitted(system: &System, rules: Rules) -> Result<Cow<'_, System>, NoStart> {
    system.fitted(rules.width).map_err(|(cell, value)| NoStart::OutOfRange(cell, value))
}

/// Decides properties of a system that calls no C function ([`System::foreign`]).
///
/// On a cluster, the goals that are about reachability come first. Each process then decides the rest alone.
///
/// # Errors
/// There is no initial state.
pub fn decide(
    system: &System,
    goals: &[Goal<'_>],
    rules: Rules,
    options: &Options<'_>,
    budget: &Budget,
) -> Result<Findings, NoStart> {
    let fitted = fitted(system, rules)?;
    let system = fitted.as_ref();
    let (claims, faulty) = engine::search(system, goals, rules, options, budget)?;
    let is_faulty = faulty.is_some() || claims.iter().any(|(claim, _)| matches!(claim, Claim::NoValue(..)));
    let replayed =
        faulty.map(|(run, label, found)| FaultyRun::of_step(system, rules, &run, label, found, budget));
    let (mut fault, bug) = match replayed.transpose() {
        Ok(fault) => (fault, None),
        // Then the run is not shown, but there are no proofs either.
        Err(NoRun::TooMuch | NoRun::Stopped(_)) => (None, None),
        Err(why) => (None, Some(Bug::new(format!("the run to a runtime error does not replay: {why:?}")))),
    };
    let mut results = Vec::new();
    let mut rechecks = Rechecks::new(system, rules, budget);
    for (&goal, (claim, searched)) in goals.iter().zip(claims) {
        let begin = Instant::now();
        let states = match claim {
            Claim::Holds(_, states) | Claim::Proved(_, states) => {
                usize::try_from(states).unwrap_or(usize::MAX)
            }
            _ => 0,
        };
        let status = match claim {
            // Bounded runs give the modalities another meaning.
            Claim::Holds(..) if options.max_steps.is_some() => Ok(Status::Proved(Proof::Explored)),
            Claim::Holds(property, _) => rechecks
                .holds(property, |ends| engine::stores(system, rules, ends, budget))
                .map(Status::Proved),
            Claim::Proved(proof, _) => Ok(Status::Proved(proof)),
            Claim::Deadlock(run) => Ok(Status::Violated(Violation { run, closed: None })),
            Claim::Unknown(why) => Ok(Status::Unknown(why)),
            Claim::Bug(bug) => Err(bug),
            Claim::NoValue(property, run, found) => {
                fault = fault.or_else(|| FaultyRun::of_formula(system, rules, &run, property, found, budget));
                Ok(Status::Unknown(Unknown::runtime_error()))
            }
            Claim::Violated(property, found) => {
                let found = confirm(
                    system,
                    rules,
                    property,
                    &found,
                    options.max_steps,
                    budget,
                    &budget.for_evidence(),
                );
                recheck::status(found)
            }
        };
        let status = status.and_then(|status| match (status, &bug) {
            (_, Some(bug)) => Err(bug.clone()),
            (Status::Proved(_), None) if is_faulty => Ok(Status::Unknown(Unknown::runtime_error())),
            (status, None) => Ok(status),
        });
        let name = match goal {
            Goal::Property(property) => &property.name,
            Goal::Deadlock => DEADLOCK,
        };
        if let Ok(status) = &status
            && (goal.covers_all_states() || !matches!(status, Status::Proved(_)))
        {
            status.record(name, budget);
        }
        let is_alone = options.cluster.is_some() && !goal.is_shared(options.max_steps);
        let elapsed = (searched + begin.elapsed()).max(Duration::from_nanos(1));
        results.push(Finding { states, is_alone, elapsed, ..Finding::new(status) });
    }
    Ok(Findings { fault, results })
}

impl ReplayedRun {
    fn new(run: &Run, mut replayed: Replayed<'_>, ending: Ending) -> Self {
        let labels: Vec<Label> = run.steps.iter().map(|(label, _)| label.clone()).collect();
        let places = labels.iter().enumerate().map(|(step, label)| replayed.step_span(step, label)).collect();
        let stores = replayed.states.into_iter().map(|state| state.store).collect();
        ReplayedRun { labels, stores, places, ending }
    }
}

impl FaultyRun {
    /// Replays a run after which the step `label` causes `fault`.
    fn of_step(
        system: &System,
        rules: Rules,
        run: &Run,
        label: Label,
        fault: Fault,
        budget: &Budget,
    ) -> Result<Self, NoRun> {
        let ending = Ending::Fault(label.clone(), fault);
        let mut replayed = replay_all(system, rules, run, &ending, &budget.for_evidence())?;
        let place = replayed.fault_span(&label, fault);
        Ok(FaultyRun { run: ReplayedRun::new(run, replayed, ending), fault, place, property: None })
    }

    /// Replays a run in whose last state a formula of `property` causes `fault`.
    fn of_formula(
        system: &System,
        rules: Rules,
        run: &Run,
        property: &Property,
        fault: Fault,
        budget: &Budget,
    ) -> Option<Self> {
        let replayed = replay_all(system, rules, run, &Ending::Open, &budget.for_evidence()).ok()?;
        let run = ReplayedRun::new(run, replayed, Ending::Open);
        Some(FaultyRun { run, fault, place: None, property: Some(property.name.clone()) })
    }
}
