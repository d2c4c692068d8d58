//! The direct engine against the linked MONA on Table 1, within one process:
//! `cargo bench -p paramcheck-bench --features mona --bench linked`.

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

use std::fs;

use paramcheck_bench::measure;
use paramcheck_rewriting_strategy::{EngineChoice, MonaSetup, Tuning};
use paramcheck_rewriting_wsks::mona::Worker;

use self::nets::{NetModel, decide};

#[allow(dead_code, reason = "the tests use the rest")]
#[path = "../crates/rewriting/check/tests/suite/support/nets.rs"]
mod nets;

/// The number of runs, of which the fastest counts.
const RUNS: usize = 7;

fn main() {
    let setup = MonaSetup { worker: Worker { program: measure::program() }, memory: None };
    let engines = [EngineChoice::Direct, EngineChoice::Mona(setup)];
    let cases = measure::root().join("tests/cases/rewriting/table1");
    let expected = measure::expected(&cases);
    println!("| model | error | direct ms | MONA ms | ratio |\n| --- | --- | ---: | ---: | ---: |");
    for (model, errors) in &expected {
        let system = NetModel::load(&fs::read_to_string(cases.join(model)).expect("a model"))
            .expect("the model is valid");
        for name in errors {
            let error = system.error_named(name).expect("the model has the error");
            let [direct, mona] = engines.clone().map(|engine| {
                let tuning = Tuning { engine, ..Tuning::default() };
                let runs = (0..RUNS).map(|_| {
                    let start = std::time::Instant::now();
                    decide(&system, &error, &tuning).expect("no bug");
                    start.elapsed()
                });
                runs.min().expect("the engine ran").as_secs_f64() * 1e3
            });
            println!("| {model} | {name} | {direct:.2} | {mona:.1} | {:.0} |", mona / direct);
        }
    }
}
