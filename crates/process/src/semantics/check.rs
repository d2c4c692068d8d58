//! Whether the checks of a system hold: `always`, `eventually`, `ltl`, `deadlock`, under a scheduler.
//!
//! [`decide`] answers a check from the labeled transition system that `explore` built, with the textbook
//! algorithms of the crate `reference`; `docs/reference/processes.md`
//! defines the answers. A violation comes as a run: steps from the initial state, for infinite runs with the
//! step that the loop goes back to; [`replay`](fn@replay) executes it again by the rules and looks whether it
//! violates the check. Where not all states are known, a violation in the known part counts, and otherwise
//! nothing is known.

use super::explore::Space;
use super::lts::Lts;
use super::network::Incomplete;
use crate::model::Goal;
use paramcheck_text::limits::{Budget, Stop};

mod atoms;
mod execution;
mod replay;
mod retrace;
mod runs;
mod trace;

#[cfg(test)]
mod tests;

pub use atoms::{Atoms, holds};
pub use execution::{Execution, ExecutionStep, RunEnd};
pub use paramcheck_reference::Schedule;
pub use replay::{Evidence, Mismatch, replay};
pub use retrace::retrace;
pub use trace::{Run, RunStep};

use runs::Runs;

/// The answer to a check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome<R = Run> {
    /// It holds in every run that counts.
    Holds,
    /// This run violates it.
    Violated(R),
    /// Not all states are known, and those that are do not violate it.
    Unknown(Incomplete),
}

/// Answers a check.
///
/// # Errors
/// The budget ended before all known states were looked at.
pub fn decide(space: &Space, goal: &Goal, schedule: Schedule, budget: &Budget) -> Result<Outcome, Stop> {
    Ok(match find(&space.lts, goal, schedule, budget)? {
        Finding::Holds => Outcome::Holds,
        Finding::Unknown(incomplete) => Outcome::Unknown(incomplete),
        Finding::Violated(path) => Outcome::Violated(Run {
            states: path.states.iter().map(|state| space.state(*state).to_vec()).collect(),
            steps: path.steps,
            loop_start: path.loop_start,
        }),
    })
}

/// The result of a check, in states of a labeled transition system.
pub type Finding = Outcome<Path>;

/// A run through a labeled transition system, from its initial state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Path {
    /// The states; one more than steps.
    pub(crate) states: Vec<u32>,
    /// The steps.
    pub steps: Vec<RunStep>,
    /// For an infinite run, the number of steps before the loop: all others repeat forever.
    pub loop_start: Option<usize>,
}

/// Answers a check about any labeled transition system that has the labels and agents of the system.
///
/// # Errors
/// The budget ended before all known states were looked at.
pub fn find(lts: &Lts, goal: &Goal, schedule: Schedule, budget: &Budget) -> Result<Finding, Stop> {
    if lts.states() == 0 {
        // Not even the first state is known; there is a reason.
        return Ok(lts.incomplete.map_or(Finding::Holds, Finding::Unknown));
    }
    let runs = Runs { lts, schedule, budget };
    let found = match goal {
        Goal::NoDeadlock => Ok(runs.deadlock()?),
        Goal::Always(formula) => Ok(runs.always(formula)?),
        Goal::Eventually(formula) => runs.ltl(&formula.clone().finally()),
        Goal::Ltl(formula) => runs.ltl(formula),
    };
    let found = match (found, lts.incomplete) {
        (Err(Incomplete::Stopped(stop)), _) => return Err(stop),
        (Ok(Some(found)), _) => found,
        (_, Some(incomplete)) | (Err(incomplete), None) => return Ok(Finding::Unknown(incomplete)),
        (Ok(None), None) => return Ok(Finding::Holds),
    };
    let mut path = Path { states: vec![0], steps: Vec::new(), loop_start: found.loop_start };
    for transition in found.transitions {
        path.steps
            .push(RunStep { label: transition.label, agents: lts.agent_sets[transition.agents].clone() });
        path.states.push(transition.target);
    }
    Ok(Finding::Violated(path))
}
