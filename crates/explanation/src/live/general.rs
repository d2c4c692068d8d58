//! The claims of a liveness certificate about all sizes, by rule and variable.

use std::collections::BTreeMap;

use itertools::Itertools;

use paramcheck_certificate::data::Certificate;
use paramcheck_certificate::data::live::{
    BoundPlace, Configuration, LivenessCertificate, Motion, RANK, Symbol,
};
use paramcheck_model::live::Liveness;
use paramcheck_model::rule::Predicate;
use paramcheck_model::system::System;

use super::LivenessExplanation;
use crate::sentence::{either, in_rule};

/// Builds the part of the explanation that needs no instance.
pub(super) fn explanation(
    system: &System,
    form: &Liveness,
    certificate: &LivenessCertificate,
) -> LivenessExplanation {
    let is_about_each = matches!(form, Liveness::Response { .. } | Liveness::PossibleEach(_));
    let condition = if is_about_each { "while a component waits" } else { "in violation of the property" };
    // The root comes last, because it concludes the argument.
    let predicates = system.predicates.enumerate().sorted_by_key(|(id, _)| *id == system.root);
    let subtrees = predicates.filter(|(_, predicate)| predicate.is_reachable).map(|(id, predicate)| {
        let own = certificate
            .configurations
            .iter()
            .filter(|configuration| configuration.predicate == predicate.name);
        let own = own.filter(|configuration| configuration.waits || !is_about_each).collect_vec();
        let (head, parameters) = head(system, predicate);
        let which = if is_about_each { " with a waiting component" } else { "" };
        let behavior = match own.iter().any(|configuration| configuration.activity > 0) {
            _ if own.is_empty() => "no behavior is possible".to_owned(),
            false => "all steps eventually stop".to_owned(),
            true if id == system.root => "steps could continue only in states that are excluded".to_owned(),
            true => moving_parameters(&own, &parameters),
        };
        format!("in each subtree {head}{which}, {behavior}")
    });
    LivenessExplanation {
        ending: certificate
            .ending
            .as_ref()
            .map(|proof| format!("no run ends {condition}, because {}", by(proof))),
        never: never(certificate),
        rankings: rankings(certificate),
        subtrees: subtrees.collect(),
        instance: None,
        argument: Vec::new(),
        is_whole: false,
    }
}

/// The head of a predicate, as in `Chain(x, z)`, and the names of its parameters.
fn head<'s>(system: &'s System, predicate: &Predicate) -> (String, Vec<&'s str>) {
    let variables = system.rules[predicate.rules[0]].variables.iter().take(predicate.parameters.len());
    let names = variables.map(|variable| variable.name.as_str()).collect_vec();
    (format!("{}({})", predicate.name, names.join(", ")), names)
}

/// Describes the parameters that must keep moving for steps to continue in a subtree.
fn moving_parameters(configurations: &[&Configuration], parameters: &[&str]) -> String {
    let moving =
        configurations.iter().filter(|configuration| configuration.activity > 0).map(|configuration| {
            let slots = configuration.places.iter().zip(parameters);
            slots
                .filter(|(slot, _)| matches!(slot.motion, Motion::Moves(_)))
                .map(|(_, name)| *name)
                .collect_vec()
        });
    let moving = moving.sorted().dedup().collect_vec();
    let is_least = |names: &&Vec<&str>| {
        !moving.iter().any(|other| other != *names && other.iter().all(|name| names.contains(name)))
    };
    let least = moving.iter().filter(is_least).map(|names| match names[..] {
        [] => None,
        [name] => Some(format!("`{name}` moves")),
        _ => Some(format!("`{}` move", names.join("` and `"))),
    });
    let least: Option<Vec<_>> = least.collect();
    least.map_or("steps may continue".to_owned(), |least| {
        format!("steps continue only as long as {}", least.join(", or "))
    })
}

/// The reason why no run ends in a violation, according to `proof`.
fn by(proof: &Certificate) -> String {
    let kinds = proof.proofs().flat_map(|proof| &proof.sets).map(|set| set.kind.as_str()).unique();
    match kinds.chain(proof.lemmas.first().map(|_| "clause")).join(" and ").as_str() {
        "" => "every such state has an enabled step".to_owned(),
        kinds => format!("{kinds} invariants exclude every such state in which no step has to occur"),
    }
}

/// The lemmas of the certificate. Those that differ only in the state of their last variable share a
/// sentence.
fn never(certificate: &LivenessCertificate) -> Vec<String> {
    let mut groups: BTreeMap<_, Vec<&str>> = BTreeMap::new();
    for lemma in &certificate.never {
        let Some((last, others)) = lemma.places.split_last() else { continue };
        let noun = |place: &BoundPlace| format!("{} `{}`", place.component, place.variable);
        let conditions = others.iter().map(|place| (noun(place), format!("`{}`", place.state)));
        groups.entry((&lemma.rule, conditions.collect_vec(), noun(last))).or_default().push(&last.state);
    }
    let sentences = groups.into_iter().map(|((rule, mut parts, noun), states)| {
        parts.push((noun, either(states.iter())));
        in_rule(rule, &parts)
    });
    sentences.collect()
}

fn rankings(certificate: &LivenessCertificate) -> Vec<String> {
    let sentences = certificate.sets.iter().filter(|set| set.kind == RANK).filter_map(|set| {
        let (Symbol::Leaf { rule, variable }, [Some(part)]) = (&set.at, &set.slots[..]) else { return None };
        let mut weights = part
            .states
            .iter()
            .zip(part.weights.as_ref()?)
            .map(|(state, weight)| format!("{weight} in `{state}`"));
        Some(format!("{} `{variable}` of rule {rule} may have weight {}", part.component, weights.join(", ")))
    });
    sentences.collect()
}
