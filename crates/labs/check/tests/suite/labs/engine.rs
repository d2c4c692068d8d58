//! The LAbS engine on the corpus, for what the conformance suite cannot see: the second semantics of a case, counts
//! of infinite systems, and the shape of counterexamples.

use paramcheck_base::limits::Budget;
use paramcheck_checker::Status;
use paramcheck_expected::{Case, Expectation};
use paramcheck_explicit::result::Limits;
use paramcheck_interface::Options;
use paramcheck_labs_check::verdict::{Goal, Violation, decide};
use paramcheck_labs_engine::engine::Engine;
use paramcheck_labs_model::model::{Modality, Property, System};
use paramcheck_labs_model::semantics::explore::holds_in;
use paramcheck_labs_model::semantics::run::Ending;
use paramcheck_labs_model::semantics::step::Rules;

use super::known::{each_run, rules};
use super::{checked, known};

/// Checks that the stores of a counterexample violate the property.
fn assert_shown(what: &str, system: &System, rules: &Rules, property: &Property, violation: &Violation) {
    let run = &violation.run;
    let holds = |at: usize| holds_in(system, &property.formula, &run.stores[at].cells, rules).unwrap();
    let length = run.labels.len();
    let has_closed_set = violation.closed.is_some_and(|closed| closed.states > 0 && closed.is_rechecked);
    assert_eq!((run.stores.len(), run.places.len()), (length + 1, length), "{what}");
    match property.modality {
        Modality::Always => assert!(!holds(length) && (0..length).all(holds), "{what}"),
        Modality::Eventually { .. } => {
            assert!(!(0..=length).any(holds), "{what}");
            assert!(matches!(run.ending, Ending::Stuck | Ending::BackTo(_)), "{what}: {:?}", run.ending);
        }
        Modality::Fairly => assert!(!(0..=length).any(holds) && has_closed_set, "{what}"),
        Modality::FairlyInfinite => assert!(!holds(length) && has_closed_set, "{what}"),
        Modality::Ltl(_) => assert!(!has_closed_set, "{what}"),
        Modality::Scope { .. } => assert!(length > 0, "{what}"),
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

fn compare_results(what: &str, system: &System, case: &Case, rules: Rules) {
    let property = |name: &str| system.properties.iter().find(|property| property.name == name).unwrap();
    let goals: Vec<_> =
        case.results.iter().map(|result| Goal::Property(property(&result.property))).collect();
    let findings = decide(system, &goals, rules, &Options::default(), &Budget::unlimited()).unwrap();
    assert!(findings.fault.is_none() && findings.results.len() == goals.len(), "{what}");
    for (finding, Expectation { property: name, outcome, .. }) in findings.results.iter().zip(&case.results) {
        let what = format!("{what}: {name}");
        let found = match checked(finding) {
            Status::Proved(_) => ("proved", None),
            Status::Violated(violation) => {
                assert_shown(&what, system, &rules, property(name), violation);
                ("violated", outcome.steps.map(|_| violation.run.labels.len()))
            }
            Status::Unknown(reason) => panic!("{what}: {reason:?}"),
        };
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
fn the_authors_models_are_decided_with_evidence() {
    assert!(compare_folder("examples") > 40);
}

#[test]
fn each_rule_is_decided_with_evidence() {
    assert!(compare_folder("points") > 50);
}
