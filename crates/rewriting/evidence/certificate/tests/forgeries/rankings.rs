//! Forged arguments by rankings, and the monitors that they are about.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::check::ranking::{Obligations, check_monitors};
use paramcheck_rewriting_certificate::data::ranking::{
    Argument, Assumed, EventualClaim, Measure, Premise, Ranking, RankingCertificate, RankingLemma, Set,
};
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_translation::monitor::Monitor;
use paramcheck_rewriting_translation::validation::{Monitored, Properties, Validator};
use serde_json::json;

use crate::{assert_rejected, certificate, protocol};

/// The action 0, which can fire forever.
const BLINK: &str = "action blink() { x := !x; }";

/// Returns a model of three Booleans. Unless `items` has a property, `done` must become true.
pub(crate) fn model(items: &str) -> Protocol {
    let property = if items.contains("live ") { "" } else { "live it = true ~> done;" };
    protocol(&format!(
        "var x, y, done: bool = any; component P {{ var a: bool = any; }} system many P; {items} {property}"
    ))
}

pub(crate) fn goal(protocol: &Protocol) -> LiveGoal<'_> {
    match protocol.responses.first() {
        Some(response) => LiveGoal::Response(response),
        None => LiveGoal::States(&protocol.architecture.lives[0].form),
    }
}

fn check_rankings(protocol: &Protocol, rankings: Vec<Ranking>) -> Result<(), String> {
    let certificate = RankingCertificate { rankings };
    let monitors = Monitor::all(protocol, goal(protocol)).unwrap();
    check_monitors(&monitors, &protocol.fairness, &certificate, &Budget::unlimited())
        .map_err(|reason| reason.to_string())
}

/// Checks an argument whose obligations need no invariant. All its lemmas about fair actions are helpful.
pub(crate) fn argue(items: &str, lemmas: &[RankingLemma]) -> Result<(), String> {
    let protocol = model(items);
    let helpful =
        (0..lemmas.len()).filter(|at| matches!(lemmas[*at].claim, EventualClaim::Disabled { .. })).collect();
    let argument = Argument { lemmas: lemmas.to_vec(), helpful };
    let monitors = Monitor::all(&protocol, goal(&protocol)).unwrap();
    let obligations = Obligations::new(&monitors[0], &protocol.fairness, &argument, &Budget::unlimited())
        .map_err(|reason| reason.to_string())?;

    // Only a refutation uses the probes without being told which.
    let mut proofs = Vec::new();
    for obligation in &obligations.all {
        let has_probes = obligation.lemma.is_none() && monitors[0].waiters().is_empty();
        let fields =
            if has_probes { json!({ "induction": { "lemmas": [], "error": [[]] } }) } else { json!({}) };
        proofs.push(certificate(&fields));
    }
    check_rankings(&protocol, vec![Ranking { case: None, dropped: Vec::new(), argument, proofs }])
}

pub(crate) fn set(names: &[&str], condition: &str) -> Set {
    Set { names: names.iter().map(|name| (*name).to_owned()).collect(), condition: condition.to_owned() }
}

pub(crate) fn lemma(claim: EventualClaim) -> RankingLemma {
    RankingLemma { claim, premises: Vec::new(), unconditional: Vec::new() }
}

pub(crate) fn disabled(action: usize, condition: &str, by: Assumed) -> RankingLemma {
    lemma(EventualClaim::Disabled { action, set: set(&[], condition), by })
}

/// Returns the lemma that the action 0 stops, because of the lemma 0.
pub(crate) fn stops_by_first(is_after: bool) -> RankingLemma {
    RankingLemma { premises: vec![Premise { step: 0, lemma: 0, is_after }], ..lemma(EventualClaim::Stops(0)) }
}

#[test]
fn a_step_stops_only_if_it_changes_a_constant_set() {
    let constant = |measure| lemma(EventualClaim::monotone(set(&[], "x"), measure));
    let attempt =
        |action: &str, lemmas: &[RankingLemma]| argue(&format!("{action} live it = terminates;"), lemmas);
    let once = "action go() when !x { x := true; }";
    let proof = [constant(Measure::Complement), stops_by_first(false)];
    attempt(once, &proof).unwrap();

    assert_rejected(attempt(BLINK, &proof), "lemma 0");
    assert_rejected(attempt(once, &[constant(Measure::Members), stops_by_first(false)]), "lemma 0");
    assert_rejected(attempt("action go() { x := true; }", &proof), "lemma 1");
    assert_rejected(attempt(BLINK, &[lemma(EventualClaim::Stops(0))]), "lemma 0");
    assert_rejected(attempt(BLINK, &[stops_by_first(false)]), "cannot be a premise");
    assert_rejected(attempt(&format!("{once} action idle() {{ y := y; }}"), &proof), "may fire forever");
}

