//! Liveness: `cargo bench -p paramcheck-bench --bench liveness`.
//!
//! Measures the whole-process time of every property of the test cases, and scaling with the states of a
//! component.

#![allow(clippy::print_stdout, missing_docs, reason = "a benchmark is a standalone program")]

use paramcheck_bench::{cases, measure};

/// A token ring whose stations have `n` states. The token holder may skip a state or return to the first.
fn ring(n: usize) -> String {
    let states: String = (1..n).map(|k| format!(", s{k}")).collect();
    let steps: String = (2..n).map(|k| format!("s{} -> s{k};", k - 1)).collect();
    let skips: String = (3..n).step_by(3).map(|k| format!("s{} -> s{k}; s{k} -> s1;", k - 2)).collect();
    format!(
        "component Node {{ states idle{states}; init idle; idle -in-> s1; {steps} {skips} s{} -out-> idle; }}
         Ring() <- new x, z . <out(z) in(x)> Chain(x, z);
         Chain(x, z) <- <out(x) in(z)> (Node(x), Node[s1](z)) | new y . <out(x) in(y)> (Node(x), Chain(y, z));
         fair strong *;
         live served = idle ~> s1;",
        n - 1
    )
}

fn main() {
    cases::queries("liveness");
    cases::queries("fairness");
    println!("states:");
    for n in [5, 10, 20, 40] {
        let run = measure::run(&["-", "--property", "served", "--quiet", "--time-limit", "60"], &ring(n));
        println!("  {n:>5}  {:>10.1} ms  exit {}", run.time.as_secs_f64() * 1e3, run.code);
    }
}
