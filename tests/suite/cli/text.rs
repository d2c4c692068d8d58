//! Line endings, and untrusted text in output: in every language, for every command that quotes its input.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use paramcheck_test_support::scale;
use serde_json::Value;

use super::{RING, Run, file, folder, run, run_with};

/// A line break, a forged verdict, and one control character of each kind.
const FORGED: &str =
    "\r\nFORGED\nFORGED\rFORGED\u{1b}[1m\u{1b}]0;\u{7}\u{8}\u{c}\u{7f}\u{85}\u{9b}\u{2028}\u{202e}\u{2066}";

/// A model with a violated property, and the commands that accept it. `@` is a placeholder for its file.
struct Model {
    extension: &'static str,
    text: &'static str,
    comment: &'static str,
    calls: &'static [&'static str],
}

const PROCESS_CALLS: &[&str] = &[
    "@",
    "@ --json",
    "@ --list",
    "draw @",
    "emit @ --as triples",
    "draw @ --what triples --as dot",
    "emit @ --as c -p e",
    "emit @ --as chc -p e",
    "emit @ --as promela -p e",
    "emit @ --as smv -p e",
];

const MODELS: [Model; 5] = [
    Model {
        extension: "rws",
        text: RING,
        comment: "//",
        calls: &[
            "@ --verbose",
            "@ --json",
            "@ --why",
            "step @ --size 3",
            "explore @ --size 3",
            "instances @ --max-size 3",
            "crosscheck @ --max-size 3",
            "@ --size 3",
            "draw @ --size 3",
            "draw @ --size 3 --as dot",
            "emit @ --as mona --error moved",
            "emit @ --as pnml --size 3",
            "emit @ --as promela --size 3",
            "emit @ --as smv --size 3",
            "emit @ --as c --size 3 --error moved",
        ],
    },
    Model {
        extension: "ccs",
        text: "P = a . b . P;\n\nsystem P;\ncheck e = always ! did b;\n",
        comment: "//",
        calls: PROCESS_CALLS,
    },
    Model {
        extension: "chor",
        text: "system a@[p, q] ; b@q;\n\ncheck e = always ! did b;\n",
        comment: "//",
        calls: PROCESS_CALLS,
    },
    Model {
        extension: "labs",
        text: "system { spawn = A: 1 }\n\nagent A {\n interface = x: 0\n Behavior = x = 0 -> x <- x + 1\n}\n\
               check { E = always x of 0 < 1 }\n",
        comment: "#",
        calls: &[
            "@",
            "@ --json",
            "@ --list",
            "step @",
            "explore @",
            "draw @",
            "emit @ --as triples",
            "draw @ --what triples --as dot",
            "emit @ --as lts",
            "emit @ --as c",
            "emit @ --as c-standalone",
            "emit @ --as chc",
            "emit @ --as promela",
            "emit @ --as smv",
            "emit @ --as lnt",
            "emit @ --as mcl",
        ],
    },
    Model {
        extension: "rcp",
        text: "enum channel {c}\nmessage-structure: M : bool\n\nagent K\n local: x : bool\n init: ! x\n \
               receive-guard: true\n repeat: {true} *! (true)(M := x)[x := ! x]\nsystem = K(n0, true)\n\
               SPEC G ! n0-x;\n",
        comment: "//",
        calls: &[
            "@",
            "@ --json",
            "@ --list",
            "step @",
            "explore @",
            "draw @",
            "emit @ --as smv",
            "emit @ --as triples",
            "draw @ --what triples --as dot",
            "emit @ --as c",
            "emit @ --as promela",
        ],
    },
];

/// Runs `call` with `path` in place of `@`. `step` is given some commands.
fn call_on(call: &str, path: &str) -> Run {
    let arguments: Vec<&str> = call.split(' ').map(|word| if word == "@" { path } else { word }).collect();
    run_with(&arguments, "1\nm\nrandom 2\n")
}

