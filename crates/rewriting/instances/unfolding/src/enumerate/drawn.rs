//! Draws a rewriting tree with about the wanted number of components of each type, in linear time.
//!
//! The tree grows from the root, at open predicate atoms in random order. Each gets the rule that keeps the most missing types
//! within reach. The sizes are only approximated, since the rules may tie one type to another.

use std::cmp::Reverse;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::random::Random;
use paramcheck_rewriting_rules::rule::{PredicateId, RuleId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::smallest::cheapest;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeNode};

/// The number of nodes for each wanted component, after which a tree is completed in the cheapest way.
const MAX_NODES_PER_COMPONENT: usize = 20;

/// The rules of a system, with the tables that guide a random derivation.
pub struct Grammar {
    system: System,
    /// The smallest subtree of each predicate that has one.
    smallest: IndexVec<PredicateId, Option<Smallest>>,
    /// For each predicate and type, whether some subtree has more components of the type than the smallest.
    grows: IndexVec<PredicateId, Vec<bool>>,
}

/// The smallest subtree of a predicate.
#[derive(Clone)]
struct Smallest {
    rule: RuleId,
    /// Its number of components of each type.
    counts: Vec<usize>,
}

/// A predicate atom that has no rule yet.
struct OpenAtom {
    predicate: PredicateId,
    /// The position of its node.
    node: usize,
}

impl Grammar {
    /// Analyzes the rules of `system`. Returns `None` if its smallest tree is too large to be built.
    pub fn new(system: System) -> Option<Self> {
        let cheapest = cheapest(&system);
        if cheapest[system.root]?.is_too_large() {
            return None;
        }

        let smallest = system.predicates.iter().map(|_| None).collect();
        let grows = system.predicates.iter().map(|_| vec![false; system.types.len()]).collect();
        let mut grammar = Grammar { system, smallest, grows };

        // A subtree has more nodes than each of its children, so these come first.
        for best in cheapest.iter().flatten().sorted_by_key(|best| best.nodes) {
            let head = grammar.system.rules[best.rule].head;
            grammar.smallest[head] =
                grammar.least_with(best.rule).map(|counts| Smallest { rule: best.rule, counts });
        }
        while grammar.propagate_growth() {}
        Some(grammar)
    }

    /// Marks the types that a rule lets grow in its predicate. Returns whether that was new for any.
    fn propagate_growth(&mut self) -> bool {
        let mut is_changed = false;
        for id in self.system.rules.indices().collect_vec().into_iter().rev() {
            let Some(added) = self.added_by(id) else { continue };
            let head = self.system.rules[id].head;
            for (ty, added) in added.into_iter().enumerate() {
                if !self.grows[head][ty] && (added > 0 || self.grows_below(id, ty)) {
                    self.grows[head][ty] = true;
                    is_changed = true;
                }
            }
        }
        is_changed
    }

    /// Returns the number of components of each type in the smallest tree.
    pub fn least(&self) -> &[usize] {
        &self.smallest_of(self.system.root).counts
    }

    /// Returns the positions of the types of which some tree has more components than the smallest.
    pub fn growing_types(&self) -> Vec<usize> {
        self.grows[self.system.root].iter().positions(|grows| *grows).collect()
    }

    fn smallest_of(&self, predicate: PredicateId) -> &Smallest {
        self.smallest[predicate].as_ref().expect("only rules with finite subtrees are applied")
    }

    /// Returns the sizes of the smallest subtree that has `rule` at its root, if there is one.
    fn least_with(&self, rule: RuleId) -> Option<Vec<usize>> {
        let rule = &self.system.rules[rule];
        let mut counts = vec![0_usize; self.system.types.len()];
        for atom in rule.instance_atoms() {
            counts[atom.component.index()] += 1;
        }

        for call in rule.predicate_atoms() {
            for (count, below) in counts.iter_mut().zip(&self.smallest[call.predicate].as_ref()?.counts) {
                *count = count.saturating_add(*below);
            }
        }
        Some(counts)
    }

