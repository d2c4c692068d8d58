//! Deadlock checking for processes, with each method of the explicit engine:
//! `cargo bench -p paramcheck-bench --bench emulation`.
//!
//! The model is Milner's scheduler. The time covers a whole verdict, from the resolved model to the recheck
//! of the proof, once with the reference semantics and once with triples.

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

use criterion::{BenchmarkId, Criterion, criterion_group, criterion_main};
use paramcheck_base::limits::Budget;
use paramcheck_ccs_check::verdict::{ProcessChecker, ProcessChecks};
use paramcheck_ccs_model::{Language, load};
use paramcheck_checker::Status;
use paramcheck_interface::Options;
use paramcheck_reference::Schedule;

fn scheduler(cells: usize) -> String {
    let mut text = String::new();
    for cell in 1..=cells {
        let next = cell % cells + 1;
        text.push_str(&format!(
            "W{cell} = t{cell}.S{cell};\n\
             S{cell} = a{cell}.(b{cell}.'t{next}.W{cell} + 't{next}.R{cell});\n\
             R{cell} = b{cell}.W{cell};\n"
        ));
    }
    let others: Vec<String> = (2..=cells).map(|cell| format!("W{cell}")).collect();
    let tokens: Vec<String> = (1..=cells).map(|cell| format!("t{cell}")).collect();
    text + &format!("system (S1 | {}) \\ {{{}}};\ncheck deadlock;\n", others.join(" | "), tokens.join(", "))
}

fn emulation(criterion: &mut Criterion) {
    let mut group = criterion.benchmark_group("scheduler");
    group.sample_size(10);
    for cells in [8, 10, 12] {
        let system = load(&scheduler(cells), Language::Ccs).system.expect("the model is valid");
        let process = ProcessChecks { name: "scheduler", system: &system, checks: &system.checks };
        let budget = Budget::unlimited();
        let decide = |checker: &ProcessChecker<'_>, by_rules: bool| {
            let found = if by_rules { checker.decide_from(None) } else { checker.decide() };
            assert!(found.checks.iter().all(|checked| matches!(checked.status, Ok(Status::Proved(_)))));
            found.explored.states
        };
        let with = |threads| {
            let options = Options { threads, ..Options::default() };
            ProcessChecker::new(process, Schedule::Any, &options, &budget)
        };
        let methods = [
            ("rules", with(1), true),
            ("triples, engine, threads: 1", with(1), false),
            ("triples, engine, threads: 2", with(2), false),
        ];
        let states = decide(&methods[0].1, true);
        println!("{cells} cells: {states} states");
        for (name, checker, by_rules) in methods {
            group.bench_function(BenchmarkId::new(name, cells), |bencher| {
                bencher.iter(|| assert_eq!(decide(&checker, by_rules), states));
            });
        }
    }
    group.finish();
}

criterion_group!(benches, emulation);
criterion_main!(benches);
