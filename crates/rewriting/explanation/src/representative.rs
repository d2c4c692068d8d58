//! The choice of the example instance for a proof.
//!
//! The example should have an error marking, or else it cannot show why the error is unreachable. Preferably
//! it also uses all rules, is small enough to read, and is *representative*: it has at least three components
//! of one type.
//!
//! Instances are examined in ascending order of size. If there are too many, only one of each profile is
//! examined (`profiles`). Those with too few components for the error are skipped (`possible`), and the
//! others are searched.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use paramcheck_rewriting_instance::enumerate::{smallest_size, trees_within};
use paramcheck_rewriting_instance::structure::Signature;
use paramcheck_rewriting_instance::unfold::unfold_within;
use paramcheck_rewriting_model::error::ErrorFormula;
use paramcheck_rewriting_model::rule::RuleId;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use crate::NotExplained;
use crate::goal::{MAX_MARKINGS, has_error};
use crate::instances::{Instance, MAX_TRANSITIONS, MAX_TREES, used_rules};
use crate::possible::{counted, may_have_error};
use crate::profiles::{Profile, Profiles};

/// The maximum number of components of an instance that is preferred for using all rules.
const MAX_SHOWN: usize = 12;
/// The maximum number of components of a representative instance that is too large to enumerate.
const MAX_LARGE: usize = 16;
/// The maximum number of instances that are searched for an error marking.
const MAX_SEARCHED: usize = 60;
/// The maximum number of components of any instance that is searched for an error marking.
pub(crate) const MAX_SEARCH_SIZE: usize = 64;
/// The maximum number of instances of one profile that are searched for an error marking.
const MAX_ALIKE: usize = 3;

/// Returns whether one of the instances has an error marking.
///
/// # Errors
/// The budget is exhausted.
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

/// Moves the first representative instance with an error marking to the front. Returns whether it exists.
///
/// # Errors
/// The budget is exhausted.
pub(crate) fn put_representative_first(
    system: &System,
    error: &ErrorFormula,
    instances: &mut [Instance],
    budget: &Budget,
) -> Result<bool, NotExplained> {
    for position in 0..instances.len() {
        let (tree, net) = &instances[position];
        if Profile::of(system, tree).is_representative()
            && has_error(system, net, error, budget)? == Some(true)
        {
            instances[..=position].rotate_right(1);
            return Ok(true);
        }
    }
    Ok(false)
}

/// Visits the instances of up to `largest` components in ascending order of size, until the callback breaks.
/// Once there are too many trees, it visits only one of each profile.
///
/// # Errors
/// The budget is exhausted.
fn smallest_first<T>(
    system: &System,
    (error, largest): (Option<&ErrorFormula>, usize),
    budget: &Budget,
    mut visit: impl FnMut(&Profile, RewritingTree) -> Result<ControlFlow<T>, NotExplained>,
) -> Result<Option<T>, NotExplained> {
    let smallest = usize::try_from(smallest_size(system)).unwrap_or(usize::MAX);
    let mut examined = 0;
    let mut from = smallest;
    'sizes: for size in smallest..=largest {
        from = size;
        let trees = trees_within(system, size, budget)?;
        let mut trees = trees.distinguished_by(&Signature::of(error));
        while let Some(tree) = trees.next_within(budget)? {
            examined += 1;
            if examined > MAX_TREES {
                break 'sizes;
            }
            if let ControlFlow::Break(found) = visit(&Profile::of(system, &tree), tree)? {
                return Ok(Some(found));
            }
        }
    }
    if examined <= MAX_TREES {
        return Ok(None);
    }
    let types = error.map(counted).unwrap_or_default();
    let worth = |profile: &Profile| types.iter().map(|component| profile.counts[component.index()]).sum();
    let mut profiles = Profiles::new(system, &worth);
    for size in 0..=largest {
        let Some(trees) = profiles.next_size(budget)? else { return Ok(None) };
        for (profile, tree) in trees.into_iter().filter(|_| size >= from) {
            if let ControlFlow::Break(found) = visit(&profile, tree)? {
                return Ok(Some(found));
            }
        }
    }
    Ok(None)
}

