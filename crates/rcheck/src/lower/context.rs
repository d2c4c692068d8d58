//! The limits and the state that all steps of lowering share.

use paramcheck_text::diagnostic::Diagnostic;

/// The most instances of a system.
pub const MAX_INSTANCES: usize = 10_000;

/// The most nodes of all expressions, with guards inlined and quantifiers expanded.
pub const MAX_NODES: usize = 1_000_000;

/// What the steps share.
pub(super) struct Context<'f> {
    pub(super) diagnostics: Vec<Diagnostic>,
    /// The guards that are being inlined.
    pub(super) guards: Vec<usize>,
    /// Nodes made so far.
    pub(super) nodes: usize,
    pub(super) text: &'f str,
}

impl Context<'_> {
    pub(super) fn report(&mut self, diagnostic: Diagnostic) {
        self.diagnostics.push(diagnostic);
    }

    pub(super) fn is_sound(&self) -> bool {
        !self.diagnostics.iter().any(Diagnostic::is_error)
    }
}
