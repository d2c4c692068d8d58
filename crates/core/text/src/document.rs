//! A pretty printer, which lays out a tree of [`Doc`] values as text.
//!
//! A document consists of text pieces, optional line breaks and groups. A group stays on one line if it fits
//! and is not forced to break; otherwise, all its optional line breaks are taken.
//!
//! A printer marks the points at which the comments of a source text may appear with [`Doc::Comments`].

use crate::line;
use crate::reading::Comment;

/// The maximum line width, in characters. Longer lines are broken where possible.
const WIDTH: usize = 80;

/// The indentation of the inner lines of a group, in columns.
pub const INDENT: usize = 4;

/// A document to be laid out.
#[derive(Debug)]
pub enum Doc {
    /// Text without line breaks.
    Text(String),
    /// A space.
    Blank,
    /// A space, or a line break if the enclosing group is broken.
    Line,
    /// Nothing, or a line break if the enclosing group is broken.
    Soft,
    /// A line break.
    Hard,
    /// A line break, followed by a blank line unless the line ends with `{`.
    BlankLine,
    /// The unwritten comments before a source offset. A comment that starts a line in the source also starts
    /// a line in the output.
    Comments {
        /// The source offset.
        before: usize,
        /// Whether a blank line before such a comment is kept.
        keeps_blank_lines: bool,
    },
    /// Parts in which every new line is indented by one more level.
    Indented(Vec<Doc>),
    /// Like [`Doc::Indented`], but by the given number of columns.
    Nested(usize, Vec<Doc>),
    /// A group, whose optional line breaks are either all taken or all omitted.
    Group {
        /// The contents of the group.
        parts: Vec<Doc>,
        /// The width of the group on a single line, in characters.
        width: usize,
        /// The number of columns that must remain free after the group for it to stay on one line.
        margin: usize,
        /// Whether the group is broken even if it fits on one line.
        is_broken: bool,
    },
}

impl Doc {
    /// Creates a text piece.
    pub fn plain(text: impl Into<String>) -> Doc {
        Doc::Text(text.into())
    }

    /// Creates a group and computes its width.
    pub fn group(parts: Vec<Doc>) -> Doc {
        Doc::group_with_margin(parts, 0)
    }

    /// Creates a group that is also broken if fewer than `margin` columns would remain after it.
    pub fn group_with_margin(parts: Vec<Doc>, margin: usize) -> Doc {
        Doc::Group { width: width(&parts), is_broken: parts.iter().any(Doc::is_broken), parts, margin }
    }

    /// Forces this group to break even if it fits on one line. Other documents are returned unchanged.
    #[must_use]
    pub fn broken(mut self) -> Doc {
        if let Doc::Group { is_broken, .. } = &mut self {
            *is_broken = true;
        }
        self
    }

    /// Like [`Doc::broken`], but only if `condition` holds.
    #[must_use]
    pub fn broken_if(self, condition: bool) -> Doc {
        if condition { self.broken() } else { self }
    }

    /// Creates a space and `text` if they fit and leave `margin` columns free, and otherwise puts `text` on a
    /// new line.
    pub fn filled(text: impl Into<String>, margin: usize) -> Doc {
        Doc::group_with_margin(vec![Doc::Line, Doc::plain(text)], margin)
    }

    fn width(&self) -> usize {
        match self {
            Doc::Text(text) => text.chars().count(),
            Doc::Blank | Doc::Line => 1,
            Doc::Soft | Doc::Hard | Doc::BlankLine | Doc::Comments { .. } => 0,
            Doc::Indented(parts) | Doc::Nested(_, parts) => width(parts),
            Doc::Group { width, .. } => *width,
        }
    }

    /// Whether the document contains a forced line break.
    fn is_broken(&self) -> bool {
        match self {
            Doc::Hard | Doc::BlankLine => true,
            Doc::Text(..) | Doc::Blank | Doc::Line | Doc::Soft | Doc::Comments { .. } => false,
            Doc::Indented(parts) | Doc::Nested(_, parts) => parts.iter().any(Doc::is_broken),
            Doc::Group { is_broken, .. } => *is_broken,
        }
    }
}

fn width(parts: &[Doc]) -> usize {
    parts.iter().map(Doc::width).sum()
}

/// A source text and its comments.
#[derive(Clone, Copy, Default)]
pub struct Source<'a> {
    /// The source text, or the empty string if there is none.
    pub text: &'a str,
    /// The comments of the text, in source order.
    pub comments: &'a [Comment],
}

impl Source<'_> {
    /// Whether a comment begins in `start..end`.
    pub fn has_comment(self, start: usize, end: usize) -> bool {
        let first = self.comments.partition_point(|comment| comment.span.start < start);
        self.comments.get(first).is_some_and(|comment| comment.span.start < end)
    }

    /// Returns the offset of `word` if it is the last token before `end`, ignoring `=` signs.
    pub fn word_before(self, word: &str, end: usize) -> Option<usize> {
        let mut end = end;
        loop {
            let before = self.text.get(..end)?.trim_end();
            let comments = self.comments.partition_point(|comment| comment.span.start < before.len());
            match comments.checked_sub(1).and_then(|last| self.comments.get(last)) {
                Some(comment) if comment.span.end >= before.len() => end = comment.span.start,
                _ if before.ends_with(word) => return Some(before.len() - word.len()),
                _ => end = before.strip_suffix('=')?.len(),
            }
        }
    }

    /// Returns the number of line breaks in `start..end`.
    fn line_ends(self, start: usize, end: usize) -> usize {
        self.text.get(start..end).map_or(0, |text| line::starts(text).count())
    }

    /// Returns the number of line breaks in the white space just before offset `at`.
    pub fn breaks_before(self, at: usize) -> usize {
        self.line_ends(self.text.get(..at).map_or(at, |before| before.trim_end().len()), at)
    }
}

