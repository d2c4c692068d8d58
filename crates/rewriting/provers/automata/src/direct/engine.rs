//! The data that all proof attempts for one system share.

use std::convert::Infallible;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::system::System;

use super::grammar::Grammar;
use super::memory::Memory;
use super::place::Places;
use super::scale::Scale;

/// The direct engine for one system. It caches results across properties; verdicts do not depend on their order.
pub struct Direct<'a> {
    pub(super) system: &'a System,
    pub(super) places: Places,
    pub(super) grammar: Grammar,
    pub(super) scale: Scale,
    pub(super) memory: Memory,
    pub(super) max_effort: u64,
}

impl<'a> Direct<'a> {
    /// Prepares the engine for `system`.
    pub fn new(system: &'a System) -> Self {
        let Ok(engine) = Self::prepared(system, &mut || Ok::<_, Infallible>(()));
        engine
    }

    /// Like [`Direct::new`], but stops when `budget` is exhausted.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn within(system: &'a System, budget: &Budget) -> Result<Self, Stop> {
        Self::prepared(system, &mut || budget.check())
    }

    fn prepared<E>(system: &'a System, step: &mut impl FnMut() -> Result<(), E>) -> Result<Self, E> {
        let places = Places::new(system);
        let grammar = Grammar::new(system, &places, step)?;
        let scale = Scale::of(system, &grammar);
        Ok(Direct { system, places, grammar, scale, memory: Memory::default(), max_effort: u64::MAX })
    }

    /// Limits each proof attempt to `joins` join operations.
    #[must_use]
    pub fn with_effort(self, joins: u64) -> Self {
        Direct { max_effort: joins, ..self }
    }

    /// Sets whether to merge states that no rule distinguishes. By default they are merged only in large
    /// systems. This does not affect which properties can be proved.
    #[must_use]
    pub fn merging_states(self, merges_states: bool) -> Self {
        Direct { scale: Scale { merges_states, ..self.scale }, ..self }
    }
}
