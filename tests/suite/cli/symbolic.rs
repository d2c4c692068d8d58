//! Systems that are too large to enumerate, or that have too many initial values to filter.

use paramcheck_test_support::{tools, upstream};
use serde_json::Value;

use super::{file, folder, run};

/// The workloads whose results take at most a second or two without optimization.
const QUICK: [&str; 4] = ["philosophers-46", "two-phase-31", "scheduler-24", "flock-bounded-4-near"];

fn json(arguments: &[&str]) -> Value {
    serde_json::from_str(&run(&[arguments, &["--json"]].concat()).output).unwrap()
}

/// Checks the verdict and the counts of each selected row of `tests/workloads/expected.json`.
///
/// `is_selected` gets the id of the row, and whether its model is an upstream one.
fn check_workloads(is_selected: impl Fn(&str, bool) -> bool) {
    let rows: Vec<Value> = serde_json::from_str(include_str!("../../workloads/expected.json")).unwrap();
    for row in &rows {
        let mut model: Vec<&str> =
            row["model"].as_array().unwrap().iter().filter_map(Value::as_str).collect();
        if !is_selected(row["id"].as_str().unwrap(), upstream::contains(model[0])) {
            continue;
        }
        let path = upstream::resolve(model[0]);
        model[0] = &path;

        let checked = json(&[&model[..], &["-p", row["property"].as_str().unwrap()]].concat());
        assert_eq!(checked["results"][0]["verdict"], row["verdict"], "{}", row["id"]);
        if row["states"].is_null() && row["stores"].is_null() {
            continue;
        }
        let mut space = json(&[&["explore"], &model[..]].concat())["state_spaces"][0].take();
        for detail in space["details"].take().as_array().unwrap() {
            space[detail["key"].as_str().unwrap()] = detail["text"].as_str().unwrap().replace(',', "").into();
        }
        for key in ["states", "deadlocks", "stores", "initial-states"] {
            assert!(row[key].is_null() || space[key] == row[key], "{}, {key}: {}", row["id"], space[key]);
        }
    }
}

#[test]
fn small_workloads_have_exact_results() {
    check_workloads(|id, is_upstream| !is_upstream && QUICK.contains(&id));
}

#[test]
#[ignore = "takes minutes"]
fn slow_workloads_have_exact_results() {
    check_workloads(|id, is_upstream| !is_upstream && !QUICK.contains(&id));
}

#[test]
#[ignore = "needs PARAMCHECK_UPSTREAM"]
fn upstream_small_workloads_have_exact_results() {
    check_workloads(|id, is_upstream| is_upstream && QUICK.contains(&id));
}

#[test]
#[ignore = "slow, and needs PARAMCHECK_UPSTREAM"]
fn slow_upstream_workloads_have_exact_results() {
    check_workloads(|id, is_upstream| is_upstream && !QUICK.contains(&id));
}

#[test]
fn initial_states_are_solved() {
    for (name, options, steps) in [("pinned-start", &[][..], 3), ("many-starts", &["--max-steps", "1"], 1)] {
        let document = json(&[&[&*format!("tests/cases/labs/searches/{name}.labs")], options].concat());
        assert_eq!(document["results"][0]["trace"]["steps"].as_array().map(Vec::len), Some(steps), "{name}");
    }
    let simulate = |model: &str| run(&[model, "--simulate", "10", "--max-steps", "20"]).output;
    assert!(simulate("tests/cases/labs/searches/simulate-centre.labs").contains("held in 10 of 10 runs"));
    // Rejection sampling would need a million attempts for each pair.
    let tied = "system { spawn = A: 3 }
        agent A { interface = x: 0..1000; y: 0..1000 Behavior = Skip }
        assume { Tied = forall A a, forall A b, (x of a) = (x of b) and (y of a) + (x of b) = 999 }
        check { P = always (y of 0) = (y of 2) }";
    assert!(simulate(&file(&folder("tied"), "tied.labs", tied)).contains("held in 10 of 10 runs"));
}

