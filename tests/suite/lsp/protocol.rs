//! The protocol itself: message order, malformed messages, positions and exit codes.

use paramcheck_test_support::scale;
use serde_json::{Value, json};

use super::client::{Editor, place, uri};
use super::{RING, text};

#[test]
fn the_order_of_messages_matters() {
    let mut editor = Editor::silent(&[]);
    let early = editor.request("textDocument/hover", json!({})).unwrap_err();
    assert_eq!(early["code"], -32002);
    assert_eq!(editor.request("shutdown", Value::Null).unwrap_err()["code"], -32002);
    let wrong = editor.request("initialize", json!({ "capabilities": 3 })).unwrap_err();
    assert_eq!(wrong["code"], -32602);
    let result = editor.request("initialize", json!({ "capabilities": {} })).unwrap();
    assert_eq!(result["serverInfo"]["name"], "paramcheck");
    assert_eq!(result["capabilities"]["positionEncoding"], "utf-16");
    assert_eq!(editor.request("initialize", json!({ "capabilities": {} })).unwrap_err()["code"], -32600);
    editor.request("shutdown", Value::Null).unwrap();
    assert_eq!(editor.request("textDocument/hover", json!({})).unwrap_err()["code"], -32600);
    editor.notify("exit", Value::Null);
    assert_eq!(editor.code(), Some(0));
}

#[test]
fn the_exit_code_reports_a_missing_shutdown() {
    let mut editor = Editor::start(&[]);
    editor.notify("exit", Value::Null);
    assert_eq!(editor.code(), Some(1));
    let mut editor = Editor::start(&[]);
    editor.hang_up();
    assert_eq!(editor.code(), Some(2));
    // The same holds if the last message is malformed.
    for bytes in ["Content-Length: 100\r\n\r\n{", "hello\r\n\r\n", "Content-Length: 1\r\n\r\n{"] {
        let mut editor = Editor::start(&[]);
        editor.raw(bytes.as_bytes());
        editor.hang_up();
        assert_eq!(editor.code(), Some(2), "{bytes}");
    }
}

#[test]
fn a_body_that_is_no_message_gets_an_error() {
    let mut editor = Editor::start(&[]);
    for (body, code) in [("{\n", -32700), ("", -32700), ("[]", -32600), ("3", -32600)] {
        editor.raw(format!("Content-Length: {}\r\n\r\n{body}", body.len()).as_bytes());
        let reply = editor.next();
        assert_eq!((reply.get("id"), &reply["error"]["code"]), (Some(&Value::Null), &json!(code)), "{body}");
    }
    editor.end();
}

#[test]
fn unused_parameters_may_have_any_value() {
    let mut editor = Editor::silent(&[]);
    let capabilities = json!({
        "general": { "positionEncodings": ["utf-64", "utf-8"] },
        "workspace": { "workspaceEdit": { "resourceOperations": ["copy"] } },
    });
    let parameters =
        json!({ "rootUri": "file:///models [old]", "trace": "compact", "capabilities": capabilities });
    let result = editor.request("initialize", parameters).unwrap();
    assert_eq!(result["capabilities"]["positionEncoding"], "utf-8");
    editor.end();
}

#[test]
fn a_uri_is_returned_as_it_was_sent() {
    let mut editor = Editor::start(&[]);
    let model = "P = a.P; P = b.P; system P;";
    for name in ["[old]/m.ccs", "a|b.ccs", "größe.ccs", "two words.ccs", "%5Bold%5D/m.ccs", "m.ccs?at=a/b"]
    {
        let found = editor.open(name, model);
        assert_eq!(found[0]["relatedInformation"][0]["location"]["uri"], uri(name), "{found:?}");

        editor.change(name, json!([{ "text": "P = a.P; system P;" }]));
        assert_eq!(editor.diagnostics(name), Vec::<Value>::new());
        for method in ["textDocument/definition", "textDocument/references"] {
            assert_eq!(editor.at(method, name, (0, 6)).unwrap()[0]["uri"], uri(name));
        }
        let position = json!({ "line": 0, "character": 6 });
        let rename = json!({ "textDocument": { "uri": uri(name) }, "position": position, "newName": "Q" });
        assert!(editor.request("textDocument/rename", rename).unwrap()["changes"][uri(name)].is_array());

        editor.close(name);
        assert_eq!(editor.about("textDocument/documentSymbol", name), Value::Null);
    }
    editor.end();
}

