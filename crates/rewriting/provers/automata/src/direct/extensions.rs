//! The product of the two [extensions](super::extension): quantified interactions and structural formulas.

use paramcheck_base::limits::Stop;
use paramcheck_rewriting_certificate::data::Configuration;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::rule::PredicateId;

use super::extension::{ErrorSoFar, Extension, Join};
use super::grammar::SymbolKind;
use super::readiness::Readiness;
use super::structure::{Failure, Structure, TermTable, TermsId};
use super::summaries::{NOTHING, SummaryId};

/// The extensions of one query.
pub(crate) struct Extensions<'a> {
    /// `None` if no quantified interaction is relevant.
    pub(crate) readiness: Option<Readiness<'a>>,
    /// `None` if the error has no structural formula.
    pub(crate) structure: Option<Structure<'a>>,
}

/// The note of each extension; 0 for one that is absent.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(crate) struct Notes {
    ready: SummaryId,
    terms: TermsId,
}

impl Extension for Extensions<'_> {
    type Note = Notes;

    fn enter(&mut self, leaf: SymbolKind, component: TypeId, state: StateId) -> Option<Notes> {
        Some(Notes {
            ready: self
                .readiness
                .as_mut()
                .map_or(Some(NOTHING), |readiness| readiness.enter(leaf, component, state))?,
            terms: self
                .structure
                .as_mut()
                .map_or(Some(0), |structure| structure.enter(leaf, component, state))?,
        })
    }

    // Quantified interactions come before terms: they update the error state, which terms read.
    fn join(&mut self, join: &Join<'_>, [x, y]: [Notes; 2], error: &mut ErrorSoFar<'_>) -> Option<Notes> {
        Some(Notes {
            ready: self
                .readiness
                .as_mut()
                .map_or(Some(NOTHING), |readiness| readiness.join(join, [x.ready, y.ready], error))?,
            terms: self
                .structure
                .as_mut()
                .map_or(Some(0), |structure| structure.join(join, [x.terms, y.terms], error))?,
        })
    }

    fn end(&self, notes: Notes, error: &mut ErrorSoFar<'_>) -> bool {
        self.readiness.as_ref().is_none_or(|readiness| readiness.end(notes.ready, error))
            && self.structure.as_ref().is_none_or(|structure| structure.end(notes.terms, error))
    }

    fn covers(&self, one: Notes, other: Notes) -> bool {
        self.readiness.as_ref().is_none_or(|readiness| readiness.covers(one.ready, other.ready))
            && self.structure.as_ref().is_none_or(|structure| structure.covers(one.terms, other.terms))
    }
}

impl Extensions<'_> {
    /// The reason why some terms were not computed, if there is one.
    pub(crate) fn failure(&self) -> Option<Failure> {
        self.structure.as_ref()?.failure
    }

    /// Checks that no cell is missing because its terms were not computed.
    ///
    /// # Errors
    /// The reason why the budget is exhausted, or [`Stop::Work`] if a limit on terms was reached.
    pub(crate) fn check_complete(&self) -> Result<(), Stop> {
        self.failure().map_or(Ok(()), |failure| Err(failure.stop().unwrap_or(Stop::Work)))
    }

    /// Writes the notes of a subtree of `predicate` into its configuration.
    pub(crate) fn write(
        &self,
        predicate: PredicateId,
        notes: Notes,
        table: &mut TermTable,
        into: &mut Configuration,
    ) {
        if let Some(readiness) = &self.readiness {
            [into.error.interior, into.error.pending] = readiness.summaries.write(predicate, notes.ready);
        }
        if let Some(structure) = &self.structure {
            into.error.terms = structure.write(notes.terms, table);
        }
    }
}