/// The white space to write before the next piece.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pending {
    Nothing,
    Blank,
    /// A line break, with the indentation of the next line.
    Newline(usize),
    /// A line break and a blank line, with the indentation of the next line.
    BlankLine(usize),
}

/// The state of the pretty printer while it writes a document.
pub struct Layout<'a> {
    source: Source<'a>,
    /// The number of comments written so far.
    written: usize,
    output: String,
    column: usize,
    pending: Pending,
    /// Whether the current line ends with a line comment.
    is_line_closed: bool,
    /// The current indentation, in columns.
    indent: usize,
}

impl<'a> Layout<'a> {
    /// Lays out `doc` together with the comments of `source` that it marks.
    pub fn text(doc: &Doc, source: Source<'a>) -> String {
        let mut layout = Layout {
            source,
            written: 0,
            output: String::new(),
            column: 0,
            pending: Pending::Nothing,
            is_line_closed: false,
            indent: 0,
        };
        layout.write(doc, false);
        let mut output = layout.output;
        if !output.is_empty() {
            output.push('\n');
        }
        output
    }

    /// Writes `doc`. The parser's nesting limit bounds the recursion.
    fn write(&mut self, doc: &Doc, is_broken: bool) {
        match doc {
            Doc::Text(text) => self.piece(text),
            Doc::Line | Doc::Soft if is_broken => self.end_line(),
            Doc::Line | Doc::Blank if self.pending == Pending::Nothing => self.pending = Pending::Blank,
            Doc::Line | Doc::Blank | Doc::Soft => {}
            Doc::Hard => self.end_line(),
            Doc::BlankLine => self.leave_blank_line(),
            Doc::Comments { before, keeps_blank_lines } => self.comments_here(*before, *keeps_blank_lines),
            Doc::Indented(parts) => self.write_all(parts, INDENT, is_broken),
            Doc::Nested(indent, parts) => self.write_all(parts, *indent, is_broken),
            Doc::Group { parts, width, margin, is_broken } => {
                let column = match self.pending {
                    Pending::Nothing => self.column,
                    Pending::Blank => self.column + 1,
                    Pending::Newline(indent) | Pending::BlankLine(indent) => indent,
                };
                self.write_all(parts, 0, *is_broken || column + width + margin > WIDTH);
            }
        }
    }

    fn write_all(&mut self, parts: &[Doc], indent: usize, is_broken: bool) {
        self.indent += indent;
        for part in parts {
            self.write(part, is_broken);
        }
        self.indent -= indent;
    }

    /// Ends the line before the next piece. A pending blank line is kept.
    fn end_line(&mut self) {
        self.pending = match self.pending {
            Pending::BlankLine(_) => Pending::BlankLine(self.indent),
            _ => Pending::Newline(self.indent),
        };
    }

    /// Ends the line and leaves a blank line before the next piece.
    fn leave_blank_line(&mut self) {
        self.pending = Pending::BlankLine(self.indent);
    }

    fn piece(&mut self, text: &str) {
        if text.is_empty() {
            return;
        }
        self.separate();
        self.output.push_str(text);
        self.column += text.chars().count();
    }

    /// Writes the pending white space.
    fn separate(&mut self) {
        match std::mem::replace(&mut self.pending, Pending::Nothing) {
            Pending::Nothing => {}
            Pending::Blank => {
                self.output.push(' ');
                self.column += 1;
            }
            Pending::Newline(_) | Pending::BlankLine(_) if self.output.is_empty() => {}
            pending @ (Pending::Newline(indent) | Pending::BlankLine(indent)) => {
                let is_blank_due = matches!(pending, Pending::BlankLine(_)) && !self.output.ends_with('{');
                self.output.push('\n');
                self.is_line_closed = false;
                if is_blank_due {
                    self.output.push('\n');
                }
                self.output.extend(std::iter::repeat_n(' ', indent));
                self.column = indent;
            }
        }
    }

    /// Takes the next comment if it begins before `end`.
    fn next_comment(&mut self, end: usize) -> Option<(Comment, &'a str)> {
        let comment = *self.source.comments.get(self.written).filter(|comment| comment.span.start < end)?;
        self.written += 1;
        Some((comment, self.source.text[comment.span.start..comment.span.end].trim_end()))
    }

    /// Writes [`Doc::Comments`].
    fn comments_here(&mut self, end: usize, keeps_blank_lines: bool) {
        while let Some((comment, text)) = self.next_comment(end) {
            let breaks = self.source.breaks_before(comment.span.start);
            if breaks == 0 && !self.is_line_closed && !self.output.is_empty() {
                self.output.push(' ');
            } else {
                if keeps_blank_lines && breaks > 1 {
                    self.leave_blank_line();
                } else {
                    self.end_line();
                }
                self.separate();
            }
            self.output.push_str(text);
            self.is_line_closed = comment.is_line;
            self.end_line();
        }
    }
}
