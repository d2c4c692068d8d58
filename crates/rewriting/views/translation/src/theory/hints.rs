//! Translates the sets that guide a search. No proof depends on what they mean.

use paramcheck_rewriting_logic::formula::{Formula, Name};
use paramcheck_rewriting_logic::theory::SortId;
use paramcheck_rewriting_protocol::model::{Expr, Local};

use super::intervals::approximated;
use super::{NoTheory, Translated, Translation};

/// A set of tuples of components.
#[derive(Clone, Debug)]
pub struct HintedFormula {
    /// The types of the components.
    pub sorts: Vec<SortId>,
    /// The condition for membership, in normal form.
    pub formula: Formula,
}

impl Translation<'_> {
    pub(super) fn add_hints(&mut self) -> Translated<()> {
        for set in &self.protocol.hinted_sets {
            let (bound, formula) = match self.with_free(&set.condition.names, &set.condition.body) {
                Ok(translated) => translated,
                Err(stopped @ NoTheory::Stopped(_)) => return Err(stopped),
                Err(_) => continue,
            };
            let (names, sorts): (Vec<_>, _) = bound.into_iter().unzip();
            let formula = self.theory.normalized(&approximated(formula, true), &names);
            self.hinted.push(HintedFormula { sorts, formula });
        }
        Ok(())
    }

    /// Translates a condition on some components. Returns their names and types with it.
    fn with_free(&mut self, free: &[Local], body: &Expr) -> Translated<(Vec<(Name, SortId)>, Formula)> {
        let Some((first, others)) = free.split_first() else {
            return Ok((Vec::new(), self.condition(body)?.holds));
        };
        let (outer, mut cases) = self.for_each(first, |translation| translation.with_free(others, body))?;
        assert!(outer.is_some() && cases.len() == 1, "a component type is not enumerated");

        let (inner, formula) = cases.remove(0);
        Ok((outer.into_iter().chain(inner).collect(), formula))
    }
}
