//! The small instances on which the invariants of a proof are selected and checked.
//!
//! The first instance serves as the example, unless `representative` finds a better one. The others are the
//! smallest instances of the system, up to some limits. Families are selected on some of them (`choose`). The
//! rest are checked afterwards, and may cause further families to be added (`writer`).

use std::collections::BTreeSet;

use paramcheck_rewriting_instance::enumerate::{smallest_size, trees_within};
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_instance::unfold::unfold_within;
use paramcheck_rewriting_model::rule::RuleId;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::limits::Budget;

use crate::NotExplained;
use crate::goal::{MAX_MARKINGS, marking_count};
use crate::profiles::Profile;

/// The maximum number of components of an instance.
const MAX_SIZE: usize = 24;
/// The maximum number of trees that are enumerated in search of a representative one.
pub(crate) const MAX_TREES: usize = 2_000;
/// The maximum number of further instances on which families are selected initially.
const MAX_CASES: usize = 12;
/// The maximum number of transitions of an instance.
pub(crate) const MAX_TRANSITIONS: usize = 20_000;
/// The maximum total number of markings of the instances for the selection, not counting the first.
const MAX_FURTHER: usize = 1 << 17;
/// The maximum number of instances that are checked after the selection.
const MAX_CHECKED: usize = 200;
/// The maximum total number of markings of the instances that are checked after the selection.
const MAX_CHECKED_MARKINGS: usize = 1 << 16;
/// The maximum number of instances that are checked by a SAT search, and their maximum size.
const MAX_LARGER: usize = 4;
const MAX_LARGER_SIZE: usize = 16;

/// A rewriting tree and its net.
pub(crate) type Instance = (RewritingTree, Net);

/// The small instances of a system, by purpose.
pub(crate) struct Instances {
    /// The instances on which families are selected.
    pub(crate) chosen_for: Vec<Instance>,
    /// The instances that are checked afterwards, in ascending order of size.
    pub(crate) checked: Vec<Instance>,
}

/// Enumerates the small instances of `system`. The first is the smallest representative one, or else the
/// largest one for the selection. The others follow in ascending order of size.
///
/// # Errors
/// The budget is exhausted.
pub(crate) fn instances(system: &System, budget: &Budget) -> Result<Instances, NotExplained> {
    let build = |tree: &RewritingTree| {
        unfold_within(system, tree, MAX_TRANSITIONS).filter(|net| marking_count(net) <= MAX_MARKINGS)
    };
    let mut first = None;
    let smallest = usize::try_from(smallest_size(system)).unwrap_or(usize::MAX);
    let mut others: Vec<Instance> = Vec::new();
    let mut checked: Vec<Instance> = Vec::new();
    let mut examined = 0;
    let mut room = MAX_FURTHER;
    let mut room_to_check = MAX_CHECKED_MARKINGS;
    'sizes: for size in smallest..=MAX_SIZE {
        let mut trees = trees_within(system, size, budget)?;
        while let Some(tree) = trees.next_within(budget)? {
            examined += 1;
            let is_full = others.len() >= MAX_CASES && (checked.len() >= MAX_CHECKED || room_to_check == 0);
            if examined > MAX_TREES || first.is_some() && is_full {
                break 'sizes;
            }
            let Some(net) = build(&tree) else {
                // Later instances are only larger.
                room_to_check = 0;
                continue;
            };
            let count = marking_count(&net);
            if first.is_none() && Profile::of(system, &tree).is_representative() {
                first = Some((tree, net));
            } else if others.len() < MAX_CASES && count <= room {
                room -= count;
                others.push((tree, net));
            } else if checked.len() < MAX_CHECKED && count <= room_to_check {
                room_to_check -= count;
                checked.push((tree, net));
            } else {
                room_to_check = 0;
            }
        }
    }
    let first = first.or_else(|| others.pop());
    Ok(Instances { chosen_for: first.into_iter().chain(others).collect(), checked })
}

/// Returns a few instances with about twice `size` components, or none if `size` is large already.
///
/// # Errors
/// The budget is exhausted.
pub(crate) fn larger(system: &System, size: usize, budget: &Budget) -> Result<Vec<Instance>, NotExplained> {
    let mut found = Vec::new();
    for size in (size + 1..=MAX_LARGER_SIZE.min(2 * size + 1)).rev() {
        let mut trees = trees_within(system, size, budget)?;
        while found.len() < MAX_CHECKED
            && let Some(tree) = trees.next_within(budget)?
        {
            found.push(tree);
        }
        if !found.is_empty() {
            break;
        }
    }

    let spread = found.iter().step_by(found.len() / MAX_LARGER + 1);
    Ok(spread
        .filter_map(|tree| Some((tree.clone(), unfold_within(system, tree, MAX_TRANSITIONS)?)))
        .collect())
}

/// The rules that are reachable from the root.
pub(crate) fn used_rules(system: &System) -> BTreeSet<RuleId> {
    let reachable = system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable);
    reachable.map(|(id, _)| id).collect()
}

/// The reachable rules that none of `trees` uses.
pub(crate) fn missing_rules<'a>(
    system: &System,
    trees: impl Iterator<Item = &'a RewritingTree>,
) -> BTreeSet<RuleId> {
    let mut missing = used_rules(system);
    for node in trees.flat_map(|tree| &tree.nodes) {
        missing.remove(&node.rule);
    }
    missing
}
