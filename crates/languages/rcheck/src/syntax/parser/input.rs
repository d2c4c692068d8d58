//! Helpers that the R-CHECK parsers share: lookahead, names, symbols and common diagnostics.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::{self, Ident};
use paramcheck_text::source::Span;

use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Keyword, Rcheck, Symbol, Syntax, TokenKind};

/// The remaining tokens.
pub(crate) type Input<'a> = reading::Input<'a, Rcheck>;

/// The result of a parser.
pub(crate) type ParseResult<'a, T> = reading::ParseResult<'a, Rcheck, T>;

/// The maximum nesting depth of parentheses, prefix operators, quantifiers and `rep`.
pub const MAX_DEPTH: usize = 100;

/// Lookahead on R-CHECK tokens.
pub(crate) trait RcheckInput<'a>: Copy {
    /// Whether the file is in the article's syntax.
    fn is_article(self) -> bool;
    /// Whether the next three tokens are `first`, a hyphen and `second`.
    fn at_hyphenated(self, first: &str, second: &str) -> bool;
    /// Whether a top-level item unambiguously starts here.
    fn begins_item(self) -> bool;
    /// Whether a part of an agent definition starts here.
    fn begins_part(self) -> bool;
    /// Whether the heading that was just parsed has no contents, which only the article's syntax allows.
    fn at_empty_section(self) -> bool {
        self.is_article() && (self.begins_item() || self.begins_part())
    }
    /// Reports a construct of the other syntax at `span`, and suggests `right` instead.
    fn report_other_syntax(self, span: Span, right: &str);
}

impl<'a> RcheckInput<'a> for Input<'a> {
    fn is_article(self) -> bool {
        self.language().syntax == Syntax::Article
    }

    fn at_hyphenated(self, first: &str, second: &str) -> bool {
        self.word() == first
            && self.is_ahead(1, Symbol::Minus)
            && self.text_of(self.peek_at(2)) == second
            && self.kind() == TokenKind::Name
    }

    fn begins_item(self) -> bool {
        match self.kind() {
            TokenKind::Keyword(Keyword::Enum | Keyword::Agent | Keyword::System | Keyword::Spec) => true,
            TokenKind::Keyword(Keyword::Guard) => self.symbol_before(1, Symbol::Minus).is_none(),
            TokenKind::Name => {
                self.at_word("channels") && self.is_ahead(1, Symbol::Colon)
                    || self.at_hyphenated("message", "structure")
                    || self.at_hyphenated("property", "variables")
                    || self.at_hyphenated("communication", "variables")
            }
            _ => false,
        }
    }

    fn begins_part(self) -> bool {
        match self.kind() {
            TokenKind::Keyword(Keyword::Local | Keyword::Init | Keyword::Relabel | Keyword::Repeat) => true,
            TokenKind::Name => self.at_hyphenated("receive", "guard"),
            _ => false,
        }
    }

    fn report_other_syntax(self, span: Span, right: &str) {
        let (this, other) = match self.language().syntax {
            Syntax::Today => ("the current", "the article's"),
            Syntax::Article => ("the article's", "the current"),
        };
        let reason = match self.language().syntax {
            Syntax::Today => "only a file with `channels:` uses the article's syntax",
            Syntax::Article => "this file has `channels:`, so it uses the article's syntax",
        };
        let message = format!(
            "`{}` belongs to {other} syntax, but this file uses {this} syntax",
            shown(self.slice(span))
        );
        self.report(
            Diagnostic::new(&codes::OTHER_SYNTAX, message, span, "").help(format!("write {right}; {reason}")),
        );
    }
}

/// Shortens source text to one line for a diagnostic.
fn shown(text: &str) -> String {
    let words: Vec<&str> = text.split_whitespace().collect();
    paramcheck_text::reading::shortened(&words.join(" "))
}

/// Parses a name. A keyword is reported and then accepted.
pub(crate) fn name<'a>(input: Input<'a>, what: &'static str) -> ParseResult<'a, Ident> {
    match input.kind() {
        TokenKind::Keyword(_) => input.report_reserved_word(what),
        TokenKind::Name => {}
        _ => return input.expected(what),
    }
    Ok((input.advance(), input.ident()))
}

/// Consumes the symbol `right`. A symbol in `wrong` is reported and then accepted in its place.
pub(crate) fn sign<'a>(input: Input<'a>, right: Symbol, wrong: &[Symbol]) -> ParseResult<'a, ()> {
    if input.at(right) {
        return Ok((input.advance(), ()));
    }
    let mismatch = |code| input.mismatch(code, &format!("`{}`", right.spelling()));
    if wrong.iter().any(|wrong| input.at(*wrong)) {
        input.report(mismatch(&codes::WRONG_SIGN));
        return Ok((input.advance(), ()));
    }
    input.fail(mismatch(&codes::UNEXPECTED))
}

/// Consumes an opening bracket and returns its span.
pub(crate) fn open<'a>(input: Input<'a>, bracket: Symbol, what: &str) -> ParseResult<'a, Span> {
    let span = input.peek().span;
    if input.at(bracket) {
        return Ok((input.advance(), span));
    }
    let sign = bracket.spelling();
    let message = format!("expected `{sign}` {what}, found {}", input.found());
    input.fail(Diagnostic::new(&codes::UNEXPECTED, message, span, format!("expected `{sign}`")))
}

/// Builds the diagnostic for a construct that exceeds the nesting limit.
pub(crate) fn too_deep(span: Span) -> Diagnostic {
    let message = format!("nested more than {MAX_DEPTH} levels deep");
    Diagnostic::new(&codes::NESTED_TOO_DEEP, message, span, "")
        .help("reduce the nesting, for example by moving a condition into a `guard`")
}
