//! Initial states: every combination of initial values that the assumptions allow.
//!
//! They are found by backtracking. If a conjunct of the assumptions fails, the last cell that it has read gets its next
//! value, which skips all values of the later cells.

use std::cell::Cell;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::pack::FieldId;
use paramcheck_explicit::system::State;

use crate::program::Unsupported;
use crate::program::code::{Cells, Code};
use crate::program::machine::Machine;
use crate::program::word::{UNDEFINED, fault, is_halt, is_true};
use crate::semantics::initial::{Summand, deciding_prefix};
use crate::syntax::model::Initial;

/// The initial value with this number, as a word.
pub(crate) fn word(values: &Initial, number: u64) -> i64 {
    values.value(number).unwrap_or(UNDEFINED)
}

/// The values that are tried for a cell.
#[derive(Clone, Debug)]
pub(crate) struct Candidates {
    pub(crate) cell: usize,
    pub(crate) values: Initial,
    /// The number of the value that is tried first. The others follow cyclically.
    pub(crate) first: u64,
}

impl Candidates {
    /// All initial values of `cell`, in order.
    pub(crate) fn new(machine: &Machine<'_>, cell: usize) -> Self {
        Candidates { cell, values: machine.system.initial[cell].clone(), first: 0 }
    }
}

/// Fields that record how many leading cells have been read.
struct Watched<'a> {
    fields: &'a [i64],
    prefix: Cell<usize>,
}

impl Cells for Watched<'_> {
    fn cell(&self, at: FieldId) -> i64 {
        self.prefix.set(self.prefix.get().max(at.index() + 1));
        self.fields[at.index()]
    }
}

/// Returns the number of leading cells that make `conjunct` false or undefined, if it is.
fn refuting_prefix(machine: &Machine<'_>, conjunct: &Code, fields: &[i64]) -> Option<usize> {
    let watch = |code: &Code| {
        let watched = Watched { fields, prefix: Cell::new(0) };
        (code.in_store(&watched, machine.width()), watched.prefix.get())
    };
    let fails = |word| !is_true(word) && !is_halt(word);
    let (_, prefix) = Some(watch(conjunct)).filter(|(word, _)| fails(*word))?;
    let Code::Both(operator, operands) = conjunct else { return Some(prefix) };
    let (parts, constant, side) = match &**operands {
        [Code::Count(parts), Code::Word(constant)] => (parts, *constant, 0),
        [Code::Word(constant), Code::Count(parts)] => (parts, *constant, 1),
        _ => return Some(prefix),
    };
    let summands =
        parts.iter().map(watch).map(|(word, prefix)| Summand { prefix, is_counted: is_true(word) });
    let shorter = deciding_prefix(summands.collect(), |count| {
        let mut operands = [constant; 2];
        operands[side] = count;
        !fails(watch(&Code::Both(*operator, Box::new(operands.map(Code::Word)))).0)
    });
    shorter.or(Some(prefix))
}

/// Returns the conjuncts of some formulas.
pub(crate) fn conjuncts(codes: &[Code]) -> Vec<&Code> {
    let split = |code| match code {
        &Code::And(_) | &Code::Forall(_) => conjuncts(Code::parts(code)),
        _ => vec![code],
    };
    codes.iter().flat_map(split).collect()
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
    let cells: Vec<_> = (0..machine.system.initial.len())
        .filter(is_kept)
        .map(|cell| Candidates::new(machine, cell))
        .collect();
    let mut words = Vec::new();
    let is_complete = each(machine, &cells, &machine.assumptions, &mut fields(machine), budget, |fields| {
        words.extend_from_slice(machine.layout.pack_values(fields).ok_or(Unsupported::NoRoom)?.words());
        Ok(words.len() / machine.layout.words() <= max)
    })?;
    Ok((words, !is_complete))
}

/// Calls `each` with every combination of initial values of `cells` that `assumptions` allow, as long as it returns
/// `true`. Returns whether it always did. The cells must be in ascending order, and the last one varies fastest.
pub(crate) fn each(
    machine: &Machine<'_>,
    cells: &[Candidates],
    assumptions: &[Code],
    fields: &mut [i64],
    budget: &Budget,
    mut each: impl FnMut(&[i64]) -> Result<bool, Unsupported>,
) -> Result<bool, Unsupported> {
    let parts = conjuncts(assumptions);
    let mut numbers = vec![0; cells.len()];
    let mut pace = budget.pace();
    loop {
        if machine.is_large {
            budget.check()?
        } else {
            pace()?
        }
        for (Candidates { cell, values, first }, number) in cells.iter().zip(&numbers) {
            fields[*cell] = word(values, (first + number) % values.count());
        }
        let mut relevant = cells.len();
        if !is_allowed(machine, assumptions, fields)? {
            let refuting = parts.iter().filter_map(|part| refuting_prefix(machine, part, fields));
            relevant = refuting
                .min()
                .map_or(relevant, |prefix| cells.partition_point(|candidates| candidates.cell < prefix));
        } else if !each(fields)? {
            return Ok(false);
        }
        let has_next = |position: &usize| numbers[*position] + 1 < cells[*position].values.count();
        let Some(position) = (0..relevant).rfind(has_next) else { return Ok(true) };
        numbers[position] += 1;
        numbers[position + 1..].fill(0);
    }
}
