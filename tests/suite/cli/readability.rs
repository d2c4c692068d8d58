//! States with arrays and records are short, and the evidence names what it is about.

use paramcheck_test_support::corpus;

use super::run_with;

const CHANNELS: &str = "type Head = {kind: {nil, req}, from: P?}; type Msg = {head: Head, urgent: bool};
    var chan[P, P, 0..2]: Msg = {head: {kind: nil, from: none}, urgent: false};
    component P { var sent: bool = false; } system many P;
    action send(p, q: P) when !p.sent { chan[p, q, 0].head.kind := req; p.sent := true; }
    error two = count(p in P: p.sent) >= 2;";

fn output(model: &str, options: &str, code: i32) -> String {
    let run = run_with(&format!("- {options}").split(' ').collect::<Vec<_>>(), model);
    assert_eq!(run.code, code, "{run:?}");
    run.output
}

#[test]
fn a_trace_shows_whole_records_and_omits_unchanged_elements() {
    let text = output(CHANNELS, "-p two --size 3", 1);
    assert!(text.contains("all chan[..] = {head: {kind: nil, from: none}, urgent: false}"), "{text}");
    assert_eq!(text.matches("nil").count(), 1, "{text}");
    // Two steps, and their effects in the final state.
    assert_eq!(text.matches("0] = {head: {kind: req, from: none}, urgent: false}").count(), 4, "{text}");

    let full = output(CHANNELS, "-p two --size 3 --full", 1);
    assert_eq!(full.matches("chan[").count(), 3 * 27, "{full}");
}

#[test]
fn exceptions_precede_the_common_value_of_an_array() {
    let model = "var a[0..3]: bool = any; init forall i in 0..3: a[i] == (i == 2);
        component P { } system P; error e = a[2];";
    let text = output(model, "-p e", 1);
    assert!(text.contains("a[2] = true, other a[..] = false\n"), "{text}");
}

#[test]
fn a_large_array_does_not_hide_the_components() {
    let model = "var a[0..199]: bool = false; component P { var done: bool = false; } system P;
        action fill(p: P) { for i in 0..199 { a[i] := true; } p.done := true; } error e = a[0];";
    let text = output(model, "-p e", 1);
    assert!(text.contains("--full shows all") && text.contains("P#1: done = true"), "{text}");
}

#[test]
fn a_counterexample_to_induction_omits_initial_elements_and_is_wrapped() {
    let model = corpus::read("tests/cases/rewriting/quorums/read-write-no-lemma.rws").text
        + "type Slot = {kind: {nil, req}, n: 0..3}; var queue[Node, 0..5]: Slot = {kind: nil, n: 2};
           var a, b, c, d, e: Slot = {kind: req, n: 1};";
    let text = output(&model, "-p fresh --max-states 500", 3);
    assert!(text.contains("e = {kind: req, n: 1}") && !text.contains("queue["), "{text}");
    assert!(text.lines().all(|line| line.chars().count() <= 110), "{text}");
}

#[test]
fn a_decision_diagram_counts_the_states_of_all_instances() {
    let model = "component P { var on: bool = false; } system many P; action flip(p: P) { p.on := !p.on; }";
    let text = output(model, "-p deadlock --size 1..3 --engine bdd --quiet", 0);
    assert!(text.contains("decision diagram of 14 states"), "{text}");
}

#[test]
fn ignored_variables_are_verbose_and_distinguishable() {
    let model = "type Job ordered; component A { var job: Job = any; } component B { var job: Job = any; }
        system many A, many B;
        action lower(a: A, b: B) when a.job > b.job { a.job := b.job; }
        live ends = terminates;";
    let options = "-p ends --invariants trap --max-states 300";
    let verbose = output(model, &format!("{options} -v"), 3);
    assert!(verbose.contains("projection: the values of `B.job`"), "{verbose}");
    let text = output(model, options, 3);
    assert!(!text.contains("projection:") && !text.contains("liveness:"), "{text}");
}