/// Returns the smallest instance that uses all rules, if it is found.
///
/// # Errors
/// The budget is exhausted.
pub(crate) fn smallest_with_all(
    system: &System,
    budget: &Budget,
) -> Result<Option<RewritingTree>, NotExplained> {
    let all = used_rules(system);
    smallest_first(system, (None, MAX_SEARCH_SIZE), budget, |profile, tree| {
        Ok(if profile.rules.is_superset(&all) { ControlFlow::Break(tree) } else { ControlFlow::Continue(()) })
    })
}

/// The suitability of an instance, in ascending order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    has_all_rules: bool,
    is_representative: bool,
}

impl Rank {
    const BEST: Rank = Rank { has_all_rules: true, is_representative: true };

    fn of(profile: &Profile, all_rules: &BTreeSet<RuleId>) -> Rank {
        Rank {
            has_all_rules: profile.rules.is_superset(all_rules),
            is_representative: profile.is_representative(),
        }
    }
}

/// The smallest instance of the highest rank that has an error marking and at most `largest` components.
/// Instances without a rank are skipped.
fn best_with_error(
    system: &System,
    error: &ErrorFormula,
    largest: usize,
    budget: &Budget,
    rank: impl Fn(&Profile) -> Option<Rank>,
) -> Result<Option<Instance>, NotExplained> {
    let mut best = None;
    let mut best_rank = None;
    let mut searched = 0;
    let mut searched_by_profile = BTreeMap::new();
    smallest_first(system, (Some(error), largest), budget, |profile, tree| {
        if rank(profile) <= best_rank || !may_have_error(system, &profile.counts, error) {
            return Ok(ControlFlow::Continue(()));
        }
        let alike = searched_by_profile.entry(profile.clone()).or_insert(0);
        if *alike == MAX_ALIKE {
            return Ok(ControlFlow::Continue(()));
        }
        *alike += 1;
        searched += 1;
        if let Some(net) = unfold_within(system, &tree, MAX_TRANSITIONS)
            && has_error(system, &net, error, budget)? == Some(true)
        {
            (best, best_rank) = (Some((tree, net)), rank(profile));
        }
        let is_done = best_rank == Some(Rank::BEST) || searched >= MAX_SEARCHED;
        Ok(if is_done { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
    })?;
    Ok(best)
}

/// Returns an instance that has an error marking and is too large to enumerate. It prefers the smallest one
/// that is representative and uses all rules.
///
/// # Errors
/// The budget is exhausted.
pub(crate) fn large_representative(
    system: &System,
    error: &ErrorFormula,
    budget: &Budget,
) -> Result<Option<Instance>, NotExplained> {
    let all = used_rules(system);
    best_with_error(system, error, MAX_LARGE, budget, |profile| {
        (profile.markings(system) > MAX_MARKINGS).then(|| Rank::of(profile, &all))
    })
}

/// Returns the smallest instance that uses all rules and has an error marking, if it is small enough to read.
/// It prefers a representative one.
///
/// # Errors
/// The budget is exhausted.
pub(crate) fn with_all_rules(
    system: &System,
    error: &ErrorFormula,
    budget: &Budget,
) -> Result<Option<Instance>, NotExplained> {
    let all = used_rules(system);
    best_with_error(system, error, MAX_SHOWN, budget, |profile| {
        Some(Rank::of(profile, &all))
            .filter(|rank| rank.has_all_rules && profile.markings(system) <= MAX_MARKINGS)
    })
}

/// Returns the smallest instance that has an error marking, if it is found, even if it is too large to read.
///
/// # Errors
/// The budget is exhausted.
pub(crate) fn smallest_with_error(
    system: &System,
    error: &ErrorFormula,
    budget: &Budget,
) -> Result<Option<Instance>, NotExplained> {
    best_with_error(system, error, MAX_SEARCH_SIZE, budget, |_| Some(Rank::BEST))
}
