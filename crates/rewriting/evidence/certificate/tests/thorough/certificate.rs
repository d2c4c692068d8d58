//! The certificate checker accepts handwritten proofs, and rejects corrupted ones, forged ones and those of
//! other models.

use std::fs;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_certificate::check;
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::check::rejection::Fault;
use paramcheck_rewriting_certificate::data::document::{AnyProof, Document};
use paramcheck_rewriting_certificate::data::{
    Certificate, Configuration, ErrorState, ParameterSet, Part, Place, PredicateSet, Proof, Refuting,
};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::forge::{Edit, Need};
use paramcheck_rewriting_test_support::{forge, oracle, random};
use paramcheck_test_support::root;
use paramcheck_test_support::scale::{assert_enough, seeds};

use crate::repair::{Kind, Limits, Outcome, repair};

/// A ring with one token.
const RING: &str = "
    component Node { states idle, busy; init idle; busy -out-> idle; idle -in-> busy; }
    Ring()        <- new y1, y2 . <out(y2) in(y1)> (Chain(y1, y2));
    Chain(x1, x2) <- <out(x1) in(x2)> (Node(x1), Node[busy](x2));
    Chain(x1, x2) <- new y . <out(x1) in(y)> (Node(x1), Chain(y, x2));
    error exclusion = #busy >= 2;";

/// A lock shared by any number of leaves.
const STAR: &str = "
    component Hub  { states free, taken; init free; free -grant-> taken; taken -back-> free; }
    component Leaf { states out, inside; init out; out -enter-> inside; inside -leave-> out; }
    Star() <- new h . (Hub(h), Leaves(h));
    Leaves(h) <- new x . <enter(x) grant(h) + leave(x) back(h)> (Leaf(x), Leaves(h));
    Leaves(h) <- new x . <enter(x) grant(h) + leave(x) back(h)> (Leaf(x));
    error crowd = #inside >= 2;";

/// The second interaction needs the first, which never fires.
const DEAD: &str = "
    component A { states s, t, v; init s; s -p-> t; t -q-> v; }
    component B { states u, w; init u; w -r-> u; }
    component C { states a, b; init a; a -z-> b; }
    Three() <- new x, y, c . <p(x) r(y) + q(x) z(c)> (A(x), B(y), C(c));
    error moved = #C.b >= 1;";

/// A wheel that turns whenever a rider gets on.
const WHEEL: &str = "
    component Wheel { states zero, one, two; init zero; zero -turn-> one; one -turn-> two; two -turn-> zero; }
    component Rider { states off, on; init off; off -climb-> on; }
    Wheels() <- new w . (Wheel(w), Riders(w));
    Riders(w) <- new r . <climb(r) turn(w)> (Rider(r));
    Riders(w) <- new r . <climb(r) turn(w)> (Rider(r), Riders(w));
    error skipped = #zero == 1 & #on == 1;";

fn state(name: &str) -> String {
    name.to_owned()
}

fn part(rule: &str, variable: &str, kind: &str, component: &str, states: &[&str]) -> Part {
    let states = states.iter().copied().map(state).collect();
    let [rule, variable, kind, component] = [rule, variable, kind, component].map(str::to_owned);
    Part { rule, variable, kind, component, states, weights: None }
}

fn set(predicate: &str, kind: &str, parameters: &[(&str, &[&str])], initial: u64) -> PredicateSet {
    let shown = parameters.iter().map(|(component, states)| ParameterSet {
        component: (*component).to_owned(),
        states: states.iter().copied().map(state).collect(),
        weights: None,
    });
    let parameters = shown.collect();
    PredicateSet {
        predicate: predicate.to_owned(),
        kind: kind.to_owned(),
        parameters,
        initial,
        interior: vec![],
        pending: vec![],
    }
}

