//! State counts, verdicts and lengths of shortest traces for the whole corpus, compared with a record.
//!
//! In a record, each line `$ ARGUMENTS` is a call of the program, followed by one line for each state space or
//! property. An argument with spaces is in double quotes. The first records were written by the program as it was
//! before all languages shared one set of searches.
//!
//! `PARAMCHECK_UPDATE=tests/cases/record.txt cargo thorough record::` rewrites the results in that file.

use std::collections::BTreeSet;
use std::path::Path;
use std::{env, fs, thread};

use itertools::Itertools;
use paramcheck_test_support::process::Watched;
use paramcheck_test_support::{corpus, upstream};
use serde_json::Value;

use crate::common::program::{arguments, command};

const RECORD: &str = "tests/cases/record.txt";
/// The calls that take more than a few hundredths of a second.
const SLOW_RECORD: &str = "tests/cases/record-slow.txt";
const UPSTREAM_RECORD: &str = "tests/upstream/record.txt";
const SLOW_UPSTREAM_RECORD: &str = "tests/upstream/record-slow.txt";

/// Options of every call. There is no time limit, so results do not depend on the machine.
const OPTIONS: [&str; 5] = ["--json", "--threads", "1", "--max-states", "200000"];
/// The number of calls that run at the same time.
const THREADS: usize = 4;

fn calls(record: &str) -> impl Iterator<Item = &str> {
    record.lines().filter_map(|line| line.strip_prefix("$ "))
}

fn items(list: &Value) -> impl Iterator<Item = &Value> {
    list.as_array().into_iter().flatten()
}

/// The counts of a state space. Those of an incomplete search depend on its order, and are left out.
fn counts(space: &Value) -> String {
    let name = space["scope"]["instance"].as_str().unwrap_or("system");
    if !space["incomplete"].is_null() {
        return format!("{name}: incomplete\n");
    }
    let common = ["states", "transitions", "deadlocks", "depth"].map(|key| (key, &space[key]));
    let details = items(&space["details"]).map(|detail| (detail["key"].as_str().unwrap(), &detail["value"]));
    let all = common.into_iter().chain(details.filter(|(key, _)| !key.ends_with("-per-state")));
    let mut numbers = all.filter_map(|(key, value)| {
        let number = value.as_u64().or_else(|| value.as_str()?.parse().ok())?;
        Some(format!("{key} {number}"))
    });
    format!("{name}: {}\n", numbers.join(", "))
}

/// The verdict for a property, with the length of the trace if that is a shortest one. A counterexample to
/// liveness that ends in a cycle or a deadlock need not be.
fn verdict(result: &Value) -> String {
    let [property, verdict, kind] = ["property", "verdict", "kind"].map(|key| result[key].as_str().unwrap());
    let is_shortest = matches!(kind, "error" | "invariant") || result["trace"]["end"]["kind"] == "open";
    match result["trace"]["steps"].as_array() {
        Some(steps) if is_shortest => format!("{property}: {verdict}, steps {}\n", steps.len()),
        _ => format!("{property}: {verdict}\n"),
    }
}

/// Runs a call, and returns its entry in a record.
fn entry(call: &str) -> String {
    let arguments = arguments(call).chain(OPTIONS).map(upstream::resolve).collect_vec();
    let output = command(&arguments).output_watched().unwrap();
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(matches!(output.status.code(), Some(0 | 1 | 3)), "{call}: {}\n{errors}", output.status);
    let document: Value = serde_json::from_slice(&output.stdout).unwrap();
    let spaces = items(&document["state_spaces"]).map(counts);
    let lines: String = spaces.chain(items(&document["results"]).map(verdict)).collect();
    assert!(!lines.is_empty(), "{call} has no results");
    format!("$ {call}\n{lines}")
}

fn compare(path: &str) {
    let record = corpus::read(path).text;
    let calls = calls(&record).collect_vec();
    let entries: Vec<String> = thread::scope(|scope| {
        let chunks = calls.chunks(calls.len().div_ceil(THREADS));
        let threads = chunks.map(|chunk| scope.spawn(move || chunk.iter().copied().map(entry).collect_vec()));
        threads.collect_vec().into_iter().flat_map(|thread| thread.join().unwrap()).collect()
    });
    if env::var("PARAMCHECK_UPDATE").is_ok_and(|value| value == path) {
        fs::write(Path::new(env!("CARGO_MANIFEST_DIR")).join(path), entries.concat()).unwrap();
        return;
    }
    let recorded = record.strip_prefix("$ ").unwrap().split("\n$ ");
    let recorded = recorded.map(|entry| format!("$ {}\n", entry.trim_end()));
    let differing = recorded.zip_eq(entries).filter(|(recorded, found)| recorded != found);
    let report =
        differing.map(|(recorded, found)| format!("recorded:\n{recorded}found:\n{found}")).join("\n");
    assert!(report.is_empty(), "results differ from {path}:\n{report}");
}

#[test]
fn results_are_as_recorded() {
    compare(RECORD);
}

#[test]
#[ignore = "it explores large state spaces"]
fn slow_results_are_as_recorded() {
    compare(SLOW_RECORD);
}

#[test]
#[ignore = "needs PARAMCHECK_UPSTREAM"]
fn upstream_results_are_as_recorded() {
    compare(UPSTREAM_RECORD);
}

#[test]
#[ignore = "slow, and needs PARAMCHECK_UPSTREAM"]
fn slow_upstream_results_are_as_recorded() {
    compare(SLOW_UPSTREAM_RECORD);
}

/// Exempt are the models that must be rejected, and those whose `expected.toml` lists only some results.
#[test]
fn every_model_is_recorded() {
    let paths = [RECORD, SLOW_RECORD, UPSTREAM_RECORD, SLOW_UPSTREAM_RECORD];
    let records = paths.map(|path| corpus::read(path).text).concat();
    let recorded: BTreeSet<(&str, &str)> =
        calls(&records).map(|call| arguments(call).next_tuple().unwrap()).collect();
    for entry in corpus::all_folders().iter().flat_map(|folder| corpus::entries(folder)) {
        if entry.is_rejected() || entry.case.configuration.is_partial {
            continue;
        }
        for subcommand in ["explore", "check"] {
            let model = entry.source.name.as_str();
            assert!(
                recorded.contains(&(subcommand, model)),
                "add `$ {subcommand} {model}` to {RECORD}, with a small size, and set PARAMCHECK_UPDATE={RECORD}"
            );
        }
    }
}
