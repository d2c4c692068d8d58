//! A check that every step preserves every set of a symmetric group, over all rewriting trees.
//!
//! The projections of each shape's sets are collected bottom-up. A partial set that some step does not
//! preserve is still propagated, because it may not extend to a complete set. The check fails only if such a
//! set reaches the root.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::summary::Summary;
use paramcheck_rewriting_rules::rule::{Rule, RuleId};
use paramcheck_rewriting_rules::system::System;

use super::SymmetricGroup;
use super::quantified_interaction::QuantifiedInteractions;
use crate::NotExplained;
use crate::grammar::Production;
use crate::set::Content;

/// The maximum number of combinations of a production and its children. Beyond it, the group is rejected.
const MAX_NODES: usize = 20_000;

/// The information about a partial set that is visible at the root of its subtree.
#[derive(Clone, PartialEq)]
struct Interface {
    parameters: Vec<Content>,
    summary: Summary,
    is_kept: bool,
}

/// Returns whether all sets of the group are shown to be preserved.
///
/// # Errors
/// The budget is exhausted.
pub(super) fn holds(
    system: &System,
    quantified_interactions: &mut QuantifiedInteractions<'_>,
    symmetric_group: &SymmetricGroup,
    productions: &[Production],
    budget: &Budget,
) -> Result<bool, NotExplained> {
    let mut interfaces: BTreeMap<usize, Vec<Interface>> = BTreeMap::new();
    let mut done = BTreeSet::new();

    loop {
        budget.check()?;
        let before = done.len();
        for (number, production) in productions.iter().enumerate() {
            let rule = &system.rules[production.rule];
            let counts = production.children.iter().map(|child| 0..interfaces.get(child).map_or(0, Vec::len));
            for positions in counts.collect_vec().into_iter().multi_cartesian_product() {
                if done.len() > MAX_NODES {
                    return Ok(false);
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
                    return Ok(false);
                };

                for bound in bindings {
                    let new = at_node(
                        system,
                        symmetric_group.kind,
                        production.rule,
                        quantified_interactions,
                        bound,
                        &below,
                    );
                    if production.shape == 0
                        && !(new.is_kept && quantified_interactions.is_whole(&new.summary))
                    {
                        return Ok(false);
                    }
                    let known = interfaces.entry(production.shape).or_default();
                    known.extend((!known.contains(&new)).then_some(new));
                }
            }
        }

        if done.len() == before {
            return Ok(interfaces.contains_key(&0));
        }
    }
}

fn at_node(
    system: &System,
    kind: InvariantKind,
    id: RuleId,
    quantified_interactions: &mut QuantifiedInteractions<'_>,
    mut bound: Vec<Content>,
    below: &[Interface],
) -> Interface {
    let rule = &system.rules[id];
    let summaries = below.iter().map(|child| &child.summary).collect_vec();
    let (summary, is_kept) = quantified_interactions.at_node(kind, id, &bound, &summaries);
    let is_kept = is_kept && below.iter().all(|child| child.is_kept) && keeps(system, kind, rule, &bound);
    bound.truncate(rule.parameter_count);
    Interface { parameters: bound, summary, is_kept }
}

/// Whether the internal steps and the unquantified interactions of a rule preserve a set with these contents.
fn keeps(system: &System, kind: InvariantKind, rule: &Rule, bound: &[Content]) -> bool {
    let effects = |port, (component, weights): &Content| {
        let transitions =
            system.types[*component].transitions.iter().filter(|transition| transition.port == port);
        transitions
            .map(|transition| (weights[transition.from.index()], weights[transition.to.index()]))
            .collect_vec()
    };

    let mut all = Vec::new();
    for atom in rule.instance_atoms() {
        all.extend(effects(None, &bound[atom.variable.index()]));
    }
    for interaction in rule.interactions.iter().filter(|interaction| !interaction.is_quantified()) {
        let mut sums = BTreeSet::from([(0, 0)]);
        for (port, variable) in &interaction.participants {
            let pairs = sums.into_iter().cartesian_product(effects(Some(*port), &bound[variable.index()]));
            sums = pairs.map(|((pre, post), (from, to))| (pre + from, post + to)).collect();
        }
        all.extend(sums);
    }
    all.into_iter().all(|(pre, post)| kind.admits_transition(pre, post))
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
