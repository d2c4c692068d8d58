//! Tokens, which the lexer produces and the parsers consume.
//!
//! A token consists of a kind and a span. Its text stays in the source.

use std::fmt::Debug;

use super::vocabulary::Vocabulary;
use crate::printable;
use crate::source::Span;

/// A name and its span.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ident {
    /// The name.
    pub text: String,
    /// The span of the name.
    pub span: Span,
}

/// A set of keywords or symbols with fixed spellings.
pub trait Spelled: Copy + Eq + Debug + 'static {
    /// All spellings. If one spelling is a prefix of another, the longer comes first. The first spelling of
    /// each value is its canonical spelling.
    const SPELLINGS: &'static [(&'static str, Self)];

    /// Returns the canonical spelling.
    fn spelling(self) -> &'static str {
        Self::SPELLINGS.iter().find(|(_, value)| *value == self).map_or("", |(spelling, _)| spelling)
    }

    /// Returns the value that is spelled `text`.
    fn find(text: &str) -> Option<Self> {
        Self::SPELLINGS.iter().find(|(spelling, _)| *spelling == text).map(|(_, value)| *value)
    }
}

/// A token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Token<V: Vocabulary> {
    /// The kind of the token.
    pub kind: TokenKind<V>,
    /// The span of the token.
    pub span: Span,
    /// Whether the token is the first on its line.
    pub starts_line: bool,
}

/// The kind of a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TokenKind<V: Vocabulary> {
    /// A name.
    Name,
    /// A reserved word.
    Keyword(V::Keyword),
    /// Decimal digits.
    Number,
    /// Punctuation.
    Symbol(V::Symbol),
    /// Invalid text, which the lexer has already reported.
    Junk,
    /// The end of the text.
    End,
}

impl<V: Vocabulary> Token<V> {
    /// Returns the text of the token in `source`.
    pub fn text<'a>(&self, source: &'a str) -> &'a str {
        source.get(self.span.start..self.span.end).unwrap_or("")
    }

    /// Describes the token for a message.
    pub(crate) fn describe(&self, source: &str) -> String {
        match self.kind {
            TokenKind::End => "the end of the text".to_owned(),
            TokenKind::Keyword(_) => format!("the keyword `{}`", self.text(source)),
            TokenKind::Number => format!("the number `{}`", shortened(self.text(source))),
            TokenKind::Name | TokenKind::Symbol(_) | TokenKind::Junk => {
                format!("`{}`", shortened(self.text(source)))
            }
        }
    }
}

/// Truncates `text` for use in a message, and replaces its control characters.
pub fn shortened(text: &str) -> String {
    const MAX_SHOWN: usize = 32;
    let is_short = text.chars().nth(MAX_SHOWN).is_none();
    let mut short = printable::replace(&text.chars().take(MAX_SHOWN).collect::<String>(), '\u{fffd}');
    if !is_short {
        short.push('…');
    }
    short
}
