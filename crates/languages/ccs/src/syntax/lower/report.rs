//! The diagnostics of lowering, and source locations that several passes refer to.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::MAX_DIAGNOSTICS;
use paramcheck_text::source::Span;

use crate::syntax::ast::{CheckItem, Goal, Item, Model, Process, SystemItem};

/// The diagnostics collected so far.
#[derive(Default)]
pub(super) struct Report {
    pub(super) diagnostics: Vec<Diagnostic>,
}

impl Report {
    /// Adds a diagnostic, unless the report is full.
    pub(super) fn push(&mut self, diagnostic: Diagnostic) {
        if !self.is_full() {
            self.diagnostics.push(diagnostic);
        }
    }

    /// Whether the report has more diagnostics than will be shown.
    pub(super) fn is_full(&self) -> bool {
        self.diagnostics.len() > MAX_DIAGNOSTICS
    }

    pub(super) fn has_errors(&self) -> bool {
        self.diagnostics.iter().any(Diagnostic::is_error)
    }
}

/// Returns the `system` items, in source order.
pub(super) fn systems(model: &Model) -> impl Iterator<Item = &SystemItem> {
    model.items.iter().filter_map(|item| match item {
        Item::System(system) => Some(system),
        _ => None,
    })
}

/// Returns the processes that properties compare, in source order.
pub(super) fn compared(model: &Model) -> impl Iterator<Item = &Process> {
    let lists = model.items.iter().filter_map(|item| match item {
        Item::Check(CheckItem { goal: Goal::Comparison(_, sides), .. }) => Some(&sides[..]),
        Item::Check(CheckItem { goal: Goal::Satisfaction { process, .. }, .. }) => {
            Some(std::slice::from_ref(process))
        }
        _ => None,
    });
    lists.flatten().flatten()
}

/// Returns the empty span at the end of the last item.
pub(super) fn end(model: &Model) -> Span {
    let end = model.items.last().map_or(0, |item| item.span().end);
    Span::new(end, end)
}
