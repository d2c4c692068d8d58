//! The description of a language that the lexer and the parsers need.

use std::fmt::Debug;

use super::token::{Spelled, Token, TokenKind};
use crate::diagnostic::Code;

/// The maximum number of diagnostics for one text, not counting a final one that reports that there are more.
pub const MAX_DIAGNOSTICS: usize = 50;

/// The lexical description of a language.
pub trait Vocabulary: Copy + Eq + Debug + 'static {
    /// The reserved words.
    type Keyword: Spelled;
    /// The operators and punctuation.
    type Symbol: Spelled;

    /// The codes of the diagnostics that every language has.
    const CODES: Codes;
    /// Symbols of other languages that are lexed and reported as a unit, each with its hint.
    const FOREIGN: &'static [(&'static str, &'static str)] = &[];
    /// Whether names may contain primes after their first character.
    const HAS_PRIMES: bool = false;
    /// The comment syntax.
    const COMMENTS: Comments = Comments::Slashes;

    /// Returns a language-specific hint for invalid text. The lexer falls back on language-independent hints.
    fn hint(unreadable: &str) -> Option<&'static str>;

    /// Recognizes a name or a comment at the start of `rest` for which the common rules do not suffice. `previous` is
    /// the kind of the token before it.
    fn irregular(self, _rest: &str, _previous: Option<TokenKind<Self>>) -> Option<Irregular> {
        None
    }

    /// Adjusts the kinds of tokens according to their neighbors.
    fn revise(self, _tokens: &mut [Token<Self>]) {}
}

/// The result of [`Vocabulary::irregular`], with its positive length in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Irregular {
    /// A name or a reserved word.
    Word(usize),
    /// A comment. The formatter ends the line after it.
    Comment(usize),
}

/// The comment syntax of a language.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Comments {
    /// `//` to the end of the line, and `/*` to the next `*/`.
    Slashes,
    /// `#` to the end of the line. Comments with slashes are reported and skipped.
    Hash,
    /// `(*` to the matching `*)`. These comments nest.
    Parentheses,
}

/// The codes of the diagnostics that every language has.
#[derive(Clone, Copy, Debug)]
#[allow(missing_docs)] // The table of codes documents each of them.
pub struct Codes {
    pub unreadable: Code,
    pub unterminated_comment: Code,
    pub bad_number: Code,
    pub reserved_word: Code,
    pub unexpected: Code,
    pub missing_comma: Code,
    pub unclosed_bracket: Code,
    pub too_many: Code,
}