/// Asserts that no part of [`FORGED`] starts a line or reaches the terminal.
#[track_caller]
fn assert_harmless(run: &Run, what: &str) {
    assert_ne!(run.code, 101, "{what:?}: {run:?}");
    for line in run.output.split('\n').chain(run.errors.split('\n')) {
        let is_control = |character| !matches!(character, ' '..='~') && FORGED.contains(character);
        assert!(!line.contains(is_control) && !line.trim_start().starts_with("FORGED"), "{what:?}: {line:?}");
    }
}

#[test]
fn a_comment_is_no_verdict_line() {
    let output = run(&["tests/cases/rcheck/syntax/comment-line.rcp", "--quiet"]).output_of(1);
    assert_eq!(output.lines().count(), 1, "{output}");
    assert!(!output.contains("proved"), "{output}");
}

#[test]
fn a_lone_cr_ends_a_comment() {
    let output = run(&["tests/cases/rewriting/syntax/lone-cr.rws", "--quiet"]).output_of(1);
    assert!(output.contains("violated  draught"), "{output}");
}

#[test]
fn line_endings_change_no_output_and_are_kept_by_fmt() {
    let folder = folder("line-endings");
    for model in scale::every(3, 1, MODELS) {
        let comment = model.comment;
        let text = format!("{comment} a\n\n{}", model.text.replacen('\n', &format!(" {comment} b\n"), 2));
        let name = format!("m.{}", model.extension);
        let outputs = |ending: &str| {
            let path = file(&folder, &name, format!("{text}\n  ? {comment} c\nx\n").replace('\n', ending));
            let errors = call_on("@", &path).errors_of(2);
            let json: Value = serde_json::from_str(&call_on("@ --json", &path).output).unwrap();
            file(&folder, &name, text.replace('\n', ending));
            let verdicts = call_on("@", &path).output;
            assert!(verdicts.contains("violated"), "{verdicts}");
            if model.extension != "rws" {
                return (errors, json["files"].clone(), verdicts, String::new());
            }

            let canonical = call_on("fmt @", &path).output_of(0);
            call_on("fmt @ --write", &path).output_of(0);
            assert_eq!(fs::read_to_string(&path).unwrap(), canonical);
            for call in ["fmt @ --check", "fmt @ --diff"] {
                assert_eq!(call_on(call, &path).output_of(0), "");
            }
            (errors, json["files"].clone(), verdicts, canonical)
        };
        let (errors, json, verdicts, canonical) = outputs("\n");
        for ending in ["\r\n", "\r"] {
            let expected = (errors.clone(), json.clone(), verdicts.clone(), canonical.replace('\n', ending));
            assert_eq!(outputs(ending), expected, "{name} with {ending:?}");
        }
    }
}

#[cfg(unix)]
#[test]
fn comments_and_file_names_cannot_forge_output() {
    for model in MODELS {
        let folder = folder("forged-models");
        // Fill every gap between tokens with all the characters that comments and white space allow.
        let line =
            format!(" {} COMMENT{}\r\u{c}\u{85}\u{2028}", model.comment, FORGED.replace(['\r', '\n'], ""));
        let gap = if model.comment == "//" { format!("{line}/*COMMENT{FORGED}*/ ") } else { line };
        let name = format!("{FORGED}*\\ESCAPED.{}", model.extension);
        let path = file(&folder, &name, model.text.replace(' ', &gap));
        for call in model.calls {
            let run = call_on(call, &path);
            assert_harmless(&run, call);
            assert!(run.code <= 1 && !run.output.is_empty(), "{call} on .{}: {run:?}", model.extension);
            assert!(!run.output.contains("COMMENT") && !run.output.contains("*/ESCAPED"), "{call}: {run:?}");
        }
        assert_harmless(&run(&["test", folder.to_str().unwrap()]), "test");
        assert_harmless(&call_on("fmt @ --check", &path), "fmt --check");
        // A diff has the line endings of the file, and marks unchanged lines by a space.
        let mut diff = call_on("fmt @ --diff", &path);
        diff.output = diff.output.replace('\r', "\n").replace("\n ", "\n=");
        assert_harmless(&diff, "fmt --diff");
        // Diagnostics show the lines of the source, comments included.
        file(&folder, &name, format!("{gap}?{gap}"));
        for call in ["@", "@ --json", "fmt @"] {
            let run = call_on(call, &path);
            assert_eq!(run.code, 2, "{run:?}");
            assert_harmless(&run, call);
        }
    }
}

