//! The reference semantics of R-CHECK gives the counts and verdicts of the corpus.

use paramcheck_expected::Expectation;
use paramcheck_rcheck::syntax::load;
use paramcheck_rcheck::syntax::parser::Options;
use paramcheck_rcheck::syntax::vocabulary::Syntax;
use paramcheck_test_support::corpus;
use paramcheck_test_support::corpus::Entry;

use crate::suite::support::{counts, explore, verdicts};

/// Compares an entry with the reference semantics, and returns the number of its specifications.
fn compare(entry: &Entry) -> usize {
    let name = entry.name();
    let case = &entry.case;
    let settings = &case.configuration.settings;
    let notes = &case.configuration.notes;
    let system = load(&entry.source.text, Options { as_rcheck: settings.flag("as-rcheck") }).system.unwrap();
    if let Some(syntax) = notes["syntax"].as_str() {
        assert_eq!(system.syntax == Syntax::Article, syntax == "article", "{name}");
    }

    let expected = |property: &str| case.results.iter().find(|result| result.property == property);
    let counts = counts(&explore(&system, 100_000).expect(&name));
    for (key, found) in ["initial", "states", "transitions", "deadlocks"].into_iter().zip(counts) {
        assert_eq!(found as u64, corpus::count(case, key).unwrap_or(found as u64), "{name}: {key}");
    }
    let verdicts = verdicts(&system, settings.fairness.unwrap_or_default());
    for (position, spec) in system.specs.iter().enumerate() {
        let Expectation { property, outcome, notes, .. } =
            expected(&format!("SPEC {}", position + 1)).unwrap();
        let what = format!("{name}: {property}");
        assert!(notes["text"].is_null() || notes["text"] == spec.text, "{what}: {}", spec.text);

        // The reference semantics decides only whether a formula is true.
        let truth = if notes["is-vacuous"] == true { "proved" } else { outcome.verdict.name() };
        assert_eq!(verdicts[position].name(), truth, "{what}");
    }
    system.specs.len()
}

#[test]
fn the_corpus_has_the_expected_results() {
    let verdicts = ["models", "bad"].map(|folder| {
        let entries = corpus::entries(&format!("tests/cases/rcheck/{folder}"));
        // The tests of the crate cover the runtime error in `range.rcp`.
        entries
            .iter()
            .filter(|entry| !entry.is_rejected() && entry.case.file != "range.rcp")
            .map(compare)
            .sum::<usize>()
    });
    assert_eq!(verdicts, [118 + 118 + 108, 4]);
}

#[test]
#[ignore = "needs PARAMCHECK_UPSTREAM"]
fn upstream_models_have_the_expected_results() {
    let verdicts: usize = corpus::entries("tests/upstream/rcheck").iter().map(compare).sum();
    assert_eq!(verdicts, 3 * 17);
}
