//! Forged proofs that drop actions, and forged proofs of `local_deadlock`.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_certificate::check::ranking::Obligations;
use paramcheck_rewriting_certificate::data::document::{FORMAT, VERSION};
use paramcheck_rewriting_certificate::data::ranking::{Argument, Assumed, EventualClaim, RankingLemma};
use paramcheck_rewriting_protocol::goal::LiveGoal;
use paramcheck_rewriting_protocol::local_deadlock::{LOCAL_DEADLOCK, LocalDeadlock};
use paramcheck_rewriting_protocol::model::Protocol;
use paramcheck_rewriting_translation::monitor::Monitor;
use serde_json::{Value, json};

use crate::extensions::{check, check_document};
use crate::rankings::{disabled, goal, lemma, set};
use crate::{assert_rejected, certificate, protocol};

/// The step 2 can disable the other two in turn. So `done` is always possible, but weak fairness does not bring it about.
const RACE: &str = "action heads() when x { done := true; } action tails() when !x { done := true; }
    action toss() { x := !x; } fair weak *;";

/// An action that can always change each `P`.
const FLIP: &str = "action flip(p: P) { p.a := !p.a; }";

/// An action that changes each `P` only once.
const RAISE: &str = "action raise(p: P) { p.a := true; }";

fn model(items: &str) -> String {
    format!("var x, y, done: bool = any; component P {{ var a: bool = false; }} system many P; {items}")
}

/// Returns the ranking for one monitor. All its lemmas are helpful, and its obligations get no invariant.
fn ranking(monitor: &Monitor, dropped: &[usize], lemmas: &[RankingLemma]) -> Value {
    let argument = Argument { lemmas: lemmas.to_vec(), helpful: (0..lemmas.len()).collect() };

    // A malformed argument has no obligations. It is for the checker to say what is wrong.
    let mut proofs = Vec::new();
    if let Ok(monitor) = monitor.dropping(dropped)
        && let Ok(obligations) =
            Obligations::new(&monitor, &monitor.protocol.fairness, &argument, &Budget::unlimited())
    {
        for obligation in obligations.all {
            let has_probes = obligation.lemma.is_none() && monitor.waiters().is_empty();
            let fields =
                if has_probes { json!({ "induction": { "lemmas": [], "error": [[]] } }) } else { json!({}) };
            proofs.push(certificate(&fields));
        }
    }
    json!({ "dropped": dropped, "argument": argument, "proofs": proofs })
}

/// Returns the proof that has the same argument for each monitor of a property.
fn by_rankings(protocol: &Protocol, goal: LiveGoal<'_>, dropped: &[usize], lemmas: &[RankingLemma]) -> Value {
    let monitors = Monitor::all(protocol, goal).unwrap();
    let rankings: Vec<_> = monitors.iter().map(|monitor| ranking(monitor, dropped, lemmas)).collect();
    json!({ "kind": "ranking", "rankings": rankings })
}

/// Checks a proof of `property` that drops some steps.
fn drain(items: &str, property: &str, dropped: &[usize], lemmas: &[RankingLemma]) -> Result<(), String> {
    let text = model(&format!("{items} live it = {property};"));
    let protocol = &protocol(&text);
    check(&text, "it", &by_rankings(protocol, goal(protocol), dropped, lemmas), None)
}

/// Returns the lemmas that neither of the first two actions of [`RACE`] stays enabled.
fn neither_stays_enabled() -> [RankingLemma; 2] {
    [0, 1].map(|action| disabled(action, "true", Assumed::Weak))
}

/// Returns the lemma that the first fair action is eventually disabled for the waiting component.
fn own_step() -> RankingLemma {
    lemma(EventualClaim::Disabled {
        action: 0,
        set: set(&["w in P", "p in P"], "p == w"),
        by: Assumed::Strong,
    })
}

#[test]
fn a_proof_of_a_response_drops_no_action() {
    let lemmas = &neither_stays_enabled();
    drain(RACE, "possible done", &[2], lemmas).unwrap();

    assert_rejected(drain(RACE, "true ~> done", &[], lemmas), "lemma 0 for `toss`");
    assert_rejected(drain(RACE, "true ~> done", &[2], lemmas), "only a proof of `possible`");
    assert_rejected(drain(RACE, "eventually done", &[2], lemmas), "only a proof of `possible`");
}

#[test]
fn a_proof_of_termination_drops_no_action() {
    assert_rejected(drain(FLIP, "terminates", &[0], &[]), "only a proof of `possible`");
}

#[test]
fn a_dropped_action_has_no_fairness() {
    let lemmas = &[disabled(0, "true", Assumed::Strong)];
    assert_rejected(
        drain("action idle() { y := !y; }", "possible done", &[0], lemmas),
        "there is no action 0",
    );
}

#[test]
fn a_union_with_a_dropped_action_has_no_fairness() {
    let attempt = |guard| {
        let items = format!(
            "action go(p: P) when {guard} {{ p.a := true; }} action stay(p: P) {{ y := !y; }} fair weak go | stay;"
        );
        drain(&items, "forall w in P: possible w.a", &[1], &[own_step()])
    };
    attempt("!p.a").unwrap();

    assert_rejected(attempt("x"), "a helpful action is enabled");
}

