//! A certificate outlives its refutations: `paramcheck certify` recomputes them from its invariants.

use std::path::Path;

use itertools::Itertools;
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::Tier;
use serde_json::{Value, json};

use super::certificates::{read_json, standalone};
use super::harness::{Test, functions};
use super::stored;
use crate::common::program::{arguments, file, folder, run};

/// `agree` needs `recorded`, and the two alternate quantifiers, so their proof has refutations.
const VOTES: &str = "const BUG = 0;
    component P { var chosen: P? = none; var offered: bool = false; } system many P;
    var winner: P? = none;
    action offer(p: P) { p.offered := true; }
    action elect(p: P) when p.offered & (winner == none | BUG == 1) { winner := p; }
    action learn(p: P) when winner != none { p.chosen := winner; }
    invariant recorded = forall p in P: p.chosen == none | exists q in P: q.offered & q == winner & p.chosen == q;
    invariant offered = winner == none | exists q in P: q.offered & q == winner;
    invariant agree = forall p, q in P: p.chosen == none | q.chosen == none | p.chosen == q.chosen;";

pub(crate) fn tests() -> Vec<Test> {
    let mut tests = functions![
        a_proof_survives_an_edit_that_keeps_its_invariants,
        a_broken_invariant_is_named_with_its_step,
        a_broken_invariant_is_named_whichever_engine_has_proved_it,
        a_repair_invents_no_invariant
    ];
    for version in stored::versions() {
        for line in stored::commands(&version).into_iter().filter(|line| line.starts_with("certify")) {
            let name = format!("{}: {line}", version.file_name().unwrap().display());
            let version = version.clone();
            tests.push(Test::new(name, Tier::Thorough, move || repair_stored(&version, &line)));
        }
    }
    tests.push(Test::ignored("slow_examples", the_certificates_of_the_examples_are_repaired));
    tests
}

/// Empties each refutation in a certificate.
fn delete_refutations(value: &mut Value) {
    if let Some(induction) = value.get_mut("induction").filter(|induction| induction.is_object()) {
        induction["error"] = json!([]);
        for lemma in induction["lemmas"].as_array_mut().unwrap() {
            for key in ["start", "steps", "derivation"] {
                if let Some(refutation) = lemma.get_mut(key) {
                    *refutation = json!([]);
                }
            }
        }
    }
    match value {
        Value::Array(elements) => elements.iter_mut().for_each(delete_refutations),
        Value::Object(fields) => fields.values_mut().for_each(delete_refutations),
        _ => {}
    }
}

/// Asserts that `certificate` is repaired once its refutations are deleted, and that the result needs no further repair.
fn assert_repaired(model: &[&str], mut certificate: Value, folder: &Path) {
    delete_refutations(&mut certificate);
    let path = file(folder, "deleted.json", certificate.to_string());

    let updated = run(&[&["certify", "--update"], model, &[&path]].concat());
    assert_eq!(updated.code, 0, "{model:?} {}: {updated:?}", certificate["property"]);
    let again = run(&[&["certify"], model, &[&path]].concat());
    assert_eq!((again.code, again.errors.contains("repair")), (0, false), "{model:?}: {again:?}");
}

fn repair_stored(version: &Path, line: &str) {
    let words = arguments(line).collect_vec();
    let [_, model, values @ .., certificate] = &words[..] else { panic!("{line}") };
    let model = version.join(model).display().to_string();
    let folder = folder(&format!("repair-{certificate}"));
    assert_repaired(&[&[model.as_str()], values].concat(), read_json(version.join(certificate)), &folder);
}

