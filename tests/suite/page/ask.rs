//! The call `ask`: its verdicts are those of the command line, and each has its evidence.

use serde_json::json;

use paramcheck::page::Model;

use super::calls::{each, events, evidence, example, list};

#[test]
fn verdicts_are_those_of_the_command_line_and_have_evidence() {
    let more = ["philosophers/polite.rs", "classic/mesi.rs", "classic/burns.rs", "rcheck/overflow.rcp"];
    let usual = super::calls::OF_EACH.into_iter().chain(more).map(|path| (path, false));
    let mut compared = 0;
    for (path, takes_turns) in usual.chain([("ccs/peterson.ccs", true), ("labs/robots.labs", true)]) {
        let model = Model {
            schedule: takes_turns.then_some(paramcheck::page::Schedule::RoundRobin),
            ..example(path)
        };
        let mut call = Vec::from_iter((!path.ends_with(".rs")).then_some("verify"));
        call.extend(
            [model.name.as_str(), "--json"]
                .into_iter()
                .chain(takes_turns.then_some("--schedule=round-robin")),
        );
        let printed = crate::suite::cli::command(&call).output().unwrap().stdout;
        let printed: serde_json::Value = serde_json::from_slice(&printed).unwrap();
        let all = events(json!({ "model": model }));
        assert!(all[0]["event"] == "model" && all.last().unwrap()["event"] == "done", "{path}");
        for result in list(&printed["results"]) {
            let id = ["error", "live", "check"].iter().find_map(|key| result.get(key)).unwrap();
            let at = all.iter().position(|event| event["answer"]["id"] == *id).unwrap();
            for key in ["verdict", "formula", "invariants", "trace", "lasso", "fairness"] {
                assert_eq!(all[at]["answer"]["result"][key], result[key], "{path}: {key} of {id}");
            }
            let evidence = &all[at..].iter().find(|event| event["id"] == *id).unwrap()["evidence"];
            assert_eq!(evidence["verdict"], result["verdict"]);
            let shown = [&evidence["run"]["cells"], &evidence["proof"]["remarks"], &evidence["advice"]];
            assert!(shown.iter().any(|some| some.get(0).is_some()), "{path}: {id}: {evidence}");
            compared += 1;
        }
    }
    assert!(compared > 25, "{compared}");
}

#[test]
fn only_what_is_asked_is_answered() {
    let kinds = |request| {
        let all = events(request).into_iter().filter(|event| event["event"] != "progress");
        each(&all.collect(), "event")
    };
    let model = example("ring.rs");
    let one = json!({ "model": model, "questions": ["exclusion", "exclusion"], "evidence": false });
    assert_eq!(kinds(one), json!(["model", "verdict", "done"]));
    assert_eq!(kinds(json!({ "model": model, "questions": ["other"] })), json!(["model", "refusal"]));
    assert_eq!(kinds(json!({ "model": Model::new("a.rs", "component") })), json!(["model", "done"]));
}

#[test]
fn a_candidate_stands_beside_the_nearest_reachable_marking() {
    let shown = evidence(&Model::new("folded.rs", include_str!("../../cases/open/folded.rs")), "late");
    let candidate = &shown["candidate"];
    assert_ne!(candidate["picture"]["svg"].as_str().unwrap(), candidate["nearest"]["svg"].as_str().unwrap());
    assert_ne!(candidate["differences"][0]["candidate"], candidate["differences"][0]["reachable"]);
    let advice = each(&shown["advice"], "text");
    assert!(list(&advice).len() > 1 && !advice.to_string().contains("--"), "{advice}");
}

#[test]
fn a_fault_that_keeps_a_question_open_is_shown() {
    let text = "system { spawn = A: 1 } agent A { interface = x: 1\n Behavior = x <- 0; x <- 1 / x }
        check { Small = always forall A a, x of a < 2 }";
    let shown = evidence(&Model::new("a.labs", text), "Small");
    assert!(shown["advice"][0]["text"].as_str().unwrap().starts_with("Mend the fault in line 2"), "{shown}");
    assert_eq!(each(&shown["pictures"], "kind"), json!(["chart"]));
}

#[test]
fn an_open_live_property_shows_its_limit() {
    let shown = evidence(&Model::new("a.rs", include_str!("../../cases/liveness/dijkstra3.rs")), "moves");
    assert!(shown["pictures"][0]["kind"] == "limit" && shown["pictures"][0]["svg"].is_string(), "{shown}");
}
