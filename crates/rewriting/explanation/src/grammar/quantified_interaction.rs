//! The effects of quantified interactions on a set of places, computed rule by rule.
//!
//! From the contents of a rule's variables and the summaries of its children, this module computes the
//! summary of the head, and whether some choice of participants violates the invariant. It uses the engine's
//! algebra ([`paramcheck_rewriting_direct::summary`]).

use std::collections::BTreeSet;

use paramcheck_rewriting_certificate::data::PredicateSet;
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_direct::summary::{Algebra, Measure, Member, Plan, Site, Summary};
use paramcheck_rewriting_model::rule::{Atom, PredicateId, RuleId};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::{Content, Dropped};
use crate::NotExplained;

/// The quantified interactions of a system, without their dead transitions.
pub(super) struct QuantifiedInteractions<'a> {
    system: &'a System,
    plan: Option<Plan<'a>>,
    pub algebra: Algebra,
    /// The indices of these dead transitions. Summaries do not record which of them a set relies on.
    pub needs: BTreeSet<usize>,
}

impl<'a> QuantifiedInteractions<'a> {
    pub(super) fn new(
        system: &'a System,
        dropped: &[Dropped],
        budget: &Budget,
    ) -> Result<Self, NotExplained> {
        let firings: Vec<_> = dropped.iter().filter_map(|dead| dead.quantified_interaction.clone()).collect();
        let plan = Plan::of_steps(system, &firings, budget)?;
        let needs = (0..dropped.len()).filter(|at| dropped[*at].quantified_interaction.is_some()).collect();
        Ok(QuantifiedInteractions { system, plan, algebra: Algebra::default(), needs })
    }

    /// Whether the system has no quantified interactions.
    pub(super) fn is_empty(&self) -> bool {
        self.plan.is_none()
    }

    /// The summary that a certificate lists.
    pub(super) fn listed(
        &mut self,
        kind: InvariantKind,
        predicate: PredicateId,
        set: &PredicateSet,
    ) -> Summary {
        self.plan.as_ref().map(|plan| plan.read(&mut self.algebra, kind, predicate, set)).unwrap_or_default()
    }

    /// Whether the interactions that are still pending at the root preserve a set with this summary.
    pub(super) fn is_whole(&self, summary: &Summary) -> bool {
        self.plan.as_ref().is_none_or(|plan| plan.at_root(&self.algebra, summary).next().is_none())
    }

    /// Returns the summary of a node, and whether the interactions whose region ends there preserve the set.
    pub(super) fn at_node(
        &mut self,
        kind: InvariantKind,
        id: RuleId,
        bound: &[Content],
        below: &[&Summary],
    ) -> (Summary, bool) {
        let Some(plan) = &self.plan else { return (Summary::default(), true) };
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
        (plan.close(algebra, measure, id, &joined, |_| is_kept = false), is_kept)
    }
}
