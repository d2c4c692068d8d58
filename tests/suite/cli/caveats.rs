//! Results state what qualifies them: assumptions, undefined values, vacuous instances and partial reductions.

use serde_json::Value;

use super::{Run, run, run_with};

/// Runs a call that starts with the path of a case.
fn check(call: &str) -> Run {
    run(&format!("tests/cases/{call}").split(' ').collect::<Vec<_>>())
}

fn first_result(run: &Run) -> Value {
    serde_json::from_str::<Value>(&run.output).unwrap()["results"][0].take()
}

#[track_caller]
fn assert_contains(text: &str, part: &str) {
    assert!(text.contains(part), "{text}");
}

#[test]
#[ignore = "runs Z3"]
fn a_conditional_proof_states_its_assumption_and_falls_with_it() {
    let line = check("rcheck/caveats/int-doubles.rcp --engine z3 -q").output_of(0);
    assert_contains(&line, "assuming that no `int` overflows");
    let alone = first_result(&check("rcheck/caveats/int-doubles.rcp --engine z3 --json"));
    assert_eq!(alone["scope"]["assumption"], "no-overflow");
    let both = check("rcheck/caveats/int-doubles.rcp --engine explicit,z3").output_of(1);
    assert!(!both.contains("proved") && !both.contains("assuming"), "{both}");
}

#[test]
fn every_engine_reports_undefined_values() {
    for engine in ["explicit", "bdd", "ic3", "explicit,ic3"] {
        let proof = check(&format!("labs/caveats/undefined-quantifier.labs --engine {engine} -q"));
        assert_eq!((proof.code, proof.errors.matches("warning[W0705]").count()), (3, 1), "{proof:?}");
        assert_contains(&proof.output, "holds vacuously, because the system never takes a step");
    }
    for engine in ["explicit", "bdd", "ic3", "random", "explicit --simulate 1 --max-steps 2"] {
        let output = check(&format!("labs/caveats/undefined-count.labs --engine {engine}")).output_of(1);
        assert_contains(&output, "the count is undefined in the initial state, where `x` of A 1");
    }
}

fn agents(behavior: &str, property: &str) -> Run {
    let model = format!(
        "system {{ environment = e: undef  spawn = A: 2 }}
        agent A {{ interface = x: undef; y: 0; a[2]: 0  Behavior = {behavior} }}
        check {{ P = {property} }}"
    );
    run_with(&["-", "--language", "labs"], model)
}

#[test]
fn only_a_step_that_is_always_undefined_gets_a_warning() {
    let blocked = ["y <- x; x <- 1", "e = 0 -> y <- 1", "y <- 1; a[x] <- 1", "(y <- 1; Behavior) ++ y <- e"];
    for behavior in blocked {
        assert_contains(&agents(behavior, "always true").errors, "W0705");
    }
    for behavior in
        ["x <- 1; y <- x", "y <- e || e <-- 1", "(y = 1 -> y <- x) ++ y <- 2", "x = 0 or y = 0 -> y <- 1"]
    {
        agents(behavior, "always true").output_of(0);
    }
    let large = agents("(y <- (y + 1) % 100; Behavior) ++ y <- e", "always true");
    assert_contains(&large.output_of(0), "disabled in all sampled states: `e` is undefined");
}

#[test]
#[ignore = "exhausts the work limit for representatives"]
fn slow_a_partial_symmetry_reduction_says_so() {
    let explore = |size| {
        let model = "tests/cases/rewriting/caveats/symmetric-pairs.rws";
        run(&["explore", model, "--size", size, "--reduction", "all", "--json"]).output_of(0)
    };
    assert_contains(&explore("6"), "\"symmetry\"");
    assert_contains(&explore("12"), "\"partial-symmetry\"");
}

#[test]
fn a_component_that_takes_no_part_in_a_violation_is_not_its_witness() {
    let folder = super::folder("witnesses");
    for data in ["", "var on: bool = false;"] {
        let text = format!(
            "{data} component P {{ states a, b; init a; b -> b; }} system P, P[b];
            error idle = exists p in P: p.state == a; live served = a ~> b;"
        );
        let model = super::file(&folder, "model.rws", text);
        for property in ["idle", "served"] {
            let mut trace =
                first_result(&run(&[&model, "--size", "2", "-p", property, "--json"]))["trace"].take();
            assert_eq!(run_with(&["replay", &model, "-"], trace.to_string()).code, 0);
            trace["witnesses"][0] = trace["witnesses"][0].as_str().unwrap().replace("#1", "#2").into();
            assert_contains(
                &run_with(&["replay", &model, "-"], trace.to_string()).output,
                "not witnessed by",
            );
        }
    }
}
