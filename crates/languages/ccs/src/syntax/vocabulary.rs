//! The keywords and symbols of processes and choreographies.

use paramcheck_text::reading::{Codes, Irregular, Vocabulary};
use paramcheck_text::{define_spellings, reading};

use crate::syntax::codes::syntax as codes;
use crate::syntax::{Language, workbench};

/// A token of a process file.
pub(crate) type Token = reading::Token<Language>;

/// The kind of a token of a process file.
pub(crate) type TokenKind = reading::TokenKind<Language>;

impl Vocabulary for Language {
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

    // Without this entry, the `-` would be lexed by itself, because it can begin `->`.
    const FOREIGN: &'static [(&'static str, &'static str)] = &[("--", "comments begin with `//`")];

    fn hint(unreadable: &str) -> Option<&'static str> {
        Some(match unreadable.chars().next()? {
            '\u{2018}' | '\u{2019}' | '\u{2032}' | '`' => "the co-action of `a` is written `'a`",
            '∖' => "restriction is written `\\ {a, b}`",
            '∥' | '‖' => "parallel composition is written `|` in CCS and `||` in choreographies",
            '⊓' => "choice is written `+`",
            '·' | '\u{387}' | '\u{22c5}' => "the dot of a prefix is written `.`",
            '≜' | ':' | '≝' => "a process is defined with `=`",
            '?' => {
                "in CCS, an input is the action `a` and an output is its co-action `'a`; no values are passed"
            }
            '→' | '⇒' => ARROW,
            '-' => "`-` is not allowed here; names may contain `_`",
            '¬' => "negation is written `!`",
            '%' | '#' => "comments begin with `//`",
            _ => return None,
        })
    }

    fn irregular(self, rest: &str, previous: Option<TokenKind>) -> Option<Irregular> {
        match self {
            Language::Workbench => workbench::irregular(rest, previous),
            Language::Ccs => workbench::comment_between_items(rest, previous),
            Language::Chor => None,
        }
    }

    /// Turns a reserved word before `@` into an action name in choreographies, as in `check@mk`.
    fn revise(self, tokens: &mut [Token]) {
        if self == Language::Workbench {
            workbench::free_action_names(tokens);
        }
        if self != Language::Chor {
            return;
        }
        let mut is_before_at = false;
        for token in tokens.iter_mut().rev() {
            if is_before_at && matches!(token.kind, TokenKind::Keyword(_)) {
                token.kind = TokenKind::Name;
            }
            is_before_at = token.kind == TokenKind::Symbol(Symbol::At);
        }
    }
}

/// The hint for a misplaced arrow.
pub(crate) const ARROW: &str = "write `a.P` for a prefix, `!φ | ψ` for an implication outside `ltl`, and `a@[p, q]` for a \
     communication in a choreography";

define_spellings! {
    /// A reserved word.
    pub enum Keyword {
        System = "system",
        Check = "check",
        Always = "always",
        Eventually = "eventually",
        Ltl = "ltl",
        Deadlock = "deadlock",
        Did = "did",
        Can = "can",
        Terminated = "terminated",
        Tau = "tau" | "τ",
    }
}

define_spellings! {
    /// Punctuation.
    pub enum Symbol {
        SomeWeakStep = "<<->>",
        AllWeakSteps = "[[-]]",
        AllSteps = "[-]",
        Satisfies = "|=" | "⊨",
        DoubleArrow = "<->",
        Arrow = "->",
        DoubleTilde = "~~" | "≈",
        Tilde = "~",
        AtMost = "<=",
        LeftAngles = "<<",
        RightAngles = ">>",
        Less = "<",
        Greater = ">",
        DoubleBar = "||",
        DoubleAmpersand = "&&",
        Semicolon = ";",
        Comma = ",",
        Dot = ".",
        Quote = "'",
        LeftParen = "(",
        RightParen = ")",
        LeftBrace = "{",
        RightBrace = "}",
        LeftBracket = "[",
        RightBracket = "]",
        Plus = "+",
        Star = "*",
        Bar = "|",
        Ampersand = "&",
        Not = "!",
        Equal = "=",
        At = "@",
        Caret = "^",
        Backslash = "\\",
        Slash = "/",
    }
}

/// Whether `name` denotes the terminated process in other process languages.
pub(crate) fn is_foreign_nil(name: &str) -> bool {
    ["nil", "stop", "skip"].contains(&name.to_lowercase().as_str())
}
