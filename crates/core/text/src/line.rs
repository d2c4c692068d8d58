//! Lines of a source text. LF, CRLF and a lone CR each end a line, as in editors and in the language server
//! protocol.
//!
//! Use these functions on source text instead of [`str::lines`], which does not treat a lone CR as a line
//! ending.

use std::borrow::Cow;

/// The characters that make up line endings.
pub const BREAKS: [char; 2] = ['\n', '\r'];

/// Splits `text` into lines that include the line ending. Only the last line may lack one, and no line is
/// empty.
pub fn split_inclusive(text: &str) -> impl Iterator<Item = &str> {
    let mut rest = text;
    std::iter::from_fn(move || {
        let end = first_ending(rest).map_or(rest.len(), |(start, ending)| start + ending.len());
        let (line, after) = rest.split_at(end);
        rest = after;
        (!line.is_empty()).then_some(line)
    })
}

/// Splits `text` into lines without line endings.
pub fn split(text: &str) -> impl Iterator<Item = &str> {
    split_inclusive(text).map(|line| line.trim_end_matches(BREAKS))
}

/// Returns the offset after each line ending of `text`: the start of the second line, of the third, and so on.
pub fn starts(text: &str) -> impl Iterator<Item = usize> {
    let bytes = text.as_bytes();
    let ends_line = |at: usize| bytes[at] == b'\n' || bytes[at] == b'\r' && bytes.get(at + 1) != Some(&b'\n');
    (0..bytes.len()).filter(move |&at| ends_line(at)).map(|at| at + 1)
}

/// Returns the start of the line that contains the byte at `offset`.
pub fn start_of(text: &str, offset: usize) -> usize {
    starts(text).take_while(|&start| start <= offset).last().unwrap_or(0)
}

/// Replaces every line ending of `text` by `ending`.
pub fn with_ending<'a>(text: &'a str, ending: &str) -> Cow<'a, str> {
    if ending == "\n" && !text.contains('\r') {
        return Cow::Borrowed(text);
    }
    Cow::Owned(text.replace("\r\n", "\n").replace('\r', "\n").replace('\n', ending))
}

/// Gives `rewritten` the line endings of `original`. If these are mixed, the first one decides; if there is
/// none, LF is used.
pub fn keep_endings(original: &str, rewritten: &str) -> String {
    with_ending(rewritten, first_ending(original).map_or("\n", |(_, ending)| ending)).into_owned()
}

/// Returns the first line ending of `text`, with its offset.
fn first_ending(text: &str) -> Option<(usize, &str)> {
    let start = text.find(BREAKS)?;
    let length = if text[start..].starts_with("\r\n") { 2 } else { 1 };
    Some((start, &text[start..start + length]))
}

#[cfg(test)]
mod tests {
    use super::*;

    const MIXED: &str = "a\r\nb\rc\n\r\rd";

    #[test]
    fn all_three_endings_end_a_line() {
        assert_eq!(Vec::from_iter(split_inclusive(MIXED)), ["a\r\n", "b\r", "c\n", "\r", "\r", "d"]);
        assert_eq!(Vec::from_iter(split(MIXED)), ["a", "b", "c", "", "", "d"]);
        assert_eq!(Vec::from_iter(starts(MIXED)), [3, 5, 7, 8, 9]);
        assert_eq!([0, 2, 3, 4, 5, 99].map(|offset| start_of(MIXED, offset)), [0, 0, 3, 3, 5, 9]);
    }

    #[test]
    fn the_first_ending_is_kept() {
        assert_eq!(keep_endings(MIXED, "x\ny\r\nz\r"), "x\r\ny\r\nz\r\n");
        assert_eq!(keep_endings("a\rb\n", "x\ny\r\n"), "x\ry\r");
        assert_eq!(keep_endings("a", "x\r\n"), "x\n");
    }
}
