//! The claims of a liveness certificate about all sizes, by rule and variable.

use itertools::Itertools;

use paramcheck_certificate::data::Certificate;
use paramcheck_certificate::data::live::{Configuration, LivenessCertificate, Motion, RANK, Symbol};
use paramcheck_model::live::Liveness;
use paramcheck_model::rule::Predicate;
use paramcheck_model::system::System;

use super::LivenessExplanation;

/// Builds the part of the explanation that needs no instance.
pub(super) fn explanation(
    system: &System,
    form: &Liveness,
    certificate: &LivenessCertificate,
) -> LivenessExplanation {
    let is_about_each = matches!(form, Liveness::Response { .. } | Liveness::PossibleEach(_));
    let condition = if is_about_each { "while somebody waits" } else { "without it" };
    // The root comes last, because it concludes the argument.
    let predicates = system.predicates.enumerate().sorted_by_key(|(id, _)| *id == system.root);
    let subtrees = predicates.filter(|(_, predicate)| predicate.is_reachable).map(|(id, predicate)| {
        let own = certificate
            .configurations
            .iter()
            .filter(|configuration| configuration.predicate == predicate.name);
        let own = own.filter(|configuration| configuration.waits || !is_about_each).collect_vec();
        let (head, parameters) = head(system, predicate);
        let which = if is_about_each { " where somebody waits" } else { "" };
        let behavior = match own.iter().any(|configuration| configuration.activity > 0) {
            _ if own.is_empty() => "there is no such run".to_owned(),
            false => "all steps stop".to_owned(),
            true if id == system.root => "steps could go on only in markings that are excluded".to_owned(),
            true => moving_parameters(&own, &parameters),
        };
        format!("in each {head}{which}, {behavior}")
    });
    LivenessExplanation {
        ending: certificate.ending.as_ref().map(|proof| format!("no run ends {condition}: {}", by(proof))),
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
        !moving.iter().any(|other| other != *names && other.iter().all(|it| names.contains(it)))
    };
    let least = moving.iter().filter(is_least).map(|names| match names[..] {
        [] => None,
        [name] => Some(format!("{name} moves")),
        _ => Some(format!("{} move", names.join(" and "))),
    });
    let least: Option<Vec<_>> = least.collect();
    least.map_or("steps may go on".to_owned(), |least| {
        format!("steps go on only as long as {}", least.join(", or "))
    })
}

fn by(proof: &Certificate) -> String {
    let kinds = proof.proofs().flat_map(|proof| &proof.sets).map(|set| set.kind.as_str()).unique();
    match kinds.chain(proof.tables().next().map(|_| "pairs")).join(" + ").as_str() {
        "" => "in every such marking something can still happen".to_owned(),
        kinds => format!("every such marking in which nothing need happen is excluded, by {kinds}"),
    }
}

fn never(certificate: &LivenessCertificate) -> Vec<String> {
    let by_rule = certificate.never.chunk_by(|lemma, other| lemma.rule == other.rule).map(|all| {
        let mut sentences = all.iter().map(|lemma| {
            lemma
                .places
                .iter()
                .map(|it| format!("{} in {}.{}", it.variable, it.component, it.state))
                .join(" with ")
        });
        format!("in {}: {}", all[0].rule, sentences.join("; "))
    });
    by_rule.collect()
}

fn rankings(certificate: &LivenessCertificate) -> Vec<String> {
    let sentences = certificate.sets.iter().filter(|set| set.kind == RANK).filter_map(|set| {
        let (Symbol::Leaf { rule, variable }, [Some(part)]) = (&set.at, &set.slots[..]) else { return None };
        let mut weights = part
            .states
            .iter()
            .zip(part.weights.as_ref()?)
            .map(|(state, weight)| format!("{weight} in `{state}`"));
        Some(format!("the {} {variable} of {rule} may weigh {}", part.component, weights.join(", ")))
    });
    sentences.collect()
}
