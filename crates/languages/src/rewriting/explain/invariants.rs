//! The invariants of a safety proof, instantiated in one instance, and the argument that uses them.

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_explanation::{self as explanation, Explained, Reason, Set, ShownSet, term, weight};
use paramcheck_interface::{Explanation, Failure, Invariant, InvariantMember, Selection};
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_model::system::System;
use paramcheck_nets::instance::net::Net;
use paramcheck_text::limits::Budget;

use super::{Explainer, Instance, with_list};

/// The maximum number of families that are drawn.
const MAX_DRAWN: usize = 24;

/// The maximum number of members that are shown for a family.
const MAX_MEMBERS: usize = 4;

/// The argument against the error condition, then those against dead interactions.
pub(super) fn reasons(explanation: &explanation::Explanation) -> impl Iterator<Item = &Reason> {
    std::iter::once(&explanation.reason).chain(explanation.never_fires.iter().map(|never| &never.reason))
}

/// The families of invariants. Those of the main argument keep the positions by which its sentences refer to them.
pub(in crate::rewriting) fn families(explanation: &explanation::Explanation) -> Vec<&ShownSet> {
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
    let patterns = |set: &ShownSet| set.with_alike().map(|family| family.pattern.clone()).collect_vec();
    let is_same = |family: &&ShownSet| family.kind == set.kind && patterns(family) == patterns(set);
    all.iter().position(is_same).map(|position| position + 1)
}

impl Explainer<'_> {
    pub(super) fn invariants(
        &self,
        explained: &Explained,
        chosen: Option<Instance>,
    ) -> Result<Explanation, Failure> {
        let families = families(&explained.explanation);
        let instance = chosen.unwrap_or_else(|| representative(self.system, explained, self.budget));
        let mut result = self.within(&instance.tree, argument(&explained.explanation, &families));
        let mut absent = Vec::new();
        for (set, number) in families.into_iter().zip(1..) {
            self.budget.check()?;
            let members = set.members(self.system, &instance.tree, &instance.net);
            match (&members, &set.elsewhere) {
                (None, _) => {
                    result.remarks.push(format!("invariant {number} has too many members to list here"))
                }
                (Some(members), Some(other)) if members.is_empty() => {
                    absent.push(format!("invariant {number} is needed in {other}"));
                }
                _ => {}
            }
            let members = members.iter().flatten().zip(1..=MAX_MEMBERS).map(|(weights, nth)| {
                let title = format!("Invariant {number}.{nth} ({})", set.kind);
                let picture =
                    (number <= MAX_DRAWN).then(|| self.invariant_picture(&instance, &title, weights));
                InvariantMember {
                    picture: picture.flatten(),
                    ..member(self.system, &instance.net, set, weights)
                }
            });
            let head = if set.nodes.is_empty() { &set.says } else { &set.summary };
            let alike =
                set.alike.iter().map(|other| &other.summary).filter(|other| **other != set.summary).unique();
            result.invariants.push(Invariant {
                kind: set.kind.to_string(),
                summary: with_list(head, set.nodes.iter().chain(&set.places)),
                similar: alike.cloned().collect(),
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
}

/// Among the instances that the explanation names, one in which as many families as possible have members.
pub(in crate::rewriting) fn representative(
    system: &System,
    explained: &Explained,
    budget: &Budget,
) -> Instance {
    let families = families(&explained.explanation);
    let families = || families.iter().take(MAX_DRAWN);
    let missing = |instance: &Instance| {
        let members = families().map(|set| set.members(system, &instance.tree, &instance.net));
        members.filter(|members| members.as_ref().is_none_or(Vec::is_empty)).count()
    };
    let terms =
        families().flat_map(|set| &set.elsewhere).chain(&explained.explanation.smallest_with_all).unique();
    let others =
        terms.filter_map(|term| Instance::select(system, &Selection::Tree(term.clone()), budget).ok());
    let own = Instance { tree: explained.tree.clone(), net: explained.net.clone(), marking: None };
    let best = others.min_by_key(|other| (missing(other), other.tree.size()));
    best.filter(|best| missing(best) < missing(&own)).unwrap_or(own)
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

/// An invariant as a list of states and as a formula, in which `[c s]` is 1 if the component `c` is in the state `s`.
fn member(system: &System, net: &Net, set: &ShownSet, weights: &Set) -> InvariantMember {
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
    let start = weight(weights, &net.initial());
    let (relation, bound, modulus) = match set.kind {
        InvariantKind::AtLeast(bound) => ('≥', bound.into(), None),
        InvariantKind::AtMost(0) => ('=', 0, None),
        InvariantKind::AtMost(bound) => ('≤', bound.into(), None),
        InvariantKind::Parity => ('≡', start.rem_euclid(2), Some(2)),
        InvariantKind::Modulo(modulus) => ('≡', start.rem_euclid(modulus.into()), Some(modulus)),
        InvariantKind::Linear(_) if !set.is_exact => ('≤', start, None),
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
