//! Continues after an error, so that one run reports all errors that do not follow from another.
//!
//! The parts of an item that are lowered [independently](Scope::independently) each report their first error. A use of a
//! name whose declaration is invalid repeats the error of that declaration, and duplicates are removed at the end.

use paramcheck_rewriting_rules::codes::errors;
use paramcheck_text::diagnostic::Diagnostic;

use super::expression::{Lowering, Scope};
use crate::codes;
use crate::model::names::Names;

/// The maximum number of errors in one item, besides the first.
const MAX_FURTHER_ERRORS: usize = 20;

impl Names {
    /// Fails with the error in the declaration of `name`, if there is one.
    pub(crate) fn check_valid(&self, name: &str) -> Lowering<()> {
        self.invalid.get(name).cloned().map_or(Ok(()), Err)
    }

    /// Whether `error` is that of an invalid declaration.
    pub(crate) fn is_of_declaration(&self, error: &Diagnostic) -> bool {
        self.invalid.values().any(|known| known == error)
    }
}

impl Scope<'_> {
    /// Runs `lower`, even if the `earlier` part of the item has failed. Returns both results, or else the first error.
    pub(crate) fn independently<T, U>(
        &mut self,
        earlier: Lowering<T>,
        lower: impl FnOnce(&mut Self) -> Lowering<U>,
    ) -> Lowering<(T, U)> {
        let first = match earlier {
            Ok(earlier) => return Ok((earlier, lower(self)?)),
            Err(first) => first,
        };

        // An exceeded limit would affect all later parts.
        let goes_on = *first.code != errors::TOO_LARGE && self.further_errors.len() < MAX_FURTHER_ERRORS;
        if goes_on
            && self.is_in_own_text()
            && let Err(error) = lower(self)
        {
            self.further_errors.push(error);
        }
        Err(first)
    }

    /// Lowers each of `parts` [independently](Scope::independently).
    pub(crate) fn each<P, T>(
        &mut self,
        parts: &[P],
        mut lower: impl FnMut(&mut Self, &P) -> Lowering<T>,
    ) -> Lowering<Vec<T>> {
        let mut all = Ok(Vec::new());
        for part in parts {
            all = self.independently(all, |scope| lower(scope, part)).map(|(mut all, last)| {
                all.push(last);
                all
            });
        }
        all
    }

    /// Returns the errors of the current item, given its result. Errors with one message usually have one cause, such
    /// as a missing declaration, so only a mismatch of types is reported repeatedly.
    pub(crate) fn errors<T>(&mut self, result: Lowering<T>) -> Vec<Diagnostic> {
        let mut errors = Vec::from_iter(result.err());
        self.further_errors.sort_by_key(Diagnostic::span);
        for error in self.further_errors.drain(..) {
            let is_repeated = errors.iter().any(|known| known.message == error.message);
            if !is_repeated || *error.code == codes::WRONG_TYPE {
                errors.push(error);
            }
        }
        errors
    }
}
