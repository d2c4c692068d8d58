//! Explanations of liveness proofs. `tests/transcripts/liveness.md` has the output.

use super::run;

const CASES: &str = "tests/cases/liveness";

#[test]
fn the_explanations_of_some_proofs_take_at_most_15_lines() {
    let asked = [
        ("token-ring.rs", "served"),
        ("resource-allocator.rs", "served"),
        ("binary-counter.rs", "ends"),
        ("philosophers-asym.rs", "eats"),
        ("../fairness/rwlock.rws", "writerServed"),
        ("../fairness/dijkstra.rws", "deadlockFree"),
    ];
    for (model, live) in asked {
        let output = run(&[&format!("{CASES}/{model}"), "-p", live, "--why"]).output_of(0);
        let lines = output.lines().filter(|line| line.starts_with("      ")).count();
        assert!(output.contains("infinite runs, for example with") && lines <= 15, "{output}");
    }
}
