//! Compares paramcheck with other verifiers: `cargo bench -p paramcheck-bench --bench backends [-- SECONDS]`.
//!
//! Each installed back end checks each property separately, with a time limit of SECONDS (default 20). The
//! table gives the total time in milliseconds, including compilation, and its ratio to the time of the engine
//! `explicit`.

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

use std::fs;
use std::io::Write;
use std::process::{Command, Stdio};

use paramcheck_backends::backend::ALL;
use paramcheck_bench::families::scheduler;
use paramcheck_bench::measure;
use serde_json::Value;

/// Runs a command on `text` and returns its JSON output; `None` if the command is rejected.
fn document(command: &str, text: &str, arguments: &[&str]) -> Option<Value> {
    let own = measure::root().join("target/tools");
    let mut child = Command::new(measure::program())
        .args([command, "-", "--json"])
        .args(arguments)
        .env("PARAMCHECK_TOOLS", own)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null())
        .spawn()
        .expect("the program starts");
    let mut input = child.stdin.take().expect("its input is piped");
    input.write_all(text.as_bytes()).expect("the program reads its input");
    drop(input);
    let output = child.wait_with_output().expect("the program ends");
    (output.status.code() != Some(2)).then(|| serde_json::from_slice(&output.stdout).expect("a document"))
}

/// Prints a row per property, with the verdict and time of each engine.
fn rows(name: &str, text: &str, arguments: &[&str], others: &[&str], seconds: &str) {
    let arguments = [arguments, &["--time-limit", seconds]].concat();
    let check = |engine: &str| document("check", text, &[&arguments[..], &["--engine", engine]].concat());
    let (Some(own), Some(explored)) = (check("explicit"), document("explore", text, &arguments)) else {
        println!("{name}: cannot be read");
        return;
    };
    let reported: Vec<Option<Value>> = others.iter().map(|engine| check(engine)).collect();
    let states = explored["state_spaces"][0]["states"].as_str().unwrap_or("?");
    for (position, result) in own["results"].as_array().into_iter().flatten().enumerate() {
        let check = result["property"].as_str().unwrap_or("");
        let time = result["time_ms"].as_f64().unwrap_or(0.0);
        print!("{name:<24} {check:<14} {states:>8} {:<8} {time:>9.1}", word(result));
        for document in &reported {
            let one = document.as_ref().map_or(&Value::Null, |document| &document["results"][position]);
            match (one["verdict"].as_str(), one["unknown"]["reason"].as_str()) {
                (Some("unknown"), Some(code)) => print!("  {code:>19}"),
                (Some(_), _) => {
                    let other = one["time_ms"].as_f64().unwrap_or(0.0);
                    let ratio = other / time.max(0.01);
                    let differs = word(result) != "unknown" && one["verdict"] != result["verdict"];
                    assert!(!differs, "{name}, {check}: {one}");
                    // Shorter times are dominated by process startup.
                    let ratio = match ratio {
                        _ if other < MIN_COMPARED => String::new(),
                        ratio if ratio < 9.95 => format!("×{ratio:.1}"),
                        ratio => format!("×{ratio:.0}"),
                    };
                    print!("  {other:>9.0} {ratio:>9}");
                }
                _ => print!("  {:>19}", "?"),
            }
        }
        println!();
    }
}

/// Runs of another verifier that take less time than this, in ms, are printed without a ratio.
const MIN_COMPARED: f64 = 500.0;

fn word(result: &Value) -> &str {
    result["verdict"].as_str().unwrap_or("?")
}

fn main() {
    let seconds = std::env::args().skip(1).find(|word| word.parse::<u32>().is_ok());
    let seconds = seconds.unwrap_or_else(|| "20".to_owned());
    let names = ALL.iter().map(|backend| backend.about().name);
    let others: Vec<&str> = names
        .filter(|name| {
            document("check", "system 0; check deadlock;", &["--language", "ccs", "--engine", name]).is_some()
        })
        .collect();
    print!("{:<24} {:<14} {:>8} {:<8} {:>9}", "model", "property", "states", "verdict", "own ms");
    others.iter().for_each(|name| print!("  {:>9} {:>9}", format!("{name} ms"), "ratio"));
    println!();
    let folder = measure::root();
    let read = |name: &str| fs::read_to_string(folder.join(name)).expect("a model");
    // The examples from the paper.
    for (name, language) in [
        ("examples/ccs/2pc.ccs", "ccs"),
        ("examples/ccs/2pc-unrestricted.ccs", "ccs"),
        ("examples/chor/stock.chor", "chor"),
        ("examples/chor/stock-safe.chor", "chor"),
    ] {
        let short = name.rsplit('/').next().unwrap_or(name);
        rows(short, &read(name), &["--language", language], &others, &seconds);
    }
    for cells in [4, 6, 8, 10, 12] {
        let name = format!("scheduler of {cells}");
        let checks =
            "check alone = always !(can a1 & can a2); check second = eventually did a2; check deadlock;\n";
        rows(&name, &scheduler(cells, checks), &["--language", "ccs"], &others, &seconds);
    }
    for (name, sizes) in [
        ("examples/philosophers/alt-philo-sym.rws", &["6", "10", "14", "18"][..]),
        ("tests/cases/rewriting/table1/token-ring.rws", &["4", "8", "16", "32"]),
        ("examples/stars/star.rws", &["4", "8", "12"]),
    ] {
        for size in sizes {
            let file = name.rsplit('/').next().unwrap_or(name);
            rows(
                &format!("{file}, {size}"),
                &read(name),
                &["--size", size, "--instance", "1"],
                &others,
                &seconds,
            );
        }
    }
}
