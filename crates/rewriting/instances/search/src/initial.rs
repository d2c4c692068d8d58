//! Finds an initial state of an instance, or a runtime error in `init`, without enumerating the initial values.

use std::ops::RangeInclusive;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::command::{Command, Effect, Values};
use paramcheck_program::expression::logic::{all, any, not};
use paramcheck_program::expression::terms::is;
use paramcheck_program::expression::{Expression, Reference, VariableId};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, State};
use paramcheck_rewriting_protocol::model::NONE;
use paramcheck_rewriting_protocol::semantics::{Halt, Interpreter, UNIT};
use paramcheck_rewriting_successors::ground;

/// The initial valuations that no `init` condition rejects, including those with a runtime error.
struct Valuations {
    ranges: Vec<RangeInclusive<i64>>,
    guard: Expression,
}

impl Valuations {
    /// Returns `None` if some choice of the initial `command` has no value.
    fn of(instance: &Instance<'_>, command: &Command) -> Option<Self> {
        // The choices are numbered after the slots, which the command does not read.
        let mut ranges = vec![0..=0; instance.slots.len()];
        let mut conjuncts = command.guard.clone();
        for choice in &command.choices {
            let id = VariableId::new(ranges.len());
            ranges.push(match &choice.values {
                Values::Range(low, high) => *low..=*high,
                Values::Sort { is_optional, .. } => -i64::from(*is_optional)..=command.choices.len() as i64,
                Values::Among(_) => unreachable!("grounding builds no such choice"),
                Values::Listed(values) => {
                    conjuncts.push(any(values.iter().map(|value| is(id, *value))));
                    *values.iter().min()?..=*values.iter().max()?
                }
            });
        }
        Some(Valuations { ranges, guard: all(conjuncts) })
    }
}

/// Whether an `init` condition has a runtime error for some initial values.
///
/// # Errors
/// The instance is too large, or the search is inconclusive within the budget.
pub fn has_initial_fault(instance: &Instance<'_>, budget: &Budget) -> Result<bool, NotBuilt> {
    let command = ground::initial(instance, budget)?;
    if command.fault == Expression::Constant(0) {
        return Ok(false);
    }

    let Some(Valuations { ranges, guard }) = Valuations::of(instance, &command) else { return Ok(false) };
    Ok(paramcheck_symbolic::solve(&ranges, all([guard, command.fault]), budget)?.is_some())
}

/// Returns an initial state, or `None` if the instance has none.
///
/// # Errors
/// The instance is too large, or the search is inconclusive within the budget.
pub fn initial_state(instance: &Instance<'_>, budget: &Budget) -> Result<Option<State>, NotBuilt> {
    // Of imported numbers, only those near the constants are tried, so a failure is inconclusive.
    let is_exact = !instance.protocol.numbers.are_approximated();
    if !is_exact || instance.is_interned() {
        return match Interpreter::new(instance, budget).with_numbers().first_initial_state() {
            Ok(state) if state.is_some() || is_exact => Ok(state),
            Err(Halt::Stopped(stop)) => Err(stop.into()),
            Ok(_) | Err(_) => Err(Stop::Work.into()),
        };
    }

    let command = ground::initial(instance, budget)?;
    let Some(Valuations { ranges, guard }) = Valuations::of(instance, &command) else { return Ok(None) };
    let has_fault = command.fault != Expression::Constant(0);
    let Some(solution) =
        paramcheck_symbolic::solve(&ranges, all([guard.clone(), not(command.fault)]), budget)?
    else {
        // A runtime error in `init` does not show that the instance has no initial state.
        let is_inconclusive = has_fault && paramcheck_symbolic::solve(&ranges, guard, budget)?.is_some();
        return if is_inconclusive { Err(Stop::Work.into()) } else { Ok(None) };
    };

    let mut state = State::new();
    for effect in &command.effects {
        let (slot, value) = match effect {
            Effect::Set(slot, Expression::Constant(value)) => (*slot, *value),
            Effect::Set(slot, Expression::Atom(Reference::Variable(id))) => (*slot, solution[id.index()]),
            _ => unreachable!("an initial value is a constant or a choice"),
        };
        let slot = Idx::new(slot.index());
        let is_rank = instance.slot_type(slot).sort().is_some() && value != NONE;
        assert_eq!(state.push(if is_rank { (value + 1) * UNIT } else { value }), slot);
    }
    Ok(Some(state))
}
