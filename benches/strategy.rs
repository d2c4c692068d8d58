//! The strategy for all sizes: `cargo bench -p paramcheck-bench --bench strategy`, after `cargo build --release`.
//!
//! The argument `work`, `methods` or `edits` selects one of three tables. The first shows the time of a unit of work in each
//! method, and needs an idle machine. The second shows what each method is worth: it is skipped on the properties that it
//! decides. The third shows what a harmless edit costs.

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

/// The work of a method on a model from which its time is measured.
const LEAST_WORK: f64 = 200.0;

/// The decided properties of one run, and its CPU time in seconds.
struct Checked {
    results: Vec<Value>,
    /// The turns on all properties, including the undecided ones.
    turns: Vec<Value>,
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

        // A joint turn is listed for each of its properties.
        let mut turns = Vec::new();
        for turn in results.clone().flat_map(attempts) {
            if turn["time_ms"].is_number() && !turns.contains(turn) {
                turns.push(turn.clone());
            }
        }
        Checked {
            turns,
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

fn attempts(result: &Value) -> &[Value] {
    let mut details = result["details"].as_array().into_iter().flatten();
    let listed =
        details.find(|detail| detail["key"] == "attempts").and_then(|detail| detail["value"].as_array());
    listed.map_or(&[], Vec::as_slice)
}

/// Returns the microseconds per unit of a method's turns in one run, unless they are too short to tell.
fn unit_time(run: &Checked, method: &str) -> Option<f64> {
    let mut work = 0.0;
    let mut milliseconds = 0.0;
    for turn in run.turns.iter().filter(|turn| turn["method"] == method) {
        work += turn["work"].as_f64().expect("a number");
        milliseconds += turn["time_ms"].as_f64().expect("a number");
    }
    (work >= LEAST_WORK).then(|| 1e3 * milliseconds / work)
}

fn print_work(runs: &BTreeMap<PathBuf, Checked>) {
    println!(
        "| Method | Models | µs per unit: lowest tenth | Median | Highest tenth |\n| --- | --: | --: | --: | --: |"
    );
    let mut medians = Vec::new();
    for method in ["search", "probe", "sets", "clauses", "limits", "ranking", "equations"] {
        let mut times: Vec<_> = runs.values().filter_map(|run| unit_time(run, method)).collect();
        times.sort_by(f64::total_cmp);
        let [low, median, high] = [1, 5, 9].map(|tenths| times[times.len() * tenths / 10]);
        println!("| `{method}` | {} | {low:.0} | {median:.0} | {high:.0} |", times.len());
        medians.push(median);
    }

    medians.sort_by(f64::total_cmp);
    println!("\nThe medians differ by a factor of {:.1}.\n", medians[medians.len() - 1] / medians[0]);
}

/// Returns the values of `--skip` that would take away the evidence of a result.
fn methods_behind(result: &Value) -> Vec<String> {
    let attempts @ [.., last] = attempts(result) else { return Vec::new() };

    let mut methods = vec![text(&last["method"]).to_owned()];
    if last["method"] == "clauses" {
        let useful = attempts.iter().filter(|attempt| text(&attempt["outcome"]).starts_with("decided"));
        for attempt in useful {
            let parts: Vec<_> = text(&attempt["method"]).split('/').take(2).collect();
            if parts[0] == "clauses" && !["sampling", "hints"].contains(&parts[1]) {
                methods.push(parts.join("/"));
            }
        }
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

    let table = std::env::args().skip(1).find(|argument| !argument.starts_with('-'));
    let is_selected = |name| table.as_ref().is_none_or(|table| table == name);
    if is_selected("work") {
        print_work(&runs);
    }
    if is_selected("methods") {
        print_methods(&runs);
    }
    if is_selected("edits") {
        print_edits(&runs);
    }
}
