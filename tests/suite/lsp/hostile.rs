//! Documents that exhaust time or memory: the server survives them, and no child process survives the server.
//!
//! The tests for Linux depend on its figures of memory, or inspect processes in `/proc`.

use paramcheck_test_support::process::Watched;
use paramcheck_test_support::scale;
use serde_json::{Value, json};

use super::client::Editor;
use super::text;

fn titles(editor: &mut Editor, name: &str) -> Vec<String> {
    editor.lenses(name).iter().map(|lens| lens["command"]["title"].as_str().unwrap().to_owned()).collect()
}

#[test]
fn every_property_of_a_hostile_model_gets_a_result() {
    let seconds = if scale::is_long() { "1" } else { "0.1" };
    let mut editor = Editor::start(&["--time-limit", seconds, "--memory-limit", "100"]);
    for (language, name) in [
        ("labs", "nested-calls.labs"),
        ("labs", "choices.labs"),
        ("rcheck", "many-starts.rcp"),
        ("rewriting", "doubling.rws"),
    ] {
        let diagnostics = editor.open(name, &text(&format!("tests/cases/{language}/limits/{name}")));
        let titles = titles(&mut editor, name);
        assert!(!titles.is_empty() || diagnostics.iter().any(|one| one["severity"] == 1), "{name}");
        for title in titles {
            assert!(
                ["proved", "violated", "limit", "too large"].iter().any(|word| title.contains(word)),
                "{name}: {title}"
            );
        }
    }
    editor.end();
}

#[test]
fn an_oversized_document_is_not_analyzed() {
    let mut editor = Editor::start(&[]);
    for name in scale::every(5, 1, ["m.rws", "m.ccs", "m.chor", "m.labs", "m.rcp"]) {
        let diagnostics = editor.open(name, &"a ".repeat(1 << 20));
        assert_eq!(Vec::from_iter(diagnostics.iter().map(|one| &one["code"])), ["E0003"], "{name}");
        assert_eq!(editor.lenses(name), Vec::<Value>::new());
        assert_eq!(editor.about("textDocument/formatting", name), json!([]));
    }
    editor.end();
}

#[cfg(target_os = "linux")]
#[test]
fn a_document_whose_analysis_exceeds_the_memory_limit_is_not_analyzed() {
    let mut editor = Editor::start(&["--memory-limit", "30"]);
    let states = itertools::join((0..100_000).map(|number| format!("s{number}")), ", ");
    let diagnostics =
        editor.open("m.rws", &format!("component A {{ states {states}; init s0; }}\nM() <- new a . (A(a));"));
    assert_eq!(Vec::from_iter(diagnostics.iter().map(|one| &one["code"])), ["E0003"]);
    assert!(diagnostics[0]["message"].as_str().unwrap().contains("memory limit"), "{diagnostics:?}");
    for method in ["textDocument/formatting", "textDocument/documentSymbol"] {
        assert_eq!(editor.about(method, "m.rws"), json!([]), "{method}");
    }
    editor.end();
}

#[cfg(target_os = "linux")]
#[test]
fn a_long_outline_takes_little_memory() {
    let mut editor = Editor::start(&[]);
    let status = format!("/proc/{}/status", editor.id());
    let peak_kib = || -> usize {
        let status = std::fs::read_to_string(&status).unwrap();
        status.split("VmHWM:").nth(1).unwrap().split_whitespace().next().unwrap().parse().unwrap()
    };
    let count = 10_000;
    let states = itertools::join((0..count).map(|number| format!("s{number}")), ", ");
    editor.open("m.rws", &format!("component A {{ states {states}; init s0; }}"));
    let before = peak_kib();
    let outline = editor.about("textDocument/documentSymbol", "m.rws");
    assert_eq!(outline[0]["children"].as_array().unwrap().len(), count);
    assert!(peak_kib() < before + 2 * count, "{before} KiB, then {} KiB", peak_kib());
    editor.end();
}

