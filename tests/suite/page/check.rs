//! The call `check`: its order of events, and the evidence for each kind of verdict.

use std::sync::Mutex;
use std::time::Duration;

use paramcheck::languages::ALL;
use paramcheck::page::{self, ModelText, StreamEvent};
use paramcheck::{Budget, Stop};
use serde_json::{Value, from_value, json};

use super::calls::{OF_EACH, each, events, evidence, example, list, read};

#[test]
fn a_proof_by_the_types_does_not_wait_for_the_provers() {
    let text = "var held: bool = false;
        component P { states a, b; init a; a -> b when !held { held := true; } b -> a { held := false; } }
        system many P; invariant mutex = #b <= 1;";
    let all = events(json!({ "model": { "name": "lock.rws", "text": text }, "evidence": false }));

    let first = all.iter().find(|event| event["event"] == "verdict").unwrap();
    assert_eq!(first["outcome"]["result"]["property"], "fault");
}

#[test]
fn every_verdict_is_followed_by_its_evidence() {
    let more = ["philosophers/polite.rws", "classic/mesi.rws", "classic/burns.rws", "rcheck/overflow.rcp"];
    let mut count = 0;
    for path in OF_EACH.into_iter().chain(more) {
        let all = events(json!({ "model": example(path) }));
        assert!(
            all[0]["event"] == "model" && all.last().unwrap()["event"] == "done",
            "{path}: {:?}",
            all.last()
        );
        for (position, event) in all.iter().enumerate().filter(|(_, event)| event["event"] == "verdict") {
            let result = &event["outcome"]["result"];
            let is_it =
                |event: &&Value| event["event"] == "evidence" && event["property"] == result["property"];
            let evidence = &all[position..].iter().find(is_it).unwrap()["evidence"];
            assert_eq!(evidence["run"]["trace"], result["trace"], "{path}");
            assert!(!evidence["remarks"].to_string().contains("no illustration"), "{path}: {evidence}");
            let is_certified = result["proof"]["checked_by"] == "certificate";
            assert_eq!(evidence["certificate"].is_string(), is_certified, "{path}");
            count += 1;
        }
    }
    assert!(count > 20, "{count}");
}

#[test]
fn only_the_requested_properties_are_checked() {
    let kinds = |request| {
        let all = events(request).into_iter().filter(|event| event["event"] != "progress");
        each(&all.collect(), "event")
    };
    let model = example("ring.rs");
    let one = json!({ "model": model, "properties": ["two_tokens", "two_tokens"], "evidence": false });
    assert_eq!(kinds(one), json!(["model", "verdict", "done"]));
    assert_eq!(kinds(json!({ "model": model, "properties": ["other"] })), json!(["model", "rejection"]));
    assert_eq!(kinds(json!({ "model": ModelText::new("a.rs", "component") })), json!(["model", "done"]));
}

#[test]
fn a_hard_property_delays_neither_the_verdict_nor_the_evidence_of_an_easy_one() {
    let text = "system { environment = sum: 0  spawn = A: 12 }
        agent A { interface = x: 0 Behavior = { x <- (x * 3 + sum + id + 1) % 101; sum <-- (sum + x) % 97 }; Behavior }
        check {
            Hard = always forall A a, forall A b, forall A c, forall A d, x of a + x of b + x of c + x of d != 1000
            Easy = eventually sum = 0
        }";
    let request = from_value(json!({ "model": ModelText::new("a.labs", text) })).unwrap();
    // A busy machine may need several attempts.
    let is_early = (0..10).any(|_| {
        let budget = Budget::for_duration(Duration::from_secs(6));
        let early = Mutex::new(Vec::new());
        let observe = |event| {
            if let (StreamEvent::Evidence { property, .. }, Ok(())) = (event, budget.check()) {
                early.lock().unwrap().push(property);
                budget.switch.stop(Stop::Time);
            }
        };
        page::check(ALL, &request, &budget, &observe).unwrap();
        early.into_inner().unwrap() == ["Easy"]
    });
    assert!(is_early);
}

#[test]
fn a_potential_counterexample_is_shown_with_advice() {
    let model = read("examples/tricky/crew.rws");
    let pictures = &evidence(&model, "late")["explanation"]["pictures"];
    assert_eq!(list(pictures).len(), 1);
    assert!(pictures[0]["svg"].is_string());
    let all = events(json!({ "model": model, "properties": ["late"] }));
    let advised = all.iter().find(|event| event["event"] == "advice").unwrap();
    assert!(!list(&advised["outcome"]["advice"]).is_empty(), "{advised}");
}

#[test]
fn a_runtime_error_is_reported_with_its_run() {
    let text = "system { spawn = A: 1 } agent A { interface = x: 1\n Behavior = x <- 0; x <- 1 / x }
        check { Small = always forall A a, x of a < 2 }";
    let all = events(json!({ "model": ModelText::new("a.labs", text) }));
    let fault =
        all.iter().find(|event| event["event"] == "evidence" && event["property"] == "fault").unwrap();
    assert_eq!(fault["evidence"]["run"]["trace"]["end"]["kind"], "fault", "{fault}");
}

#[test]
fn an_unknown_liveness_property_shows_its_limit() {
    let shown = evidence(&read("tests/cases/rewriting/liveness/dijkstra3.rws"), "moves");
    let picture = &shown["explanation"]["pictures"][0];
    assert!(picture["kind"] == "recurrent-set" && picture["svg"].is_string(), "{shown}");
}
