//! Small instances of the models with variables agree with `expected.toml`. The group `corpus::` checks all sizes.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_driver::check_with_defaults;
use paramcheck_expected::Outcome;
use paramcheck_interface::{Options, PropertyId, Verdict};
use paramcheck_rewriting_test_support::counted::{Case, cases};
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{count, is_long, is_sampled};

use super::{check, count_states, load, sized};

/// The maximum number of states of a size that the short run counts.
const MAX_SHORT_STATES: u64 = 60_000;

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

#[test]
fn small_instances_have_the_expected_verdicts() {
    for case in cases() {
        let small = case.states.iter().take_while(|(_, states)| **states <= count(5_000, 130_000));
        let largest = *small.last().unwrap().0;
        let results = check(&mut *sized(&*load(&case.source), 1..=largest).unwrap(), None).unwrap();
        let is_violated = |expected: &Outcome| expected.size.is_some_and(|size| size <= largest);
        let has_fault = case.properties.get("fault").is_some_and(is_violated);
        let otherwise = if has_fault { Verdict::Unknown } else { Verdict::Proved };
        for (expected, result) in case.paired(&results) {
            let verdict = if is_violated(expected) { Verdict::Violated } else { otherwise };
            assert_eq!(result.verdict(), verdict, "{}: {}", case.source.name, result.property.name);
        }
    }
}

#[test]
fn the_true_properties_of_quorum_protocols_hold_in_small_instances() {
    let mut proofs = 0;
    for entry in corpus::entries("tests/cases/rewriting/quorums") {
        if !is_sampled(&entry.case.file, 2) {
            continue;
        }

        let model = sized(&*load(&entry.source), 1..=4).unwrap();
        for expected in entry.case.results.iter().filter(|result| result.outcome.verdict == Verdict::Proved) {
            let position = model.properties().iter().position(|property| property.name == expected.property);
            let properties = [PropertyId::new(position.unwrap())];
            let results =
                check_with_defaults(&*model, &properties, &Options::default(), &Budget::unlimited());
            assert_eq!(
                results.unwrap()[0].verdict(),
                Verdict::Proved,
                "{}: {}",
                entry.name(),
                expected.property
            );
            proofs += 1;
        }
    }
    assert!(proofs >= count(4, 18), "{proofs}");
}