fn configuration(
    predicate: &str,
    places: &[(&str, &str)],
    error: ErrorState,
    refuting: &[(usize, i64)],
) -> Configuration {
    let place = |(component, state): &(&str, &str)| Place {
        component: (*component).to_owned(),
        state: (*state).to_owned(),
    };
    Configuration {
        predicate: predicate.to_owned(),
        places: places.iter().map(place).collect(),
        error,
        refuting: refuting.iter().map(|(set, marked)| Refuting { set: *set, marked: *marked }).collect(),
    }
}

fn counted(sum: i64) -> ErrorState {
    ErrorState { counts: vec![sum.unsigned_abs()], ..ErrorState::default() }
}

fn certificate(system: &str, error: &str, formula: &str, proof: Proof) -> Certificate {
    Certificate {
        system: system.to_owned(),
        error: error.to_owned(),
        formula: formula.to_owned(),
        proof,
        cases: Vec::new(),
    }
}

/// The example of `docs/internals/certificates.md`: the ring never deadlocks.
fn ring_deadlock() -> Certificate {
    let path = root().join("docs/internals/certificates.md");
    let page = fs::read_to_string(path).expect("the page is there");
    let (_, rest) = page.split_once("```json\n").expect("the page has an example");
    let (json, _) = rest.split_once("```").expect("the example ends");
    let document: Document = serde_json::from_str(json).expect("the example is a certificate");
    let Some(AnyProof::Sets(certificate)) = document.proof else { panic!("the example is a proof by sets") };
    *certificate
}

/// The ring has one token: the set of all `busy` places is a mutex.
fn ring_exclusion() -> Certificate {
    let parts = [("Chain.1", "x1"), ("Chain.1", "x2"), ("Chain.2", "x1")];
    let parts = parts.map(|(rule, variable)| part(rule, variable, "mutex", "Node", &["busy"])).to_vec();
    let busy: (&str, &[&str]) = ("Node", &["busy"]);
    let sets = vec![set("Chain", "mutex", &[busy, busy], 1), set("Ring", "mutex", &[], 1)];
    let mut configurations = Vec::new();
    for (first, first_busy) in [("idle", 0), ("busy", 1)] {
        for (last, last_busy) in [("idle", 0), ("busy", 1)] {
            for sum in first_busy + last_busy..=3 {
                let places = [("Node", first), ("Node", last)];
                configurations.push(configuration("Chain", &places, counted(sum), &[(0, sum.min(2))]));
            }
        }
    }
    for sum in 0..=3 {
        configurations.push(configuration("Ring", &[], counted(sum), &[(1, sum.min(2))]));
    }
    certificate(
        "Ring",
        "exclusion",
        "#Node.busy >= 2",
        Proof { parts, sets, terms: Vec::new(), configurations },
    )
}

/// At most one leaf is inside: `free` and all `inside` places form a mutex.
fn star_exclusion() -> Certificate {
    let parts = vec![
        part("Star.1", "h", "mutex", "Hub", &["free"]),
        part("Leaves.1", "x", "mutex", "Leaf", &["inside"]),
        part("Leaves.2", "x", "mutex", "Leaf", &["inside"]),
        part("Leaves.2", "h", "mutex", "Hub", &["free"]),
    ];
    let sets = vec![set("Leaves", "mutex", &[("Hub", &["free"])], 0), set("Star", "mutex", &[], 1)];
    let mut configurations = Vec::new();
    for hub in ["free", "taken"] {
        for sum in 0..=3 {
            let claims = [(0, sum.min(2))];
            configurations.push(configuration("Leaves", &[("Hub", hub)], counted(sum), &claims));
        }
    }
    for (sum, claims) in [(0, &[][..]), (1, &[]), (2, &[(1, 2)]), (3, &[(1, 2)])] {
        configurations.push(configuration("Star", &[], counted(sum), claims));
    }
    certificate(
        "Star",
        "crowd",
        "#Leaf.inside >= 2",
        Proof { parts, sets, terms: Vec::new(), configurations },
    )
}

