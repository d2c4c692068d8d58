//! The formatter, which rewrites source text in canonical form.
//!
//! Unlike [`print`](mod@super::print), it preserves comments and blank lines (at most one in a row). Lists,
//! blocks and parentheses that span several lines in the source still do so in the output.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::line::keep_endings;

use super::parser::parse;
use super::print::{Source, print_with_source};

/// Returns `text` in canonical form.
///
/// # Errors
/// The diagnostics, if `text` has a syntax error. Formatting would drop the parts that could not be parsed.
pub fn format(text: &str) -> Result<String, Vec<Diagnostic>> {
    let parsed = parse(text);
    if parsed.diagnostics.iter().any(Diagnostic::is_error) {
        return Err(parsed.diagnostics);
    }
    Ok(keep_endings(text, &print_with_source(&parsed.file, Source { text, comments: &parsed.comments })))
}
