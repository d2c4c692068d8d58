//! Replays a run with the transition rules and confirms that it violates a property.
//!
//! The replay shares only the interpreter with the search that found the run. It evaluates formulas, fairness
//! and turns directly on the run, by their definitions.

use std::collections::BTreeSet;

use paramcheck_base::limits::Stop;
use paramcheck_reference::{Schedule, starved};
use paramcheck_temporal::system::{self, End};

use super::atoms::{Atoms, holds};
use super::trace::Run;
use crate::model::{Formula, Goal, LabelId};
use crate::semantics::behavior::BehaviorId;
use crate::semantics::explore::after;
use crate::semantics::network::{Interpreter, Step};

/// The reason why a run was not confirmed as a counterexample.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Mismatch {
    /// The run is not a valid counterexample, for the given reason.
    Invalid(&'static str),
    /// The budget is exhausted.
    Stopped(Stop),
}

impl From<Stop> for Mismatch {
    fn from(stop: Stop) -> Self {
        Mismatch::Stopped(stop)
    }
}

impl std::fmt::Display for Mismatch {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Mismatch::Invalid(what) => write!(f, "the counterexample does not replay: {what}"),
            Mismatch::Stopped(stop) => stop.fmt(f),
        }
    }
}

/// The details of a counterexample that the replay computes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Evidence {
    /// The steps, as computed by the interpreter.
    pub steps: Vec<Step>,
    /// Under round-robin, the agent that has the turn before each step and at the end, after all disabled
    /// agents have passed. An entry is `None` if no agent is enabled. Empty under other schedules.
    pub(crate) turns: Vec<Option<u32>>,
}

/// Replays `run` and confirms that it violates `goal` under `schedule`.
///
/// # Errors
/// The run is not a counterexample, or the budget is exhausted.
pub fn replay(
    interpreter: &mut Interpreter<'_>,
    goal: &Goal,
    schedule: Schedule,
    run: &Run,
) -> Result<Evidence, Mismatch> {
    let reject = |what| Err(Mismatch::Invalid(what));
    let mut state = interpreter.initial();
    if run.states.first() != Some(&state) || run.states.len() != run.steps.len() + 1 {
        return reject("it does not start in the initial state");
    }
    let mut taken = Evidence::default();
    // The enabled steps at each position.
    let mut possible = vec![interpreter.steps(&state)?];
    // The agent that has the turn at each position.
    let mut turns = vec![0];
    for (position, (step, next)) in run.steps.iter().zip(&run.states[1..]).enumerate() {
        let steps = &possible[position];
        let Some(found) = steps.iter().find(|found| step.is(found) && after(&state, found) == *next) else {
            return reject("a step is not enabled");
        };
        if schedule == Schedule::RoundRobin {
            match acting_agent(steps, turns[position], interpreter.agents()) {
                Some(actor) if step.agents.contains(&actor) => {
                    taken.turns.push(Some(actor));
                    turns.push((actor + 1) % interpreter.agents() as u32);
                }
                _ => return reject("a step is taken out of turn"),
            }
        }
        taken.steps.push(found.clone());
        state.clone_from(next);
        possible.push(interpreter.steps(&state)?);
    }
    let turns = Some(turns).filter(|_| schedule == Schedule::RoundRobin);
    if let Some(turns) = &turns {
        let last = run.steps.len();
        taken.turns.push(acting_agent(&possible[last], turns[last], interpreter.agents()));
    }
    let moments = Moments { interpreter, run, possible: &possible, turns: turns.as_deref() };
    let last = run.steps.len();
    match goal {
        Goal::NoDeadlock | Goal::Always(_) if run.loop_start.is_some() => reject("it is infinite"),
        Goal::NoDeadlock if !possible[last].is_empty() || interpreter.is_terminated(&state) => {
            reject("it does not end in a deadlock")
        }
        Goal::Always(formula) if moments.holds(formula, last) => {
            reject("the formula holds in its last state")
        }
        Goal::NoDeadlock | Goal::Always(_) => Ok(taken),
        Goal::Eventually(formula) if (0..=last).any(|moment| moments.holds(formula, moment)) => {
            reject("the formula holds in one of its states")
        }
        Goal::Eventually(_) => match run.loop_start {
            None if possible[last].is_empty() => Ok(taken),
            None => reject("it is not maximal"),
            Some(start) => check_cycle(schedule, run, &possible, turns.as_deref(), start).map(|()| taken),
        },
        Goal::Ltl(formula) => {
            if let Some(start) = run.loop_start {
                check_cycle(schedule, run, &possible, turns.as_deref(), start)?;
            }
            let atoms = Atoms::new(formula);
            let (length, end) = match run.loop_start {
                Some(start) => (last, End::Loop(start)),
                None if possible[last].is_empty() => (last + 1, End::Stops),
                None => (last + 1, End::Open),
            };
            let letters = |moment: usize| {
                let is_terminated = interpreter.is_terminated(&run.states[moment]);
                let of_state = atoms.state_letter(is_terminated, |labels| moments.can(labels, moment));
                (of_state, run.steps.get(moment).map(|step| atoms.step_letter(step.label)))
            };
            if atoms.is_violated(&system::Run { positions: (0..length).map(letters).collect(), end }) {
                Ok(taken)
            } else {
                reject("it satisfies the formula")
            }
        }
    }
}

