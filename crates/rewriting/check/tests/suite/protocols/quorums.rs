//! The protocols with counts and parameters in `tests/cases/rewriting/quorums`, checked with default options.

use std::sync::Arc;

use paramcheck_driver::check_with_defaults;
use paramcheck_interface::{CheckResult, Model, Options, PropertyId, Verdict};
use paramcheck_test_support::corpus;
use paramcheck_test_support::traces::replay;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;

use super::{load, sized};
use crate::suite::support::ALL;

const FOLDER: &str = "tests/cases/rewriting/quorums";

/// A property with its true verdict.
struct Case {
    source: Arc<SourceFile>,
    property: String,
    truth: Verdict,
    /// Whether `unknown` is a failure.
    is_required: bool,
}

impl Case {
    /// Checks the property, and replays any counterexample.
    fn check(&self, model: &dyn Model) -> CheckResult {
        let position = model.properties().iter().position(|property| property.name == self.property).unwrap();
        let results = check_with_defaults(
            model,
            &[PropertyId::new(position)],
            &Options::default(),
            &Budget::unlimited(),
        );
        let result = results.unwrap().remove(0);
        if let Some(trace) = result.trace() {
            replay(ALL, &self.source, trace);
        }
        result
    }
}

fn cases(is_wanted: impl Fn(&Case) -> bool, count: usize) -> Vec<Case> {
    let expected: serde_json::Value =
        serde_json::from_str(&corpus::read(&format!("{FOLDER}/expected.json")).text).unwrap();
    let mut cases = Vec::new();
    for file in corpus::models(FOLDER) {
        for (property, entry) in expected[&file].as_object().expect(&file) {
            cases.push(Case {
                source: Arc::new(corpus::read(&format!("{FOLDER}/{file}"))),
                property: property.clone(),
                truth: serde_json::from_value(entry["truth"].clone()).unwrap(),
                is_required: entry["required"] == true,
            });
        }
    }
    cases.retain(is_wanted);
    assert!(cases.len() >= count, "{}", cases.len());
    cases
}

fn check_for_all_sizes(cases: Vec<Case>) {
    for case in cases {
        let verdict = case.check(&*load(&case.source)).verdict();
        let is_excused = verdict == Verdict::Unknown && !case.is_required;
        assert!(
            verdict == case.truth || is_excused,
            "{}: `{}` is {verdict:?}",
            case.source.name,
            case.property
        );
    }
}

#[test]
fn the_required_counterexamples_are_found() {
    check_for_all_sizes(cases(|case| case.is_required && case.truth == Verdict::Violated, 7));
}

#[test]
fn the_true_properties_hold_in_small_instances() {
    for case in cases(|case| case.truth == Verdict::Proved, 18) {
        let result = case.check(&*sized(&*load(&case.source), 1..=4).unwrap());
        assert_eq!(result.verdict(), Verdict::Proved, "{}: {}", case.source.name, case.property);
    }
}

#[test]
#[ignore = "it proves nine protocols"]
fn slow_the_required_properties_are_proved() {
    check_for_all_sizes(cases(|case| case.is_required && case.truth == Verdict::Proved, 13));
}

#[test]
#[ignore = "most searches run to their limits"]
fn slow_the_other_properties_have_no_wrong_verdict() {
    check_for_all_sizes(cases(|case| !case.is_required, 1));
}
