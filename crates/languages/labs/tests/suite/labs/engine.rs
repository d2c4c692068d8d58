//! The LAbS engine on the corpus, for what the group `corpus::` cannot see: the second semantics of a case, counts
//! of infinite systems, and the shape of counterexamples.

use paramcheck_base::limits::Budget;
use paramcheck_expected::{Case, Expectation};
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{CheckResult, End, Options};
use paramcheck_labs::program::engine::Engine;
use paramcheck_labs::semantics::step::Rules;
use paramcheck_labs::syntax::model::{Modality, Property, System};
use paramcheck_test_support::verdicts::{id, steps};

use super::known;
use super::known::{each_run, rules};
use crate::suite::support::{Findings, Specimen, closed_set};

/// Checks that a counterexample has the form that its modality requires.
fn assert_shown(what: &str, property: &Property, result: &CheckResult) {
    let Some(trace) = result.trace() else { return };
    let has_closed_set = matches!(closed_set(result), Some((1.., true)));
    match property.modality {
        Modality::Always | Modality::Ltl(_) => assert!(!has_closed_set, "{what}"),
        Modality::Eventually { .. } => assert_ne!(trace.end, End::Open, "{what}"),
        Modality::Fairly | Modality::FairlyInfinite => assert!(has_closed_set, "{what}"),
        Modality::Scope { .. } => assert!(!trace.steps.is_empty(), "{what}"),
    }
}

fn compare_counts(what: &str, system: &System, case: &Case, rules: Rules) {
    let budget = &Budget::unlimited();
    let ends = known::until(case, system).map(|property| &property.formula);
    let engine = Engine::new(system, rules, budget).unwrap();
    let counts = engine.explore(ends, &Limits::new(budget)).unwrap();
    assert_eq!(counts.fault, None, "{what}");
    known::assert_counts(what, case, [counts.initial, counts.stores, counts.stuck_stores]);
}

fn compare_results(what: &str, system: &Specimen, case: &Case, rules: Rules) {
    let property = |name: &str| system.properties.iter().find(|property| property.name == name).unwrap();
    let model = &system.model(rules);
    let goals: Vec<_> = case.results.iter().map(|result| id(model, &result.property)).collect();
    let findings = Findings::new(model, &goals, &Options::default(), &Budget::unlimited()).unwrap();
    assert!(findings.fault.is_none() && findings.results.len() == goals.len(), "{what}");
    for (finding, Expectation { property: name, outcome, .. }) in findings.results.iter().zip(&case.results) {
        let what = format!("{what}: {name}");
        assert_shown(&what, property(name), finding);
        assert_eq!(finding.holds_unless_faulty, known::until(case, system).is_some(), "{what}");
        let found = (finding.verdict().name(), outcome.steps.and(steps(finding)));
        assert_eq!(found, (outcome.verdict.name(), outcome.steps), "{what}");
    }
}

fn compare_folder(name: &str) -> usize {
    each_run(name, |what, system, case| {
        for rules in rules(case) {
            compare_counts(what, system, case, rules);
            compare_results(what, system, case, rules);
        }
    })
}

#[test]
fn complete_systems_are_decided_with_evidence() {
    assert!(compare_folder(known::MODELS) > 10);
}

#[test]
#[ignore = "needs PARAMCHECK_UPSTREAM"]
fn upstream_models_are_decided_with_evidence() {
    assert!(compare_folder(known::UPSTREAM) > 40);
}

#[test]
fn each_rule_is_decided_with_evidence() {
    assert!(compare_folder(known::POINTS) > 50);
}
