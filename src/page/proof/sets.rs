//! The sets of an explanation, spelled out and drawn in any instance: as the certificate derives them there.

use std::collections::BTreeSet;

use itertools::Itertools;

use paramcheck_explanation::pattern::{Pattern, Way};
use paramcheck_explanation::{Explained, Explanation, ShownSet};
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

use super::{ProofMember, ProofSet};
use crate::page::{Instance, Picture, PictureKind, Refusal, Selection, drawing};
use crate::picture::View;

/// No more families of sets are shown.
pub(super) const MAX_FAMILIES: usize = 24;
/// No more sets of one family are drawn.
const MAX_MEMBERS: usize = 4;
/// No pattern is read in more ways.
const MAX_READINGS: u64 = 20_000;

/// A set of places: per component the weights of its states.
type Weights = Vec<Vec<i64>>;

/// The families that exclude the error, then those by which interactions never fire; each once.
pub(super) fn families(explanation: &Explanation) -> Vec<&ShownSet> {
    let mut all = explanation.reason.sets.iter().collect_vec();
    for set in explanation.never_fires.iter().flat_map(|never| &never.reason.sets) {
        if number(&all, set).is_none() {
            all.push(set);
        }
    }
    all
}

/// The number of a family among these, from 1.
pub(super) fn number(all: &[&ShownSet], set: &ShownSet) -> Option<usize> {
    let is_same =
        |one: &&ShownSet| one.kind == set.kind && one.pattern == set.pattern && one.alike == set.alike;
    all.iter().position(is_same).map(|position| position + 1)
}

/// The instance of the explanation; or another that it names, if more families have a set there.
pub(super) fn telling(system: &System, explained: &Explained, budget: &Budget) -> Instance {
    let Explained { explanation, tree, net, .. } = explained;
    let families = families(explanation);
    let shown = || families.iter().take(MAX_FAMILIES);
    let missing = |instance: &Instance| {
        shown()
            .filter(|set| members(system, explained, set, instance).is_none_or(|all| all.is_empty()))
            .count()
    };
    let terms = shown()
        .filter_map(|set| Some(&set.elsewhere.as_ref()?.instance))
        .chain(&explanation.smallest_with_all);
    let others = terms.unique().filter_map(|term| {
        super::chosen(system, &Selection { size: None, tree: Some(term.clone()) }, budget).ok().flatten()
    });
    let own = Instance { tree: tree.clone(), net: net.clone(), term: explanation.instance.clone() };
    let best = others.min_by_key(|other| (missing(other), other.tree.size()));
    best.filter(|best| missing(best) < missing(&own)).unwrap_or(own)
}

/// The families with their first sets in `instance`.
pub(super) fn shown(
    system: &System,
    explained: &Explained,
    instance: &Instance,
    budget: &Budget,
) -> Result<Vec<ProofSet>, Refusal> {
    let show = |(set, number): (&ShownSet, usize)| {
        budget.check()?;
        let all = members(system, explained, set, instance).ok_or_else(|| {
            Refusal::new("the proof has too many sets in this instance").help("choose a smaller one")
        })?;
        // Backwards, the sets of the first components come first.
        let members = all.iter().rev().zip(1..=MAX_MEMBERS).map(|(weights, nth)| {
            let nth = if all.len() > 1 { format!(".{nth}") } else { String::new() };
            member(system, instance, weights, format!("Set {number}{nth} ({})", set.kind))
        });
        let alike = set.alike_summaries.iter().filter(|other| **other != set.summary).unique();
        Ok(ProofSet {
            kind: set.kind.clone(),
            summary: summary(set),
            alike: alike.take(MAX_MEMBERS).cloned().collect(),
            because: with_list(&set.because, &set.steps),
            members: members.collect(),
        })
    };
    families(&explained.explanation).into_iter().zip(1..=MAX_FAMILIES).map(show).collect()
}

/// What always holds of a family.
fn summary(set: &ShownSet) -> String {
    if set.nodes.is_empty() {
        with_list(&set.says, &set.places)
    } else if set.kind.parse().is_ok_and(InvariantKind::is_weighted) {
        // A picture does not show what is added up.
        format!("{} ({})", set.summary, set.nodes.iter().chain(&set.places).join("; "))
    } else {
        set.summary.clone()
    }
}

fn with_list(head: &str, items: &[String]) -> String {
    if items.is_empty() { head.to_owned() } else { format!("{head}: {}", items.join("; ")) }
}

/// The sets of a family that have places in `instance`; `None` where they are too many to be listed.
fn members(
    system: &System,
    explained: &Explained,
    set: &ShownSet,
    instance: &Instance,
) -> Option<BTreeSet<Weights>> {
    let (Instance { tree, net, .. }, kind) = (instance, set.kind.parse::<InvariantKind>().ok()?);
    let mut all = BTreeSet::new();
    for pattern in [&set.pattern].into_iter().chain(&set.alike) {
        all.extend(
            match explained.derivations.iter().find(|one| one.kind() == kind && one.pattern == *pattern) {
                Some(derivation) => derivation.sets_in(tree, net),
                // The explanation has taken a derivation apart. A pattern lists its sets without a bound.
                None if readings(system, pattern, tree) <= MAX_READINGS => pattern.sets_in(system, tree, net),
                None => return None,
            },
        );
    }
    let initial = net.initial();
    all.retain(|weights: &Weights| {
        let marked = weights.iter().zip(initial.iter()).map(|(weights, state)| weights[state.index()]);
        kind.admits_initial(marked.sum()) && weights.iter().flatten().any(|&weight| weight != 0)
    });
    Some(all)
}

/// In how many ways at most a pattern is read along a tree, dead ends included.
fn readings(system: &System, pattern: &Pattern, tree: &RewritingTree) -> u64 {
    // Per node and role; children come after their parent.
    let mut counts: Vec<Vec<u64>> = vec![Vec::new(); tree.nodes.len()];
    for (position, node) in tree.nodes.iter().enumerate().rev() {
        let of_way = |way: &Way| {
            let below = node.children.iter().zip(&way.below);
            below.filter_map(|(&child, &role)| Some(counts[child][role?])).fold(1, u64::saturating_mul)
        };
        let of_roles = pattern.roles.iter().map(|role| {
            let ways = role.ways.iter().filter(|way| way.rule == system.rules[node.rule].label);
            ways.map(of_way).fold(0, u64::saturating_add).max(1)
        });
        counts[position] = of_roles.collect();
    }
    counts[0].first().copied().unwrap_or(0)
}

fn member(
    system: &System,
    Instance { tree, net, .. }: &Instance,
    weights: &Weights,
    title: String,
) -> ProofMember {
    let legend = "the places of the set; a bold one is marked at the start".to_owned();
    let mut view = View { sets: vec![legend], ..View::default() };
    let mut places = Vec::new();
    for ((id, component), weights) in net.components().enumerate().zip(weights) {
        let states = system.types[component.component_type].states.enumerate().zip(weights);
        for ((state, known), &weight) in states.filter(|(_, weight)| **weight != 0) {
            view.places.insert((id, state, 0));
            let counts = if weight == 1 { String::new() } else { format!(" (counts {weight})") };
            places.push(format!("{} {}{counts}", component.name, known.name));
        }
    }
    let drawn = drawing::architecture(system, (tree, net), &net.initial(), view);
    ProofMember { places, picture: Picture::new(PictureKind::Proof, title, drawn) }
}
