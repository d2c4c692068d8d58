//! Source texts and positions in them: files, spans, and line and column numbers.
//!
//! This module reads no files. The caller supplies the name and the text.

use crate::line;

/// A half-open range of bytes in a source text.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Span {
    /// The offset of the first byte.
    pub start: usize,
    /// The offset just past the last byte.
    pub end: usize,
}

impl Span {
    /// Creates the span `start..end`.
    pub fn new(start: usize, end: usize) -> Self {
        Span { start, end }
    }

    /// Returns the smallest span that covers all of `spans`, or the empty span at offset 0 if there are none.
    pub fn covering(spans: impl IntoIterator<Item = Span>) -> Span {
        spans.into_iter().reduce(Span::to).unwrap_or_default()
    }

    /// Returns the smallest span that covers both `self` and `other`.
    pub fn to(self, other: Span) -> Span {
        Span { start: self.start.min(other.start), end: self.end.max(other.end) }
    }
}

/// A named source text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SourceFile {
    /// The name used in messages: a path, or `<stdin>`.
    pub name: String,
    /// The text, in which invalid UTF-8 has been replaced by U+FFFD.
    pub text: String,
}

impl SourceFile {
    /// Creates a source file from its name and text.
    pub fn new(name: impl Into<String>, text: impl Into<String>) -> Self {
        SourceFile { name: name.into(), text: text.into() }
    }

    /// Returns the line and column of a byte offset. Both start at 1, and columns count characters.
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
