//! Merges the diagnostics that stem from a single mistake.
//!
//! Three mistakes are recognized: the whole text is a rewriting system; a communication uses the notation
//! `p -> q : a`; or a process name starts with a lowercase letter, so that every use of it is parsed as an
//! action.

use std::collections::BTreeSet;

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::line;
use paramcheck_text::source::Span;

use crate::syntax::Language;
use crate::syntax::codes::syntax as codes;

#[cfg(test)]
mod tests;

/// Returns the diagnostics of `text`, with one diagnostic for each recognized mistake.
pub(super) fn merged(text: &str, language: Language, diagnostics: Vec<Diagnostic>) -> Vec<Diagnostic> {
    if let Some(span) = rewriting_system(text) {
        let message = "this file looks like a rewriting system, not a process";
        let help = "give the file the extension `.rws`, or use `--language rewriting`";
        return vec![Diagnostic::new(&codes::OTHER_LANGUAGE, message, span, "").help(help)];
    }
    let communications = if language == Language::Chor { communications(text) } else { Vec::new() };
    let is_in_communication = |diagnostic: &Diagnostic| {
        let start = diagnostic.span().start;
        communications.iter().any(|arrow| arrow.span.start <= start && start < arrow.span.end)
    };
    let lowercase_names: BTreeSet<&str> = diagnostics
        .iter()
        .filter(|diagnostic| diagnostic.code == &codes::WRONG_CASE)
        .filter_map(|diagnostic| primary_text(text, diagnostic))
        .collect();
    let is_lowercase_use = |diagnostic: &Diagnostic| {
        diagnostic.code == &codes::BARE_ACTION
            && primary_text(text, diagnostic).is_some_and(|name| lowercase_names.contains(name))
    };
    let mut kept: Vec<Diagnostic> = diagnostics
        .into_iter()
        .filter(|diagnostic| !is_in_communication(diagnostic) && !is_lowercase_use(diagnostic))
        .collect();
    kept.extend(communications.iter().map(Communication::diagnostic));
    kept.sort_by_key(|diagnostic| diagnostic.labels.first().map(|label| label.span.start));
    kept
}

/// Returns the source text at the primary span of `diagnostic`.
fn primary_text<'t>(text: &'t str, diagnostic: &Diagnostic) -> Option<&'t str> {
    let span = diagnostic.labels.first()?.span;
    text.get(span.start..span.end)
}

/// Finds the first line that declares a component type. Such a line cannot occur in a process file.
fn rewriting_system(text: &str) -> Option<Span> {
    let mut start = 0;
    for line in line::split_inclusive(text) {
        let trimmed = line.trim();
        let indent = line.len() - line.trim_start().len();
        if trimmed.strip_prefix("component ").is_some_and(|rest| rest.contains('{')) {
            return Some(Span::new(start + indent, start + indent + trimmed.len()));
        }
        start += line.len();
    }
    None
}

/// A communication written as `p -> q : a`.
struct Communication<'t> {
    span: Span,
    from: &'t str,
    to: &'t str,
    action: &'t str,
}

impl Communication<'_> {
    fn diagnostic(&self) -> Diagnostic {
        let Communication { from, to, action, .. } = self;
        let message = format!("a communication is written `{action}@[{from}, {to}]`");
        let label = format!("expected `{action}@[{from}, {to}]`");
        Diagnostic::new(&codes::OTHER_LANGUAGE, message, self.span, label)
    }
}

/// Finds the communications written as `p -> q : a`, ignoring line comments.
fn communications(text: &str) -> Vec<Communication<'_>> {
    let mut found = Vec::new();
    let mut begin = 0;
    for line in line::split_inclusive(text) {
        let code = line.find("//").and_then(|end| line.get(..end)).unwrap_or(line);
        found.extend(code.match_indices("->").filter_map(|(arrow, _)| communication(code, arrow, begin)));
        begin += line.len();
    }
    found
}

/// Parses the communication whose arrow is at offset `arrow` of `line`. The line starts at source offset
/// `begin`.
fn communication(line: &str, arrow: usize, begin: usize) -> Option<Communication<'_>> {
    let is_name_character = |character: char| character.is_alphanumeric() || character == '_';
    let before = line.get(..arrow)?.trim_end();
    let from =
        before.get(before.rfind(|character| !is_name_character(character)).map_or(0, |at| at + 1)..)?;
    let name = |rest: &'_ str| rest.find(|character| !is_name_character(character)).unwrap_or(rest.len());
    let after_arrow = line.get(arrow + 2..)?.trim_start();
    let (to, rest) = after_arrow.split_at(name(after_arrow));
    let rest = rest.trim_start().strip_prefix(':')?.trim_start();
    let (action, rest) = rest.split_at(name(rest));
    let start = before.len() - from.len();
    let is_whole = ![from, to, action].iter().any(|name| name.is_empty());
    is_whole.then(|| Communication {
        span: Span::new(begin + start, begin + line.len() - rest.len()),
        from,
        to,
        action,
    })
}
