//! The models of `tests/cases/rewriting/variables` have the results in its `expected.json`.

use std::collections::BTreeMap;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_driver::check_with_defaults;
use paramcheck_expected::Outcome;
use paramcheck_interface::{CheckResult, Options, PropertyId, Verdict};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{count, is_long};
use paramcheck_test_support::traces::examine;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::SourceFile;
use serde_json::{Map, Value};

use super::{check, count_states, load, sized};
use crate::suite::support::ALL;

const FOLDER: &str = "tests/cases/rewriting/variables";

/// The maximum number of states of a size that the short run counts.
const MAX_SHORT_STATES: u64 = 60_000;

/// A model with its entry in `expected.json`.
pub(super) struct Case {
    pub(super) source: Arc<SourceFile>,
    /// The number of states of each size.
    pub(super) states: BTreeMap<usize, u64>,
    pub(super) properties: Map<String, Value>,
}

pub(super) fn cases() -> Vec<Case> {
    let all: Map<String, Value> =
        serde_json::from_str(&corpus::read(&format!("{FOLDER}/expected.json")).text).unwrap();
    assert_eq!(all.keys().cloned().sorted().collect_vec(), corpus::models(FOLDER));
    let case = |(name, entry): (String, Value)| {
        let Value::Object(mut properties) = entry else { panic!("{name}") };
        properties.remove("fragment");
        let states = serde_json::from_value(properties.remove("states").unwrap()).unwrap();
        Case { source: Arc::new(corpus::read(&format!("{FOLDER}/{name}"))), states, properties }
    };
    all.into_iter().map(case).collect()
}

impl Case {
    /// Each listed property with its result.
    fn paired<'a>(
        &'a self,
        results: &'a [CheckResult],
    ) -> impl Iterator<Item = (&'a Value, &'a CheckResult)> {
        self.properties.iter().map(move |(name, expected)| {
            let result = results.iter().find(|result| result.property.name == *name);
            (expected, result.unwrap_or_else(|| panic!("{}: no result for {name}", self.source.name)))
        })
    }
}

#[test]
fn state_counts_are_as_expected() {
    for Case { source, states, .. } in cases() {
        let model = load(&source);
        for (size, expected) in
            states.into_iter().filter(|(_, count)| is_long() || *count <= MAX_SHORT_STATES)
        {
            assert_eq!(count_states(&*model, size), expected, "{}, size {size}", source.name);
        }
    }
}

/// `clauses` tests the proofs.
#[test]
fn every_violation_is_found_for_all_sizes_with_a_shortest_trace_that_replays() {
    let mut violations = 0;
    for case in cases() {
        let model = load(&case.source);
        let listed = model.properties().iter().positions(|property| {
            case.properties.get(&property.name).is_some_and(|it| it["verdict"] == "violated")
        });
        let results = check_with_defaults(
            &*model,
            &listed.map(PropertyId::new).collect_vec(),
            &Options::default(),
            &Budget::unlimited(),
        )
        .unwrap();
        for result in &results {
            let expected = &case.properties[&result.property.name];
            let found = Outcome::of(result);
            let name = format!("{}: {}", case.source.name, result.property.name);
            assert_eq!(
                found.verdict == Verdict::Violated,
                expected["verdict"] == "violated",
                "{name}: {found}"
            );
            if let Some(trace) = result.trace() {
                assert_eq!(expected["smallest_size"], found.size.unwrap(), "{name}");
                assert_eq!(expected["steps"], trace.steps.len(), "{name}");
                examine(ALL, &case.source, trace);
                violations += 1;
            }
        }
    }
    assert_eq!(violations, 38);
}

#[test]
fn small_instances_have_the_expected_verdicts() {
    for case in cases() {
        let small = case.states.iter().take_while(|(_, states)| **states <= count(5_000, 130_000));
        let largest = *small.last().unwrap().0;
        let results = check(&mut *sized(&*load(&case.source), 1..=largest).unwrap(), None).unwrap();
        let is_violated = |expected: &serde_json::Value| {
            expected["smallest_size"].as_u64().is_some_and(|size| size <= largest as u64)
        };
        let has_fault = case.properties.get("fault").is_some_and(is_violated);
        let otherwise = if has_fault { Verdict::Unknown } else { Verdict::Proved };
        for (expected, result) in case.paired(&results) {
            let verdict = if is_violated(expected) { Verdict::Violated } else { otherwise };
            assert_eq!(result.verdict(), verdict, "{}: {}", case.source.name, result.property.name);
        }
    }
}
