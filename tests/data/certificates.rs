//! `paramcheck certify` and `paramcheck-certify` accept the same certificates, and both require the premises of a proof.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::{Command, Stdio};

use paramcheck_test_support::corpus;
use serde_json::{Value, json};

use super::harness::{Test, functions};
use super::programs::CERTIFY;
use crate::common::program::{Run, file, finish, folder, run};

const CASES: &str = "tests/cases/rewriting/premises";

/// A counter that its guard keeps in range, and an `init` with too many combinations to enumerate.
const GUARDED: &str = "var n: 0..3 = 0; var a, b: 0..999999 = any; init a + b == 1234567 & a - b == 1;
    component P { } system many P; action up() when n < 2 { n += 1; } invariant low = n <= 2;";

pub(crate) fn tests() -> Vec<Test> {
    let mut tests = functions![
        a_certificate_includes_both_premises,
        both_checkers_state_the_assumptions,
        a_certificate_has_the_value_of_a_large_parameter,
        a_certificate_cannot_define_a_built_in_property,
        both_checkers_accept_every_kind_of_certificate,
        a_liveness_proof_on_the_control_expansion_is_checked_against_that_expansion
    ];
    tests.push(Test::ignored("slow_examples", both_checkers_accept_the_certificates_of_the_examples));
    tests
}

/// Runs `paramcheck-certify`.
pub(super) fn standalone(words: &[&str]) -> Run {
    let mut command = Command::new(&*CERTIFY);
    command.args(words).stdout(Stdio::piped()).stderr(Stdio::piped());
    finish(command)
}

/// Runs both checkers, which must agree. Returns the run of `paramcheck certify`, and then that of the other.
fn certify(model: &str, certificate: &str) -> [Run; 2] {
    let runs = [run(&["certify", model, certificate]), standalone(&[model, certificate])];
    assert_eq!(runs[0].code, runs[1].code, "{runs:?}");
    runs
}

pub(super) fn read_json(path: impl AsRef<Path>) -> Value {
    serde_json::from_str(&std::fs::read_to_string(path).unwrap()).unwrap()
}

fn a_certificate_includes_both_premises() {
    let folder = folder("premises");
    let model = file(&folder, "model.rws", GUARDED);
    let path = file(&folder, "proof.json", "");
    assert_eq!(run(&[&model, "-p", "low", "--certificate", &path]).code, 0);
    assert_eq!(certify(&model, &path)[0].code, 0);
    let genuine = read_json(&path);
    assert_eq!(genuine["initial"]["values"], json!(["a = 617284", "b = 617283"]));

    for (pointer, value) in [
        ("/format", json!("other")),
        ("/version", json!(2)),
        ("/property", json!("undefined")),
        ("/property", json!("deadlock")),
        ("/proof", Value::Null),
        ("/proof", json!({"kind": "types"})),
        ("/fault", json!({"kind": "types"})),
        ("/fault", genuine["proof"].clone()),
        ("/initial", Value::Null),
        ("/initial/instance", json!("Other.1")),
        ("/initial/values", json!(["a = 617284"])),
        ("/initial/values/0", json!("a = 0")),
    ] {
        let is_by_types = value["kind"] == "types";
        let mut forged = genuine.clone();
        *forged.pointer_mut(pointer).unwrap() = value;
        let forged = file(&folder, "forged.json", forged.to_string());
        assert_eq!(standalone(&[&model, &forged]).code, 1, "{pointer}");

        // The model has both premises, so `paramcheck certify` can find the evidence for them again.
        let checked = run(&["certify", &model, &forged]);
        if pointer.starts_with("/initial") || pointer == "/fault" && is_by_types {
            assert!(
                checked.code == 0 && checked.errors.contains("needed a repair"),
                "{pointer}: {checked:?}"
            );
        } else {
            assert_eq!(checked.code, 1, "{pointer}");
        }
    }

    // The proof of the property itself is still valid for these models.
    for edited in [GUARDED.replace("{ n +=", "{ assert n == 0; n +="), GUARDED.replace("b == 1;", "b == 2;")]
    {
        assert_eq!(certify(&file(&folder, "edited.rws", edited), &path)[0].code, 1);
    }
}

fn both_checkers_state_the_assumptions() {
    let path = file(&folder("stated-assumptions"), "proof.json", "");
    for (name, property, assumption) in
        [("assumption", "few", "with #Proc <= 3"), ("leader-and-deputy", "led", "without an initial state")]
    {
        let model = format!("{CASES}/{name}.rws");
        assert_eq!(run(&[&model, "-p", property, "--certificate", &path]).code, 0);
        for run in certify(&model, &path) {
            assert!(run.code == 0 && run.output.contains(assumption), "{run:?}");
        }
    }
}

