//! Invariant inference with five seeds: `cargo bench -p paramcheck-bench --bench inference`, after `cargo build --release`.
//!
//! Each model is checked as it is, and with its planted bug. A row has the number of seeds that give the verdict, and the
//! highest CPU time and memory among all seeds. The target is 5 s and 500 MiB.

#![allow(clippy::expect_used, clippy::print_stdout, reason = "a benchmark is a standalone program")]

use std::fs;
use std::path::Path;
use std::process::Command;

use paramcheck_bench::measure::{measured, program, root};
use serde_json::Value;

const SEEDS: usize = 5;

fn main() {
    let scratch = std::env::temp_dir().join(format!("paramcheck-inference-{}", std::process::id()));
    fs::create_dir_all(&scratch).expect("a folder for temporary files");

    println!("| Model | Verdict | Seeds | Seconds | MiB |\n| --- | --- | --: | --: | --: |");
    for folder in ["inference", "relational"] {
        let entries = fs::read_dir(root().join("tests/cases/rewriting").join(folder)).expect("the cases");
        let mut models: Vec<_> = entries.map(|entry| entry.expect("a file").path()).collect();
        models.retain(|path| path.extension().is_some_and(|extension| extension == "rws"));
        models.sort();

        for model in &models {
            print_row(&scratch, model, "BUG=0", "proved");
            print_row(&scratch, model, "BUG=1", "violated");
        }
    }
    fs::remove_dir_all(scratch).expect("the folder can be removed");
}

fn print_row(scratch: &Path, model: &Path, setting: &str, expected: &str) {
    let name = model.file_stem().expect("a file name").to_string_lossy();
    let mut decided = 0;
    let mut seconds = 0.0_f64;
    let mut memory = 0;

    for seed in 0..SEEDS {
        let mut command = Command::new(program());
        command.arg(model).args([
            setting,
            "-p",
            "safe",
            "--json",
            "--threads",
            "1",
            "--seed",
            &seed.to_string(),
        ]);
        let (run, output) = measured(scratch, &mut command);
        let output: Value = serde_json::from_str(&output).expect("the output is JSON");

        let verdict = &output["results"][0]["verdict"];
        assert!(verdict == expected || verdict == "unknown", "{name} {setting}: {verdict}");
        decided += usize::from(verdict == expected);
        seconds = seconds.max(run.time.as_secs_f64());
        memory = memory.max(run.peak_kib / 1024);
    }
    println!("| `{name}` | {expected} | {decided} of {SEEDS} | {seconds:.2} | {memory} |");
}
