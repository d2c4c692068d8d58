//! Tracks quantified interactions in the marking of a subtree: which components are ready, and which choices
//! are enabled so far.
//!
//! Only the choices that the query needs are tracked: those of its suspect, the dropped ones, and all choices
//! if it mentions deadlock. A configuration with fewer ready steps is closer to a deadlock, which gives the
//! subsumption order.

use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Stop};
use rustc_hash::FxHashMap;

use super::dead::DeadInteractions;
use super::engine::Direct;
use super::error::ErrorAutomaton;
use super::extension::{ErrorSoFar, Extension, Join};
use super::grammar::{ProductionId, SymbolId, SymbolKind};
use super::summaries::{NOTHING, Summaries, SummaryId};
use crate::firing::InteractionFiring;
use crate::summary::{Measure, Member, Plan, Purpose, Selection};

/// The summaries of the markings of one query.
pub(crate) struct Readiness<'a> {
    engine: &'a Direct<'a>,
    pub(crate) summaries: Summaries<'a>,
    /// For each symbol, the purpose of each of its sets of values.
    purposes: IndexVec<SymbolId, Vec<Purpose>>,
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
        suspect: Option<&InteractionFiring>,
        dead: &DeadInteractions,
        budget: &Budget,
    ) -> Result<Option<Self>, Stop> {
        let Direct { system, grammar, .. } = engine;
        let steps = error.tracks_deadlock().then(|| Selection::all(system)).into_iter().flatten();
        let suspect = suspect.and_then(|firing| Selection::of(system, Purpose::Suspect, firing));
        let dropped = dead.all().iter().filter_map(|firing| Selection::of(system, Purpose::Dropped, firing));
        let Some(plan) = Plan::new(system, steps.chain(suspect).chain(dropped), budget)? else {
            return Ok(None);
        };
        let purposes = grammar.symbols.iter().map(|symbol| match symbol.kind {
            SymbolKind::Predicate(predicate) => plan.purposes_of_keys(predicate),
            SymbolKind::Prefix => plan.purposes_of_products(grammar.productions[symbol.made_by[0]].rule),
            SymbolKind::Instance { .. } | SymbolKind::Borrowed { .. } => Vec::new(),
        });
        Ok(Some(Readiness {
            engine,
            purposes: purposes.collect(),
            summaries: Summaries::new(grammar, plan),
            wants_step: error.denies_deadlock(),
            lifted: FxHashMap::default(),
        }))
    }
}

/// Records that the marking enables a choice. Returns `false` if this makes the marking unreachable.
fn enable(error: &mut ErrorSoFar<'_>, purpose: Purpose) -> bool {
    // A suspect is the only pattern of its query.
    error.state =
        error.automaton.mark(error.state, purpose == Purpose::Step, u64::from(purpose == Purpose::Suspect));
    purpose != Purpose::Dropped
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
        let mut is_reachable = true;
        let summary = self
            .summaries
            .join(Measure::Ready, id, left, right, |enabled| is_reachable &= enable(error, enabled));
        is_reachable.then_some(summary)
    }

    fn end(&self, summary: SummaryId, error: &mut ErrorSoFar<'_>) -> bool {
        self.summaries.at_root(summary).all(|purpose| enable(error, purpose))
    }

    fn covers(&self, symbol: SymbolId, one: SummaryId, other: SummaryId) -> bool {
        let algebra = &self.summaries.algebra;
        let both = self.summaries.get(one).iter().zip(self.summaries.get(other));
        one == other
            || both.zip(&self.purposes[symbol]).all(|((&one, &other), purpose)| match purpose {
                Purpose::Step if self.wants_step => one == other,
                Purpose::Step | Purpose::Dropped => algebra.includes(other, one),
                Purpose::Suspect => algebra.includes(one, other),
            })
    }
}
