//! The reference semantics of LAbS gives the counts, verdicts and trace lengths of the corpus.

use paramcheck_base::limits::Budget;
use paramcheck_expected::{Case, Expectation};
use paramcheck_labs_model::model::System;
use paramcheck_labs_model::semantics::check::{ReferenceResult, decide};
use paramcheck_labs_model::semantics::explore::{explore, holds_in, initial_values};
use paramcheck_labs_model::semantics::step::Rules;
use paramcheck_labs_model::semantics::store::Store;
use paramcheck_test_support::corpus;

use super::known;
use super::known::{each_run, rules};

fn compare(what: &str, system: &System, case: &Case, rules: Rules) {
    let until = known::until(case, system);
    let ends = |store: &Store| {
        until.is_some_and(|it| holds_in(system, &it.formula, &store.cells, &rules) == Ok(true))
    };
    let space = explore(system, rules, 2_000_000, &Budget::unlimited(), ends).unwrap();
    assert_eq!(space.fault, None, "{what}");
    known::assert_counts(
        what,
        case,
        [space.initial, space.stores(), space.stuck_stores()].map(|it| it as u64),
    );
    for Expectation { property: name, outcome, .. } in &case.results {
        let property = system.properties.iter().find(|property| property.name == *name).unwrap();
        let found = match decide(system, &space, property, &rules).unwrap() {
            ReferenceResult::Violated(state) => ("violated", outcome.steps.map(|_| space.depth(state))),
            result => (if result == ReferenceResult::Holds { "proved" } else { "unknown" }, None),
        };
        assert_eq!(found, (outcome.verdict.name(), outcome.steps), "{what}: {name}");
    }
}

fn compare_folder(name: &str) -> usize {
    each_run(name, |what, system, case| {
        rules(case).into_iter().for_each(|rules| compare(what, system, case, rules));
    })
}

#[test]
fn the_authors_models_have_the_expected_results() {
    assert!(compare_folder("examples") > 40);
}

#[test]
fn each_rule_has_the_expected_results() {
    assert!(compare_folder("points") > 50);
}

#[test]
fn a_rejected_case_has_no_initial_state() {
    let entries = corpus::entries("tests/cases/labs/bad");
    let entry = entries.iter().find(|entry| entry.case.file.ends_with("clapping.labs")).unwrap();
    let initial = initial_values(&known::system(entry), &rules(&entry.case)[0], 1, &Budget::unlimited());
    assert_eq!(initial, Ok(Vec::new()));
}
