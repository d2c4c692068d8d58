//! Splitting of families into parts that are easier to describe.
//!
//! A role of a pattern may have several variants for one rule. If these variants contribute the same places
//! and lead to the same roles, one description covers them ("one of the children"). Otherwise each variant
//! becomes a pattern of its own, unless the role is recursive.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_rewriting_model::system::System;

use super::{Case, Chosen, retain_marked};
use crate::fixpoint::reachable;
use crate::grammar::Grammar;
use crate::pattern::{Pattern, Places, Start, Variant};

/// The maximum number of parts of a pattern.
const MAX_PARTS: usize = 6;

/// Splits each family that needs several descriptions, provided that its parts exclude the same markings.
/// Returns whether any family was split.
pub(super) fn split_families(
    system: &System,
    grammar: &Grammar,
    cases: &[Case],
    families: &mut Vec<Chosen>,
) -> bool {
    let before = families.len();
    let mut all = Vec::new();
    for whole in families.drain(..) {
        let parts = if whole.is_all { parts(system, &whole.pattern) } else { Vec::new() };
        if parts.len() < 2 {
            all.push(whole);
            continue;
        }
        let parts = parts.into_iter().map(|pattern| whole.part(system, grammar, cases, pattern));
        let parts: Vec<Chosen> = parts.collect();
        let is_all = whole.excluded.iter().enumerate().all(|(case, markings)| {
            let excludes = |at: usize| parts.iter().any(|part| part.excluded[case][at]);
            markings.iter().enumerate().all(|(at, is_excluded)| !is_excluded || excludes(at))
        });
        if is_all { all.extend(parts) } else { all.push(whole) }
    }
    *families = all;
    families.len() > before
}

fn parts(system: &System, whole: &Pattern) -> Vec<Pattern> {
    let mut done = Vec::new();
    let mut open = vec![whole.clone()];
    while let Some(pattern) = open.pop() {
        let Some((role, groups)) = differing_variants(&pattern) else {
            done.push(pattern);
            continue;
        };
        if done.len() + open.len() + groups.len() > MAX_PARTS {
            return Vec::new();
        }
        for kept in &groups {
            let is_other = |at: usize| groups.iter().any(|group| group != kept && group.contains(&at));
            let mut part = pattern.clone();
            let is_kept: Vec<bool> = (0..part.roles[role].variants.len()).map(|at| !is_other(at)).collect();
            retain_marked(&mut part.roles[role].variants, &is_kept);
            open.push(part.simplified(system));
        }
    }
    done.reverse();
    done
}

/// Indices of variants, grouped by the places that they contribute and the roles that they lead to.
type Alike<'a> = BTreeMap<(&'a [Places], Vec<Option<usize>>), Vec<usize>>;

/// Finds a role whose variants for one rule need different descriptions. Returns the role, and the indices of
/// these variants grouped by description.
fn differing_variants(pattern: &Pattern) -> Option<(usize, Vec<Vec<usize>>)> {
    for (number, role) in pattern.roles.iter().enumerate() {
        if leads_back(pattern, number) {
            continue;
        }
        let mut by_rule: BTreeMap<(&str, &[Start]), Alike<'_>> = BTreeMap::new();
        // A pass-through variant contributes nothing to the description.
        for (at, variant) in role.variants.iter().enumerate().filter(|(_, variant)| !variant.is_pass()) {
            let mut below = variant.below.clone();
            below.sort_unstable();
            let own = by_rule.entry((&variant.rule, &variant.starts)).or_default();
            own.entry((&variant.places, below)).or_default().push(at);
        }
        // A set that starts here and a different one that starts further down need two descriptions.
        for ((rule, starts), groups) in &mut by_rule {
            let named_variants = groups.values().flatten().map(|at| &role.variants[*at]);
            let next = reached(pattern, named_variants.flat_map(Variant::roles));
            let passes = role.variants.iter().enumerate().filter(|(_, variant)| {
                let mut below = variant.below.iter().flatten();
                let diverges = below.all(|below| *below != number && !next.contains(below));
                variant.is_pass() && (variant.rule == **rule && variant.starts == **starts) && diverges
            });
            let passes: Vec<usize> = passes.map(|(at, _)| at).collect();
            if !passes.is_empty() {
                groups.insert((&[], vec![Some(usize::MAX)]), passes);
            }
        }
        if let Some(groups) = by_rule.into_values().find(|groups| groups.len() > 1) {
            return Some((number, groups.into_values().collect()));
        }
    }
    None
}

/// The roles that are reachable from `from`, including these.
fn reached(pattern: &Pattern, from: impl Iterator<Item = usize>) -> BTreeSet<usize> {
    reachable(from, |role| pattern.roles[role].variants.iter().flat_map(Variant::roles))
}

/// Whether `role` can recur below one of its variants that is not a pass-through.
fn leads_back(pattern: &Pattern, role: usize) -> bool {
    let named_variants = pattern.roles[role].variants.iter().filter(|variant| !variant.is_pass());
    reached(pattern, named_variants.flat_map(Variant::roles)).contains(&role)
}
