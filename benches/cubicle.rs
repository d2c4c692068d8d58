//! Cubicle's examples, for all sizes: `cargo bench -p paramcheck-bench --bench cubicle`, after `cargo build --release`.
//!
//! Our times are the minimum CPU time of the whole process over several runs, including the check of the certificate.
//! Cubicle's are those recorded in `tests/cases/rewriting/cubicle/expected.toml`, on another day: the best of the options tried.

#![allow(clippy::expect_used, clippy::print_stdout, reason = "a benchmark is a standalone program")]

use std::fs;
use std::process::Command;

use paramcheck_bench::measure::{cases, measured, program, root};
use paramcheck_expected::Case;
use serde_json::Value;

fn main() {
    let folder = std::env::temp_dir().join(format!("paramcheck-cubicle-{}", std::process::id()));
    fs::create_dir_all(&folder).expect("a folder for temporary files");
    let models = root().join("tests/cases/rewriting/cubicle");
    println!("| File | Verdict | Seconds | MiB | Cubicle: seconds |\n| --- | --- | --: | --: | --: |");
    for Case { file, configuration, results, .. } in &cases(&models) {
        let Some(expected) = results.first() else { continue };
        let mut command = Command::new(program());
        command.arg(models.join(file)).args(["--json", "--threads", "1"]);
        let (run, output) = measured(&folder, &mut command);
        let output: Value = serde_json::from_str(&output).expect("the output is JSON");
        let results = output["results"].as_array().expect("a list of results");
        let is_unsafe =
            |result: &&Value| result["property"].as_str().is_some_and(|it| it.starts_with("unsafe"));
        let has =
            |verdict: &&str| results.iter().filter(is_unsafe).any(|result| result["verdict"] == *verdict);
        let verdict = ["violated", "unknown", "proved"].into_iter().find(has).expect("a verdict");
        assert!(verdict == "unknown" || expected.outcome.verdict.name() == verdict, "{file}");
        let recorded = configuration.notes["cubicle-seconds"].as_object().into_iter().flatten();
        let best = recorded.filter_map(|(_, seconds)| seconds.as_f64()).min_by(f64::total_cmp);
        let best = best
            .filter(|_| configuration.notes["note"].is_null())
            .map_or("no verdict".to_owned(), |seconds| format!("{seconds:.2}"));
        let seconds = run.time.as_secs_f64();
        let memory = run.peak_kib / 1024;
        println!("| `{}` | {verdict} | {seconds:.2} | {memory} | {best} |", file.trim_end_matches(".cub"));
    }
    fs::remove_dir_all(folder).expect("the folder can be removed");
}
