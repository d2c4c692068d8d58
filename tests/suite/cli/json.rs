//! The JSON document: one shape for all commands and languages.

use serde_json::{Value, json};

use super::{HERMAN, MUX, RING, Run, THIEF, file, folder, run, run_with};

const PHILOSOPHERS: &str = "examples/philosophers/alt-philo-sym.rws";
const MEETING: &str = "tests/cases/labs/models/meeting.labs";

/// Parses the JSON output of `check`, and asserts the exit code.
#[track_caller]
pub(super) fn document(run: &Run, code: i32) -> Value {
    document_of("check", run, code)
}

/// Parses the JSON output of `command`, and asserts the exit code.
#[track_caller]
pub(super) fn document_of(command: &str, run: &Run, code: i32) -> Value {
    assert_eq!((run.code, run.errors.as_str()), (code, ""), "{}", run.output);
    let document: Value = serde_json::from_str(&run.output).unwrap();
    assert_eq!(document["command"], command);
    document
}

/// The value of `pointer` in each element of a list.
fn column(list: &Value, pointer: &str) -> Value {
    list.as_array().unwrap().iter().map(|entry| entry.pointer(pointer).cloned().unwrap_or_default()).collect()
}

#[test]
fn results_are_in_the_order_of_files_and_properties() {
    let files = [MUX, "no-such-file.rs", "examples/ccs/2pc.ccs", HERMAN];
    let together = document(&run(&[&["--json"], &files[..]].concat()), 2);
    assert_eq!(column(&together["files"], "/file"), json!(files));
    assert_eq!(together["files"][1]["diagnostics"][0]["code"], "E0001");
    assert_eq!(column(&together["files"], "/language")[2], "ccs");
    let alone = files.iter().flat_map(|file| {
        let document: Value = serde_json::from_str(&run(&["--json", file]).output).unwrap();
        document["results"].as_array().unwrap().clone()
    });
    let alone: Value = alone.collect();
    for key in ["/file", "/property", "/verdict", "/scope", "/trace"] {
        assert_eq!(column(&together["results"], key), column(&alone, key));
    }
    for result in together["results"].as_array().unwrap() {
        assert_eq!(result["verdict"] == "violated", result["trace"]["steps"].is_array());
    }
}

#[test]
fn a_range_gives_one_result_per_value() {
    let checked = document(&run(&[MEETING, MUX, "n=2..4", "--error", "deadlock", "--json"]), 1);
    assert_eq!(column(&checked["results"], "/scope/parameters/n"), json!([2, 3, 4, null]));
    let explored = document_of("explore", &run(&["explore", MEETING, "n=2..3", "--json"]), 0);
    assert_eq!(column(&explored["state_spaces"], "/scope/parameters/n"), json!([2, 3]));
    assert_eq!(explored["results"], json!([]));
    // The text is read once, so it may come from a pipe.
    let text = std::fs::read(MEETING).unwrap();
    let piped = run_with(&["explore", "-", "--language", "labs", "n=2..3", "--json"], text);
    let piped = document_of("explore", &piped, 0);
    assert_eq!(column(&piped["state_spaces"], "/states"), column(&explored["state_spaces"], "/states"));
}

#[test]
fn an_unknown_result_has_a_reason() {
    let run = run(&["--json", THIEF, "--error", "lost", "--invariants", "trap", "--max-states", "2000"]);
    let result = &document(&run, 3)["results"][0];
    assert_eq!((&result["unknown"]["reason"], &result["trace"]), (&json!("inconclusive"), &Value::Null));
}

#[test]
fn diagnostics_are_in_the_document() {
    let wrong = document(&run_with(&["--json", "-"], RING.replace("states idle, busy", "states idle")), 2);
    assert_eq!((&wrong["results"], &wrong["files"][0]["file"]), (&json!([]), &json!("<stdin>")));
    assert!(wrong["files"][0]["diagnostics"][0]["line"].as_u64().unwrap() > 0);

    let warned = format!("{RING}Spare(x) <- (Node(x));\n");
    for (deny, severity, code) in [("W0215", "warning", 0), ("warnings", "error", 2)] {
        let call = ["--json", "-", "--error", "exclusion", "--deny", deny];
        let warned = document(&run_with(&call, &warned), code);
        assert_eq!(warned["files"][0]["diagnostics"][0]["severity"], severity);
        assert_eq!(warned["results"][0]["verdict"], "proved");
    }

    let asked = document(&run_with(&["--json", "-", "--error", "exlusion"], RING), 2);
    let found = &asked["files"][0]["diagnostics"][0];
    assert_eq!((&found["code"], &found["source"]), (&json!("E0004"), &json!("--error")));
}

#[test]
fn a_certificate_gets_a_judgment() {
    let path = file(&folder("json-certificate"), "lost.json", "");
    document(&run(&["--json", MUX, "--error", "lost", "--certificate", &path]), 0);
    let accepted = document_of("certify", &run(&["certify", MUX, &path, "--json"]), 0);
    assert_eq!(column(&accepted["judgments"], "/outcome"), json!(["accepted"]));
    assert_eq!(column(&accepted["results"], "/property"), json!(["lost"]));
    let rejected = document_of("certify", &run(&["certify", THIEF, &path, "--json"]), 1);
    assert_eq!(
        (&rejected["judgments"][0]["outcome"], &rejected["results"]),
        (&json!("rejected"), &json!([]))
    );
    let unreadable = document_of("certify", &run_with(&["certify", MUX, "-", "--json"], "{}"), 2);
    assert_eq!(unreadable["files"][0]["diagnostics"][0]["code"], "E0015");
}

#[test]
fn a_trace_is_replayed_from_a_document() {
    let whole = document(&run(&["--json", HERMAN, PHILOSOPHERS]), 1);
    let replay = |input: &Value, code| {
        let run = run_with(&["replay", PHILOSOPHERS, "-", "--json"], input.to_string());
        let judgment = document_of("replay", &run, code)["judgments"][0].clone();
        json!([judgment["outcome"], judgment["steps"]])
    };
    assert_eq!(replay(&whole, 0), json!(["accepted", 3]));
    let is_wanted = |result: &&Value| result["file"] == PHILOSOPHERS && result["verdict"] == "violated";
    let mut forged = whole["results"].as_array().unwrap().iter().find(is_wanted).unwrap()["trace"].clone();
    forged["steps"][1]["changes"][0]["value"] = json!("eat");
    assert_eq!(replay(&forged, 1), json!(["rejected", 1]));
}

#[test]
fn a_list_of_properties_has_no_results() {
    let listed = document(&run(&["examples/ring.rs", "--list", "--json"]), 0);
    assert_eq!(
        column(&listed["files"][0]["properties"], "/property"),
        json!(["deadlock", "fault", "two_tokens", "local_deadlock"])
    );
    assert_eq!(listed["results"], json!([]));
}
