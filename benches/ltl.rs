//! Compares LTL checking with Spin: `cargo bench -p paramcheck-bench --bench ltl`. Needs `spin` and `gcc`.
//!
//! Milner's scheduler in CCS and leader election in LAbS are compared with hand-written Promela models
//! (`peers/`). All formulas hold, so both tools search exhaustively. Times are whole-process CPU seconds as
//! reported by Linux. Spin's time is given with and without building its verifier.

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

use std::fs;
use std::path::Path;
use std::process::Command;

use paramcheck_bench::families::scheduler;
use paramcheck_bench::measure::{program, root, time_of_children};

/// Runs a command that must succeed, and returns its CPU seconds and its output.
fn timed(folder: &Path, program: impl AsRef<Path>, arguments: &[&str]) -> (f64, String) {
    let before = time_of_children();
    let output =
        Command::new(program.as_ref()).args(arguments).current_dir(folder).output().expect("it starts");
    assert!(output.status.success(), "{output:?}");
    ((time_of_children() - before).as_secs_f64(), String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Prints a row that compares `call` with the Promela model of this name and size. `depth` is Spin's stack
/// size.
fn row(folder: &Path, (name, size): (&str, usize), depth: usize, call: &[&str]) {
    let (ours, _) = timed(folder, program(), call);
    fs::copy(root().join(format!("benches/peers/{name}.pml")), folder.join("peer.pml")).expect("a model");
    let (written, _) = timed(folder, "spin", &[&format!("-DN={size}"), "-a", "peer.pml"]);
    let (compiled, _) = timed(folder, "gcc", &["-O2", "-w", "-DNOFAIR", "-o", "pan", "pan.c"]);
    let (alone, reported) = timed(folder, folder.join("pan"), &["-a", "-n", &format!("-m{depth}")]);
    assert!(
        reported.contains("errors: 0")
            && !reported.contains("too small")
            && !reported.contains("not completed"),
        "{reported}"
    );
    let stored =
        reported.lines().find_map(|line| line.split_once("states, stored")).expect("a count").0.trim();
    let all = written + compiled + alone;
    let [to_all, to_alone] = [all, alone].map(|time| time / ours.max(0.01));
    println!(
        "| {name}, {size} | {ours:.2} | {all:.2} | {to_all:.1} | {alone:.2} | {to_alone:.1} | {stored} |"
    );
}

fn main() {
    let folder = root().join("target/tmp/ltl");
    fs::create_dir_all(&folder).expect("a folder");
    println!("| model | here | Spin in all | ratio | its verifier | ratio | its states |");
    for cells in [8, 12, 14] {
        fs::write(folder.join("own.ccs"), scheduler(cells, "check again = ltl G F can a1;")).expect("a file");
        row(&folder, ("scheduler", cells), 3_000_000, &["own.ccs"]);
    }
    fs::copy(root().join("tests/cases/labs/examples/leader.labs"), folder.join("own.labs")).expect("a model");
    let stable = "Stable = ltl F G forall Node a, leader of a = 0";
    for nodes in [6, 7] {
        row(&folder, ("leader", nodes), 10_000, &["own.labs", &format!("n={nodes}"), "--property", stable]);
    }
}
