//! Builds a balanced rewriting tree of a given size, for the commands that need one instance.
//!
//! The tree is built greedily from the root. Each node splits its size as evenly as the table [`Sizes`] allows, and
//! takes the rule whose largest subtree is smallest. Every component starts in its first allowed state.

use std::collections::VecDeque;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::rule::{PredicateId, RuleId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeNode};
use rustc_hash::FxHashMap;

use super::is_passing;
use super::sizes::{SizeSet, Sizes};

#[cfg(test)]
mod tests;

/// A subtree that is yet to be built.
struct Subtree {
    predicate: PredicateId,
    size: usize,
    /// The number of consecutive ancestors with the same predicate.
    repetitions: usize,
}

/// Returns a balanced tree of `system` with exactly `size` components, or `None` if no tree has this size. It is
/// among those that [`trees`](super::trees) lists.
///
/// # Errors
/// The budget is exhausted.
pub fn balanced_tree(system: &System, size: usize, budget: &Budget) -> Result<Option<RewritingTree>, Stop> {
    let sizes = Sizes::new(system, size, &mut || budget.check())?;
    let mut nodes: Vec<TreeNode> = Vec::new();
    let mut open = vec![(Subtree { predicate: system.root, size, repetitions: 0 }, None::<usize>)];

    while let Some((subtree, mut parent)) = open.pop() {
        budget.check()?;
        let Some((rules, children)) = expand(system, &sizes, &subtree) else { return Ok(None) };
        for rule in rules {
            let position = nodes.len();
            let initial = system.rules[rule].instance_atoms().map(|atom| atom.initial[0]).collect();
            nodes.push(TreeNode { rule, initial, children: Vec::new() });
            if let Some(parent) = parent.replace(position) {
                nodes[parent].children.push(position);
            }
        }
        open.extend(children.into_iter().rev().map(|child| (child, parent)));
    }
    Ok(Some(RewritingTree::new(nodes)))
}

/// Chooses the top of a subtree: a chain of passing rules, and then one other rule. Returns them with the children.
fn expand(system: &System, sizes: &Sizes, subtree: &Subtree) -> Option<(Vec<RuleId>, Vec<Subtree>)> {
    let mut options = Vec::new();
    let mut reached_by = FxHashMap::from_iter([(subtree.predicate, None)]);
    let mut queue = VecDeque::from([subtree.predicate]);
    while let Some(predicate) = queue.pop_front() {
        for &rule in &system.predicates[predicate].rules {
            if !is_passing(&system.rules[rule]) {
                options.extend(split(system, sizes, rule, subtree).map(|children| (rule, children)));
                continue;
            }
            let callee = system.rules[rule].predicate_atoms().next()?.predicate;
            reached_by.entry(callee).or_insert_with(|| {
                queue.push_back(callee);
                Some(rule)
            });
        }
    }

    // A list that can continue with another predicate does so halfway.
    let is_halfway = subtree.repetitions + 2 >= subtree.size;
    let (last, children) = options.into_iter().min_by_key(|(_, children)| {
        let repeats = children.iter().any(|child| child.repetitions > 0);
        (children.iter().map(|child| child.size).max(), repeats == is_halfway)
    })?;

    let mut rules =
        std::iter::successors(Some(last), |rule| reached_by[&system.rules[*rule].head]).collect_vec();
    rules.reverse();
    Some((rules, children))
}

/// Divides the size of `subtree` among the predicate atoms of `rule`. Returns `None` if the rule cannot have that size.
fn split(system: &System, sizes: &Sizes, rule: RuleId, subtree: &Subtree) -> Option<Vec<Subtree>> {
    let possible = sizes.of_rule(rule);
    let mut left =
        subtree.size.checked_sub(possible.created).filter(|left| possible.children.contains(*left))?;

    // The possible total sizes of the last 0, 1, 2, … atoms.
    let callees = system.rules[rule].predicate_atoms().map(|call| call.predicate).collect_vec();
    let mut suffixes = vec![SizeSet::zero(sizes.bound())];
    for (count, &callee) in callees.iter().skip(1).rev().enumerate() {
        suffixes.push(suffixes[count].sum(sizes.of_predicate(callee)));
    }

    let mut children = Vec::new();
    for (predicate, (later, rest)) in callees.into_iter().zip(suffixes.iter().enumerate().rev()) {
        let feasible = (1..=left)
            .filter(|size| rest.contains(left - size) && sizes.of_predicate(predicate).contains(*size));
        let share = left.div_ceil(later + 1);
        let size = feasible.min_by_key(|size| (*size < share, size.abs_diff(share)))?;
        let repetitions = if predicate == subtree.predicate { subtree.repetitions + 1 } else { 0 };
        children.push(Subtree { predicate, size, repetitions });
        left -= size;
    }
    Some(children)
}
