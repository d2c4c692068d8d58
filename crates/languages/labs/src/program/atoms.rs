//! The atoms of a property: its conditions on a store, compiled and tabulated.

use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_explicit::pack::{FieldId, Layout};
use paramcheck_temporal::formula::Atom;
use paramcheck_temporal::letter::set;

use super::Unsupported;
use super::code::{Cells, Code};
use super::compile::Compiler;
use super::machine::Machine;
use super::tabulate::{Tabulator, size};
use super::values::Values;
use super::word::{fault, is_true};
use crate::syntax::model::Property;
use crate::syntax::number::{Fault, Width};

/// The condition of a property that has only one.
pub(crate) const CONDITION: Atom = Atom(0);

/// The conditions of a scope, in the order in which they are evaluated.
pub(crate) const OPENS: Atom = Atom(0);
pub(crate) const CLOSES: Atom = Atom(1);
pub(crate) const HOLDS: Atom = Atom(2);
/// The first condition of `precedes`.
pub(crate) const FIRST: Atom = Atom(3);

/// Conditions, numbered as atoms.
#[derive(Clone, Debug, Default)]
pub(crate) struct Atoms {
    pub(crate) codes: Arc<[Code]>,
    width: Width,
}

impl Atoms {
    /// Compiles the conditions of `property` for cells with these `values`.
    pub(crate) fn new(
        machine: &Machine<'_>,
        values: &[Values],
        property: &Property,
        budget: &Budget,
    ) -> Result<Atoms, Unsupported> {
        let conditions = property.atoms();
        let width = machine.width();
        let mut compiler = Compiler::new(machine.system, width).within(budget);
        let codes = conditions.into_iter().map(|(condition, bound)| compiler.bound_formula(condition, bound));
        let codes: Vec<Code> = codes.collect();
        compiler.check(Unsupported::Formula)?;
        let mut tabulator = Tabulator::new(values, width);
        Ok(Atoms { codes: codes.into_iter().map(|code| tabulator.tabulated(code)).collect(), width })
    }

    /// The number of operators and operands of all conditions.
    pub(crate) fn size(&self) -> usize {
        self.codes.iter().map(size).sum()
    }

    /// Adds the atoms that hold to `letter`. An undefined condition does not hold.
    ///
    /// # Errors
    /// A condition causes a runtime error.
    #[inline]
    pub(crate) fn evaluate<C: Cells + ?Sized>(&self, cells: &C, letter: &mut [u64]) -> Result<(), Fault> {
        for (atom, code) in (0..).map(Atom).zip(self.codes.iter()) {
            let word = code.in_store(cells, self.width);
            if is_true(word) {
                set(letter, atom);
            } else if let Some(fault) = fault(word) {
                return Err(fault);
            }
        }
        Ok(())
    }
}

/// The cells of a packed state.
pub(crate) struct PackedCells<'a> {
    pub(crate) layout: &'a Layout,
    pub(crate) words: &'a [u64],
}

impl Cells for PackedCells<'_> {
    #[inline]
    fn cell(&self, at: FieldId) -> i64 {
        self.layout.value(self.words, at)
    }
}
