//! The calls `explain` and `certify`: invariants hold in every size, and forged certificates are rejected.

use paramcheck::page::ModelText;
use paramcheck_rewriting_test_support::{plain, system};
use paramcheck_rewriting_unfolding::marking::Marking;
use paramcheck_rewriting_unfolding::term::parse_term;
use paramcheck_rewriting_unfolding::unfold::unfold;
use serde_json::{Value, json};

use super::calls::{call, each, evidence, example, list};

#[test]
fn invariants_keep_their_order_and_hold_in_every_size() {
    let mut checked = 0;
    for (path, sizes) in
        [("ring.rs", [7, 12]), ("philosophers/alt-philo-asym.rws", [8, 12]), ("chains/elevator.rws", [8, 12])]
    {
        let model = example(path);
        let system = system(&model.text);
        let first = &evidence(&model, "deadlock")["explanation"]["invariants"];
        assert!(list(first).iter().all(|it| it["members"][0]["picture"]["svg"].is_string()), "{path}");
        for size in sizes {
            let request = json!({ "model": model, "property": "deadlock", "instance": { "size": size } });
            let proof = call("explain", request).unwrap();
            assert_eq!(each(&proof["invariants"], "kind"), each(first, "kind"));
            let net = unfold(&system, &parse_term(&system, proof["instance"].as_str().unwrap()).unwrap());
            assert_eq!(net.components().len(), size);
            let sets =
                list(&proof["invariants"]).iter().filter(|it| it["kind"] == "mutex" || it["kind"] == "trap");
            for (set, member) in
                sets.flat_map(|set| list(&set["members"]).iter().map(move |member| (set, member)))
            {
                let places = list(&member["places"]);
                let breaks = |marking: &Marking| {
                    let states = marking.enumerate().map(|(id, &state)| {
                        let component = &net.components()[id];
                        format!(
                            "{} {}",
                            component.name, system.types[component.component_type].states[state].name
                        )
                    });
                    let marked = states.filter(|state| places.contains(&json!(state))).count();
                    marked == 0 || marked > 1 && set["kind"] == "mutex"
                };
                plain::explore(&net, 10_000, |marking| assert!(!breaks(marking), "{path}: {places:?}"));
                checked += 1;
            }
        }
    }
    assert!(checked >= 12, "{checked}");
}

#[test]
fn a_family_that_is_explained_in_parts_has_all_its_members() {
    let shown = evidence(&example("chains/elevator.rws"), "fall");
    let floors = [1, 2, 3].map(|floor| [format!("Floor#{floor} here"), format!("Door#{floor} closed")]);
    assert_eq!(each(&shown["explanation"]["invariants"][0]["members"], "places"), json!(floors));
}

#[test]
fn a_proof_without_invariants_is_described_in_words() {
    for (path, property) in [("tricky/one-port.rws", "late"), ("philosophers/everybody-eats.rws", "eats")] {
        let shown = evidence(&example(path), property);
        assert!(list(&shown["explanation"]["remarks"]).len() > 1, "{path}");
        assert!(shown["remarks"].to_string().contains("accepted by a checker"), "{path}");
    }
}

#[test]
fn certificates_are_accepted_and_forged_ones_rejected() {
    let ring = ModelText::new("ring.rs", example("ring.rs").text + "live served = idle ~> busy;");
    let two_tokens = ModelText::new("ring.rs", ring.text.replace("Node(", "Node[busy]("));
    for (id, table) in [("two_tokens", "/proof/proof/configurations"), ("served", "/proof/configurations")] {
        let accepts = |model: &ModelText, text: &str| {
            call("certify", json!({ "model": model, "certificate": text })).unwrap()["accepted"] == true
        };
        let shown = evidence(&ring, id);
        let text = shown["certificate"].as_str().unwrap();
        assert!(accepts(&ring, text));
        let mut forged: Value = serde_json::from_str(text).unwrap();
        *forged.pointer_mut(table).unwrap() = json!([]);
        assert!(!accepts(&ring, &forged.to_string()));
        if id == "two_tokens" {
            assert!(!accepts(&two_tokens, text));
        }
        assert!(!accepts(&ring, &text.replace(id, "other")));
        assert!(!accepts(&ring, &text[1..]));
    }
}
