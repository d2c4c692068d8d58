//! The whole-process time of each property in the paper's Table 1:
//! `cargo bench -p paramcheck-bench --bench table1`.

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

fn main() {
    paramcheck_bench::cases::queries("table1");
}