#[test]
fn a_fair_action_is_disabled_only_if_it_would_have_to_fire() {
    let attempt =
        |action, fairness, lemma| argue(&format!("{BLINK} action go() {action} {fairness};"), &[lemma]);
    let ends = "{ done := true; }";
    let weak = || disabled(1, "true", Assumed::Weak);
    attempt(ends, "fair weak *", weak()).unwrap();

    assert_rejected(attempt(ends, "fair weak blink", weak()), "more fairness");
    assert_rejected(attempt(ends, "fair weak *", disabled(1, "true", Assumed::Progress)), "may fire forever");
    assert_rejected(attempt("{ done := false; }", "fair weak *", weak()), "lemma 0 for `go`");
    assert_rejected(attempt("when x { done := true; }", "fair weak *", weak()), "lemma 0 for `blink`");
    assert_rejected(attempt(ends, "fair strong *", disabled(1, "x", Assumed::Strong)), "lemma 0 for `blink`");
    assert_rejected(attempt("when y { done := true; }", "fair weak *", weak()), "a helpful action");
    assert_rejected(attempt(ends, "fair weak *", disabled(1, "y", Assumed::Weak)), "a helpful action");
}

#[test]
fn a_disabled_action_does_not_empty_its_set() {
    let items = format!("{BLINK} action go() when y {{ done := true; }} fair weak *;");
    for is_after in [false, true] {
        assert_rejected(
            argue(&items, &[disabled(1, "true", Assumed::Weak), stops_by_first(is_after)]),
            "lemma 1",
        );
    }
}

#[test]
fn a_set_is_about_the_waiting_component() {
    let attempt = |action, names: &[&str], condition| {
        let items = format!("action go(p: P) {action} fair weak *; live it = forall w in P: true ~> w.a;");
        argue(
            &items,
            &[lemma(EventualClaim::Disabled { action: 0, set: set(names, condition), by: Assumed::Weak })],
        )
    };
    let both = ["w in P", "p in P"];
    let serves = "{ p.a := true; }";
    attempt(serves, &both, "p == w").unwrap();

    assert_rejected(attempt("{ p.a := false; }", &both, "p == w"), "lemma 0");
    assert_rejected(attempt("when y { p.a := true; }", &both, "p == w"), "a helpful action");
    assert_rejected(attempt(serves, &["w in P", "p in bool"], "p"), "not a condition");
    assert_rejected(attempt(serves, &["w in P"], "true"), "the components of");
}

#[test]
fn every_monitor_and_obligation_needs_a_proof() {
    let unproved = Ranking {
        case: None,
        dropped: Vec::new(),
        argument: Argument { lemmas: Vec::new(), helpful: Vec::new() },
        proofs: Vec::new(),
    };
    assert_rejected(check_rankings(&model(BLINK), Vec::new()), "number of rankings");
    assert_rejected(check_rankings(&model(BLINK), vec![unproved]), "number of proofs");
}

/// The items of small models, each with one construct that a monitor has to express.
const MONITORED: &[&str] = &[
    "action go() { x := false; } live it = x ~> y;",
    "action go() { x := false; } live it = eventually y;",
    "var r: P? = none; action go() { x := false; } live it = r.a & x ~> y;",
    "action go() { y := any; }",
    "action go() { y := false; y := true; }",
    "action go() { if x { y := false; } else { y := true; } }",
    "action go(p: P) { p.a := true; } live it = true ~> forall p in P: p.a;",
    "action go() { x := true; } live it = true ~> x & y;",
    "var f[0..1]: bool = false; action go() { for i in 0..0 { f[i] := true; } } live it = true ~> f[1];",
    "action go() { assert x; }",
    "var n: 0..1 = any; action go() { n := n + 1; }",
    "var r: P? = none; action go() when x | r.a { y := true; }",
    "var r: P? = none; action go() { r.a := true; }",
    "var r: P? = none; action go() { let v = r.a; y := true; }",
    "var r: P? = none; action go() { y := if x then r.a else true; }",
    "var r: P? = none; action go() when exists p in P: p.a | r.a { y := true; }",
    "action go() { for p in P { assert p.a; } }",
    "type T ordered; var t: T = any; action go(v: T) when v < t & v > t | v == t & v != t { t := v; }",
    "action go(p: P) when x { y := true; } action stay(p: P) { x := true; } fair weak go | stay;",
    "S() <- new p . <flip(p)> (P(p)); live it = true ~> exists p in P: p.a;",
    "action go() { for p in P { p.state := on; } } live it = true ~> #on >= 2;",
    "var n: nat = 0; action go() when x { n += 1; } live it = x ~> y;",
    "var n: nat = any; action go() when x { n -= 1; }",
    "var n: nat = any; action go() { assert x; n += 1; }",
    "var n: nat = any; action go(k: nat, p: P) when k <= n { p.a := true; } fair weak go;",
];

#[test]
fn monitors_agree_with_the_reference_semantics() {
    let budget = &Budget::unlimited();
    for items in MONITORED {
        let property = if items.contains("live ") { "" } else { "live it = true ~> y;" };
        let protocol = protocol(&format!(
            "var x, y: bool = any;
             component P {{ states off, on; init off; var a: bool = any; off -flip-> off {{ a := !a; }} }}
             S() <- new p, q . (P(p), P(q)); {items} {property}"
        ));
        let monitored = vec![Monitored::new(&protocol, "it", goal(&protocol)).unwrap()];
        let properties =
            Properties { safety: Vec::new(), liveness: Vec::new(), monitored, fairness: &protocol.fairness };
        Validator::new(64, budget)
            .protocol(&protocol, &properties)
            .unwrap_or_else(|mismatch| panic!("{items}: {mismatch}"));
    }
}
