//! Translation validation accepts the translations of random models and of the cases, and rejects wrong ones.

use itertools::Itertools;
use paramcheck_rewriting_model::live::Strength;
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_variables::lower::load;
use paramcheck_rewriting_variables::model::{Expr, ExprKind, Protocol};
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
fn validate(protocol: &Protocol, random: &mut Random) -> Coverage {
    let budget = &Budget::unlimited();
    let deadlock = Expr::condition(ExprKind::Deadlock, Default::default());
    let declared =
        protocol.properties.iter().map(|property| (property.name.as_str(), Goal::Condition(&property.error)));
    let safety = declared.chain([("deadlock", Goal::Condition(&deadlock)), ("fault", Goal::Fault)]);
    let safety = safety
        .map(|(name, goal)| Safety::new(protocol, name, goal, &budget.with_work(PRODUCT_WORK)))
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
            product: LiveProduct::omitting(protocol, goal, &omitted, &budget.with_work(PRODUCT_WORK)).ok()?,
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
        translations.extend(validate(&protocol, &mut Random::new(!seed)).translations);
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
        let coverage = validate(&load(&case.source.text).protocol.unwrap(), &mut Random::new(0));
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
    assert_enough!(translations >= 35, "{translations}");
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
