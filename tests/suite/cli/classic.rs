//! The table of classic systems, which lists the invariants that prove each property.

use itertools::Itertools;
use paramcheck_rewriting_test_support as support;
use paramcheck_test_support::scale;
use serde_json::Value;

use super::{file, folder, run, run_with};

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

/// A model with any number of coins. One coin is thrown together with `others`.
fn coins(name: &str, others: &str) -> String {
    let text = format!(
        "component Coin {{ states head, tail; init head; * -throw-> head; * -throw-> tail; }}
         link coin(x) = <throw(x) {others}>;
         Coins() <- new x . <coin(x)> (Coin(x), Coins()) | new x . <coin(x)> Coin(x);"
    );
    file(&folder(name), "coins.rws", text)
}

#[test]
fn a_state_with_too_many_steps_ends_at_a_limit() {
    let printed = run_with(&["step", &coins("many-choices", "all throw"), "--size", "70"], "").output_of(0);
    assert!(printed.contains("the work limit was reached"), "{printed}");
}

#[test]
fn an_instance_with_too_many_choices_is_rejected() {
    let model = coins("many-picks", &"some throw ".repeat(5));
    let run = run_with(&["step", &model, "--size", "1000"], "");
    assert!(run.code == 2 && run.errors.contains("transitions"), "{run:?}");
}
