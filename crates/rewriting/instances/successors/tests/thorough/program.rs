//! Sequential programs behave like their triple structures when they are run or verified.

mod sizes;

use std::fs;
use std::time::Duration;

use paramcheck_backends::backend::z3::Z3;
use paramcheck_reference::Schedule;
use paramcheck_rewriting_successors::export::instance::encode;
use paramcheck_rewriting_successors::export::query::query_of_error;
use paramcheck_rewriting_test_support::{errors, system};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::unfold::unfold_within;
use paramcheck_test_support::program::bounded::assert_exact_depths;
use paramcheck_test_support::program::growth::{
    assert_horn_clauses_are_linear, assert_programs_in_c_are_linear,
};
use paramcheck_test_support::program::results::assert_verdict;
use paramcheck_test_support::program::standalone::run_standalone;
use paramcheck_test_support::program::{Subject, examples};
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{every, is_long, is_sampled};
use paramcheck_test_support::tools::Limits;

use self::sizes::{Explored, explored};

/// The first instances of a model, one per size.
fn instances(file: &str, sizes: std::ops::RangeInclusive<usize>) -> Vec<Subject> {
    let path = root().join(file);
    let model = system(&fs::read_to_string(path).unwrap());
    let mut subjects = Vec::new();
    for size in sizes {
        let Some(tree) = trees(&model, size).next() else { continue };
        let Some(net) = unfold_within(&model, &tree, 20_000) else { continue };
        let errors = errors(&model);
        let queries = errors.iter().filter_map(|error| query_of_error(&model, &net, error).ok());
        subjects.push(Subject {
            name: format!("{file}, size {size}"),
            structure: encode(&model, &net).unwrap(),
            queries: queries.collect(),
        });
    }
    subjects
}

#[test]
#[ignore = "runs Z3"]
fn z3_agrees_with_exploration() {
    // Outside the sample, Spacer needs minutes for a few queries.
    let limits = if is_long() {
        Limits { time: Duration::from_secs(1), ..Limits::default() }
    } else {
        Limits::default()
    };
    let mut asked = 0;
    let mut decided = 0;
    for Explored { subject, distances, .. } in &explored() {
        for (query, distance) in subject.queries.iter().zip(distances) {
            decided +=
                usize::from(assert_verdict((&Z3, limits), subject, query, Schedule::Any, distance.is_some()));
            asked += 1;
        }
    }
    assert!(decided * 2 > asked && (decided == asked || is_long()), "{decided} of {asked}");
}

#[test]
#[ignore = "runs gcc and tcc"]
fn instances_run_as_their_structures_do() {
    let files = every(1, 6, [examples(".rs"), examples(".rws")].concat()).filter(|file| is_sampled(file, 40));
    let subjects: Vec<Subject> = files.flat_map(|file| instances(&file, 3..=4).pop()).collect();
    assert!(run_standalone(&subjects, 1, 40) > 5);
}

/// A small and a large member of each family.
fn families() -> [[Subject; 2]; 2] {
    let files = ["examples/philosophers/alt-philo-sym.rws", "tests/cases/rewriting/table1/token-ring.rws"];
    files.map(|file| [12, 192].map(|n| instances(file, n..=n).remove(0)))
}

#[test]
fn horn_clauses_are_linear() {
    assert_horn_clauses_are_linear(&families());
}

#[test]
fn programs_in_c_are_linear() {
    assert_programs_in_c_are_linear(&families());
}

#[test]
#[ignore = "runs ESBMC"]
fn esbmc_finds_errors_at_their_exact_depth() {
    assert_exact_depths(&instances("examples/philosophers/alt-philo-sym.rws", 6..=6), 1);
}
