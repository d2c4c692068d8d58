//! The formatter: rewrites a source text in canonical form and keeps its comments.
//!
//! Items are printed one below the other by [`print`](mod@super::print), with at most one blank line kept
//! between them. A comment that follows an item on the same line stays there. A comment inside an item moves
//! above the item.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::line;
use paramcheck_text::reading::Comment;

use super::parser::parse;
use super::{Language, print};

/// Returns the canonical form of `text`.
///
/// # Errors
/// The diagnostics of a text with syntax errors. Formatting such a text would lose the parts that were not
/// parsed.
pub fn format(text: &str, language: Language) -> Result<String, Vec<Diagnostic>> {
    let parsed = parse(text, language.dialect_of(text));
    if parsed.diagnostics.iter().any(Diagnostic::is_error) {
        return Err(parsed.diagnostics);
    }
    let mut layout = Layout { source: text, comments: &parsed.comments, end: 0, output: String::new() };
    for item in &parsed.model.items {
        let span = item.span();
        layout.comments_until(span.start, span.end);
        layout.line(span.start, &print::item(item));
        // Skip the `;`, which is not part of the item's span.
        layout.end = span.end + text.get(span.end..).and_then(|rest| rest.find(';')).map_or(0, |at| at + 1);
        layout.trailing_comments();
    }
    layout.comments_until(text.len(), text.len());
    if !layout.output.is_empty() {
        layout.output.push('\n');
    }
    Ok(line::keep_endings(text, &layout.output))
}

struct Layout<'a> {
    source: &'a str,
    /// The comments that remain to be written.
    comments: &'a [Comment],
    /// The source offset up to which output has been written.
    end: usize,
    output: String,
}

impl Layout<'_> {
    /// Writes the comments that begin before `end`, each on its own lines. Blank lines are kept only before
    /// comments that begin before `start`.
    fn comments_until(&mut self, start: usize, end: usize) {
        while let Some((comment, rest)) = self.comments.split_first()
            && comment.span.start < end
        {
            self.comments = rest;
            let text = self.source.get(comment.span.start..comment.span.end).unwrap_or("");
            // A comment inside an item moves above the item, without a blank line.
            let at = comment.span.start.min(start);
            self.line(at, text);
            self.end = self.end.max(comment.span.end.min(start));
        }
    }

    /// Writes the comments that follow the last written item on the same line.
    fn trailing_comments(&mut self) {
        while let Some((comment, rest)) = self.comments.split_first() {
            let between = self.source.get(self.end.min(comment.span.start)..comment.span.start).unwrap_or("");
            if between.contains(line::BREAKS) || !between.trim().is_empty() {
                return;
            }
            self.comments = rest;
            self.output.push(' ');
            self.output.push_str(self.source.get(comment.span.start..comment.span.end).unwrap_or(""));
            self.end = self.end.max(comment.span.end);
            if comment.is_line {
                return;
            }
        }
    }

    /// Starts a new line with `text`, which is at offset `at` in the source.
    fn line(&mut self, at: usize, text: &str) {
        let before = self.source.get(self.end.min(at)..at).unwrap_or("");
        let space = before.get(before.trim_end().len()..).unwrap_or("");
        if !self.output.is_empty() {
            self.output.push('\n');
            if line::starts(space).nth(1).is_some() {
                self.output.push('\n');
            }
        }
        self.output.push_str(text);
    }
}
