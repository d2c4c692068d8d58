//! The table of classic systems, which lists the invariants that prove each property.

use itertools::Itertools;
use paramcheck_rewriting_test_support as support;
use paramcheck_test_support::scale;
use serde_json::Value;

use super::run;

/// Builds the table row of a model from its results.
fn row(model: &str) -> String {
    let path = support::read(model).name;
    let output = run(&[&path, "--json", "--max-states", "10000"]).output;
    let document: Value = serde_json::from_str(&output).unwrap();
    let mut proved = Vec::new();
    let mut open = Vec::new();
    for result in document["results"].as_array().unwrap() {
        let name = format!("`{}`", result["property"].as_str().unwrap());
        match result["verdict"].as_str().unwrap() {
            "proved" => {
                let kinds = result["proof"]["invariants"].as_array().unwrap();
                let by = kinds.iter().map(|kind| kind.as_str().unwrap()).join(" + ");
                let by = if by.is_empty() { "no invariant".to_owned() } else { by };
                proved.push((by, name));
            }
            "violated" => open.push(format!("{name} ({})", result["scope"]["size"])),
            verdict => open.push(format!("{name} {verdict}")),
        }
    }
    let proved = proved.into_iter().into_group_map().into_iter().sorted();
    let proved = proved.map(|(by, errors)| format!("{} by {by}", errors.join(", "))).join("; ");
    format!("| [`{model}`](../../{path}) | {proved} | {} |", open.join(", "))
}

#[test]
fn the_table_lists_the_invariants_of_each_proof() {
    let models =
        ["classic", "quantified"].into_iter().flat_map(support::expected).map(|entry| entry.0).dedup();
    let rows =
        include_str!("../../../examples/classic/README.md").lines().filter(|line| line.starts_with("| ["));

    let mut changed = Vec::new();
    for (model, shown) in scale::every(5, 1, models.zip_eq(rows)) {
        let actual = row(&model);
        if actual != shown {
            changed.push(actual);
        }
    }
    assert!(changed.is_empty(), "these rows have changed:\n{}", changed.join("\n"));
}
