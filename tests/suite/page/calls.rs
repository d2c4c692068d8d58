//! Calls of the page as JSON in and out, for the other tests; and the tests of `model`, `draw` and `crosscheck`.

use std::sync::Mutex;

use itertools::Itertools;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, from_value, json};

use paramcheck::Budget;
use paramcheck::page::{self, Model, Refusal};

/// A model of each language.
pub(super) const OF_EACH: [&str; 5] =
    ["ring.rs", "ccs/vending-bad.ccs", "chor/stock.chor", "labs/faults.labs", "rcheck/lock.rcp"];

pub(super) fn example(path: &str) -> Model {
    let name = format!("{}/examples/{path}", env!("CARGO_MANIFEST_DIR"));
    Model::new(&name, std::fs::read_to_string(&name).unwrap())
}

/// The answer, or the message of the refusal.
pub(super) fn call<R: DeserializeOwned, A: Serialize>(
    call: fn(&R, &Budget) -> Result<A, Refusal>,
    request: Value,
) -> Result<Value, String> {
    call(&from_value(request).unwrap(), &Budget::unlimited())
        .map(|answer| json!(answer))
        .map_err(|why| why.message)
}

/// The lines of the answer to `ask`.
pub(super) fn events(request: Value) -> Vec<Value> {
    let all = Mutex::new(Vec::new());
    let end = page::ask(&from_value(request).unwrap(), &Budget::unlimited, &|event| {
        all.lock().unwrap().push(json!(event))
    });
    all.into_inner().unwrap().into_iter().chain(end.err().map(|refusal| json!(refusal))).collect()
}

pub(super) fn evidence(model: &Model, id: &str) -> Value {
    let all = events(json!({ "model": model, "questions": [id] }));
    all.iter().find_map(|event| event.get("evidence")).unwrap_or_else(|| panic!("{all:?}")).clone()
}

pub(super) fn list(value: &Value) -> &[Value] {
    value.as_array().unwrap_or_else(|| panic!("no list: {value}"))
}

/// The list of this member of each.
pub(super) fn each(values: &Value, member: &str) -> Value {
    list(values).iter().map(|value| value[member].clone()).collect()
}

#[test]
fn a_model_of_each_language_has_questions_and_pictures() {
    for (path, language) in OF_EACH.into_iter().zip(["rewriting", "ccs", "choreography", "labs", "rcheck"]) {
        let model = example(path);
        let about = call(page::model, json!({ "model": model })).unwrap();
        assert_eq!(about["language"], language);
        assert!(about["pictures"][0]["svg"].is_string(), "{path}");
        assert_eq!(list(&about["sizes"]).is_empty(), language != "rewriting");
        let question = list(&about["questions"]).iter().rfind(|one| one["line"].is_u64()).unwrap();
        let line = model.text.lines().nth(question["line"].as_u64().unwrap() as usize - 1).unwrap();
        assert!(
            line.contains(question["name"].as_str().unwrap().split(' ').next().unwrap()),
            "{path}: {line}"
        );
    }
}

#[test]
fn parameters_are_named_before_they_have_values() {
    let text = "system { extern = _n spawn = A: _n } agent A { interface = x: 0 Behavior = x <- 1 }";
    let about = |given: &[&str]| {
        call(page::model, json!({ "model": { "name": "a.labs", "text": text, "parameters": given } }))
    };
    let bare = about(&[]).unwrap();
    assert_eq!((&bare["parameters"], &bare["system"]), (&json!(["n"]), &Value::Null));
    assert_eq!(about(&["n=3"]).unwrap()["system"], "3 A");
    assert!(about(&["n=999999999999"]).unwrap()["system"].is_null());
    assert!(about(&["n"]).is_err() && about(&["n=1", "n=2"]).is_err());
}

#[test]
fn a_size_without_an_instance_gives_the_next() {
    let model = example("philosophers/alt-philo-asym.rs");
    let size = |size: usize| {
        call(page::draw, json!({ "model": model, "instance": { "size": size } })).unwrap()["size"].clone()
    };
    assert_eq!([0, 7, 12].map(size), [6, 8, 12]);
    let sizes = &call(page::model, json!({ "model": model })).unwrap()["sizes"];
    assert_eq!(*sizes, json!((6..=100).step_by(2).collect_vec()));
}

#[test]
fn both_ways_to_decide_agree_in_every_language() {
    let mut seen = Vec::new();
    for path in OF_EACH.into_iter().chain(["philosophers/alt-philo-sym.rs", "stars/printer.rs"]) {
        let table = call(page::crosscheck, json!({ "model": example(path), "max_size": 6 })).unwrap();
        for row in list(&table["rows"]) {
            assert_eq!(list(&row["cells"]).len(), list(&table["columns"]).len());
            let mut cells = list(&row["cells"]).iter();
            let last = cells.rfind(|cell| cell["verdict"].is_string() || !path.ends_with(".rs")).unwrap();
            assert!(row["agrees"] == true && last["verdict"] == row["verdict"], "{path}: {row}");
            seen.push(row["verdict"].clone());
        }
    }
    assert!(seen.len() > 15 && seen.contains(&json!("violated")));
}