#[test]
fn a_lemma_must_hold_for_the_steps_that_are_kept() {
    let items = "action idle() { y := !y; } action toss() { x := !x; }";
    let lemmas = &[disabled(0, "true", Assumed::Strong)];
    assert_rejected(drain(items, "possible done", &[1], lemmas), "lemma 0 for `idle`");
}

#[test]
fn a_dropped_step_exists() {
    assert_rejected(drain(RACE, "possible done", &[2, 3], &neither_stays_enabled()), "there is no step 3");
}

/// Returns the proof that in every state, each component can change at once, or may stop.
fn at_once(text: &str) -> Value {
    let protocol = &protocol(text);
    let local = LocalDeadlock::new(protocol).unwrap();
    by_rankings(protocol, LiveGoal::LocalDeadlock(&local), &[], &[])
}

#[track_caller]
fn assert_never_stuck(text: &str) {
    check(text, LOCAL_DEADLOCK, &at_once(text), None).unwrap();
}

/// Asserts that the proof [`at_once`] is rejected, for a model with a local deadlock.
#[track_caller]
fn assert_stuck(text: &str) {
    assert_rejected(check(text, LOCAL_DEADLOCK, &at_once(text), None), "a helpful action is enabled");
}

#[test]
fn every_type_needs_a_ranking() {
    let with_second = |value| {
        format!(
            "component P {{ var a: bool = false; }} component Q {{ var c: bool = false; }} system many P, many Q;
             {FLIP} action go(q: Q) {{ q.c := {value}; }}"
        )
    };
    assert_never_stuck(&with_second("!q.c"));

    let text = &with_second("true");
    let mut proof = at_once(text);
    proof["rankings"].as_array_mut().unwrap().truncate(1);
    assert_rejected(check(text, LOCAL_DEADLOCK, &proof, None), "number of rankings");
    assert_stuck(text);
}

#[test]
fn only_another_value_is_a_change() {
    assert_never_stuck(&model(FLIP));
    assert_stuck(&model(RAISE));
}

#[test]
fn any_is_a_change_only_if_there_are_two_values() {
    let with_type =
        |ty| format!("component P {{ var n: {ty} = 0; }} system many P; action go(p: P) {{ p.n := any; }}");
    assert_never_stuck(&with_type("0..1"));
    assert_stuck(&with_type("0..0"));
}

#[test]
fn a_later_assignment_can_undo_a_change() {
    assert_never_stuck(&model("action go(p: P) { p.a := !p.a; if x { y := true; } }"));
    assert_stuck(&model("action go(p: P) { p.a := !p.a; if x { p.a := true; } }"));
}

#[test]
fn a_change_needs_the_guard_and_the_branch() {
    assert_stuck(&model("action go(p: P) when x { p.a := !p.a; }"));
    assert_stuck(&model("action go(p: P) { if x { p.a := !p.a; } }"));
}

#[test]
fn a_reference_changes_only_its_target() {
    assert_never_stuck(&model("action go(p: P) { for q in P { q.a := !q.a; } }"));
    assert_stuck(&model("var r: P = any; action go(p: P) { r.a := !r.a; }"));
    assert_stuck(&model("var r: P = any; action go(p: P) { r.a := any; }"));
}

/// Returns a model in which each component goes from `s` to `t`.
fn with_states(items: &str) -> String {
    format!("component P {{ states s, t; init s; s -> t; {items} }} system many P;")
}

#[test]
fn a_self_loop_is_no_change() {
    assert_never_stuck(&with_states("t -> s;"));
    assert_stuck(&with_states("t -> t;"));
}

#[test]
fn a_component_may_stop_only_in_a_final_state() {
    assert_never_stuck(&with_states("final t;"));
    assert_stuck(&with_states("final s;"));
}

#[test]
fn only_a_resource_may_stop_and_only_with_its_initial_values() {
    assert_never_stuck(&model("action free() { for p in P { p.a := false; } }"));
    assert_stuck(&model("action free(p: P) { p.a := false; }"));
    assert_stuck(&model("action take() { for p in P { p.a := true; } }"));
}

#[test]
fn an_init_condition_limits_the_initial_values_of_a_resource() {
    let attempt = |init, value| {
        let text = &format!(
            "var x: bool = false; component P {{ var a: bool = any; }} system many P; init forall p in P: {init};
             action set() {{ for p in P {{ p.a := {value}; }} x := true; }}"
        );
        let document = json!({
            "format": FORMAT, "version": VERSION, "property": LOCAL_DEADLOCK,
            "initial": { "instance": "System.1(Part0.1)", "values": ["P#1.a = false"] },
            "fault": { "kind": "types" }, "proof": at_once(text),
        });
        check_document(text, &document, None)
    };
    attempt("!p.a", "false").unwrap();

    assert_rejected(attempt("!p.a", "true"), "a helpful action is enabled");
    assert_rejected(attempt("p.a == x", "x"), "a helpful action is enabled");
}

