//! Huge or unusual requests get a response or a rejection.

use paramcheck::page::ModelText;
use paramcheck_test_support::scale;
use serde_json::json;

use super::calls::{OF_EACH, call, evidence, example, list};

#[test]
fn thousands_of_mistakes_give_some_diagnostics() {
    let text = "( é ; \0 {\n".repeat(scale::count(5_000, 100_000) as usize);
    for name in OF_EACH {
        let about = call("model", json!({ "model": ModelText::new(name, text.as_str()) })).unwrap();
        assert!(about["title"].is_null() && (1..=200).contains(&list(&about["diagnostics"]).len()), "{name}");
    }
}

#[test]
fn huge_instances_are_rejected() {
    let model = example("ring.rs");
    let deep = format!("Ring.1({}Chain.1{})", "Chain.2(".repeat(50_000), ")".repeat(50_000));
    for instance in [json!({ "size": usize::MAX }), json!({ "tree": deep }), json!({ "tree": "<é" })] {
        assert!(call("draw", json!({ "model": model, "instance": instance })).is_err());
        assert!(
            call("explain", json!({ "model": model, "property": "deadlock", "instance": instance })).is_err()
        );
    }
    assert!(call("crosscheck", json!({ "model": model, "max_size": usize::MAX })).is_err());
}

#[test]
fn a_system_whose_smallest_instance_is_huge_says_why_it_is_not_drawn() {
    let rules: String = (0..12).map(|at| format!("P{at}() <- <> (P{0}(), P{0}());", at + 1)).collect();
    let text =
        format!("component A {{ states a; init a; a -go-> a; }} {rules} P12() <- new x . <go(x)> (A(x));");
    let about = call("model", json!({ "model": ModelText::new("a.rs", text) })).unwrap();
    assert!(
        ["svg", "missing"].iter().all(|key| list(&about["pictures"]).iter().any(|it| it[key].is_string())),
        "{about}"
    );
}

#[test]
fn the_name_of_a_model_is_only_a_name() {
    for name in ["", "..", "/etc/passwd", "\0é\n<script>"] {
        let shown = evidence(&ModelText::new(name, example("ring.rs").text), "two_tokens");
        assert!(shown["certificate"].is_string() && !shown.to_string().contains("<script"));
    }
}
