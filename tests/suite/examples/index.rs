//! Checks the index `examples/README.md` against the `expected.toml` files. It must list each model exactly once,
//! with the properties that are not proved. The descriptions are not checked.

use std::collections::BTreeMap;
use std::fs;

use itertools::Itertools;
use paramcheck::cli::expected::{Case, Expectation};
use paramcheck::{Fairness, Verdict};

use super::examples;
use crate::suite::support::corpus;

/// Returns the "not proved" cells of the index, per model.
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

/// Names the fairness or schedule of `later`, if that is how it differs from `first`.
fn variant(first: &Case, later: &Case) -> Option<String> {
    let (usual, settings) = (&first.configuration.settings, &later.configuration.settings);
    match settings.fairness {
        _ if (&usual.parameters, &usual.options) != (&settings.parameters, &settings.options) => None,
        Some(fairness @ (Fairness::Weak | Fairness::Strong)) => Some(format!("{} fairness", fairness.name())),
        _ => (settings.schedule != usual.schedule).then(|| settings.schedule.name().to_owned()),
    }
}

/// Builds a model's "not proved" cell from its first case. Each property is followed by the size of its smallest
/// counterexample, or by the settings under which it is proved.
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
fn the_index_names_each_model_once_with_its_unproved_properties() {
    let mut expected = BTreeMap::new();
    for folder in corpus::folders("examples") {
        let cases = corpus::expectations(&folder).cases;
        for (model, cases) in cases.iter().into_group_map_by(|case| &case.file) {
            let path = format!("{folder}/{model}");
            expected.insert(path["examples/".len()..].to_owned(), vec![cell(&cases)]);
        }
    }
    let index = fs::read_to_string(examples().join("README.md")).unwrap();
    pretty_assertions::assert_eq!(listed(&index), expected);
}
