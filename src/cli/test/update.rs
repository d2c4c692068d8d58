//! Editing an `expected.toml` in place. Comments, order and the other entries are preserved.

use paramcheck_interface::Bug;
use paramcheck_text::line::keep_endings;
use toml_edit::{Array, DocumentMut, InlineTable, Item, TableLike, Value, table};

use crate::cli::expected::Outcome;

/// The start of a new file.
const HEADER: &str =
    "# The expected result for each property of each model. `paramcheck test` checks them.\n\n";

/// A change to the cases of one model.
pub(super) enum Edit {
    /// Removes all cases of this file.
    RemoveFile(String),
    /// Sets or removes one result.
    Result {
        file: String,
        /// The position among the cases of `file`.
        case: usize,
        property: String,
        outcome: Option<Outcome>,
    },
}

/// Applies edits to a valid text.
pub(super) fn apply(text: &str, edits: &[Edit]) -> Result<String, Bug> {
    let mut document: DocumentMut = text.parse().map_err(Bug::new)?;
    for edit in edits {
        match edit {
            Edit::RemoveFile(file) => _ = document.remove(file),
            Edit::Result { file, case, property, outcome } => {
                let item = document.entry(file).or_insert_with(table);
                let table = match item {
                    Item::ArrayOfTables(cases) => cases.get_mut(*case).map(|case| case as &mut dyn TableLike),
                    item => item.as_table_like_mut(),
                };
                set(
                    table.ok_or_else(|| Bug::new(format!("`{file}` has no case {case}")))?,
                    property,
                    outcome.as_ref(),
                );
                // An inline table has no comments, and its spacing depends on which entry is last.
                document.get_mut(file).and_then(Item::as_inline_table_mut).map(InlineTable::fmt);
            }
        }
    }
    let header = if text.is_empty() { HEADER } else { "" };
    Ok(keep_endings(text, &format!("{header}{document}")))
}

fn set(table: &mut dyn TableLike, property: &str, outcome: Option<&Outcome>) {
    let Some(mut value) = outcome.map(value) else { return drop(table.remove(property)) };
    match table.get_mut(property) {
        Some(item) => {
            *value.decor_mut() = item.as_value().map(Value::decor).cloned().unwrap_or_default();
            *item = Item::Value(value);
        }
        None => _ = table.insert(property, Item::Value(value)),
    }
}

fn value(outcome: &Outcome) -> Value {
    let number = |count: usize| Value::from(i64::try_from(count).unwrap_or(i64::MAX));
    let verdict = Value::from(outcome.verdict.name());
    let entries = [
        Some(outcome.size.map_or(("verdict", verdict.clone()), |size| ("violated", number(size)))),
        outcome.steps.map(|steps| ("steps", number(steps))),
        outcome.kinds.as_ref().map(|kinds| ("kinds", Array::from_iter(kinds).into())),
        outcome.fairness.map(|fairness| ("fairness", fairness.name().into())),
    ];
    let table = InlineTable::from_iter(entries.into_iter().flatten());
    if table.len() == 1 && outcome.size.is_none() { verdict } else { table.into() }
}
