//! Which instance a proof is spelled out in.
//!
//! In: a system and an error. Out: an instance that has a marking in the error, for one that has none shows nothing of
//! why the error is not reached; if it can be, one that has nodes by all rules and that is *telling*, with several
//! components of one type, and not too many to read. Instances are looked at by size: all there are, and where they are
//! too many, one of each kind (`kinds`). Those with too few components for the error are passed over by counting
//! (`possible`), the others are searched.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use paramcheck_model::error::ErrorFormula;
use paramcheck_model::rule::RuleId;
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::enumerate::{smallest_size, trees_within};
use paramcheck_nets::instance::structure::Signature;
use paramcheck_nets::instance::unfold::unfold_within;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use crate::NotExplained;
use crate::goal::{MAX_MARKINGS, has_error};
use crate::instances::{Instance, MAX_TRANSITIONS, MAX_TREES, used_rules};
use crate::kinds::{Kind, Kinds};
use crate::possible::{counted, may_have_error};

/// No instance with more components is spelled out only because it has nodes by all rules.
const MAX_SHOWN: usize = 12;
/// No instance with more components is chosen of those that have too many markings to look at each.
const MAX_LARGE: usize = 16;
/// No more of them are searched for an error marking.
const MAX_SEARCHED: usize = 60;
/// In no instance with more components an error is searched for.
pub(crate) const MAX_FAR: usize = 64;
/// Of instances that have the same rules and as many components of each type, so many are searched for an error.
const MAX_ALIKE: usize = 3;

/// Whether one of the instances has an error marking.
///
/// # Errors
/// The budget ended.
pub(crate) fn have_error(
    system: &System,
    instances: &[Instance],
    error: &ErrorFormula,
    budget: &Budget,
) -> Result<bool, NotExplained> {
    for (_, net) in instances {
        if has_error(system, net, error, budget)? == Some(true) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Puts first the first telling instance that has an error marking, if there is one; whether there is.
///
/// # Errors
/// The budget ended.
pub(crate) fn put_telling_first(
    system: &System,
    error: &ErrorFormula,
    instances: &mut [Instance],
    budget: &Budget,
) -> Result<bool, NotExplained> {
    for position in 0..instances.len() {
        let (tree, net) = &instances[position];
        if Kind::of(system, tree).is_telling() && has_error(system, net, error, budget)? == Some(true) {
            instances[..=position].rotate_right(1);
            return Ok(true);
        }
    }
    Ok(false)
}

/// Looks at instances of up to so many components, the smallest first, until one is found: at all of them, and from where
/// they are too many, at one of each kind.
///
/// # Errors
/// The budget ended.
fn smallest_first<T>(
    system: &System,
    (error, largest): (Option<&ErrorFormula>, usize),
    budget: &Budget,
    mut look: impl FnMut(&Kind, RewritingTree) -> Result<ControlFlow<T>, NotExplained>,
) -> Result<Option<T>, NotExplained> {
    let smallest = usize::try_from(smallest_size(system)).unwrap_or(usize::MAX);
    let mut looked_at = 0;
    let mut from = smallest;
    'sizes: for size in smallest..=largest {
        from = size;
        let trees = trees_within(system, size, budget)?;
        let mut trees = trees.distinguished_by(&Signature::of(error));
        while let Some(tree) = trees.next_within(budget)? {
            looked_at += 1;
            if looked_at > MAX_TREES {
                break 'sizes;
            }
            if let ControlFlow::Break(found) = look(&Kind::of(system, &tree), tree)? {
                return Ok(Some(found));
            }
        }
    }
    if looked_at <= MAX_TREES {
        return Ok(None);
    }
    let types = error.map(counted).unwrap_or_default();
    let worth = |kind: &Kind| types.iter().map(|one| kind.counts[one.index()]).sum();
    let mut kinds = Kinds::new(system, &worth);
    for size in 0..=largest {
        let Some(trees) = kinds.next_size(budget)? else { return Ok(None) };
        for (kind, tree) in trees.into_iter().filter(|_| size >= from) {
            if let ControlFlow::Break(found) = look(&kind, tree)? {
                return Ok(Some(found));
            }
        }
    }
    Ok(None)
}

/// The smallest instance with nodes by all rules, if it is found.
///
/// # Errors
/// The budget ended.
pub(crate) fn smallest_with_all(
    system: &System,
    budget: &Budget,
) -> Result<Option<RewritingTree>, NotExplained> {
    let all = used_rules(system);
    smallest_first(system, (None, MAX_FAR), budget, |kind, tree| {
        Ok(if kind.rules.is_superset(&all) { ControlFlow::Break(tree) } else { ControlFlow::Continue(()) })
    })
}

/// The suitability of an instance, in ascending order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    has_all_rules: bool,
    is_telling: bool,
}

