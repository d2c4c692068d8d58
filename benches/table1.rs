//! The whole-process time of each property in the paper's Table 1, and of `crosscheck` on the ring:
//! `cargo bench -p paramcheck-bench --bench table1`.

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

use paramcheck_bench::measure;

fn main() {
    paramcheck_bench::cases::queries("table1");

    let ring = include_str!("../examples/ring.rs");
    let mut runs: Vec<_> =
        (0..15).map(|_| measure::run(&["crosscheck", "-", "--max-size", "8"], ring)).collect();
    assert!(runs.iter().all(|run| run.code == 0), "the comparison is complete");
    runs.sort_by_key(|run| run.time);
    println!("crosscheck of the ring up to size 8: median {:.1?} (target: 200 ms)", runs[7].time);
}
