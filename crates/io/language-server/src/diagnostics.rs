//! Converts diagnostics to LSP types. Secondary labels become related information.

use itertools::Itertools;
use lsp_types::{Command, DiagnosticSeverity, NumberOrString, Range};
use paramcheck_driver::codes::explanation;
use paramcheck_text::diagnostic::{Diagnostic, Severity};
use serde_json::json;

use crate::analysis::primary_span;
use crate::document::Document;
use crate::messages::{Published, Related};

/// The command that returns the explanation of a diagnostic code.
pub(crate) const EXPLAIN: &str = "paramcheck.explain";
/// The maximum number of diagnostics that are published for a document.
const MAX_PUBLISHED: usize = 1_000;

/// Returns the diagnostics to publish for a document. If there are too many, errors take priority.
pub(crate) fn diagnostics(document: &Document) -> Vec<Published> {
    let analysis = document.analysis();
    let mut all = Vec::from_iter(&analysis.diagnostics);
    if all.len() > MAX_PUBLISHED {
        all.sort_by_key(|diagnostic| !diagnostic.is_error());
    }
    let mut allowance = document.allowance();
    let fits = |diagnostic: &&Diagnostic| {
        allowance.admits(
            diagnostic.labels.len().saturating_sub(1),
            diagnostic.message.len() + explanation(diagnostic.code).len(),
        )
    };
    all.into_iter().take(MAX_PUBLISHED).filter(fits).map(|diagnostic| convert(diagnostic, document)).collect()
}

/// Returns a command that explains each diagnostic code that occurs in `range`.
pub(crate) fn explanations(document: &Document, range: Range) -> Vec<Command> {
    let start = document.offset(range.start);
    let end = document.offset(range.end);
    (document.analysis().diagnostics.iter())
        .filter(|diagnostic| primary_span(diagnostic).start <= end && start <= primary_span(diagnostic).end)
        .unique_by(|diagnostic| diagnostic.code.id)
        .map(|Diagnostic { code, .. }| Command {
            title: match paramcheck_driver::codes::find(code.id) {
                Some(entry) => format!("Explain {}: {}", code.id, entry.title),
                None => format!("Explain {}", code.id),
            },
            command: EXPLAIN.to_owned(),
            arguments: Some(vec![json!(code.id)]),
        })
        .collect()
}

fn convert(diagnostic: &Diagnostic, document: &Document) -> Published {
    let mut labels = diagnostic.labels.iter();
    let first = labels.next();
    let related: Vec<Related> = labels
        .map(|label| Related {
            location: document.location(label.span),
            message: if label.text.is_empty() { "here".to_owned() } else { label.text.clone() },
        })
        .collect();
    let mut message = diagnostic.message.clone();
    // Many labels only repeat a part of the message.
    if let Some(label) = first.filter(|label| !message.contains(&label.text)) {
        message.push_str(": ");
        message.push_str(&label.text);
    }
    if let Some(help) = &diagnostic.help {
        message.push_str("\nhelp: ");
        message.push_str(help);
    }
    let diagnostic = lsp_types::Diagnostic {
        range: document.range(primary_span(diagnostic)),
        severity: Some(match diagnostic.code.severity {
            Severity::Error => DiagnosticSeverity::ERROR,
            Severity::Warning => DiagnosticSeverity::WARNING,
        }),
        code: Some(NumberOrString::String(diagnostic.code.id.to_owned())),
        source: Some("paramcheck".to_owned()),
        message,
        data: Some(json!({ "explanation": explanation(diagnostic.code).trim() })),
        ..lsp_types::Diagnostic::default()
    };
    Published { diagnostic, related_information: related }
}
