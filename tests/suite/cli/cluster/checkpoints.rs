//! Checkpoints change no verdict, neither in the run that writes them nor in one that resumes from them.

use itertools::Itertools;
use paramcheck::Settings;
use paramcheck::languages::ALL;
use paramcheck_test_support::corpus::{self, Entry};
use paramcheck_test_support::scale::Tier;
use serde_json::Value;

use crate::common::program::{arguments, command, file, finish, folder};

/// The state limit for the corpus. An infinite system may write a file for each state.
const MAX_STATES: &str = "2000";

/// Returns the results of a call with further options.
fn results(call: &[&str], options: &[&str]) -> Vec<Value> {
    let run = finish(command(&[call, options, &["--json"]].concat()));
    assert!(matches!(run.code, 0 | 1 | 3), "{call:?} {options:?}: {run:?}");
    let document: Value = serde_json::from_str(&run.output).unwrap();
    document["results"].as_array().cloned().unwrap_or_default()
}

/// Asserts that a call has the same verdicts with checkpoints, and returns the number of compared verdicts.
fn compare(call: &[&str], name: &str) -> usize {
    let folder = folder(name);
    let call = [call, &["--max-states", MAX_STATES]].concat();
    let plain = results(&call, &[]);
    let saved = results(&call, &["--checkpoint", folder.to_str().unwrap()]);

    // Near the limit, only one of the searches may reach a verdict.
    if plain.iter().any(|result| result["unknown"]["reason"] == "state-limit") {
        return 0;
    }

    let verdict = |result: &Value| format!("{}: {}", result["property"], result["verdict"]);
    assert_eq!(saved.iter().map(verdict).collect_vec(), plain.iter().map(verdict).collect_vec(), "{call:?}");
    plain.len()
}

/// Returns the arguments that check a case of the corpus.
fn call_of(entry: &Entry) -> Vec<String> {
    let Settings { parameters, schedule, fairness, options, .. } = &entry.case.configuration.settings;
    let mut call = vec![entry.source.name.clone(), format!("--schedule={}", schedule.name())];
    call.extend(parameters.iter().map(|(name, value)| format!("{name}={value}")));
    call.extend(fairness.map(|fairness| format!("--fairness={}", fairness.name())));
    for (name, value) in options {
        call.push(if value == "true" { format!("--{name}") } else { format!("--{name}={value}") });
    }

    let listed = entry.case.results.iter().map(|result| &result.property);
    for property in entry.case.configuration.properties.iter().chain(listed) {
        call.push(format!("--property={property}"));
    }
    call
}

#[test]
fn the_quick_cases_of_fixed_size_keep_their_verdicts() {
    let folders = [corpus::folders("examples"), corpus::folders("tests/cases")].concat();
    let mut compared = 0;
    for entry in folders.iter().flat_map(|folder| corpus::entries(folder)) {
        let is_fixed = entry.language(ALL).info().invariants.is_empty()
            && entry.case.configuration.settings.replicated.is_empty();
        if is_fixed
            && corpus::tier(&entry.case) == Tier::Quick
            && !entry.is_rejected()
            && !entry.case.results.is_empty()
        {
            compared +=
                compare(&call_of(&entry).iter().map(String::as_str).collect_vec(), "checkpoints-cases");
        }
    }
    assert!(compared >= 500, "{compared}");
}

#[test]
fn the_recorded_instances_keep_their_verdicts() {
    let record = corpus::read("tests/cases/record.txt").text;
    let calls = record.lines().filter_map(|line| line.strip_prefix("$ check "));
    let mut compared = 0;
    for call in calls.filter(|call| call.contains("--size")) {
        compared += compare(&arguments(call).collect_vec(), "checkpoints-instances");
    }
    assert!(compared >= 500, "{compared}");
}

/// `fits` holds within the default bound. A second search of the same instance finds that this bound hides a step.
const RETRIES: &str = "
    var ticket: nat = 0;
    var slots: 0..6 = 0;
    var closing: 0..9 = 0;
    component Client { }
    action retry() when closing == 0 & slots < 6 { ticket += 1; slots += 1; }
    action close() when closing < 9 { closing += 1; }
    system many Client;
    invariant fits = slots <= 5;";

#[test]
fn searches_of_the_same_instance_have_their_own_checkpoints() {
    let folder = folder("checkpoints-searches");
    let model = file(&folder, "retries.rws", RETRIES);
    let call = [&model, "--size", "1", "-p", "fits", "--checkpoint", folder.to_str().unwrap(), "--resume"];

    // A higher limit adds searches, and the last run resumes all of them.
    for max_states in ["20", "1000", "1000"] {
        assert_ne!(results(&call, &["--max-states", max_states])[0]["verdict"], "proved");
    }
}
