//! Tracks quantified interactions in the marking of a subtree: which components are ready, and which choices
//! are enabled so far.
//!
//! They matter only if the query mentions deadlock. A configuration with fewer ready steps is closer to a deadlock, which gives the
//! subsumption order.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use rustc_hash::FxHashMap;

use super::engine::Direct;
use super::error::ErrorAutomaton;
use super::extension::{ErrorSoFar, Extension, Join};
use super::grammar::{ProductionId, SymbolKind};
use super::summaries::{NOTHING, Summaries, SummaryId};
use crate::summary::{Measure, Member, Plan};

/// The summaries of the markings of one query.
pub(crate) struct Readiness<'a> {
    engine: &'a Direct<'a>,
    pub(crate) summaries: Summaries<'a>,
    /// Whether a step can make the error true: `!deadlock`.
    wants_step: bool,
    /// The factors of a side of a production, by the numbers of its places and of its summary.
    lifted: FxHashMap<(ProductionId, usize, u32, SummaryId), SummaryId>,
}

impl<'a> Readiness<'a> {
    /// Returns `None` if no quantified interaction is relevant to the query.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn new(
        engine: &'a Direct<'a>,
        error: &ErrorAutomaton,
        budget: &Budget,
    ) -> Result<Option<Self>, Stop> {
        let Direct { system, grammar, .. } = engine;
        if !error.tracks_deadlock() {
            return Ok(None);
        }
        let Some(plan) = Plan::new(system, budget)? else { return Ok(None) };
        Ok(Some(Readiness {
            engine,
            summaries: Summaries::new(grammar, plan),
            wants_step: error.denies_deadlock(),
            lifted: FxHashMap::default(),
        }))
    }
}

/// Records that the marking enables a choice.
fn enable(error: &mut ErrorSoFar<'_>) {
    error.state = error.automaton.mark(error.state, true, 0);
}

impl Extension for Readiness<'_> {
    type Note = SummaryId;

    /// A leaf gets its factors in the production that joins it.
    fn enter(&mut self, _: SymbolKind, _: TypeId, _: StateId) -> Option<SummaryId> {
        Some(NOTHING)
    }

    fn join(
        &mut self,
        join: &Join<'_>,
        parts: [SummaryId; 2],
        error: &mut ErrorSoFar<'_>,
    ) -> Option<SummaryId> {
        let id = join.production;
        let Direct { places, grammar, .. } = self.engine;
        let mut lift = |side: usize| {
            let (number, slots) = join.places[side];
            *self.lifted.entry((id, side, number, parts[side])).or_insert_with(|| {
                let members = slots.iter().map(|&place| places.get(place));
                let members: Vec<_> =
                    members.map(|(component, state)| Member::At(component, state)).collect();
                self.summaries.lift(Measure::Ready, id, side, parts[side], &members)
            })
        };
        let left = lift(0);
        let right = grammar.productions[id].right.map(|_| lift(1));
        Some(self.summaries.join(Measure::Ready, id, left, right, || enable(error)))
    }

    fn end(&self, summary: SummaryId, error: &mut ErrorSoFar<'_>) -> bool {
        if self.summaries.is_found_at_root(summary) {
            enable(error);
        }
        true
    }

    fn covers(&self, one: SummaryId, other: SummaryId) -> bool {
        let mut both = self.summaries.get(one).iter().zip(self.summaries.get(other));
        one == other
            || !self.wants_step && both.all(|(&one, &other)| self.summaries.algebra.includes(other, one))
    }
}