    /// Returns, for each type, the components that `rule` needs beyond the smallest subtree of its predicate.
    fn added_by(&self, rule: RuleId) -> Option<Vec<i128>> {
        let base = self.smallest[self.system.rules[rule].head].as_ref()?;
        let pairs = self.least_with(rule)?.into_iter().zip(&base.counts);
        Some(pairs.map(|(count, base)| count as i128 - *base as i128).collect())
    }

    fn grows_below(&self, rule: RuleId, ty: usize) -> bool {
        self.system.rules[rule].predicate_atoms().any(|call| self.grows[call.predicate][ty])
    }

    /// Draws a tree with about the `wanted` number of components of each type. If an atom allows several initial states,
    /// it draws one.
    pub fn draw(&self, wanted: &[usize], random: &mut Random) -> RewritingTree {
        let system = &self.system;
        let added: IndexVec<RuleId, _> = system.rules.indices().map(|rule| self.added_by(rule)).collect();
        let pairs = wanted.iter().zip_eq(self.least());
        let mut missing = pairs.map(|(wanted, least)| *wanted as i128 - *least as i128).collect_vec();

        let total: usize = wanted.iter().sum();
        let max_nodes = system.rules.len() + MAX_NODES_PER_COMPONENT * total;
        let mut nodes = vec![None];
        let mut open = vec![OpenAtom { predicate: system.root, node: 0 }];
        while !open.is_empty() {
            let OpenAtom { predicate, node } = open.swap_remove(random.below(open.len() as u64) as usize);
            let mut rule = self.smallest_of(predicate).rule;
            if nodes.len() <= max_nodes && missing.iter().any(|missing| *missing > 0) {
                rule = self.best_rule(predicate, &added, &missing, max_nodes, random);
            }
            for (missing, added) in missing.iter_mut().zip(added[rule].iter().flatten()) {
                *missing -= added;
            }

            let mut children = Vec::new();
            for call in system.rules[rule].predicate_atoms() {
                children.push(nodes.len());
                open.push(OpenAtom { predicate: call.predicate, node: nodes.len() });
                nodes.push(None);
            }

            let mut initial = Vec::new();
            for atom in system.rules[rule].instance_atoms() {
                initial.push(*random.choose(&atom.initial).expect("an atom has an initial state"));
            }
            nodes[node] = Some(TreeNode { rule, initial, children });
        }
        in_preorder(nodes)
    }

    /// Chooses the rule for a predicate, given the components that each rule has `added` and those that are `missing`. No
    /// rule adds more than `max_added` of a type.
    fn best_rule(
        &self,
        predicate: PredicateId,
        added: &IndexVec<RuleId, Option<Vec<i128>>>,
        missing: &[i128],
        max_added: usize,
        random: &mut Random,
    ) -> RuleId {
        let mut ranked = Vec::new();
        for &rule in &self.system.predicates[predicate].rules {
            let Some(added) = &added[rule] else { continue };
            if added.iter().any(|added| *added > max_added as i128) {
                continue;
            }

            let mut within_reach = 0;
            let mut is_progress = false;
            let mut surplus = 0;
            for (ty, (&added, &missing)) in added.iter().zip(missing).enumerate() {
                surplus += (added - missing.max(0)).max(0);
                if missing > 0 {
                    within_reach += usize::from(added >= missing || self.grows_below(rule, ty));
                    is_progress |= added > 0;
                }
            }
            ranked.push(((within_reach, is_progress, Reverse(surplus), random.number()), rule));
        }
        ranked.into_iter().max().expect("the cheapest rule adds nothing").1
    }
}

/// Returns the tree of these nodes, in the order in which the enumeration lists them. Equal trees then compare as equal.
fn in_preorder(mut drawn: Vec<Option<TreeNode>>) -> RewritingTree {
    let mut nodes: Vec<TreeNode> = Vec::new();
    let mut open = vec![(0, None::<usize>)];
    while let Some((old, parent)) = open.pop() {
        let mut node = drawn[old].take().expect("each atom has got one rule");
        let position = nodes.len();
        open.extend(node.children.drain(..).rev().map(|child| (child, Some(position))));
        nodes.push(node);
        if let Some(parent) = parent {
            nodes[parent].children.push(position);
        }
    }
    RewritingTree::new(nodes)
}
