//! R-CHECK on the command line: known results, traces and the texts of `emit`. See also `tests/transcripts/rcheck.md`.

use std::fs;

use serde_json::{Value, json};

use super::json::document_of;
use super::{file, folder, run, run_with};

const ALLOCATION: &str = "tests/cases/rcheck/models/allocation-seed.rcp";

/// A sender, and a receiver that has the choice.
pub(super) const CHOICE: &str = "enum channel {c}
agent A local: n : 0..1 init: n = 0 repeat: ( ping: {true} c! (true)()[n := 1] )
agent B local: on : bool init: !on repeat: ( yes: {true} c? [on := true] + no: {true} c? [] )
system = A(a, true) || B(b, true)
SPEC G (b-yes -> b-on);
SPEC F b-on;
";

#[test]
fn the_articles_syntax_is_converted() {
    let today = run(&["fmt", "--to", "today", ALLOCATION]).output_beside_warnings(0);
    assert!(today.contains("enum channel {c, empty, g1, g2, vmm1, vmm2, vmm3, t}\n"), "{today}");
    assert!(
        today.contains("SPEC G (manager-automaton-state = 1 -> F manager-automaton-state = 0);\n"),
        "{today}"
    );
    let path = file(&folder("rcheck-fmt"), "today.rcp", &today);
    assert_eq!(run(&["fmt", "--check", &path]).output_of(0), "");
    assert_eq!(run(&["fmt", "--to", "today", &path]).output_beside_warnings(0), today);
}

/// The models with what is known of each.
fn known() -> Vec<(String, Value)> {
    let mut known = Vec::new();
    for name in ["models", "upstream"] {
        let folder = format!("tests/cases/rcheck/{name}");
        let text = fs::read_to_string(format!("{folder}/expected.json")).unwrap();
        let expected: Value = serde_json::from_str(&text).unwrap();
        let of_folder = expected.as_object().unwrap().iter();
        known.extend(of_folder.map(|(file, entry)| (format!("{folder}/{file}"), entry.clone())));
    }
    known
}

#[test]
fn verdicts_are_the_known_ones_and_counterexamples_replay() {
    let (mut count, trace) = (0, folder("rcheck-known").join("trace.json"));
    for (path, entry) in known() {
        let properties = entry["properties"].as_array().unwrap();
        for (option, key) in [("-q", "verdict"), ("--fairness=weak", "fair"), ("--as-rcheck", "as_rcheck")] {
            if !properties.iter().any(|property| property[key].is_string()) {
                continue;
            }
            let holds =
                |property: &Value| property[key].as_str().or(property["verdict"].as_str()) == Some("holds");
            let code = i32::from(!properties.iter().all(holds));
            let document = document_of("check", &run(&[&path, "--json", option]), code);
            let results = document["results"].as_array().unwrap();
            assert_eq!(results.len(), properties.len(), "{path}");
            for (result, property) in results.iter().zip(properties) {
                assert_eq!(
                    result["verdict"],
                    if holds(property) { "proved" } else { "violated" },
                    "{path}: {property}"
                );
                if !holds(property) {
                    fs::write(&trace, result["trace"].to_string()).unwrap();
                    assert_eq!(
                        run(&["replay", &path, trace.to_str().unwrap()]).code,
                        0,
                        "{path}: {property}"
                    );
                }
                count += usize::from(property[key].is_string());
            }
        }
    }
    assert!(count > 100, "{count}");
}

#[test]
fn state_counts_are_the_known_ones() {
    let mut count = 0;
    for (path, entry) in known() {
        let space = &document_of("explore", &run(&["explore", &path, "--json"]), 0)["state_spaces"][0];
        for key in ["states", "transitions", "deadlocks"].into_iter().filter(|key| !entry[key].is_null()) {
            assert_eq!(space[key], entry[key].to_string(), "{path}: {key}");
            count += 1;
        }
        assert!(entry["initial"].is_null() || space["details"][0]["value"] == entry["initial"], "{path}");
    }
    assert!(count > 30, "{count}");
}

#[test]
fn triples_and_programs_are_written() {
    let labels = "tests/cases/rcheck/models/labels.rcp";
    insta::assert_snapshot!("rcheck-smv", run(&["emit", labels, "--as", "smv"]).output_of(0));
    let path = file(&folder("rcheck-emit"), "choice.rcp", CHOICE);
    insta::assert_snapshot!("rcheck-triples", run(&["emit", &path, "--as", "triples"]).output_of(0));
    for format in ["c", "chc", "promela", "smv-sequential"] {
        for (property, name) in [("2", "spec_2"), ("deadlock", "deadlock")] {
            let program = run(&["emit", &path, "--as", format, "-p", property]).output_of(0);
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
fn the_pictures_of_the_guide_are_what_is_drawn() {
    let is_drawn = |name: &str, call: &[&str]| {
        let path = format!("docs/pictures/{name}.svg");
        assert!(run(call).output_of(0) == fs::read_to_string(&path).unwrap(), "{path} is out of date");
    };
    is_drawn("handover", &["draw", &example("handover")]);
    for (name, model) in
        [("alarm", example("alarm")), ("lock", example("lock")), ("allocation", ALLOCATION.to_owned())]
    {
        is_drawn(name, &["draw", &model, "--trace", &written("rcheck-pictures", &model, "2").0]);
    }
    assert!(run(&["draw", ALLOCATION, "--as", "dot"]).output_of(0).contains("sReserve!"));
}
