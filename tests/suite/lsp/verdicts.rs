//! Verdicts in code lenses.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::client::{Editor, is_pending, place};
use super::{RING, text};

/// The verdict of each property.
fn verdicts(editor: &mut Editor, name: &str) -> BTreeMap<String, String> {
    let lenses = editor.lenses(name);
    let word = |value: &Value| value.as_str().unwrap().to_owned();
    let argument = |lens: &Value| lens["command"]["arguments"][0].clone();
    lenses.iter().map(argument).map(|one| (word(&one["name"]), word(&one["verdict"]))).collect()
}

/// A title without its time.
fn timeless(title: &str) -> String {
    match title.rfind(" (") {
        Some(at) => format!("{} (TIME)", &title[..at]),
        None => title.to_owned(),
    }
}

const INTERNAL: &str =
    "component C { states a, b, c; init a; a -> b; * -> c; }\nS() <- new x . C(x);\nerror e = #b > 0;";

#[test]
fn a_stuck_component_adds_the_verdict_of_local_deadlock() {
    let mut editor = Editor::start(&["--time-limit", "3600"]);
    let path = "tests/cases/rewriting/local/busy-server.rws";
    editor.open(path, &text(path));

    let verdicts = verdicts(&mut editor, path);
    assert_eq!(verdicts["deadlock"], "proved");
    assert_eq!(verdicts["local_deadlock"], "violated");
}

/// Returns the command of the lens with this title.
fn command(editor: &mut Editor, name: &str, title: &str) -> Option<Value> {
    let lenses = editor.about("textDocument/codeLens", name);
    let mut commands = lenses.as_array().unwrap().iter().map(|lens| &lens["command"]);
    commands.find(|command| command["title"] == title).cloned()
}

#[test]
fn a_lens_requests_a_property_until_the_document_is_closed() {
    let mut editor = Editor::start(&["--time-limit", "3600"]);
    editor.open("m.rws", &text(RING));
    assert!(!verdicts(&mut editor, "m.rws").contains_key("local_deadlock"));

    let check = command(&mut editor, "m.rws", "check local_deadlock").unwrap();
    editor.request("workspace/executeCommand", check.clone()).unwrap();
    assert_eq!(verdicts(&mut editor, "m.rws")["local_deadlock"], "proved");
    assert_eq!(command(&mut editor, "m.rws", "check local_deadlock"), None);

    // No warning asks for the property here, because `deadlock` is violated too.
    editor
        .change("m.rws", json!([{ "text": "component C { states a, b; init a; a -> b; } system many C;" }]));
    editor.diagnostics("m.rws");
    let results = verdicts(&mut editor, "m.rws");
    assert_eq!(results["deadlock"], "violated");
    assert_eq!(results["local_deadlock"], "violated");

    editor.close("m.rws");
    assert!(editor.request("workspace/executeCommand", check).is_err());
    editor.open("m.rws", &text(RING));
    assert!(!verdicts(&mut editor, "m.rws").contains_key("local_deadlock"));
    editor.end();
}

#[test]
fn a_lens_requests_a_property_in_another_language() {
    let mut editor = Editor::start(&["--time-limit", "3600"]);
    editor.open(
        "m.cub",
        "var X : bool\ninit () { X = False }\ntransition t () requires { X = False } { X := True; }",
    );

    let check = command(&mut editor, "m.cub", "check deadlock").unwrap();
    editor.request("workspace/executeCommand", check).unwrap();
    assert_eq!(verdicts(&mut editor, "m.cub")["deadlock"], "violated");
    editor.end();
}

#[test]
fn titles_and_traces() {
    let mut editor = Editor::start(&["--time-limit", "3600"]);
    let mut lines = Vec::new();
    for path in [
        RING,
        "examples/philosophers/alt-philo-sym.rws",
        "tests/cases/rewriting/classic/herman-ring.rws",
        "examples/ccs/2pc-unrestricted.ccs",
        "examples/chor/repair.chor",
        "internal.rws",
    ] {
        editor.open(path, &if path == "internal.rws" { INTERNAL.to_owned() } else { text(path) });
        lines.push(path.to_owned());
        for lens in editor.lenses(path) {
            let title = lens["command"]["title"].as_str().unwrap();
            lines.push(format!("  {}: {}", lens["range"]["start"]["line"], timeless(title)));
            let command = &lens["command"];
            assert_eq!(command["command"], "paramcheck.showTrace");
            let trace = &command["arguments"][0];
            for step in trace["steps"].as_array().unwrap() {
                let range = &step["location"]["range"];
                let at = |at: &Value| format!("{}:{}", at["line"], at["character"]);
                let at = format!("{}-{}", at(&range["start"]), at(&range["end"]));
                lines.push(format!("      {}  at {at}", step["text"].as_str().unwrap()));
            }
            // An editor that does not know the command gets the text.
            let response = editor
                .request(
                    "workspace/executeCommand",
                    json!({ "command": command["command"], "arguments": [trace] }),
                )
                .unwrap();
            assert_eq!(response, trace["text"]);
            assert!(response.as_str().unwrap().trim_start().starts_with(trace["verdict"].as_str().unwrap()));
        }
        editor.close(path);
    }
    insta::assert_snapshot!(lines.join("\n"));
    editor.end();
}

