//! Documents while they are being typed.

use paramcheck_test_support::scale;
use serde_json::{Value, json};

use super::client::{Editor, edited, place};
use super::{RING, shown, text};

/// A change that replaces a piece of text.
fn key(text: &str, offset: usize, removed: &str, typed: &str) -> Value {
    let position = |offset: usize| {
        let before = &text[..offset];
        let start = before.rfind('\n').map_or(0, |at| at + 1);
        json!({ "line": before.matches('\n').count(), "character": before[start..].encode_utf16().count() })
    };
    let range = json!({ "start": position(offset), "end": position(offset + removed.len()) });
    json!([{ "range": range, "text": typed }])
}

/// The characters of a text with their offsets. A line break counts as one character.
fn letters(text: &str) -> Vec<(usize, &str)> {
    let starts = text.char_indices().map(|(at, _)| at);
    let starts: Vec<usize> = starts.filter(|&at| !text[..at].ends_with('\r')).chain([text.len()]).collect();
    starts.windows(2).map(|two| (two[0], &text[two[0]..two[1]])).collect()
}

/// Deletes a text backward and retypes it, character by character. Periodically sends a request at the cursor
/// position.
fn retype(editor: &mut Editor, name: &str, text: &str) {
    let fresh: Vec<String> = editor.open(name, text).iter().map(shown).collect();
    let letters = letters(text);
    let wants = ["completion", "hover", "definition", "documentHighlight", "prepareRename"];
    let mut count = 0;
    let mut want = |editor: &mut Editor, written: &str| {
        count += 1;
        if count % 97 == 0 {
            let at = place(&format!("{written}\u{0}"), "\u{0}", 0, 0);
            editor.at(&format!("textDocument/{}", wants[count % wants.len()]), name, at).unwrap();
            editor.about("textDocument/documentSymbol", name);
        }
    };
    for &(offset, letter) in letters.iter().rev() {
        editor.change(name, key(text, offset, letter, ""));
        want(editor, &text[..offset]);
    }
    for &(offset, letter) in &letters {
        editor.change(name, key(text, offset, "", letter));
        want(editor, &text[..offset + letter.len()]);
    }
    assert!(count > 300, "{count}");
    let last: Vec<String> = editor.diagnostics(name).iter().map(shown).collect();
    assert_eq!(last, fresh, "{name}");
    let kept = editor.about("textDocument/documentSymbol", name);
    editor.close(name);
    editor.open(name, text);
    assert_eq!(editor.about("textDocument/documentSymbol", name), kept, "{name}");
    editor.close(name);
}

#[test]
fn whole_models_are_deleted_and_typed_again() {
    let mut editor = Editor::start(&[]);
    let models = [
        // CRLF line endings, and names with characters that take two UTF-16 units.
        ("odd.rws", text(RING).replace('\n', "\r\n").replace("busy", "bu\u{1d530}y")),
        ("ring.rws", text(RING)),
        ("bad.rws", text("tests/cases/rewriting/bad/bad-arity.rws")),
        ("2pc.ccs", text("examples/ccs/2pc.ccs")),
        ("news.chor", text("examples/chor/news.chor")),
        ("tuple.labs", text("tests/cases/labs/points/tuple.labs")),
    ];
    for (name, text) in scale::every(6, 1, models) {
        retype(&mut editor, name, &text);
    }
    editor.end();
}

#[test]
fn a_word_half_written_keeps_the_rest() {
    let mut editor = Editor::start(&[]);
    let model = text(RING);
    editor.open("ring.rws", &model);
    let names = |editor: &mut Editor| -> Vec<String> {
        let symbols = editor.about("textDocument/documentSymbol", "ring.rws");
        symbols.as_array().unwrap().iter().map(|one| one["name"].as_str().unwrap().to_owned()).collect()
    };
    let whole = names(&mut editor);
    let offset = model.find("error two_tokens").unwrap();
    // `errortwo_tokens = …`: only this item is lost.
    let space = offset + "error".len();
    editor.change("ring.rws", key(&model, space, " ", ""));
    assert!(editor.diagnostics("ring.rws").iter().any(|one| one["severity"] == 1));
    let broken = names(&mut editor);
    let kept: Vec<&String> = whole.iter().filter(|name| *name != "two_tokens").collect();
    assert!(kept.len() > 4 && kept.iter().all(|name| broken.contains(name)), "{whole:?} {broken:?}");
    let without = format!("{}{}", &model[..space], &model[space + 1..]);
    editor.change("ring.rws", key(&without, space, "", " "));
    assert_eq!(editor.diagnostics("ring.rws"), Vec::<Value>::new());
    assert_eq!(names(&mut editor), whole);
    // One message with several changes, including replacements of the whole text.
    editor.change("ring.rws", json!([{ "text": "x" }, { "text": "" }, key("", 0, "", &model)[0]]));
    assert_eq!(editor.diagnostics("ring.rws"), Vec::<Value>::new());
    assert_eq!(names(&mut editor), whole);
    editor.end();
}

