//! Local search for a smaller selection of families.
//!
//! The input is an irredundant list of families that excludes all error markings, and the output is such a
//! list that is no longer. The greedy selection considers one family at a time. Here, each family is compared
//! with replacements that are derived without one of its productions and exclude the markings that only this
//! family excludes. A replacement may make a third family redundant.

use itertools::Itertools;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::Budget;

use super::{Case, Chosen, Excluded, one_family, retain_marked};
use crate::NotExplained;
use crate::grammar::Grammar;

/// The maximum total number of replacements that are tried.
const MAX_TRIED: usize = 60;
/// The number of markings, among those that only one family excludes, from which replacements are derived.
const MAX_MARKINGS: usize = 2;
/// The search is skipped if the number of families times the number of error markings exceeds this.
const MAX_SIZE: usize = 1 << 20;

/// Flags the entries of `all` that are needed to exclude the same markings as all of them together. Redundant
/// entries are dropped in the given `order`.
pub(super) fn needed(cases: &[Case], all: &[&Excluded], order: &[usize]) -> Vec<bool> {
    // For each marking of each case, the number of entries that exclude it.
    let mut counts = vec![0_u32; cases.iter().map(|case| case.errors.len()).sum()];
    let excluded_by = |at: usize| all[at].iter().flatten().positions(|is_excluded| *is_excluded);
    (0..all.len()).flat_map(excluded_by).for_each(|marking| counts[marking] += 1);
    let mut kept = vec![true; all.len()];
    for &at in order {
        if excluded_by(at).all(|marking| counts[marking] > 1) {
            kept[at] = false;
            excluded_by(at).for_each(|marking| counts[marking] -= 1);
        }
    }
    kept
}

/// The size of the description: the number of families, then the total size of their patterns.
fn effort(families: &[&Chosen]) -> (usize, usize) {
    (
        families.len(),
        families.iter().map(|chosen| chosen.pattern.size()).map(|(nodes, variants)| nodes + variants).sum(),
    )
}

/// Replaces families as long as that shortens the description. All of `reasons` are kept.
///
/// # Errors
/// The budget is exhausted.
pub(super) fn exchange(
    system: &System,
    grammar: &Grammar,
    cases: &[Case],
    families: &mut Vec<Chosen>,
    reasons: &[&Excluded],
    budget: &Budget,
) -> Result<(), NotExplained> {
    let markings: usize = cases.iter().map(|case| case.errors.len()).sum();
    let mut tried = 0;
    let mut at = 0;
    'again: while at < families.len() {
        if families.len() < 2 || markings.saturating_mul(families.len()) > MAX_SIZE {
            return Ok(());
        }
        let others: Vec<&Chosen> = families[..at].iter().chain(&families[at + 1..]).collect();
        let is_own = |case: usize, marking: usize| {
            families[at].excluded[case][marking]
                && !others.iter().any(|other| other.excluded[case][marking])
                && !reasons.iter().any(|excluded| excluded[case][marking])
        };
        let own: Vec<(usize, usize)> = (0..cases.len())
            .flat_map(|case| (0..cases[case].errors.len()).map(move |marking| (case, marking)))
            .filter(|(case, marking)| is_own(*case, *marking))
            .collect();
        let productions: Vec<usize> = families[at].family.productions.iter().copied().collect();
        let non_empty = productions.into_iter().filter(|id| !grammar.productions[*id].is_empty());
        for without in non_empty.collect::<Vec<_>>() {
            for (case, marking) in own.iter().take(MAX_MARKINGS) {
                if tried >= MAX_TRIED {
                    return Ok(());
                }
                tried += 1;
                budget.check()?;
                let instance = &cases[*case];
                let place = (&instance.tree, &instance.net, &instance.errors[*marking]);
                let Some(family) = one_family(system, grammar, place, |id| id != without) else { continue };
                if families.iter().any(|chosen| chosen.family == family) {
                    continue;
                }
                let new = Chosen::new(system, grammar, cases, family);
                budget.spend(new.work())?;
                if !own.iter().all(|(case, marking)| new.excluded[*case][*marking]) {
                    continue;
                }
                // Keep the new family, and drop the weakest of the others first.
                let all: Vec<&Chosen> = others.iter().copied().chain([&new]).collect();
                let excluded: Vec<&Excluded> =
                    all.iter().map(|chosen| &chosen.excluded).chain(reasons.iter().copied()).collect();
                let count =
                    |at: &usize| excluded[*at].iter().flatten().filter(|is_excluded| **is_excluded).count();
                let mut order: Vec<usize> = (0..all.len() - 1).collect();
                order.sort_by_key(count);
                let kept = needed(cases, &excluded, &order);
                let left: Vec<&Chosen> =
                    all.iter().zip(&kept).filter(|(_, kept)| **kept).map(|(chosen, _)| *chosen).collect();
                let before: Vec<&Chosen> = families.iter().collect();
                if effort(&left) < effort(&before) {
                    let place = kept.iter().take(at).filter(|kept| **kept).count();
                    families.remove(at);
                    retain_marked(families, &kept);
                    families.insert(place, new);
                    at = 0;
                    continue 'again;
                }
            }
        }
        at += 1;
    }
    Ok(())
}
