//! The interface between the [frame](super::frame) and whatever goes beyond the paper's method.
//!
//! An [`Extension`] attaches a *note* to each marking of a subtree, and may rule the marking out. The certificate
//! checker has an interface of the same form, with its own code.

use std::hash::Hash;

use paramcheck_model::component::{StateId, TypeId};

use super::error::{ErrorAutomaton, ErrorStateId};
use super::grammar::{ProductionId, SymbolId, SymbolKind};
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

/// Follows markings through the grammar. `None` rules a marking out: it is unreachable, or no part of an error.
pub(crate) trait Extension {
    /// The information kept about a marking. The default stands for a right part that is absent.
    type Note: Copy + Default + Eq + Hash;

    /// A component in this state enters as a leaf.
    fn enter(&mut self, leaf: SymbolKind, component: TypeId, state: StateId) -> Option<Self::Note>;

    /// A production joins two parts with these notes. If it makes a predicate, this completes its rule.
    fn join(
        &mut self,
        join: &Join<'_>,
        notes: [Self::Note; 2],
        error: &mut ErrorSoFar<'_>,
    ) -> Option<Self::Note>;

    /// A rule of the root ends, and its subtree is the whole instance. Returns whether it may be an error.
    fn end(&self, note: Self::Note, error: &mut ErrorSoFar<'_>) -> bool;

    /// Whether every context that makes an error of a marking with the note `other` makes one with `one`.
    fn covers(&self, symbol: SymbolId, one: Self::Note, other: Self::Note) -> bool;
}
