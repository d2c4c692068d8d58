//! The reference semantics of LAbS gives the counts, verdicts and trace lengths of the corpus.

use paramcheck_base::limits::Budget;
use paramcheck_expected::{Case, Expectation};
use paramcheck_labs::semantics::evaluate::holds_in;
use paramcheck_labs::semantics::initial::initial_values;
use paramcheck_labs::semantics::step::Rules;
use paramcheck_labs::semantics::store::Store;
use paramcheck_test_support::corpus;
use paramcheck_test_support::verdicts::{by_reference, id, steps};

use super::known;
use super::known::{each_run, rules};
use crate::suite::support::{Space, Specimen};

fn compare(what: &str, system: &Specimen, case: &Case, rules: Rules) {
    let until = known::until(case, system);
    let ends = |store: &Store| {
        until.is_some_and(|it| holds_in(system, &it.formula, &store.cells, &rules) == Ok(true))
    };
    let space = Space::new(system, rules, 2_000_000, ends).unwrap();
    assert!(!space.has_fault, "{what}");
    known::assert_counts(
        what,
        case,
        [space.graph.initial, space.stores().len(), space.stuck.len()].map(|it| it as u64),
    );

    // An infinite system is explored beyond the states at which its property is settled.
    let model = &system.model(rules);
    let ids: Vec<_> = case.results.iter().map(|result| id(model, &result.property)).collect();
    let results = by_reference(model, &ids, 1_000 + 20 * space.graph.states.len());
    for (result, Expectation { property: name, outcome, .. }) in results.iter().zip(&case.results) {
        let found = (result.verdict().name(), outcome.steps.and(steps(result)));
        // The reference semantics disregards the runtime errors beyond these states.
        let is_settled = until.is_some_and(|property| property.name == *name);
        let verdict = if is_settled { "proved" } else { outcome.verdict.name() };
        assert_eq!(found, (verdict, outcome.steps), "{what}: {name}");
    }
}

fn compare_folder(name: &str) -> usize {
    each_run(name, |what, system, case| {
        rules(case).into_iter().for_each(|rules| compare(what, system, case, rules));
    })
}

#[test]
fn complete_systems_have_the_expected_results() {
    assert!(compare_folder(known::MODELS) > 10);
}

#[test]
#[ignore = "needs PARAMCHECK_UPSTREAM"]
fn upstream_models_have_the_expected_results() {
    assert!(compare_folder(known::UPSTREAM) > 40);
}

#[test]
fn each_rule_has_the_expected_results() {
    assert!(compare_folder(known::POINTS) > 50);
}

fn assert_no_initial_state(folder: &str, file: &str) {
    let entries = corpus::entries(folder);
    let entry = entries.iter().find(|entry| entry.case.file.ends_with(file)).unwrap();
    let initial = initial_values(&known::system(entry), &rules(&entry.case)[0], 1, &Budget::unlimited());
    assert_eq!(initial, Ok(Vec::new()));
}

#[test]
fn a_rejected_case_has_no_initial_state() {
    assert_no_initial_state("tests/cases/labs/bad", "no-initial-state.labs");
}

#[test]
#[ignore = "needs PARAMCHECK_UPSTREAM"]
fn upstream_rejected_case_has_no_initial_state() {
    assert_no_initial_state("tests/upstream/labs/bad", "clapping.labs");
}
