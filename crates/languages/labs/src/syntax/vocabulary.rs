//! The keywords and symbols of LAbS.
//!
//! Few words are reserved. The words that start sections and modalities are ordinary names elsewhere, so a
//! variable may be called `agent`. The thesis also has a variable `count`.

use paramcheck_text::define_spellings;
use paramcheck_text::reading::{self, Codes, Comments, Vocabulary};

use crate::syntax::codes::syntax as codes;

/// The marker type that selects LAbS in the shared lexer and parsers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Labs;

/// The kind of a LAbS token.
pub(crate) type TokenKind = reading::TokenKind<Labs>;

impl Vocabulary for Labs {
    type Keyword = Keyword;
    type Symbol = Symbol;

    const CODES: Codes = Codes {
        unreadable: &codes::UNREADABLE,
        // LAbS has only line comments, which cannot be unterminated.
        unterminated_comment: &codes::UNREADABLE,
        bad_number: &codes::BAD_NUMBER,
        reserved_word: &codes::RESERVED_WORD,
        unexpected: &codes::UNEXPECTED,
        missing_comma: &codes::MISSING_COMMA,
        unclosed_bracket: &codes::UNCLOSED_BRACKET,
        too_many: &codes::TOO_MANY,
    };
    const FOREIGN: &'static [(&'static str, &'static str)] = &[
        ("<>", "inequality is written `!=`"),
        ("/=", "inequality is written `!=`"),
        ("=<", "write `<=`"),
        ("+=", "write `x <- x + 1`"),
        ("-=", "write `x <- x - 1`"),
    ];
    const COMMENTS: Comments = Comments::Hash;

    fn hint(unreadable: &str) -> Option<&'static str> {
        Some(match unreadable.chars().next()? {
            '≥' => "write `>=`",
            '≤' => "write `<=`",
            '≠' => "write `!=`",
            '∧' => "write `and`",
            '∨' => "write `or`",
            '¬' | '~' => "negation is written `!`",
            '→' => "write `->`",
            '⇒' => "write `=>`",
            '←' => "write `<-`",
            '↜' | '⇜' => "write `<~`",
            '∀' => "write `forall`",
            '∃' => "write `exists`",
            '√' => "the process that does nothing is written `Skip`",
            '∥' | '‖' => "parallel composition is written `||`",
            '\u{2010}'..='\u{2015}' | '\u{2212}' => "write the dash as `-`",
            '.' => "a range is written `0..5`; only integers are supported",
            '?' => "write `if … then … else …`",
            '^' => "write a power as a product",
            _ => return None,
        })
    }
}

define_spellings! {
    /// A reserved word.
    pub enum Keyword {
        Abs = "abs",
        And = "and",
        Or = "or",
        Else = "else",
        False = "false",
        Id = "id",
        If = "if",
        Max = "max",
        Min = "min",
        Of = "of",
        Pick = "pick",
        Then = "then",
        True = "true",
        Undef = "undef",
        Where = "where",
        Forall = "forall",
        Exists = "exists",
        Skip = "Skip",
        Nil = "Nil",
    }
}

define_spellings! {
    /// Punctuation.
    pub enum Symbol {
        ToEnvironment = "<--",
        ToAttribute = "<-",
        ToStigmergy = "<~",
        ToLocal = ":=",
        Arrow = "->",
        DoubleArrow = "=>",
        DoublePlus = "++",
        DoubleBar = "||",
        DoubleAmpersand = "&&",
        DoubleEqual = "==",
        DoubleDot = "..",
        NotEqual = "!=",
        AtMost = "<=",
        AtLeast = ">=",
        Less = "<",
        Greater = ">",
        Equal = "=",
        Plus = "+",
        Minus = "-",
        Star = "*",
        Slash = "/",
        Percent = "%",
        Colon = ":",
        Bar = "|",
        Ampersand = "&",
        Not = "!",
        Semicolon = ";",
        Comma = ",",
        Dollar = "$",
        LeftParen = "(",
        RightParen = ")",
        LeftBrace = "{",
        RightBrace = "}",
        LeftBracket = "[",
        RightBracket = "]",
    }
}
