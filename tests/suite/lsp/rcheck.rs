//! The language server about systems in R-CHECK.

use serde_json::{Value, json};

use super::client::{Editor, edited, place, uri};
use super::text;

#[test]
fn every_name_is_renamed_in_all_its_places() {
    let mut editor = Editor::start(&["--time-limit", "0"]);
    for (path, names) in [
        ("examples/rcheck/market.rcp", &["AMOUNT", "price", "Shop", "stock", "boutique", "tag"][..]),
        ("examples/rcheck/newsletter.rcp", &["news", "tuned", "fetch", "member"]),
        ("examples/rcheck/commit.rcp", &["phase", "aborted"]),
        ("examples/rcheck/bit.rcp", &["ack", "deliver"]),
    ] {
        let model = text(path).lines().filter(|line| !line.starts_with("//")).collect::<Vec<_>>().join("\n");
        assert_eq!(editor.open(path, &model), Vec::<Value>::new());
        for name in names {
            let (line, character) = place(&model, name, 1, 1);
            let position = json!({ "line": line, "character": character });
            let params =
                json!({ "textDocument": { "uri": uri(path) }, "position": position, "newName": "fresh" });
            let changes = editor.request("textDocument/rename", params).unwrap();
            let edits = changes["changes"][uri(path)].as_array().unwrap();
            assert_eq!(edited(&model, edits), model.replace(name, "fresh"));
        }
    }
    editor.end();
}

#[test]
fn a_model_is_decided_and_explained() {
    let mut editor = Editor::start(&["--time-limit", "600"]);
    let model = text("examples/rcheck/lock.rcp");
    editor.open("lock.rcp", &model);
    let mut lines = Vec::new();
    for lens in editor.lenses("lock.rcp") {
        let title = lens["command"]["title"].as_str().unwrap().split(" (").next().unwrap();
        let first = &lens["command"]["arguments"][0]["steps"][0]["location"]["range"]["start"]["line"];
        lines.push(format!("{title}; first step in line {first}"));
    }
    for needle in ["grant", "inside &", "KIND =", "lock)", "structure", "SUPPLY@", "SPEC G F"] {
        let hover = editor.at("textDocument/hover", "lock.rcp", place(&model, needle, 0, 1)).unwrap();
        lines.push(hover["contents"]["value"].as_str().unwrap().split("  (").next().unwrap().to_owned());
    }
    let listed =
        |all: Value, key: &str| itertools::join(all.as_array().unwrap().iter().map(|one| &one[key]), " ");
    lines.push(listed(editor.about("textDocument/documentSymbol", "lock.rcp"), "name"));
    for typed in ["SPEC G ann-", "SPEC forall k : ", "SPEC forall k : Lock . k-", "agent New local: x : "] {
        assert!(!editor.open("new.rcp", &format!("{model}{typed}")).is_empty());
        let items = editor.at("textDocument/completion", "new.rcp", (model.lines().count(), typed.len()));
        lines.push(format!("{typed}| {}", listed(items.unwrap(), "label")));
        editor.close("new.rcp");
    }
    insta::assert_snapshot!("rcheck", lines.join("\n"));
    editor.end();
}

#[test]
fn names_are_found_in_the_spellings_of_the_published_engine() {
    let model = "channels: c\ncommunication-variables:\nagent A local: on: boolean\n\
                 repeat: <on> SUPPLY@TRUE()[] + <TRUE> GET@first []\nsystem = A(first, TRUE) | A(other, TRUE)\n\
                 SPEC /\\ each : A . each-name != first-name -> each-automaton-state == first-automaton-state";
    let mut editor = Editor::start(&["--time-limit", "0"]);
    assert_eq!(editor.open("m.rcp", model), Vec::<Value>::new());
    for name in ["first", "each"] {
        let (line, character) = place(model, name, 1, 1);
        let position = json!({ "line": line, "character": character });
        let params =
            json!({ "textDocument": { "uri": uri("m.rcp") }, "position": position, "newName": "fresh" });
        let changes = editor.request("textDocument/rename", params).unwrap();
        let edits = changes["changes"][uri("m.rcp")].as_array().unwrap();
        assert_eq!(edited(model, edits), model.replace(name, "fresh"));
    }
    editor.end();
}
