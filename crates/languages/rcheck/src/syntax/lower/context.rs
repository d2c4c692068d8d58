//! The limits and the state that all phases of lowering share.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::syntax::codes::meaning::UNKNOWN_NAME;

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
    /// Whether the keyword for the channel of a message has been used.
    pub(super) has_channel_keyword: bool,
    /// The first use of `ch` in place of that keyword.
    pub(super) channel_alias: Option<Span>,
}

impl<'f> Context<'f> {
    pub(super) fn new(text: &'f str) -> Self {
        Context {
            diagnostics: Vec::new(),
            guards: Vec::new(),
            nodes: 0,
            text,
            has_channel_keyword: false,
            channel_alias: None,
        }
    }

    /// Reports `ch` in a text that also says `channel`. It is then a misspelled variable, and `channel == ch` would always hold.
    pub(super) fn reject_mixed_spellings(&mut self) {
        if let (Some(span), true) = (self.channel_alias, self.has_channel_keyword) {
            let unknown = Diagnostic::new(
                &UNKNOWN_NAME,
                "unknown variable, constant or instance `ch`",
                span,
                "not declared",
            );
            self.report(
                unknown.help("for the channel of the message, write either `channel` or `ch` throughout"),
            );
        }
    }

    pub(super) fn report(&mut self, diagnostic: Diagnostic) {
        self.diagnostics.push(diagnostic);
    }

    pub(super) fn is_error_free(&self) -> bool {
        !self.diagnostics.iter().any(Diagnostic::is_error)
    }
}
