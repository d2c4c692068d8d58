//! The instances that the sets of a proof are held against.
//!
//! In: a system. Out: the first of them is the one that sets are spelled out in, unless `telling` finds a better one;
//! the others are the smallest there are, so many as there is room for. Sets are chosen for some of these (`choose`);
//! the rest are looked at afterwards, and what they need beside is added (`writer`).

use std::collections::BTreeSet;

use paramcheck_model::rule::RuleId;
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::enumerate::{smallest_size, trees_within};
use paramcheck_nets::instance::net::Net;
use paramcheck_nets::instance::unfold::unfold_within;
use paramcheck_text::limits::Budget;

use crate::NotExplained;
use crate::goal::{MAX_MARKINGS, marking_count};
use crate::kinds::Kind;

/// No instance with more components is looked at.
const MAX_SIZE: usize = 24;
/// No more instances are looked at to find a telling one.
pub(crate) const MAX_TREES: usize = 2_000;
/// For no more instances sets are chosen from the start.
const MAX_CASES: usize = 12;
/// No instance with more transitions is looked at.
pub(crate) const MAX_TRANSITIONS: usize = 20_000;
/// Beside the first instance, those that have at most so many markings together.
const MAX_FURTHER: usize = 1 << 17;
/// No more instances are held against sets that were chosen for others.
const MAX_CHECKED: usize = 200;
/// These have at most so many markings together.
const MAX_CHECKED_MARKINGS: usize = 1 << 16;

/// An instance.
pub(crate) type Instance = (RewritingTree, Net);

/// See the module's text.
pub(crate) struct Instances {
    /// Those that sets are chosen for.
    pub(crate) chosen_for: Vec<Instance>,
    /// Those that the sets are held against afterwards, by size.
    pub(crate) checked: Vec<Instance>,
}

/// The instances in which a proof of `system` is shown: first the smallest telling one, or else the largest there is;
/// then the smallest others, as far as there is room.
///
/// # Errors
/// The budget ended.
pub(crate) fn instances(system: &System, budget: &Budget) -> Result<Instances, NotExplained> {
    let made = |tree: &RewritingTree| {
        unfold_within(system, tree, MAX_TRANSITIONS).filter(|net| marking_count(net) <= MAX_MARKINGS)
    };
    let mut first = None;
    let smallest = usize::try_from(smallest_size(system)).unwrap_or(usize::MAX);
    let (mut others, mut checked): (Vec<Instance>, Vec<Instance>) = (Vec::new(), Vec::new());
    let (mut looked_at, mut room, mut room_to_check) = (0, MAX_FURTHER, MAX_CHECKED_MARKINGS);
    'sizes: for size in smallest..=MAX_SIZE {
        let mut trees = trees_within(system, size, budget)?;
        while let Some(tree) = trees.next_within(budget)? {
            looked_at += 1;
            let is_full = others.len() >= MAX_CASES && (checked.len() >= MAX_CHECKED || room_to_check == 0);
            if looked_at > MAX_TREES || first.is_some() && is_full {
                break 'sizes;
            }
            let Some(net) = made(&tree) else {
                // What comes later is larger.
                room_to_check = 0;
                continue;
            };
            let count = marking_count(&net);
            if first.is_none() && Kind::of(system, &tree).is_telling() {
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

/// The rules that some tree has a node by.
pub(crate) fn used_rules(system: &System) -> BTreeSet<RuleId> {
    let reachable = system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable);
    reachable.map(|(id, _)| id).collect()
}

/// The rules by which no node of the trees is.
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
