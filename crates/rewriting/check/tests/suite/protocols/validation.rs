//! Translation validation accepts the translations of random models and of the cases, and rejects wrong ones.

use itertools::Itertools;
use paramcheck_rewriting_model::live::Strength;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_variables::lower::load;
use paramcheck_rewriting_variables::model::{Expr, ExprKind, Protocol};
use paramcheck_rewriting_variables::plain::Exact;
use paramcheck_rewriting_variables::product::{Goal, LiveGoal, LiveProduct};
use paramcheck_rewriting_variables::validation::{Coverage, Projected, Properties, Safety, Validator};
use paramcheck_test_support::scale::{assert_enough, count, every, seeds};
use paramcheck_text::limits::Budget;

use super::differential::Context;
use super::known::cases;
use crate::suite::clauses::grouped;
use crate::suite::support;
use crate::suite::support::random;
use crate::suite::support::random::Random;
use crate::suite::support::random::protocol::{Fragment, protocol};

/// The work limit for building one product, in budget checks.
const PRODUCT_WORK: u64 = 8;

fn validator(budget: &Budget) -> Validator<'_> {
    Validator::new(count(12, 30) as usize, budget)
}

/// Validates the translations for all properties. The products for liveness omit random variables.
pub(super) fn validate(protocol: &Protocol, random: &mut Random, product_work: u64) -> Coverage {
    let budget = &Budget::unlimited();
    let deadlock = Expr::condition(ExprKind::Deadlock, Default::default());
    let declared =
        protocol.properties.iter().map(|property| (property.name.as_str(), Goal::Condition(&property.error)));
    let safety = declared.chain([("deadlock", Goal::Condition(&deadlock)), ("fault", Goal::Fault)]);
    let safety = safety
        .map(|(name, goal)| Safety::new(protocol, name, goal, &budget.with_work(product_work)))
        .collect();
    let states = protocol.architecture.lives.iter().map(|live| (&live.name, LiveGoal::States(&live.form)));
    let responses = protocol.responses.iter().map(|response| (&response.name, LiveGoal::Response(response)));
    let liveness = states.chain(responses).filter_map(|(name, goal)| {
        let mut omitted = LiveProduct::omissible(protocol, goal, budget).unwrap();
        let percent = *random.pick(&[0, 60, 100]);
        omitted.retain(|_| random.chance(percent));
        Some(Projected {
            name,
            goal,
            product: LiveProduct::omitting(protocol, goal, &omitted, &budget.with_work(product_work)).ok()?,
        })
    });
    let properties = Properties { safety, liveness: liveness.collect(), fairness: &protocol.fairness };
    let mut validator = validator(budget);
    validator.protocol(protocol, &properties).unwrap_or_else(|mismatch| panic!("{mismatch}"));
    validator.coverage
}

#[test]
fn the_translations_of_random_protocols_are_valid() {
    let mut translations = Vec::new();
    for seed in seeds(60, 1_000) {
        let (text, protocol) = protocol(seed, Fragment::Whole);
        let _context = Context(seed, &text);
        translations.extend(validate(&protocol, &mut Random::new(!seed), PRODUCT_WORK).translations);
    }
    let counts = translations.into_iter().counts();
    for name in ["the theory", "the product for `deadlock`", "the product for `l0`"] {
        assert_enough!(counts.get(name) >= Some(&10), "{counts:?}");
    }
}

#[test]
fn the_translations_of_the_cases_are_valid() {
    for case in every(6, 1, cases()) {
        let _context = Context(0, &case.source.text);
        let coverage =
            validate(&load(&case.source.text).protocol.unwrap(), &mut Random::new(0), PRODUCT_WORK);
        assert!(coverage.translations.contains("the theory"), "{coverage:?}");
    }
}

#[test]
fn the_embeddings_of_random_systems_are_valid() {
    let budget = &Budget::unlimited();
    let mut translations = 0;
    for seed in seeds(6, 300) {
        let texts = [
            grouped(&mut Random::new(seed)),
            random::structure::system(seed).0,
            random::quantified_interaction::system(seed).0,
        ];
        for text in texts {
            let _context = Context(seed, &text);
            let system = support::system(&text);
            let errors = system.errors.iter().cloned().chain([System::deadlock()]).collect_vec();
            let mut validator = validator(budget);
            validator.system(&system, &errors).unwrap_or_else(|mismatch| panic!("{mismatch}"));
            translations += validator.coverage.translations.len();
        }
    }
    assert_enough!(translations >= 50, "{translations}");
}

