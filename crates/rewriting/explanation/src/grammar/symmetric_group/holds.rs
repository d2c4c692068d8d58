//! A check that every step preserves every set of a symmetric group, over all rewriting trees.
//!
//! The projections of each shape's sets are collected bottom-up. A partial set that some step does not
//! preserve is still propagated, because it may not extend to a complete set. The check fails only if such a
//! set reaches the root.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_rewriting_direct::summary::Summary;
use paramcheck_rewriting_model::rule::Rule;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::SymmetricGroup;
use crate::NotExplained;
use crate::grammar::join::Steps;
use crate::grammar::quantified_interaction::QuantifiedInteractions;
use crate::grammar::{Content, Dropped, Production};

/// The maximum number of combinations of a production and its children. Beyond it, the group is rejected.
const MAX_NODES: usize = 20_000;

/// The information about a partial set that is visible at the root of its subtree.
#[derive(Clone, PartialEq)]
struct Interface {
    parameters: Vec<Content>,
    summary: Summary,
    is_kept: bool,
}

/// Returns the dead transitions that the group may rely on, or `None` unless all its sets are shown to be
/// preserved.
///
/// # Errors
/// The budget is exhausted.
pub(super) fn holds(
    system: &System,
    dropped: &[Dropped],
    quantified_interactions: &mut QuantifiedInteractions<'_>,
    symmetric_group: &SymmetricGroup,
    (root, productions): (usize, &[Production]),
    budget: &Budget,
) -> Result<Option<BTreeSet<usize>>, NotExplained> {
    let mut needs = quantified_interactions.needs.clone();
    let mut interfaces: BTreeMap<usize, Vec<Interface>> = BTreeMap::new();
    let mut done = BTreeSet::new();
    loop {
        budget.check()?;
        let before = done.len();
        for (number, production) in productions.iter().enumerate() {
            let rule = &system.rules[production.rule];
            let steps = Steps { system, rule: (production.rule, rule), kind: symmetric_group.kind, dropped };
            let counts = production.children.iter().map(|child| 0..interfaces.get(child).map_or(0, Vec::len));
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
                    .map(|(child, at)| interfaces[child][at].clone())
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
                    let known = interfaces.entry(production.shape).or_default();
                    known.extend((!known.contains(&new)).then_some(new));
                }
            }
        }
        if done.len() == before {
            return Ok(interfaces.contains_key(&root).then_some(needs));
        }
    }
}

fn at_node(
    steps: &Steps<'_>,
    quantified_interactions: &mut QuantifiedInteractions<'_>,
    mut bound: Vec<Content>,
    below: &[Interface],
    needs: &mut BTreeSet<usize>,
) -> Interface {
    let (id, rule) = steps.rule;
    let summaries = below.iter().map(|child| &child.summary).collect_vec();
    let (summary, by_quantified_interactions) =
        quantified_interactions.at_node(steps.kind, id, &bound, &summaries);
    let by_interactions = steps.all_keep(&bound).map(|(needed, _)| needs.extend(needed)).is_some();
    let alone = rule.instance_atoms().all(|atom| steps.keeps_internal(&bound[atom.variable.index()]));
    bound.truncate(rule.parameter_count);
    Interface {
        parameters: bound,
        summary,
        is_kept: by_quantified_interactions
            && by_interactions
            && alone
            && below.iter().all(|child| child.is_kept),
    }
}

/// The contents of a rule's variables that are consistent with all atoms, or `None` if there are too many.
fn bindings(
    symmetric_group: &SymmetricGroup,
    rule: &Rule,
    production: &Production,
    below: &[Interface],
) -> Option<Vec<Vec<Content>>> {
    let all = symmetric_group
        .others
        .enumerate()
        .map(|(id, weights)| (id, weights.clone()))
        .chain(symmetric_group.chosen.iter().cloned());
    let all = all.unique().collect_vec();
    let possible = rule.variables.iter().map(|variable| {
        all.iter().filter(|content| variable.types.contains(&content.0)).cloned().collect_vec()
    });
    let mut possible = possible.collect_vec();
    for (atom, weights) in rule.instance_atoms().zip(&production.places) {
        possible[atom.variable.index()] = vec![(atom.component, weights.clone())];
    }
    for (call, interfaces) in rule.predicate_atoms().zip(below) {
        for (variable, content) in call.arguments.iter().zip(&interfaces.parameters) {
            possible[variable.index()].retain(|known| known == content);
        }
    }
    let count = possible.iter().map(Vec::len).fold(1, usize::saturating_mul);
    (count <= super::MAX_SHARES).then(|| possible.into_iter().multi_cartesian_product().collect())
}
