//! Compares Spin and NuSMV with the explorer on instances of rewriting systems, encoded as triples.

use std::fs;

use paramcheck_backends::backend::{Backend, nusmv, spin, z3};
use paramcheck_base::limits::Budget;
use paramcheck_explicit::breadth_first::End;
use paramcheck_explicit::result::Limits;
use paramcheck_reference::Schedule;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_successors::export::instance::encode;
use paramcheck_rewriting_successors::export::query::query_of_error;
use paramcheck_rewriting_successors::nets::system::search::{Reduction, Until, explore_net};
use paramcheck_rewriting_test_support::{errors, system};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold_within;
use paramcheck_test_support::dialogue::holds;
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{every, is_sampled};

/// The folders of `examples` that are tested.
const FOLDERS: [&str; 8] =
    ["chains", "hierarchies", "modeling", "philosophers", "rings", "stars", "trees", "tricky"];
/// Larger instances are left out.
const MAX_COMPONENTS: usize = 6;
/// Instances with more reachable markings are left out.
const MAX_STATES: usize = 20_000;

/// Asserts that `backend` finds exactly the reachable errors.
pub(crate) fn check(
    backend: &dyn Backend,
    name: &str,
    system: &System,
    net: &Net,
    errors: &[NamedError],
    reached: &[bool],
) {
    let structure = encode(system, net).unwrap();
    for (error, reached) in errors.iter().zip(reached) {
        let query = query_of_error(system, net, error).unwrap();
        let result = holds(backend, name, &structure, &query, Schedule::Any);
        assert_eq!(result, !reached, "{backend:?}, {name}, {}", error.name);
    }
}

/// Runs [`check`] with Spin and NuSMV.
pub(crate) fn check_all(name: &str, system: &System, net: &Net, errors: &[NamedError], reached: &[bool]) {
    let backends: [&dyn Backend; 2] = [&spin::Spin, &nusmv::NuSmv];
    for backend in backends {
        check(backend, name, system, net, errors, reached);
    }
}

/// Compares a back end with the explorer on every error of the smallest and the largest instance of each model.
fn check_examples(backend: &dyn Backend) {
    let examples = root().join("examples");
    let entries = FOLDERS.iter().flat_map(|folder| fs::read_dir(examples.join(folder)).unwrap());
    let mut paths: Vec<_> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.retain(|path| path.extension().is_some_and(|extension| extension == "rws"));
    paths.sort();
    let mut count = 0;
    for path in every(1, 2, paths) {
        let name = path.file_name().unwrap().to_str().unwrap();
        if !is_sampled(name, 8) {
            continue;
        }
        let system = system(&fs::read_to_string(&path).unwrap());
        let errors = errors(&system);
        let formulas: Vec<_> = errors.iter().map(|error| &error.formula).collect();
        let mut instances =
            (1..=MAX_COMPONENTS).filter_map(|size| Some((size, trees(&system, size).take(size).last()?)));
        for (size, tree) in [instances.next(), instances.next_back()].into_iter().flatten() {
            let net = unfold_within(&system, &tree, 20_000).unwrap();
            let found = explore_net(
                &system,
                &net,
                &formulas,
                Reduction::default(),
                &Limits { max_states: MAX_STATES, ..Limits::new(&Budget::unlimited()) },
                Until::Exhausted,
            );
            if found.end != End::Exhausted {
                continue;
            }
            let reached: Vec<bool> = found.errors.iter().map(|reach| reach.count > 0).collect();
            check(backend, &format!("{name}, size {size}"), &system, &net, &errors, &reached);
            count += errors.len();
        }
    }
    assert!(count > 5, "{count}");
}

#[test]
#[ignore = "runs Z3"]
fn z3_reads_clauses_about_a_single_state() {
    let system = system("component A { states a; init a; a -p-> a; } S() <- new x . <p(x)> A(x);");
    let net = unfold_within(&system, &trees(&system, 1).next().unwrap(), 10).unwrap();
    check(&z3::Z3, "one state", &system, &net, &errors(&system), &[false]);
}

#[test]
#[ignore = "runs Spin"]
fn spin_agrees() {
    check_examples(&spin::Spin);
}

#[test]
#[ignore = "runs NuSMV"]
fn nusmv_agrees() {
    check_examples(&nusmv::NuSmv);
}
