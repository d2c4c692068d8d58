//! The engine alone, without process startup or I/O: `cargo bench -p paramcheck-bench --bench engine`.

#![allow(
    clippy::expect_used,
    clippy::print_stdout,
    missing_docs,
    reason = "a benchmark is a standalone program"
)]

use criterion::{Criterion, criterion_group, criterion_main};
use paramcheck_rewriting_strategy::Tuning;

use self::nets::{NetModel, decide};

#[allow(dead_code, reason = "the tests use the rest")]
#[path = "../crates/rewriting/check/tests/suite/support/nets.rs"]
mod nets;

fn engine(criterion: &mut Criterion) {
    let models = [
        ("token-ring", include_str!("../tests/cases/rewriting/table1/token-ring.rws"), "critical"),
        (
            "alt-philo-generic",
            include_str!("../tests/cases/rewriting/table1/alt-philo-generic.rws"),
            "forbidden",
        ),
        ("tree3-wave", include_str!("../tests/cases/rewriting/topologies/tree3-wave.rws"), "deadlock"),
        ("coffee-can", include_str!("../tests/cases/rewriting/classic/coffee-can.rws"), "wrong"),
        (
            "dining-cryptographers",
            include_str!("../tests/cases/rewriting/classic/dining-cryptographers.rws"),
            "forbidden",
        ),
    ];
    let mut group = criterion.benchmark_group("decide");
    group.sample_size(20);
    for (name, text, error) in models {
        let system = NetModel::load(text).expect("the model is valid");
        let error = system.error_named(error).expect("the model has the error");
        group.bench_function(name, |bencher| {
            bencher.iter(|| decide(&system, &error, &Tuning::default()).expect("no bug"));
        });
    }
    group.finish();
}

criterion_group!(benches, engine);
criterion_main!(benches);