/// Proves the same error by a linear invariant, in which `inside` and `free` weigh 1. The state of the hub is
/// unknown at the root, so the lower bound there covers both cases.
fn star_exclusion_by_sum() -> Certificate {
    let weigh = |mut part: Part| {
        part.weights = Some(vec![1]);
        part
    };
    let parts = vec![
        weigh(part("Star.1", "h", "linear:3", "Hub", &["free"])),
        weigh(part("Leaves.1", "x", "linear:3", "Leaf", &["inside"])),
        weigh(part("Leaves.2", "x", "linear:3", "Leaf", &["inside"])),
        weigh(part("Leaves.2", "h", "linear:3", "Hub", &["free"])),
    ];
    let mut sets = vec![set("Leaves", "linear:3", &[("Hub", &["free"])], 0), set("Star", "linear:3", &[], 0)];
    sets[0].parameters[0].weights = Some(vec![1]);
    let mut configurations = Vec::new();
    for hub in ["free", "taken"] {
        for sum in 0..=3 {
            configurations.push(configuration("Leaves", &[("Hub", hub)], counted(sum), &[(0, sum)]));
        }
    }
    for sum in 0..=3 {
        configurations.push(configuration("Star", &[], counted(sum), &[(1, sum - 1)]));
    }
    certificate(
        "Star",
        "crowd",
        "#Leaf.inside >= 2",
        Proof { parts, sets, terms: Vec::new(), configurations },
    )
}

/// The kinds of invariants with small ranges.
const KINDS: [Kind; 8] = [
    ("trap", 1, (0, 0)),
    ("mutex", 1, (0, 2)),
    ("siphon", 0, (0, 1)),
    ("at-most-one", 1, (0, 2)),
    ("parity", 0, (0, 1)),
    ("exactly:2", 2, (0, 3)),
    ("linear:2", 0, (-2, 2)),
    ("modulo:3", 0, (0, 2)),
];

/// The handwritten proofs, each with its model and a broken variant of that model.
fn proofs_by_hand() -> Vec<(&'static str, String, Certificate)> {
    vec![
        (RING, RING.replace("(Node(x1), Node[busy](x2))", "(Node(x1), Node(x2))"), ring_deadlock()),
        (RING, RING.replace("(Node(x1), Node[busy](x2))", "(Node[*](x1), Node[busy](x2))"), ring_exclusion()),
        (STAR, STAR.replace("inside -leave-> out;", "inside -leave-> out; out -> inside;"), star_exclusion()),
        (
            STAR,
            STAR.replace("inside -leave-> out;", "inside -leave-> out; out -> inside;"),
            star_exclusion_by_sum(),
        ),
    ]
}

fn verdict(system: &System, certificate: &Certificate) -> Result<(), Rejection> {
    verdict_within(system, certificate, &Budget::unlimited())
}

/// Checks the certificate for the error of the model that it names; for `deadlock`, if the model has no such
/// error.
fn verdict_within(system: &System, certificate: &Certificate, budget: &Budget) -> Result<(), Rejection> {
    let error = system.error_named(&certificate.error).unwrap_or_else(System::deadlock);
    check::check(system, &error, certificate, budget)
}

#[test]
fn proofs_by_hand_are_accepted() {
    for (model, _, certificate) in proofs_by_hand() {
        let system = support::system(model);
        assert_eq!(verdict(&system, &certificate), Ok(()), "{}", certificate.error);
    }
}

/// Whether a handwritten proof remains valid after `edit`.
fn is_harmless(certificate: &Certificate, edit: &Edit) -> bool {
    if certificate.proof.sets[0].kind == "linear:3" {
        let marked = |position: &usize| certificate.proof.configurations[*position].refuting[0].marked;
        match edit {
            // A lower bound implies every smaller one.
            Edit::AddClaim(position, claim) => return claim.marked < marked(position),
            // If three or more leaves are inside, it suffices to claim two, or a sum that exceeds the initial
            // one by 1.
            Edit::ChangeMarked(3, _, 2) | Edit::ChangeMarked(11, _, 1) => return true,
            // Configurations with fewer than two leaves inside need no refutation.
            Edit::ChangeMarked(position @ (8 | 9), _, lower) => return *lower < marked(position),
            Edit::RemoveClaim(8 | 9, _) => return true,
            _ => {}
        }
    }
    match (certificate.error.as_str(), edit) {
        (_, Edit::RemoveConfiguration(position)) => {
            forge::need(&certificate.proof, *position) != Need::Needed
        }
        // A trap that is marked refutes nothing: the claim is ignored.
        ("deadlock", Edit::AddClaim(_, claim)) => claim.marked == 1,
        // Rings with fewer than two tokens need not be refuted.
        ("exclusion", Edit::RemoveClaim(position @ (12 | 13), 0)) => {
            certificate.proof.configurations[*position].error.counts[0] < 2
        }
        _ => false,
    }
}

