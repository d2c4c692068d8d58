//! JSON documents that are read back: what is wrong with a text that is none, and where.
//!
//! Their contents are up to the caller: [`trace`](super::trace), and the certificates of `certify`.

use serde::de::DeserializeOwned;

use paramcheck_text::diagnostic::codes::input::BAD_TRACE;
use paramcheck_text::diagnostic::{Code, Diagnostic, Label};
use paramcheck_text::printable;
use paramcheck_text::source::{SourceFile, Span};

/// `text` as a `T`, called `noun` in messages; `page` is where its form is described. Control
/// characters in its strings become spaces, so that any string may be quoted in a message.
///
/// # Errors
/// The message, of kind `code`, that gives the place where it is none.
pub fn read<T: DeserializeOwned>(
    text: &SourceFile,
    code: Code,
    noun: &str,
    page: &str,
) -> Result<T, Diagnostic> {
    read_json(&printable::blank_json(&text.text), text, code, noun, page)
}

/// Like [`read`], but parses `json`, which has the same offsets as `text`, and leaves its strings as they are.
pub(crate) fn read_json<T: DeserializeOwned>(
    json: &str,
    text: &SourceFile,
    code: Code,
    noun: &str,
    page: &str,
) -> Result<T, Diagnostic> {
    serde_json::from_str(json).map_err(|error| {
        let reason = error.to_string();
        // The place is shown below the message.
        let reason = reason.rsplit_once(" at line ").map_or(reason.as_str(), |(reason, _)| reason);
        let help = match error.classify() {
            serde_json::error::Category::Eof => "the text ends too early: was it written whole?".to_owned(),
            serde_json::error::Category::Data => format!("{page} says what stands where"),
            _ => format!("a {noun} is a JSON document"),
        };
        Diagnostic {
            code,
            message: format!("`{}` is no {noun}: {reason}", text.name),
            labels: vec![Label { span: place(text, error.line(), error.column()), text: "here".to_owned() }],
            help: Some(help),
        }
    })
}

/// A diagnostic that points at no place.
pub fn plain(code: Code, message: String) -> Diagnostic {
    Diagnostic { code, message, labels: Vec::new(), help: None }
}

/// A message of kind `code` about a document as a whole.
pub(crate) fn refusal(code: Code, text: &SourceFile, what: &str, help: &str) -> Diagnostic {
    let message = format!("`{}` {what}", text.name);
    Diagnostic { code, message, labels: Vec::new(), help: Some(help.to_owned()) }
}

/// The only one of the `runs` of a document; of several, that whose `name` is `check`.
pub(crate) fn chosen<T>(
    text: &SourceFile,
    mut runs: Vec<T>,
    check: Option<&str>,
    name: fn(&T) -> Option<&str>,
) -> Result<T, Diagnostic> {
    let names = itertools::join(runs.iter().filter_map(name).map(|name| format!("`{name}`")), ", ");
    if check.is_some() && runs.len() > 1 {
        runs.retain(|run| name(run) == check);
    }
    let (what, help) = match runs.pop() {
        Some(run) if runs.is_empty() => return Ok(run),
        Some(_) => (format!("has several runs, of {names}"), "choose one with `--check NAME`".to_owned()),
        None => (format!("has no run of `{}`", check.unwrap_or_default()), format!("it has runs of {names}")),
    };
    Err(refusal(&BAD_TRACE, text, &what, &help))
}

/// The byte before `column` (both numbers from 1, columns in bytes): the JSON reader has read so far.
fn place(text: &SourceFile, line: usize, column: usize) -> Span {
    let before = text.text.split_inclusive('\n').take(line.saturating_sub(1)).map(str::len).sum::<usize>();
    let start = before + column.saturating_sub(1);
    Span::new(start, start + 1)
}
