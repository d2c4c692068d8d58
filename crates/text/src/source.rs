//! Source text and places in it: files, spans, line and column numbers.
//!
//! No file is read here; who reads one hands over name and text.

use crate::line;

/// A half-open range of bytes in a source text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Span {
    /// First byte.
    pub start: usize,
    /// One past the last byte.
    pub end: usize,
}

impl Span {
    /// The range `start..end`.
    pub fn new(start: usize, end: usize) -> Self {
        Span { start, end }
    }

    /// The smallest span that covers all of `spans`; the empty span at offset 0 if there are none.
    pub fn covering(spans: impl IntoIterator<Item = Span>) -> Span {
        spans.into_iter().reduce(Span::to).unwrap_or_default()
    }

    /// The smallest span that covers both.
    pub fn to(self, other: Span) -> Span {
        Span { start: self.start.min(other.start), end: self.end.max(other.end) }
    }
}

/// A named source text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SourceFile {
    /// What to call it in messages: a path, or `<stdin>`.
    pub name: String,
    /// The text. Bytes that are no UTF-8 have become U+FFFD.
    pub text: String,
}

impl SourceFile {
    /// A source text with its name.
    pub fn new(name: impl Into<String>, text: impl Into<String>) -> Self {
        SourceFile { name: name.into(), text: text.into() }
    }

    /// Line and column (both from 1, columns in characters) of a byte offset.
    pub fn line_column(&self, offset: usize) -> (usize, usize) {
        let mut offset = offset.min(self.text.len());
        while !self.text.is_char_boundary(offset) {
            offset -= 1;
        }
        let earlier = line::starts(&self.text).take_while(|&start| start <= offset);
        let (line, start) = (2..).zip(earlier).last().unwrap_or((1, 0));
        (line, self.text[start..offset].chars().count() + 1)
    }
}
