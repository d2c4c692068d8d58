//! Helpers that the LAbS parsers share: lookahead, names, separators and common diagnostics.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::{self, Ident};
use paramcheck_text::source::Span;

use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Keyword, Labs, Symbol, TokenKind};

/// The remaining tokens.
pub(crate) type Input<'a> = reading::Input<'a, Labs>;

/// The result of a parser.
pub(crate) type ParseResult<'a, T> = reading::ParseResult<'a, Labs, T>;

/// The maximum nesting depth of parentheses, prefix operators, guards and `if`.
pub(crate) const MAX_DEPTH: usize = 100;

/// The words that start a section.
pub(crate) const SECTIONS: [&str; 5] = ["system", "stigmergy", "agent", "assume", "check"];

/// The words that start a part of a section.
pub(crate) const PARTS: [&str; 6] = ["extern", "environment", "spawn", "link", "interface", "stigmergies"];

/// The lexical form of a name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Form {
    /// `x`: a variable.
    Lowercase,
    /// `X`: an agent type, stigmergy, process or property.
    Uppercase,
    /// `_x`: a parameter.
    Extern,
}

impl Form {
    fn of(word: &str) -> Option<Form> {
        let is_low = |word: &str| word.starts_with(|first: char| first.is_lowercase());
        match word.strip_prefix('_') {
            Some(rest) => is_low(rest).then_some(Form::Extern),
            None if is_low(word) => Some(Form::Lowercase),
            None => word.starts_with(char::is_uppercase).then_some(Form::Uppercase),
        }
    }

    fn rule(self) -> &'static str {
        match self {
            Form::Lowercase => "must start with a lowercase letter",
            Form::Uppercase => "must start with an uppercase letter",
            Form::Extern => "must start with `_` and a lowercase letter",
        }
    }
}

/// Lookahead on LAbS tokens.
pub(crate) trait LabsInput<'a>: Copy {
    /// Whether the next token is a name of this form. Non-ASCII letters are accepted here.
    fn at_form(self, form: Form) -> bool;
    /// Whether a section unambiguously starts here.
    fn begins_section(self) -> bool;
    /// Whether a definition or another part of a section starts here.
    fn begins_part(self) -> bool;
    /// Whether the next token continues an expression.
    fn compares(self) -> bool;
    /// Whether a complete process can end here.
    fn ends_process(self) -> bool;
    /// Whether a process could start here.
    fn begins_process(self) -> bool;
    /// Returns the input after the bracket that matches the next token. The search stops at the end of the
    /// current part of the section.
    fn after_bracket(self) -> Self;
}

impl<'a> LabsInput<'a> for Input<'a> {
    fn at_form(self, form: Form) -> bool {
        self.kind() == TokenKind::Name && Form::of(self.word()) == Some(form)
    }

    fn begins_section(self) -> bool {
        match self.kind() {
            TokenKind::Name => match self.word() {
                "system" | "assume" | "check" => self.is_ahead(1, Symbol::LeftBrace),
                "agent" | "stigmergy" => {
                    self.is_ahead(2, Symbol::LeftBrace) && self.advance().at_form(Form::Uppercase)
                }
                _ => false,
            },
            _ => false,
        }
    }

    fn begins_part(self) -> bool {
        if self.kind() != TokenKind::Name || !self.is_ahead(1, Symbol::Equal) {
            return false;
        }
        // A variable may have the name of a part, so `spawn = 1` can be a comparison.
        let after = self.advance().advance();
        match self.word() {
            "spawn" | "stigmergies" => after.at_form(Form::Uppercase),
            "extern" => after.at_form(Form::Extern) && !after.advance().compares(),
            "environment" | "interface" => {
                let ends = [Symbol::Colon, Symbol::LeftBracket, Symbol::Comma];
                after.at_form(Form::Lowercase) && ends.iter().any(|end| after.is_ahead(1, *end))
            }
            _ => self.at_form(Form::Uppercase),
        }
    }

    fn compares(self) -> bool {
        matches!(self.kind(), TokenKind::Keyword(Keyword::And | Keyword::Or))
            || matches!(self.kind(), TokenKind::Symbol(symbol) if symbol != Symbol::Comma && symbol != Symbol::RightBrace)
    }

    fn ends_process(self) -> bool {
        let ends = [Symbol::RightParen, Symbol::RightBrace, Symbol::RightBracket];
        self.is_at_end()
            || ends.iter().any(|end| self.at(*end))
            || self.begins_part()
            || self.begins_section()
    }

    fn begins_process(self) -> bool {
        let is_definition = self.at_form(Form::Uppercase)
            && (self.is_ahead(1, Symbol::Equal) || self.is_ahead(1, Symbol::Colon));
        match self.kind() {
            TokenKind::Name => !is_definition && !self.begins_part() && !self.begins_section(),
            TokenKind::Keyword(keyword) => matches!(
                keyword,
                Keyword::Skip | Keyword::Nil | Keyword::Id | Keyword::True | Keyword::False | Keyword::If
            ),
            TokenKind::Symbol(symbol) => {
                matches!(symbol, Symbol::LeftParen | Symbol::LeftBrace | Symbol::Not)
            }
            _ => false,
        }
    }

    fn after_bracket(self) -> Self {
        let mut input = self;
        let mut depth = 0_usize;
        loop {
            match input.kind() {
                TokenKind::End => return input,
                TokenKind::Name if depth > 0 && (input.begins_part() || input.begins_section()) => {
                    return input;
                }
                TokenKind::Symbol(Symbol::LeftParen | Symbol::LeftBracket | Symbol::LeftBrace) => depth += 1,
                TokenKind::Symbol(Symbol::RightParen | Symbol::RightBracket | Symbol::RightBrace) => {
                    depth = depth.saturating_sub(1);
                }
                _ => {}
            }
            input = input.advance();
            if depth == 0 {
                return input;
            }
        }
    }
}

