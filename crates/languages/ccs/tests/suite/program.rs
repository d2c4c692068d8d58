//! Sequential programs behave like their triple structures when they are run or verified.

use std::fs;

use paramcheck_backends::backend::Backend;
use paramcheck_backends::backend::cbmc::Cbmc;
use paramcheck_backends::backend::esbmc::Esbmc;
use paramcheck_backends::backend::z3::Z3;
use paramcheck_base::limits::Budget;
use paramcheck_ccs::program::encode;
use paramcheck_ccs::program::query::query_of_check;
use paramcheck_ccs::syntax::{Language, load};
use paramcheck_reference::Schedule;
use paramcheck_test_support::program::growth::{
    assert_horn_clauses_are_linear, assert_programs_in_c_are_linear,
};
use paramcheck_test_support::program::results::assert_verdict;
use paramcheck_test_support::program::standalone::run_standalone;
use paramcheck_test_support::program::{Subject, examples};
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{every, is_sampled};
use paramcheck_test_support::tools::Limits;

use crate::suite::support::{BARREN, barren};

/// A process or choreography with its checks.
fn process(file: &str) -> Subject {
    let path = root().join(file);
    let language = if file.ends_with(".ccs") { Language::Ccs } else { Language::Chor };
    let model = load(&fs::read_to_string(path).unwrap(), language).system.unwrap();
    Subject {
        name: file.to_owned(),
        structure: encode(&model, &Budget::unlimited()).unwrap(),
        queries: model.checks.iter().filter_map(query_of_check).collect(),
    }
}

/// Cases that are decided within seconds: a model, a property, a schedule, and whether the property is
/// violated.
const KNOWN: &[(&str, &str, Schedule, bool)] = &[
    ("examples/ccs/2pc-unrestricted.ccs", "no_rollback", Schedule::Any, true),
    ("examples/ccs/2pc.ccs", "no_rollback", Schedule::Any, false),
    ("examples/ccs/2pc.ccs", "done", Schedule::Any, false),
    ("examples/ccs/2pc.ccs", "deadlock", Schedule::RoundRobin, true),
    ("examples/ccs/2pc-unrestricted.ccs", "outcome", Schedule::Any, true),
    ("examples/chor/repair.chor", "deadlock", Schedule::Any, true),
    ("examples/chor/repair-safe.chor", "deadlock", Schedule::Any, false),
    ("examples/chor/news.chor", "closes", Schedule::RoundRobin, true),
];

/// Cases that are too hard for ESBMC's induction.
const FOR_SPACER: &[(&str, &str, Schedule, bool)] = &[
    ("examples/ccs/2pc-unrestricted.ccs", "outcome", Schedule::WeaklyFair, false),
    ("examples/ccs/peterson.ccs", "mutual_exclusion", Schedule::Any, false),
];

#[test]
#[ignore = "runs Z3, ESBMC and CBMC"]
fn processes_get_the_known_verdicts() {
    let backends: [(&dyn Backend, Vec<_>); 3] =
        [(&Esbmc, KNOWN.to_vec()), (&Cbmc, KNOWN.to_vec()), (&Z3, [KNOWN, FOR_SPACER].concat())];
    for (backend, known) in backends {
        for (file, check, schedule, is_violated) in &known {
            let subject = process(file);
            let query = subject.queries.iter().find(|query| query.name == *check).unwrap();
            let decided =
                assert_verdict((backend, Limits::default()), &subject, query, *schedule, *is_violated);
            assert!(decided, "{} gives up on {check} of {file}", backend.about().name);
        }
    }
}

/// Systems with at most one possible step, and hence no choice.
#[test]
#[ignore = "runs gcc and tcc"]
fn systems_without_choices_run_too() {
    let subject = |system: &str| {
        let model = load(&barren(system), Language::Ccs).system.unwrap();
        Subject {
            name: system.to_owned(),
            structure: encode(&model, &Budget::unlimited()).unwrap(),
            queries: model.checks.iter().filter_map(query_of_check).collect(),
        }
    };
    let subjects: Vec<Subject> = every(4, 1, BARREN).map(subject).collect();
    // Five properties and the trivial query, two schedules, and two seeds.
    assert_eq!(run_standalone(&subjects, 2, 5), subjects.len() * 6 * 2 * 2);
}

#[test]
#[ignore = "runs gcc and tcc"]
fn processes_run_as_their_structures_do() {
    let files = [examples(".ccs"), examples(".chor")].concat();
    let subjects: Vec<Subject> =
        files.iter().filter(|file| is_sampled(file, 10)).map(|file| process(file)).collect();
    assert!(run_standalone(&subjects, 1, 30) > 5);
}

/// Milner's scheduler: cells in a ring pass a token.
fn scheduler(cells: usize) -> Subject {
    let cell = |n: usize| {
        let this = n + 1;
        let next = (n + 1) % cells + 1;
        let body = format!("a{this}.(b{this}.'c{next}.W{this} + 'c{next}.b{this}.W{this})");
        let start = if n == 0 { body.clone() } else { format!("c{this}.{body}") };
        format!("S{this} = {start};\nW{this} = c{this}.{body};\n")
    };
    let definitions: String = (0..cells).map(cell).collect();
    let join =
        |name: fn(usize) -> String, between: &str| (1..=cells).map(name).collect::<Vec<_>>().join(between);
    let all = join(|n| format!("S{n}"), " | ");
    let tokens = join(|n| format!("c{n}"), ", ");
    let text = format!("{definitions}system ({all}) \\ {{{tokens}}};\ncheck deadlock;\n");
    let model = load(&text, Language::Ccs).system.unwrap();
    Subject {
        name: format!("scheduler of {cells} cells"),
        structure: encode(&model, &Budget::unlimited()).unwrap(),
        queries: model.checks.iter().filter_map(query_of_check).collect(),
    }
}

#[test]
fn horn_clauses_are_linear() {
    assert_horn_clauses_are_linear(&[[4, 64].map(scheduler)]);
}

#[test]
fn programs_in_c_are_linear() {
    assert_programs_in_c_are_linear(&[[4, 64].map(scheduler)]);
}
