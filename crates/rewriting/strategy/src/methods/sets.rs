//! Traps, mutexes and the other sets of states, by the direct engine.

mod assuming;
mod lemmas;
mod outcome;

use paramcheck_base::limits::Budget;
use paramcheck_interface::Reason;
use paramcheck_rewriting_automata::direct::Search;
use paramcheck_rewriting_automata::strategy::InvariantChoice;

use self::assuming::Assuming;
use crate::explorer::Explorer;
use crate::facts::Draft;
use crate::methods::{Input, SingleMethod, over_inputs};
use crate::table::parts::{SETS_CONE, SETS_CONTROL};
use crate::task::{Obstacle, Target};
use crate::turn::{Attempt, Ending, require};
use crate::views::{Problem, SystemView};
use crate::work::{SETS, metered};
use crate::{EngineChoice, Status};

pub(crate) fn start<'p, 's>(problem: &'p Problem<'s>) -> SingleMethod<'p, 's> {
    let control = Input { part: SETS_CONTROL, method: control(problem) };
    let cone = Input { part: SETS_CONE, method: cone(problem) };
    over_inputs(problem, vec![control, cone])
}

/// Starts the search with all variables that can affect the property. If it fails, it assumes other properties.
fn cone<'p, 's>(problem: &'p Problem<'s>) -> SingleMethod<'p, 's> {
    let mut search = None;
    let mut assuming: Option<Assuming> = None;
    Box::new(move |target, draft, turn| {
        require(problem.tuning.engine == EngineChoice::Direct)?;
        if let Some(assuming) = &mut assuming {
            return assuming.resume(problem, target, draft, turn.budget);
        }

        let view = problem.system(target, turn.budget)?;
        let status = resume(&mut search, view, &problem.tuning.invariants, turn.budget)?;
        if let Status::Unknown(unresolved) = &status {
            draft.note(target.id, Obstacle::Sets(unresolved.clone().into(), view.expansion.cloned()));
            assuming = Assuming::new(problem, target, view, unresolved, turn.budget);
        }
        if let Some(assuming) = &mut assuming {
            search = None;
            return assuming.resume(problem, target, draft, turn.budget);
        }
        conclude(problem, view, target, status, draft, turn.budget)
    })
}

/// Starts the search with only the variables that the property reads. Guards then cost nothing, unless the proof needs
/// them.
fn control<'p, 's>(problem: &'p Problem<'s>) -> SingleMethod<'p, 's> {
    let mut search = None;
    Box::new(move |target, draft, turn| {
        require(problem.tuning.engine == EngineChoice::Direct)?;
        let view = problem.control(target, turn.budget)?;
        let status = resume(&mut search, view, &problem.tuning.invariants, turn.budget)?;
        conclude(problem, view, target, status, draft, turn.budget)
    })
}

/// Continues a search, or begins it.
fn resume<'p, 's>(
    search: &mut Option<Search<'p, 's>>,
    view: &'p SystemView<'s>,
    invariants: &InvariantChoice,
    budget: &Budget,
) -> Result<Status, Ending> {
    let SystemView { decider, error, .. } = view;
    metered(budget, SETS, |budget| {
        let engine = decider.engine(budget)?;
        let search = search.get_or_insert_with(|| Search::new(engine, error, invariants));

        let is_known_safe = |tree: &_| decider.is_known_safe(tree, error, budget);
        let mut explorer = Explorer::new(decider.system, error, 1, budget);
        explorer.is_known_safe = &is_known_safe;

        let outcome = search.advance(&mut explorer, budget);
        Ok(decider.settle(error, outcome, explorer, budget, |certificate| Some(*certificate))?)
    })
}

/// Turns a verdict on a view into the result of a turn.
pub(super) fn conclude(
    problem: &Problem<'_>,
    view: &SystemView<'_>,
    target: Target<'_>,
    status: Status,
    draft: &mut Draft<'_>,
    budget: &Budget,
) -> Attempt {
    match status {
        Status::Proved(proved) => Ok(view.proved(proved)),
        Status::Violated(reached) => view.violated(problem, target, reached, draft, budget),
        Status::Unknown(unresolved)
            if unresolved.why.reason == Reason::WorkLimit && budget.work.left() == 0 =>
        {
            Err(Ending::Paused)
        }
        Status::Unknown(_) => Err(Ending::Exhausted),
    }
}
