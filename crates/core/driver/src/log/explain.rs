//! Words the reason why a state has no step that matches an entry of a log.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_interface::{Change, Halt, Semantics, Variable, Wanted};

/// The maximum number of enabled steps that are examined for a list of alternatives, and that are named in it.
const MAX_EXAMINED: u64 = 1_000;
const MAX_NAMED: usize = 4;

/// Describes the first of the `given` values that a state does not have, as in `` `x` is 3, not 4 ``.
pub(super) fn first_difference<S: Semantics>(
    semantics: &S,
    variables: &[Variable],
    state: &S::State,
    given: &[Change],
) -> Option<String> {
    if given.is_empty() {
        return None;
    }
    let values = semantics.values(state);
    let Change { variable, value } =
        given.iter().find(|given| !given.value.denotes(&values[given.variable]))?;
    Some(format!(
        "`{}` is `{}` in the model, but `{value}` in the log",
        variables[*variable], values[*variable]
    ))
}

/// Returns the reason as a phrase.
pub(super) fn why_stuck<S: Semantics>(
    semantics: &mut S,
    variables: &[Variable],
    state: &S::State,
    wanted: Wanted<'_>,
) -> Result<String, Halt> {
    match reason(semantics, variables, state, wanted) {
        Err(halt @ Halt::Fault(_)) => Ok(format!("the model has a {halt}")),
        Err(Halt::Stopped(Stop::Work)) => Ok("the steps are too many to list".to_owned()),
        other => other,
    }
}

fn reason<S: Semantics>(
    semantics: &mut S,
    variables: &[Variable],
    state: &S::State,
    wanted: Wanted<'_>,
) -> Result<String, Halt> {
    for step in semantics.candidates(state, wanted)?.steps {
        if wanted.admits(&semantics.call(state, &step)) {
            let target = semantics.apply(state, &step)?;
            if let Some(difference) = first_difference(semantics, variables, &target, wanted.values) {
                return Ok(format!("after the step, {difference}"));
            }
        }
    }
    if let Some(obstacle) = semantics.obstacle(state, wanted)? {
        return Ok(obstacle);
    }

    let steps = semantics.enabled(state, 0..MAX_EXAMINED)?.steps;
    let mut calls = steps.iter().map(|step| semantics.call(state, step)).collect_vec();
    if calls.is_empty() {
        return Ok("no step is enabled".to_owned());
    }
    calls.sort_by_key(|call| Some(call.action.as_str()) != wanted.action);
    let texts = calls.iter().map(|call| format!("`{call}`")).unique().collect_vec();
    let more = if texts.len() > MAX_NAMED { ", …" } else { "" };
    Ok(format!("it is not among the enabled steps: {}{more}", texts.iter().take(MAX_NAMED).join(", ")))
}
