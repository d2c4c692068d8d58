//! `proved` needs a proof of `fault` and an initial state, from every engine.

use paramcheck_test_support::corpus;
use serde_json::Value;

use super::run_with;

const CASES: &str = "tests/cases/rewriting/premises";

fn result(model: &str, options: &str) -> Value {
    let run = run_with(&format!("- --json {options}").split_whitespace().collect::<Vec<_>>(), model);
    assert!(matches!(run.code, 0 | 1 | 3), "{run:?}");
    serde_json::from_str::<Value>(&run.output).unwrap()["results"][0].take()
}

fn case(name: &str) -> String {
    corpus::read(&format!("{CASES}/{name}")).text
}

#[test]
fn no_engine_proves_a_property_beyond_a_runtime_error() {
    let errors = ["assert false;", "n += 2;", "seen[n + 2] := true;", "to.state := idle;"];
    let scopes = [
        "",
        "--invariants trap,mutex",
        "--size 2",
        "--size 1..2 --reduction all",
        "--size 2 --engine bdd",
        "--size 2 --engine ic3",
    ];
    for (error, scope) in itertools::iproduct!(errors, scopes) {
        let model = format!(
            "var n: 0..2 = 1; var seen[0..2]: bool = false; var to: P? = none;
             component P {{ states idle, done, lost; init idle; idle -> done {{ {error} }} }}
             system many P; invariant never = #lost == 0; live ends = terminates;"
        );
        for property in ["never", "ends"] {
            let result = result(&model, &format!("-p {property} --max-states 2000 {scope}"));
            assert_eq!(result["verdict"], "unknown", "{error} {scope}: {result}");
            if property == "never" {
                assert_eq!(result["unknown"]["reason"], "runtime-error", "{error} {scope}: {result}");
            }
        }
    }
}

#[test]
fn a_runtime_error_matters_only_within_the_scope() {
    for engine in ["explicit", "bdd", "ic3"] {
        let model = case("overflow.rws").replace("15", "3");
        assert_eq!(result(&model, &format!("-p few --size 3 --engine {engine}"))["verdict"], "proved");
        assert_eq!(result(&model, &format!("-p few --size 3..4 --engine {engine}"))["verdict"], "unknown");
    }
}

#[test]
fn the_scope_states_that_init_excludes_instances() {
    let assumption = |model: &str, options: &str| {
        let mut result = result(model, options);
        assert_eq!(result["verdict"], "proved", "{result}");
        result["scope"]["assumption"].take()
    };
    assert_eq!(assumption(&case("bounded-size.rws"), "-p small --size 1..3"), Value::Null);
    let gap =
        "component P { states a, b; init a; a -> b; } system many P; init #P != 2; invariant t = #b <= #P;";
    assert_eq!(assumption(gap, "-p t"), "initial-state");
    for engine in ["explicit", "bdd"] {
        assert_eq!(assumption(gap, &format!("-p t --size 1..3 --engine {engine}")), "initial-state");
    }

    let distinct = |ty: &str| {
        format!(
            "type Id; component P {{ var id: {ty} = any; }} system many P;
         init forall p, q in P: p != q => p.id != q.id; invariant t = true;"
        )
    };
    assert_eq!(result(&distinct("0..999"), "-p t")["unknown"]["reason"], "vacuous");
    assert_eq!(assumption(&distinct("Id"), "-p t"), Value::Null);
}

/// The worker's last step always has a runtime error, while the timer keeps the system from a deadlock.
#[test]
fn no_search_takes_a_runtime_error_for_a_dead_end() {
    let steps = [
        "{ w.n += 1; }",
        "{ assert w.n < 2; w.n := (w.n + 1) % 3; }",
        "when w.n < 2 | to.n == 0 { w.n := (w.n + 1) % 3; }",
    ];
    let ticks = ["{ is_on := !is_on; }", "{ now += 1; }"];
    let scopes = ["", "--size 2", "--size 2 --simulate 5 --max-steps 2"];
    for (step, tick, scope) in itertools::iproduct!(steps, ticks, scopes) {
        let model = format!(
            "var to: Worker? = none; var now: nat = 0; var is_on: bool = false;
             component Worker {{ var n: 0..2 = 0; }}
             action work(w: Worker) {step}
             action tick() {tick}
             system many Worker; live again = forall w in Worker: possible w.n != 2;"
        );
        for property in ["local_deadlock", "again"] {
            let result = result(&model, &format!("-p {property} --max-states 2000 {scope}"));
            assert_eq!(result["unknown"]["reason"], "runtime-error", "{step} {tick} {scope}: {result}");
        }
    }
}

/// Sets of values show that the worker is stuck, since they disregard these errors.
#[test]
fn a_dead_end_before_a_runtime_error_has_a_note() {
    let blocks = [
        "w.n += step;",
        "to.n := 1;",
        "w.seen[w.n] := true;",
        "if w.n < 2 { w.n += 1; } else { assert false; }",
    ];
    for (block, property) in itertools::iproduct!(blocks, ["local_deadlock", "again"]) {
        let model = format!(
            "var to: Worker? = none; var step: 0..1 = 0;
             component Worker {{ var n: 0..2 = 2; var seen[0..1]: bool = false; }}
             action work(w: Worker) {{ {block} }}
             action tick() {{ step := 1 - step; }}
             system many Worker; live again = forall w in Worker: possible w.n != 2;"
        );
        let result = result(&model, &format!("-p {property} --size 2 --simulate 5 --max-steps 2"));
        assert_eq!(result["verdict"], "violated", "{block}: {result}");
        assert!(result.to_string().contains("the run can go on to a runtime error"), "{block}: {result}");
    }
}
