//! Helpers shared by the parsers of rewriting systems: parsers for single tokens and for lists.

use nom::Parser;
use paramcheck_text::reading;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use crate::codes;
use crate::vocabulary::{Keyword, Rewriting, Symbol, TokenKind};

/// The remaining tokens.
pub(crate) type Input<'a> = reading::Input<'a, Rewriting>;

/// The result of a parser.
pub(crate) type ParseResult<'a, T> = reading::ParseResult<'a, Rewriting, T>;

/// The error returned when a construct cannot be parsed.
pub(crate) type SyntaxError<'a> = reading::SyntaxError<'a, Rewriting>;

/// Parses the given symbol.
pub(crate) fn symbol<'a>(
    symbol: Symbol,
    what: &'static str,
) -> impl Parser<Input<'a>, Output = Span, Error = SyntaxError<'a>> {
    move |input: Input<'a>| {
        if input.at(symbol) { Ok((input.advance(), input.peek().span)) } else { input.expected(what) }
    }
}

/// Parses the given keyword.
pub(crate) fn keyword<'a>(
    keyword: Keyword,
) -> impl Parser<Input<'a>, Output = Span, Error = SyntaxError<'a>> {
    move |input: Input<'a>| {
        if input.at_keyword(keyword) {
            Ok((input.advance(), input.peek().span))
        } else {
            input.expected("a keyword")
        }
    }
}

/// Parses a name, which messages describe as `what`. A reserved word is reported and accepted as the name,
/// unless it starts a line, in which case it more likely starts the next construct.
pub(crate) fn name<'a>(
    what: &'static str,
) -> impl Parser<Input<'a>, Output = Ident, Error = SyntaxError<'a>> {
    move |input: Input<'a>| {
        let token = input.peek();
        match token.kind {
            TokenKind::Name => {}
            TokenKind::Keyword(_) if !token.starts_line => input.report_reserved_word(what),
            _ => return input.expected(what),
        }
        Ok((input.advance(), input.ident()))
    }
}

/// Parses a nonempty comma-separated list. A trailing comma is allowed.
pub(crate) fn list<'a, T>(
    mut input: Input<'a>,
    element: fn(Input<'a>) -> ParseResult<'a, T>,
) -> ParseResult<'a, Vec<T>> {
    let mut elements = Vec::new();
    loop {
        let (rest, next) = element(input)?;
        elements.push(next);
        if !rest.at(Symbol::Comma) {
            return Ok((rest, elements));
        }
        input = rest.advance();
        if input.at(Symbol::Semicolon) {
            return Ok((input, elements));
        }
    }
}

/// Parses a nonempty comma-separated list of names. A trailing comma is allowed, and a missing comma within a
/// line is reported.
pub(crate) fn names<'a>(
    what: &'static str,
) -> impl Parser<Input<'a>, Output = Vec<Ident>, Error = SyntaxError<'a>> {
    move |input: Input<'a>| {
        let (mut input, first) = name(what).parse(input)?;
        let mut names = vec![first];
        loop {
            if input.at(Symbol::Comma) {
                input = input.advance();
                if input.kind() != TokenKind::Name && !is_misused_keyword(input) {
                    return Ok((input, names));
                }
            } else if is_name_after_missing_comma(input) {
                input.report_missing_comma("separate the names with commas");
            } else {
                return Ok((input, names));
            }
            let (rest, next) = name(what).parse(input)?;
            names.push(next);
            input = rest;
        }
    }
}

/// Whether the next token is a keyword used as a list element: it is on the same line, and a separator or
/// terminator follows it.
fn is_misused_keyword(input: Input<'_>) -> bool {
    matches!(input.kind(), TokenKind::Keyword(_))
        && !input.peek().starts_line
        && matches!(
            input.peek_at(1).kind,
            TokenKind::Symbol(
                Symbol::Comma | Symbol::Semicolon | Symbol::RightParen | Symbol::RightBracket | Symbol::Dot
            )
        )
}

/// Whether the next token is a name on the same line that does not start an atom, a transition or a rule.
fn is_name_after_missing_comma(input: Input<'_>) -> bool {
    let token = input.peek();
    token.kind == TokenKind::Name
        && !token.starts_line
        && (input.word() != "when" || matches!(input.advance().word(), "," | ";"))
        && !matches!(
            input.peek_at(1).kind,
            TokenKind::Symbol(
                Symbol::LeftParen
                    | Symbol::LeftBracket
                    | Symbol::Dash
                    | Symbol::RightArrow
                    | Symbol::LeftArrow
            )
        )
}

/// Parses the variables of a rule head or an atom, such as `(x, y)`. The list may be empty.
pub(crate) fn arguments<'a>(
    what: &'static str,
) -> impl Parser<Input<'a>, Output = Vec<Ident>, Error = SyntaxError<'a>> {
    move |input: Input<'a>| {
        let (input, open) = symbol(Symbol::LeftParen, "`(`").parse(input)?;
        if input.at(Symbol::RightParen) {
            return Ok((input.advance(), Vec::new()));
        }
        let (input, list) = nom::combinator::cut(names(what)).parse(input)?;
        let (input, ()) = input.close(open, Symbol::RightParen)?;
        Ok((input, list))
    }
}

/// Parses the `;` at the end of an item or statement. A missing `;` is reported, and parsing continues if the
/// next token starts a new construct.
pub(crate) fn semicolon(input: Input<'_>) -> ParseResult<'_, ()> {
    if input.at(Symbol::Semicolon) {
        return Ok((input.advance(), ()));
    }
    let token = input.peek();
    let code = &codes::MISSING_SEMICOLON;
    let help = "every item, and every statement in a component, ends with `;`";
    let starts_new_construct = match token.kind {
        TokenKind::End | TokenKind::Symbol(Symbol::RightBrace) => true,
        TokenKind::Keyword(keyword) => !matches!(keyword, Keyword::New | Keyword::Forbid),
        TokenKind::Name => token.starts_line,
        _ => false,
    };
    if starts_new_construct {
        input.report(input.missing(code, ";").help(help));
        return Ok((input, ()));
    }
    input.fail(input.mismatch(code, "`;`").help(help))
}
