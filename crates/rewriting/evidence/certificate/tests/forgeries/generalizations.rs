//! Forged proofs about a generalized model that lacks some runs or some runtime errors of the model.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::data::document::{FORMAT, VERSION};
use paramcheck_rewriting_certificate::generalization::{Generalization, RANGES, Source};
use paramcheck_rewriting_certificate::{Subject, certify};
use paramcheck_rewriting_protocol::property::Definitions;
use paramcheck_rewriting_syntax::parse;
use serde_json::{Value, json};

use crate::{assert_rejected, certificate, protocol};

/// Certifies `fault` for a model with these further `items`.
fn check(items: &str, fault: &Value) -> Result<(), String> {
    let text = format!("const CAP = 9; component P {{ var own: 0..CAP = 0; }} system many P; {items}");
    let protocol = &protocol(&text);
    let syntax = &parse(&text).model;
    let declared = Definitions { protocol }.declared(syntax);
    let properties: Vec<_> = declared.iter().map(|own| (own.name.as_str(), &own.goal)).collect();

    let source = Some(Source { syntax, constants: protocol.constants(), defined: &[] });
    let subject = Subject { protocol, properties: &properties, fairness: None, source };
    let document = json!({ "format": FORMAT, "version": VERSION, "property": "fault", "fault": fault });
    certify(subject, &document.to_string(), &Budget::unlimited())
        .map(drop)
        .map_err(|reason| reason.to_string())
}

/// Returns the proof that the types of a generalized model allow no runtime error.
fn by_types(generalization: &Value) -> Value {
    let types = json!({ "kind": "types" });
    json!({ "kind": "generalized", "generalization": generalization, "fault": types, "proof": types })
}

#[test]
fn the_parameters_can_have_the_numbers_that_they_replace() {
    let attempt = |name: &str, number: i64, assumption: &str| {
        let assumptions = [format!("{name} < 20"), assumption.to_owned()];
        let generalization = json!({ "parameters": { name: number }, "assumptions": assumptions });
        check("action go(p: P) when p.own < CAP { p.own := 0; }", &by_types(&generalization))
    };
    attempt("CAP", 9, "CAP >= 1").unwrap();
    attempt("N", 9, "N == CAP").unwrap();

    assert_rejected(attempt("CAP", 8, "CAP >= 1"), "cannot stand for");
    assert_rejected(attempt("N", -1, "N >= 0"), "cannot stand for");
    for assumption in ["CAP < 9", "CAP > 9", "#P >= 2", "CAP >= 1 & CAP < 9", "CAP >= 1; init false"] {
        assert_rejected(attempt("CAP", 9, assumption), "does not hold");
    }
}

/// Like [`by_types`], and claims that no state at all exceeds the ranges.
fn without_invariant(generalization: &Value) -> Value {
    let mut proof = by_types(generalization);
    proof["proof"] = json!(certificate(&json!({ "error": RANGES })));
    proof["proof"]["kind"] = json!("clauses");
    proof
}

#[test]
fn a_proof_of_fault_covers_the_ranges() {
    let generalization = json!({ "ranges": ["x", "own"] });
    let attempt = |block: &str, proof: &Value| {
        check(&format!("var x, y: 0..CAP = 0; var big: nat = 10; action go(p: P) {{ {block} }}"), proof)
    };

    // The last assignments are left to the invariant.
    for block in ["x := big;", "if big > 0 { x := big; } else { x := 0; }", "for q in P { q.own := big; }"] {
        assert_rejected(attempt(block, &by_types(&generalization)), "different kind");
        assert_rejected(attempt(block, &without_invariant(&generalization)), "do not exclude");
    }

    for block in [
        "x := big; x := 0;",
        "y := big; y := 0;",
        "x += big; x := 0;",
        "(p).own := big; p.own := 0;",
        "if x == 0 { x := big; } x := 0;",
        "x := big; if big == 0 {} else { x := 0; }",
        "for q in P { q.own := big; } p.own := 0;",
        "p.own := big; for q in P { q.own := 0; }",
    ] {
        assert_rejected(
            attempt(block, &without_invariant(&generalization)),
            "the types allow a runtime error",
        );
    }
}

#[test]
fn the_invariant_of_the_ranges_covers_all_elements() {
    let text = "const CAP = 9; type Level = 0..CAP; var a, b[bool, 1..2]: Level = 0;
        component P { var c[P]: 0..CAP - 1 = 0; } system many P; action go() { a := 1; }";
    let protocol = protocol(text);
    let source = Source { syntax: &parse(text).model, constants: protocol.constants(), defined: &[] };
    let ranges = vec!["a".to_owned(), "c".to_owned()];
    let generalized = Generalization { ranges, ..Generalization::default() }.apply(source).unwrap();

    let conjuncts = [
        "(a <= CAP)",
        "(forall index0' in bool: forall index1' in 1..2: b[index0', index1'] <= CAP)",
        "(forall owner' in P: forall index0' in P: owner'.c[index0'] <= CAP - 1)",
    ];
    assert_eq!(generalized.definitions.last().unwrap().formula, conjuncts.join(" & "));
}

#[test]
fn nat_has_all_values_of_a_range_and_no_further_choices() {
    let proof = by_types(&json!({ "ranges": ["x"] }));
    for ty in ["-1..CAP", "1..CAP", "0..#P"] {
        let items = format!("var x: {ty} = 1; action go() when x > 0 {{}}");
        assert_rejected(check(&items, &proof), "not a range from 0");
    }
    assert_rejected(check("var x: 0..CAP = 0; action go() { x := any; }", &proof), "assigns `any`");
}

#[test]
fn a_type_of_the_model_cannot_stand_for_nat() {
    let proof = by_types(&json!({ "ranges": ["x"] }));
    for declaration in ["type nat = -5..CAP;", "type nat = 0..3;", "type nat: int;"] {
        let items = format!("{declaration} var x: 0..CAP = 3; action go() when x > -3 {{ x -= 1; }}");
        assert_rejected(check(&items, &proof), "its own type `nat`");
    }
}

#[test]
fn no_other_proof_contains_one_about_a_generalized_model() {
    let inner = by_types(&json!({}));
    check("action go() {}", &inner).unwrap();

    let relaxed = json!({ "kind": "relaxed", "without": "init", "proof": inner });
    assert_rejected(check("action go() {}", &relaxed), "part of another proof");
}
