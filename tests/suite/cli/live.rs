//! Explanations of liveness proofs. `tests/transcripts/liveness.md` has the output.

use super::run;

const CASES: &str = "tests/cases/liveness";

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
