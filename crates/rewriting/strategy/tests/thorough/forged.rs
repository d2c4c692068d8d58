//! Tests the checker with altered certificates: their configurations are necessary, and they prove nothing
//! about unsafe systems.
//!
//! Systems are mutated by adding initial states, adding an internal transition or removing an interaction. If
//! exploration then reaches the error, the checker must reject the original certificate and every corrupted
//! copy.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::check;
use paramcheck_rewriting_certificate::data::Certificate;
use paramcheck_rewriting_rules::component::{StateId, Transition, TypeId};
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::rule::{Atom, InteractionId, RuleId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_strategy::{Status, Tuning};
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::forge::{Edit, Need};
use paramcheck_rewriting_test_support::{NetModel, forge, oracle, random};
use paramcheck_rewriting_test_verdicts::decide;
use paramcheck_test_support::scale::{assert_enough, every, seeds};

/// A system, an unreachable error, and the engine's certificate.
struct Safe {
    name: String,
    system: NetModel,
    error: NamedError,
    certificate: Certificate,
}

fn prove(name: String, system: &NetModel, error: NamedError, budget: Budget) -> Option<Safe> {
    let options = Tuning { max_states: 1, budget, ..Tuning::default() };
    match decide(system, &error, &options).expect("no bug").status {
        Status::Proved(proved) => {
            let system = system.clone();
            Some(Safe { name, system, error, certificate: proved.certificate? })
        }
        _ => None,
    }
}

/// The proofs for a folder of cases. The short mode takes one in `step`.
fn safe_cases(folder: &str, step: u64) -> Vec<Safe> {
    let mut safe = Vec::new();
    let proved =
        support::expected(folder).into_iter().filter(|entry| entry.2.outcome.verdict.name() == "proved");
    for (model, error, _) in every(step, 1, proved) {
        let system = support::case(&model);
        let named = system.error_named(&error).expect("the error is defined");
        safe.extend(prove(format!("{model} {error}"), &system, named, Budget::unlimited()));
    }
    assert!(!safe.is_empty(), "nothing is proved of {folder}");
    safe
}

/// The proofs that the engine finds for random systems.
fn safe_random(seeds: impl Iterator<Item = u64>) -> Vec<Safe> {
    let mut safe = Vec::new();
    for seed in seeds {
        let Some((_, system)) = random::system(seed) else { continue };
        for error in support::errors(&system) {
            safe.extend(prove(
                format!("seed {seed} {}", error.name),
                &system,
                error,
                support::small_budget(),
            ));
        }
    }
    safe
}

fn is_accepted(system: &System, error: &NamedError, certificate: &Certificate) -> bool {
    check::check(system, error, certificate, &Budget::unlimited()).is_ok()
}

/// An evenly spaced sample of at most `most` items.
fn some<T>(items: Vec<T>, most: usize) -> impl Iterator<Item = T> {
    let step = items.len().div_ceil(most).max(1);
    items.into_iter().step_by(step)
}

/// Asserts that each configuration is necessary, unless another one subsumes it.
fn check_that_configurations_are_needed(safe: &Safe) {
    let proof = &safe.certificate.proof;
    for position in some((0..proof.configurations.len()).collect(), 12) {
        let edit = Edit::RemoveConfiguration(position);
        let corrupted = edit.apply(&safe.system, &safe.certificate);
        let is_accepted = is_accepted(&safe.system, &safe.error, &corrupted);
        match forge::need(proof, position) {
            Need::Needed => assert!(!is_accepted, "{}: {edit:?}", safe.name),
            Need::Redundant => assert!(is_accepted, "{}: {edit:?}", safe.name),
            Need::Unclear => {}
        }
    }
}

/// Small mutations of `system`.
pub(super) fn broken_variants(system: &System) -> Vec<System> {
    let mut variants = Vec::new();
    let mut everything_initial = system.clone();
    for rule in everything_initial.rules.indices().collect::<Vec<RuleId>>() {
        for atom in &mut everything_initial.rules[rule].atoms {
            if let Atom::Instance(instance) = atom {
                instance.initial = system.types[instance.component].states.indices().collect();
            }
        }
    }
    variants.push(everything_initial);
    for (component, definition) in system.types.enumerate() {
        let ends = (StateId::new(0), StateId::new(definition.states.len() - 1));
        for (from, to) in [ends, (ends.1, ends.0)] {
            variants.push(with_internal(system, component, from, to));
        }
    }
    for (rule, definition) in system.rules.enumerate() {
        for left_out in definition.interactions.indices() {
            variants.push(without_interaction(system, rule, left_out));
        }
    }
    variants
}

fn with_internal(system: &System, component: TypeId, from: StateId, to: StateId) -> System {
    let mut variant = system.clone();
    let transition = Transition { from, port: None, to };
    if !variant.types[component].transitions.iter().any(|known| *known == transition) {
        variant.types[component].transitions.push(transition);
    }
    variant
}

fn without_interaction(system: &System, rule: RuleId, left_out: InteractionId) -> System {
    let mut variant = system.clone();
    let interactions = system.rules[rule].interactions.enumerate();
    variant.rules[rule].interactions =
        interactions.filter(|(id, _)| *id != left_out).map(|(_, interaction)| interaction.clone()).collect();
    variant
}

/// Mutates the system, and returns the number of mutants that reach the error.
fn check_that_broken_systems_are_not_proved(safe: &Safe, variants: usize, edits: usize) -> usize {
    let mut broken = 0;
    for variant in some(broken_variants(&safe.system), variants) {
        let sweep = oracle::search(&variant, &safe.error.formula, 5, 2_000);
        if sweep.reached().is_none() {
            continue;
        }
        broken += 1;
        assert!(!is_accepted(&variant, &safe.error, &safe.certificate), "{}", safe.name);
        for edit in some(forge::edits(&variant, &safe.certificate), edits) {
            let corrupted = edit.apply(&variant, &safe.certificate);
            assert!(!is_accepted(&variant, &safe.error, &corrupted), "{}: {edit:?}", safe.name);
        }
        for (forgery, forged) in forge::forgeries(&safe.certificate) {
            assert!(!is_accepted(&variant, &safe.error, &forged), "{}: {forgery}", safe.name);
        }
    }
    broken
}

/// Asserts that a certificate is tied to one system and one error.
fn check_that_headers_are_read(safe: &Safe) {
    for field in ["format", "version", "system", "error", "formula"] {
        let corrupted = Edit::Header(field).apply(&safe.system, &safe.certificate);
        assert!(!is_accepted(&safe.system, &safe.error, &corrupted), "{}: {field}", safe.name);
    }
    let json = serde_json::to_string(&safe.certificate).expect("certificates can be written");
    let read: Certificate = serde_json::from_str(&json).expect("and read");
    assert_eq!(read, safe.certificate);
    assert!(is_accepted(&safe.system, &safe.error, &read));
}

fn check_corpus(folder: &str, step: u64) {
    let mut broken = 0;
    for safe in safe_cases(folder, step) {
        check_that_headers_are_read(&safe);
        check_that_configurations_are_needed(&safe);
        broken += check_that_broken_systems_are_not_proved(&safe, 8, 20);
    }
    assert_enough!(broken >= 5, "{broken} broken");
}

#[test]
fn table1() {
    check_corpus("table1", 4);
}

#[test]
fn more() {
    check_corpus("topologies", 5);
}

#[test]
fn classic() {
    check_corpus("classic", 11);
}

#[test]
fn random_systems() {
    let mut proved = 0;
    let mut broken = 0;
    for safe in safe_random(seeds(16, 16)) {
        proved += 1;
        check_that_configurations_are_needed(&safe);
        broken += check_that_broken_systems_are_not_proved(&safe, 6, 10);
    }
    assert_enough!(proved >= 10 && broken >= 10, "{proved} proved, {broken} broken");
}
