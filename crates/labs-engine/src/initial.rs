//! Initial states: every combination of initial values that the assumptions allow.

use paramcheck_explore::system::State;
use paramcheck_labs::model::Initial;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use crate::Unsupported;
use crate::code::Code;
use crate::machine::Machine;
use crate::word::{UNDEFINED, fault, is_halt, is_true};

/// The initial value with this number, as a word.
pub(crate) fn word(values: &Initial, number: u64) -> i64 {
    values.value(number).unwrap_or(UNDEFINED)
}

/// The fields of the initial state in which every cell has its first value.
pub(crate) fn fields(machine: &Machine<'_>) -> Vec<i64> {
    let mut fields: Vec<i64> = machine.system.initial.iter().map(|values| word(values, 0)).collect();
    fields.resize(machine.layout.field_count(), 0);
    for agent in &machine.agents {
        fields[agent.counter.index()] = agent.initial.word();
    }
    for tuple in &machine.tuples {
        for (rank, copy) in (0..).zip(&tuple.copies) {
            fields[copy.rank.index()] = rank;
        }
    }
    fields
}

/// Whether all assumptions hold. Those after a false one are not evaluated.
///
/// # Errors
/// An assumption causes a runtime error.
pub(crate) fn is_allowed(
    machine: &Machine<'_>,
    assumptions: &[Code],
    fields: &[i64],
) -> Result<bool, Unsupported> {
    match assumptions.iter().map(|code| code.in_store(fields, machine.width())).find(|word| !is_true(*word)) {
        Some(word) if is_halt(word) => Err(fault(word).map_or(Unsupported::Foreign, Unsupported::Assumption)),
        other => Ok(other.is_none()),
    }
}

/// The words of the initial states, which are distinct and ascending, and whether there are more than `max`. If so,
/// some may be missing.
pub(crate) fn states(
    machine: &Machine<'_>,
    max: usize,
    budget: &Budget,
) -> Result<(Vec<u64>, bool), Unsupported> {
    let is_kept = |cell: &usize| machine.kept.as_ref().is_none_or(|kept| kept[*cell]);
    let cells: Vec<usize> = (0..machine.system.initial.len()).filter(is_kept).collect();
    let mut words = Vec::new();
    let is_complete = each(machine, &cells, &machine.assumptions, &mut fields(machine), budget, |fields| {
        words.extend_from_slice(machine.layout.pack_values(fields).ok_or(Unsupported::NoRoom)?.words());
        Ok(words.len() / machine.layout.words() <= max)
    })?;
    Ok((words, !is_complete))
}

/// Calls `each` with every combination of initial values of `cells` that `assumptions` allow, in ascending order, as
/// long as it returns `true`. Returns whether it always did.
pub(crate) fn each(
    machine: &Machine<'_>,
    cells: &[usize],
    assumptions: &[Code],
    fields: &mut [i64],
    budget: &Budget,
    mut each: impl FnMut(&[i64]) -> Result<bool, Unsupported>,
) -> Result<bool, Unsupported> {
    let (initial, mut numbers, mut pace) = (&machine.system.initial, vec![0; cells.len()], budget.pace());
    loop {
        if machine.is_large {
            budget.check()?
        } else {
            pace()?
        }
        for (cell, number) in cells.iter().zip(&numbers) {
            fields[*cell] = word(&initial[*cell], *number);
        }
        if is_allowed(machine, assumptions, fields)? && !each(fields)? {
            return Ok(false);
        }
        let has_next = |position: &usize| numbers[*position] + 1 < initial[cells[*position]].count();
        let Some(position) = (0..cells.len()).rfind(has_next) else { return Ok(true) };
        numbers[position] += 1;
        numbers[position + 1..].fill(0);
    }
}
