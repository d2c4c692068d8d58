//! Whole arrays and their rows, which can be copied, compared and named.

use paramcheck_rewriting_syntax::ast::data::{Expression, Kind};

use crate::expression::{Binding, Role, Scope, deferred_fault};
use crate::state::{Place, Variable, Write};
use crate::step::store;
use crate::value::{MARGIN, Type, Value, tuples};
use crate::{Halt, Outcome, undefined};

/// The elements of an array whose first indices are given. Without any, it is the whole array.
#[derive(Clone)]
pub(crate) struct Row<'a> {
    array: Variable<'a>,
    given: Vec<Value<'a>>,
    /// The types of the other indices.
    missing: Vec<Type<'a>>,
    /// The [time](crate::sequential::Progress::time) at which the elements are read.
    time: usize,
}

impl<'a> Scope<'a, '_> {
    /// Returns the row that an expression names, if it names one.
    pub(crate) fn row(&mut self, expression: &'a Expression) -> Outcome<Option<Row<'a>>> {
        let (base, given) = match &expression.kind {
            Kind::Parenthesized(inner) => return self.row(inner),
            Kind::Index(base, indices) => (&**base, &indices[..]),
            _ => (expression, &[][..]),
        };

        if let Some(snapshot) = self.snapshot(base) {
            if snapshot.missing.len() <= given.len() {
                return Ok(None);
            }
            let missing = snapshot.missing[given.len()..].to_vec();
            return Ok(Some(Row {
                given: [snapshot.given, self.values(given)?].concat(),
                missing,
                ..snapshot
            }));
        }

        let Some(array) = self.array(base, given.len())? else { return Ok(None) };
        let missing = self.interpreter.arrays[&array][given.len()..].to_vec();
        Ok(Some(Row { array, given: self.values(given)?, missing, time: self.progress.time() }))
    }

    /// Runs `let name = row;`.
    pub(crate) fn bind_snapshot(&mut self, name: &'a str, row: Row<'a>) -> Outcome<()> {
        if !self.interpreter.arrays[&row.array].iter().zip(&row.given).all(|(ty, index)| ty.contains(index)) {
            return Err(Halt::Fault);
        }
        let value = Err(undefined("value of the array", name));
        self.bindings.push(Binding { name, value, role: Role::Snapshot(row) });
        Ok(())
    }

    /// Returns the row that `expression` stands for, if it is the name of a snapshot.
    pub(crate) fn snapshot(&self, expression: &Expression) -> Option<Row<'a>> {
        let binding = self.bindings.iter().rfind(|binding| expression.is_word(binding.name))?;
        if let Role::Snapshot(row) = &binding.role { Some(row.clone()) } else { None }
    }

    /// Returns the element of a row that has these further indices.
    pub(crate) fn read_in(&self, row: &Row<'a>, indices: &[Value<'a>]) -> Outcome<Value<'a>> {
        self.value_at(&self.element(row, indices)?, row.time)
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
            let value = self.read_in(&source, &indices)?;
            let fits = target
                .missing
                .iter()
                .zip(&indices)
                .all(|(ty, index)| interpreter.architecture.fits(ty, index));
            if fits || value != self.current(&place)? {
                store(place, value, writes)?;
            }
        }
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
            let first = self.read_in(left, &indices)?;
            are_equal &= first == self.read_in(&right, &indices)?;
        }
        Ok(are_equal)
    }
}
