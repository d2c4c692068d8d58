//! Helpers that build documents from syntax trees. They attach source offsets to tokens, so that comments
//! keep their positions.

use super::{Doc, Source};
use crate::reading::Ident;
use crate::source::Span;

/// A printer of syntax trees. Its source is empty if the tree was not parsed from a text.
pub trait Print<'a>: Copy {
    /// Returns the source of the tree.
    fn source(self) -> Source<'a>;

    /// Creates text that starts at source offset `at`, if there is a source.
    fn text(self, text: impl Into<String>, at: usize) -> Doc {
        Doc::Text(text.into(), Some(at).filter(|_| !self.source().text.is_empty()))
    }

    /// Creates the text of a name.
    fn name(self, name: &Ident) -> Doc {
        self.text(&name.text, name.span.start)
    }

    /// Creates text for the last character of `span`.
    fn last(self, text: &str, span: Span) -> Doc {
        self.text(text, span.end.saturating_sub(1))
    }

    /// Creates text that follows offset `end` in the source, possibly after closing brackets.
    fn after(self, text: impl Into<String>, end: usize) -> Doc {
        let text = text.into();
        let at = self.source().sign_after(&text, end);
        Doc::Text(text, at)
    }

    /// Creates text that precedes offset `start` in the source.
    fn before(self, text: &str, start: usize) -> Doc {
        Doc::Text(text.to_owned(), self.source().word_before(text, start))
    }

    /// Creates a group that covers `span` of the source. The group is broken if it contains comments.
    fn group(self, parts: Vec<Doc>, span: Span) -> Doc {
        Doc::group(parts).broken_if(self.source().has_comment(span.start, span.end))
    }

    /// Whether the source has a line break in `start..end`.
    fn ends_line(self, start: usize, end: usize) -> bool {
        self.source().ends_line(start, end)
    }

    /// Joins `parts` with `sign` after all but the last. Each part gets its own line if they do not fit on
    /// one line, or if the source has a line break between two of them.
    fn separated(self, parts: Vec<(Doc, Span)>, sign: &str) -> Doc {
        self.joined_by(parts, sign, |sign| [sign, Doc::Line])
    }

    /// Like [`Print::separated`], but `spaced` arranges the white space around each sign.
    fn joined_by<const N: usize>(
        self,
        parts: Vec<(Doc, Span)>,
        sign: &str,
        spaced: fn(Doc) -> [Doc; N],
    ) -> Doc {
        let whole = Span::covering(parts.iter().map(|(_, span)| *span));
        let (docs, is_broken) = self.interspersed(parts, sign, spaced);
        self.group(docs, whole).broken_if(is_broken)
    }

    /// Returns the contents of [`Print::joined_by`], and whether the source has a line break between two
    /// parts.
    fn interspersed<const N: usize>(
        self,
        parts: Vec<(Doc, Span)>,
        sign: &str,
        spaced: fn(Doc) -> [Doc; N],
    ) -> (Vec<Doc>, bool) {
        let mut docs = Vec::new();
        let mut is_broken = false;
        let mut previous: Option<Span> = None;
        for (doc, span) in parts {
            if let Some(previous) = previous.replace(span) {
                is_broken |= self.ends_line(previous.end, span.start);
                docs.extend(spaced(self.after(sign, previous.end)));
            }
            docs.push(doc);
        }
        (docs, is_broken)
    }
}
