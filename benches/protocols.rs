//! Models with variables: `cargo bench -p paramcheck-bench --bench protocols`, after `cargo build --release`.
//!
//! The first table compares exhaustive checks with Rumur (Debian packages `rumur` and `gcc`; skipped if missing), on
//! the hand-written Murphi models in `benches/peers`. Both tools check the invariants and deadlock on one thread,
//! without symmetry reduction, and can report a trace. The state counts must agree. Rumur's compilation is not
//! counted. The second table gives the time to find the violations in `tests/cases/rewriting/variables`, for all sizes. The
//! third shows that an unused type costs at most a factor of 2 and 50 ms. The fourth has the required properties of
//! `tests/cases/rewriting/quorums`, each with its target: 1 s for a proof (5 s for Paxos), 2 s for a counterexample, and
//! 500 MiB. The fifth has the models with natural numbers and sequences. Their targets are 2 s for the proofs of a model
//! (5 s for Raft), 5 s for a counterexample, and 1 GiB.
//!
//! Times are the minimum CPU time of the whole process over several runs. Memory is the peak resident size. It
//! includes the program's own code, which is nearly all of it at size 1.

#![allow(clippy::expect_used, clippy::print_stdout, reason = "a benchmark is a standalone program")]

use std::fs;
use std::path::Path;
use std::process::Command;

use paramcheck_bench::measure::{Run, cases, measured, program, root};
use paramcheck_expected::Case;
use serde_json::Value;

const CASES: &str = "tests/cases/rewriting/variables";

/// The examples with logs or channels.
const UNBOUNDED_EXAMPLES: [&str; 4] =
    ["alternating-bit.rws", "lamport-mutex.rws", "multi-paxos.rws", "raft.rws"];

fn main() {
    let folder = std::env::temp_dir().join(format!("paramcheck-protocols-{}", std::process::id()));
    fs::create_dir_all(&folder).expect("a folder for temporary files");
    println!(
        "| model | states | ours: s | Rumur: s | ratio | ours: MiB | Rumur: MiB | ratio | ours, size 1: MiB |"
    );
    compare(&folder, "german", 4, "-p deadlock -p coherent -p fresh");
    compare(&folder, "flash", 3, "-p deadlock -p oneOwner -p known");
    println!("\n| model | violated properties: s | all properties: s |");
    violations(&folder);
    println!("\n| model | s | with an unused type: s |");
    for model in ["examples/rings/railway.rws", "examples/trees/raymond.rws"] {
        unused_declarations(&folder, model);
    }
    println!("\n| model | property | verdict | s | MiB | within the target |");
    quorums(&folder);
    println!("\n| model | verdict | s | MiB | within the target |");
    unbounded(&folder, "tests/cases/rewriting/unbounded", |_| true);
    unbounded(&folder, "examples/variables", |file| UNBOUNDED_EXAMPLES.contains(&file));
    fs::remove_dir_all(folder).expect("the folder can be removed");
}

/// Checks a model of [`CASES`]. Returns the best run, and the result for each property.
fn check(folder: &Path, file: &str, arguments: &str) -> (Run, Vec<Value>) {
    let mut command = Command::new(program());
    command.arg(root().join(CASES).join(file)).arg("--json").args(arguments.split_whitespace());
    let (run, output) = measured(folder, &mut command);
    let output: Value = serde_json::from_str(&output).expect("the output is JSON");
    (run, output["results"].as_array().expect("there are results").clone())
}

/// Prints the row that compares the check of a model with that of its Murphi version.
fn compare(folder: &Path, name: &str, size: usize, properties: &str) {
    fs::copy(root().join(format!("benches/peers/{name}.m")), folder.join("peer.m")).expect("a model");
    let script = "rumur --quiet --threads 1 --symmetry-reduction off --deadlock-detection stuck -o peer.c peer.m \
                  && gcc -std=c11 -O3 -march=native -o peer peer.c -lpthread";
    if !Command::new("sh").args(["-c", script]).current_dir(folder).status().expect("a shell").success() {
        return;
    }
    let at = |size| {
        check(
            folder,
            &format!("{name}.rws"),
            &format!("--threads 1 --reduction none --size {size} {properties}"),
        )
    };
    let (ours, results) = at(size);
    let (smallest, _) = at(1);
    let (theirs, output) = measured(folder, &mut Command::new(folder.join("peer")));
    assert_eq!((ours.code, theirs.code), (0, 0), "{name}: all properties hold");
    let states = results[0]["proof"]["method"].as_str().expect("a proof").trim_end_matches(" states");
    assert!(
        output.contains(&format!("\t{} states,", states.replace(',', ""))),
        "{name}: Rumur counts otherwise"
    );
    let cells =
        |of: fn(Run) -> f64| format!("{:.2} | {:.2} | {:.2}", of(ours), of(theirs), of(ours) / of(theirs));
    let time = cells(|run| run.time.as_secs_f64());
    let memory = cells(|run| run.peak_kib as f64 / 1024.0);
    println!("| {name} | {states} | {time} | {memory} | {:.2} |", smallest.peak_kib as f64 / 1024.0);
}