#[test]
fn no_engine_overlooks_a_runtime_error_in_a_formula_or_an_assumption() {
    let system =
        "system { environment = e: 0..2; a[2]: 0 spawn = A: 1 } agent A { Behavior = e <-- 1; e <-- 2 }";
    let model = file(&folder("faulty-formula"), "model.labs", system);
    let formulas = [
        "always 2 / e >= 0",
        "always (a[e] = 0) or (e = 2)",
        "finally 2 / e = 1",
        "fairly 2 / e = 1",
        "between (2 / e = 7) and (e = 9), always e = 5",
    ];
    for (formula, engine) in itertools::iproduct!(formulas, ["explicit", "bdd", "ic3", "random"]) {
        let run = run(&[&*model, "-p", formula, "--engine", engine, "--quiet"]);
        let is_liveness = formula.starts_with("finally") || formula.starts_with("fairly");
        let reason = match engine {
            "ic3" | "random" if is_liveness => "checks only safety properties",
            _ => "in the property causes a runtime error",
        };
        assert!(run.code == 3 && run.output.contains(reason), "{formula}, {engine}: {run:?}");
    }
    let model =
        file(&folder("faulty-start"), "model.labs", format!("{system} assume {{ S = 1 / (1 - e) = 1 }}"));
    for engine in ["explicit", "bdd", "ic3"] {
        assert_eq!(run(&[&*model, "-p", "always e < 3", "--engine", engine]).code, 2, "{engine}");
    }
}

#[test]
#[ignore = "runs Z3"]
fn z3_decides_invariants_of_an_unbounded_int() {
    let model = "tests/cases/rcheck/searches/counter.rcp".to_owned();
    let code = |property| run(&[&*model, "-p", property, "--engine", "z3"]).code;
    // The only run of the last one has no cycle, so a search for a lasso would prove it.
    assert_eq!(["2", "G m-total < 5", "F m-total < 0"].map(code), [0, 1, 3]);
}

#[test]
#[ignore = "runs ABC"]
fn abc_agrees_on_circuits() {
    let circuit = folder("aiger").join("model.aig").display().to_string();
    let models = [
        "examples/philosophers/alt-philo-sym.rws --size 10 -p deadlock",
        "examples/philosophers/alt-philo-asym.rws --size 10 -p deadlock",
        "examples/ccs/milner-scheduler.ccs -p one_at_a_time",
        "tests/cases/labs/models/workshop.labs joiners=2 painters=2 -p NoStandoff",
        "tests/cases/labs/models/workshop.labs joiners=2 painters=2 -p deadlock",
        "tests/workloads/mirror.rcp -p 1",
        "tests/workloads/mirror.rcp -p 2",
        "tests/workloads/harbor-11.rcp -p 1",
    ];
    for model in models {
        let model: Vec<&str> = model.split(' ').collect();
        assert_eq!(run(&[&["emit"], &model[..], &["--as", "aiger", "-o", &circuit]].concat()).code, 0);
        let output =
            tools::output(tools::program("berkeley-abc").args(["-c", &format!("read {circuit}; pdr")]));
        let expected = ["Property proved", "was asserted"].iter().position(|text| output.contains(text));
        let code = run(&[&model[..], &["--engine", "ic3"]].concat()).code;
        assert_eq!(usize::try_from(code).ok(), expected, "{model:?}: {output}");
    }
}

/// Up to its 12 permutations, the instance fits into the first turn.
#[test]
#[ignore = "it explores over 100,000 large states"]
fn slow_paxos_commit_is_decided_by_explicit_search_with_symmetry() {
    let model = "tests/cases/rewriting/searches/paxos-commit.rws";
    let result = &json(&[model, "-p", "consistent", "--size", "RM=2,Acc=3"])["results"][0];
    assert_eq!(result["verdict"], "proved");
    assert!(result.to_string().contains("symmetr"), "{result}");
}
