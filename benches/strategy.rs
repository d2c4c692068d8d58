//! The strategy for all sizes: `cargo bench -p paramcheck-bench --bench strategy`, after `cargo build --release`.
//!
//! The first table shows what each method is worth: it is skipped on the properties that it decides. The second shows
//! what a harmless edit costs. The argument `methods` or `edits` selects one of them.

#![allow(clippy::expect_used, clippy::print_stdout, reason = "a benchmark is a standalone program")]

#[path = "../crates/rewriting/check/tests/suite/support/edits.rs"]
mod edits;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use edits::Edit;
use paramcheck_bench::measure::{Limits, cases, program, root, time_of_children, watch};
use serde_json::Value;

/// The limits at which a run is ended. `--time-limit` would raise the allowances.
const LIMITS: Limits = Limits { time: Duration::from_secs(20), memory_kib: 4 << 20 };

/// The maximum number of properties on which a method is skipped, until one shows that it is needed.
const MAX_TRIALS: usize = 12;

/// The decided properties of one run, and its CPU time in seconds.
struct Checked {
    results: Vec<Value>,
    seconds: f64,
}

impl Checked {
    fn new(model: &Path, arguments: &[&str]) -> Checked {
        let output = scratch("json");
        let mut command = Command::new(program());
        command.arg(model).args(arguments).args(["--json", "--threads", "1"]);
        command.stdout(fs::File::create(&output).expect("a temporary file"));

        let before = time_of_children();
        watch(&mut command, "", Some(LIMITS));
        let seconds = (time_of_children() - before).as_secs_f64();

        // A run that was ended has no output.
        let document = serde_json::from_slice(&fs::read(&output).expect("the output")).unwrap_or(Value::Null);
        fs::remove_file(output).expect("the file can be removed");
        let results = document["results"].as_array().into_iter().flatten();
        Checked {
            results: results.filter(|result| result["verdict"] != "unknown").cloned().collect(),
            seconds,
        }
    }

    /// Returns the number of verdicts of `other` that this run lacks.
    fn lost(&self, other: &Checked) -> usize {
        let is_kept =
            |wanted: &Value| self.results.iter().any(|result| result["property"] == wanted["property"]);
        other.results.iter().filter(|result| !is_kept(result)).count()
    }

    /// Whether this run takes more than three times as long as `other`, plus 0.2 s.
    fn is_much_slower(&self, other: &Checked) -> bool {
        self.seconds > 3.0 * other.seconds + 0.2
    }
}

fn scratch(extension: &str) -> PathBuf {
    std::env::temp_dir().join(format!("paramcheck-strategy-{}.{extension}", std::process::id()))
}

fn text(value: &Value) -> &str {
    value.as_str().expect("a string")
}

/// Adds the rewriting systems at or below `folder` that have expected results.
fn add_models(folder: &Path, models: &mut Vec<PathBuf>) {
    if folder.join(paramcheck_expected::FILE_NAME).exists() {
        let mut cases = cases(folder);
        cases.retain(|case| case.position == 0 && !case.results.is_empty());
        cases.retain(|case| case.file.ends_with(".rws") || case.file.ends_with(".cub"));
        models.extend(cases.iter().map(|case| folder.join(&case.file)));
    }

    for entry in fs::read_dir(folder).expect("a folder") {
        let path = entry.expect("an entry").path();
        if path.is_dir() {
            add_models(&path, models);
        }
    }
}

/// Returns the values of `--skip` that would take away the evidence of a result.
fn methods_behind(result: &Value) -> Vec<String> {
    let mut details = result["details"].as_array().into_iter().flatten();
    let attempts =
        details.find(|detail| detail["key"] == "attempts").and_then(|detail| detail["value"].as_array());
    let Some(attempts @ [.., last]) = attempts.map(Vec::as_slice) else { return Vec::new() };

    let mut methods = vec![text(&last["method"]).to_owned()];
    if last["method"] == "clauses" {
        let useful = attempts.iter().filter(|attempt| text(&attempt["outcome"]).starts_with("decided"));
        methods.extend(useful.map(|attempt| text(&attempt["method"]).to_owned()));
    } else if last["method"] == "sets" {
        let kinds = result["proof"]["invariants"].as_array().into_iter().flatten();
        methods.extend(kinds.map(|kind| format!("sets/{}", text(kind))));
    }
    methods.sort();
    methods.dedup();
    methods
}

fn print_methods(runs: &BTreeMap<PathBuf, Checked>) {
    let mut wins = BTreeMap::<String, Vec<(&Path, &str)>>::new();
    for (model, run) in runs {
        for result in &run.results {
            for method in methods_behind(result) {
                wins.entry(method).or_default().push((model, text(&result["property"])));
            }
        }
    }

    println!(
        "| Method | Verdicts | Needed for | Seconds with it | Without it |\n| --- | --: | --- | --: | --: |"
    );
    for (method, wins) in &wins {
        let mut trials = wins.iter().step_by(wins.len().div_ceil(MAX_TRIALS));
        let example = trials.find_map(|&(model, property)| {
            let with = Checked::new(model, &["-p", property]);
            let without = Checked::new(model, &["-p", property, "--skip", method]);
            let outcome = match without.lost(&with) {
                0 if without.is_much_slower(&with) => format!("{:.2}", without.seconds),
                0 => return None,
                _ => "no verdict".to_owned(),
            };
            let name = model.file_name().expect("a file").display();
            Some(format!("`{property}` of `{name}` | {:.2} | {outcome}", with.seconds))
        });
        println!(
            "| `{method}` | {} | {} |",
            wins.len(),
            example.as_deref().unwrap_or("none of the trials | |")
        );
    }
}

fn print_edits(runs: &BTreeMap<PathBuf, Checked>) {
    println!("| Edit | Models | Lost verdicts | Much slower |\n| --- | --: | --: | --: |");
    let copy = scratch("rws");
    for edit in Edit::ALL {
        let [mut models, mut lost, mut slower] = [0; 3];
        for (model, original) in runs.iter().filter(|(model, _)| model.extension() == copy.extension()) {
            let Some(edited) = edit.apply(&fs::read_to_string(model).expect("a model")) else { continue };
            fs::write(&copy, edited).expect("a temporary file");

            let run = Checked::new(&copy, &[]);
            models += 1;
            lost += run.lost(original);
            slower += usize::from(run.is_much_slower(original));
        }
        println!("| {edit:?} | {models} | {lost} | {slower} |");
    }
    fs::remove_file(copy).expect("the file can be removed");
}

fn main() {
    let mut models = Vec::new();
    for top in ["examples", "tests/cases/rewriting"] {
        add_models(&root().join(top), &mut models);
    }
    let runs = models.iter().map(|model| (model.clone(), Checked::new(model, &[]))).collect();

    if !std::env::args().any(|argument| argument == "edits") {
        print_methods(&runs);
    }
    if !std::env::args().any(|argument| argument == "methods") {
        print_edits(&runs);
    }
}