#[test]
fn hovering_shows_the_result() {
    let mut editor = Editor::start(&["--time-limit", "3600"]);
    let model = text(RING);
    editor.open("ring.rws", &model);
    editor.lenses("ring.rws");
    let nth = model.matches("error two_tokens").count() - 1;
    let at = place(&model, "error two_tokens", nth, 8);
    let hover = editor.at("textDocument/hover", "ring.rws", at).unwrap();
    let shown = hover["contents"]["value"].as_str().unwrap();
    assert!(shown.contains("proved    two_tokens is unreachable, for all sizes"), "{shown}");
    editor.end();
}

/// A model whose property is not decided in any reasonable time.
const ENDLESS: &str = "component C { states a, b, c, d; init a; final *; a -p-> b; b -q-> c; c -r-> d; d -s-> a; \
     b -p-> d; c -s-> b; }\nS() <- new x, y . (A(x, y), C(x), C(y));\n\
     A(x, y) <- new z, w . <p(x) q(z) r(w) + s(x) p(y) q(w) + q(x) s(z)> (A(z, y), C(z), A(x, w), C(w)) \
     | new z . <p(x) s(z)> (C(z)) | new z . <r(x) q(y)> (C(z));\n\
     error never = #a >= 3 & #b >= 3 & #c >= 3 & #d >= 3;\n";

#[test]
fn an_edit_cancels_running_jobs() {
    let mut editor = Editor::start(&["--time-limit", "36000"]);
    // Abandoned jobs must not pile up.
    editor.open("model.rws", ENDLESS);
    for _ in 0..20 {
        editor.about("textDocument/codeLens", "model.rws");
        editor.change("model.rws", json!([{ "text": ENDLESS }]));
        editor.diagnostics("model.rws");
    }
    editor.change("model.rws", json!([{ "text": text(RING) }]));
    let results = verdicts(&mut editor, "model.rws");
    assert_eq!(results.values().collect::<Vec<_>>(), ["proved", "proved"]);
    // A text with errors has no verdicts, not even those of the previous version.
    editor.change("model.rws", json!([{ "text": "component" }]));
    assert_eq!(editor.lenses("model.rws"), Vec::<Value>::new());
    editor.end();
}

#[test]
fn a_lens_has_a_diagnosis_while_its_property_is_pending() {
    // The diagnosis comes in the first round, and the proof only after several more.
    let example = text("examples/variables/read-write.rws");
    let (model, _lemmas) = example.split_once("invariant covered").unwrap();
    let mut editor = Editor::start(&["--time-limit", "36000"]);
    editor.open("register.rws", model);

    let has_details = |lens: &Value| lens["command"]["arguments"][0]["name"] == "fresh";
    let lenses = editor.lenses_once("register.rws", |lenses| lenses.iter().any(has_details));
    let lens = lenses.iter().find(|lens| has_details(lens)).unwrap();
    assert_eq!(lens["command"]["title"], "checking fresh … not proved so far");
    assert!(is_pending(lens), "the other tests would take this lens for a verdict");

    let diagnosis = lens["command"]["arguments"][0]["text"].as_str().unwrap();
    assert!(diagnosis.contains("fresh  fails"), "{diagnosis}");
    editor.end();
}

#[test]
#[ignore = "runs Z3"]
fn an_installed_z3_is_used() {
    let mut editor = Editor::start(&["--time-limit", "3600"]);
    editor.open("bank.rws", &text("examples/variables/bank.rws"));
    assert_eq!(verdicts(&mut editor, "bank.rws")["safe"], "proved");
    editor.end();
}

#[test]
fn a_property_out_of_time_is_unknown() {
    let mut editor = Editor::start(&["--time-limit", "0"]);
    editor.open("ring.rws", &text(RING));
    let lenses = editor.lenses("ring.rws");
    let titles: Vec<String> =
        lenses.iter().map(|lens| timeless(lens["command"]["title"].as_str().unwrap())).collect();
    assert_eq!(titles.len(), 2);
    assert!(
        titles.iter().all(|title| title.starts_with("unknown") && title.contains("time limit")),
        "{titles:?}"
    );
    editor.end();
}

#[test]
fn a_lens_shows_the_warnings_of_its_check() {
    let mut editor = Editor::start(&["--time-limit", "3600"]);
    let model = "component P { var on: bool = false; } system many P;\n\
        action set(p: P) when p.on { p.on := true; } action reset(p: P) { p.on := false; }";
    editor.open("m.rws", model);

    let lenses = editor.lenses("m.rws");
    let warning = "warning: `set` never fires in any instance";
    let lens = lenses.iter().find(|lens| lens["command"]["title"].as_str().unwrap().contains(warning));
    assert!(lens.unwrap()["command"]["arguments"][0]["text"].as_str().unwrap().contains(warning));
    editor.end();
}
