//! The sets of a general invariant as a regular tree grammar, which gives their initial weights in all instances.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_rules::rule::RuleId;
use paramcheck_rewriting_rules::system::System;

use crate::set::{Weights, saturate};

/// The maximum number of distinct sums. Beyond it, the initial weight is treated as arbitrary.
const MAX_SUMS: usize = 64;

/// The construction of a set by one rule. Nonterminals, called *shapes*, are numbered from 0, which is that of the root.
pub(crate) struct Production {
    /// The resulting shape.
    pub shape: usize,
    pub rule: RuleId,
    /// For each instance atom, the weights of its component.
    pub places: Vec<Weights>,
    /// For each predicate atom, the shape of the child.
    pub children: Vec<usize>,
}

/// Returns the possible initial weights of the derived sets, saturated for their kind, or `None` if there are too many.
pub(crate) fn starts(
    system: &System,
    kind: InvariantKind,
    productions: &[Production],
) -> Option<BTreeSet<i64>> {
    let add = |left: &BTreeSet<i64>, right: &BTreeSet<i64>| -> BTreeSet<i64> {
        left.iter().cartesian_product(right).map(|(left, right)| saturate(kind, left + right)).collect()
    };
    let mut sums: BTreeMap<usize, BTreeSet<i64>> = BTreeMap::new();
    loop {
        let mut has_grown = false;
        for production in productions {
            let mut of_rule = BTreeSet::from([0]);
            for (atom, weights) in system.rules[production.rule].instance_atoms().zip(&production.places) {
                of_rule = add(&of_rule, &atom.initial.iter().map(|state| weights[state.index()]).collect());
            }
            for child in &production.children {
                of_rule = add(&of_rule, sums.get(child).unwrap_or(&BTreeSet::new()));
                if of_rule.len() > MAX_SUMS {
                    return None;
                }
            }
            let known = sums.entry(production.shape).or_default();
            let before = known.len();
            known.extend(of_rule);
            has_grown |= known.len() > before;
            if known.len() > MAX_SUMS {
                return None;
            }
        }
        if !has_grown {
            return Some(sums.remove(&0).unwrap_or_default());
        }
    }
}
