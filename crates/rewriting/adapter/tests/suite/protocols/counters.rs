//! Proofs by counter equations: the guesses, the certificates and their forgeries, and the validation of the reduction.

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_driver::{Request, select};
use paramcheck_interface::{Certified, Options};
use paramcheck_rewriting_protocol::lower;
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_test_support::random::protocol::{Fragment, protocol};
use paramcheck_rewriting_translation::counters::{Claim, Reduction};
use paramcheck_rewriting_translation::validation::{NotValidated, Validator};
use paramcheck_test_support::scale::{assert_enough, seeds};
use serde_json::{Value, json};

use super::{check_watched, count_states, load, source};

const MODEL: &str = "var n: 0..#T = 0; var closed: bool = false;
    component T { var holds: bool = false; } system many T;
    action take(t: T) when !t.holds & !closed { t.holds := true; n += 1; }
    action give(t: T) when t.holds { t.holds := false; n -= 1; }
    action close() when n == 0 { closed := true; }
    invariant safe = forall t in T: t.holds => !closed;
    fair weak give; live drains = closed ~> n == 0;";

const EQUATION: &str = "n == count(j in T: j.holds)";

/// Changes of [`MODEL`] that each violate one obligation, most of them only in large instances.
const FAULTS: [[&str; 2]; 6] = [
    ["n += 1;", "if n < 100 { n += 1; }"],
    ["0..#T", "0..255"],
    ["0..#T = 0", "0..#T = 1"],
    ["holds: bool = false; }", "holds: bool = any; } init n == 0 & (#T > 100 | forall t in T: !t.holds);"],
    ["n -= 1;", "let old = n; if old > 100 { n := old + 1; } n := old - 1;"],
    ["closed := true;", "closed := true; if #T > 100 { n := 1; }"],
];

fn certificate(text: &str, property: &str) -> Value {
    let mut model = load(&source(text));
    let properties = select(&mut *model, &[Request { text: property.to_owned(), kind: None }]).properties;
    let options = Options { skip: Some("search"), ..Options::default() };
    let results = check_watched(&*model, &properties, &options, &Budget::unlimited()).unwrap();
    let result = results.iter().find(|result| result.property.name == property).unwrap();
    serde_json::from_str(&model.family().unwrap().certificate(result).unwrap()).unwrap()
}

fn rejection(text: &str, certificate: &Value) -> Option<String> {
    let model = load(&source(text));
    match model.family().unwrap().certify(&source(&certificate.to_string()), &Budget::unlimited()).unwrap() {
        Certified::Accepted(_) => None,
        Certified::Rejected(reason) => Some(reason),
    }
}

#[test]
fn a_certificate_needs_its_equation_and_every_obligation() {
    for property in ["safe", "drains"] {
        let genuine = certificate(MODEL, property);
        assert_eq!(rejection(MODEL, &genuine), None);
        assert_eq!(genuine["proof"]["equations"], json!([EQUATION]));

        let assert_rejects = |key: &str, value: Value| {
            let mut forged = genuine.clone();
            forged["proof"][key] = value;
            assert!(rejection(MODEL, &forged).is_some(), "{key}: {}", forged["proof"][key]);
        };
        for equations in [&[][..], &["n == count(j in T: false)"], &["n == ("], &["true"], &[EQUATION; 2]] {
            assert_rejects("equations", json!(equations));
        }

        let obligations = genuine["proof"]["obligations"].as_array().unwrap();
        assert_eq!(obligations.len(), 5);
        for position in 0..obligations.len() {
            assert_rejects("obligations", json!(obligations[..position]));
            let mut replaced = obligations.clone();
            replaced[position] = json!({ "kind": "types" });
            assert_rejects("obligations", json!(replaced));
        }
    }
}

#[test]
fn a_certificate_does_not_carry_over_to_a_counter_that_saturates_or_overflows() {
    let genuine = certificate(MODEL, "fault");
    for [old, new] in FAULTS {
        let mut forged = genuine.clone();
        if new.contains("any") {
            forged["initial"] = json!({ "instance": "System.1(Part0.1)", "values": ["T#1.holds = false"] });
        }
        let reason = rejection(&MODEL.replace(old, new), &forged).expect(new);
        assert!(reason.starts_with("fault: "), "{new}: {reason}");
    }
}

#[test]
fn the_reduction_declines_what_it_cannot_follow() {
    let port = "component U { states s; init s; var m: 0..3 = 0; s -p-> s when m == 0; }";
    for (items, equation, reason) in [
        ("action f(t: T) { t.holds := any; }", None, "depends on `any`"),
        ("var m[nat]: nat = 0;", Some("forall k in nat: m[k] == count(j in T: false)"), "not an equation"),
        ("var m: 0..3 = any;", Some("m == count(j in T: j.holds)"), "several initial values"),
        ("var m: 0..3 = 0;", Some("m == count(j in T: n > 0)"), "reads a counter"),
        ("var m: 0..3 = 0;", Some("m == count(j in T: deadlock)"), "not an equation"),
        ("var m[T, T]: 0..3 = 0;", Some("forall t in T: m[t, t] == count(j in T: true)"), "not an equation"),
        ("var m[0..2]: 0..3 = 0;", Some("forall k in 0..1: m[k] == count(j in T: true)"), "not an equation"),
        ("param K; assume K <= #T;", Some("K == count(j in T: j.holds)"), "not an equation"),
        (port, Some("forall u in U: u.m == count(j in T: false)"), "with a port"),
    ] {
        let protocol = lower::load(&format!("{MODEL} {items}")).protocol.expect(items);
        let equations = [EQUATION].into_iter().chain(equation).map(str::to_owned).collect_vec();
        let declined = Reduction::new(&protocol, &equations).expect_err(items).to_string();
        assert!(declined.contains(reason), "{items}: {declined}");
    }
}

