//! The interface between the [frame](super::frame) and the extensions of Bozga and Iosif's method.
//!
//! An [`Extension`] attaches a *note* to each marking of a subtree, and may rule the marking out. The
//! certificate checker has an interface of the same form, with its own code.

use std::hash::Hash;

use paramcheck_rewriting_rules::component::{StateId, TypeId};

use super::error::{ErrorAutomaton, ErrorStateId};
use super::grammar::{ProductionId, SymbolKind};
use super::place::PlaceId;

/// The application of a production.
pub(crate) struct Join<'j> {
    pub(crate) production: ProductionId,
    /// For the left and the right part, the places of its slots, with a number that identifies them.
    pub(crate) places: [(u32, &'j [PlaceId]); 2],
}

/// The error state of a marking, which an extension may read and add to.
pub(crate) struct ErrorSoFar<'e> {
    pub(crate) automaton: &'e mut ErrorAutomaton,
    pub(crate) state: ErrorStateId,
}

/// Tracks markings through the grammar. Returning `None` rules a marking out: it is unreachable, or cannot be
/// part of an error.
pub(crate) trait Extension {
    /// The information kept about a marking. The default represents a missing right part.
    type Note: Copy + Default + Eq + Hash;

    /// Returns the note of a leaf whose component is in `state`.
    fn enter(&mut self, leaf: SymbolKind, component: TypeId, state: StateId) -> Option<Self::Note>;

    /// Combines the notes of the two parts of a production. If the result is a predicate, this completes its
    /// rule.
    fn join(
        &mut self,
        join: &Join<'_>,
        notes: [Self::Note; 2],
        error: &mut ErrorSoFar<'_>,
    ) -> Option<Self::Note>;

    /// Returns whether a complete instance with this note may be an error.
    fn end(&self, note: Self::Note, error: &mut ErrorSoFar<'_>) -> bool;

    /// Whether every context that completes a marking with the note `other` to an error also does so for
    /// `one`.
    fn covers(&self, one: Self::Note, other: Self::Note) -> bool;
}
