//! The heading of a model, and the parts of a result that the text above it has already stated.
//!
//! A verdict may leave a part of its scope to the heading only if the model itself states that part. Any other
//! restriction, such as a bound, stays in its line. Without a heading, as with `--quiet`, nothing is omitted.

use std::collections::{BTreeMap, BTreeSet};

use paramcheck_driver::text;
use paramcheck_interface::{CheckResult, Extent, Scope, Summary, Symbolic, Verdict};

/// The details of an unknown result that other results repeat if they rely on the same lemma.
const SHARED_DETAILS: [&str; 4] =
    ["failing-steps", "counterexample-to-induction", "reachable-state", "open-obligation"];

/// Formats the title of a model with what holds for all its results: `System, any number of Node, unbounded nat`.
pub(super) fn heading(Summary { title, scope, .. }: &Summary) -> String {
    let mut heading = title.clone();

    // The title of selected instances has their bounds.
    let is_selected = scope.extent != Extent::AllSizes;
    if !is_selected && !scope.bounds.is_empty() {
        heading += &format!(", {}", text::with_bounds("", &scope.bounds));
    }
    if is_selected || stated_assumptions(scope).is_some() {
        heading += &text::symbolic(scope);
    }
    heading
}

/// Returns the symbolic parameters of a scope, if only the model's own assumptions restrict them.
fn stated_assumptions(scope: &Scope) -> Option<&Symbolic> {
    scope.symbolic.as_ref().filter(|symbolic| matches!(symbolic, Symbolic::All { is_stated: true, .. }))
}

/// The text that has been printed about a model so far, starting with its heading.
pub(super) struct Printed {
    /// The model's own assumptions, as they appear in the heading.
    assumptions: Option<Symbolic>,
    /// The notes on unknown results.
    notes: BTreeSet<String>,
    /// The commands that were the only advice of a result.
    commands: BTreeSet<Vec<String>>,
    /// The texts of the diagnoses, each with the property that showed it.
    diagnoses: BTreeMap<String, String>,
}

impl Printed {
    /// Starts below the heading of a model.
    pub(super) fn new(summary: &Summary) -> Self {
        let assumptions = stated_assumptions(&summary.scope).cloned();
        Printed { assumptions, notes: BTreeSet::new(), commands: BTreeSet::new(), diagnoses: BTreeMap::new() }
    }

    /// Removes from a result what has been printed before, and records the rest as printed.
    pub(super) fn omit_from(&mut self, result: &mut CheckResult) {
        if result.scope.symbolic == self.assumptions {
            result.scope.symbolic = None;
        }

        // A note on a proof or a counterexample may qualify it, so each of them keeps its own.
        if result.verdict() == Verdict::Unknown {
            result.remarks.retain(|note| self.notes.insert(note.clone()));
        }

        for detail in result.details.iter_mut().filter(|detail| SHARED_DETAILS.contains(&detail.key)) {
            if let Some(first) = self.diagnoses.get(&detail.text) {
                detail.text = format!("as for `{first}`");
            } else {
                self.diagnoses.insert(detail.text.clone(), result.property.name.clone());
            }
        }

        if let [advice] = &result.advice[..]
            && !advice.command.is_empty()
            && !self.commands.insert(advice.command.clone())
        {
            result.advice.clear();
        }
    }
}