/// Parses a name of the given form. A name of another form or a keyword is reported and then accepted.
pub(crate) fn name<'a>(input: Input<'a>, form: Form, what: &'static str) -> ParseResult<'a, Ident> {
    match input.kind() {
        TokenKind::Keyword(_) => input.report_reserved_word(what),
        TokenKind::Name if !input.at_form(form) => input.report(wrong_name(input, form, what)),
        TokenKind::Name if !input.word().is_ascii() => input.report(
            input
                .diagnose(
                    &codes::WRONG_NAME,
                    format!("{} contains characters that are not allowed in a LAbS name", input.found()),
                    "",
                )
                .help("names consist of the letters a to z and A to Z, digits and `_`"),
        ),
        TokenKind::Name => {}
        _ => return input.expected(what),
    }
    Ok((input.advance(), input.ident()))
}

/// Builds the diagnostic for a name that does not have the expected form.
pub(crate) fn wrong_name(input: Input<'_>, form: Form, what: &str) -> Diagnostic {
    let rest = input.word().trim_start_matches('_');
    let mut letters = rest.chars();
    let first = letters.next().unwrap_or('x');
    let wanted = match form {
        Form::Lowercase => first.to_lowercase().chain(letters).collect(),
        Form::Uppercase => first.to_uppercase().chain(letters).collect(),
        Form::Extern => format!("_{}", first.to_lowercase().chain(letters).collect::<String>()),
    };
    let diagnostic = input.diagnose(&codes::WRONG_NAME, format!("{what} {}", form.rule()), "");
    match Form::of(&wanted) == Some(form) && wanted != input.word() {
        true => diagnostic.help(format!("write `{wanted}`")),
        false => diagnostic,
    }
}

/// Consumes the symbol `right`. A symbol in `wrong` is reported and then accepted in its place.
pub(crate) fn defining<'a>(
    input: Input<'a>,
    right: Symbol,
    wrong: &[Symbol],
    help: &str,
) -> ParseResult<'a, ()> {
    if input.at(right) {
        return Ok((input.advance(), ()));
    }
    let mismatch = |code| input.mismatch(code, &format!("`{}`", right.spelling())).help(help);
    if wrong.iter().any(|wrong| input.at(*wrong)) {
        input.report(mismatch(&codes::WRONG_DEFINING_SIGN));
        return Ok((input.advance(), ()));
    }
    input.fail(mismatch(&codes::UNEXPECTED))
}

/// Builds the diagnostic for a separator other than `right`.
pub(crate) fn wrong_separator(input: Input<'_>, right: char, help: &str) -> Diagnostic {
    input.mismatch(&codes::WRONG_SEPARATOR, &format!("`{right}`")).help(help)
}

/// Builds the diagnostic for a trailing separator.
pub(crate) fn extra_separator(input: Input<'_>) -> Diagnostic {
    let found = input.found();
    let message = format!("unexpected trailing {found}");
    input
        .diagnose(&codes::EXTRA_SEPARATOR, message, "not needed here")
        .help(format!("remove it: {found} is a separator, not a terminator"))
}

/// Consumes the bracket that closes the one at `open`. If it is missing at the end of a process, reports this
/// and continues.
pub(crate) fn close<'a>(input: Input<'a>, open: Span, partner: Symbol) -> ParseResult<'a, ()> {
    match input.ends_process() {
        true => input.close(open, partner),
        false => input.fail(input.unclosed(open, partner)),
    }
}

/// Builds the diagnostic for a missing `;` before the next token.
pub(crate) fn missing_semicolon(input: Input<'_>, help: &str) -> Diagnostic {
    input.missing(&codes::MISSING_SEPARATOR, ";").help(help)
}

/// Builds the diagnostic for a token that exceeds the nesting limit.
pub(crate) fn too_deep(input: Input<'_>) -> Diagnostic {
    let help = "move inner processes into definitions, or compute subexpressions in the locals of a block";
    input.too_deep(&codes::NESTED_TOO_DEEP, MAX_DEPTH).help(help)
}
