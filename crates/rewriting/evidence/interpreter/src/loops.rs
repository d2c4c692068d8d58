//! Loops. One over numbers or over a sequence runs in order. The iterations of any other are simultaneous.

use std::iter;

use itertools::Itertools;
use paramcheck_rewriting_syntax::ast::data::{self, Binder, Block};

use crate::Outcome;
use crate::declarations::text;
use crate::expression::Scope;
use crate::state::Write;
use crate::value::{Type, Value};

/// A name of a loop.
struct Name<'a> {
    text: &'a str,
    is_ordered: bool,
}

impl<'a> Scope<'a, '_> {
    /// Runs `body` for each choice of the names of `binder`. The state before the loop determines these choices.
    pub(crate) fn run_loop(
        &mut self,
        binder: &'a Binder,
        body: &'a Block,
        writes: &mut Vec<Write<'a>>,
    ) -> Outcome<()> {
        let outer = self.bindings.len();
        let mut names = Vec::new();
        let mut choices = Vec::new();
        self.for_each(binder, &mut |scope| {
            if choices.is_empty() {
                names = scope.names_of(binder)?;
            }
            choices.push(scope.bindings[outer..].iter().map(|binding| binding.value.clone()).try_collect()?);
            Ok(())
        })?;
        self.iterate(&names, &choices, 0, body, writes)
    }

    fn names_of(&mut self, binder: &'a Binder) -> Outcome<Vec<Name<'a>>> {
        let mut names = Vec::new();
        for part in iter::successors(Some(binder), |binder| binder.next.as_deref()) {
            let is_ordered = self.is_ordered(&part.domain)?;
            names.extend(part.names.iter().map(|name| Name { text: text(name), is_ordered }));
        }
        Ok(names)
    }

    fn is_ordered(&mut self, domain: &'a data::Type) -> Outcome<bool> {
        Ok(match domain {
            data::Type::Range(_) | data::Type::Below(..) => true,
            data::Type::Members(collection) => matches!(self.value(collection)?, Value::Sequence(_)),
            data::Type::Named(name) => match self.declared(text(name)).transpose()? {
                Some(value) => matches!(value, Value::Sequence(_)),
                None => matches!(self.interpreter.declarations.ty(domain)?, Type::Range(..)),
            },
            _ => false,
        })
    }

    /// Runs the loop over the name at `position`, and those inside it. All `choices` agree on the earlier names.
    fn iterate(
        &mut self,
        names: &[Name<'a>],
        choices: &[Vec<Value<'a>>],
        position: usize,
        body: &'a Block,
        writes: &mut Vec<Write<'a>>,
    ) -> Outcome<()> {
        let Some(name) = names.get(position) else {
            // A sequence may have the same element several times.
            return choices.iter().try_for_each(|_| self.run(Some(body), writes));
        };

        let time = self.progress.time();
        for iteration in choices.chunk_by(|left, right| left[position] == right[position]) {
            let earlier = writes.len();
            self.bind(name.text, iteration[0][position].clone());
            self.iterate(names, iteration, position + 1, body, writes)?;
            self.bindings.pop();
            if name.is_ordered {
                self.progress.writes.borrow_mut().extend_from_slice(&writes[earlier..]);
            }
        }
        self.progress.writes.borrow_mut().truncate(time);
        Ok(())
    }
}
