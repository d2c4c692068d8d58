//! One set over all components, in place of several that each run along some of them.
//!
//! Families that exclude all error markings come in; as many or fewer go out. Each was derived with as few places
//! as can be, so in a tree it follows the paths to the components of one error. A person says "the token is
//! somewhere" instead: the same states, of every component. Such a family is taken where it replaces several.

use std::collections::BTreeSet;

use paramcheck_model::component::TypeId;
use paramcheck_model::system::System;
use paramcheck_text::limits::Budget;

use super::{Case, Chosen, Excluded, MAX_LENGTH, exchange};
use crate::family::Family;
use crate::grammar::{Grammar, Production, Weights, is_nothing};
use crate::pattern::Pattern;
use crate::{NotExplained, sentence};

/// No more families are tried.
const MAX_TRIED: usize = 24;

/// What sets have of single components.
type Contents<'a> = BTreeSet<(TypeId, &'a Weights)>;

/// See the module's text. `reasons` are there beside the families, and stay.
///
/// # Errors
/// The budget ended.
pub(super) fn prefer_whole(
    system: &System,
    grammar: &Grammar,
    cases: &[Case],
    families: &mut Vec<Chosen>,
    reasons: &[&Excluded],
    budget: &Budget,
) -> Result<(), NotExplained> {
    let tried: BTreeSet<_> = families.iter().flat_map(|one| variants(system, grammar, &one.family)).collect();
    for (root, contents) in tried.iter().take(MAX_TRIED) {
        if families.len() < 2 {
            break;
        }
        budget.check().map_err(NotExplained::Stopped)?;
        let Some(family) = whole(system, grammar, *root, contents) else { continue };
        let pattern = Pattern::of(system, grammar, &family);
        if !pattern.is_single() || sentence::length(system, &pattern) > MAX_LENGTH {
            continue;
        }
        let new = Chosen { pattern, ..Chosen::excluding(grammar, cases, &family) };
        budget.spend(new.work()).map_err(NotExplained::Stopped)?;
        let all = families.iter().chain([&new]).map(|one| &one.excluded).chain(reasons.iter().copied());
        let last_first: Vec<usize> = (0..families.len()).rev().collect();
        let kept = exchange::needed(cases, &all.collect::<Vec<_>>(), &last_first);
        if kept.iter().filter(|is_kept| !**is_kept).count() > 1 {
            let mut kept = kept.into_iter();
            families.retain(|_| kept.next() == Some(true));
            families.insert(0, new);
        }
    }
    Ok(())
}

/// What a production has of each component that its rule creates.
fn contents_of<'a>(system: &System, production: &'a Production) -> Contents<'a> {
    let types = system.rules[production.rule].instance_atoms().map(|atom| atom.component);
    types.zip(&production.places).collect()
}

/// The family's root with its contents, and with all but one of them: that by which its sets end half way.
fn variants<'a>(system: &System, grammar: &'a Grammar, family: &Family) -> Vec<(usize, Contents<'a>)> {
    let all = family.productions.iter().flat_map(|id| contents_of(system, &grammar.productions[*id]));
    let all: Contents<'a> = all.filter(|(_, weights)| !is_nothing(weights)).collect();
    let has_other = |one: &&(TypeId, &Weights)| all.iter().filter(|other| other.0 == one.0).count() > 1;
    let fewer = all.iter().filter(has_other).map(|one| &all - &Contents::from([*one]));
    fewer.chain([all.clone()]).map(|contents| (family.root, contents)).collect()
}

/// The sets that have one of `contents` of every component of their types, and nothing of others; `None` if no
/// instance has one.
fn whole(system: &System, grammar: &Grammar, root: usize, contents: &Contents<'_>) -> Option<Family> {
    let fits = |one: (TypeId, &Weights)| match is_nothing(one.1) {
        true => contents.iter().all(|other| other.0 != one.0),
        false => contents.contains(&one),
    };
    let mut waiting: Vec<(usize, &Production)> = (grammar.productions.iter().enumerate())
        .filter(|(_, one)| one.needs.is_empty() && contents_of(system, one).into_iter().all(fits))
        .collect();
    // From the leaves up, so that every production is part of a finite derivation.
    let mut family = Family { root, productions: BTreeSet::new() };
    let mut derived = BTreeSet::new();
    loop {
        let is_ready = |one: &Production| one.children.iter().all(|child| derived.contains(child));
        let ready: Vec<_> = waiting.extract_if(.., |(_, one)| is_ready(one)).collect();
        if ready.is_empty() {
            family.trim(grammar);
            return derived.contains(&root).then_some(family);
        }
        family.productions.extend(ready.iter().map(|(id, _)| *id));
        derived.extend(ready.iter().map(|(_, one)| one.shape));
    }
}
