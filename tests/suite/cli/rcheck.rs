//! R-CHECK on the command line: traces and the texts of `emit`. See also `tests/transcripts/rcheck.md`.

use std::fs;

use serde_json::{Value, json};

use super::{file, folder, run, run_with};

const HARBOR: &str = "tests/cases/rcheck/models/harbor.rcp";

/// A sender, and a receiver with a nondeterministic choice.
pub(super) const CHOICE: &str = "enum channel {c}
agent A local: n : 0..1 init: n = 0 repeat: ( ping: {true} c! (true)()[n := 1] )
agent B local: on : bool init: !on repeat: ( yes: {true} c? [on := true] + no: {true} c? [] )
system = A(a, true) || B(b, true)
SPEC G (b-yes -> b-on);
SPEC F b-on;
";

#[test]
fn triples_and_programs_are_written() {
    let labels = "tests/cases/rcheck/models/labels.rcp";
    insta::assert_snapshot!("rcheck-smv", run(&["emit", labels, "--as", "smv"]).output_of(0));
    let path = file(&folder("rcheck-emit"), "choice.rcp", CHOICE);
    insta::assert_snapshot!("rcheck-triples", run(&["emit", &path, "--as", "triples"]).output_of(0));
    for format in ["c", "chc", "promela", "smv"] {
        for (property, name) in [("2", "SPEC 2"), ("deadlock", "deadlock")] {
            // Without fairness, a SPEC is translated directly to SMV.
            let fairness = if format == "smv" { "weak" } else { "none" };
            let program =
                run(&["emit", &path, "--as", format, "-p", property, "--fairness", fairness]).output_of(0);
            assert!(program.contains(&format!("{name}: a condition that must never hold")), "{program}");
        }
    }
}

fn example(name: &str) -> String {
    format!("examples/rcheck/{name}.rcp")
}

/// The path and the contents of the counterexample to a property.
fn written(test: &str, model: &str, property: &str) -> (String, Value) {
    let path = file(&folder(test), "trace.json", "");
    let checked = run(&[model, "-p", property, "--trace", &path]);
    assert_eq!(checked.code, 1, "{}", checked.errors);
    let trace = serde_json::from_str(&fs::read_to_string(&path).unwrap()).unwrap();
    (path, trace)
}

#[test]
fn a_lasso_is_loaded_and_saved_again() {
    let model = example("lock");
    let (path, original) = written("rcheck-loop", &model, "2");
    run_with(&["step", &model], format!("load {path}\nnext 99\nsave {path}.copy\n")).output_of(0);
    let saved: Value = serde_json::from_str(&fs::read_to_string(format!("{path}.copy")).unwrap()).unwrap();
    assert_eq!(saved, original);
}

#[test]
fn forged_traces_are_rejected() {
    for (name, property, place, value) in [
        ("lock", "2", "/initial/0", json!(1)),
        ("lock", "2", "/initial/1", json!("none")),
        ("lock", "2", "/steps/0/participants/1/action", json!("#9")),
        ("lock", "2", "/steps/1/changes", json!([])),
        ("lock", "2", "/steps", json!([])),
        ("lock", "2", "/end/from", json!(1)),
        ("lock", "2", "/end", json!({"kind": "deadlock"})),
        ("lock", "2", "/settings/fairness", json!("strong")),
        ("lock", "2", "/property/property", json!("deadlock")),
        ("lock", "2", "/property/property", json!("fault")),
        ("lock", "2", "/property/property", json!("SPEC 1")),
        ("newsletter", "3", "/settings/fairness", json!("weak")),
        ("barrier", "4", "/end", json!({"kind": "deadlock"})),
        ("barrier", "4", "/steps", json!([])),
        ("overflow", "fault", "/end/message", json!("another error")),
    ] {
        let model = example(name);
        let (path, mut trace) = written("rcheck-forged", &model, property);
        *trace.pointer_mut(place).unwrap() = value;
        fs::write(&path, trace.to_string()).unwrap();
        assert_eq!(run(&["replay", &model, &path]).code, 1, "{name} {place}");
    }
}

#[test]
fn the_pictures_of_the_guide_are_up_to_date() {
    let is_drawn = |name: &str, call: &[&str]| {
        let path = format!("docs/pictures/{name}.svg");
        assert!(run(call).output_of(0) == fs::read_to_string(&path).unwrap(), "{path} is out of date");
    };
    is_drawn("handover", &["draw", &example("handover")]);
    for (name, model, property) in [
        ("alarm", example("alarm"), "2"),
        ("lock", example("lock"), "2"),
        ("harbor", HARBOR.to_owned(), "11"),
    ] {
        is_drawn(name, &["draw", &model, "--trace", &written("rcheck-pictures", &model, property).0]);
    }
    assert!(run(&["draw", HARBOR, "--as", "dot"]).output_of(0).contains("unload!"));
}
