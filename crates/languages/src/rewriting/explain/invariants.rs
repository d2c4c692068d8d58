//! The invariants of a safety proof, instantiated in one instance, and the argument that uses them.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_explanation::pattern::{Pattern, Way};
use paramcheck_explanation::{self as explanation, Explained, Reason, ShownSet, term};
use paramcheck_interface::{Explanation, Failure, Invariant, InvariantMember, Selection};
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::net::Net;
use paramcheck_text::index::Idx;

use super::{Explainer, Instance, with_list};

/// The maximum number of families that are drawn.
const MAX_DRAWN: usize = 24;

/// The maximum number of members that are shown for a family.
const MAX_MEMBERS: usize = 4;

/// The maximum number of ways in which a pattern is matched with a tree.
const MAX_MATCHES: u64 = 20_000;

/// An invariant of an instance: the weight of each state of each component.
type Weights = Vec<Vec<i64>>;

/// The argument against the error condition, then those against dead interactions.
pub(super) fn reasons(explanation: &explanation::Explanation) -> impl Iterator<Item = &Reason> {
    std::iter::once(&explanation.reason).chain(explanation.never_fires.iter().map(|never| &never.reason))
}

/// The families of invariants. Those of the main argument keep the positions by which its sentences refer to them.
fn families(explanation: &explanation::Explanation) -> Vec<&ShownSet> {
    let mut all = explanation.reason.sets.iter().collect_vec();
    for set in reasons(explanation).skip(1).flat_map(|reason| &reason.sets) {
        if number(&all, set).is_none() {
            all.push(set);
        }
    }
    all
}

/// The number of a family, from 1.
fn number(all: &[&ShownSet], set: &ShownSet) -> Option<usize> {
    let is_same =
        |one: &&ShownSet| one.kind == set.kind && one.pattern == set.pattern && one.alike == set.alike;
    all.iter().position(is_same).map(|position| position + 1)
}

impl Explainer<'_> {
    pub(super) fn invariants(
        &self,
        explained: &Explained,
        chosen: Option<Instance>,
    ) -> Result<Explanation, Failure> {
        let families = families(&explained.explanation);
        let instance = chosen.unwrap_or_else(|| self.representative(explained, &families));
        let mut result = self.within(&instance.tree, argument(&explained.explanation, &families));
        let mut absent = Vec::new();
        for (set, number) in families.into_iter().zip(1..) {
            self.budget.check()?;
            let members = members(self.system, explained, set, &instance);
            match (&members, &set.elsewhere) {
                (None, _) => {
                    result.remarks.push(format!("invariant {number} has too many members to list here"))
                }
                (Some(members), Some(other)) if members.is_empty() => {
                    absent.push(format!("invariant {number} is needed in {}", other.instance));
                }
                _ => {}
            }
            // In descending order, the invariants about the first components come first.
            let members = members.iter().flatten().rev().zip(1..=MAX_MEMBERS).map(|(weights, nth)| {
                let title = format!("Invariant {number}.{nth} ({})", set.kind);
                let picture =
                    (number <= MAX_DRAWN).then(|| self.invariant_picture(&instance, &title, weights));
                InvariantMember {
                    picture: picture.flatten(),
                    ..member(self.system, &instance.net, set, weights)
                }
            });
            let head = if set.nodes.is_empty() { &set.says } else { &set.summary };
            let alike = set.alike_summaries.iter().filter(|other| **other != set.summary).unique();
            result.invariants.push(Invariant {
                kind: set.kind.clone(),
                summary: with_list(head, set.nodes.iter().chain(&set.places)),
                alike: alike.cloned().collect(),
                because: with_list(&set.because, &set.steps),
                members: members.collect(),
            });
        }
        result
            .remarks
            .extend((!absent.is_empty()).then(|| with_list("some invariants have no member here", absent)));
        if result.invariants.is_empty() {
            result.pictures.extend(self.initial_picture(&instance));
        }
        Ok(result)
    }

    /// Among the instances that the explanation names, one in which as many families as possible have members.
    fn representative(&self, explained: &Explained, families: &[&ShownSet]) -> Instance {
        let families = || families.iter().take(MAX_DRAWN);
        let missing = |instance: &Instance| {
            let members = families().map(|set| members(self.system, explained, set, instance));
            members.filter(|members| members.as_ref().is_none_or(BTreeSet::is_empty)).count()
        };
        let terms = families().filter_map(|set| Some(&set.elsewhere.as_ref()?.instance));
        let terms = terms.chain(&explained.explanation.smallest_with_all).unique();
        let others = terms.filter_map(|term| {
            Instance::select(self.system, &Selection::Tree(term.clone()), self.budget).ok()
        });
        let own = Instance { tree: explained.tree.clone(), net: explained.net.clone(), marking: None };
        let best = others.min_by_key(|other| (missing(other), other.tree.size()));
        best.filter(|best| missing(best) < missing(&own)).unwrap_or(own)
    }
}

