//! Diagnostics as JSON, for `--json` and for the web page.

use paramcheck_text::diagnostic::{Diagnostic, Severity};
use paramcheck_text::source::{SourceFile, Span};
use serde::Serialize;

/// Returns the name of a severity, as used in text and JSON.
pub(crate) fn severity_name(severity: Severity) -> &'static str {
    if severity == Severity::Error { "error" } else { "warning" }
}

/// An error or a warning.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DiagnosticReport {
    /// The diagnostic code. `paramcheck explain CODE` describes it.
    pub code: &'static str,
    /// `error` or `warning`. A warning denied by `--deny` is an error.
    pub severity: &'static str,
    /// The message, in one sentence.
    pub message: String,
    /// A hint.
    pub help: Option<String>,
    /// The source to which positions refer: a file name, or an option such as `--error`.
    pub source: Option<String>,
    /// The primary position, if there is one.
    #[serde(flatten)]
    pub position: Option<Position>,
    /// All positions, the primary one first.
    pub labels: Vec<LabelReport>,
}

impl DiagnosticReport {
    /// Converts a diagnostic whose labels refer to `source`.
    pub fn new(diagnostic: &Diagnostic, severity: Severity, source: Option<&SourceFile>) -> Self {
        let source = if diagnostic.labels.is_empty() { None } else { source };
        let labels = diagnostic.labels.iter().filter_map(|label| {
            Some(LabelReport { position: Position::new(source?, label.span), text: label.text.clone() })
        });
        let labels: Vec<LabelReport> = labels.collect();
        DiagnosticReport {
            code: diagnostic.code.id,
            severity: severity_name(severity),
            message: diagnostic.message.clone(),
            help: diagnostic.help.clone(),
            source: source.map(|source| source.name.clone()),
            position: labels.first().map(|label| label.position),
            labels,
        }
    }
}

/// A position with a label.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct LabelReport {
    /// The position.
    #[serde(flatten)]
    pub position: Position,
    /// The label; may be empty.
    pub text: String,
}

/// A range in a source text. Lines and columns start at 1, and columns count characters.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Position {
    /// The first line.
    pub line: usize,
    /// The first column.
    pub column: usize,
    /// The last line.
    pub end_line: usize,
    /// The column after the last character.
    pub end_column: usize,
}

impl Position {
    /// Computes the position of `span` in `source`.
    pub fn new(source: &SourceFile, span: Span) -> Self {
        let (line, column) = source.line_column(span.start);
        let (end_line, end_column) = source.line_column(span.end.max(span.start));
        Position { line, column, end_line, end_column }
    }
}
