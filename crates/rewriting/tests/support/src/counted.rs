//! The models with variables whose states have been counted independently.

use std::collections::BTreeMap;
use std::sync::Arc;

use paramcheck_expected::Outcome;
use paramcheck_interface::CheckResult;
use paramcheck_test_support::corpus::{self, Entry};
use paramcheck_text::source::SourceFile;

const FOLDERS: [&str; 2] = ["tests/cases/rewriting/variables", "examples/variables"];

/// A model with its entries in `expected.toml`.
pub struct Case {
    /// The text of the model.
    pub source: Arc<SourceFile>,
    /// The number of states of each size.
    pub states: BTreeMap<usize, u64>,
    /// Whether the model has no expansion.
    pub is_relational: bool,
    /// The expected outcome of each property.
    pub properties: BTreeMap<String, Outcome>,
}

/// The models whose states have been counted independently.
pub fn cases() -> Vec<Case> {
    let all = Vec::from_iter(FOLDERS.into_iter().flat_map(corpus::entries));
    let mut cases = Vec::new();
    for entries in all.chunk_by(|first, second| text(first) == text(second)) {
        let notes = &entries[0].case.configuration.notes;
        let Some(states) = notes.get("states") else { continue };
        let results = entries.iter().flat_map(|entry| &entry.case.results);
        cases.push(Case {
            source: Arc::new(SourceFile::new(entries[0].source.name.as_str(), text(&entries[0]))),
            states: serde_json::from_value(states.clone()).unwrap(),
            is_relational: notes["fragment"] == "relational",
            properties: results.map(|result| (result.property.clone(), result.outcome.clone())).collect(),
        });
    }
    assert!(cases.len() >= 46);
    cases
}

/// Returns the text of a model, in which the constants that are 0 by default have their values for this entry.
fn text(entry: &Entry) -> String {
    let mut text = entry.source.text.clone();
    for (name, value) in &entry.case.configuration.settings.parameters {
        text = text.replace(&format!("const {name} = 0;"), &format!("const {name} = {value};"));
    }
    text
}

impl Case {
    /// Each listed property with its result.
    pub fn paired<'a>(
        &'a self,
        results: &'a [CheckResult],
    ) -> impl Iterator<Item = (&'a Outcome, &'a CheckResult)> {
        self.properties.iter().map(move |(name, expected)| {
            let result = results.iter().find(|result| result.property.name == *name);
            (expected, result.unwrap_or_else(|| panic!("{}: no result for {name}", self.source.name)))
        })
    }
}

/// The smallest size above 1 at which a case has all its violations and, if possible, at least ten states.
pub fn interesting_size(case: &Case) -> usize {
    let violated = case.properties.values().filter_map(|expected| expected.size);
    let least = violated.fold(2, usize::max);
    let sizes = || case.states.iter().filter(|(size, _)| **size >= least);
    sizes().find(|(_, states)| **states >= 10).or(sizes().next()).map_or(least, |(size, _)| *size)
}
