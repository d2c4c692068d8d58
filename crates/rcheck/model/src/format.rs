//! The formatter, which rewrites source text in canonical form and can convert it to the current syntax.
//!
//! Unlike [`print`](mod@super::print), it preserves comments and blank lines (at most one in a row). Lists,
//! processes and conditions that span several lines in the source still do so in the output.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::document::Source;
use paramcheck_text::line::keep_endings;

use super::convert::to_today;
use super::parser::{Options, Parsed, parse};
use super::print::print_with_source;

/// Returns `text` in canonical form.
///
/// # Errors
/// The diagnostics, if `text` has a syntax error. Formatting would drop the parts that could not be parsed.
pub fn format(text: &str, options: Options) -> Result<String, Vec<Diagnostic>> {
    let Parsed { file, comments, .. } = read(text, options)?;
    Ok(keep_endings(text, &print_with_source(&file, Source { text, comments: &comments })))
}

/// Returns `text` in canonical form and in the current syntax. This preserves its meaning, including the
/// location numbers that properties refer to.
///
/// # Errors
/// The diagnostics, if `text` has a syntax error.
pub fn format_to_today(text: &str, options: Options) -> Result<String, Vec<Diagnostic>> {
    let Parsed { file, comments, .. } = read(text, options)?;
    Ok(keep_endings(text, &print_with_source(&to_today(&file), Source { text, comments: &comments })))
}

fn read(text: &str, options: Options) -> Result<Parsed, Vec<Diagnostic>> {
    let parsed = parse(text, options);
    if parsed.diagnostics.iter().any(Diagnostic::is_error) {
        return Err(parsed.diagnostics);
    }
    Ok(parsed)
}
