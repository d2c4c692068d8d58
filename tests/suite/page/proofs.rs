//! The calls `proof` and `certify`: sets are the same invariants in every size, and forged certificates are refused.

use serde_json::{Value, json};

use paramcheck::page::{self, Instance, Model, Selection};
use paramcheck::{Budget, Marking};

use super::calls::{call, each, evidence, example, list};
use crate::suite::support::{reaches, system};

#[test]
fn sets_keep_their_order_and_hold_in_every_size() {
    let (budget, mut checked) = (Budget::unlimited(), 0);
    for path in ["ring.rs", "philosophers/alt-philo-asym.rs", "chains/elevator.rs"] {
        let model = example(path);
        let (system, first) = (system(&model.text), &evidence(&model, "deadlock")["proof"]["sets"]);
        assert!(list(first).iter().all(|set| set["members"][0]["picture"]["svg"].is_string()), "{path}");
        for (proof, size) in page::proofs(&model, "deadlock", &[7, 12], &budget).unwrap().iter().zip([7, 12])
        {
            assert_eq!(each(&json!(proof.sets), "summary"), each(first, "summary"));
            let selection = Selection { size: None, tree: proof.instance.clone() };
            let net = Instance::select(&system, &selection, &budget).unwrap().net;
            assert!(net.components().len() >= size);
            for member in proof.sets.iter().filter(|set| set.kind == "mutex").flat_map(|set| &set.members) {
                let breaks = |marking: &Marking| {
                    let marked = paramcheck::report::build::marking(&system, &net, marking);
                    marked
                        .iter()
                        .filter(|one| member.places.contains(&format!("{} {}", one.component, one.state)))
                        .count()
                        != 1
                };
                assert!(!reaches(&net, 10_000, breaks), "{path}: {:?}", member.places);
                checked += 1;
            }
        }
    }
    assert!(checked >= 12, "{checked}");
}

#[test]
fn a_family_that_is_explained_in_parts_has_all_its_sets() {
    let shown = evidence(&example("chains/elevator.rs"), "fall");
    let floors = [1, 2, 3].map(|floor| [format!("Floor#{floor} here"), format!("Door#{floor} closed")]);
    assert_eq!(each(&shown["proof"]["sets"][0]["members"], "places"), json!(floors));
}

#[test]
fn what_is_no_set_is_said_in_words() {
    let cases = [
        ("unknown/one-port.rs", "late", "states that exclude each other", "accepted by a checker"),
        ("philosophers/everybody-eats.rs", "eats", "Suppose that Phil#1 waits", "accepted by a checker"),
        ("labs/faults.labs", "OneFails", "a set of values", "It was checked again"),
    ];
    for (path, id, ground, checked) in cases {
        let shown = evidence(&example(path), id);
        assert!(shown["proof"]["remarks"].to_string().contains(ground), "{path}");
        assert!(shown["checked"].to_string().contains(checked), "{path}");
    }
}

#[test]
fn what_is_violated_has_no_proof() {
    let request = json!({ "model": example("philosophers/alt-philo-sym.rs"), "question": "deadlock" });
    assert!(call(page::proof, request).unwrap_err().contains("not proved"));
}

#[test]
fn certificates_are_accepted_and_forged_ones_refused() {
    let ring = Model::new("ring.rs", example("ring.rs").text + "live served = idle ~> busy;");
    let two_tokens = Model::new("ring.rs", ring.text.replace("Node(", "Node[busy]("));
    for (id, table) in [("exclusion", "/proof/configurations"), ("served", "/configurations")] {
        let says = |model: &Model, text: &str| {
            let answer = call(page::certify, json!({ "model": model, "certificate": text })).unwrap();
            (answer["accepted"] == true, answer["result"]["verdict"].clone())
        };
        let shown = evidence(&ring, id);
        let text = shown["certificate"].as_str().unwrap();
        assert_eq!(says(&ring, text), (true, json!("accepted")));
        let mut forged: Value = serde_json::from_str(text).unwrap();
        *forged.pointer_mut(table).unwrap() = json!([]);
        assert_eq!(says(&ring, &forged.to_string()), (false, json!("refused")));
        if id == "exclusion" {
            assert_eq!(says(&two_tokens, text), (false, json!("refused")));
        }
        assert_eq!(says(&ring, &text.replace(id, "other")), (false, Value::Null));
        assert_eq!(says(&ring, &text[1..]), (false, Value::Null));
    }
}
