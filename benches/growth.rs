//! Scalability within 60 s and 8 GiB: `cargo bench -p paramcheck-bench --bench growth`.
//!
//! The size of each family is doubled (the number of locks is incremented) until a property exceeds a limit.

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

/// Name, text at a size, error, first size, next size.
type Family = (&'static str, fn(usize) -> String, &'static str, usize, fn(usize) -> usize);

use paramcheck_bench::{cases, families, measure};

fn main() {
    println!("ways to hold a lock, all properties:");
    for ways in [30, 60, 100] {
        let run = measure::run(&["-", "--quiet"], &families::lock_with_ways(ways));
        println!("  {ways:>5}  {:>10.2?}  {:>6} MiB  exit {}", run.time, run.peak_kib / 1024, run.code);
    }
    let double: fn(usize) -> usize = |n| 2 * n;
    let one_more: fn(usize) -> usize = |n| n + 1;
    let families: [Family; 6] = [
        ("states of a station", families::ring_with_states, "deadlock", 2, double),
        ("states of a station", families::ring_with_states, "exclusion", 2, double),
        ("parameters of a predicate", families::symmetric_group_with_locks, "deadlock", 2, one_more),
        ("parameters of a predicate", families::symmetric_group_with_locks, "critical", 2, one_more),
        ("rules", families::ring_with_rules, "deadlock", 4, double),
        ("rules", families::ring_with_rules, "exclusion", 4, double),
    ];
    for (name, family, error, first, next) in families {
        println!("{name}, {error}:");
        cases::growth(family, error, std::iter::successors(Some(first), |&n| Some(next(n))), "60");
    }
}
