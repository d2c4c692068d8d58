//! Building documents from syntax trees: tokens get their offsets in the source, so that comments keep their places.

use super::{Doc, Source};
use crate::reading::Ident;
use crate::source::Span;

/// A printer of syntax trees. The source is empty if a tree was not parsed from a text.
pub trait Print<'a>: Copy {
    /// The source of the tree.
    fn source(self) -> Source<'a>;

    /// Text that starts at offset `at` of the source, if there is one.
    fn text(self, text: impl Into<String>, at: usize) -> Doc {
        Doc::Text(text.into(), Some(at).filter(|_| !self.source().text.is_empty()))
    }

    /// A name.
    fn name(self, name: &Ident) -> Doc {
        self.text(&name.text, name.span.start)
    }

    /// The last character of `span`.
    fn last(self, text: &str, span: Span) -> Doc {
        self.text(text, span.end.saturating_sub(1))
    }

    /// Text that follows offset `end` in the source, possibly after closing brackets.
    fn behind(self, text: impl Into<String>, end: usize) -> Doc {
        let text = text.into();
        let at = self.source().sign_behind(&text, end);
        Doc::Text(text, at)
    }

    /// Text that precedes offset `start` in the source.
    fn before(self, text: &str, start: usize) -> Doc {
        Doc::Text(text.to_owned(), self.source().word_before(text, start))
    }

    /// A group that covers `span` of the source. It is broken if it contains comments.
    fn group(self, parts: Vec<Doc>, span: Span) -> Doc {
        Doc::group(parts).broken_if(self.source().has_comment(span.start, span.end))
    }

    /// Whether a line of the source ends between `start` and `end`.
    fn ends_line(self, start: usize, end: usize) -> bool {
        self.source().ends_line(start, end)
    }

    /// Parts with `sign` after all but the last. Each gets its own line if they do not fit in one, or if the source
    /// has a line break between two of them.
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

    /// The contents of [`Print::joined_by`], and whether the source has a line break between two parts.
    fn interspersed<const N: usize>(
        self,
        parts: Vec<(Doc, Span)>,
        sign: &str,
        spaced: fn(Doc) -> [Doc; N],
    ) -> (Vec<Doc>, bool) {
        let (mut docs, mut is_broken) = (Vec::new(), false);
        let mut previous: Option<Span> = None;
        for (doc, span) in parts {
            if let Some(previous) = previous.replace(span) {
                is_broken |= self.ends_line(previous.end, span.start);
                docs.extend(spaced(self.behind(sign, previous.end)));
            }
            docs.push(doc);
        }
        (docs, is_broken)
    }
}
