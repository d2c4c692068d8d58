//! Forged proofs of `local_deadlock` by recurrent sets, each derived from the prover's proof for a similar model.

use paramcheck_base::limits::Budget;
use paramcheck_driver::{Request, select};
use paramcheck_interface::{Certified, Options, Verdict};
use paramcheck_test_support::corpus;
use serde_json::{Value, json};

use super::expansion::certify;
use super::{check_watched, load, source};

/// Returns the verdict of a property without rankings, and its certificate, if it has one.
fn decide(text: &str, property: &str) -> (Verdict, Option<Value>) {
    let mut model = load(&source(text));
    let selected = select(&mut *model, &[Request { text: property.to_owned(), kind: None }]).properties;
    let options = Options { skip: Some("ranking"), ..Options::default() };
    let result = check_watched(&*model, &selected, &options, &Budget::unlimited()).unwrap().remove(0);

    let certificate = model.family().unwrap().certificate(&result);
    (result.verdict(), certificate.map(|text| serde_json::from_str(&text).unwrap()))
}

/// Returns the reason why a certificate is rejected, if it is.
fn rejection(text: &str, document: &Value) -> Option<String> {
    match certify(&*load(&source(text)), &document.to_string()) {
        Certified::Accepted(_) => None,
        Certified::Rejected(reason) => Some(reason),
    }
}

/// Returns the proof of each case.
fn cases(document: &mut Value) -> Vec<&mut Value> {
    let mut cases = Vec::new();
    for proof in document["proof"]["proofs"].as_array_mut().unwrap() {
        cases.push(if proof["kind"] == "expansion" { &mut proof["proof"] } else { proof });
    }
    cases
}

/// In each model, only the named step leaves `waiting`: an internal transition, a port, a partner's port, or an action.
#[test]
fn no_certificate_restores_an_unfair_step() {
    let ports = "component Server { states up; init up; up -serve-> up; }
        Main() <- new c, s . <get(c) serve(s)> (Client(c), Server(s));";
    let action = "action wake(c: Client) when c.state == waiting { c.state := idle; } system many Client;";
    for (transition, rest, step) in [
        ("waiting -> idle;", "system many Client;", "Client.waiting -> idle"),
        ("waiting -get-> idle;", ports, "get"),
        ("waiting -get-> idle;", ports, "serve"),
        ("", action, "wake"),
    ] {
        let fair = format!(
            "component Client {{ states idle, waiting; init idle; idle -> waiting; {transition} }} {rest}"
        );
        let unfair = &format!("{fair} unfair {step};");
        assert_eq!(decide(unfair, "local_deadlock").0, Verdict::Violated, "{step}");

        let mut document = decide(&fair, "local_deadlock").1.unwrap();
        assert_eq!(rejection(&fair, &document), None);
        assert!(rejection(unfair, &document).unwrap().contains("definition"), "{step}");

        cases(&mut document)[1]["property"] =
            json!("every Client can leave `waiting`, without `unfair` steps");
        let reason = rejection(unfair, &document).unwrap_or_else(|| panic!("{step}"));
        assert!(!reason.contains("definition"), "{step}: {reason}");
    }
}

#[test]
fn a_dropped_transition_is_no_way_out() {
    let text = &corpus::read("tests/cases/rewriting/local/segments.rws").text;
    let original = decide(text, "local_deadlock").1.unwrap();
    assert_eq!(rejection(text, &original), None);

    let forged = |edit: &dyn Fn(&mut Value)| {
        let mut document = original.clone();
        edit(cases(&mut document).into_iter().find(|case| case["marked"] == true).unwrap());
        rejection(text, &document).unwrap()
    };
    let drop_all_claims = |case: &mut Value| {
        case["dropped"].as_array_mut().unwrap().push(json!("Master.asking (marked) -claim-> burst"));
    };
    assert!(forged(&drop_all_claims).contains("ending"));
    assert!(!forged(&|case| case["dropped"] = json!([])).is_empty());
    assert!(forged(&|case| case["marked"] = json!(false)).contains("the model has no"));
}

#[test]
fn only_a_proof_of_possible_drops_or_marks() {
    let text = "component P { states a, b; init a; a -> b; b -> a; } system P; live it = a ~> b;";
    let original = decide(text, "it").1.unwrap();
    for (field, value) in [("dropped", json!(["P.b -> a"])), ("marked", json!(true))] {
        let mut document = original.clone();
        document["proof"][field] = value;
        assert!(rejection(text, &document).unwrap().contains("only a proof of `possible`"), "{field}");
    }
}