fn the_certificates_of_the_examples_are_repaired() {
    let folder = folder("repair-examples");
    let path = file(&folder, "proof.json", "");
    let mut count = 0;
    for parent in corpus::folders("examples") {
        for name in corpus::models(&parent).iter().filter(|name| name.ends_with(".rws")) {
            let model = format!("{parent}/{name}");
            let listed: Value = serde_json::from_str(&run(&[&model, "--list", "--json"]).output).unwrap();
            for property in listed["files"][0]["properties"].as_array().into_iter().flatten() {
                let name = property["property"].as_str().unwrap();
                if run(&[&model, "-p", name, "--max-states", "3000", "--certificate", &path]).code == 0 {
                    assert_repaired(&[&model], read_json(&path), &folder);
                    count += 1;
                }
            }
        }
    }
    assert!(count > 100, "{count}");
}

/// Writes the certificate of `agree` into `folder`, and returns its path.
fn certificate_of_votes(folder: &Path) -> String {
    let model = file(folder, "votes.rws", VOTES);
    let path = file(folder, "proof.json", "");
    assert_eq!(run(&[&model, "-p", "agree", "--certificate", &path]).code, 0);
    assert!(read_json(&path)["proof"]["induction"].is_object());
    path
}

fn a_proof_survives_an_edit_that_keeps_its_invariants() {
    let folder = folder("repair-edit");
    let path = certificate_of_votes(&folder);
    let written = read_json(&path);
    let copy =
        "action copy(p: P, q: P) when forall r in P: r.offered { p.chosen := q.chosen; } action offer(";
    let edited = file(&folder, "edited.rws", VOTES.replace("action offer(", copy));

    let refused = standalone(&[&edited, &path]).output_of(1);
    assert!(refused.contains("`paramcheck certify --update"), "{refused}");
    assert_eq!(run(&["certify", &edited, &path]).code, 0);
    assert_eq!(read_json(&path), written);

    assert_eq!(run(&["certify", &edited, &path, "--update"]).code, 0);
    assert_eq!(standalone(&[&edited, &path]).code, 0);
}

fn a_broken_invariant_is_named_with_its_step() {
    let folder = folder("repair-bug");
    let path = certificate_of_votes(&folder);
    let written = read_json(&path);
    let model = file(&folder, "votes.rws", VOTES);

    let rejected = run(&["certify", &model, "BUG=1", &path, "--update"]);
    assert_eq!(rejected.code, 1);
    assert_eq!(rejected.output, "rejected: `elect` may violate the invariant `recorded`\n");
    assert_eq!(read_json(&path), written);
}

fn a_broken_invariant_is_named_whichever_engine_has_proved_it() {
    let folder = folder("repair-engines");
    let text = "const BUG = 0;
        component Client { var holds: bool = false; } system many Client;
        var free: bool = true;
        action grant(c: Client) when free | BUG == 1 { c.holds := true; free := false; }
        action release(c: Client) when c.holds { c.holds := false; free := true; }
        invariant exclusive = forall a, b in Client: a.holds & b.holds => a == b;
        lemma taken = forall c in Client: c.holds => !free;";
    let model = file(&folder, "permit.rws", text);
    let path = file(&folder, "proof.json", "");
    for engine in ["direct", "induction"] {
        assert_eq!(run(&[&model, "-p", "exclusive", "--engine", engine, "--certificate", &path]).code, 0);
        let rejected = run(&["certify", &model, "BUG=1", &path]);
        assert_eq!(rejected.code, 1, "{engine}: {rejected:?}");
        assert!(rejected.output.starts_with("rejected: `grant` may violate the invariant"), "{rejected:?}");
    }
}

fn a_repair_invents_no_invariant() {
    let folder = folder("repair-empty");
    let mut certificate = read_json(certificate_of_votes(&folder));
    certificate["proof"]["induction"]["lemmas"] = json!([]);

    let model = file(&folder, "votes.rws", VOTES);
    let rejected = run(&["certify", &model, &file(&folder, "empty.json", certificate.to_string())]);
    assert_eq!(rejected.code, 1);
    assert_eq!(rejected.output, "rejected: its invariants do not suffice for \"agree\"\n");
}
