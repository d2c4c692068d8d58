//! The tables about the strategy for all sizes. Their rows summarize runs on the whole corpus.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use paramcheck_rewriting_test_support::edits::Edit;
use paramcheck_test_support::{attempts, corpus};
use serde_json::Value;

use crate::rows::cases;
use crate::shell::Shell;

/// The run of each model.
pub(crate) type Runs = BTreeMap<PathBuf, Checked>;

/// The CPU time at which a run is ended. `--time-limit` would raise the limit on work.
const MAX_SECONDS: u32 = 20;

/// The maximum number of properties on which a method is skipped, until one shows that it is needed.
const MAX_TRIALS: usize = 12;

/// The work of a method on a model from which its time is measured.
const LEAST_WORK: f64 = 200.0;

/// The decided properties of one run, and its CPU time in seconds.
pub(crate) struct Checked {
    results: Vec<Value>,
    /// The turns on all properties, including the undecided ones.
    turns: Vec<Value>,
    seconds: f64,
}

impl Checked {
    fn new(shell: &Shell, model: &Path, arguments: &[&str]) -> Checked {
        let command = format!(r#"ulimit -t {MAX_SECONDS}; paramcheck "$@" --json --threads 1"#);
        let mut words = vec![model.display().to_string()];
        words.extend(arguments.iter().map(ToString::to_string));
        let run = shell.run(&command, &words);

        // A run that was ended has no output.
        let document = run.document();
        let results = document["results"].as_array().into_iter().flatten();

        // A joint turn is listed for each of its properties.
        let mut turns = Vec::new();
        for turn in results.clone().flat_map(attempts::listed) {
            if turn["time_ms"].is_number() && !turns.contains(turn) {
                turns.push(turn.clone());
            }
        }
        Checked {
            turns,
            results: results.filter(|result| result["verdict"] != "unknown").cloned().collect(),
            seconds: run.cpu.as_secs_f64(),
        }
    }

    /// Returns the result for a property, if it is decided.
    fn result(&self, property: &str) -> Option<&Value> {
        self.results.iter().find(|result| result["property"] == property)
    }

    /// Returns the number of verdicts of `other` that this run lacks. Panics if the runs contradict each other.
    fn lost(&self, other: &Checked) -> usize {
        let mut lost = 0;
        for wanted in &other.results {
            match self.result(text(&wanted["property"])) {
                Some(result) => assert_eq!(result["verdict"], wanted["verdict"], "{result}"),
                None => lost += 1,
            }
        }
        lost
    }

    /// Whether this run takes more than three times as long as `other`, plus 0.2 s.
    fn is_much_slower(&self, other: &Checked) -> bool {
        self.seconds > 3.0 * other.seconds + 0.2
    }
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

/// Returns the time of a unit of work in each method. The runs need an idle machine.
pub(crate) fn work(runs: &Runs) -> String {
    let mut table = "| Method | Models | µs per unit: lowest tenth | Median | Highest tenth |\n| --- | --: | --: | --: | --: |\n".to_owned();
    for method in ["search", "swarm", "probe", "sets", "clauses", "recurrent-sets", "ranking", "equations"] {
        let mut times: Vec<_> = runs.values().filter_map(|run| unit_time(run, method)).collect();
        if times.is_empty() {
            continue;
        }

        times.sort_by(f64::total_cmp);
        let [low, median, high] = [1, 5, 9].map(|tenths| times[times.len() * tenths / 10]);
        table += &format!("| `{method}` | {} | {low:.0} | {median:.0} | {high:.0} |\n", times.len());
    }
    table
}

/// Returns the values of `--skip` that would take away the evidence of a result.
fn methods_behind(result: &Value) -> Vec<String> {
    let attempts @ [.., last] = attempts::listed(result) else { return Vec::new() };

    let mut methods = vec![text(&last["method"]).to_owned()];
    if last["method"] == "clauses" {
        let is_useful = |outcome: &str| outcome.starts_with("decided") && outcome != "decided nothing";
        for attempt in attempts.iter().filter(|attempt| is_useful(text(&attempt["outcome"]))) {
            let parts: Vec<_> = text(&attempt["method"]).split('/').take(2).collect();
            if parts[0] == "clauses" && parts[1] != "hints" {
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

/// Returns what each method is worth: it is skipped on the properties that it decides.
pub(crate) fn methods(shell: &Shell, runs: &Runs) -> String {
    let mut wins = BTreeMap::<String, Vec<(&Path, &str)>>::new();
    for (model, run) in runs {
        for result in &run.results {
            for method in methods_behind(result) {
                wins.entry(method).or_default().push((model, text(&result["property"])));
            }
        }
    }

    let mut table = "| Method | Verdicts | Needed for | Seconds with it | Without it |\n| --- | --: | --- | --: | --: |\n".to_owned();
    for (method, wins) in &wins {
        let mut trials = wins.iter().step_by(wins.len().div_ceil(MAX_TRIALS));
        let example = trials.find_map(|&(model, property)| {
            let with = Checked::new(shell, model, &["-p", property]);
            let without = Checked::new(shell, model, &["-p", property, "--skip", method]);
            let usual = with.result(property)?;
            let outcome = match without.result(property) {
                Some(result) if attempts::is_lost(usual, result) => format!("{:.2}", without.seconds),
                Some(_) => return None,
                None => "no verdict".to_owned(),
            };
            let name = model.file_name().expect("a file").display();
            Some(format!("`{property}` of `{name}` | {:.2} | {outcome}", with.seconds))
        });
        table += &format!(
            "| `{method}` | {} | {} |\n",
            wins.len(),
            example.as_deref().unwrap_or("none of the trials | |")
        );
    }
    table
}

/// Returns the cost of each harmless edit.
pub(crate) fn edits(shell: &Shell, runs: &Runs) -> String {
    let mut table = "| Edit | Models | Lost verdicts | Much slower |\n| --- | --: | --: | --: |\n".to_owned();
    let copy = shell.scratch().join("edited.rws");
    for edit in Edit::ALL {
        let [mut models, mut lost, mut slower] = [0; 3];
        for (model, original) in runs.iter().filter(|(model, _)| model.extension() == copy.extension()) {
            let Some(edited) = edit.apply(&fs::read_to_string(model).expect("a model")) else { continue };
            fs::write(&copy, edited).expect("a temporary file");

            let run = Checked::new(shell, &copy, &[]);
            models += 1;
            lost += run.lost(original);
            slower += usize::from(run.is_much_slower(original));
        }
        table += &format!("| {edit:?} | {models} | {lost} | {slower} |\n");
    }
    table
}

/// Checks each rewriting system of the corpus.
pub(crate) fn run_corpus(shell: &Shell) -> Runs {
    let mut models = Vec::new();
    for top in corpus::available(&["examples", "tests/cases/rewriting", "tests/upstream/cubicle"]) {
        add_models(Path::new(top), &mut models);
    }
    models.iter().map(|model| (model.clone(), Checked::new(shell, model, &[]))).collect()
}