#[test]
fn an_outline_is_flat_unless_the_editor_supports_trees() {
    let mut editor = Editor::with(&[], &json!({}));
    editor.open("m.rws", "component P { states a; init a; var on: bool = false; } system many P;");
    let symbols = editor.about("textDocument/documentSymbol", "m.rws");
    let symbols = symbols.as_array().unwrap();
    for symbol in symbols {
        assert!(symbol.get("children").is_none() && symbol["location"]["uri"] == uri("m.rws"), "{symbol}");
    }
    assert!(symbols.iter().any(|symbol| symbol["containerName"] == "P"), "{symbols:?}");
    editor.end();
}

#[test]
fn invalid_requests_are_rejected_and_skipped() {
    let mut editor = Editor::start(&[]);
    assert_eq!(editor.request("no/such", json!({})).unwrap_err()["code"], -32601);
    for method in ["hover", "definition", "rename", "completion", "codeLens", "formatting", "codeAction"] {
        let error =
            editor.request(&format!("textDocument/{method}"), json!({ "textDocument": 3 })).unwrap_err();
        assert_eq!(error["code"], -32602, "{method}");
    }
    // Malformed notifications, and documents that were never opened.
    editor.notify("textDocument/didOpen", json!([]));
    editor.notify("textDocument/didClose", json!({ "textDocument": { "uri": uri("none.rws") } }));
    editor.notify("$/cancelRequest", json!({ "id": 3 }));
    let change = json!({ "textDocument": { "uri": uri("none.rws"), "version": 2 }, "contentChanges": [] });
    editor.notify("textDocument/didChange", change);
    assert_eq!(editor.about("textDocument/codeLens", "none.rws"), Value::Null);
    assert_eq!(editor.at("textDocument/hover", "none.rws", (0, 0)), Ok(Value::Null));
    // A document in an unsupported language is ignored.
    let document =
        json!({ "uri": uri("notes.txt"), "languageId": "plaintext", "version": 1, "text": "component" });
    editor.notify("textDocument/didOpen", json!({ "textDocument": document }));
    assert_eq!(editor.about("textDocument/documentSymbol", "notes.txt"), Value::Null);
    editor.end();
}

#[test]
fn the_language_is_detected_by_id_or_extension() {
    let mut editor = Editor::start(&[]);
    let process = "P = a.P; system P; check deadlock;";
    for (name, language, content) in [
        ("a.rws", "", text(RING)),
        ("b.rs", "rust", text(RING)),
        ("c.txt", "rws", text(RING)),
        ("d.ccs", "", process.to_owned()),
        ("e", "ccs", process.to_owned()),
        ("f.chor", "", "system a@x; check deadlock;".to_owned()),
        ("g.x", "chor", "system a@x; check deadlock;".to_owned()),
    ] {
        assert_eq!(editor.open_as(name, language, &content), Vec::<Value>::new(), "{name}");
        assert!(!editor.about("textDocument/documentSymbol", name).as_array().unwrap().is_empty(), "{name}");
    }
    editor.end();
}

/// A text with characters outside the Basic Multilingual Plane, and with mixed line endings.
const ODD: &str = "\u{feff}// \u{1d11e}\u{1d11e}\r\ncomponent Nöde\u{1d538} { states s; init s; s -p-> s; }\r\n\
                   S() <- new x . <p(x)> (Nöde\u{1d538}(x)); error \u{1d556} = #s >= 2; error f = \u{1d556} | #t > 1;";

