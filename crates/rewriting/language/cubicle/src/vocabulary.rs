//! The keywords and symbols of Cubicle.

use paramcheck_text::define_spellings;
use paramcheck_text::reading::{Codes, Comments, Vocabulary};

use crate::codes::CUBICLE_SYNTAX;

/// The marker type that selects Cubicle in the lexer and the parser.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Cubicle;

impl Vocabulary for Cubicle {
    type Keyword = Keyword;
    type Symbol = Symbol;

    const CODES: Codes = Codes {
        unreadable: &CUBICLE_SYNTAX,
        unterminated_comment: &CUBICLE_SYNTAX,
        bad_number: &CUBICLE_SYNTAX,
        reserved_word: &CUBICLE_SYNTAX,
        unexpected: &CUBICLE_SYNTAX,
        missing_comma: &CUBICLE_SYNTAX,
        unclosed_bracket: &CUBICLE_SYNTAX,
        too_many: &CUBICLE_SYNTAX,
    };
    const FOREIGN: &'static [(&'static str, &'static str)] = &[("!=", "write `<>`"), ("==", "write `=`")];
    const COMMENTS: Comments = Comments::Parentheses;

    fn hint(unreadable: &str) -> Option<&'static str> {
        unreadable.starts_with('/').then_some("comments are enclosed in `(*` and `*)`")
    }
}

define_spellings! {
    /// A reserved word.
    pub enum Keyword {
        Array = "array",
        Case = "case",
        Const = "const",
        Else = "else",
        Exists = "exists",
        ExistsOther = "exists_other",
        False = "false",
        Forall = "forall",
        ForallOther = "forall_other",
        If = "if",
        In = "in",
        Init = "init",
        Invariant = "invariant",
        Let = "let",
        Not = "not",
        NumberProcs = "number_procs",
        Predicate = "predicate",
        Requires = "requires",
        Then = "then",
        Transition = "transition",
        True = "true",
        Type = "type",
        Unsafe = "unsafe",
        Var = "var",
    }
}

define_spellings! {
    /// A punctuation symbol or operator.
    pub enum Symbol {
        Iff = "<=>",
        Implies = "=>",
        Assign = ":=",
        NotEqual = "<>",
        AtMost = "<=",
        AtLeast = ">=",
        And = "&&",
        Or = "||",
        Less = "<",
        Greater = ">",
        Equal = "=",
        Bar = "|",
        Colon = ":",
        Semicolon = ";",
        Comma = ",",
        Dot = ".",
        Question = "?",
        Plus = "+",
        Minus = "-",
        Times = "*",
        Hash = "#",
        LeftParen = "(",
        RightParen = ")",
        LeftBrace = "{",
        RightBrace = "}",
        LeftBracket = "[",
        RightBracket = "]",
    }
}
