//! Diagnostics: errors and warnings about a source text, with their locations and hints.
//!
//! A [`Diagnostic`] is plain data with a stable [`Code`]. Parsers and lowering passes create diagnostics, and
//! [`render`] turns them into text with source lines and carets. Nothing here prints.

use crate::source::Span;

/// The severity of a diagnostic.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Severity {
    /// The input is invalid, so no property is checked.
    Error,
    /// The model is valid, but may not mean what its author intended.
    Warning,
}

/// A source span with an annotation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Label {
    /// The span to underline.
    pub span: Span,
    /// The annotation, which may be empty.
    pub text: String,
}

/// An error or warning about a source text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// The stable code, such as `E0201`, which `paramcheck explain` describes.
    pub code: Code,
    /// One sentence, without a final period.
    pub message: String,
    /// The annotated spans. The first is the primary span.
    pub labels: Vec<Label>,
    /// A suggested fix, if one is known.
    pub help: Option<String>,
}

impl Diagnostic {
    /// Creates a diagnostic with its primary span and that span's label.
    pub fn new(code: Code, message: impl Into<String>, span: Span, label: impl Into<String>) -> Self {
        Diagnostic {
            code,
            message: message.into(),
            labels: vec![Label { span, text: label.into() }],
            help: None,
        }
    }

    /// Adds a secondary span.
    #[must_use]
    pub fn label(mut self, span: Span, text: impl Into<String>) -> Self {
        self.labels.push(Label { span, text: text.into() });
        self
    }

    /// Sets the suggested fix.
    #[must_use]
    pub fn help(mut self, text: impl Into<String>) -> Self {
        self.help = Some(text.into());
        self
    }

    /// Returns the primary span.
    pub fn span(&self) -> Span {
        self.labels.first().map_or(Span::default(), |label| label.span)
    }

    /// Whether this is an error rather than a warning.
    pub fn is_error(&self) -> bool {
        self.code.severity == Severity::Error
    }
}

/// A kind of diagnostic. [`codes`] has one static value for each kind.
pub type Code = &'static CodeInfo;

/// The description of a kind of diagnostic.
#[derive(Debug, PartialEq, Eq)]
pub struct CodeInfo {
    /// The stable code: `E` or `W` and four digits. Codes are never reused.
    pub id: &'static str,
    /// The severity of diagnostics of this kind.
    pub severity: Severity,
}

impl CodeInfo {
    /// Returns the code with this id, whose first letter determines the severity.
    pub const fn new(id: &'static str) -> Self {
        let severity = if id.as_bytes()[0] == b'W' { Severity::Warning } else { Severity::Error };
        CodeInfo { id, severity }
    }
}

pub mod codes;
pub mod render;
