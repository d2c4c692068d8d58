//! Verdicts by the reference semantics alone, for a system that has no translation and for tests.

use paramcheck_base::index::Idx;
use paramcheck_driver::recheck::{Decision, Observable, Space};
use paramcheck_driver::record;
use paramcheck_interface::{Failure, Model, PropertyId, Reason, Trace, Unknown};
use paramcheck_reference::Incomplete;

use crate::{Finding, Limits, Proof, Size, Status};

/// The name of the engine that runs [`search`]. The command line does not offer it.
pub const ENGINE: &str = "reference";

/// Decides properties of `model` on all runs of its semantics, whatever their length.
///
/// # Errors
/// A counterexample cannot be recorded within the budget.
pub fn search<S: Observable>(
    semantics: &mut S,
    model: &dyn Model,
    properties: &[PropertyId],
    limits: &Limits<'_>,
) -> Result<Vec<Finding<Trace>>, Failure> {
    let space = Space::explore(semantics, limits.max_states, limits.budget);
    // A counterexample among the states so far must not be lost to a limit.
    let grace = &limits.budget.for_evidence();
    let budget = if limits.budget.check().is_ok() { limits.budget } else { grace };

    let decide = |id: &PropertyId| {
        let property = &model.properties()[id.index()];
        let status = match space.decide(semantics, *id, budget) {
            Ok(Decision::Holds) => Status::Proved(Proof::Explored),
            Ok(Decision::Violated(run)) => Status::Violated(record(semantics, &run, Some(property), grace)?),
            Ok(Decision::Fault) => Status::Unknown(Unknown::runtime_error()),
            Err(reason) => Status::Unknown(unknown(reason)),
        };
        Ok(Finding { states: space.states(), ..Finding::new(Ok(status)) })
    };
    properties.iter().map(decide).collect()
}

/// Counts the states.
pub fn count<S: Observable>(semantics: &mut S, limits: &Limits<'_>) -> Size {
    let space = Space::explore(semantics, limits.max_states, limits.budget);
    Size {
        states: space.states() as u64,
        transitions: space.transitions() as u64,
        deadlocks: Some(space.deadlocks() as u64),
        incomplete: space.incomplete.map(unknown),
        details: Vec::new(),
    }
}

/// The result of a search that did not cover the state space.
pub fn unknown(reason: Incomplete) -> Unknown {
    match reason {
        Incomplete::Stopped(stop) => stop.into(),
        Incomplete::States(limit) => Unknown::state_limit(limit),
        Incomplete::Agents | Incomplete::Formula => Unknown::new(Reason::Unsupported, reason.to_string()),
    }
}
