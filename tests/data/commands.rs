//! The same calls work in every language, including one that the program was not built with (`tests/toy.rs`).

use std::collections::BTreeMap;
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use paramcheck_test_support::process::Watched;
use serde_json::{Value, json};

use super::harness::{Test, functions};
use super::programs::TOY;
use crate::common::client::Editor;
use crate::common::program::folder;
use crate::common::schema;

pub(crate) fn tests() -> Vec<Test> {
    functions![rewriting, ccs, chor, labs, rcheck, cubicle, toy]
}

/// A program, and a scratch folder with one model.
struct Desk {
    program: PathBuf,
    folder: PathBuf,
}

impl Desk {
    /// The standard output of a call that must end with `code`.
    #[track_caller]
    fn run(&self, arguments: &[&str], input: &str, code: i32) -> String {
        let mut command = Command::new(&self.program);
        command.args(arguments).current_dir(&self.folder);
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn_watched()
            .unwrap();
        child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
        let output = child.wait_with_output().unwrap();
        let printed = String::from_utf8(output.stdout).unwrap();
        let errors = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(code), "{arguments:?}\n{printed}\n{errors}");
        printed
    }

    #[track_caller]
    fn json(&self, arguments: &[&str], code: i32) -> Value {
        let document = serde_json::from_str(&self.run(&[arguments, &["--json"]].concat(), "", code)).unwrap();
        schema::assert_valid("Document", &document);
        document
    }
}

fn verdicts<'a>(results: impl IntoIterator<Item = &'a Value>, key: &str) -> BTreeMap<String, String> {
    let word = |value: &Value| value.as_str().unwrap().to_owned();
    results.into_iter().map(|result| (word(&result[key]), word(&result["verdict"]))).collect()
}

/// Runs every generic command on the model at `path`, which must have a violated property. `scope` selects a single
/// system.
fn every_command_works(program: &Path, path: &str, scope: &[&str]) {
    let model = path.rsplit('/').next().unwrap();
    let text = fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join(path)).unwrap();
    let desk = Desk { program: program.to_owned(), folder: folder(&format!("conformance-{model}")) };
    fs::write(desk.folder.join(model), &text).unwrap();

    let document = desk.json(&[model], 1);
    let results = document["results"].as_array().unwrap();
    let expected = verdicts(results, "property");
    let violation = results.iter().find(|result| result["verdict"] == "violated").unwrap();
    let name = violation["property"].as_str().unwrap();
    let steps = violation["trace"]["steps"].as_array().unwrap();
    assert!(desk.run(&[model, "--list"], "", 0).contains(name));
    assert!(desk.run(&[model, "--property", name, "--trace", "trace.json"], "", 1).contains("violated"));
    let states = &desk.json(&[&["explore", model], scope].concat(), 0)["state_spaces"][0]["states"];
    assert!(states.as_str().unwrap().parse::<u64>().unwrap() > 1);

    desk.run(&["replay", model, "trace.json"], "", 0);
    let mut forged = violation["trace"].clone();
    forged["steps"][0]["label"] = json!("forged");
    desk.run(&["replay", model, "-"], &forged.to_string(), 1);
    let script = format!("goto {}\nsave again.json\nback\nrandom 3\n", steps.len());
    let stepped = desk.run(&["step", model, "--trace", "trace.json"], &script, 0);
    assert!(stepped.contains(&format!("step {}", steps.len())), "{stepped}");
    assert!(desk.run(&["replay", model, "again.json"], "", 0).contains("counterexample"));
    roxmltree::Document::parse(&desk.run(&["draw", model, "--trace", "trace.json"], "", 0)).unwrap();

    desk.run(&["test", ".", "--update"], "", 0);
    desk.run(&["test", "."], "", 0);
    let file = desk.folder.join("expected.toml");
    fs::write(&file, format!("[{model:?}]\n{name:?} = \"proved\"\n")).unwrap();
    desk.run(&["test", "."], "", 1);
    let has_formatter = [".rws", ".rs"].iter().any(|extension| model.ends_with(extension));
    assert_eq!(desk.run(&["fmt", model], "", if has_formatter { 0 } else { 2 }).is_empty(), !has_formatter);
    assert!(desk.run(&["report", model], "", 0).contains(name));

    let request = json!({ "model": { "name": model, "text": text } }).to_string();
    let events: Vec<Value> = desk
        .run(&["api", "check"], &request, 0)
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect();
    let outcomes =
        events.iter().filter(|event| event["event"] == "verdict").map(|event| &event["outcome"]["result"]);
    assert_eq!(verdicts(outcomes, "property"), expected, "the API");

    let mut editor = Editor::of_program(program);
    editor.open(model, &text);
    let lenses = editor.lenses(model);
    assert_eq!(
        verdicts(lenses.iter().map(|lens| &lens["command"]["arguments"][0]), "name"),
        expected,
        "the editor"
    );
    editor.end();
}

fn program() -> &'static Path {
    Path::new(env!("CARGO_BIN_EXE_paramcheck"))
}

fn rewriting() {
    every_command_works(program(), "examples/philosophers/alt-philo-sym.rws", &["--size", "6"]);
}

fn ccs() {
    every_command_works(program(), "examples/ccs/2pc-unrestricted.ccs", &[]);
}

fn chor() {
    every_command_works(program(), "examples/chor/repair.chor", &[]);
}

fn labs() {
    every_command_works(program(), "examples/labs/auction.labs", &[]);
}

fn rcheck() {
    every_command_works(program(), "examples/rcheck/alarm.rcp", &[]);
}

fn cubicle() {
    every_command_works(program(), "tests/cases/rewriting/commands/lock-race.cub", &["--size", "2"]);
}

fn toy() {
    every_command_works(&TOY, "tests/cases/toy/lock.toy", &[]);
    assert!(include_str!("../toy.rs").lines().count() <= 300);
}
