//! Runs of the reference semantics: the value of a property on one, by the definition of formulas, and its fairness.

use std::collections::{BTreeSet, HashMap};

use paramcheck_base::limits::Budget;
use paramcheck_interface::{End, Failure};
use paramcheck_temporal::system::{End as FoundEnd, Fairness, Run as FoundRun};

pub use crate::program::commands::Goal;
use crate::semantics::initial::NoStart;
use crate::semantics::property::value;
use crate::semantics::step::{Fault, MAX_FEW_VALUES, State, Step, enabled_instances, steps_within};
use crate::syntax::codes::meaning::NO_START;
use crate::syntax::model::{InstanceId, Spec, System};

/// The maximum number of steps added to complete a bad prefix.
const MAX_CONTINUED: usize = 1_000;

/// A run of the reference semantics.
pub type Run = paramcheck_interface::Run<State, Step>;

/// A run that violates a property, or leads to a deadlock or a runtime error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Violation {
    /// The run.
    pub run: Run,
    /// The runtime error at its end, if the goal was to find one.
    pub fault: Option<Fault>,
}

/// The failure for a system whose initial states are not known, or which has none.
pub(crate) fn no_start(reason: Option<NoStart>) -> Failure {
    let message = match reason {
        None => "there is no initial state: no values satisfy all conditions",
        Some(NoStart::TooManyInitial) => "there are too many initial states",
        Some(NoStart::NoValue(..)) => "there is no initial state: a condition causes a runtime error",
        Some(NoStart::Stopped(stop)) => return stop.into(),
    };
    Failure::input(&NO_START, message, "check each agent's `init` and each instance's condition")
}

/// The initial state of a run, and the state after each step.
fn states(run: &Run) -> impl Iterator<Item = &State> {
    std::iter::once(&run.initial).chain(run.steps.iter().map(|step| &step.target))
}

fn last_state(run: &Run) -> &State {
    run.steps.last().map_or(&run.initial, |step| &step.target)
}

/// Completes an open run to a lasso or a deadlock, always taking the first step that avoids a runtime error.
/// Returns `None` if that fails or exceeds a limit.
pub(crate) fn continued(system: &System, run: &Run, budget: &Budget) -> Option<Run> {
    let mut run = run.clone();
    if run.end != End::Open {
        return Some(run);
    }
    let mut seen: HashMap<State, usize> = HashMap::new();
    for at in run.steps.len()..run.steps.len() + MAX_CONTINUED {
        if let Some(from) = seen.insert(last_state(&run).clone(), at) {
            run.end = End::Loop { from };
            return Some(run);
        }
        budget.check().ok()?;
        let possible = steps_within(system, last_state(&run), MAX_FEW_VALUES).ok()?;
        if possible.is_empty() {
            run.end = End::Deadlock;
            return Some(run);
        }
        let goes_on = |step: &Step| {
            budget.check().is_ok() && steps_within(system, &step.target, MAX_FEW_VALUES).is_ok()
        };
        run.steps.push(possible.into_iter().find(goes_on)?);
    }
    None
}

/// The value of a property on a run, by the definition of formulas. Only an open run can have none.
///
/// # Errors
/// The reason why it cannot be evaluated.
pub fn truth(system: &System, spec: &Spec, run: &Run) -> Result<Option<bool>, String> {
    let messages = run.steps.iter().map(|step| Some(&step.message)).chain([None]);
    let mut positions: Vec<_> = states(run).zip(messages).collect();
    let end = match run.end {
        End::Loop { from } => {
            positions.pop();
            if positions.get(from).is_none_or(|(state, _)| *state != last_state(run)) {
                return Err("the lasso does not return to the start of its cycle".to_owned());
            }
            FoundEnd::Loop(from)
        }
        End::Open | End::Fault { .. } => FoundEnd::Open,
        _ => FoundEnd::Stops,
    };
    value(system, spec, &FoundRun { positions, end })
        .map_err(|why| format!("the property cannot be evaluated: {}", why.message()))
}

/// An instance to which the cycle of a run is unfair. Runs without a cycle are fair.
///
/// # Errors
/// A state on the cycle has a runtime error.
pub fn starved(system: &System, fairness: Fairness, run: &Run) -> Result<Option<InstanceId>, Fault> {
    let (&End::Loop { from }, Fairness::Weak | Fairness::Strong) = (&run.end, fairness) else {
        return Ok(None);
    };

    let mut enabled = Vec::new();
    let mut acting = BTreeSet::new();
    for step in &run.steps[from..] {
        enabled.push(enabled_instances(system, &step.target)?);
        acting.extend(step.message.commands().map(|(instance, _)| instance));
    }
    Ok(paramcheck_reference::starved(fairness, &enabled, &acting))
}
