//! Decides `always`, `eventually`, `ltl` and `deadlock` properties under a scheduler.
//!
//! [`decide`] runs the textbook algorithms of the crate `reference` on the labeled transition system that
//! `explore` built. `docs/reference/processes.md` defines when a property holds. A counterexample is a run
//! from the initial state, either finite or a lasso. [`replay`](fn@replay) executes the run again with the
//! transition rules and confirms that it violates the property.
//!
//! If the state space was only partly explored, a counterexample in the explored part is still valid. Without
//! one, the result is unknown.

use paramcheck_base::limits::{Budget, Stop};

use super::explore::Space;
use super::lts::Lts;
use super::network::Incomplete;
use crate::model::Goal;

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
use runs::Runs;
pub use trace::{Run, RunStep};

/// The result of checking a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome<R = Run> {
    /// The property holds in every run that the scheduler allows.
    Holds,
    /// The property is violated by this run.
    Violated(R),
    /// The state space is incomplete, and the explored part contains no counterexample.
    Unknown(Incomplete),
}

/// Decides a property on an explored state space.
///
/// # Errors
/// The budget is exhausted before all explored states have been examined.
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

/// An outcome whose counterexample consists of the state numbers of a labeled transition system.
pub type Finding = Outcome<Path>;

/// A run of a labeled transition system, from its initial state.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Path {
    /// The states. There is one more state than there are steps.
    pub(crate) states: Vec<u32>,
    /// The steps.
    pub steps: Vec<RunStep>,
    /// For a lasso, the length of the prefix in steps. The remaining steps repeat forever.
    pub loop_start: Option<usize>,
}

/// Decides a property on any labeled transition system that has the same labels and agents as the system.
///
/// # Errors
/// The budget is exhausted before all explored states have been examined.
pub fn find(lts: &Lts, goal: &Goal, schedule: Schedule, budget: &Budget) -> Result<Finding, Stop> {
    if lts.states() == 0 {
        // Exploration stopped before the initial state, and `incomplete` gives the reason.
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
