//! Conversion between byte offsets and LSP positions, whose columns count UTF-16 code units or bytes.
//!
//! A line ends with `\n`, `\r\n` or `\r`. A position beyond the end of its line, or inside a character, is
//! rounded down.

use lsp_types::{Position, PositionEncodingKind, Range};
use paramcheck_text::line;
use paramcheck_text::source::Span;

/// The unit in which columns are counted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Encoding {
    /// Bytes. Used if the editor supports it.
    Utf8,
    /// UTF-16 code units, which every editor supports.
    #[default]
    Utf16,
}

impl Encoding {
    /// Chooses the best of the encodings that an editor offers.
    pub(crate) fn negotiate(offered: Option<&[PositionEncodingKind]>) -> Self {
        match offered {
            Some(kinds) if kinds.contains(&PositionEncodingKind::UTF8) => Encoding::Utf8,
            _ => Encoding::Utf16,
        }
    }

    /// Returns the encoding's name in the protocol.
    pub(crate) fn kind(self) -> PositionEncodingKind {
        match self {
            Encoding::Utf8 => PositionEncodingKind::UTF8,
            Encoding::Utf16 => PositionEncodingKind::UTF16,
        }
    }

    fn width(self, character: char) -> usize {
        match self {
            Encoding::Utf8 => character.len_utf8(),
            Encoding::Utf16 => character.len_utf16(),
        }
    }
}

/// A line index for a text.
#[derive(Clone, Debug)]
pub(crate) struct Lines {
    starts: Vec<usize>,
    /// For each non-ASCII character: its offset, and the excess of bytes over columns from the start of the
    /// text to the end of that character. This table keeps [`Lines::position`] fast on very long lines.
    wide: Vec<(usize, usize)>,
    encoding: Encoding,
}

impl Lines {
    /// Indexes the lines of `text`.
    pub(crate) fn new(text: &str, encoding: Encoding) -> Self {
        let starts = std::iter::once(0).chain(line::starts(text)).collect();
        let mut excess = 0;
        let wide =
            text.char_indices().filter(|(_, character)| !character.is_ascii()).map(|(at, character)| {
                excess += character.len_utf8() - encoding.width(character);
                (at, excess)
            });
        Lines { starts, wide: wide.collect(), encoding }
    }

    /// Returns the text of a line, without its line terminator.
    fn line<'a>(&self, text: &'a str, line: usize) -> &'a str {
        let start = self.starts.get(line).copied().unwrap_or(text.len());
        let end = self.starts.get(line + 1).copied().unwrap_or(text.len());
        text.get(start..end).unwrap_or("").trim_end_matches(line::BREAKS)
    }

    /// Converts a byte offset to a position.
    pub(crate) fn position(&self, text: &str, offset: usize) -> Position {
        let offset = offset.min(text.len());
        let line = self.starts.partition_point(|&start| start <= offset).saturating_sub(1);
        let start = self.starts.get(line).copied().unwrap_or(0);
        let end = text.floor_char_boundary(offset.min(start + self.line(text, line).len()));
        let column = self.columns_before(end) - self.columns_before(start);
        Position { line: number(line), character: number(column) }
    }

    /// Returns the total number of columns before `offset`, summed over all lines.
    fn columns_before(&self, offset: usize) -> usize {
        let earlier = &self.wide[..self.wide.partition_point(|&(at, _)| at < offset)];
        offset - earlier.last().map_or(0, |&(_, excess)| excess)
    }

    /// Converts a span to a range.
    pub(crate) fn range(&self, text: &str, span: Span) -> Range {
        Range { start: self.position(text, span.start), end: self.position(text, span.end.max(span.start)) }
    }

    /// Converts a position to a byte offset.
    pub(crate) fn offset(&self, text: &str, position: Position) -> usize {
        let line = position.line as usize;
        let Some(&start) = self.starts.get(line) else { return text.len() };
        let mut left = position.character as usize;
        let content = self.line(text, line);
        for (at, character) in content.char_indices() {
            let width = self.encoding.width(character);
            if left < width {
                return start + at;
            }
            left -= width;
        }
        start + content.len()
    }

    /// Converts a range to a span. A range that ends before it starts becomes an empty span.
    pub(crate) fn span(&self, text: &str, range: Range) -> Span {
        let start = self.offset(text, range.start);
        Span::new(start, self.offset(text, range.end).max(start))
    }
}

fn number(count: usize) -> u32 {
    u32::try_from(count).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A text with a character outside the Basic Multilingual Plane, a CRLF, a lone CR and no final line
    /// break.
    const TEXT: &str = "a\u{1d708}b\r\nc\rd\n\ne";

    #[test]
    fn every_offset_round_trips() {
        for encoding in [Encoding::Utf8, Encoding::Utf16] {
            let lines = Lines::new(TEXT, encoding);
            for (offset, _) in TEXT.char_indices().chain([(TEXT.len(), ' ')]) {
                let is_inside_crlf = TEXT[offset..].starts_with('\n') && TEXT[..offset].ends_with('\r');
                let expected = if is_inside_crlf { offset - 1 } else { offset };
                assert_eq!(
                    lines.offset(TEXT, lines.position(TEXT, offset)),
                    expected,
                    "{encoding:?} {offset}"
                );
            }
        }
    }

    #[test]
    fn astral_letters_are_two_units() {
        let position = |encoding, offset| Lines::new(TEXT, encoding).position(TEXT, offset);
        assert_eq!(position(Encoding::Utf16, 5), Position::new(0, 3));
        assert_eq!(position(Encoding::Utf8, 5), Position::new(0, 5));
        assert_eq!(position(Encoding::Utf16, 10), Position::new(2, 0));
        // A position is rounded down to the start of its character, the end of its line or the end of the
        // text.
        let lines = Lines::new(TEXT, Encoding::Utf16);
        let offsets = [(0, 2), (0, 99), (9, 0)].map(|(line, at)| lines.offset(TEXT, Position::new(line, at)));
        assert_eq!(offsets, [1, 6, TEXT.len()]);
        let backwards = Range { start: Position::new(1, 0), end: Position::new(0, 0) };
        assert_eq!(lines.span(TEXT, backwards), Span::new(8, 8));
    }
}
