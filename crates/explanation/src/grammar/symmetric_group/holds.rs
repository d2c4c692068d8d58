//! Whether every step keeps every set that the productions of a crowd derive, over all rewriting trees.
//!
//! From the leaves up, each shape collects what its sets can show. A set that some step breaks is followed on, for
//! it may be a part of no whole set; it counts if it arrives at the root.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_invariants::summary::Summary;
use paramcheck_model::rule::Rule;
use paramcheck_model::system::System;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::SymmetricGroup;
use crate::NotExplained;
use crate::grammar::join::Steps;
use crate::grammar::quantified_interaction::QuantifiedInteractions;
use crate::grammar::{Content, Dropped, Production};

/// With more nodes to be looked at, a crowd is given up.
const MAX_NODES: usize = 20_000;

/// What a set shows at a node.
#[derive(Clone, PartialEq)]
struct Shown {
    parameters: Vec<Content>,
    summary: Summary,
    is_kept: bool,
}

/// If all sets are kept: the dropped interactions that this may rest on.
///
/// # Errors
/// The budget ended.
pub(super) fn holds(
    system: &System,
    dropped: &[Dropped],
    quantified_interactions: &mut QuantifiedInteractions<'_>,
    symmetric_group: &SymmetricGroup,
    (root, productions): (usize, &[Production]),
    budget: &Budget,
) -> Result<Option<BTreeSet<usize>>, NotExplained> {
    let mut needs = quantified_interactions.needs.clone();
    let mut shown: BTreeMap<usize, Vec<Shown>> = BTreeMap::new();
    let mut done = BTreeSet::new();
    loop {
        budget.check()?;
        let before = done.len();
        for (number, production) in productions.iter().enumerate() {
            let rule = &system.rules[production.rule];
            let steps = Steps { system, rule: (production.rule, rule), kind: symmetric_group.kind, dropped };
            let counts = production.children.iter().map(|child| 0..shown.get(child).map_or(0, Vec::len));
            for positions in counts.collect_vec().into_iter().multi_cartesian_product() {
                if done.len() > MAX_NODES {
                    return Ok(None);
                } else if !done.insert((number, positions.clone())) {
                    continue;
                }
                let below = production
                    .children
                    .iter()
                    .zip(positions)
                    .map(|(child, at)| shown[child][at].clone())
                    .collect_vec();
                let Some(bindings) = bindings(symmetric_group, rule, production, &below) else {
                    return Ok(None);
                };
                for bound in bindings {
                    let new = at_node(&steps, quantified_interactions, bound, &below, &mut needs);
                    if production.shape == root
                        && !(new.is_kept && quantified_interactions.is_whole(&new.summary))
                    {
                        return Ok(None);
                    }
                    let known = shown.entry(production.shape).or_default();
                    known.extend((!known.contains(&new)).then_some(new));
                }
            }
        }
        if done.len() == before {
            return Ok(shown.contains_key(&root).then_some(needs));
        }
    }
}

fn at_node(
    steps: &Steps<'_>,
    quantified_interactions: &mut QuantifiedInteractions<'_>,
    mut bound: Vec<Content>,
    below: &[Shown],
    needs: &mut BTreeSet<usize>,
) -> Shown {
    let (id, rule) = steps.rule;
    let summaries = below.iter().map(|one| &one.summary).collect_vec();
    let (summary, by_quantified_interactions) =
        quantified_interactions.at_node(steps.kind, id, &bound, &summaries);
    let by_interactions = steps.all_keep(&bound).map(|(needed, _)| needs.extend(needed)).is_some();
    let alone = rule.instance_atoms().all(|atom| steps.keeps_internal(&bound[atom.variable.index()]));
    bound.truncate(rule.parameter_count);
    Shown {
        parameters: bound,
        summary,
        is_kept: by_quantified_interactions
            && by_interactions
            && alone
            && below.iter().all(|one| one.is_kept),
    }
}

/// What the set may contain of the variables of a rule, so that all atoms agree; `None` if the ways are too many.
fn bindings(
    symmetric_group: &SymmetricGroup,
    rule: &Rule,
    production: &Production,
    below: &[Shown],
) -> Option<Vec<Vec<Content>>> {
    let all = symmetric_group
        .others
        .enumerate()
        .map(|(id, weights)| (id, weights.clone()))
        .chain(symmetric_group.chosen.iter().cloned());
    let all = all.unique().collect_vec();
    let possible = rule
        .variables
        .iter()
        .map(|variable| all.iter().filter(|one| variable.types.contains(&one.0)).cloned().collect_vec());
    let mut possible = possible.collect_vec();
    for (atom, weights) in rule.instance_atoms().zip(&production.places) {
        possible[atom.variable.index()] = vec![(atom.component, weights.clone())];
    }
    for (call, shown) in rule.predicate_atoms().zip(below) {
        for (variable, content) in call.arguments.iter().zip(&shown.parameters) {
            possible[variable.index()].retain(|one| one == content);
        }
    }
    let ways = possible.iter().map(Vec::len).fold(1, usize::saturating_mul);
    (ways <= super::MAX_SHARES).then(|| possible.into_iter().multi_cartesian_product().collect())
}