#[test]
fn the_initial_values_of_a_resource_are_those_of_all_its_atoms() {
    let with = |parts| {
        format!(
            "component P {{ var a: bool = false; }} system {parts}; action set() {{ for p in P {{ p.a := true; }} }}"
        )
    };
    assert_never_stuck(&with("many P[a = true]"));
    assert_stuck(&with("P[a = true], many P"));
    assert_stuck(&with("P, many P[a = true]"));
}

/// Returns the proof that the first action leaves each of the first `count` cases of `local_deadlock`.
fn by_cases(text: &str, count: usize) -> Value {
    let protocol = &protocol(text);
    let cases = LocalDeadlock::new(protocol).unwrap().cases(protocol);

    let mut proofs = Vec::new();
    for case in cases.iter().take(count) {
        proofs.push(by_rankings(protocol, case.property.goal().unwrap(), &[], &[own_step()]));
    }
    json!({ "kind": "cases", "proofs": proofs })
}

#[test]
fn every_case_needs_a_proof() {
    let attempt =
        |action, count| check(&model(action), LOCAL_DEADLOCK, &by_cases(&model(action), count), None);
    attempt(FLIP, 2).unwrap();

    assert_rejected(attempt(RAISE, 1), "number of cases");
    assert_rejected(attempt(RAISE, 0), "number of cases");
    assert_rejected(attempt(RAISE, 2), "lemma 0 for `raise`");
}

#[test]
fn cases_prove_no_other_property() {
    let text = &model(&format!("{FLIP} live may = possible done; live will = true ~> done; error bad = x;"));
    let proof = &by_cases(text, 2);
    check(text, LOCAL_DEADLOCK, proof, None).unwrap();

    for property in ["may", "will", "bad"] {
        assert_rejected(check(text, property, proof, None), "different kind");
    }
}

/// Returns a model in which only `wake` leaves `waiting`, with further `items`.
fn sleeper(items: &str) -> String {
    format!(
        "component P {{ states idle, waiting; init idle; }} system many P; var x: bool = false;
         action wake(p: P) when p.state == waiting {{ p.state := idle; }}
         action sleep(p: P) when p.state == idle {{ p.state := waiting; }}
         action toss() {{ x := !x; }} {items}"
    )
}

#[test]
fn an_unfair_action_changes_no_component_that_waits() {
    assert_never_stuck(&sleeper("unfair sleep;"));
    assert_stuck(&sleeper("unfair wake;"));
}

#[test]
fn dropping_another_action_restores_no_unfair_one() {
    // The first fair action would be `wake`. The forger's obligations are those of the model in which it is not unfair.
    let fair = &protocol(&sleeper(""));
    let local = LocalDeadlock::new(fair).unwrap();
    let monitor = &Monitor::all(fair, LiveGoal::LocalDeadlock(&local)).unwrap()[0];
    let rankings = [ranking(monitor, &[], &[]), ranking(monitor, &[1, 2], &[own_step()])];

    let proof = &json!({ "kind": "ranking", "rankings": rankings });
    assert_rejected(check(&sleeper("unfair wake;"), LOCAL_DEADLOCK, proof, None), "there is no action 0");
}

#[test]
fn a_case_without_unfair_steps_has_no_proof_by_rankings() {
    let text = &sleeper("unfair wake;");
    let protocol = &protocol(text);
    let mut proofs = Vec::new();
    for (case, dropped) in LocalDeadlock::new(protocol).unwrap().cases(protocol).iter().zip([[0, 2], [1, 2]])
    {
        proofs.push(by_rankings(protocol, case.property.goal().unwrap(), &dropped, &[own_step()]));
    }
    assert_rejected(
        check(text, LOCAL_DEADLOCK, &json!({ "kind": "cases", "proofs": proofs }), None),
        "different kind",
    );
}

/// Checks a proof that has a ranking for each of the named cases of the only monitor. None needs a lemma.
fn divided(action: &str, names: &[Option<&str>]) -> Result<(), String> {
    let text = &model(action);
    let protocol = &protocol(text);
    let local = LocalDeadlock::new(protocol).unwrap();
    let monitor = &Monitor::all(protocol, LiveGoal::LocalDeadlock(&local)).unwrap()[0];

    let mut rankings = Vec::new();
    for name in names {
        let mut proof = ranking(&monitor.cases[usize::from(*name == Some("busy"))], &[], &[]);
        proof["case"] = json!(name);
        rankings.push(proof);
    }
    check(text, LOCAL_DEADLOCK, &json!({ "kind": "ranking", "rankings": rankings }), None)
}

#[test]
fn the_cases_of_a_ranking_cover_its_type() {
    let [idle, busy] = [Some("idle"), Some("busy")];
    divided(FLIP, &[idle, busy]).unwrap();

    // Only an idle component can change.
    assert_rejected(divided(RAISE, &[idle, busy]), "a helpful action is enabled");
    assert_rejected(divided(RAISE, &[idle]), "number of rankings");
    assert_rejected(divided(RAISE, &[idle, idle]), "case");
    assert_rejected(divided(RAISE, &[idle, None]), "case");
    assert_rejected(divided(RAISE, &[None]), "a helpful action is enabled");
}