/// Prints a row for each model that violates some property. The traces must be shortest ones.
fn violations(folder: &Path) {
    for Case { file, results: expected, .. } in &cases(&root().join(CASES)) {
        let violated: Vec<_> = expected.iter().filter(|result| result.outcome.steps.is_some()).collect();
        let selection: Vec<_> = violated.iter().map(|result| format!("-p {}", result.property)).collect();
        if selection.is_empty() {
            continue;
        }
        let (selected, results) = check(folder, file, &selection.join(" "));
        for result in results {
            let steps = result["trace"]["steps"].as_array().expect("a trace").len();
            let expected =
                violated.iter().find(|it| result["property"] == it.property).expect("a selected property");
            assert_eq!(expected.outcome.steps, Some(steps), "{file}");
        }
        let (all, _) = check(folder, file, "");
        println!("| {file} | {:.2} | {:.2} |", selected.time.as_secs_f64(), all.time.as_secs_f64());
    }
}

/// Prints the row that compares the times for a model without and with an unused type.
fn unused_declarations(folder: &Path, model: &str) {
    let text = fs::read_to_string(root().join(model)).expect("a model");
    let path = folder.join("padded.rws");
    let [plain, padded] = ["", "type Unused = 0..1; var unused: Unused = 0;"].map(|declaration| {
        fs::write(&path, format!("{text}{declaration}")).expect("a file");
        measured(folder, Command::new(program()).arg(&path)).0.time.as_secs_f64()
    });
    println!("| {model} | {plain:.3} | {padded:.3} |");
    assert!(padded <= 2.0 * plain + 0.05, "{model}");
}

/// Prints a row for each required property of the protocols with counts.
fn quorums(folder: &Path) {
    for Case { file, results, .. } in &cases(&root().join(CASES).join("../quorums")) {
        for expected in results.iter().filter(|result| result.outcome.or.is_none()) {
            let name = &expected.property;
            let (run, results) = check(folder, &format!("../quorums/{file}"), &format!("-p {name}"));
            let verdict = results[0]["verdict"].as_str().expect("a verdict");
            assert_eq!(expected.outcome.verdict.name(), verdict, "{file}");
            let target = match (verdict, file.as_str()) {
                ("violated", _) => 2.0,
                (_, "paxos.rws") => 5.0,
                _ => 1.0,
            };
            let seconds = run.time.as_secs_f64();
            let mebibytes = run.peak_kib / 1024;
            let is_within = if seconds <= target && mebibytes <= 500 { "yes" } else { "NO" };
            println!("| {file} | {name} | {verdict} | {seconds:.2} | {mebibytes} | {is_within} |");
        }
    }
}

/// Prints a row for the required proofs of each wanted model in `source`, and one for its counterexamples.
fn unbounded(folder: &Path, source: &str, is_wanted: fn(&str) -> bool) {
    let source = root().join(source);
    for Case { file, results, configuration, .. } in
        cases(&source).iter().filter(|case| is_wanted(&case.file))
    {
        let settings: Vec<_> =
            configuration.settings.parameters.iter().map(|(name, value)| format!("{name}={value}")).collect();
        let settings = settings.join(" ");
        for verdict in ["proved", "violated"] {
            let required =
                results.iter().filter(|it| it.outcome.or.is_none() && it.outcome.verdict.name() == verdict);
            let selection: Vec<_> = required.map(|result| format!("-p {}", result.property)).collect();
            if selection.is_empty() {
                continue;
            }

            let (run, found) = check(
                folder,
                &source.join(file).to_string_lossy(),
                &format!("{settings} {}", selection.join(" ")),
            );
            assert!(found.iter().all(|result| result["verdict"] == verdict), "{file} {settings}");

            let target = if verdict == "violated" || file.starts_with("raft") { 5.0 } else { 2.0 };
            let seconds = run.time.as_secs_f64();
            let mebibytes = run.peak_kib / 1024;
            let is_within = if seconds <= target && mebibytes <= 1024 { "yes" } else { "NO" };
            println!("| {file} {settings} | {verdict} | {seconds:.2} | {mebibytes} | {is_within} |");
        }
    }
}
