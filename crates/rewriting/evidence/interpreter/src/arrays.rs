//! Whole arrays and their rows, which can be copied and compared.

use paramcheck_rewriting_syntax::ast::data::{Expression, Kind};

use crate::expression::{Scope, deferred_fault};
use crate::state::{Place, Variable, Write};
use crate::step::store;
use crate::value::{MARGIN, Type, Value, tuples};
use crate::{Halt, Outcome, undefined};

/// The elements of an array whose first indices are given. Without any, it is the whole array.
pub(crate) struct Row<'a> {
    array: Variable<'a>,
    given: Vec<Value<'a>>,
    /// The types of the other indices.
    missing: Vec<Type<'a>>,
}

impl<'a> Scope<'a, '_> {
    /// Returns the row that an expression names, if it names one.
    pub(crate) fn row(&mut self, expression: &'a Expression) -> Outcome<Option<Row<'a>>> {
        let (base, given) = match &expression.kind {
            Kind::Parenthesized(inner) => return self.row(inner),
            Kind::Index(base, indices) => (&**base, &indices[..]),
            _ => (expression, &[][..]),
        };

        let Some(array) = self.array(base, given.len())? else { return Ok(None) };
        let missing = self.interpreter.arrays[&array][given.len()..].to_vec();
        Ok(Some(Row { array, given: self.values(given)?, missing }))
    }

    /// Returns the row that is assigned to `first`, or compared with it.
    fn second_row(&mut self, first: &Row<'a>, expression: &'a Expression) -> Outcome<Row<'a>> {
        self.row(expression)?.ok_or_else(|| undefined("value of the array", first.array.name))
    }

    fn element(&self, row: &Row<'a>, indices: &[Value<'a>]) -> Outcome<Place<'a>> {
        self.interpreter.place(row.array, &[&row.given[..], indices].concat())
    }

    /// Appends the writes that copy the row `source`. Beyond the bounds, the two rows may already agree.
    pub(crate) fn copy(
        &mut self,
        target: &Row<'a>,
        source: &'a Expression,
        writes: &mut Vec<Write<'a>>,
    ) -> Outcome<()> {
        let interpreter = self.interpreter;
        let source = self.second_row(target, source)?;

        for indices in tuples(&target.missing, interpreter.architecture.universe(MARGIN), &[])? {
            let place = self.element(target, &indices)?;
            let value = self.current(&self.element(&source, &indices)?)?;
            let fits = target
                .missing
                .iter()
                .zip(&indices)
                .all(|(ty, index)| interpreter.architecture.fits(ty, index));
            if fits || value != *interpreter.read(&place, self.state) {
                store(place, value, writes)?;
            }
        }
        self.progress.copied.borrow_mut().push(target.array);
        Ok(())
    }

    /// Evaluates `left == right`, for two values or two rows.
    pub(crate) fn are_equal(&mut self, left: &'a Expression, right: &'a Expression) -> Outcome<bool> {
        let Some(row) = self.row(left).transpose() else {
            return Ok(self.value(left)? == self.value(right)?);
        };
        match row.and_then(|row| self.equals_row(&row, right)) {
            // A row without elements is not evaluated.
            Err(Halt::Fault) if self.interpreter.has_empty_type() => Err(deferred_fault()),
            outcome => outcome,
        }
    }

    fn equals_row(&mut self, left: &Row<'a>, right: &'a Expression) -> Outcome<bool> {
        let right = self.second_row(left, right)?;
        let mut are_equal = true;
        for indices in tuples(&left.missing, self.interpreter.architecture.universe(self.margin), &[])? {
            let first = self.current(&self.element(left, &indices)?)?;
            are_equal &= first == self.current(&self.element(&right, &indices)?)?;
        }
        Ok(are_equal)
    }
}