fn a_certificate_has_the_value_of_a_large_parameter() {
    let folder = folder("large-parameter");
    let path = file(&folder, "proof.json", "");
    for assumption in ["T <= 20000", "T == 20000 * #W", "T >= 30000 & T <= 3600000"] {
        let text = format!(
            "component W {{ states a; init a; a -> a; }} system many W; param T; assume {assumption};
             var x: bool = any; init x; action keep() {{ x := x | x; }} invariant it = x;"
        );
        let model = file(&folder, "model.rws", text);
        assert_eq!(run(&[&model, "-p", "it", "--certificate", &path]).code, 0, "{assumption}");
        assert_eq!(certify(&model, &path)[0].code, 0, "{assumption}");
    }
}

fn a_certificate_cannot_define_a_built_in_property() {
    let forged = json!({
        "format": "paramcheck-certificate", "version": 7, "property": "deadlock", "fault": {"kind": "types"},
        "proof": {"kind": "clauses", "error": "deadlock", "witnesses": [], "clauses": [], "start": []},
    });
    let path = file(&folder("built-in"), "forged.json", forged.to_string());
    assert_eq!(certify(&format!("{CASES}/hidden-deadlock.rws"), &path)[0].code, 2);
    let rejected = run(&["certify", &format!("{CASES}/clock.cub"), &path]);
    assert_eq!(rejected.code, 1);
    assert!(rejected.output.contains("which the model does not define"), "{rejected:?}");
}

/// Has both checkers accept the certificate of each property that is proved. Returns the kind of each proof.
fn accepted_kinds(model: &str, folder: &Path) -> Vec<String> {
    let listed: Value = serde_json::from_str(&run(&[model, "--list", "--json"]).output).unwrap();
    let path = file(folder, "proof.json", "");
    let mut kinds = Vec::new();
    for property in listed["files"][0]["properties"].as_array().into_iter().flatten() {
        let name = property["property"].as_str().unwrap();
        if run(&[model, "-p", name, "--max-states", "3000", "--certificate", &path]).code == 0 {
            let [accepted, _] = certify(model, &path);
            assert_eq!(accepted.code, 0, "{model} {name}: {accepted:?}");
            let certificate = read_json(&path);
            kinds.push(
                certificate.get("proof").unwrap_or(&certificate["fault"])["kind"]
                    .as_str()
                    .unwrap()
                    .to_owned(),
            );
        }
    }
    kinds
}

fn both_checkers_accept_every_kind_of_certificate() {
    let folder = folder("kinds-of-certificates");
    let ranked = "component P { var to: P? = none; } system many P; action go(p: P) { p.to := p; }
        fair weak go; live served = forall p, q in P: true ~> p.to == p & q.to == q;";
    let models = ["examples/ring.rs", "examples/variables/fencing.rws", &file(&folder, "ranked.rws", ranked)];
    let kinds: BTreeSet<_> = models.iter().flat_map(|model| accepted_kinds(model, &folder)).collect();
    itertools::assert_equal(kinds, ["cases", "clauses", "liveness", "ranking", "sets", "types"]);
}

fn both_checkers_accept_the_certificates_of_the_examples() {
    let folder = folder("certificates-of-examples");
    let mut count = 0;
    for parent in corpus::folders("examples") {
        for model in corpus::models(&parent).iter().filter(|name| name.ends_with(".rws")) {
            count += accepted_kinds(&format!("{parent}/{model}"), &folder).len();
        }
    }
    assert!(count > 100, "{count}");
}

fn a_liveness_proof_on_the_control_expansion_is_checked_against_that_expansion() {
    let text =
        "component P { states a, b; init a; var n: 0..3 = any; a -> b when n < 2; a -> b when n >= 2; }
        system many P; fair weak *; live stops = terminates;";
    let folder = folder("premises-control");
    let model = file(&folder, "model.rws", text);
    let path = file(&folder, "proof.json", "");
    assert_eq!(
        run(&[&model, "-p", "stops", "--skip", "recurrent-sets/cone,ranking", "--certificate", &path]).code,
        0
    );
    assert_eq!(certify(&model, &path)[0].code, 0);

    let endless = file(&folder, "endless.rws", text.replace("b when n >= 2", "a when n >= 2"));
    assert_eq!(certify(&endless, &path)[0].code, 1);

    assert_eq!(read_json(&path)["proof"]["coarse"], true);

    // This loop ends only because of `n`, which the control expansion forgets.
    let model = file(&folder, "counting.rws", text.replace("b when n < 2;", "a when n < 2 { n += 1; }"));
    assert_eq!(run(&[&model, "-p", "stops", "--skip", "ranking", "--certificate", &path]).code, 0);
    let mut forged = read_json(&path);
    assert_eq!(forged["proof"]["kind"], "liveness");
    forged["proof"] = json!({ "kind": "expansion", "coarse": true, "proof": forged["proof"] });
    assert_eq!(certify(&model, &file(&folder, "forged.json", forged.to_string()))[0].code, 1);
}
