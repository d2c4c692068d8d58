//! The canonical form of a document, as `paramcheck fmt` prints it: the whole, or nothing where it can't be
//! read.

use lsp_types::{Position, Range, TextEdit};
use paramcheck_model::syntax;
use paramcheck_process::Language as ProcessLanguage;
use paramcheck_rcheck::parser::Options;

use crate::document::{Document, Language};

/// Formats `text`. Returns `None` if it has a syntax error.
pub(crate) fn formatted(text: &str, language: Language) -> Option<String> {
    let formatted = match language {
        Language::Rewriting => syntax::format(text),
        Language::Ccs => paramcheck_process::format::format(text, ProcessLanguage::Ccs),
        Language::Chor => paramcheck_process::format::format(text, ProcessLanguage::Chor),
        Language::Labs => paramcheck_labs::format::format(text),
        Language::Rcheck => paramcheck_rcheck::format::format(text, Options::default()),
    };
    formatted.ok()
}

/// Returns the edit that formats the document; none if it is formatted, has a syntax error or was not analyzed.
pub(crate) fn format(document: &mut Document) -> Vec<TextEdit> {
    if document.analysis().is_skipped() {
        return Vec::new();
    }
    match formatted(&document.text, document.language) {
        Some(new_text) if *new_text != *document.text => {
            let range = Range { start: Position::default(), end: document.lines.end(&document.text) };
            vec![TextEdit { range, new_text }]
        }
        _ => Vec::new(),
    }
}
