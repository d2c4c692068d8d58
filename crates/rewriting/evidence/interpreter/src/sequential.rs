//! The values of variables in the middle of a block, whose statements run in order.

use std::cell::{Cell, RefCell};

use crate::Outcome;
use crate::expression::Scope;
use crate::state::{Effect, Place, Variable, Write};
use crate::value::Value;

/// The part of a block that has run.
#[derive(Default)]
pub(crate) struct Progress<'a> {
    /// The writes that the current statement sees. Those of other iterations of an enclosing loop are not among them.
    pub(crate) writes: RefCell<Vec<Write<'a>>>,
    /// The arrays that have been assigned as a whole. Most of their elements beyond the bounds have no write.
    pub(crate) copied: RefCell<Vec<Variable<'a>>>,
    /// Whether a statement has read a variable or an array element that an earlier one has changed, even in part.
    pub(crate) has_read_assigned: Cell<bool>,
}

impl<'a> Scope<'a, '_> {
    /// Returns the value of `place` after the statements so far.
    pub(crate) fn current(&self, place: &Place<'a>) -> Outcome<Value<'a>> {
        if self.progress.copied.borrow().contains(&self.interpreter.elements[place.element].variable) {
            self.progress.has_read_assigned.set(true);
        }

        let mut element = self.interpreter.element_of(place, self.state).clone();
        for write in self.progress.writes.borrow().iter().filter(|write| write.place.overlaps(place)) {
            self.progress.has_read_assigned.set(true);

            let old = write.place.select(&element).clone();
            let new = match &write.effect {
                Effect::OneOf(values) => values[0].clone(),
                Effect::Insert(members) => Value::Set(&old.members()? | members),
                Effect::Remove(members) => Value::Set(&old.members()? - members),
                // A step that depends on this choice must fail. Any value but the old one reveals it if it does not.
                Effect::Any => {
                    let values =
                        write.place.ty.values(self.interpreter.architecture.universe(0), &[self.state])?;
                    values.into_iter().find(|value| *value != old).unwrap_or(old)
                }
            };
            write.place.store(&mut element, new)?;
        }
        Ok(place.select(&element).clone())
    }
}
