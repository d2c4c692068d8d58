//! LAbS and R-CHECK: a cluster gives the same results as a single process.

mod losses;
mod prefixes;

use itertools::Itertools;
use paramcheck::languages::ALL;
use paramcheck_base::limits::Budget;
use paramcheck_interface::{CheckResult, Model, Options, Settings};
use paramcheck_test_support::verdicts::id;
use paramcheck_test_support::{scale, symbolic};
use paramcheck_text::source::SourceFile;
use serde_json::{Value, json};

use super::{decided_alone, together};
use crate::suite::cli::{Run, file, folder, run};

/// One of the 40 states causes a runtime error, so only one process encounters it.
const FAULTY_LABS: &str = "system { spawn = A: 1 }
agent A { interface = x: 0; y: 0
    Behavior = x < 30 -> x <- x + 1; y <- 100 / (20 - x); Behavior }
check { Small = always y of 0 < 200 }";

const FAULTY_RCHECK: &str = "agent A local: x : 0..20 init: x = 0 repeat: {true} *! (false)()[x := x + 1]
system = A(a, true)
SPEC G a-x <= 20;";

/// The condition is undefined in one state, where it could be mistaken for false.
const UNDEFINED_RCHECK: &str =
    "agent A local: x : 0..20 init: x = 0 repeat: up: {x < 20} *! (false)()[x := x + 1]
system = A(a, true)
SPEC G ((a-up -> X ((100 / (a-x - 7)) > 200)) | G a-x < 21);";

const ALIKE_RCHECK: &str = "agent A local: x : 0..3 init: x = 0 repeat: up: {x < 3} *! (false)()[x := x + 1]
system = A(a, true) || A(b, true) || A(c, true) || A(d, true) || A(e, true)
SPEC forall k : A . G (k-x = 3 -> !k-up);
SPEC G (d-x = 2 -> b-x < 2);";

/// Loads a valid model of either language.
pub(super) fn load(text: &str) -> Box<dyn Model> {
    let name = if text.contains("spawn") { "a.labs" } else { "a.rcp" };
    symbolic::model(ALL, &SourceFile::new(name, text).into(), &Settings::default(), 0).expect(text)
}

/// Decides the properties with these names by explicit search.
pub(super) fn decide(model: &dyn Model, names: &[&str], options: &Options<'_>) -> Vec<CheckResult> {
    let ids = names.iter().map(|name| id(model, name)).collect_vec();
    let decided = model.checker("explicit", options).unwrap().decide(&ids, &Budget::unlimited());
    decided.unwrap().into_iter().map(Result::unwrap).collect()
}

/// The exit code, the counts, and the results with the lengths of their traces.
fn essence(run: &Run) -> Value {
    let document: Value = serde_json::from_str(&run.output).unwrap_or_else(|_| panic!("{}", run.errors));
    let results = document["results"].as_array().unwrap();
    let result = |one: &Value| {
        let steps = one["trace"]["steps"].as_array().map(Vec::len);
        json!([one["property"], one["verdict"], one["unknown"]["reason"], one["remarks"], steps])
    };
    // The counts of a search that ends early depend on the number of workers.
    let counts =
        ["states", "transitions", "deadlocks", "details"].map(|key| &document["state_spaces"][0][key]);
    json!([run.code, (run.code == 0).then_some(counts), results.iter().map(result).collect::<Vec<_>>()])
}

/// Asserts that a cluster and a single process give the same results. Returns the exit code.
fn assert_same(arguments: &[&str]) -> i32 {
    let arguments = [arguments, &["--json"]].concat();
    let plain = run(&arguments);
    assert_ne!(plain.code, 2, "{}{}", plain.output, plain.errors);
    // The short mode tries one shape per call.
    let shapes = [(1, 2), (2, 2), (3, 1)].into_iter().cycle().skip(arguments.concat().len());
    for (processes, workers) in shapes.take(scale::count(1, 3) as usize) {
        for one in together(&arguments, processes, workers) {
            assert_eq!(essence(&one), essence(&plain), "{arguments:?} by {processes}");
        }
    }
    plain.code
}

fn examples(folder: &str, extension: &str) -> Vec<String> {
    let all = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path().display().to_string());
    let found: Vec<String> = all.filter(|path| path.ends_with(extension)).collect();
    assert!(found.len() > 10);
    scale::every(12, 2, found.into_iter().sorted().rev()).collect()
}

#[test]
fn examples_of_labs_have_the_same_results() {
    for path in examples("examples/labs", ".labs") {
        assert_same(&["check", &path]);
        assert_same(&["explore", &path, "--max-states", "50000"]);
    }
}

#[test]
fn examples_of_rcheck_have_the_same_results() {
    for path in examples("examples/rcheck", ".rcp") {
        assert_same(&["check", &path]);
        assert_same(&["check", &path, "--error", "deadlock"]);
        assert_same(&["explore", &path]);
    }
}

#[test]
fn symmetric_instances_are_reduced() {
    let path = file(&folder("cluster-alike"), "alike.rcp", ALIKE_RCHECK);
    assert_eq!(assert_same(&["check", &path, "-p", "1", "--max-states", "200"]), 0);
    assert_eq!(assert_same(&["check", &path, "--error", "deadlock"]), 1);
}

#[test]
fn runtime_errors_are_shared_and_survive_a_resume() {
    let folder = folder("cluster-met");
    let models = [("a.labs", FAULTY_LABS, 1), ("a.rcp", FAULTY_RCHECK, 1), ("b.rcp", UNDEFINED_RCHECK, 3)];
    for (name, text, code) in scale::every(3, 1, models) {
        let path = file(&folder, name, text);
        assert_eq!(assert_same(&["check", &path]), code, "{name}");
        for command in scale::every(2, 1, ["check", "explore"]) {
            let kept = tempfile::tempdir().unwrap();
            let call = [command, &path, "--json", "--checkpoint", kept.path().to_str().unwrap()];
            let with = |more: &[&str]| together(&[&call, more].concat(), 2, 1);
            with(&["--max-states", "12"]).iter().for_each(|one| assert_eq!(one.code, 3, "{call:?}"));
            let plain = essence(&run(&call[..3]));
            // Resume from the middle of the search, then from its end.
            for one in [with(&["--resume"]), with(&["--resume"])].iter().flatten() {
                assert_eq!(essence(one), plain, "{call:?}");
            }
        }
    }
}

#[test]
fn undistributed_properties_are_named() {
    for (path, alone, shared) in [
        ("examples/labs/robots.labs", "Moves", "NoCollision"),
        ("examples/rcheck/lock.rcp", "SPEC 2", "SPEC 3"),
    ] {
        let names = decided_alone(&["check", path]);
        assert!(
            names.iter().any(|name| name == alone) && names.iter().all(|name| name != shared),
            "{names:?}"
        );
    }
}

#[test]
fn a_safety_property_that_takes_a_whole_run_is_named_too() {
    // No successor can satisfy the second property, but this shows only in a run that includes the successor.
    let text = "agent A local: x : 0..3 init: x = 0 repeat: {true} *! (false)()[x := 3 - x]
        system = A(a, true)
        SPEC G a-x < 3;
        SPEC G (a-x = 3 -> ((X a-x = 0) & !(X a-x = 0)));
        SPEC G a-x < 4;";
    let path = file(&folder("cluster-whole-run"), "a.rcp", text);
    assert_eq!(assert_same(&["check", &path]), 1);
    assert_eq!(decided_alone(&["check", &path]), ["SPEC 2"]);
}
