//! A counterexample to induction fits on the screen. `tests/transcripts/readability.md` has the other evidence.

use paramcheck_test_support::corpus;

use super::run_with;

fn output(model: &str, options: &str, code: i32) -> String {
    let run = run_with(&format!("- {options}").split(' ').collect::<Vec<_>>(), model);
    assert_eq!(run.code, code, "{run:?}");
    run.output
}

#[test]
fn a_counterexample_to_induction_omits_initial_elements_and_is_wrapped() {
    let model = corpus::read("tests/cases/rewriting/quorums/read-write-no-lemma.rws").text
        + "type Slot = {kind: {nil, req}, n: 0..3}; var queue[Node, 0..5]: Slot = {kind: nil, n: 2};
           var a, b, c, d, e: Slot = {kind: req, n: 1};
           def is_quiet = a == b & c == d & forall j in Node: queue[j, 0] != e;";

    // Only the variables that can affect the violation are shown.
    let guard = "action answer() when is_quiet &";
    let text =
        output(&model.replace("action answer() when", guard), "-p fresh --max-states 500 --skip slices", 3);
    assert!(text.contains("e = {kind: req, n: 1}") && !text.contains("queue["), "{text}");
    assert!(text.lines().all(|line| line.chars().count() <= 110), "{text}");
}
