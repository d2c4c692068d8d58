//! The initial weights of a family's sets, and the instances in which the family has a set.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::Idx;

use crate::family::{Family, saturate};
use crate::grammar::Grammar;

/// The maximum number of distinct sums. Beyond it, the initial weight is treated as arbitrary.
const MAX_SUMS: usize = 64;

/// The possible initial weights of the family's sets over all instances, saturated for its kind. Returns
/// `None` if there are too many.
pub(crate) fn starts(grammar: &Grammar, family: &Family) -> Option<BTreeSet<i64>> {
    let kind = grammar.shapes[family.root].kind;
    let add = |left: &BTreeSet<i64>, right: &BTreeSet<i64>| -> BTreeSet<i64> {
        left.iter().cartesian_product(right).map(|(left, right)| saturate(kind, left + right)).collect()
    };
    let mut sums: BTreeMap<usize, BTreeSet<i64>> = BTreeMap::new();
    loop {
        let mut has_grown = false;
        for id in &family.productions {
            let production = &grammar.productions[*id];
            let mut own = BTreeSet::from([0]);
            for (starts, weights) in production.starts.iter().zip(&production.places) {
                own = add(&own, &starts.iter().map(|state| weights[state.index()]).collect());
            }
            for child in &production.children {
                own = add(&own, sums.get(child).unwrap_or(&BTreeSet::new()));
                if own.len() > MAX_SUMS {
                    return None;
                }
            }
            let known = sums.entry(production.shape).or_default();
            let before = known.len();
            known.extend(own);
            has_grown |= known.len() > before;
            if known.len() > MAX_SUMS {
                return None;
            }
        }
        if !has_grown {
            return Some(sums.remove(&family.root).unwrap_or_default());
        }
    }
}

/// Whether the family has a set in every instance, because it has a production for every rule at every node.
pub(crate) fn is_everywhere(system: &System, grammar: &Grammar, family: &Family) -> bool {
    let shapes: BTreeSet<usize> = (family.productions.iter())
        .flat_map(|id| &grammar.productions[*id].children)
        .copied()
        .chain([family.root])
        .collect();
    shapes.into_iter().all(|shape| {
        let mut rules = system.predicates[grammar.shapes[shape].predicate].rules.iter();
        rules.all(|rule| {
            let own = || grammar.of(shape, *rule).filter(|id| family.productions.contains(id));
            let mut starts = grammar.starts(system, *rule).into_iter();
            starts.all(|initial| own().any(|id| grammar.productions[id].allows(&initial)))
        })
    })
}