/// Checks that the steps from `start` on form a cycle that is fair and returns to the same turn.
fn check_cycle(
    schedule: Schedule,
    run: &Run,
    possible: &[Vec<Step>],
    turns: Option<&[u32]>,
    start: usize,
) -> Result<(), Mismatch> {
    let last = run.steps.len();
    let reject = |what| Err(Mismatch::Invalid(what));
    if start >= last || run.states[start] != run.states[last] {
        return reject("its cycle does not return to its first state");
    }
    if turns.is_some_and(|turns| turns[start] != turns[last]) {
        return reject("its cycle does not return to the same turn");
    }
    let enabled: Vec<BTreeSet<u32>> =
        possible[start..last].iter().map(|steps| enabled_agents(steps)).collect();
    let acting = run.steps[start..].iter().flat_map(|step| &step.agents).copied().collect();
    if starved(schedule.fairness(), &enabled, &acting).is_some() {
        return reject("its cycle is not fair");
    }
    Ok(())
}

/// Returns the first enabled agent, searching cyclically from `turn`.
pub(super) fn acting_agent(steps: &[Step], turn: u32, agents: usize) -> Option<u32> {
    let enabled = enabled_agents(steps);
    let agents = agents as u32;
    (0..agents).map(|wait| (turn + wait) % agents).find(|agent| enabled.contains(agent))
}

fn enabled_agents(steps: &[Step]) -> BTreeSet<u32> {
    steps.iter().flat_map(|step| step.changes.iter().map(|(agent, _)| *agent)).collect()
}

/// The data needed to evaluate atoms at each position of a run.
struct Moments<'a, 'b> {
    interpreter: &'a Interpreter<'b>,
    run: &'a Run,
    possible: &'a [Vec<Step>],
    /// The agent that has the turn at each position, under round-robin.
    turns: Option<&'a [u32]>,
}

impl Moments<'_, '_> {
    /// Returns the label of the step before a position.
    fn last(&self, moment: usize) -> Option<LabelId> {
        moment.checked_sub(1).map(|before| self.run.steps[before].label)
    }

    /// Whether the scheduler allows a step with one of these labels.
    fn can(&self, labels: &[LabelId], moment: usize) -> bool {
        let steps = &self.possible[moment];
        let actor =
            self.turns.and_then(|turns| acting_agent(steps, turns[moment], self.interpreter.agents()));
        let is_allowed =
            |step: &Step| actor.is_none_or(|actor| step.changes.iter().any(|(agent, _)| *agent == actor));
        steps.iter().any(|step| labels.contains(&step.label) && is_allowed(step))
    }

    fn holds(&self, formula: &Formula, moment: usize) -> bool {
        let state: &[BehaviorId] = &self.run.states[moment];
        holds(formula, self.last(moment), self.interpreter.is_terminated(state), &|labels| {
            self.can(labels, moment)
        })
    }
}
