//! A question about a system of one size, decided by the rules of its language as they are written: no packed states
//! and no reductions. These are slow, so a cell may only say why there is no answer.

use paramcheck_labs::model::{Modality, Property, System as LabsSystem};
use paramcheck_labs::semantics::explore::{NoSpace, holds_in};
use paramcheck_labs::semantics::step::Rules;
use paramcheck_labs::semantics::store::Store;
use paramcheck_labs::semantics::{check as labs_check, explore as labs_explore};
use paramcheck_process::model::{Check, System as ProcessSystem};
use paramcheck_process::semantics::check::{Mismatch, Schedule};
use paramcheck_rcheck::model::{Spec, System as RcheckSystem};
use paramcheck_rcheck::semantics::check::{Answer, Fairness, check_within};
use paramcheck_rcheck::semantics::explore::{Incomplete, Space, explore};
use paramcheck_text::limits::Budget;
use paramcheck_verdict::process::{Outcome, Process, ProcessChecks, Subject};

use super::CrosscheckCell as Cell;
use crate::page::{Refusal, Verdict};
use crate::report::text::plural;

/// The plain rules explore no more states.
const MAX_STATES: usize = 20_000;
/// No more parts of a formula of LAbS are evaluated, over all states: that does not look at the budget.
const MAX_PARTS: u64 = 1 << 26;

const TOO_MANY: &str = "too many states or steps for the plain rules";
const FORMULA: &str = "the formula is too large for the plain rules";
const FAULTY: &str = "a run leads to a fault";

fn decided(holds: bool, states: usize) -> Cell {
    Cell::new(if holds { Verdict::Proved } else { Verdict::Violated }, plural(states, "state"))
}

/// A check of a process.
pub(super) fn process(
    name: &str,
    system: &ProcessSystem,
    check: &Check,
    schedule: Schedule,
    budget: &Budget,
) -> Result<Cell, Refusal> {
    let subject = ProcessChecks { name, system, checks: std::slice::from_ref(check) };
    if let Err(why) = subject.agents(budget) {
        return Ok(Cell::new(None, why));
    }
    Ok(match subject.decide_by_rules(&check.goal, schedule, MAX_STATES, budget) {
        Ok(Outcome::Holds) => Cell::new(Verdict::Proved, "holds"),
        Ok(Outcome::Violated(_)) => Cell::new(Verdict::Violated, "violated"),
        Ok(Outcome::Unknown(why)) => Cell::new(None, why),
        Err(Mismatch::Stopped(stop)) => Cell::new(None, stop),
        Err(wrong) => return Err(Refusal::bug(wrong)),
    })
}

/// A property in LAbS.
pub(super) fn labs(system: &LabsSystem, property: &Property, rules: Rules, budget: &Budget) -> Cell {
    let parts = system.size(&property.formula).max(1);
    let max_states = usize::try_from(MAX_PARTS / parts).map_or(MAX_STATES, |most| most.min(MAX_STATES));
    if max_states == 0 {
        return Cell::new(None, FORMULA);
    }
    // What lies behind a goal does not matter, and may be without end.
    let is_goal = matches!(property.modality, Modality::Eventually { .. } | Modality::Fairly);
    let ends =
        |store: &Store| is_goal && holds_in(system, &property.formula, &store.cells, &rules) == Ok(true);
    let space = match labs_explore::explore(system, rules, max_states, budget, ends) {
        Ok(space) if space.fault.is_none() => space,
        Ok(_) | Err(NoSpace::Fault(_) | NoSpace::Foreign) => return Cell::new(None, FAULTY),
        Err(NoSpace::TooMany) => return Cell::new(None, TOO_MANY),
        Err(NoSpace::Stopped(stop)) => return Cell::new(None, stop),
    };
    match labs_check::decide(system, &space, property, &rules) {
        Ok(labs_check::Answer::TooLarge) => Cell::new(None, FORMULA),
        Ok(answer) => decided(answer == labs_check::Answer::Holds, space.states.len()),
        Err(_) => Cell::new(None, "in some state the formula has no value"),
    }
}

/// The states of a system in R-CHECK, for all its questions.
pub(super) fn rcheck_space(system: &RcheckSystem, budget: &Budget) -> Result<Space, Incomplete> {
    explore(system, MAX_STATES, budget)
}

/// A property in R-CHECK; without one, whether there is no fault.
pub(super) fn rcheck(
    system: &RcheckSystem,
    space: &Result<Space, Incomplete>,
    spec: Option<&Spec>,
    budget: &Budget,
) -> Cell {
    let space = match space {
        Ok(space) => space,
        Err(Incomplete::Stopped(stop)) => return Cell::new(None, stop),
        Err(Incomplete::NoValue(..)) => return Cell::new(None, "a condition has no value"),
        Err(_) => return Cell::new(None, TOO_MANY),
    };
    let Some(spec) = spec else { return decided(space.fault.is_none(), space.states.len()) };
    let mut pace = budget.pace();
    match check_within(system, space, spec, Fairness::Unfair, &mut |_| pace().is_ok()) {
        Answer::Holds => decided(true, space.states.len()),
        Answer::Violated(_) => decided(false, space.states.len()),
        Answer::Fault => Cell::new(None, FAULTY),
        Answer::Unknown(why) => Cell::new(None, why),
    }
}
