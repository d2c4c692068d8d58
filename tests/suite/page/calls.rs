//! Calls of the API as JSON, checked against the schema; and the tests of `model`, `draw` and `crosscheck`.

use std::sync::Mutex;

use itertools::Itertools;
use paramcheck::Budget;
use paramcheck::languages::{ALL, Languages};
use paramcheck::page::{self, Example, ModelText, Rejection, Report, Reported};
use paramcheck_interface::Failure;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, from_value, json};

use crate::suite::cli::schema::assert_valid;

/// A model of each language.
pub(super) const OF_EACH: [&str; 5] =
    ["ring.rs", "ccs/vending-bad.ccs", "chor/repair.chor", "labs/faults.labs", "rcheck/lock.rcp"];

pub(super) fn read(path: &str) -> ModelText {
    ModelText::new(path, std::fs::read_to_string(path).unwrap())
}

pub(super) fn example(path: &str) -> ModelText {
    read(&format!("examples/{path}"))
}

/// Makes a call, and returns the response or the rejection message.
pub(super) fn call(name: &str, request: Value) -> Result<Value, String> {
    fn with<R: DeserializeOwned, A: Serialize>(
        call: fn(Languages, &R, &Budget) -> Result<A, Failure>,
        request: Value,
    ) -> Result<Value, Failure> {
        call(ALL, &from_value(request).unwrap(), &Budget::unlimited()).map(|response| json!(response))
    }
    assert_valid(&format!("Calls/properties/{name}/properties/request"), &request);
    let result = match name {
        "model" => with(page::model, request),
        "draw" => with(page::draw, request),
        "explain" => with(page::explain, request),
        "certify" => with(page::certify, request),
        "step" => with(page::step, request),
        "crosscheck" => with(page::crosscheck, request),
        _ => panic!("no call `{name}`"),
    };
    match &result {
        Ok(response) => assert_valid(&format!("Calls/properties/{name}/properties/response"), response),
        Err(failure) => assert!(!matches!(failure, Failure::Bug(_)), "{failure}"),
    }
    result.map_err(|failure| failure.to_string())
}

/// The events that `check` streams.
pub(super) fn events(request: Value) -> Vec<Value> {
    let all = Mutex::new(Vec::new());
    let keep = |event| all.lock().unwrap().push(json!(event));
    let rejection = page::check(ALL, &from_value(request).unwrap(), &Budget::unlimited(), &keep).err();
    let mut all = all.into_inner().unwrap();
    all.iter().for_each(|event| assert_valid("StreamEvent", event));
    all.extend(rejection.map(|it| json!(Rejection::from(it))).inspect(|it| assert_valid("Rejection", it)));
    all
}

pub(super) fn evidence(model: &ModelText, property: &str) -> Value {
    let all = events(json!({ "model": model, "properties": [property] }));
    let found = all.iter().find(|event| event["event"] == "evidence" && event["property"] == property);
    found.unwrap_or_else(|| panic!("{all:?}"))["evidence"].clone()
}

pub(super) fn list(value: &Value) -> &[Value] {
    value.as_array().unwrap_or_else(|| panic!("not a list: {value}"))
}

/// Extracts one member from each element of a list.
pub(super) fn each(values: &Value, member: &str) -> Value {
    list(values).iter().map(|value| value[member].clone()).collect()
}

#[test]
fn a_model_of_each_language_has_properties_and_pictures() {
    for (path, language) in OF_EACH.into_iter().zip(["rewriting", "ccs", "chor", "labs", "rcheck"]) {
        let about = call("model", json!({ "model": example(path) })).unwrap();
        assert_eq!(about["language"], language);
        assert!(about["pictures"][0]["svg"].is_string() && about["properties"][0].is_object(), "{path}");
        assert_eq!(list(&about["sizes"]).is_empty(), language != "rewriting");
    }
}

#[test]
fn parameters_are_named_before_they_have_values() {
    let text = "system { extern = _n spawn = A: _n } agent A { interface = x: 0 Behavior = x <- 1 }";
    let about = |parameters: Value| {
        let model = json!({ "name": "a.labs", "text": text, "settings": { "parameters": parameters } });
        call("model", json!({ "model": model })).unwrap()
    };
    let bare = about(json!({}));
    assert_eq!((&bare["parameters"], &bare["title"]), (&json!(["n"]), &Value::Null));
    assert_eq!(about(json!({ "n": 3 }))["title"], "3 A");
    assert!(about(json!({ "n": 999_999_999_999_i64 }))["title"].is_null());
}

#[test]
fn only_sizes_with_an_instance_are_offered_and_drawn() {
    let model = example("philosophers/alt-philo-asym.rws");
    let size = |size: usize| {
        call("draw", json!({ "model": model, "instance": { "size": size } })).ok()?["size"].as_u64()
    };
    assert_eq!([0, 7, 12].map(size), [None, None, Some(12)]);
    let sizes = &call("model", json!({ "model": model })).unwrap()["sizes"];
    assert_eq!(*sizes, json!((6..=100).step_by(2).collect_vec()));
}

#[test]
fn the_crosscheck_agrees_in_every_language() {
    let mut seen = Vec::new();
    for path in OF_EACH.into_iter().chain(["philosophers/alt-philo-sym.rws", "stars/printer.rws"]) {
        let table = call("crosscheck", json!({ "model": example(path), "max_size": 6 })).unwrap();
        for row in list(&table["comparisons"]) {
            assert_eq!(list(&row["by_size"]).len(), list(&table["sizes"]).len());
            assert_eq!(row["agrees"], true, "{path}: {row}");
            match list(&row["by_size"]).iter().rfind(|verdict| verdict.is_string() && *verdict != "unknown") {
                Some(largest) => assert_eq!(*largest, row["verdict"], "{path}: {row}"),
                None => assert!(row["text"].to_string().contains("confirms"), "{path}: {row}"),
            }
            seen.push(row["verdict"].clone());
        }
    }
    assert!(seen.len() > 15 && seen.contains(&json!("violated")));
}

#[test]
fn a_report_has_larger_proofs_and_a_crosscheck() {
    let ring = Example::of(example("ring.rs"));
    let time = std::time::Duration::MAX;
    let reported = Reported::new(ALL, ring, time, 1, &Budget::unlimited(), &|_| ()).unwrap();
    assert!(reported.crosscheck.is_some());
    assert!(reported.results.iter().all(|result| result.larger.last().unwrap().size == Some(12)));
    assert_valid("Report", &json!(Report::new("Ring".to_owned(), vec![reported])));
}
