//! How large the smallest subtree of each predicate is. No tree is made: it may be exponential in the text.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use crate::rule::{PredicateId, RuleId};
use crate::system::System;
use paramcheck_text::index::{Idx, IndexVec};

/// The smallest tree of a system has no more nodes or components than this. Every answer shows it.
pub const MAX_SMALLEST_TREE: u64 = 1_000_000;

/// A smallest subtree of a predicate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cheapest {
    /// How many components it has, saturated.
    pub components: u64,
    /// How many nodes, saturated.
    pub nodes: u64,
    /// The rule at its root.
    pub rule: RuleId,
}

impl Cheapest {
    /// Whether it has more nodes or components than [`MAX_SMALLEST_TREE`].
    pub fn is_too_large(self) -> bool {
        self.components.max(self.nodes) > MAX_SMALLEST_TREE
    }

    /// What is compared.
    pub fn cost(self) -> (u64, u64) {
        (self.components, self.nodes)
    }
}

/// Per predicate its smallest subtree. A subtree costs more than each of its children, so the rules
/// found don't run in a circle.
///
/// Predicates are settled in the order of their costs (Knuth's generalization of Dijkstra's algorithm). Among
/// rules that cost the same, one counts that is known first when all rules are gone through in their order,
/// again and again.
pub fn cheapest(system: &System) -> IndexVec<PredicateId, Option<Cheapest>> {
    let mut best: IndexVec<PredicateId, Option<Cheapest>> = system.predicates.iter().map(|_| None).collect();
    // Per predicate the rules that need it, once for each atom; per rule how many of its atoms wait.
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
    // Per predicate when its subtree is known: in which round, and by which rule.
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

/// What a subtree costs that begins with `rule`, if its children's are known.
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
