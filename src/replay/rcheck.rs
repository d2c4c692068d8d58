//! Replay of a run of a system in R-CHECK, by the rules as they are written.
//!
//! In: a run of doubtful origin. [`replay`] checks its initial state, each step with its data and changes, and its
//! end. [`shows`] then checks what is claimed of it. Out: the run by numbers, or the first thing that is wrong.

use thiserror::Error;

use crate::report::rcheck::document::RcheckTrace;
use crate::report::rcheck::offers::OfferReport;
use crate::report::rcheck::{
    Participant, RcheckRun, RcheckStep, RunEnd, Values, schedule_word, state_values,
};
use paramcheck_rcheck::model::{InstanceId, System};
use paramcheck_rcheck::semantics::initial::{Initial, MAX_INITIAL, initial_values};
use paramcheck_rcheck::semantics::prefix::Truth;
use paramcheck_rcheck::semantics::step::{Halt, State, Step, steps};
use paramcheck_rcheck::vocabulary::Rcheck;
use paramcheck_text::reading::excerpt;
use paramcheck_text::source::Span;
use paramcheck_verdict::rcheck::{End, Fairness, Run, RunStep};

/// Where a run leaves the rules, and why.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum NotReplayed {
    /// It does not begin in an initial state.
    #[error("the start: {0}")]
    Initial(String),
    /// The step of this number, from 1, is none.
    #[error("step {0}: {1}")]
    Step(usize, String),
    /// It does not end as it says, or does not show what it claims.
    #[error("the end: {0}")]
    End(String),
}

/// Goes through a run.
///
/// # Errors
/// The first difference from the rules.
pub fn replay(system: &System, claimed: &RcheckRun) -> Result<Run, NotReplayed> {
    let mut last = start(system, &claimed.initial).map_err(NotReplayed::Initial)?;
    let mut taken = Vec::new();
    for (number, claimed) in (1..).zip(&claimed.steps) {
        let Step { message, target } =
            step(system, &last, claimed).map_err(|why| NotReplayed::Step(number, why))?;
        taken.push(RunStep { state: std::mem::replace(&mut last, target), message });
    }
    let end = match (claimed.loop_start, claimed.end) {
        (Some(begin), None) if taken.get(begin).is_some_and(|first| first.state == last) => {
            Ok(End::Loop(begin))
        }
        (Some(_), None) => Err("the loop does not come back to where it begins"),
        (None, Some(RunEnd::Stuck)) if steps(system, &last).is_ok_and(|all| all.is_empty()) => Ok(End::Stops),
        (None, Some(RunEnd::Stuck)) => Err("it is not stuck"),
        (None, Some(RunEnd::Open)) => Ok(End::Open),
        _ => Err("a run has either a loop or an end"),
    };
    Ok(Run { steps: taken, last, end: end.map_err(|why| NotReplayed::End(why.to_owned()))? })
}

fn start(system: &System, claimed: &Values) -> Result<State, String> {
    let locals = |id: InstanceId| {
        let name = &system.instances[id].name;
        let given = claimed.get(name).ok_or_else(|| format!("the run has no instance `{name}`"))?;
        let Initial::Values(all) = initial_values(system, id, usize::MAX, MAX_INITIAL) else {
            return Err(format!("the initial values of `{name}` can't be listed"));
        };
        let is_given = |values: &Vec<i64>| {
            let mut each = system.agent_of(id).locals.iter().zip(values);
            each.all(|(local, value)| given.get(&local.name) == Some(&system.show(local.ty, *value)))
        };
        all.into_iter().find(is_given).ok_or_else(|| format!("`{name}` does not begin with these values"))
    };
    let locals = system.instances.indices().map(locals).collect::<Result<_, _>>()?;
    let state = State { locations: vec![0; system.instances.len()], locals };
    let known = state_values(system, &state);
    match claimed.iter().find(|(name, values)| known.get(*name) != Some(values)) {
        Some((name, _)) => Err(format!("the model has no `{name}` that begins like this")),
        None => Ok(state),
    }
}

