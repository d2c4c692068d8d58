//! The description of a language that the lexer and the parsers need.

use std::fmt::Debug;

use super::token::{Spelled, Token};
use crate::diagnostic::Code;

/// The most diagnostics reported for one text; one more reports that there are others.
pub const MAX_DIAGNOSTICS: usize = 50;

/// What lexer and parsers have to know of a language.
pub trait Vocabulary: Copy + Eq + Debug + 'static {
    /// The reserved words.
    type Keyword: Spelled;
    /// The signs.
    type Symbol: Spelled;

    /// The codes of the diagnostics that every language has.
    const CODES: Codes;
    /// Signs of other languages that are read, and reported, as one; each with its hint.
    const FOREIGN: &'static [(&'static str, &'static str)] = &[];
    /// Whether names may have primes behind their first letter.
    const HAS_PRIMES: bool = false;
    /// How comments are written.
    const COMMENTS: Comments = Comments::Slashes;

    /// What helps where this text can't be read, beyond what helps in every language.
    fn hint(unreadable: &str) -> Option<&'static str>;

    /// Changes what tokens are because of those beside them.
    fn revise(self, _tokens: &mut [Token<Self>]) {}
}

/// How a language writes comments.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Comments {
    /// `//` to the end of the line; `/*` to the next `*/`.
    Slashes,
    /// `#` to the end of the line. Those with slashes are reported, and skipped.
    Hash,
}

/// The kinds of diagnostics that every language has.
#[derive(Clone, Copy, Debug)]
#[allow(missing_docs)] // each is explained where the codes are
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
