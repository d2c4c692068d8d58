//! Forged safety proofs that assume other properties of the model.

use serde_json::{Value, json};

use crate::extensions::check;
use crate::{assert_rejected, certificate};

/// Only `raised` and `lifted` are reachable.
const MODEL: &str = "var up, bad: bool = false; component P { } system many P; action raise() { up := true; }
    error raised = up; error lifted = up; error spoiled = bad; error both = up & bad; live often = true ~> up;";

/// Returns the proof that no state satisfies the error condition, except in these cubes.
fn by_clauses(name: &str, cubes: &[Value]) -> Value {
    let mut proof = json!(certificate(&json!({ "error": name, "clauses": cubes })));
    proof["kind"] = json!("clauses");
    proof
}

fn never_spoiled() -> Value {
    by_clauses("spoiled", &[crate::cube(0, "bad() true")])
}

/// Returns the proof that the property `name` follows from `lemma` alone.
fn assuming(name: &str, lemma: &str, proof: &Value) -> Value {
    json!({ "kind": "assuming", "lemmas": [{ "property": lemma, "proof": proof }], "proof": by_clauses(name, &[]) })
}

#[test]
fn a_lemma_excludes_only_its_own_violations() {
    assert_rejected(check(MODEL, "both", &by_clauses("both", &[]), None), "do not exclude");
    check(MODEL, "both", &assuming("both", "spoiled", &never_spoiled()), None).unwrap();
    assert_rejected(
        check(MODEL, "raised", &assuming("raised", "spoiled", &never_spoiled()), None),
        "do not exclude",
    );
}

#[test]
fn a_proof_cannot_be_circular() {
    let itself = assuming("raised", "raised", &by_clauses("raised", &[]));
    assert_rejected(check(MODEL, "raised", &itself, None), "lemma `raised`");

    let mutual = assuming("raised", "lifted", &assuming("lifted", "raised", &by_clauses("raised", &[])));
    assert_rejected(check(MODEL, "raised", &mutual, None), "lemma `lifted`: lemma `raised`");
}

#[test]
fn a_lemma_is_an_error_condition_of_the_model_with_its_own_proof() {
    for (lemma, proof, reason) in [
        ("lifted", never_spoiled(), "lemma `lifted`"),
        ("absent", never_spoiled(), "absent"),
        ("often", never_spoiled(), "different kind"),
        ("fault", json!({ "kind": "types" }), "cannot be assumed"),
    ] {
        assert_rejected(check(MODEL, "raised", &assuming("raised", lemma, &proof), None), reason);
    }
}

#[test]
fn no_lemma_applies_to_unbounded_types_or_after_the_elimination_of_counters() {
    let proof = assuming("both", "spoiled", &never_spoiled());
    assert_rejected(check(&format!("{MODEL} var n: nat = 0;"), "both", &proof, None), "cannot be assumed");

    let mut start = by_clauses("the equations hold initially", &[]);
    start["induction"] = json!({ "lemmas": [], "error": [] });
    let equations = ["v == 1 + count(p in P: false)"];
    let reduced =
        json!({ "kind": "counters", "equations": equations, "obligations": [start], "proof": proof });
    assert_rejected(check(&format!("{MODEL} var v: 1..2 = 1;"), "both", &reduced, None), "cannot be assumed");
}
