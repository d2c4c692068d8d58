//! The limits and the state that all phases of lowering share.

use paramcheck_text::diagnostic::Diagnostic;

/// The maximum number of instances in a system.
pub const MAX_INSTANCES: usize = 10_000;

/// The maximum total number of expression nodes, with guards inlined and quantifiers expanded.
pub const MAX_NODES: usize = 1_000_000;

/// The shared state of lowering.
pub(super) struct Context<'f> {
    pub(super) diagnostics: Vec<Diagnostic>,
    /// The stack of guards that are being inlined.
    pub(super) guards: Vec<usize>,
    /// The number of nodes created so far.
    pub(super) nodes: usize,
    pub(super) text: &'f str,
}

impl Context<'_> {
    pub(super) fn report(&mut self, diagnostic: Diagnostic) {
        self.diagnostics.push(diagnostic);
    }

    pub(super) fn is_error_free(&self) -> bool {
        !self.diagnostics.iter().any(Diagnostic::is_error)
    }
}
