//! Reads the fields of a variable. Only this module combines the two digits of a large enumeration.
//!
//! Each digit has its own update. If a step can assign several values, the theory therefore also allows the combinations
//! of their digits, which over-approximates.

use std::iter::once;

use itertools::Itertools;
use paramcheck_rewriting_logic::formula::{Atom, Formula, Mask};
use paramcheck_rewriting_logic::theory::FieldId;
use paramcheck_rewriting_protocol::model::Initial;

use super::Translation;
use super::expression::{Cases, Term, only, when};

impl Translation<'_> {
    /// Returns all fields of the variable or array element whose first field is `field`.
    pub(super) fn digits(&self, field: FieldId) -> Vec<FieldId> {
        once(field).chain(self.high_digits.get(&field).copied()).collect()
    }

    /// Returns the value of a variable for each value of `atom`, its first field. There is one such table for each value
    /// of the high digit, with the test for that value.
    fn tables(&self, atom: &Atom) -> Vec<(Formula, Vec<i64>)> {
        let source = &self.sources[&atom.field];
        let Some(&field) = self.high_digits.get(&atom.field) else {
            return vec![(Formula::constant(true), source.values.clone())];
        };

        let high = Atom { field, ..atom.clone() };
        let radix = source.radix();
        let table = |digit| (0..radix).map(|low| source.value(digit * radix + low)).collect();
        (0..source.values.len().div_ceil(radix))
            .map(|digit| (high.within(1 << digit), table(digit)))
            .collect()
    }

    /// Returns the value of the variable whose first field is `atom`.
    pub(super) fn stored(&self, atom: Atom) -> Cases {
        let source = &self.sources[&atom.field];
        if source.last.is_some() {
            let bits = 0..source.values.len();
            when(bits.map(|bit| (atom.within(1 << bit), Some(source.interval(bit).term()))))
        } else if source.values.is_empty() {
            only(Term::Reference(atom))
        } else {
            let tables = self.tables(&atom).into_iter();
            when(tables.map(|(condition, table)| (condition, Some(Term::Table(atom.clone(), table)))))
        }
    }

    /// Returns the formula that the enumeration whose first field is `atom` has a value that satisfies `test`.
    pub(super) fn has_value(&self, atom: &Atom, test: impl Fn(i64) -> bool) -> Formula {
        let tables = self.tables(atom).into_iter();
        Formula::any(
            tables.map(|(condition, table)| Formula::all([condition, self.select(atom, &table, &test)])),
        )
    }

    /// Merges the operands of a disjunction that test the same high digit, as [`Formula::any`] does for the tests of a
    /// single field. Otherwise, the negation of a test for `n` values would have up to `2^n` cases.
    pub(super) fn with_merged_digits(&self, formula: Formula) -> Formula {
        match &formula {
            Formula::Or(parts) if formula.atoms().any(|atom| self.high_digits.contains_key(&atom.field)) => {
                self.union(parts)
            }
            _ => formula,
        }
    }

    /// Returns the formula that the digits of a variable, of which `low` is the first, have this initial value.
    /// It excludes the unused pairs of digits, so that the samples have every initial state of the theory.
    pub(super) fn digits_start_with(&self, low: &Atom, initial: &Initial) -> Formula {
        let is_initial =
            |value| if let Initial::OneOf(values) = initial { values.contains(&value) } else { true };
        let rows = self.tables(low).into_iter().map(|(condition, table)| {
            // An unused pair repeats the last value.
            let bits = table.into_iter().dedup().positions(is_initial);
            match bits.map(|bit| 1 << bit).sum::<Mask>() {
                0 => Formula::constant(false),
                mask => Formula::all([condition, low.within(mask)]),
            }
        });
        Formula::any(rows)
    }
}