#[test]
fn renaming_preserves_verdicts() {
    let mut editor = Editor::start(&["--time-limit", "3600"]);
    for (path, names, fresh) in [
        (RING, &["Node", "Chain", "busy", "idle", "out", "pass", "last", "two_tokens"][..], "fresh"),
        ("examples/philosophers/alt-philo-sym.rws", &["Phil", "Fork", "used", "take", "Chain"], "fresh"),
        ("examples/ccs/2pc.ccs", &["COORD", "WORKER"], "FRESH"),
        ("examples/ccs/2pc.ccs", &["commit", "prepare"], "fresh"),
        ("examples/chor/news.chor", &["agency", "news"], "fresh"),
    ] {
        let model = text(path);
        let before: Vec<String> = editor.open(path, &model).iter().map(shown).collect();
        let verdicts = |editor: &mut Editor, name: &str| -> Vec<String> {
            let verdict =
                |lens: &Value| lens["command"]["arguments"][0]["verdict"].as_str().unwrap().to_owned();
            editor.lenses(name).iter().map(verdict).collect()
        };
        let results = verdicts(&mut editor, path);
        for name in scale::every(4, 1, names) {
            // Find an occurrence outside comments.
            let is_code =
                |at: usize| !model[model[..at].rfind('\n').map_or(0, |end| end + 1)..at].contains("//");
            let nth = model.match_indices(name).position(|(at, _)| is_code(at)).unwrap();
            let at = place(&model, name, nth, 1);
            let position = json!({ "line": at.0, "character": at.1 });
            let document = json!({ "uri": super::client::uri(path) });
            let params = json!({ "textDocument": document, "position": position, "newName": fresh });
            let edit = editor.request("textDocument/rename", params).unwrap();
            let edits = edit["changes"][super::client::uri(path)].as_array().unwrap().clone();
            assert!(!edits.is_empty(), "{path} {name}");
            let renamed = edited(&model, &edits);
            let other = format!("renamed.{}", path.rsplit('.').next().unwrap());
            let after: Vec<String> = editor.open(&other, &renamed).iter().map(shown).collect();
            assert_eq!(after.len(), before.len(), "{path} {name}\n{renamed}");
            assert_eq!(verdicts(&mut editor, &other), results, "{path} {name}");
            editor.close(&other);
        }
        editor.close(path);
    }
    editor.end();
}

#[test]
fn every_line_ending_ends_a_comment_and_is_kept_by_formatting() {
    let mut editor = Editor::start(&[]);
    for (name, comment) in
        [("m.rws", "//"), ("m.ccs", "//"), ("m.chor", "//"), ("m.labs", "#"), ("m.rcp", "//")]
    {
        for ending in ["\n", "\r\n", "\r"] {
            editor.close(name);
            let diagnostics = editor.open(name, &format!("{comment} a{ending}{ending} $"));
            let start = json!({ "line": 2, "character": 1 });
            assert!(diagnostics.iter().any(|one| one["range"]["start"] == start), "{name}: {diagnostics:?}");
        }
    }
    for ending in ["\n", "\r\n", "\r"] {
        editor.open("p.rws", &"// a\nconst N=1;\n".replace('\n', ending));
        let edits = editor.about("textDocument/formatting", "p.rws");
        assert_eq!(edits[0]["newText"], "// a\nconst N = 1;\n".replace('\n', ending));
        editor.close("p.rws");
    }
    editor.end();
}