#[test]
fn corrupted_proofs_are_rejected() {
    for (model, _, certificate) in proofs_by_hand() {
        let system = support::system(model);
        for edit in forge::edits(&system, &certificate) {
            let verdict = verdict(&system, &edit.apply(&system, &certificate));
            let name = &certificate.error;
            assert_eq!(verdict.is_ok(), is_harmless(&certificate, &edit), "{name}: {edit:?}: {verdict:?}");
        }
    }
}

#[test]
fn rejections_give_their_reason() {
    let system = support::system(RING);
    let reject = |edit: Edit| {
        let corrupted = edit.apply(&system, &ring_deadlock());
        verdict(&system, &corrupted).expect_err("the proof is corrupted").to_string()
    };
    let texts = [
        (Edit::Header("error"), "the certificate's error is `deadlockx`, but it should be `deadlock`"),
        (Edit::Header("formula"), "the certificate's formula is `deadlockx`, but it should be `deadlock`"),
        (
            Edit::RemoveConfiguration(1),
            "the proof: it does not fit rule `Chain.1`; the model may have changed",
        ),
        (Edit::RemovePart(4), "the proof: it does not fit rule `Chain.2`; the model may have changed"),
        (
            Edit::RemoveClaim(3, 0),
            "the proof: configurations[3] is an error at the root, and none of its sets refutes it",
        ),
        (Edit::ChangeSetKind(0, "flow"), "the proof: sets[0]: no kind of invariant is called `flow`"),
        (
            Edit::ChangeMarked(0, 0, 7),
            "the proof: configurations[0]: 7 is not a valid marked count for set 0",
        ),
    ];
    for (edit, text) in texts {
        assert_eq!(reject(edit), text);
    }
}

#[test]
fn malformed_documents_are_clean_errors() {
    let json = serde_json::to_string(&ring_deadlock()).expect("certificates can be written");
    let read = |text: &str| serde_json::from_str::<Certificate>(text);
    assert_eq!(read(&json).expect("and read again"), ring_deadlock());
    for (from, to) in [
        ("\"proof\":", "\"extra\":1,\"proof\":"),
        ("\"marked\":0", "\"marked\":0.5"),
        ("\"set\":0", "\"set\":99999999999999999999"),
        ("\"error\":\"deadlock\",", ""),
        ("}", ""),
    ] {
        assert!(json.contains(from));
        assert!(read(&json.replacen(from, to, 1)).is_err(), "{from} to {to}");
    }
    assert!(read("").is_err() && read(&"[".repeat(1_000_000)).is_err());
    // Documents that parse, but are meaningless for this model.
    let system = support::system(RING);
    for (from, to) in [
        ("\"set\":0", "\"set\":3"),
        ("\"set\":0", "\"set\":2"),
        ("\"set\":0", "\"set\":18446744073709551615"),
        ("\"marked\":0", "\"marked\":9223372036854775807"),
        ("\"marked\":0", "\"marked\":-1"),
        ("\"states\":[\"busy\"]}", "\"states\":[\"busy\"],\"weights\":[1]}"),
        ("\"kind\":\"trap\"", "\"kind\":\"linear:1\""),
        ("\"initial\":1", "\"initial\":2"),
        ("\"Chain.1\"", "\"Chain.3\""),
        ("\"Chain.2\"", "\"Ring.1\""),
        ("\"x1\"", "\"z\""),
        ("\"Node\"", "\"Edge\""),
        ("\"idle\"", "\"sleeping\""),
        ("[\"busy\"]", "[\"busy\",\"busy\"]"),
        ("[\"busy\"]", "[\"busy\",\"idle\"]"),
        ("\"patterns\":[]", "\"patterns\":[false]"),
        ("\"counts\":[]", "\"counts\":[0]"),
        ("\"places\":[]", "\"places\":[{\"component\":\"Node\",\"state\":\"idle\"}]"),
        ("\"parameters\":[]", "\"parameters\":[{\"component\":\"Node\",\"states\":[]}]"),
    ] {
        assert!(json.contains(from), "{from}");
        let certificate = read(&json.replacen(from, to, 1)).expect("well-formed JSON");
        let rejection = verdict(&system, &certificate).expect_err(to);
        let is_malformed = matches!(&rejection, Rejection::Proof { fault, .. }
            if matches!(**fault, Fault::Malformed { .. }));
        assert!(is_malformed, "{to}: {rejection}");
    }
}