/// The lemmas and dead interactions that the proof uses, its conclusion, and the limits of the explanation.
fn argument(explanation: &explanation::Explanation, families: &[&ShownSet]) -> Vec<String> {
    let explanation::Explanation { reason, never_fires, facts, missing_rules, .. } = explanation;
    let mut remarks = Vec::new();
    let lemmas = reasons(explanation).flat_map(|reason| &reason.exclusive).collect_vec();
    if let Some(first) = lemmas.first() {
        remarks.push(with_list("the proof uses lemmas", lemmas.iter().map(|lemma| &lemma.says).unique()));
        remarks.push(format!("each lemma holds because {}", first.because));
        remarks.extend((facts.len() > 1).then(|| with_list("these lemmas are inductive together", facts)));
    }
    let dead = never_fires.iter().map(|never| {
        let numbers = never.reason.sets.iter().filter_map(|set| number(families, set)).join(", ");
        let by = if numbers.is_empty() { numbers } else { format!(" (by invariant {numbers})") };
        format!("in {}, {}{by}", never.rule, never.text)
    });
    remarks.extend((!never_fires.is_empty()).then(|| with_list("these steps are never enabled", dead)));
    if let Some((head, cases)) = reason.contradiction.split_first() {
        remarks.push(with_list(head, cases.iter().map(|case| case.trim_start_matches("- "))));
    }
    if reason.open > 0 {
        remarks.push(format!(
            "only the certificate excludes {} of the examined instances",
            plural(reason.open, "error state")
        ));
    }
    if !missing_rules.is_empty() {
        let example =
            explanation.smallest_with_all.as_ref().map_or(String::new(), |term| format!(", such as {term},"));
        remarks.push(format!(
            "instances that use {}{example} may need further invariants",
            missing_rules.join(" or ")
        ));
    }
    if !families.is_empty() && explanation.no_error_up_to.is_none() {
        remarks.push(
            "these invariants were selected on small instances; the certificate covers all sizes".to_owned(),
        );
    }
    remarks.extend(
        explanation.instead.iter().map(|kinds| {
            format!("this proof, by {kinds}, is easier to follow than the one in the certificate")
        }),
    );
    remarks
}

/// The non-empty members of a family in `instance`; `None` if there are too many.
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
                // The explanation has split a derivation. Unlike a derivation, a pattern lists its members without a bound.
                None if matches(system, pattern, tree) <= MAX_MATCHES => pattern.sets_in(system, tree, net),
                None => return None,
            },
        );
    }
    all.retain(|weights: &Weights| {
        kind.admits_initial(initial_weight(net, weights))
            && weights.iter().flatten().any(|&weight| weight != 0)
    });
    Some(all)
}

fn initial_weight(net: &Net, weights: &Weights) -> i64 {
    weights.iter().zip(net.components()).map(|(weights, component)| weights[component.initial.index()]).sum()
}

/// An upper bound on the number of ways to match a pattern with a tree, including dead ends.
fn matches(system: &System, pattern: &Pattern, tree: &RewritingTree) -> u64 {
    // The count for each node and role. Children come after their parent.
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

/// An invariant as a list of states and as a formula, in which `[c s]` is 1 if the component `c` is in the state `s`.
fn member(system: &System, net: &Net, set: &ShownSet, weights: &Weights) -> InvariantMember {
    let (mut places, mut left, mut right) = (Vec::new(), Vec::new(), Vec::new());
    for (component, weights) in net.components().iter().zip(weights) {
        let states =
            system.types[component.component_type].states.iter().map(|state| &state.name).zip(weights);
        let states = states.filter(|(_, weight)| **weight != 0);
        places.extend(states.clone().map(|(state, _)| format!("{} {state}", component.name)));
        for &weight in states.clone().map(|(_, weight)| weight).unique() {
            let names =
                states.clone().filter(|(_, other)| **other == weight).map(|(state, _)| state).join(" or ");
            let side = if weight > 0 { &mut left } else { &mut right };
            side.push(term(weight.abs(), &format!("{} {names}", component.name)));
        }
    }
    let start = initial_weight(net, weights);
    let (relation, bound, modulus) = match set.kind.parse() {
        Ok(InvariantKind::AtLeast(bound)) => ('≥', bound.into(), None),
        Ok(InvariantKind::AtMost(0)) => ('=', 0, None),
        Ok(InvariantKind::AtMost(bound)) => ('≤', bound.into(), None),
        Ok(InvariantKind::Parity) => ('≡', start.rem_euclid(2), Some(2)),
        Ok(InvariantKind::Modulo(modulus)) => ('≡', start.rem_euclid(modulus.into()), Some(modulus)),
        Ok(InvariantKind::Linear(_)) if !set.is_exact => ('≤', start, None),
        _ => ('=', start, None),
    };
    let side = |mut terms: Vec<String>, constant: i64| {
        terms.extend((constant > 0 || terms.is_empty()).then(|| constant.max(0).to_string()));
        terms.join(" + ")
    };
    let modulus = modulus.map_or(String::new(), |modulus| format!(" (mod {modulus})"));
    let formula = format!("{} {relation} {}{modulus}", side(left, -bound), side(right, bound));
    InvariantMember { places, formula, picture: None }
}
