//! Shortens the results of the properties that are declared as lemmas.
//!
//! A design may have one requirement and 24 lemmas. The proved ones then share a line, and so do the open ones, which the
//! table of failing steps describes:
//!
//! ```text
//! proved    each of 21 lemmas holds, for all sizes  (clause invariant, 4.1 s)
//! unknown   3 lemmas (agrees, vetted, justified), for all sizes: not proved  (9.7 s)
//! ```

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_interface::{CheckResult, Status, Verdict};

/// The results that wait for the end of a check.
#[derive(Default)]
pub(super) struct Lemmas {
    waiting: Vec<Arc<CheckResult>>,
    /// Whether the result of another property has shown the table of failing steps.
    has_table: bool,
}

/// One result that is printed for several lemmas.
pub(super) struct Shared {
    pub(super) result: CheckResult,
    /// The names of the lemmas.
    pub(super) names: Vec<String>,
}

impl Lemmas {
    /// Keeps a result for later, unless it should be printed at once. A violated lemma is, and so is a proof with a note.
    pub(super) fn keep(&mut self, result: &Arc<CheckResult>) -> bool {
        let is_kept = match result.verdict() {
            Verdict::Proved => result.property.is_lemma && result.remarks.is_empty(),
            Verdict::Unknown => result.property.is_lemma,
            Verdict::Violated => false,
        };
        if is_kept {
            self.waiting.push(Arc::clone(result));
        } else {
            self.has_table |= shows_table(result);
        }
        is_kept
    }

    /// Returns the results to print. Lemmas share one if their verdicts have the same scope and the same kind of evidence.
    pub(super) fn shared(mut self) -> Vec<Shared> {
        self.waiting
            .sort_by_key(|result| (!shows_table(result), result.property.span.map(|span| span.start)));
        let mut groups: Vec<Vec<Arc<CheckResult>>> = Vec::new();
        for result in self.waiting {
            match groups.iter_mut().find(|group| are_alike(&group[0], &result)) {
                Some(group) => group.push(result),
                None => groups.push(vec![result]),
            }
        }

        groups.sort_by_key(|group| group[0].verdict() != Verdict::Proved);
        groups.iter().map(|group| merged(group, self.has_table)).collect()
    }
}

/// Whether a result has the table, whose rows are indented. The other results only name their own steps.
fn shows_table(result: &CheckResult) -> bool {
    result.details.iter().any(|detail| detail.key == "failing-steps" && detail.text.contains("\n  "))
}

fn are_alike(first: &CheckResult, second: &CheckResult) -> bool {
    let is_alike = match (&first.status, &second.status) {
        (Status::Proved { proof }, Status::Proved { proof: other }) => proof.checked_by == other.checked_by,
        (Status::Unknown { unknown }, Status::Unknown { unknown: other }) => unknown.reason == other.reason,
        _ => false,
    };
    is_alike && first.scope == second.scope
}

/// Returns one result for a group. It keeps the diagnosis of the first lemma, unless another result `has_table`.
fn merged(group: &[Arc<CheckResult>], has_table: bool) -> Shared {
    let names = group.iter().map(|result| result.property.name.clone()).collect_vec();
    let mut result = CheckResult::clone(&group[0]);
    if result.verdict() == Verdict::Unknown && has_table {
        result.details.clear();
        result.advice.clear();
    }
    if group.len() == 1 {
        return Shared { result, names };
    }

    // A note that not all lemmas have says which one it is about.
    result.remarks.retain(|remark| group.iter().all(|other| other.remarks.contains(remark)));
    let common = result.remarks.clone();
    for other in group {
        let own = other.remarks.iter().filter(|remark| !common.contains(remark));
        result.remarks.extend(own.map(|remark| format!("for `{}`: {remark}", other.property.name)));
    }

    let count = group.len();
    result.elapsed = group.iter().map(|other| other.elapsed).fold(result.elapsed, Ord::max);
    match &mut result.status {
        Status::Proved { proof } => {
            let methods = group.iter().filter_map(|other| match &other.status {
                Status::Proved { proof } => Some(&proof.method),
                _ => None,
            });
            proof.method = methods.unique().join(", or ");
            result.property.name = format!("each of {count} lemmas");
            result.details.clear();
        }
        Status::Unknown { unknown } => {
            // The searches may have come less far for the other lemmas.
            let is_same = |other: &Arc<CheckResult>| matches!(&other.status, Status::Unknown { unknown: own } if own.text == unknown.text);
            if !group.iter().all(is_same) {
                unknown.text = "not proved".to_owned();
            }
            result.property.name = format!("{count} lemmas ({})", names.join(", "));
        }
        Status::Violated { .. } => unreachable!("a violated lemma is printed at once"),
    }
    Shared { result, names }
}
