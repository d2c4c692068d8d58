//! The replay of runs on the reference semantics of R-CHECK.
//!
//! Turns a trace of the engine into the states and messages of the reference semantics, or reports the
//! mismatch. [`truth`] then evaluates a property on the run, by the definition of formulas.

use std::collections::HashMap;

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bug, End};
use paramcheck_rcheck_engine::Trace;
use paramcheck_rcheck_model::model::{Spec, System};
use paramcheck_rcheck_model::semantics::initial::is_initial;
use paramcheck_rcheck_model::semantics::property::value;
use paramcheck_rcheck_model::semantics::step::{
    Halt, MAX_FEW_VALUES, State, Step, step_by, steps, steps_within,
};
use paramcheck_temporal::system::{End as FoundEnd, Run as FoundRun};

use super::Violation;

/// The maximum number of steps added to complete a bad prefix.
const MAX_CONTINUED: usize = 1_000;

/// A run of the reference semantics.
pub type Run = paramcheck_interface::Run<State, Step>;

/// The initial state of a run, and the state after each step.
pub(super) fn states(run: &Run) -> impl Iterator<Item = &State> {
    std::iter::once(&run.initial).chain(run.steps.iter().map(|step| &step.target))
}

pub(super) fn last_state(run: &Run) -> &State {
    run.steps.last().map_or(&run.initial, |step| &step.target)
}

/// Replays a run of the engine.
///
/// # Errors
/// It is not a run of the reference semantics.
pub(super) fn replayed(system: &System, found: &Trace) -> Result<Violation, Bug> {
    let run = walked(system, found)?;
    if run.end == End::Deadlock && !steps(system, last_state(&run)).is_ok_and(|steps| steps.is_empty()) {
        return Err(Bug::new("the run ends in a state that is not a deadlock"));
    }
    Ok(Violation { run, fault: None })
}

/// Replays a run to a runtime error. Returns `None` if the last state has too many steps to find the error.
///
/// # Errors
/// It is not a run of the reference semantics, or it does not end in a runtime error.
pub(super) fn faulty(system: &System, found: &Trace) -> Result<Option<Violation>, Bug> {
    let run = walked(system, found)?;
    match steps(system, last_state(&run)) {
        Err(Halt::Fault(fault)) => Ok(Some(Violation { run, fault: Some(fault) })),
        Err(Halt::TooMany) => Ok(None),
        Ok(_) => Err(Bug::new("the run does not end in a runtime error in the reference semantics")),
    }
}

fn walked(system: &System, found: &Trace) -> Result<Run, Bug> {
    let mut states: Vec<&State> = found.positions.iter().map(|(state, _)| state).collect();
    let initial = states.first().filter(|first| is_initial(system, first)).copied().cloned();
    let initial = initial.ok_or_else(|| Bug::new("the run does not begin in an initial state"))?;
    let end = match found.end {
        FoundEnd::Loop(from) => {
            states.extend(states.get(from).copied());
            End::Loop { from }
        }
        FoundEnd::Stops => End::Deadlock,
        FoundEnd::Open => End::Open,
    };
    let mut run = Run { initial, steps: Vec::new(), end };
    for (at, (_, executed)) in found.positions.iter().enumerate() {
        let Some(executed) = executed else { continue };
        let step = step_by(system, last_state(&run), executed).ok().flatten();
        let step = step.filter(|step| Some(&step.target) == states.get(at + 1).copied());
        run.steps.push(
            step.ok_or_else(|| {
                Bug::new(format!("step {} is not a step of the reference semantics", at + 1))
            })?,
        );
    }
    Ok(run)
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