#[test]
fn positions_are_utf_16_or_utf_8() {
    let utf8 = json!({ "general": { "positionEncodings": ["utf-8", "utf-16"] } });
    for (capabilities, is_utf8) in [(utf8, true), (json!({}), false)] {
        let mut editor = Editor::with(&[], &capabilities);
        let found = editor.open("odd.rws", ODD);
        let codes: Vec<&str> = found.iter().map(|one| one["code"].as_str().unwrap()).collect();
        assert_eq!(codes, ["E0204"]);
        let column = |needle: &str, nth: usize| {
            let offset = ODD.match_indices(needle).nth(nth).unwrap().0;
            let before = &ODD[ODD[..offset].rfind('\n').unwrap() + 1..offset];
            if is_utf8 { before.len() } else { before.encode_utf16().count() }
        };
        assert_eq!(found[0]["range"]["start"], json!({ "line": 2, "character": column("t > 1", 0) }));
        // A use of the error's name leads to its definition.
        let name = "\u{1d556}";
        let definition = editor.at("textDocument/definition", "odd.rws", (2, column(name, 1))).unwrap();
        assert_eq!(definition[0]["range"]["start"], json!({ "line": 2, "character": column(name, 0) }));
        let width = if is_utf8 { 4 } else { 2 };
        assert_eq!(definition[0]["range"]["end"], json!({ "line": 2, "character": column(name, 0) + width }));
        // Positions inside a character, past a line or past the text must not cause a failure.
        for at in [(0, 4), (1, 99_999), (99, 0), (2, column(name, 1) + 1)] {
            editor.at("textDocument/hover", "odd.rws", at).unwrap();
        }
        editor.end();
    }
}

#[test]
fn a_huge_document_is_served() {
    let mut model = String::from(
        "component N { states i, b; init i; b -o-> i; i -i-> b; }\nS() <- new x, y . <o(x) i(y)> (P0(x), N(y));\n",
    );
    let rules = scale::count(600, 3_000);
    for k in 0..rules {
        model.push_str(&format!("P{k}(x) <- new y . <o(x) i(y)> (N(x), P{}(y));\n", k + 1));
    }
    model.push_str(&format!("P{rules}(x) <- N[b](x);\n"));
    let mut editor = Editor::start(&["--time-limit", "0"]);
    assert_eq!(editor.open("huge.rws", &model), Vec::<Value>::new());
    let lenses = editor.lenses("huge.rws");
    assert_eq!(lenses.len(), 1);
    assert!(lenses[0]["command"]["title"].as_str().unwrap().contains("time limit"), "{lenses:?}");
    let at = place(&model, &format!("P{rules}"), 0, 2);
    let definition = editor.at("textDocument/definition", "huge.rws", at).unwrap();
    assert_eq!(definition[0]["range"]["start"]["line"], rules + 2);
    // A burst of keystrokes is handled as one change.
    for _ in 0..200 {
        let end = json!({ "line": rules + 3, "character": 0 });
        editor.change("huge.rws", json!([{ "range": { "start": end, "end": end }, "text": "x" }]));
    }
    let found = editor.diagnostics("huge.rws");
    assert_eq!(found.len(), 1);
    editor.end();
}

/// If the input stream is unreadable, the server reports the reason before it exits.
#[test]
fn an_unreadable_stream_is_reported() {
    for bytes in [
        &b"Content-Length: abc\r\n\r\n{}"[..],
        b"Content-Type: x\r\n\r\n{}",
        b"Content-Length: \x1b[31m\xff\r\n\r\n",
        b"Content-Len",
        b"Content-Length: 1125899906842624\r\n\r\n{}",
        b"Content-Length: 100\r\n\r\n{}",
        b"",
    ] {
        let run = super::super::cli::run_with(&["lsp"], bytes);
        assert_eq!((run.code, run.output.as_str()), (2, ""), "{}", run.errors);
        assert!(run.errors.starts_with("error: the session with the editor failed: "), "{}", run.errors);
        assert_eq!(run.errors.lines().count(), 1, "{}", run.errors);
    }
}

#[test]
fn the_session_survives_any_body() {
    let mut editor = Editor::start(&[]);
    for body in [
        &br#"{"jsonrpc":"2.0","id":null,"error":{"code":-32700,"message":"parse error"}}"#[..],
        br#"{"jsonrpc":"2.0","method":"\ud83d"}"#,
        b"\xff",
        b"[]",
        b"{\\",
        b"",
    ] {
        editor.raw(format!("Content-Length: {}\r\n\r\n", body.len()).as_bytes());
        editor.raw(body);
        assert_eq!(editor.request("no/such", json!({})).unwrap_err()["code"], -32601);
    }
    editor.end();
}
