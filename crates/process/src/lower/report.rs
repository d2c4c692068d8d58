//! The diagnostics of lowering, and the places in the text that several steps point to.

use crate::ast::{Item, Model, SystemItem};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::MAX_DIAGNOSTICS;
use paramcheck_text::source::Span;

/// Collects what is wrong.
#[derive(Default)]
pub(super) struct Report {
    pub(super) diagnostics: Vec<Diagnostic>,
}

impl Report {
    /// Keeps a diagnostic, unless there are more than will be shown.
    pub(super) fn push(&mut self, diagnostic: Diagnostic) {
        if !self.is_full() {
            self.diagnostics.push(diagnostic);
        }
    }

    /// Whether there are as many as will be shown.
    pub(super) fn is_full(&self) -> bool {
        self.diagnostics.len() > MAX_DIAGNOSTICS
    }

    pub(super) fn has_errors(&self) -> bool {
        self.diagnostics.iter().any(Diagnostic::is_error)
    }
}

/// The places of all items that are not definitions or checks: the systems.
pub(super) fn systems(model: &Model) -> impl Iterator<Item = &SystemItem> {
    model.items.iter().filter_map(|item| match item {
        Item::System(system) => Some(system),
        _ => None,
    })
}

/// The end of the text as far as the tree knows it.
pub(super) fn end(model: &Model) -> Span {
    let end = model.items.last().map_or(0, |item| item.span().end);
    Span::new(end, end)
}
