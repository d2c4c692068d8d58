//! Computes the size of the smallest subtree of each predicate. The tree itself is not built, because it may
//! be exponentially larger than the model.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use paramcheck_base::index::{Idx, IndexVec};

use crate::rule::{PredicateId, RuleId};
use crate::system::System;

/// The maximum number of nodes or components in the smallest tree of a system. The limit is needed because
/// this tree is built for every result.
pub(crate) const MAX_SMALLEST_TREE: u64 = 1_000_000;

/// The size and root rule of a predicate's smallest subtree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cheapest {
    /// The number of components, saturating on overflow.
    pub components: u64,
    /// The number of nodes, saturating on overflow.
    pub nodes: u64,
    /// The rule at the root of the subtree.
    pub rule: RuleId,
}

impl Cheapest {
    /// Whether the subtree has more than [`MAX_SMALLEST_TREE`] nodes or components.
    pub fn is_too_large(self) -> bool {
        self.components.max(self.nodes) > MAX_SMALLEST_TREE
    }

    /// Returns the key by which subtrees are compared: components first, then nodes.
    pub fn cost(self) -> (u64, u64) {
        (self.components, self.nodes)
    }
}

/// Finds the smallest subtree of each predicate. A subtree costs more than each of its children, so the
/// chosen rules cannot form a cycle.
///
/// Predicates are settled in order of cost (Knuth's generalization of Dijkstra's algorithm). Among rules of
/// equal cost, the winner is the one whose cost would be known first in repeated sweeps over all rules in
/// order.
pub fn cheapest(system: &System) -> IndexVec<PredicateId, Option<Cheapest>> {
    let mut best: IndexVec<PredicateId, Option<Cheapest>> = system.predicates.iter().map(|_| None).collect();
    // `users` lists the rules that use each predicate, once per atom, and `missing` counts the unsettled
    // atoms of each rule.
    let mut users: IndexVec<PredicateId, Vec<RuleId>> =
        system.predicates.iter().map(|_| Vec::new()).collect();
    let mut missing: IndexVec<RuleId, usize> = IndexVec::new();
    let mut queue = BinaryHeap::new();
    for (id, rule) in system.rules.enumerate() {
        for call in rule.predicate_atoms() {
            users[call.predicate].push(id);
        }
        let calls = rule.predicate_atoms().count();
        missing.push(calls);
        if calls == 0 {
            queue.extend(cost(system, &best, id).map(|cost| Reverse((cost.cost(), id))));
        }
    }

    // For each predicate, the sweep and the rule at which its subtree would become known.
    let mut known: IndexVec<PredicateId, (u64, RuleId)> =
        system.predicates.iter().map(|_| (0, RuleId::new(0))).collect();
    while let Some(Reverse((_, first))) = queue.pop() {
        let predicate = system.rules[first].head;
        if best[predicate].is_some() {
            continue;
        }

        let costs = system.predicates[predicate].rules.iter().filter_map(|&id| cost(system, &best, id));
        let costs: Vec<Cheapest> = costs.collect();
        let Some(least) = costs.iter().map(|cost| cost.cost()).min() else { continue };
        let when = |rule: RuleId| {
            let calls = system.rules[rule].predicate_atoms();
            let rounds =
                calls.map(|call| known[call.predicate].0 + u64::from(known[call.predicate].1 >= rule));
            (rounds.max().unwrap_or(0), rule)
        };
        let chosen = costs.into_iter().filter(|cost| cost.cost() == least).min_by_key(|cost| when(cost.rule));
        known[predicate] = chosen.map_or((0, first), |chosen| when(chosen.rule));
        best[predicate] = chosen;

        for &user in &users[predicate] {
            missing[user] -= 1;
            if missing[user] == 0 {
                queue.extend(cost(system, &best, user).map(|cost| Reverse((cost.cost(), user))));
            }
        }
    }
    best
}

/// Returns the cost of the smallest subtree with `rule` at its root, or `None` if the cost of some child is
/// unknown.
pub fn cost(
    system: &System,
    best: &IndexVec<PredicateId, Option<Cheapest>>,
    rule: RuleId,
) -> Option<Cheapest> {
    let definition = &system.rules[rule];
    let components = definition.instance_atoms().count() as u64;
    let mut cost = Cheapest { components, nodes: 1, rule };
    for call in definition.predicate_atoms() {
        let child = best[call.predicate]?;
        cost.components = cost.components.saturating_add(child.components);
        cost.nodes = cost.nodes.saturating_add(child.nodes);
    }
    Some(cost)
}
