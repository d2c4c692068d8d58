//! The invariants of a safety proof, instantiated in one instance, and the argument that uses them.

use itertools::Itertools;
use paramcheck_driver::text::plural;
use paramcheck_interface::{Explanation, Failure, Invariant, InvariantMember, Selection};
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_explanation as explanation;
use paramcheck_rewriting_explanation::{Claim, Explained, Reason, Set, ShownSet, weight};
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::Budget;

use super::{Explainer, with_list};
use crate::language::instance::Instance;
use crate::language::{sizes, words};

/// The maximum number of families that are drawn.
const MAX_DRAWN: usize = 24;

/// The maximum number of members that are shown for a family.
const MAX_MEMBERS: usize = 4;

/// The argument against the error condition, then those against dead interactions.
fn reasons(explanation: &explanation::Explanation) -> impl Iterator<Item = &Reason> {
    std::iter::once(&explanation.reason).chain(explanation.never_fires.iter().map(|never| &never.reason))
}

/// The families of invariants. Those of the main argument keep the positions by which its sentences refer to
/// them.
pub(in crate::language) fn families(explanation: &explanation::Explanation) -> Vec<&ShownSet> {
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
    /// Lays out the explanation of a proof whose verdict names these `kinds` of invariants.
    pub(super) fn invariants(
        &self,
        explained: &Explained,
        kinds: &[InvariantKind],
        chosen: Option<Instance>,
    ) -> Result<Explanation, Failure> {
        let families = families(&explained.explanation);
        let instance = chosen.unwrap_or_else(|| representative(self.system, explained, self.budget));
        let mut result = self.within(&instance.tree, argument(self.system, explained, &families));
        result.remarks.extend(unused_kinds(kinds, &families));
        for (set, number) in families.into_iter().zip(1..) {
            self.budget.check()?;
            let members = set.members(self.system, &instance.tree, &instance.net);
            if members.is_none() {
                result.remarks.push(format!("note: invariant {number} has too many members to list"));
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
            let similar = set.with_alike().map(ShownSet::summary).unique().skip(1);
            result.invariants.push(Invariant {
                kind: set.kind.to_string(),
                summary: with_list(&set.statement, &set.nodes),
                similar: similar.collect(),
                because: with_list(&set.because, &set.steps),
                members: members.collect(),
            });
        }
        if result.invariants.is_empty() {
            result.pictures.extend(self.initial_picture(&instance));
        }
        Ok(result)
    }
}

/// Among the instances that the explanation names, one in which as many families as possible have members.
pub(in crate::language) fn representative(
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

/// The dead interactions that the proof uses, its conclusion, and the limits of the explanation.
fn argument(system: &System, explained: &Explained, families: &[&ShownSet]) -> Vec<String> {
    let explanation::Explanation { reason, never_fires, missing_rules, .. } = &explained.explanation;
    let mut remarks = Vec::new();
    let dead = never_fires.iter().map(|never| {
        let numbers = never.reason.sets.iter().filter_map(|set| number(families, set)).join(", ");
        let by = if numbers.is_empty() { numbers } else { format!(" (by invariant {numbers})") };
        format!("in rule {}, {}{by}", never.rule, never.text)
    });
    remarks.extend((!never_fires.is_empty()).then(|| with_list("dead steps, which are never enabled", dead)));
    remarks.push(format!("conclusion: {}", conclusion(system, explained)));
    let elsewhere = reason.sets.iter().positions(|set| set.elsewhere.is_some()).map(|at| at + 1).join(", ");
    if !elsewhere.is_empty() {
        remarks.push(format!("note: other instances need invariant {elsewhere}"));
    }
    if !missing_rules.is_empty() {
        let rules = missing_rules.join(" or ");
        remarks.push(format!("note: instances that use rule {rules} may need further invariants"));
    }
    remarks
}

/// A note on the kinds of invariants that the verdict names, but that no family has.
fn unused_kinds(kinds: &[InvariantKind], families: &[&ShownSet]) -> Option<String> {
    assert!(
        families.iter().all(|set| kinds.contains(&set.kind)),
        "the verdict names every kind that is shown"
    );
    let unused = kinds.iter().filter(|kind| families.iter().all(|set| set.kind != **kind));
    let unused = unused.map(InvariantKind::to_string).collect_vec();
    let names = unused.iter().map(String::as_str).collect_vec();
    (!names.is_empty()).then(|| {
        format!(
            "note: the certificate also has {} invariants, which this argument does not use",
            words::listed(&names)
        )
    })
}

/// The consequence of the invariants for the error. It is known only for the example instance, so
/// the claim about all sizes is attributed to the certificate.
fn conclusion(system: &System, Explained { explanation, tree, .. }: &Explained) -> String {
    if explanation.is_trivial {
        return "no instance has an error state, reachable or not, so no invariant is needed".to_owned();
    }
    let Reason { sets, enabled, is_sufficient, open, error_count } = &explanation.reason;
    let is_used = |set: &ShownSet| set.elsewhere.is_none() || error_count.is_none();
    let numbers = sets.iter().positions(is_used).map(|at| at + 1).collect_vec();
    let numbers = match &numbers[..] {
        [others @ .., last] if !others.is_empty() => format!("{} or {last}", others.iter().join(", ")),
        _ => numbers.iter().join(""),
    };
    let causes = [
        (!numbers.is_empty()).then(|| format!("violates invariant {numbers}")),
        (!enabled.is_empty()).then(|| "enables a dead step".to_owned()),
    ];
    let causes = causes.into_iter().flatten().join(", or ");
    let instance = format!("an instance with {}", sizes::of_tree(system, tree));
    let finding = match (explanation.no_error_up_to, error_count, is_sufficient) {
        (Some(limit), ..) => {
            format!("no error state, reachable or not, was found in a search up to {limit} components")
        }
        (_, Some(_), _) if *open > 0 => {
            format!("this argument misses {} of the examined instances", plural(*open, "error state"))
        }
        (_, Some(0), _) => format!("{instance} has no error state, reachable or not"),
        (_, Some(1), _) => format!("the only error state of {instance} {causes}"),
        (_, Some(count), _) => {
            format!("each of the {} of {instance} {causes}", plural(*count, "error state"))
        }
        (_, None, Some(true)) => format!("a SAT search shows that each error state of {instance} {causes}"),
        (_, None, Some(false)) => format!("this argument misses some error states of {instance}"),
        (_, None, None) => format!("{instance} is too large to check this argument against its error states"),
    };
    format!("{finding}; the certificate excludes the error for all sizes")
}

/// An invariant as a list of states and as a formula, in which `[c s]` is 1 if the component `c` is in the
/// state `s`.
fn member(system: &System, net: &Net, set: &ShownSet, weights: &Set) -> InvariantMember {
    let mut places = Vec::new();
    let mut terms = Vec::new();
    for (component, weights) in net.components().iter().zip(weights) {
        let states =
            system.types[component.component_type].states.iter().map(|state| &state.name).zip(weights);
        let states = states.filter(|(_, weight)| **weight != 0);
        places.extend(states.clone().map(|(state, _)| format!("{} {state}", component.name)));
        for &weight in states.clone().map(|(_, weight)| weight).unique() {
            let names =
                states.clone().filter(|(_, other)| **other == weight).map(|(state, _)| state).join(" or ");
            terms.push((weight, format!("[{} {names}]", component.name)));
        }
    }
    let claim =
        Claim { kind: set.kind, is_exact: set.is_exact, start: Some(weight(weights, &net.initial())) };
    InvariantMember { places, formula: claim.formula(&terms), picture: None }
}
