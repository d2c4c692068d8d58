//! Forged proofs that add definitions, liveness lemmas or an induction to the model.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::check::ranking::Obligations;
use paramcheck_rewriting_certificate::data::document::{FORMAT, VERSION};
use paramcheck_rewriting_certificate::{Subject, certify};
use paramcheck_rewriting_protocol::property::{Definitions, Goal};
use paramcheck_rewriting_rules::live::Strength;
use paramcheck_rewriting_syntax::parse;
use serde_json::{Value, from_value, json};

use crate::{assert_rejected, certificate, protocol};

/// `raise` is the fair action 0, and the first lemma has the number 2. Only `often`, `once`, `either` and `safe` hold.
const MODEL: &str = "var up, done: bool = false; component P { states s, t; init s; var a: bool = false; } system many P;
    action raise() { up := true; } action lower() { up := false; } fair weak raise;
    live often = true ~> up; live once = eventually !up; live either = true ~> (up | done); live never = true ~> done;
    live each = forall p in P: true ~> p.a; live ends = terminates; live may = possible some t;
    live by_value = forall b in bool: true ~> up == b; invariant safe = up | !up;";

fn with_subject<T>(text: &str, fairness: Option<Strength>, run: impl FnOnce(Subject<'_>) -> T) -> T {
    let protocol = &protocol(text);
    let declared = Definitions { protocol }.declared(&parse(text).model);
    let properties: Vec<_> = declared.iter().map(|own| (own.name.as_str(), &own.goal)).collect();
    run(Subject { protocol, properties: &properties, fairness, source: None })
}

/// Returns the proof that one fair action or lemma is helpful on a set, with obligations that need no invariant.
fn argue(text: &str, property: &str, extension: &Value, action: usize, set: &Value) -> Result<Value, String> {
    let by = if action == 0 { "weak" } else { "strong" };
    let claim = json!({ "disabled": { "action": action, "set": set, "by": by } });
    let argument = json!({ "lemmas": [{ "claim": claim, "premises": [] }], "helpful": [0] });

    let obligations = with_subject(text, None, |subject| {
        let Some((_, Goal::Temporal(temporal))) =
            subject.properties.iter().find(|(name, _)| *name == property)
        else {
            panic!("{property}")
        };
        let monitors =
            subject.monitors(property, temporal.goal().unwrap(), &from_value(extension.clone()).unwrap())?;
        Obligations::new(
            &monitors[0],
            &subject.granted(),
            &from_value(argument.clone()).unwrap(),
            &Budget::unlimited(),
        )
    });

    let fields = if *set == everything() {
        json!({ "induction": { "lemmas": [], "error": [[]] } })
    } else {
        json!({})
    };
    let mut proofs = Vec::new();
    for obligation in obligations.map_err(|reason| reason.to_string())?.all {
        proofs.push(if obligation.lemma.is_none() { certificate(&fields) } else { certificate(&json!({})) });
    }
    let proof = json!({ "kind": "ranking", "rankings": [{ "argument": argument, "proofs": proofs }] });
    Ok(json!({ "kind": "extended", "extension": extension, "proof": proof }))
}

fn everything() -> Value {
    json!({ "names": [], "condition": "true" })
}

pub(crate) fn check(
    text: &str,
    property: &str,
    proof: &Value,
    fairness: Option<Strength>,
) -> Result<(), String> {
    let document = json!({ "format": FORMAT, "version": VERSION, "property": property, "fault": { "kind": "types" }, "proof": proof });
    check_document(text, &document, fairness)
}

pub(crate) fn check_document(text: &str, document: &Value, fairness: Option<Strength>) -> Result<(), String> {
    let claim =
        with_subject(text, fairness, |subject| certify(subject, &document.to_string(), &Budget::unlimited()));
    claim.map(drop).map_err(|reason| reason.to_string())
}

/// Returns a proof of `property` from `lemma`. The proof that it includes is that of `often`.
fn by_lemma(property: &str, lemma: &str) -> Result<Value, String> {
    let often = argue(MODEL, "often", &json!({}), 0, &everything())?;
    argue(MODEL, property, &json!({ "lemmas": [{ "property": lemma, "proof": often }] }), 2, &everything())
}

#[test]
fn a_lemma_needs_a_proof_of_its_own_formula_under_the_granted_fairness() {
    let mut proof = by_lemma("either", "often").unwrap();
    check(MODEL, "either", &proof, None).unwrap();

    assert_rejected(check(MODEL, "either", &proof, Some(Strength::Progress)), "more fairness");
    assert_rejected(check(MODEL, "never", &by_lemma("never", "never").unwrap(), None), "number of proofs");
    assert_rejected(by_lemma("either", "absent").map(drop), "absent");

    proof["extension"]["lemmas"][0] = json!({ "property": "often" });
    assert_rejected(check(MODEL, "either", &proof, None), "missing field `proof`");
}

#[test]
fn the_set_of_a_lemma_must_not_lose_members() {
    assert_rejected(check(MODEL, "never", &by_lemma("never", "often").unwrap(), None), "lemma 0 for `raise`");
}

#[test]
fn only_a_response_about_components_is_a_lemma() {
    for lemma in ["once", "ends", "may"] {
        assert_rejected(by_lemma("never", lemma).map(drop), "neither `~>` nor");
    }
    assert_rejected(by_lemma("never", "by_value").map(drop), "other than components");
    assert_rejected(by_lemma("never", "safe").map(drop), "different kind");
}

#[test]
fn only_a_property_of_fair_runs_has_liveness_lemmas() {
    assert_rejected(by_lemma("may", "often").map(drop), "not about fair runs");
    assert_rejected(check(MODEL, "safe", &by_lemma("either", "often").unwrap(), None), "different kind");
}

#[test]
fn an_induction_has_one_direction_and_excludes_the_subject() {
    let itself = json!({ "names": ["x in P", "y in P"], "condition": "y == x" });
    for side in ["left", "right"] {
        let mut proof = argue(MODEL, "each", &json!({ "induction": side }), 2, &itself).unwrap();
        assert_rejected(check(MODEL, "each", &proof, None), "a helpful action is enabled");

        proof["extension"]["induction"] = json!("both");
        assert_rejected(check(MODEL, "each", &proof, None), "unknown variant");
    }

    // The other direction cannot come from a lemma either.
    let right = argue(MODEL, "each", &json!({ "induction": "right" }), 2, &itself).unwrap();
    let both = json!({ "lemmas": [{ "property": "each", "proof": right }], "induction": "left" });
    let proof = argue(MODEL, "each", &both, 2, &itself).unwrap();
    assert_rejected(check(MODEL, "each", &proof, None), "a helpful action is enabled");
}

#[test]
fn an_induction_needs_subjects_of_one_type() {
    let two = MODEL.replace(
        "system many P;",
        "component Q { states s, t; init s; } system many P, many Q; live all = P.s, Q.s ~> P.t, Q.t;",
    );
    for property in ["never", "all"] {
        let proof = argue(&two, property, &json!({ "induction": "left" }), 2, &everything());
        assert_rejected(proof.map(drop), "components of one type");
    }
}

#[test]
fn an_added_definition_hides_no_name_and_adds_nothing_else() {
    let attempt = |text: &str, definition: &str| {
        let proof = argue(text, "often", &json!({ "definitions": [definition] }), 0, &everything())?;
        check(text, "often", &proof, None)
    };
    attempt(MODEL, "def order = longer(up, done);").unwrap();

    for name in ["up", "a", "s", "P", "safe", "true", "longer"] {
        assert_rejected(attempt(MODEL, &format!("def {name} = longer(up, done);")), "already in use");
    }
    for text in ["init false;", "def order = up; init false;", "up"] {
        assert_rejected(attempt(MODEL, text), "not a definition");
    }
    assert_rejected(
        attempt(&MODEL.replace("up := false", "up := any"), "def order = longer(up, done);"),
        "`any`",
    );
}

/// A step with a fault does not fire, so a fault in the update of a history variable would remove runs.
#[test]
fn a_definition_that_reads_an_eliminated_counter_disables_no_step() {
    let text = "component P { } system many P; type R = {low, high: 1..2};
        var v: 1..2 = 1; var r: R = {low: 1, high: 1}; var a[1..2], bad: bool = false;
        action spoil() { bad := true; } invariant safe = !bad;";
    let clauses = |name: &str, induction: Value| {
        let mut proof = json!(certificate(&json!({ "error": name, "induction": induction })));
        proof["kind"] = json!("clauses");
        proof
    };
    let start = clauses("the equations hold initially", json!({ "lemmas": [], "error": [] }));
    let lemma = json!({ "formula": { "test": ["bad()", "false"] }, "start": [], "steps": [] });
    let safe = clauses("safe", json!({ "lemmas": [lemma], "error": [[{ "lemma": 0 }]] }));

    for (counter, index) in [("v", "3 - v"), ("v", "if bad then v else 1"), ("r.high", "3 - r.high")] {
        let extension = json!({ "definitions": [format!("def order = longer(bad & a[{index}], false);")] });
        let proof = json!({
            "kind": "counters",
            "equations": [format!("{counter} == 1 + count(p in P: false)")],
            "obligations": [start],
            "proof": { "kind": "extended", "extension": extension, "proof": safe },
        });
        assert!(check(text, "safe", &proof, None).is_err(), "the forgery with `{index}` is accepted");
    }
}

#[test]
fn unbounded_types_allow_liveness_lemmas_and_unrelated_history() {
    let proof = by_lemma("either", "often").unwrap();
    for (variable, test) in [("var n: nat = 0;", "n > 0"), ("var n: seq of bool = [];", "#n > 0")] {
        let text = format!("{MODEL} {variable}");
        let history = json!({ "definitions": ["def order = longer(up, done);"] });
        let extended = |property| argue(&text, property, &history, 0, &everything()).unwrap();
        check(&text, "often", &extended("often"), None).unwrap();
        assert_rejected(check(&text, "never", &extended("never"), None), "lemma 0");

        let related = json!({ "definitions": [format!("def order = longer(up, {test});")] });
        assert_rejected(argue(&text, "often", &related, 0, &everything()).map(drop), "unbounded type");

        check(&text, "either", &proof, None).unwrap();
        assert_rejected(check(&text, "never", &by_lemma("never", "often").unwrap(), None), "lemma 0");
    }
}
