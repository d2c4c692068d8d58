//! The summaries of sets of places: joins them, and checks that every choice preserves the set.

use super::{Parts, SetState, Sets};
use crate::direct::grammar::{ProductionId, SymbolId};
use crate::direct::summaries::{NOTHING, Summaries, SummaryId};
use crate::kind::InvariantKind;
use crate::summary::{Measure, Member};

impl Sets<'_> {
    /// Returns the summary of the join of two states, or `None` if a quantified interaction that is completed
    /// here violates the invariant.
    pub(crate) fn summary(
        &mut self,
        id: ProductionId,
        left: &SetState,
        right: Option<&SetState>,
    ) -> Option<SummaryId> {
        let Some(summaries) = &mut self.summaries else { return Some(NOTHING) };
        let mut lift = |side, state| lift(summaries, &self.parts, id, side, state);
        let first = lift(0, left);
        let second = right.map(|right| lift(1, right));
        join(summaries, left.kind, id, first, second)
    }

    /// Like `summary`, for learned states, whose factors are cached.
    pub(super) fn summary_of_learned(
        &mut self,
        id: ProductionId,
        left: usize,
        right: Option<usize>,
    ) -> Option<SummaryId> {
        let Some(summaries) = &mut self.summaries else { return Some(NOTHING) };
        let production = &self.grammar.productions[id];
        let mut lift = |side, (symbol, state): (SymbolId, usize)| {
            let known = self.productions[id].lifted.entry((side, state));
            *known.or_insert_with(|| {
                lift(summaries, &self.parts, id, side, &self.symbols[symbol].states[state])
            })
        };
        let first = lift(0, (production.left, left));
        let second = production.right.zip(right).map(|right| lift(1, right));
        join(summaries, self.symbols[production.left].states[left].kind, id, first, second)
    }

    /// Whether a set with the summary `made` can be treated as one with the summary `learned`.
    pub(super) fn covers(&self, learned: SummaryId, made: SummaryId) -> bool {
        self.summaries.as_ref().is_none_or(|all| all.algebra.covers(all.get(learned), all.get(made)))
    }

    /// Whether all quantified interactions that are pending at the root preserve a set with this summary.
    pub(crate) fn is_whole(&self, summary: SummaryId) -> bool {
        self.summaries.as_ref().is_none_or(|all| !all.is_found_at_root(summary))
    }
}

fn lift(
    summaries: &mut Summaries<'_>,
    parts: &Parts,
    id: ProductionId,
    side: usize,
    state: &SetState,
) -> SummaryId {
    let parts = state.parts.iter().map(|&part| parts.get(part));
    let members: Vec<_> = parts.map(|part| Member::Weighted(part.component, &part.weights)).collect();
    summaries.lift(Measure::Set(state.kind), id, side, state.summary, &members)
}

fn join(
    summaries: &mut Summaries<'_>,
    kind: InvariantKind,
    id: ProductionId,
    left: SummaryId,
    right: Option<SummaryId>,
) -> Option<SummaryId> {
    let mut is_kept = true;
    let summary = summaries.join(Measure::Set(kind), id, left, right, || is_kept = false);
    is_kept.then_some(summary)
}
