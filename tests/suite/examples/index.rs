//! The index `examples/README.md` against the models and their `expected.toml`: it lists each model exactly
//! once, and names the errors and checks that are not proved. Its descriptions of models are for readers.

use std::collections::BTreeMap;
use std::fs;

use itertools::Itertools;
use paramcheck::cli::expected::{Case, Expectation};
use paramcheck::{Fairness, Verdict};

use super::examples;
use crate::suite::support::corpus;

/// The errors and checks that the index lists as not proved, per model.
fn listed(text: &str) -> BTreeMap<String, Vec<String>> {
    let mut listed: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for row in text.lines().filter(|line| line.starts_with("| [`")) {
        let cells: Vec<_> = row.trim_matches('|').split('|').map(str::trim).collect();
        let [link, _, open] = cells[..] else { panic!("not a row of three cells: {row}") };
        let model = link.split('`').nth(1).unwrap();
        assert_eq!(link, format!("[`{model}`]({model})"));
        listed.entry(model.to_owned()).or_default().push(open.to_owned());
    }
    listed
}

/// The settings by which a later case differs from the first, if they are its fairness or schedule.
fn variant(first: &Case, later: &Case) -> Option<String> {
    let (usual, settings) = (&first.configuration.settings, &later.configuration.settings);
    match settings.fairness {
        _ if (&usual.parameters, &usual.options) != (&settings.parameters, &settings.options) => None,
        Some(fairness @ (Fairness::Weak | Fairness::Strong)) => Some(format!("{} fairness", fairness.name())),
        _ => (settings.schedule != usual.schedule).then(|| settings.schedule.name().to_owned()),
    }
}

/// The properties that the first case of a model does not prove, with the size of the smallest counterexample or
/// the settings under which they are proved.
fn cell(cases: &[&Case]) -> String {
    let open = cases[0].results.iter().filter(|result| result.outcome.verdict != Verdict::Proved);
    let open =
        open.sorted_by_key(|result| &result.property).map(|Expectation { property, outcome, .. }| {
            let is_proof = |result: &Expectation| {
                result.property == *property && result.outcome.verdict == Verdict::Proved
            };
            let proofs = cases.iter().filter(|case| case.results.iter().any(is_proof));
            match (outcome.size, proofs.filter_map(|case| variant(cases[0], case)).join(", ")) {
                _ if outcome.verdict == Verdict::Unknown => format!("`{property}` unknown"),
                (Some(size), _) => format!("`{property}` ({size})"),
                (None, proofs) if proofs.is_empty() => format!("`{property}`"),
                (None, proofs) => format!("`{property}` (proved: {proofs})"),
            }
        });
    open.reduce(|list, item| format!("{list}, {item}")).unwrap_or_else(|| "none".to_owned())
}

#[test]
fn the_index_names_each_model_once_with_what_is_not_proved() {
    let mut right = BTreeMap::new();
    for folder in corpus::folders("examples") {
        let cases = corpus::expectations(&folder).cases;
        for (model, cases) in cases.iter().into_group_map_by(|case| &case.file) {
            let path = format!("{folder}/{model}");
            right.insert(path["examples/".len()..].to_owned(), vec![cell(&cases)]);
        }
    }
    let index = fs::read_to_string(examples().join("README.md")).unwrap();
    pretty_assertions::assert_eq!(listed(&index), right);
}