#[test]
fn a_check_can_be_cut_short() {
    let budget = Budget::unlimited();
    budget.switch.stop(Stop::Interrupted);
    let rejection = verdict_within(&support::system(RING), &ring_deadlock(), &budget);
    assert_eq!(rejection, Err(Rejection::Stopped(Stop::Interrupted)));
}

#[test]
fn nothing_proves_that_a_broken_system_is_safe() {
    for (_, broken, certificate) in proofs_by_hand() {
        let system = support::system(&broken);
        assert!(verdict(&system, &certificate).is_err(), "{}", certificate.error);
        for (edit, corrupted) in forge::mutations(&system, &certificate) {
            assert!(verdict(&system, &corrupted).is_err(), "{}: {edit}", certificate.error);
        }
        for (forgery, forged) in forge::forgeries(&certificate) {
            assert!(verdict(&system, &forged).is_err(), "{}: {forgery}", certificate.error);
        }
    }
}

#[test]
fn the_checker_alone_can_prove() {
    let cases = [
        (RING, "deadlock", "trap"),
        (RING, "exclusion", "mutex"),
        (STAR, "crowd", "mutex"),
        (DEAD, "moved", "siphon"),
        (STAR, "crowd", "linear:2"),
        (WHEEL, "skipped", "modulo:3"),
    ];
    for (model, error, kind) in cases {
        let system = support::system(model);
        let error = system.error_named(error).expect("the error is defined");
        let kinds: Vec<_> = KINDS.into_iter().filter(|(name, _, _)| *name == kind).collect();
        let outcome = repair(&system, &error, &kinds, Limits { sets: 200, steps: 5_000 });
        assert!(matches!(outcome, Outcome::Accepted), "{} is not proved", error.name);
    }
}

/// Tries to prove the errors of random systems, and asserts that the explorer reaches no proved error.
/// Returns the numbers of proofs and of reachable errors.
fn prove_random_systems(seeds: impl Iterator<Item = u64>, limits: Limits) -> (usize, usize) {
    let mut proved = 0;
    let mut reached = 0;
    for seed in seeds {
        let Some((text, system)) = random::system(seed) else { continue };
        for error in support::errors(&system) {
            let found = oracle::search(&system, &error.formula, 5, 5_000).reached();
            reached += usize::from(found.is_some());
            let kind = KINDS[seed as usize % KINDS.len()];
            if let Outcome::Accepted = repair(&system, &error, &[kind], limits) {
                proved += 1;
                let name = &error.name;
                assert!(found.is_none(), "seed {seed}, {name}, {}\n{text}", kind.0);
            }
        }
    }
    (proved, reached)
}

#[test]
fn certified_errors_are_unreachable() {
    let (proved, reached) = prove_random_systems(seeds(24, 24), Limits { sets: 50, steps: 50 });
    assert_enough!(proved >= 10 && reached >= 5, "{proved} proofs, {reached} errors reached");
}
