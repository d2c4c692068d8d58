//! Processes on the command line: limits, and the texts of `emit`. See also `tests/transcripts/processes.md`.

use paramcheck_test_support::process::Watched;
use serde_json::Value;

use super::json::document_of;
use super::{run, run_with};

const REPAIR: &str = "examples/chor/repair.chor";

#[test]
fn long_formulas_are_complete_in_json() {
    let long = vec!["!did a"; 20_000].join(" & ");
    let text = format!("system a.0; check long = always {long};");
    let output = run_with(&["-", "--language", "ccs", "-v"], &text).output_of(1);
    assert!(output.lines().all(|line| line.chars().count() < 250), "{output}");
    let document = document_of("check", &run_with(&["-", "--language", "ccs", "--json"], &text), 1);
    assert_eq!(document["results"][0]["formula"], format!("always {long}"));
}

#[test]
fn a_time_limit_gives_unknown() {
    let text = "system a.0 ^ 60; check c = always !terminated;";
    // With 0, not even the first state is known.
    for limit in ["0.2", "0"] {
        let late = run_with(
            &["-", "--language", "ccs", "--engine", "explicit", "--time-limit", limit, "--json"],
            text,
        );
        assert_eq!(late.code, 3, "{late:?}");
        assert!(late.output.contains("time-limit"), "{late:?}");
    }
}

/// The second property is reported as violated, whether the time runs out during the first or before it.
#[test]
fn violations_count_when_time_is_up_while_another_check_is_decided() {
    let long = "(did a & did b) | ".repeat(500);
    let text = format!(
        "P = a.b.P;\nsystem P ^ 18;\ncheck long = always ({long} can a | can b);\n\
         check short = always !did a;\n"
    );
    let call =
        |limit: &str| run_with(&["check", "-", "--language", "ccs", "--time-limit", limit, "--json"], &text);
    let run = super::with_enough_time(call, |run| run.code == 1);
    let document = document_of("check", &run, 1);
    assert_eq!(document["results"][1]["verdict"], "violated");
    assert_eq!(document["results"][1]["trace"]["steps"].as_array().unwrap().len(), 1);
}

#[cfg(target_os = "linux")]
#[test]
fn ctrl_c_keeps_violations_that_were_seen() {
    use super::limits::{press, wait_until_busy};

    let folder = super::folder("interrupt-verify");
    let text = "system a.b.0 ^ 60; check seen = always !did a; check open = always !terminated;";
    let model = super::file(&folder, "wide.ccs", text);
    let call = ["check", &model, "--json", "--max-states", "1000000000"];
    let interrupted = |_| -> Value {
        let child = super::command(&call).spawn_watched().unwrap();
        wait_until_busy(&child);
        press(&child);
        let output = child.wait_with_output().unwrap();
        assert_eq!(output.status.code(), Some(130));
        serde_json::from_slice(&output.stdout).unwrap()
    };
    // A busy machine may not replay the counterexample within the second that remains.
    let document =
        (0..50).map(interrupted).find(|document| document["results"][0]["verdict"] != "unknown").unwrap();
    assert_eq!(document["results"][0]["verdict"], "violated");
    assert_eq!(document["results"][1]["unknown"]["reason"], "interrupted");
}

/// The figures of Di Stefano et al. Figure 1(b) has one agent, hence its sequence.
#[test]
fn triples_are_those_of_the_figures() {
    for (name, text) in [
        ("figure-1a", "system a.(b.0 + c.0);"),
        ("figure-1b", "system (a.0 | b.0 | c.0); 0;"),
        ("figure-2", "system (a.0 | 'a.0); 0;"),
    ] {
        let arguments = ["emit", "-", "--language", "ccs", "--as", "triples"];
        let graph = ["draw", "--what", "triples", "--as", "dot", "-", "--language", "ccs"];
        insta::assert_snapshot!(name, run_with(&arguments, text).output_of(0));
        insta::assert_snapshot!(format!("{name}-dot"), run_with(&graph, text).output_of(0));
    }
}

#[test]
fn triples_of_several_agents_are_written() {
    let open = "examples/ccs/2pc-unrestricted.ccs";
    insta::assert_snapshot!("two-phase", run(&["emit", open, "--as", "triples"]).output_of(0));
    insta::assert_snapshot!(
        "two-phase-dot",
        run(&["draw", "--what", "triples", "--as", "dot", open]).output_of(0)
    );
    // Agents have no restrictions of their own, so some of their triples are never enabled. These are gray.
    let text = r"system ((yes.ok.0 + no.undo.undo.abort.0) | ('yes.0 + 'undo.0)) \ {yes, no, undo};";
    let graph = ["draw", "--what", "triples", "--as", "dot", "-", "--language", "ccs"];
    let restricted = run_with(&graph, text).output_of(0);
    let is_gray = |label: &str| {
        let of_it = |line: &&str| line.contains(&format!("<td>{label}</td>"));
        restricted.lines().filter(of_it).map(|line| line.contains("fontcolor=\"gray65\"")).collect::<Vec<_>>()
    };
    assert_eq!(is_gray("abort"), [true]);
    assert_eq!(is_gray("tau (undo)"), [true, true]);
    assert_eq!(is_gray("ok"), [false]);
    assert_eq!(is_gray("λ start"), [false, false]);
    insta::assert_snapshot!("repair", run(&["emit", REPAIR, "--as", "triples"]).output_of(0));
}

#[test]
fn programs_are_written() {
    let open = "examples/ccs/2pc-unrestricted.ccs";
    for format in ["c", "chc", "promela", "smv"] {
        let arguments = ["emit", open, "--as", format, "-p", "no_rollback"];
        insta::assert_snapshot!(format!("program-{format}"), run(&arguments).output_of(0));
    }
    let standalone = run(&["emit", open, "--as", "c-standalone"]).output_of(0);
    assert!(standalone.contains("int main(int count"), "{standalone}");
}

#[test]
fn the_state_limit_also_bounds_the_product_with_a_large_automaton() {
    let choices = itertools::join((0..70).map(|k| format!("a{k}.P")), " + ");
    let assumptions =
        itertools::join((0..70).map(|k| format!("(G F did a{k} -> G F did a{})", (k + 1) % 70)), " & ");
    let text = format!("P = {choices}; system P; check c = ltl ({assumptions}) -> G F did a0;");
    let output = run_with(&["-", "--language", "ccs", "--max-states", "200"], text).output_of(3);
    assert!(output.contains("the limit of 200 states"), "{output}");
}
