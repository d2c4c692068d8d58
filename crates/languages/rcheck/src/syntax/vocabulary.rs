//! The keywords and symbols of R-CHECK, in both syntaxes.
//!
//! Every keyword is reserved in both syntaxes, so converting a file does not have to rename anything.
//! `supplier`, `initiator`, `producer`, `p2p` and `PROGRESS` are not reserved: lowering recognizes them
//! unless a declaration has the same name.

use paramcheck_text::define_spellings;
use paramcheck_text::reading::{self, Codes, Vocabulary};

use crate::syntax::codes::syntax as codes;

/// The two syntaxes of `.rcp` files.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Syntax {
    /// The current syntax, which the published tool uses.
    #[default]
    Today,
    /// The syntax of the article. A file selects it by containing `channels:`.
    Article,
}

/// The R-CHECK configuration for the shared lexer and parsers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Rcheck {
    /// The syntax of the file.
    pub syntax: Syntax,
    /// Whether operators and `rep` are grouped as in the published tool.
    pub as_rcheck: bool,
}

/// The kind of an R-CHECK token.
pub(crate) type TokenKind = reading::TokenKind<Rcheck>;

impl Vocabulary for Rcheck {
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
        ("<>", "inequality is written `!=`, and `eventually` is written `F`"),
        ("/=", "inequality is written `!=`"),
        ("=<", "write `<=`"),
        ("=>", "an implication is written `->`"),
    ];

    fn hint(unreadable: &str) -> Option<&'static str> {
        Some(match unreadable.chars().next()? {
            '≥' => "write `>=`",
            '≤' => "write `<=`",
            '≠' => "write `!=`",
            '∧' => "write `&`",
            '∨' => "write `|`",
            '¬' | '~' => "negation is written `!`",
            '→' | '⇒' => "write `->`",
            '↔' | '⇔' => "write `<->`",
            '←' => "write `<-`",
            '∀' => "write `forall`",
            '∃' => "write `exists`",
            '⟨' | '〈' => "write an observation as `<<O>>`",
            '□' => "write `G`",
            '◇' | '♢' => "write `F`",
            '○' => "write `X`",
            '∥' | '‖' => "instances are separated by `||`",
            '\u{2010}'..='\u{2015}' | '\u{2212}' => "write the dash as `-`",
            '%' => "there is no remainder operator; only `+`, `-`, `*` and `/` are supported",
            _ => return None,
        })
    }
}

define_spellings! {
    /// A reserved word.
    pub enum Keyword {
        Enum = "enum",
        Agent = "agent",
        Guard = "guard",
        System = "system",
        Spec = "SPEC" | "LTLSPEC" | "LTOL" | "LTL",
        Local = "local",
        Init = "init",
        Relabel = "relabel",
        Repeat = "repeat",
        Rep = "rep",
        True = "true" | "TRUE",
        False = "false" | "FALSE",
        Bool = "bool",
        Int = "int",
        Location = "location",
        Chan = "chan",
        Myself = "myself",
        Any = "any",
        Get = "GET",
        Supply = "SUPPLY",
        Sender = "sender",
        Getter = "getter",
        Forall = "forall",
        Exists = "exists",
        Next = "X",
        Finally = "F",
        Globally = "G",
        Until = "U",
        Release = "R",
        WeakUntil = "W",
    }
}

define_spellings! {
    /// Punctuation.
    pub enum Symbol {
        Iff = "<->",
        ToLeft = "<-",
        DoubleLess = "<<",
        AtMost = "<=",
        Less = "<",
        Arrow = "->",
        DoubleGreater = ">>",
        AtLeast = ">=",
        Greater = ">",
        DoubleLeftBracket = "[[",
        LeftBracket = "[",
        DoubleRightBracket = "]]",
        RightBracket = "]",
        BigAnd = "/\\",
        BigOr = "\\/",
        DoubleBar = "||",
        Bar = "|",
        DoubleAmpersand = "&&",
        Ampersand = "&",
        DoubleEqual = "==",
        Equal = "=",
        NotEqual = "!=",
        Not = "!",
        Assign = ":=",
        Colon = ":",
        DoubleDot = "..",
        Dot = ".",
        At = "@",
        QuestionMark = "?",
        Plus = "+",
        Minus = "-",
        Star = "*",
        Slash = "/",
        Semicolon = ";",
        Comma = ",",
        LeftParen = "(",
        RightParen = ")",
        LeftBrace = "{",
        RightBrace = "}",
    }
}