/// The product of a slightly different model simulates a faulty translation.
#[test]
fn each_kind_of_mismatch_is_found() {
    let right = "component P { states a, b, c; init a; var x: bool = any; } system many P;
        action go(p: P) when p.state == a & p.x { p.state := b; } action stop(p: P) when p.state == b { p.state := c; }
        action flip(p: P) { p.x := !p.x; } action back(p: P) { p.state := a; } live it = a ~> c;";
    let budget = &Budget::unlimited();
    let protocol = load(right).protocol.unwrap();
    let changes = [
        ("init a", "init b", "lacks an initial state"),
        ("p.state == b", "p.state == b & p.x", "lacks the step `stop"),
        ("a & p.x", "a & (p.x | true)", "assumes fairness for"),
        ("live it", "fair weak go | stop; live it", "assumes fairness for"),
        ("a ~> c", "b ~> c", "lacks the beginning of a wait"),
        ("a ~> c", "a ~> b", "ends a wait too early"),
    ];
    for (old, new, problem) in changes {
        let wrong = load(&right.replace(old, new)).protocol.unwrap();
        let product =
            LiveProduct::new(&wrong, LiveGoal::States(&wrong.architecture.lives[0].form), budget).unwrap();
        let liveness = vec![Projected {
            name: "it",
            goal: LiveGoal::States(&protocol.architecture.lives[0].form),
            product,
        }];
        let properties = Properties {
            safety: Vec::new(),
            liveness,
            fairness: &protocol.fairness.throughout(Strength::Weak),
        };
        let mismatch =
            Validator::new(30, budget).protocol(&protocol, &properties).expect_err(new).to_string();
        assert!(mismatch.contains(problem) && mismatch.contains("P#1.x = "), "{new}: {mismatch}");
    }
}

#[test]
fn the_exact_protocols_of_random_systems_are_valid() {
    let budget = &Budget::unlimited();
    let mut instances = 0;
    for seed in seeds(25, 2_000) {
        for generate in [random::live::system, random::live::net, random::quantified_interaction::system] {
            let (text, mut system) = generate(seed);
            let _context = Context(seed, &text);
            system.fairness = random::live::queries(&system, seed).0;
            let mut validator = validator(budget);
            validator
                .exact(&system, &support::errors(&system), &Exact::new(&system))
                .unwrap_or_else(|mismatch| panic!("{mismatch}"));
            instances += validator.coverage.instances.len();
        }
    }
    assert_enough!(instances >= 100, "{instances}");
}

/// The protocol of a slightly different system simulates a faulty translation.
#[test]
fn a_wrong_exact_protocol_is_noticed() {
    let right =
        "component P { states a, b, c; init a; final c; a -> b; a -> c; b -> a; b -> c; } system many P;
        fair weak a -> b | a -> c; fair weak *; live it = a ~> c;";
    let system = support::system(right);
    let budget = &Budget::unlimited();
    let validate = |text: &str| {
        Validator::new(30, budget).exact(&system, &[System::deadlock()], &Exact::new(&support::system(text)))
    };
    validate(right).unwrap();
    let changes = [
        ("b -> c;", "", "lacks the step"),
        ("b -> c;", "b -> b;", "lacks the step"),
        ("b -> c;", "b -> c; c -> a;", "has the additional step"),
        ("final c", "final b", "disagrees about `deadlock`"),
        ("weak *", "strong *", "has other fairness"),
        ("b | a", "b, a", "has other fairness"),
        ("weak *", "weak b -> a | b -> c", "has other fairness"),
    ];
    for (old, new, problem) in changes {
        let mismatch = validate(&right.replace(old, new)).expect_err(new).to_string();
        assert!(mismatch.contains(problem) && mismatch.contains("P#1 = "), "{new}: {mismatch}");
    }
}