fn step(system: &System, state: &State, claimed: &RcheckStep) -> Result<Step, String> {
    let mut possible = steps(system, state).map_err(|halt| halt.to_string())?;
    possible.retain(|step| Participant::new(system, step.message.producer) == claimed.sender);
    let mut nearest = None;
    for step in possible {
        let shown = RcheckStep::new(system, state, &step.message, &step.target);
        if shown == *claimed {
            return Ok(step);
        }
        if nearest.is_none() || shown.receivers == claimed.receivers {
            nearest = Some(shown.line());
        }
    }
    let line = claimed.line();
    Err(match nearest {
        Some(right) if right == line => format!("`{line}` has other commands or changes than the run says"),
        Some(right) => format!("`{line}` is not possible; `{right}` is"),
        None => {
            let offers = OfferReport::all(system, state).unwrap_or_default();
            let mut roles =
                offers.iter().filter(|one| one.initiator == claimed.sender).flat_map(|one| &one.roles);
            let blocks = roles
                .find(|one| one.role == "blocks")
                .map(|one| format!(": {} blocks, {}", one.agent, one.text));
            format!("`{line}` is not possible{}", blocks.unwrap_or_default())
        }
    })
}

/// Checks what `document` claims of its run, which was replayed as `run`; returns that in words.
///
/// # Errors
/// [`NotReplayed::End`]: it is unfair, or does not violate what it names.
pub fn shows(system: &System, document: &RcheckTrace, run: &Run) -> Result<String, NotReplayed> {
    let shown = fair(system, &document.schedule, run).and_then(|()| violation(system, document, run));
    shown.map_err(NotReplayed::End)
}

fn fair(system: &System, schedule: &str, run: &Run) -> Result<(), String> {
    let mut all = [Fairness::None, Fairness::Weak, Fairness::Strong].into_iter();
    let fairness = all.find(|one| schedule_word(*one) == schedule);
    match run.starved(system, fairness.ok_or_else(|| format!("there is no schedule `{schedule}`"))?) {
        Some(id) => Err(format!("the loop is not fair to `{}`", system.instances[id].name)),
        None => Ok(()),
    }
}

fn violation(system: &System, document: &RcheckTrace, run: &Run) -> Result<String, String> {
    let fault = match steps(system, &run.last) {
        Err(Halt::Fault(fault)) => Some((system.instances[fault.instance].name.clone(), fault.message)),
        _ => None,
    };
    // Its line may have moved since.
    if document.fault.clone().is_some_and(|claimed| Some((claimed.agent, claimed.text)) != fault) {
        return Err("the model has no such error there".to_owned());
    }
    match (document.check.as_deref(), fault) {
        (None, _) => Ok("ends as given".to_owned()),
        (Some("deadlock"), _) if run.end == End::Stops => Ok("ends in a deadlock".to_owned()),
        (Some("deadlock"), _) => Err("it does not end in a deadlock".to_owned()),
        (Some("fault"), Some((agent, text))) => {
            Ok(format!("ends in an error of the model: {text}, by {agent}"))
        }
        (Some("fault"), None) => Err("the model has no error there".to_owned()),
        (Some(check), _) => violated(system, check, document.text.as_deref(), run),
    }
}

fn violated(system: &System, check: &str, text: Option<&str>, run: &Run) -> Result<String, String> {
    let spec = system.specs.iter().find(|spec| spec.name() == check);
    let spec = spec.ok_or_else(|| format!("the model has no `{check}`"))?;
    // Older traces have the text with its comments.
    let dense = |text: &str| excerpt(Rcheck::default(), text, Span::new(0, text.len())).replace(' ', "");
    if text.is_some_and(|text| dense(text) != dense(&spec.text)) {
        return Err(format!("{check} is another property in the model: {}", spec.text));
    }
    match run.truth(system, spec)? {
        Truth::False => Ok(format!("violates {check} ({})", spec.text)),
        Truth::Open => Err(format!("it has not violated {check} yet")),
        Truth::True => Err(format!("it satisfies {check}")),
    }
}
