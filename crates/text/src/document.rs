//! Laying out text: pieces, places where a line can be broken, groups that are broken as a whole.
//!
//! A tree of [`Doc`] comes in, text goes out. A group stays on one line if it fits, and is not to be broken
//! anyway. Pieces know where they stand in the source, if there is one; comments of the source are written
//! before the piece that follows them, a blank line is kept where there were some. A printer that
//! allows comments only in certain places names these with [`Doc::Comments`] instead.

use crate::line;
use crate::reading::Comment;
use crate::source::Span;

mod print;

pub use print::Print;

/// Longer lines are broken where they can be.
const WIDTH: usize = 80;

/// How far the inner lines of a group are indented.
pub const INDENT: usize = 4;

/// A text to be laid out.
#[derive(Debug)]
pub enum Doc {
    /// Letters on one line, and where they begin in the source.
    Text(String, Option<usize>),
    /// A blank.
    Blank,
    /// A blank, or the end of a line where the group around it is broken.
    Line,
    /// Nothing, or the end of a line where the group around it is broken.
    Soft,
    /// The end of a line.
    Hard,
    /// The end of a line, and without a source a blank line.
    Apart,
    /// The end of a line, and a blank line unless the line ends with `{`.
    BlankLine,
    /// The remaining comments before an offset of the source. One that starts a line there starts a line here.
    Comments {
        /// The offset.
        before: usize,
        /// Whether a blank line before such a comment is kept.
        keeps_blank_lines: bool,
    },
    /// Further in, if lines end inside.
    Indented(Vec<Doc>),
    /// Like [`Doc::Indented`], but by the given number of columns.
    Nested(usize, Vec<Doc>),
    /// Broken as a whole.
    Group {
        /// What is in it.
        parts: Vec<Doc>,
        /// Its letters on one line.
        width: usize,
        /// The number of columns that must remain free after it if it is to stay on one line.
        margin: usize,
        /// Whether it does not stay on one line, even if it would fit.
        is_broken: bool,
    },
}

impl Doc {
    /// Text that has no place in the source.
    pub fn plain(text: impl Into<String>) -> Doc {
        Doc::Text(text.into(), None)
    }

    /// A group; its width is computed here.
    pub fn group(parts: Vec<Doc>) -> Doc {
        Doc::group_with_margin(parts, 0)
    }

    /// A group that is also broken if fewer than `margin` columns would remain after it.
    pub fn group_with_margin(parts: Vec<Doc>, margin: usize) -> Doc {
        Doc::Group { width: width(&parts), is_broken: parts.iter().any(Doc::is_broken), parts, margin }
    }

    /// This group, broken even if it fits in one line. Other documents are returned unchanged.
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

    /// A blank and `text` if they fit and leave `margin` columns free; otherwise `text` on a new line.
    pub fn filled(text: impl Into<String>, margin: usize) -> Doc {
        Doc::group_with_margin(vec![Doc::Line, Doc::plain(text)], margin)
    }

    fn width(&self) -> usize {
        match self {
            Doc::Text(text, _) => text.chars().count(),
            Doc::Blank | Doc::Line => 1,
            Doc::Soft | Doc::Hard | Doc::Apart | Doc::BlankLine | Doc::Comments { .. } => 0,
            Doc::Indented(parts) | Doc::Nested(_, parts) => width(parts),
            Doc::Group { width, .. } => *width,
        }
    }

    /// Whether a line ends within, whatever the room.
    fn is_broken(&self) -> bool {
        match self {
            Doc::Hard | Doc::Apart | Doc::BlankLine => true,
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
    /// The text; empty where there is none.
    pub text: &'a str,
    /// Its comments, by place.
    pub comments: &'a [Comment],
}

impl Source<'_> {
    /// Whether a comment begins from `start` to `end`.
    pub fn has_comment(self, start: usize, end: usize) -> bool {
        let first = self.comments.partition_point(|comment| comment.span.start < start);
        self.comments.get(first).is_some_and(|comment| comment.span.start < end)
    }

    /// Where the next letter that is in no comment stands, from `at` on.
    pub fn next(self, at: usize) -> Option<usize> {
        let mut at = at;
        loop {
            let rest = self.text.get(at..)?;
            at += rest.len() - rest.trim_start().len();
            let found = self.comments.binary_search_by_key(&at, |comment| comment.span.start).ok();
            match found.and_then(|found| self.comments.get(found)) {
                Some(comment) => at = comment.span.end,
                None => return Some(at),
            }
        }
    }

    /// Where this sign stands that is next from `at` on, or behind closing brackets.
    pub fn sign_behind(self, sign: &str, at: usize) -> Option<usize> {
        let mut at = at;
        loop {
            at = self.next(at)?;
            let rest = self.text.get(at..)?;
            if rest.starts_with(sign) {
                return Some(at).filter(|_| !rest.is_empty());
            }
            if !rest.starts_with([')', ']', '}']) {
                return None;
            }
            at += 1;
        }
    }

    /// Where this word stands that is the last before `end`, or the last before a `=` there.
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

    /// How many lines end from `start` to `end`.
    fn line_ends(self, start: usize, end: usize) -> usize {
        self.text.get(start..end).map_or(0, |text| line::starts(text).count())
    }

    /// The number of line breaks in the white space just before offset `at`.
    pub fn breaks_before(self, at: usize) -> usize {
        self.line_ends(self.text.get(..at).map_or(at, |before| before.trim_end().len()), at)
    }

    /// Whether a line ends from `start` to `end`.
    pub fn ends_line(self, start: usize, end: usize) -> bool {
        self.line_ends(start, end) > 0
    }
}

/// What is to be written before the next piece.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Pending {
    Nothing,
    Blank,
    /// The end of a line, and how far the next one is indented.
    Newline(usize),
    /// The same, with a blank line between.
    BlankLine(usize),
}