impl Rank {
    const BEST: Rank = Rank { has_all_rules: true, is_telling: true };

    fn of(kind: &Kind, all_rules: &BTreeSet<RuleId>) -> Rank {
        Rank { has_all_rules: kind.rules.is_superset(all_rules), is_telling: kind.is_telling() }
    }
}

/// The smallest instance of the highest rank that has an error marking and at most `largest` components. Instances
/// without a rank are skipped.
fn best_with_error(
    system: &System,
    error: &ErrorFormula,
    largest: usize,
    budget: &Budget,
    rank: impl Fn(&Kind) -> Option<Rank>,
) -> Result<Option<Instance>, NotExplained> {
    let (mut best, mut best_rank) = (None, None);
    let (mut searched, mut searched_by_kind) = (0, BTreeMap::new());
    smallest_first(system, (Some(error), largest), budget, |kind, tree| {
        if rank(kind) <= best_rank || !may_have_error(system, &kind.counts, error) {
            return Ok(ControlFlow::Continue(()));
        }
        let alike = searched_by_kind.entry(kind.clone()).or_insert(0);
        if *alike == MAX_ALIKE {
            return Ok(ControlFlow::Continue(()));
        }
        *alike += 1;
        searched += 1;
        if let Some(net) = unfold_within(system, &tree, MAX_TRANSITIONS)
            && has_error(system, &net, error, budget)? == Some(true)
        {
            (best, best_rank) = (Some((tree, net)), rank(kind));
        }
        let is_done = best_rank == Some(Rank::BEST) || searched >= MAX_SEARCHED;
        Ok(if is_done { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
    })?;
    Ok(best)
}

/// An instance that has an error marking but too many markings to look at each: if there is one, the smallest that
/// is telling and has nodes by all rules.
///
/// # Errors
/// The budget ended.
pub(crate) fn telling_large(
    system: &System,
    error: &ErrorFormula,
    budget: &Budget,
) -> Result<Option<Instance>, NotExplained> {
    let all = used_rules(system);
    best_with_error(system, error, MAX_LARGE, budget, |kind| {
        (kind.markings(system) > MAX_MARKINGS).then(|| Rank::of(kind, &all))
    })
}

/// The smallest instance with nodes by all rules that has an error marking, if it is small enough to be read: a telling
/// one, or else any.
///
/// # Errors
/// The budget ended.
pub(crate) fn with_all_rules(
    system: &System,
    error: &ErrorFormula,
    budget: &Budget,
) -> Result<Option<Instance>, NotExplained> {
    let all = used_rules(system);
    best_with_error(system, error, MAX_SHOWN, budget, |kind| {
        Some(Rank::of(kind, &all)).filter(|rank| rank.has_all_rules && kind.markings(system) <= MAX_MARKINGS)
    })
}

/// The smallest instance that has an error marking, however large it is, if it is found.
///
/// # Errors
/// The budget ended.
pub(crate) fn smallest_with_error(
    system: &System,
    error: &ErrorFormula,
    budget: &Budget,
) -> Result<Option<Instance>, NotExplained> {
    best_with_error(system, error, MAX_FAR, budget, |_| Some(Rank::BEST))
}