#[test]
fn an_instance_bounds_a_counter_by_its_size() {
    let text =
        "param K; assume K <= #T; var n: 0..#T = K; component T { } system many T; action up() { n += 1; }";
    assert_eq!(count_states(&*load(&source(text)), 3), 4 + 3 + 2 + 1);
}

/// Validates the reduction of a model by one equation, without the obligations of the `omitted` kind.
fn validate(text: &str, equation: &str, omitted: Option<Claim>) -> Result<(), NotValidated> {
    let protocol = lower::load(text).protocol.unwrap();
    let mut reduction = Reduction::new(&protocol, &[equation.to_owned()]).unwrap();
    reduction.obligations.retain(|obligation| Some(obligation.claim) != omitted);

    let goals = protocol.properties.iter().map(|own| Goal::Safety(Violation::Condition(own.error.clone())));
    let budget = Budget::unlimited();
    let mut validator = Validator::new(20, &budget);
    validator.reduction(&protocol, &reduction, &goals.collect_vec())?;
    assert!(validator.coverage.translations.contains("the model without counters"));
    Ok(())
}

#[test]
fn validation_notices_each_kind_of_missing_obligation() {
    for (old, new, claim) in [
        ("0..#T = 0", "0..#T = 1", Claim::Start),
        ("n += 1;", "n := 1;", Claim::Preserved),
        ("0..#T", "0..1", Claim::InRange),
    ] {
        let text = MODEL.replace(old, new);
        validate(&text, EQUATION, None).unwrap();
        assert!(
            matches!(validate(&text, EQUATION, Some(claim)), Err(NotValidated::Mismatch(_))),
            "{claim:?}"
        );
    }
}

#[test]
fn the_theory_of_a_count_that_depends_on_a_threshold_is_valid() {
    validate(&MODEL.replace("t.holds := true;", "t.holds := 2 * n < #T;"), EQUATION, None).unwrap();
}

#[test]
fn the_theory_of_a_sum_over_several_types_is_valid() {
    let text = MODEL.replace("system many T;", "component U { var on: bool = any; } system many T, many U;");
    for test in ["== 0", "== 2", "<= 1"] {
        let sum = format!("when 2 * count(u in U: u.on) + n {test}");
        validate(&text.replace("when n == 0", &sum), EQUATION, None).unwrap();
    }
}

#[test]
fn the_reduction_keeps_a_counter_without_an_equation() {
    for statement in ["m := n;", "m := max(m, n + 1);", "m += 1;", "m -= 1;", "if m == n { m := m; }"] {
        let text = MODEL.replace("n += 1;", &format!("{statement} n += 1;"));
        let validated = validate(&format!("var m: 0..#T = 0; {text}"), EQUATION, None);
        validated.unwrap_or_else(|failure| panic!("{statement}: {failure}"));
    }
}

#[test]
fn the_reduction_decodes_each_use_of_a_natural_number() {
    let tests = ["n == 0", "n != 2", "n < 3", "n - 1 >= 1", "n + 2 > 1", "n <= 20", "n < K", "2 * n > #T"];
    let updates = [
        "n -= 2;",
        "n += 2;",
        "n := 0;",
        "n := 2;",
        "n := 2 * n;",
        "n := max(n - 1, 0);",
        "n := #T - n;",
        "",
    ];
    for (test, update) in tests.into_iter().zip_eq(updates) {
        let model = MODEL.replace("0..#T", "nat");
        let text = format!("{model} param K; assume K <= #T; action other() when {test} {{ {update} }}");
        validate(&text, EQUATION, None).unwrap_or_else(|failure| panic!("{test}: {failure}"));
    }
}

#[test]
fn a_natural_number_that_meets_another_is_not_replaced() {
    for statement in ["m := n;", "closed := m < n;", "closed := seen[n];"] {
        let model = MODEL.replace("0..#T", "nat");
        let text =
            format!("{model} var m: nat = 0; var seen[nat]: bool = false; action other() {{ {statement} }}");
        let protocol = lower::load(&text).protocol.expect(statement);
        assert!(Reduction::new(&protocol, &[EQUATION.to_owned()]).is_err(), "{statement}");
    }
}

#[test]
fn random_reductions_agree_with_the_reference_semantics() {
    let mut validated = 0;
    for seed in seeds(12, 30) {
        let (text, _) = protocol(seed, Fragment::Progress);
        let equation = if text.contains("var pins") {
            "forall p in P: p.pins == count(t in T: t.page == p)"
        } else if text.contains("def used") {
            "used == #b"
        } else {
            continue;
        };
        validate(&text, equation, None).unwrap_or_else(|failure| panic!("seed {seed}: {failure}\n{text}"));
        validated += 1;
    }
    assert_enough!(validated >= 3, "{validated}");
}
