//! Lookup tables for expressions over a few small cells.
//!
//! Links, guards and formulas are evaluated very often, and usually depend on only a few cells with few
//! values. Such an expression is precomputed for each combination of values. Values outside the table, which
//! can occur inside a block, fall back to ordinary evaluation.

use paramcheck_base::index::Idx;
use paramcheck_explicit::pack::FieldId;

use super::code::{Cells, Code};
use super::values::Values;
use super::word::UNDEFINED;
use crate::syntax::number::Width;

/// The maximum number of words in one table.
const MAX_WORDS: u64 = 1 << 12;
/// The maximum total number of words in all tables.
const MAX_ALL: u64 = 1 << 22;
/// The maximum number of parts that are evaluated for all tables together.
const MAX_EVALUATED: u64 = 1 << 26;
/// The minimum size of an expression for which a table is faster than evaluation.
const MIN_TABULATED_SIZE: usize = 4;

/// The words of an expression, for each combination of values of some cells.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Table {
    cells: Box<[TableCell]>,
    words: Box<[i64]>,
}

/// A dimension of a table: a cell, its least value, its number of values, and whether undefined follows them.
#[derive(Clone, Debug, PartialEq, Eq)]
struct TableCell {
    cell: FieldId,
    low: i64,
    size: u64,
    is_undefined: bool,
}

impl Table {
    /// The word, if the table has it.
    #[inline]
    pub(crate) fn word<C: Cells + ?Sized>(&self, cells: &C) -> Option<i64> {
        let mut at = 0;
        for place in &self.cells {
            let word = cells.cell(place.cell);
            // A word below `low` wraps around to an offset that is out of range.
            let mut offset = word.wrapping_sub(place.low) as u64;
            if offset >= place.size {
                if word != UNDEFINED || !place.is_undefined {
                    return None;
                }
                offset = place.size;
            }
            at = at * (place.size + u64::from(place.is_undefined)) + offset;
        }
        self.words.get(at as usize).copied()
    }
}

/// Makes tables for cells with these values.
pub(crate) struct Tabulator<'a> {
    values: &'a [Values],
    width: Width,
    cells: Vec<i64>,
    left: u64,
    work_left: u64,
}

impl<'a> Tabulator<'a> {
    pub(crate) fn new(values: &'a [Values], width: Width) -> Self {
        let cells = vec![UNDEFINED; values.len()];
        Tabulator { values, width, cells, left: MAX_ALL, work_left: MAX_EVALUATED }
    }

    /// Replaces subexpressions by tables where that pays off.
    pub(crate) fn tabulated(&mut self, mut code: Code) -> Code {
        if size(&code) < MIN_TABULATED_SIZE {
            return code;
        }
        let mut cells = Vec::new();
        if gather(&code, &mut cells)
            && let Some(table) = self.table(&cells, &code)
        {
            return Code::Table(Box::new(table), Box::new(code));
        }
        for part in code.parts_mut() {
            let original = std::mem::replace(part, Code::Word(UNDEFINED));
            *part = self.tabulated(original);
        }
        code
    }

    fn table(&mut self, cells: &[FieldId], code: &Code) -> Option<Table> {
        let mut places = Vec::new();
        let mut count: u64 = 1;
        for cell in cells {
            let values = &self.values[cell.index()];
            let (low, high) = values.bounds().unwrap_or((0, 0));
            let size = high.abs_diff(low).checked_add(1)?;
            // Undefined takes the position after all numbers.
            let places_of = size.checked_add(u64::from(values.is_undefined))?;
            count = count.checked_mul(places_of).filter(|count| *count <= MAX_WORDS)?;
            let is_undefined = values.is_undefined;
            places.push(TableCell { cell: *cell, low, size, is_undefined });
        }
        let work = count * size(code) as u64;
        (self.left, self.work_left) = (self.left.checked_sub(count)?, self.work_left.checked_sub(work)?);
        let mut words = Vec::new();
        for number in 0..count {
            let mut rest = number;
            // The last cell varies fastest, as in the lookup.
            for place in places.iter().rev() {
                let all = place.size + u64::from(place.is_undefined);
                let at = rest % all;
                rest /= all;
                let is_undefined = at == place.size;
                self.cells[place.cell.index()] =
                    if is_undefined { UNDEFINED } else { place.low.wrapping_add_unsigned(at) };
            }
            words.push(code.in_store(self.cells.as_slice(), self.width));
        }
        Some(Table { cells: places.into(), words: words.into() })
    }
}

/// Returns the number of parts of an expression.
pub(crate) fn size(code: &Code) -> usize {
    1 + code.parts().iter().map(size).sum::<usize>()
}

/// The cells that an expression depends on, if it depends on nothing else.
fn gather(code: &Code, cells: &mut Vec<FieldId>) -> bool {
    match code {
        Code::Cell(cell) => {
            if !cells.contains(cell) {
                cells.push(*cell);
            }
            // More cells would make the table too large, unless they are constant.
            cells.len() <= 16
        }
        _ => code.is_pure() && code.parts().iter().all(|part| gather(part, cells)),
    }
}
