//! Tests of the language server, with a client that talks to the built program over pipes.

#[cfg(feature = "thorough")]
mod data;
#[cfg(feature = "thorough")]
mod edits;
mod features;
#[cfg(feature = "thorough")]
mod hostile;
#[cfg(feature = "thorough")]
mod labs;
#[cfg(feature = "thorough")]
mod protocol;
#[cfg(feature = "thorough")]
mod rcheck;
#[cfg(feature = "thorough")]
mod verdicts;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use crate::common::client::{self, Editor};
use crate::common::files::project_name;
use paramcheck_test_support::process::Watched;
use paramcheck_test_support::scale;
use serde_json::Value;

/// The ring of the README.
const RING: &str = "examples/ring.rs";

const EXTENSIONS: [&str; 6] = ["rs", "rws", "ccs", "chor", "labs", "rcp"];

/// A file of the repository.
fn text(path: &str) -> String {
    fs::read_to_string(root().join(path)).unwrap()
}

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// All files with these extensions below a folder, by name.
fn files(folder: &str, extensions: &[&str]) -> Vec<String> {
    fn walk(folder: &Path, found: &mut Vec<PathBuf>) {
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() { walk(&path, found) } else { found.push(path) }
        }
    }
    let mut found = Vec::new();
    walk(&root().join(folder), &mut found);
    let is_wanted = |path: &Path| {
        path.extension()
            .and_then(|extension| extension.to_str())
            .is_some_and(|extension| extensions.contains(&extension))
    };
    found.retain(|path| is_wanted(path));
    found.sort();
    found.iter().map(|path| project_name(path)).collect()
}

/// The output of the program.
fn printed(arguments: &[&str]) -> String {
    let output = Command::new(env!("CARGO_BIN_EXE_paramcheck"))
        .args(arguments)
        .current_dir(root())
        .output_watched()
        .unwrap();
    String::from_utf8(output.stdout).unwrap()
}

/// The output of the program, as JSON.
fn json(arguments: &[&str]) -> Value {
    serde_json::from_str(&printed(arguments)).unwrap()
}

/// A command-line diagnostic, in the form that the server should report.
fn as_shown(diagnostic: &Value, text: &str) -> String {
    let position = |line: &str, column: &str| {
        let line = diagnostic[line].as_u64().unwrap_or(1) as usize - 1;
        let column = diagnostic[column].as_u64().unwrap_or(1) as usize - 1;
        let content = text.split('\n').nth(line).unwrap_or("").trim_end_matches('\r');
        let units: usize = content.chars().take(column).map(char::len_utf16).sum();
        format!("{line}:{units}")
    };
    let place = format!("{}-{}", position("line", "column"), position("end_line", "end_column"));
    let severity = diagnostic["severity"].as_str().unwrap();
    format!("{severity} {} {place}", diagnostic["code"].as_str().unwrap())
}

/// A diagnostic of the server in the same form.
fn shown(diagnostic: &Value) -> String {
    let position = |at: &Value| format!("{}:{}", at["line"], at["character"]);
    let place =
        format!("{}-{}", position(&diagnostic["range"]["start"]), position(&diagnostic["range"]["end"]));
    let severity = if diagnostic["severity"] == 1 { "error" } else { "warning" };
    format!("{severity} {} {place}", diagnostic["code"].as_str().unwrap())
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn diagnostics_are_those_of_the_command_line() {
    let folders = [
        "examples/labs",
        "examples/rcheck",
        "tests/cases/rewriting/bad",
        "tests/cases/ccs/bad",
        "tests/cases/labs",
    ];
    let mut paths: Vec<String> = folders.iter().flat_map(|folder| files(folder, &EXTENSIONS)).collect();
    // Parameters have no values in an editor.
    paths.retain(|path| !text(path).contains("extern"));
    let paths: Vec<String> = scale::every(3, 1, paths).collect();
    let arguments: Vec<&str> =
        ["--json", "--list"].into_iter().chain(paths.iter().map(String::as_str)).collect();
    let document = json(&arguments);
    let reports = document["files"].as_array().unwrap();
    assert_eq!(reports.len(), paths.len());
    let mut editor = Editor::start(&["--time-limit", "0"]);
    let mut errors = 0;
    for (path, report) in paths.iter().zip(reports) {
        let text = text(path);
        let found: Vec<String> = editor.open(path, &text).iter().map(shown).collect();
        let expected =
            report["diagnostics"].as_array().unwrap().iter().map(|diagnostic| as_shown(diagnostic, &text));
        assert_eq!(found, Vec::from_iter(expected), "{path}");
        errors += usize::from(found.iter().any(|diagnostic| diagnostic.starts_with("error")));
        editor.close(path);
    }
    assert!(errors as u64 > scale::count(4, 22), "{errors}");
    editor.end();
}
