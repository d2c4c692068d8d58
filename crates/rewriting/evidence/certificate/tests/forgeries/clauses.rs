//! Forged clauses, witness variables and splits.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::check::clauses::Invariant;
use serde_json::{Value, json};

use crate::{ENTRIES, Entry, Problem, SATISFIABLE, assert_rejected, certificate, cube};

/// Returns a certificate with one clause, and the witness variable `w` for `exists p in P: p.a`.
fn with_witness(clause: &str) -> Value {
    json!({ "witnesses": [{ "name": "w", "anchors": [], "cubes": [cube(1, "P.a(0) true")] }], "clauses": [cube(0, clause)] })
}

#[test]
fn a_satisfiable_error_is_not_excluded() {
    for error in SATISFIABLE {
        assert_rejected(Problem::new("", error).check(&json!({})), "do not exclude");
    }
    Problem::new("", "exists p, q in P: p left of q & q left of p").check(&json!({})).unwrap();
}

#[test]
fn a_clause_holds_initially_and_after_each_kind_of_update() {
    for &Entry { init, action, elements, literals } in ENTRIES {
        let proof = json!({ "clauses": [cube(elements, literals)] });
        Problem::new(&format!("init {init};"), "false").check(&proof).unwrap();
        assert_rejected(Problem::new("", "false").check(&proof), "initial state");
        assert_rejected(
            Problem::new(&format!("init {init}; action go{action}"), "false").check(&proof),
            "may violate",
        );
    }
}

#[test]
fn a_start_cube_needs_its_own_certificate() {
    let mut document: Value = serde_json::from_str(include_str!("exclusion.json")).unwrap();
    let other = document["proof"].as_object_mut().unwrap();
    other.remove("kind");
    let proof = json!({ "clauses": [cube(1, "")], "start": [{ "cube": cube(1, ""), "certificate": other }] });
    assert_rejected(Problem::new("", "false").check(&proof), "start");
}

#[test]
fn clauses_must_cover_every_case() {
    for (error, clauses) in [
        ("exists p in P: p.a", vec![cube(2, "P.a(0) true; P.a(1) true")]),
        ("true", vec![cube(0, "x() true"), cube(0, "x() true; y() true"), cube(0, "x() true; y() false")]),
        ("true", vec![cube(0, "x() true; y() true"), cube(0, "x() true; y() false")]),
        (
            "true",
            vec![
                cube(0, "z() false; x() true"),
                cube(0, "z() true; y() true"),
                cube(0, "z() true; y() false"),
            ],
        ),
    ] {
        let problem = Problem::new("init !x & !z & forall p in P: !p.a;", error);
        assert_rejected(problem.check(&json!({ "clauses": clauses })), "do not exclude");
    }
}

#[test]
fn a_case_is_not_skipped_if_the_conflict_depends_on_it_indirectly() {
    let clauses =
        ["z() true; y() true", "z() false; x() true", "x() false; y() true", "x() false; y() false"];
    let proof = json!({ "clauses": clauses.map(|literals| cube(0, literals)) });
    assert_rejected(Problem::new("init x & !y & z;", "true").check(&proof), "do not exclude");
}

#[test]
fn a_witness_variable_follows_its_definition() {
    let init = "init exists p in P: p.a;";
    let proof = with_witness("w() false");
    Problem::new(init, "forall p in P: !p.a").check(&proof).unwrap();
    assert_rejected(Problem::new(init, "true").check(&proof), "do not exclude");

    let clearing = Problem::new(&format!("{init} action go(p: P) {{ p.a := false; }}"), "false");
    assert_rejected(clearing.check(&proof), "may violate");

    let setting = Problem::new("init forall p in P: !p.a; action go(p: P) { p.a := true; }", "false");
    assert_rejected(setting.check(&with_witness("w() true")), "can only say");
}

#[test]
fn a_split_must_be_exhaustive() {
    let mut valid = with_witness("");
    valid["clauses"] = json!([cube(1, "P.a(0) true")]);
    valid["splits"] = json!([{ "cube": cube(0, "w() true"), "by": { "values": "w()" } }]);
    Problem::new("init forall p in P: !p.a;", "false").check(&valid).unwrap();

    let disabled =
        json!({ "splits": [{ "cube": cube(0, ""), "by": { "disabled": { "step": 0, "arguments": [] } } }] });
    Problem::new("action go() { x := true; }", "deadlock").check(&disabled).unwrap();
    assert_rejected(Problem::new("action go() { x := true; }", "x").check(&disabled), "not a deadlock");
    assert_rejected(
        Problem::new("action go() when x { x := false; }", "deadlock").check(&disabled),
        "not covered",
    );

    for (literal, atom) in [("r() none", "r()"), ("w() false", "w()")] {
        let mut proof = with_witness("x() true");
        proof["splits"] = json!([{ "cube": cube(0, literal), "by": { "values": atom } }]);
        assert_rejected(Problem::new("init !x;", "false").check(&proof), "not covered");
    }
}

#[test]
fn a_cube_must_be_well_typed() {
    let proof = json!({ "clauses": [cube(1, "Q.c(0) true; x() true")] });
    assert_rejected(Problem::new("init !x;", "false").check(&proof), "fitting arguments");
}

#[test]
fn a_shared_invariant_accepts_only_its_own_clauses() {
    let Problem { theory, goal } = Problem::new("", "false");
    let budget = &Budget::unlimited();
    let mut invariant = Invariant::check(&theory, &certificate(&json!({})), budget).unwrap();
    let result = invariant.excludes("e", &goal, &certificate(&json!({ "clauses": [cube(0, "")] })), budget);
    assert_rejected(result.map_err(|reason| reason.to_string()), "other clauses");
}