#[cfg(target_os = "linux")]
#[test]
fn the_server_itself_keeps_the_memory_limit() {
    let mut editor = Editor::start(&["--memory-limit", "20"]);
    let has = |diagnostics: Vec<Value>, part: &str| {
        diagnostics.iter().any(|one| one["message"].to_string().contains(part))
    };
    assert!(has(editor.open("huge.rws", &"\n".repeat(2 << 20)), "larger than 1 MiB"));
    // The rest of a dropped text is not mistaken for the document, and a new text replaces it.
    let start = json!({ "line": 0, "character": 0 });
    editor.change(
        "huge.rws",
        json!([{ "range": { "start": start, "end": start }, "text": text(super::RING) }]),
    );
    assert!(has(editor.diagnostics("huge.rws"), "larger than 1 MiB"));
    editor.change("huge.rws", json!([{ "text": text(super::RING) }]));
    assert_eq!(editor.diagnostics("huge.rws"), Vec::<Value>::new());
    // Each reference repeats the document's address.
    let name = format!("{}.ccs", "a".repeat(4_000));
    let definitions: String = (0..100).map(|k| format!("P{k} = {}P0;\n", "a.".repeat(50))).collect();
    editor.open(&name, &(definitions + "system P0;"));
    let references = editor.at("textDocument/references", &name, (0, 5)).unwrap();
    assert!((1..5_000).contains(&references.as_array().unwrap().len()));
    let lines = "\n".repeat(500_000);
    let declined =
        (0..20).filter(|number| has(editor.open(&format!("{number}.rws"), &lines), "memory limit"));
    assert!(declined.count() > 0);
    let status = std::fs::read_to_string(format!("/proc/{}/status", editor.id())).unwrap();
    let kib = |key| -> usize {
        status.split(key).nth(1).unwrap().split_whitespace().next().unwrap().parse().unwrap()
    };
    // The code of a debug build is much larger than that of a release build.
    assert!(kib("VmHWM:") - kib("RssFile:") < (25 + 15) << 10, "{status}");
    editor.end();
}

#[test]
fn properties_and_diagnostics_are_limited() {
    let mut editor = Editor::start(&[]);
    let errors = |prefix: &str, suffix: &str| {
        (0..1_500).map(|k| format!("error e{k} = #{prefix}{k}{suffix};\n")).collect::<String>()
    };
    assert_eq!(editor.open("m.rws", &(text(super::RING) + &errors("missing", " > 1"))).len(), 1_000);
    editor.change("m.rws", json!([{ "text": text(super::RING) + &errors("busy > ", "") }]));
    assert_eq!(editor.about("textDocument/codeLens", "m.rws").as_array().unwrap().len(), 1_000);
    editor.end();
}

#[cfg(target_os = "linux")]
mod processes {
    use std::fs;
    use std::process::Command;
    use std::thread::sleep;
    use std::time::Duration;

    use super::*;
    use crate::suite::lsp::RING;

    /// Returns the parent of a process that is still running.
    fn parent(process: &str) -> Option<u32> {
        let stat = fs::read_to_string(format!("/proc/{process}/stat")).ok()?;
        let mut fields = stat.rsplit_once(')')?.1.split_whitespace();
        fields.next().filter(|state| *state != "Z")?;
        fields.next()?.parse().ok()
    }

    fn eventually<T>(look: impl Fn() -> Option<T>) -> T {
        (0..30_000)
            .inspect(|_| sleep(Duration::from_millis(10)))
            .find_map(|_| look())
            .expect("it never happened")
    }

    /// Starts a server on a property that is never decided. Returns it with the id of its child.
    fn busy() -> (Editor, String) {
        let mut editor = Editor::start(&["--time-limit", "3600"]);
        // It has 2^64 states, and no analysis of ranges can prove the property.
        let model = "system { spawn = A: 8 }\nagent A { interface = x: 0; y: 0\n\
                     Behavior = x, y <- (x + 1) % 256, (y + 1) % 256; Behavior }\n\
                     check { P = always forall A a, x of a = y of a }\n";
        assert_eq!(editor.open("m.labs", model), Vec::<Value>::new());
        let child = eventually(|| {
            let mut all =
                fs::read_dir("/proc").unwrap().filter_map(|entry| entry.ok()?.file_name().into_string().ok());
            all.find(|process| parent(process) == Some(editor.id()))
        });
        (editor, child)
    }

    fn signal(name: &str, process: &str) {
        assert!(Command::new("kill").args([name, process]).status_watched().unwrap().success());
    }

    #[test]
    fn an_edit_kills_the_job() {
        let (mut editor, child) = busy();
        signal("-STOP", &child);
        editor.change("m.labs", json!([{ "text": "" }]));
        editor.diagnostics("m.labs");
        assert_eq!(parent(&child), None);
        editor.end();
    }

    #[test]
    fn no_job_outlives_the_server() {
        let (editor, child) = busy();
        signal("-STOP", &child);
        editor.end();
        assert_eq!(parent(&child), None);

        let (editor, child) = busy();
        // This kills the server with SIGKILL.
        drop(editor);
        eventually(|| parent(&child).is_none().then_some(()));
    }

    #[test]
    fn the_server_goes_on_after_a_job_has_crashed() {
        let (mut editor, child) = busy();
        signal("-KILL", &child);
        let title = titles(&mut editor, "m.labs").concat();
        assert!(title.starts_with("unknown P: the child process ended"), "{title}");
        editor.open("ring.rws", &text(RING));
        assert_eq!(titles(&mut editor, "ring.rws").concat().matches("proved").count(), 2);
        editor.end();
    }
}
