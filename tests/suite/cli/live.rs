//! Liveness for all sizes, on the corpus. `tests/transcripts/liveness.md` has the output.

use serde_json::json;

use super::json::document;
use super::run;

const CASES: &str = "tests/cases/liveness";

#[test]
fn the_cases_have_their_verdicts_fairness_and_sizes() {
    let expected = crate::suite::support::expected("liveness");
    assert!(expected.len() >= 70);
    for (model, property, entry) in expected {
        let (outcome, notes) = (entry.outcome, entry.notes);
        let call = [&format!("tests/cases/{model}"), "-p", &property, "--json"];
        // The others that may be unknown are proved, and are to stay so.
        if model.ends_with("dijkstra3.rs") {
            assert!(matches!(run(&call).code, 0 | 3), "{property}");
            continue;
        }
        let found = &document(&run(&call), outcome.size.is_some().into())["results"][0];
        let less = found["details"].as_array().unwrap().iter().find(|detail| detail["key"] == "violated");
        let fairness = outcome.fairness.map(|fairness| fairness.name()).or(notes["granted"].as_str());
        assert_eq!(
            json!([
                found["verdict"],
                found["scope"]["fairness"],
                found["scope"]["size"],
                less.map(|it| &it["value"])
            ]),
            json!([outcome.verdict, fairness, outcome.size, notes["violated-at"]]),
            "{model}: {property}"
        );
    }
}

#[test]
fn the_explanations_of_some_proofs_are_complete() {
    let asked = [
        ("token-ring.rs", "served"),
        ("resource-allocator.rs", "served"),
        ("binary-counter.rs", "ends"),
        ("philosophers-asym.rs", "eats"),
    ];
    for (model, live) in asked {
        let output = run(&[&format!("{CASES}/{model}"), "-p", live, "--why", "--full"]).output_of(0);
        assert!(output.contains("for example, in") && !output.contains("omitted"), "{output}");
    }
}
