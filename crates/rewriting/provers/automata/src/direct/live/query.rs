//! The input of a liveness proof, and the setting of one attempt.

use std::cell::Cell;
use std::collections::BTreeSet;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::data::live::{Labels, WitnessChoice};
use paramcheck_rewriting_rules::component::{TransitionId, TypeId};
use paramcheck_rewriting_rules::live::action::Actions;
use paramcheck_rewriting_rules::live::numbering::{Numbering, Set};
use paramcheck_rewriting_rules::live::violation::{Exclusion, Violation};
use paramcheck_rewriting_rules::live::{Fairness, Strength};
use paramcheck_rewriting_rules::rule::{Rule, RuleId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::net::{Marking, Net};
use paramcheck_rewriting_unfolding::unfold::{NotUnfolded, try_unfold};

use crate::outcome::Halt;
use crate::strategy::InvariantChoice;

/// The number of joins between two budget checks.
const JOINS_PER_CHECK: u64 = 32;

/// The number of comparisons, or of states and transitions that are tested, that cost about as much as one join.
pub(super) const LOOKUPS_PER_JOIN: usize = 16;

/// The size of the largest instance that is learned from.
pub(super) const MAX_INSTANCE: usize = 100_000;

/// Reports the reachable markings of a net, nearest first and up to the given number. Returns whether these were all.
pub type Reachable = fn(&Net, usize, &Budget, &mut dyn FnMut(&Marking)) -> bool;

/// A liveness property to prove, with the means and the limits.
pub struct Problem<'a> {
    /// The system.
    pub system: &'a System,
    /// The name of the property.
    pub name: &'a str,
    /// Its definition, printed.
    pub text: &'a str,
    /// The runs that violate it.
    pub violation: &'a Violation,
    /// The fairness to assume.
    pub fairness: &'a Fairness,
    /// The invariants that may be used.
    pub invariants: &'a InvariantChoice,
    /// The search that samples small instances.
    pub reachable: Reachable,
    /// The maximum number of joins of all fixpoints together, and of each safety proof.
    pub effort: u64,
    /// The limits on time and memory.
    pub budget: &'a Budget,
}

/// The data shared by all attempts to prove one property.
pub(super) struct Query<'a> {
    pub(super) problem: &'a Problem<'a>,
    pub(super) system: &'a System,
    /// The fairness of the violating runs.
    pub(super) fairness: Fairness,
    pub(super) numbering: Numbering,
    /// The number of joins that remain.
    effort: Cell<u64>,
}

/// The precision and the lemmas of one attempt.
#[derive(Clone)]
pub(super) struct Setting {
    pub(super) labels: Labels,
    pub(super) lemmas: Vec<Exclusion>,
    pub(super) witness: Option<WitnessChoice<Set>>,
}

impl<'a> Query<'a> {
    /// Only a query about an exhaustive violation may have `dropped` transitions.
    pub(super) fn new(problem: &'a Problem<'a>, dropped: &BTreeSet<(TypeId, TransitionId)>) -> Self {
        let Problem { system, violation, effort, .. } = *problem;
        let fairness = if violation.is_exhaustive {
            violation.exhaustive_fairness(system, problem.fairness, dropped)
        } else {
            assert!(dropped.is_empty(), "every step may fire in a fair run");
            problem.fairness.clone()
        };
        Query { problem, system, fairness, numbering: Numbering::new(system), effort: effort.into() }
    }

    pub(super) fn actions(&self) -> Actions<'_> {
        Actions { system: self.system, numbering: &self.numbering, fairness: &self.fairness }
    }

    /// Whether the violating runs, from some point on, take no step that has this strength.
    pub(super) fn drops(&self, strength: Strength) -> bool {
        self.problem.violation.is_exhaustive && strength == Strength::Unfair
    }

    /// Counts work, in joins.
    pub(super) fn spend(&self, joins: usize) -> Result<(), Halt> {
        let left = self.effort.get().checked_sub(joins as u64).ok_or(Halt::Effort)?;
        let checks = self.effort.replace(left) / JOINS_PER_CHECK - left / JOINS_PER_CHECK;
        if checks > 0 {
            self.problem.budget.spend(checks - 1)?;
        }
        Ok(())
    }

    /// The rules that occur in some tree.
    pub(super) fn rules(&self) -> impl Iterator<Item = (RuleId, &'a Rule)> {
        self.system.rules.enumerate().filter(|(_, rule)| self.system.predicates[rule.head].is_reachable)
    }

    pub(super) fn unfold(&self, system: &System, tree: &RewritingTree) -> Result<Net, Halt> {
        try_unfold(system, tree, MAX_INSTANCE, self.problem.budget).map_err(|why| match why {
            NotUnfolded::Stopped(stop) => Halt::Stopped(stop),
            NotUnfolded::TooLarge => Halt::Effort,
        })
    }
}
