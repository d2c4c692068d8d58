//! The effects of quantified interactions on a set of places, computed rule by rule.
//!
//! From the contents of a rule's variables and the summaries of its children, this module computes the
//! summary of the head, and whether some choice of participants violates the invariant. It uses the engine's
//! algebra ([`paramcheck_rewriting_automata::summary`]).

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::summary::{Algebra, Measure, Member, Plan, Site, Summary};
use paramcheck_rewriting_rules::rule::{Atom, RuleId};
use paramcheck_rewriting_rules::system::System;

use crate::NotExplained;
use crate::set::Content;

/// The quantified interactions of a system.
pub(super) struct QuantifiedInteractions<'a> {
    system: &'a System,
    plan: Plan<'a>,
    algebra: Algebra,
}

impl<'a> QuantifiedInteractions<'a> {
    /// Returns `None` if the system has none.
    pub(super) fn new(system: &'a System, budget: &Budget) -> Result<Option<Self>, NotExplained> {
        let plan = Plan::new(system, budget)?;
        Ok(plan.map(|plan| QuantifiedInteractions { system, plan, algebra: Algebra::default() }))
    }

    /// Whether the interactions that are still pending at the root preserve a set with this summary.
    pub(super) fn is_whole(&self, summary: &Summary) -> bool {
        !self.plan.is_found_at_root(&self.algebra, summary)
    }

    /// Returns the summary of a node, and whether the interactions whose region ends there preserve the set.
    pub(super) fn at_node(
        &mut self,
        kind: InvariantKind,
        id: RuleId,
        bound: &[Content],
        below: &[&Summary],
    ) -> (Summary, bool) {
        let plan = &self.plan;
        let rule = &self.system.rules[id];
        let measure = Measure::Set(kind);
        let algebra = &mut self.algebra;
        let weights: Vec<Vec<i8>> =
            bound.iter().map(|(_, all)| all.iter().map(|weight| *weight as i8).collect()).collect();
        let member = |variable: usize| Member::Weighted(bound[variable].0, &weights[variable]);
        let mut below = below.iter();
        let mut factors = Vec::new();
        for (at, atom) in rule.atoms.iter().enumerate() {
            let members: Vec<_> = atom.variables().iter().map(|variable| member(variable.index())).collect();
            let below = if let Atom::Predicate(_) = atom { below.next() } else { None };
            factors.push(plan.lift(
                algebra,
                measure,
                id,
                Site::Atom(at),
                below.map_or(&[], |summary| summary),
                &members,
            ));
        }
        for at in 0..rule.parameter_count {
            factors.push(plan.lift(algebra, measure, id, Site::Parameter(at), &[], &[member(at)]));
        }
        let joined =
            factors.into_iter().reduce(|left, right| algebra.join(&left, &right)).unwrap_or_default();
        let mut is_kept = true;
        (plan.close(algebra, measure, id, &joined, || is_kept = false), is_kept)
    }
}
