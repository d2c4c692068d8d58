//! Joins the summaries of quantified interactions along the binary grammar.
//!
//! Both sets of places ([`sets`](super::sets)) and markings ([`readiness`](super::readiness)) use this
//! module. Summaries are interned. The summary of a leaf, and of any subtree in a system without quantified
//! interactions, is [`NOTHING`].

use paramcheck_rewriting_certificate::data::Values;
use paramcheck_rewriting_rules::rule::PredicateId;

use super::grammar::{Grammar, ProductionId, SymbolKind};
use crate::intern::Numbered;
use crate::summary::{Algebra, Measure, Member, Plan, Summary, ValuesId};

/// The number of a summary.
pub(crate) type SummaryId = u32;

/// The summary without any set of values.
pub(crate) const NOTHING: SummaryId = 0;

/// The summaries interned for one plan.
pub(crate) struct Summaries<'a> {
    grammar: &'a Grammar,
    pub(crate) plan: Plan<'a>,
    pub(crate) algebra: Algebra,
    list: Numbered<Summary>,
}

impl<'a> Summaries<'a> {
    pub(crate) fn new(grammar: &'a Grammar, plan: Plan<'a>) -> Self {
        Summaries {
            grammar,
            plan,
            algebra: Algebra::default(),
            list: Numbered::starting_with(Summary::default()),
        }
    }

    pub(crate) fn get(&self, id: SummaryId) -> &[ValuesId] {
        self.list.get(id)
    }

    /// Returns the factors of one side (0: left, 1: right) of a production, given its `summary` and
    /// `members`.
    pub(crate) fn lift(
        &mut self,
        measure: Measure,
        id: ProductionId,
        side: usize,
        summary: SummaryId,
        members: &[Member<'_>],
    ) -> SummaryId {
        let production = &self.grammar.productions[id];
        let Some(site) = production.sites[side] else { return summary };
        let below = self.list.get(summary);
        let factors = self.plan.lift(&mut self.algebra, measure, production.rule, site, below, members);
        self.list.number(factors)
    }

    /// Applies a production to the factors of its parts. For `found`, see [`Plan::close`].
    pub(crate) fn join(
        &mut self,
        measure: Measure,
        id: ProductionId,
        left: SummaryId,
        right: Option<SummaryId>,
        found: impl FnMut(),
    ) -> SummaryId {
        let production = &self.grammar.productions[id];
        let left = self.list.get(left);
        let mut joined =
            right.map_or_else(|| left.clone(), |right| self.algebra.join(left, self.list.get(right)));
        if let SymbolKind::Predicate(_) = self.grammar.symbols[production.result].kind {
            joined = self.plan.close(&mut self.algebra, measure, production.rule, &joined, found);
        }
        self.list.number(joined)
    }

    /// See [`Plan::is_found_at_root`].
    pub(crate) fn is_found_at_root(&self, id: SummaryId) -> bool {
        self.plan.is_found_at_root(&self.algebra, self.get(id))
    }

    /// See [`Plan::write`].
    pub(crate) fn write(&self, predicate: PredicateId, id: SummaryId) -> [Vec<Values>; 2] {
        self.plan.write(&self.algebra, predicate, self.get(id))
    }
}
