//! The keywords and symbols of rewriting systems.

use paramcheck_text::define_spellings;
use paramcheck_text::reading::{self, Codes, Vocabulary};

use crate::codes;

#[cfg(test)]
mod tests;

/// The marker type that selects rewriting systems in the lexer and the parsers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rewriting;

/// The kind of a token in a rewriting system.
pub type TokenKind = reading::TokenKind<Rewriting>;

/// The hint for the arrows of other notations.
const ARROW: &str = "the arrow of a rule is written `<-`";

impl Vocabulary for Rewriting {
    type Keyword = Keyword;
    type Symbol = Symbol;

    const CODES: Codes = Codes {
        unreadable: &codes::UNREADABLE,
        unterminated_comment: &codes::UNTERMINATED_COMMENT,
        bad_number: &codes::BAD_NUMBER,
        reserved_word: &codes::RESERVED_WORD,
        unexpected: &codes::UNEXPECTED,
        missing_comma: &codes::MISSING_COMMA,
        unclosed_bracket: &codes::UNCLOSED_BRACKET,
        too_many: &codes::TOO_MANY,
    };
    const FOREIGN: &'static [(&'static str, &'static str)] = &[
        ("::=", ARROW),
        (":-", ARROW),
        ("==>", "write `=>` for implication, or `when guard { … }` for a guarded command"),
        ("/\\", "write `&`"),
        ("\\/", "write `|`"),
        ("/=", "write `!=` to compare, or `x := x / y;` to divide"),
        ("\\A", "write `forall i in Proc: …`"),
        ("\\E", "write `exists i in Proc: …`"),
        ("\\in", "write `in`"),
        ("\\cup", "write `+` for the union of sets"),
        ("\\cap", "write `*` for the intersection of sets"),
        ("\\subseteq", "write `<=` for the inclusion of sets"),
        ("|->", "a record is written `{src: n, kind: ack}`"),
    ];
    const HAS_PRIMES: bool = true;

    fn hint(unreadable: &str) -> Option<&'static str> {
        Some(match unreadable.chars().next()? {
            '≥' => "write `>=`",
            '≤' => "write `<=`",
            '≠' => "write `!=`",
            '∧' => "write `&`",
            '∨' => "write `|`",
            '¬' => "write `!`",
            '→' => "write `->`",
            '↝' | '⇝' | '⤳' => "write `~>`",
            '⇒' => "write `=>`",
            '⇔' | '↔' => "write `<=>`",
            '∈' => "write `in`",
            '∉' => "write `notin`",
            '⊆' => "write `sub`",
            '∃' => "write `exists i in Proc: …`, or `ex1` or `ex2` inside `wsks { … }`",
            '∀' => "write `forall i in Proc: …`, or `all1` or `all2` inside `wsks { … }`",
            '\u{2010}'..='\u{2015}' | '\u{2212}' => "write the dash as `-`",
            '\u{2018}' | '\u{2019}' | '\u{2032}' => "write the prime as `'`",
            '\\' => "comments begin with `//`, or are enclosed in `/*` and `*/`",
            _ => return None,
        })
    }
}

define_spellings! {
    /// A reserved word.
    pub enum Keyword {
        Component = "component",
        States = "states",
        Init = "init",
        Final = "final",
        // The last spelling is the mathematical italic nu.
        New = "new" | "ν" | "\u{1d708}",
        Forbid = "forbid",
        Link = "link",
        Error = "error",
        Critical = "critical",
        System = "system",
    }
}

impl Keyword {
    /// Whether the keyword starts a top-level item.
    pub(crate) fn starts_item(self) -> bool {
        matches!(
            self,
            Keyword::Component | Keyword::Link | Keyword::Error | Keyword::Critical | Keyword::System
        )
    }
}

define_spellings! {
    /// A punctuation symbol or operator.
    pub enum Symbol {
        DoubleArrow = "<=>",
        LeftArrow = "<-" | "←" | "\u{27f5}",
        RightArrow = "->",
        DoubleBar = "||",
        DoubleAmpersand = "&&",
        NotEqual = "!=" | "~=",
        LeadsTo = "~>",
        DoubleEqual = "==",
        FatArrow = "=>",
        AtLeast = ">=",
        AtMost = "<=",
        Assign = ":=",
        PlusAssign = "+=",
        MinusAssign = "-=",
        DoubleDot = "..",
        Semicolon = ";",
        Colon = ":",
        Comma = ",",
        Dot = ".",
        LeftParen = "(",
        RightParen = ")",
        LeftBrace = "{",
        RightBrace = "}",
        LeftBracket = "[",
        RightBracket = "]",
        LeftAngle = "<" | "⟨" | "\u{2329}" | "\u{3008}",
        RightAngle = ">" | "⟩" | "\u{232a}" | "\u{3009}",
        Dash = "-",
        Plus = "+",
        Star = "*",
        Bar = "|",
        Ampersand = "&",
        Not = "!",
        Tilde = "~",
        Equal = "=",
        Hash = "#",
        Slash = "/",
        Percent = "%",
        Optional = "?",
        /// Used only in terms that denote rewriting trees.
        Caret = "^",
        MiddleDot = "·" | "\u{387}" | "\u{22c5}",
    }
}
