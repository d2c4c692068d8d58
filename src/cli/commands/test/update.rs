//! Edits an `expected.toml` in place, preserving comments, order and other entries.

use paramcheck_expected::{Case, Outcome};
use paramcheck_interface::Bug;
use paramcheck_text::line::keep_endings;
use toml_edit::{Array, DocumentMut, InlineTable, Item, TableLike, Value, table};

/// The header of a new file.
const HEADER: &str =
    "# The expected result for each property of each model. `paramcheck test` checks them.\n\n";

/// Returns the text of `document`, with the line endings of `original`.
pub(super) fn text(document: &DocumentMut, original: &str) -> String {
    let header = if original.is_empty() { HEADER } else { "" };
    keep_endings(original, &format!("{header}{document}"))
}

/// Sets or removes one result of a case.
pub(super) fn set(document: &mut DocumentMut, case: &Case, key: &str, to: Option<Value>) -> Result<(), Bug> {
    let item = document.entry(&case.file).or_insert_with(table);
    let table = match &mut *item {
        Item::ArrayOfTables(cases) => cases.get_mut(case.position).map(|case| case as &mut dyn TableLike),
        item => item.as_table_like_mut(),
    };
    let table = table.ok_or_else(|| Bug::new(format!("`{}` has no case {}", case.file, case.position)))?;
    match (to, table.get_mut(key)) {
        (Some(mut value), Some(previous)) => {
            *value.decor_mut() = previous.as_value().map(Value::decor).cloned().unwrap_or_default();
            *previous = Item::Value(value);
        }
        (Some(value), None) => {
            table.insert(key, Item::Value(value));
        }
        (None, _) => {
            table.remove(key);
        }
    }
    // Reformat an inline table: it has no comments to lose, and its spacing depends on which entry is last.
    item.as_inline_table_mut().map(InlineTable::fmt);
    Ok(())
}

/// Converts an outcome to TOML.
pub(super) fn value(outcome: &Outcome) -> Value {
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
