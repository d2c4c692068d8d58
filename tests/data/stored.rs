//! The files that earlier versions wrote still open; see `tests/stored/README.md`.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use itertools::Itertools;
use paramcheck_test_support::scale::Tier;
use serde_json::Value;

use super::harness::{Test, functions};
use crate::common::program::{arguments, command, finish};

pub(crate) fn tests() -> Vec<Test> {
    let mut tests = functions![every_stored_file_is_opened, a_document_keeps_its_keys];
    for folder in versions() {
        for line in commands(&folder) {
            let name = format!("{}: {line}", folder.file_name().unwrap().display());
            let folder = folder.clone();
            tests.push(Test::new(name, Tier::Quick, move || {
                output_of(&folder, &line, 0);
            }));
        }
    }
    tests
}

fn entries(folder: &Path) -> Vec<PathBuf> {
    fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).sorted().collect()
}

/// Returns the folder of each version.
pub(super) fn versions() -> Vec<PathBuf> {
    let mut folders = entries(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/stored"));
    folders.retain(|path| path.is_dir());
    folders
}

pub(super) fn commands(folder: &Path) -> Vec<String> {
    fs::read_to_string(folder.join("commands.txt")).unwrap().lines().map(str::to_owned).collect()
}

/// Runs a command in `folder`, and returns its output. It must end with this exit `code`.
fn output_of(folder: &Path, line: &str, code: i32) -> String {
    let mut command = command(&arguments(line).collect_vec());
    command.current_dir(folder);
    let run = finish(command);
    assert_eq!(run.code, code, "{line}: {run:?}");
    run.output
}

fn every_stored_file_is_opened() {
    let mut count = 0;
    for folder in versions() {
        let commands = commands(&folder);
        for path in entries(&folder) {
            if path.is_dir() || path.extension().is_some_and(|extension| extension == "json") {
                let name = path.file_name().unwrap().to_str().unwrap();
                assert!(commands.iter().any(|line| arguments(line).contains(&name)), "{name}");
                count += 1;
            }
        }
    }
    assert!(count >= 28, "{count}");
}

/// Adds the path of each key in `value`, as in `/files/results/verdict`.
fn add_keys(value: &Value, path: &str, keys: &mut BTreeSet<String>) {
    match value {
        Value::Array(elements) => elements.iter().for_each(|element| add_keys(element, path, keys)),
        // Details depend on the method that has found the result.
        Value::Object(_) if path.ends_with("/details") => {}
        Value::Object(fields) => {
            for (key, field) in fields {
                let path = format!("{path}/{key}");
                add_keys(field, &path, keys);
                keys.insert(path);
            }
        }
        _ => {}
    }
}

/// A script that reads `--json` finds every key that it has found before.
fn a_document_keeps_its_keys() {
    let folder = &versions()[0];
    let stored = fs::read_to_string(folder.join("endings.document.json")).unwrap();
    let current = output_of(folder, "endings.rws --json", 1);

    let [stored, current] = [stored, current].map(|text| {
        let mut keys = BTreeSet::new();
        add_keys(&serde_json::from_str(&text).unwrap(), "", &mut keys);
        keys
    });
    assert!(stored.contains("/results/trace/steps"));
    assert_eq!(stored.difference(&current).collect_vec(), Vec::<&String>::new());
}
