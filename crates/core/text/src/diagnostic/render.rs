//! Renders a diagnostic as text: code, message, location, source lines with carets, and help.
//!
//! The crate annotate-snippets produces the rustc-style layout. This module works around three of its
//! limitations:
//!
//! - It panics on spans outside the text, so every span is clamped first.
//! - It copies whole lines. For a very long line (a model without line breaks, or a file that is not a
//!   model), only an excerpt and the first label are shown.
//! - It scans its whole input for each diagnostic, so it receives only the lines from the first label to the
//!   last.

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};

use super::{Diagnostic, Severity};
use crate::printable::Color;
use crate::source::{SourceFile, Span};
use crate::{line, printable};

#[cfg(test)]
mod tests;

/// The maximum length of a line that is shown in full, in bytes.
const MAX_LINE_LENGTH: usize = 1000;

/// The marker for the omitted part of a line.
const ELLIPSIS: &str = "...";

/// The number of bytes of a long line that are shown on each side of the start of a span.
const MARGIN: usize = 60;

/// Renders `diagnostic` about `file`, without color and without a final line break. Spans outside the text
/// are clamped, so this never panics.
pub fn render(file: &SourceFile, diagnostic: &Diagnostic) -> String {
    render_as(file, diagnostic, diagnostic.code.severity, Color::Off)
}

/// Like [`render`], but with the given `severity` and `color`.
pub fn render_as(file: &SourceFile, diagnostic: &Diagnostic, severity: Severity, color: Color) -> String {
    let text = file.text.as_str();
    let mut labels: Vec<(Span, &str)> =
        diagnostic.labels.iter().map(|label| (clamped(text, label.span), label.text.as_str())).collect();
    let mut window = lines_around(text, &labels);

    let is_cut = line::split(slice(text, window)).any(|line| line.len() > MAX_LINE_LENGTH);
    let mut before = "";
    let mut after = "";
    if is_cut {
        labels.truncate(1);
        let line;
        (line, window) = part_of_line(text, &mut labels);
        before = if window.start > line.start { ELLIPSIS } else { "" };
        after = if window.end < line.end { ELLIPSIS } else { "" };
    }

    let start = labels.first().map_or(0, |(span, _)| span.start);
    let annotations = labels.iter().enumerate().map(|(position, (span, label))| {
        let kind = if position == 0 { AnnotationKind::Primary } else { AnnotationKind::Context };
        let label = if label.is_empty() { None } else { Some(printable::escape(label)) };
        let moved = |place: usize| before.len() + displayed(text, Span::new(window.start, place)).len();
        kind.span(moved(span.start)..moved(span.end)).label(label)
    });
    let shown = format!("{before}{}{after}", displayed(text, window));
    let name = printable::escape(&file.name);
    let snippet = Snippet::source(shown.as_str())
        .path(name.as_str())
        .line_start(file.line_column(window.start).0)
        .annotations(annotations);

    let level = match severity {
        Severity::Error => Level::ERROR,
        Severity::Warning => Level::WARNING,
    };
    let group =
        Group::with_title(level.primary_title(printable::escape(&diagnostic.message)).id(diagnostic.code.id));
    let mut group = group.element(snippet);
    if let Some(help) = &diagnostic.help {
        group = group.element(Level::HELP.message(printable::escape(help)));
    }
    let renderer = if color == Color::On { Renderer::styled() } else { Renderer::plain() };
    let rendered = renderer.render(&[group]);
    if !is_cut {
        return rendered;
    }

    // Count the column from the start of the line, not from the start of the excerpt.
    let (line, column) = file.line_column(start);
    let place = format!("{name}:{line}:");
    let title = rendered.find('\n').unwrap_or(0);
    match rendered.get(title..).and_then(|rest| rest.split_once(&place)) {
        Some((before, after)) => {
            let after = after.trim_start_matches(|character: char| character.is_ascii_digit());
            format!("{}{before}{place}{column}{after}", rendered.get(..title).unwrap_or(""))
        }
        None => rendered,
    }
}

fn slice(text: &str, span: Span) -> &str {
    text.get(span.start..span.end).unwrap_or("")
}

/// Prepares source lines for annotate-snippets, which does not treat a lone CR as a line break and replaces
/// only ASCII control characters with visible symbols.
fn displayed(text: &str, span: Span) -> String {
    let characters = slice(text, span).char_indices().map(|(at, character)| match character {
        '\r' if text.as_bytes().get(span.start + at + 1) != Some(&b'\n') => '\n',
        _ if printable::is_control(character) && !character.is_ascii() => '\u{fffd}',
        _ => character,
    });
    characters.collect()
}

/// Clamps `span` to the text and widens it to character boundaries.
fn clamped(text: &str, span: Span) -> Span {
    let mut start = span.start.min(text.len());
    while !text.is_char_boundary(start) {
        start -= 1;
    }
    let mut end = span.end.clamp(start, text.len());
    while !text.is_char_boundary(end) {
        end += 1;
    }
    Span::new(start, end)
}

/// Returns the span of the whole lines from the first label to the last.
fn lines_around(text: &str, labels: &[(Span, &str)]) -> Span {
    let start = labels.iter().map(|(span, _)| span.start).min().unwrap_or(0);
    let end = labels.iter().map(|(span, _)| span.end).max().unwrap_or(0);
    let rest = text.get(end..).and_then(|after| line::split_inclusive(after).next());
    Span::new(line::start_of(text, start), end + rest.map_or(0, str::len))
}

/// Returns the line of the first label, without its line ending, and the excerpt of that line around the
/// label. Clamps the end of the label to the excerpt.
fn part_of_line(text: &str, labels: &mut [(Span, &str)]) -> (Span, Span) {
    let Some((span, _)) = labels.first_mut() else { return Default::default() };
    let line = lines_around(text, &[(Span::new(span.start, span.start), "")]);
    let line_end = line.start + slice(text, line).trim_end_matches(line::BREAKS).len();
    let margin = Span::new(span.start.saturating_sub(MARGIN), span.start + MARGIN);
    let window =
        clamped(text, Span::new(margin.start.max(line.start), margin.end.min(line_end).max(span.start)));
    span.end = span.end.min(window.end);
    (Span::new(line.start, line_end), window)
}
