//! Liveness for all sizes, on the corpus. `tests/transcripts/liveness.md` has the output.

use std::fs;

use serde_json::{Value, json};

use super::json::document;
use super::run;

const CASES: &str = "tests/cases/liveness";

#[test]
fn the_cases_have_their_verdicts_fairness_and_sizes() {
    let expected = fs::read_to_string(format!("{CASES}/expected.json")).unwrap();
    let expected: Value = serde_json::from_str(&expected).unwrap();
    let mut rows = 0;
    for (name, lives) in expected.as_object().unwrap() {
        for (live, row) in lives.as_object().unwrap() {
            let is_violated = row["verdict"] == "violated";
            let call = [&format!("{CASES}/{name}"), "-p", live, "--json"];
            // The others that may be unknown are proved, and are to stay so.
            if name == "dijkstra3.rs" {
                assert!(matches!(run(&call).code, 0 | 3), "{live}");
                continue;
            }
            let found = &document(&run(&call), is_violated.into())["results"][0];
            let less = found["details"].as_array().unwrap().iter().find(|detail| detail["key"] == "violated");
            let violated_at = less.map_or(json!({}), |detail| detail["value"].clone());
            assert_eq!(
                [&found["verdict"], &found["scope"]["fairness"], &found["scope"]["size"], &violated_at],
                [
                    &row["verdict"],
                    &row["fairness"],
                    &row["smallest_size"],
                    row.get("violated_at").unwrap_or(&json!({}))
                ],
                "{name}: {live}"
            );
            rows += 1;
        }
    }
    assert!(rows >= 68, "{rows}");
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