/// Collects one pointer to each kind of string in a document. The elements of an array are of one kind.
fn strings(value: &Value, kind: String, pointer: String, found: &mut BTreeMap<String, String>) {
    match value {
        Value::String(_) => {
            found.insert(kind, pointer);
        }
        Value::Array(all) => {
            for (at, one) in all.iter().enumerate() {
                strings(one, kind.clone(), format!("{pointer}/{at}"), found);
            }
        }
        Value::Object(all) => {
            for (key, one) in all {
                strings(one, format!("{kind}/{key}"), format!("{pointer}/{key}"), found);
            }
        }
        _ => {}
    }
}

/// Forges each kind of string of `document` in turn, and gives the result to `command`.
fn forge_each_string(folder: &Path, document: &str, command: &str, model: &str) {
    let document: Value = serde_json::from_str(document).unwrap();
    let mut pointers = BTreeMap::new();
    strings(&document, String::new(), String::new(), &mut pointers);
    assert!(pointers.len() > 3, "{document}");
    for pointer in pointers.values() {
        let mut forged = document.clone();
        *forged.pointer_mut(pointer).unwrap() = FORGED.into();
        assert_harmless(&run(&[command, model, &file(folder, "forged.json", forged.to_string())]), pointer);
    }
}

#[test]
fn traces_certificates_and_expectations_cannot_forge_output() {
    let folder = folder("forged-documents");
    let evidence = folder.join("evidence.json").to_str().unwrap().to_owned();
    for model in MODELS {
        let path = file(&folder, &format!("m.{}", model.extension), model.text);
        if model.extension == "rws" {
            for (error, option, command) in
                [("moved", "--trace", "replay"), ("exclusion", "--certificate", "certify")]
            {
                run(&[&path, "--error", error, option, &evidence]);
                forge_each_string(&folder, &fs::read_to_string(&evidence).unwrap(), command, &path);
            }
        } else {
            run(&[&path, "--trace", &evidence]);
            forge_each_string(&folder, &fs::read_to_string(&evidence).unwrap(), "replay", &path);
        }
    }
    let key = Value::from(FORGED).to_string().replace('\u{7f}', "\\u007f");
    for expected in [
        format!("[\"m.rws\"]\n{key} = \"proved\"\n[{key}]\n"),
        format!("[\"m.labs\"]\n\"*\" = {{ parameters = {{ {key} = 1 }} }}\n"),
        format!("{key} = 1\n[\"m.ccs\"]\n{key} = 1\n"),
    ] {
        file(&folder, "expected.toml", &expected);
        let run = run(&["test", folder.to_str().unwrap()]);
        assert!(run.output.contains("FORGED") || run.errors.contains("FORGED"), "{run:?}");
        assert_harmless(&run, &expected);
    }
}

#[test]
fn a_formula_on_the_command_line_is_quoted_on_one_line() {
    let path = file(&folder("forged-formula"), "m.rws", RING);
    let formula = format!("ltl f = G /*{FORGED}*/ (Node#1.idle\n| Node#1.busy)");
    let output = run(&[&path, "--size", "2", "-p", &formula, "--quiet"]).output_of(0);
    assert!(output.lines().count() == 1 && !output.contains("FORGED"), "{output}");
}

#[test]
fn a_file_name_that_looks_like_an_option_forges_no_line() {
    let errors = run(&["--x\u{9b}\nFORGED"]).errors_of(2);
    assert!(
        errors.contains("FORGED") && !errors.contains("\nFORGED") && !errors.contains('\u{9b}'),
        "{errors}"
    );
}