/// Writes a document.
pub struct Layout<'a> {
    source: Source<'a>,
    /// How many comments are written.
    written: usize,
    /// The span of the last piece or comment that is in the source.
    last: Option<Span>,
    output: String,
    column: usize,
    pending: Pending,
    /// Whether the last piece is an opening bracket.
    is_opened: bool,
    /// Whether the current line ends with a line comment.
    is_line_closed: bool,
    /// How far lines are indented now.
    indent: usize,
}

impl<'a> Layout<'a> {
    /// The text of a document, and of the comments of the source, all of them.
    pub fn text(doc: &Doc, source: Source<'a>) -> String {
        let mut layout = Layout {
            source,
            written: 0,
            last: None,
            output: String::new(),
            column: 0,
            pending: Pending::Nothing,
            is_opened: false,
            is_line_closed: false,
            indent: 0,
        };
        layout.write(doc, false);
        layout.indent = 0;
        layout.comments_before(source.text.len(), false);
        let mut output = layout.output;
        if !output.is_empty() {
            output.push('\n');
        }
        output
    }

    /// Recursion is bounded by that of the parser.
    fn write(&mut self, doc: &Doc, is_broken: bool) {
        match doc {
            Doc::Text(text, at) => self.piece(text, *at),
            Doc::Line | Doc::Soft if is_broken => self.end_line(),
            Doc::Line | Doc::Blank if self.pending == Pending::Nothing => self.pending = Pending::Blank,
            Doc::Line | Doc::Blank | Doc::Soft => {}
            Doc::Hard => self.end_line(),
            Doc::Apart if !self.source.text.is_empty() => self.end_line(),
            Doc::Apart | Doc::BlankLine => self.leave_blank_line(),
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

    /// Ends the line before the next piece. A blank line that is already pending stays so.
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

    fn piece(&mut self, text: &str, at: Option<usize>) {
        if text.is_empty() {
            return;
        }
        let is_closing = matches!(text, "}" | ")");
        if let Some(at) = at {
            self.comments_before(at, is_closing);
        }
        self.separate(at.filter(|_| !is_closing && !self.is_opened));
        self.output.push_str(text);
        self.is_opened = text.ends_with(['{', '(']);
        self.column += text.chars().count();
        if let Some(at) = at {
            self.last = Some(Span { start: at, end: at + text.len() });
        }
    }

    /// Writes what is pending; a blank line is kept before what stands at `at` in the source.
    fn separate(&mut self, at: Option<usize>) {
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
                let is_apart = match (at, self.last) {
                    (Some(at), Some(Span { end, .. })) => self.source.line_ends(end.min(at), at) > 1,
                    _ => false,
                };
                if is_apart || is_blank_due {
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
                self.separate(None);
            }
            self.output.push_str(text);
            self.is_line_closed = comment.is_line;
            self.end_line();
        }
    }

    /// Writes the comments that begin before `end`: in the line of what stands before them, if they did so in
    /// the source, otherwise in lines of their own.
    fn comments_before(&mut self, end: usize, is_closing: bool) {
        let indent = match self.pending {
            Pending::Newline(indent) | Pending::BlankLine(indent) => indent,
            Pending::Nothing | Pending::Blank => self.indent,
        };
        while let Some((comment, text)) = self.next_comment(end) {
            let start = comment.span.start;
            let is_behind = self.last.is_some_and(|last| !self.source.ends_line(last.start, start));
            if is_behind {
                self.output.push(' ');
            } else {
                self.pending = Pending::Newline(if is_closing { indent + INDENT } else { indent });
                self.separate(Some(start).filter(|_| !self.is_opened));
            }
            self.output.push_str(text);
            self.is_opened = false;
            self.last = Some(comment.span);
            self.pending = Pending::Newline(indent);
        }
    }
}
