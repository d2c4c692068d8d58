//! Renames symbols.
//!
//! The renamed text is analyzed before the edit is offered. Every name must denote the same symbol as before,
//! and the diagnostics must be unchanged. This single rule rejects invalid names, keywords, clashes and
//! shadowing.

use std::sync::Arc;

use itertools::Itertools;
use lsp_types::TextEdit;
use paramcheck_interface::editor::Index;
use paramcheck_text::source::{SourceFile, Span};

use crate::analysis::{Analysis, MAX_DOCUMENT_BYTES};
use crate::document::Document;
use crate::messages::WorkspaceEdit;

/// Returns the edit that renames the symbol at the byte `offset`.
///
/// # Errors
/// There is no unique symbol at `offset`, or the symbol cannot have the new name. The error is a message for
/// the user.
pub(crate) fn rename(document: &Document, offset: usize, new_name: &str) -> Result<WorkspaceEdit, String> {
    let before = document.analysis();
    let spans_of = |symbol| before.index.of(symbol).map(|occurrence| occurrence.span).dedup().collect_vec();
    let symbol = match before.index.at(offset) {
        [] => return Err("there is no symbol at this position".to_owned()),
        // Symbols that always occur together, such as a state and an enumeration value, are renamed together.
        names if names.iter().map(|name| spans_of(name.symbol)).all_equal() => names[0].symbol,
        names => {
            let symbols = names.iter().filter_map(|name| before.index.symbols.get(name.symbol));
            let parents = symbols.map(|symbol| format!("`{}`", symbol.parent)).join(" and ");
            return Err(format!(
                "this name refers to members of {parents}: qualify it, then rename one of them"
            ));
        }
    };
    let spans = spans_of(symbol);
    if spans.len().saturating_mul(new_name.len()) > MAX_DOCUMENT_BYTES {
        return Err("the new name is too long".to_owned());
    }
    let text = replace(&document.source.text, &spans, new_name);
    let after = document.analyze(&Arc::new(SourceFile::new(&document.source.name, text)));
    let codes =
        |analysis: &Analysis| analysis.diagnostics.iter().map(|found| found.code.id).sorted().collect_vec();
    let known = codes(before);
    if let Some(new) = after.diagnostics.iter().find(|found| known.binary_search(&found.code.id).is_err()) {
        return Err(format!("cannot rename to `{new_name}`: {}", new.message));
    }
    let has_name = after.index.symbols.get(symbol).is_some_and(|renamed| renamed.name == new_name);
    if !has_name || !is_isomorphic(&before.index, &after.index) || known != codes(&after) {
        return Err(format!(
            "cannot rename to `{new_name}`: the name is already in use or is not valid here"
        ));
    }
    let edits =
        spans.iter().map(|&span| TextEdit { range: document.range(span), new_text: new_name.to_owned() });
    Ok(WorkspaceEdit { changes: [(document.uri.clone(), edits.collect())].into() })
}

/// Replaces each of `spans` in `text`. The spans must be in ascending order.
fn replace(text: &str, spans: &[Span], replacement: &str) -> String {
    let starts = std::iter::once(0).chain(spans.iter().map(|span| span.end));
    let ends = spans.iter().map(|span| span.start).chain([text.len()]);
    starts.zip(ends).filter_map(|(start, end)| text.get(start..end)).join(replacement)
}

/// Whether corresponding occurrences denote corresponding symbols of the same kind.
fn is_isomorphic(before: &Index, after: &Index) -> bool {
    let shape = |index: &Index| {
        let kinds = index.symbols.iter().map(|symbol| symbol.kind).collect_vec();
        (kinds, index.occurrences.iter().map(|occurrence| occurrence.symbol).collect_vec())
    };
    shape(before) == shape(after)
}
