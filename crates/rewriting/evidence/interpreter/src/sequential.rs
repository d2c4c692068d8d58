//! The values of variables in the middle of a block, whose statements run in order.

use std::cell::RefCell;

use crate::Outcome;
use crate::expression::Scope;
use crate::state::{Effect, Place, Write};
use crate::value::Value;

/// The part of a block that has run.
#[derive(Default)]
pub(crate) struct Progress<'a> {
    /// The writes that the current statement sees. Those of simultaneous iterations of an enclosing loop are not among them.
    pub(crate) writes: RefCell<Vec<Write<'a>>>,
}

impl Progress<'_> {
    /// Returns the number of writes that the current statement sees.
    pub(crate) fn time(&self) -> usize {
        self.writes.borrow().len()
    }
}

impl<'a> Scope<'a, '_> {
    /// Returns the value of `place` after the statements so far.
    pub(crate) fn current(&self, place: &Place<'a>) -> Outcome<Value<'a>> {
        self.value_at(place, self.progress.time())
    }

    /// Returns the value that `place` had at an earlier [time](Progress::time).
    pub(crate) fn value_at(&self, place: &Place<'a>, time: usize) -> Outcome<Value<'a>> {
        let mut element = self.interpreter.element_of(place, self.state).clone();
        for write in self.progress.writes.borrow()[..time].iter().filter(|write| write.place.overlaps(place))
        {
            let old = write.place.select(&element).clone();
            let new = match &write.effect {
                Effect::OneOf(values) => values[0].clone(),
                Effect::Insert(members) => Value::Set(&old.members()? | members),
                Effect::Remove(members) => Value::Set(&old.members()? - members),
                // Lowering must reject a step that depends on this choice. Any value but the old one reveals it if it does not.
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
