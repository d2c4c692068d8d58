//! What a marking of a subtree shows of collectives: who is ready, and which of them are enabled so far.
//!
//! Only the choices that the question needs are followed: all, if it speaks of deadlock; those of its suspect;
//! those that are dropped. Fewer ready steps are nearer to a deadlock, which orders configurations.

use rustc_hash::FxHashMap;

use super::dead::DeadInteractions;
use super::error::ErrorAutomaton;
use super::grammar::{Grammar, ProductionId, SymbolId, SymbolKind};
use super::summaries::{Summaries, SummaryId};
use crate::firing::InteractionFiring;
use crate::summary::{Measure, Member, Plan, Purpose, Selection};
use paramcheck_model::system::System;
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Stop};

/// Which choices a marking was found to enable.
#[derive(Clone, Copy, Default)]
pub(crate) struct Enabled {
    pub step: bool,
    pub suspect: bool,
    pub dropped: bool,
}

impl Enabled {
    fn note(&mut self, purpose: Purpose) {
        match purpose {
            Purpose::Step => self.step = true,
            Purpose::Suspect => self.suspect = true,
            Purpose::Dropped => self.dropped = true,
        }
    }
}

/// The summaries of the markings of one question.
pub(crate) struct Readiness<'a> {
    pub(crate) summaries: Summaries<'a>,
    /// Per symbol why each of its sets of values is followed.
    purposes: IndexVec<SymbolId, Vec<Purpose>>,
    /// Whether a step can make the error true: `!deadlock`.
    wants_step: bool,
    /// The factors of a side of a production, by the numbers of its places and of its summary.
    lifted: FxHashMap<((ProductionId, usize), u32, SummaryId), SummaryId>,
}

impl<'a> Readiness<'a> {
    /// `None` if no collective matters to the question.
    ///
    /// # Errors
    /// `budget` ended.
    pub(crate) fn new(
        (system, grammar): (&'a System, &'a Grammar),
        error: &ErrorAutomaton,
        suspect: Option<&InteractionFiring>,
        dead: &DeadInteractions,
        budget: &Budget,
    ) -> Result<Option<Self>, Stop> {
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
            purposes: purposes.collect(),
            summaries: Summaries::new(grammar, plan),
            wants_step: error.denies_deadlock(),
            lifted: FxHashMap::default(),
        }))
    }

    /// See [`Summaries::lift`]; `places` is the number of `members`.
    pub(crate) fn lift(
        &mut self,
        side: (ProductionId, usize),
        summary: SummaryId,
        places: u32,
        members: impl Iterator<Item = Member<'static>>,
    ) -> SummaryId {
        let lift = || self.summaries.lift(Measure::Ready, side, summary, &members.collect::<Vec<_>>());
        *self.lifted.entry((side, places, summary)).or_insert_with(lift)
    }

    /// What a production makes of the factors of its parts, and which collectives finish there enabled.
    pub(crate) fn join(
        &mut self,
        id: ProductionId,
        parts: (SummaryId, Option<SummaryId>),
    ) -> (SummaryId, Enabled) {
        let mut enabled = Enabled::default();
        (self.summaries.join(Measure::Ready, id, parts, |purpose| enabled.note(purpose)), enabled)
    }

    /// Which pending collectives are enabled, if the subtree is the whole instance.
    pub(crate) fn at_root(&self, summary: SummaryId) -> Enabled {
        let mut enabled = Enabled::default();
        self.summaries.at_root(summary).for_each(|purpose| enabled.note(purpose));
        enabled
    }

    /// Whether every context that makes an error of `other` makes one of `one`.
    pub(crate) fn is_nearer(&self, symbol: SymbolId, one: SummaryId, other: SummaryId) -> bool {
        let algebra = &self.summaries.algebra;
        let both = self.summaries.get(one).iter().zip(self.summaries.get(other));
        both.zip(&self.purposes[symbol]).all(|((&one, &other), purpose)| match purpose {
            Purpose::Step if self.wants_step => one == other,
            Purpose::Step | Purpose::Dropped => algebra.includes(other, one),
            Purpose::Suspect => algebra.includes(one, other),
        })
    }
}
