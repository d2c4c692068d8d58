//! Helpers shared by the parsers of process files: lookahead, names, actions and lists.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading;
use paramcheck_text::reading::Ident;
use paramcheck_text::source::Span;

use crate::syntax::Language;
use crate::syntax::ast::{Action, ActionKind, Place};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Keyword, Symbol, TokenKind};

/// The remaining tokens.
pub(crate) type Input<'a> = reading::Input<'a, Language>;

/// The result of a parser.
pub(crate) type ParseResult<'a, T> = reading::ParseResult<'a, Language, T>;

/// Lookahead that is specific to process files.
pub(crate) trait ProcessInput: Copy {
    /// Whether the file is a choreography.
    fn is_chor(self) -> bool;

    /// Whether the file is in the Workbench's notation.
    fn is_workbench(self) -> bool;
    /// Whether the next token is a name that starts with an uppercase letter, as process names do.
    fn at_constant(self) -> bool;
    /// Whether the next token is a name that does not start with an uppercase letter, as action and peer
    /// names do.
    fn at_action_name(self) -> bool;
    /// Whether the next token begins an item, so that a preceding `;` ends the previous item.
    fn begins_item(self) -> bool;
}

impl ProcessInput for Input<'_> {
    fn is_chor(self) -> bool {
        self.language() == Language::Chor
    }

    fn is_workbench(self) -> bool {
        self.language() == Language::Workbench
    }

    fn at_constant(self) -> bool {
        self.kind() == TokenKind::Name && self.word().starts_with(char::is_uppercase)
    }

    fn at_action_name(self) -> bool {
        self.kind() == TokenKind::Name && !self.at_constant()
    }

    fn begins_item(self) -> bool {
        match self.kind() {
            TokenKind::Keyword(Keyword::System | Keyword::Check) => true,
            TokenKind::Name if self.is_workbench() && matches!(self.word(), "agent" | "set") => {
                self.advance().kind() == TokenKind::Name
            }
            TokenKind::Name | TokenKind::Keyword(_) => self.is_ahead(1, Symbol::Equal),
            _ => false,
        }
    }
}

/// Parses the name of an action or peer, which starts with a lowercase letter. A reserved word or a
/// capitalized name is reported, and then accepted as the name.
pub(crate) fn lowercase_name<'a>(input: Input<'a>, what: &'static str) -> ParseResult<'a, Ident> {
    match input.kind() {
        _ if input.at_action_name() => {}
        TokenKind::Keyword(Keyword::Tau) => input.report(
            input
                .diagnose(&codes::MISPLACED_ACTION, "`tau` is not allowed here", format!("expected {what}"))
                .help("the invisible action cannot be restricted, relabeled or synchronized"),
        ),
        TokenKind::Keyword(_) => input.report_reserved_word(what),
        TokenKind::Name => input.report(
            input
                .diagnose(&codes::WRONG_CASE, format!("{what} must start with a lowercase letter"), "")
                .help("uppercase names are for processes"),
        ),
        _ => return input.expected(what),
    }
    Ok((input.advance(), input.ident()))
}

/// Parses `a`, `'a` or `tau`, including the optional `@` and peers in a choreography.
pub(crate) fn action<'a>(input: Input<'a>) -> ParseResult<'a, Action> {
    let start = input.peek().span;
    if input.at_keyword(Keyword::Tau) {
        return Ok((input.advance(), Action { kind: ActionKind::Tau, span: start }));
    }
    let is_co = input.at(Symbol::Quote);
    let name_at = if is_co { input.advance() } else { input };
    if is_co && input.is_chor() {
        input.report(
            Diagnostic::new(&codes::OTHER_LANGUAGE, "choreographies have no co-actions", start, "")
                .help("a communication names both peers: `a@[x, y]`"),
        );
    }
    if is_co && name_at.at_keyword(Keyword::Tau) {
        name_at.report(Diagnostic::new(
            &codes::MISPLACED_ACTION,
            "the invisible action `tau` has no co-action",
            start.to(name_at.peek().span),
            "",
        ));
        let span = start.to(name_at.peek().span);
        return Ok((name_at.advance(), Action { kind: ActionKind::Tau, span }));
    }
    let (input, name) = lowercase_name(name_at, "an action")?;
    let (input, place) = if input.at(Symbol::At) { place(input)? } else { (input, Place::Anywhere) };
    let span = input.span_from(start);
    Ok((input, Action { kind: ActionKind::Visible { name, is_co, place }, span }))
}

/// Parses `@x` or `@[x, y]`.
fn place(input: Input<'_>) -> ParseResult<'_, Place> {
    if !input.is_chor() {
        return input.fail(
            input
                .diagnose(&codes::OTHER_LANGUAGE, "CCS actions have no `@`", "expected `.` and a process")
                .help("choreographies (`a@x`, `a@[x, y]`) belong in files with the extension .chor"),
        );
    }

    let input = input.advance();
    if !input.at(Symbol::LeftBracket) {
        let (input, peer) = lowercase_name(input, "a peer")?;
        return Ok((input, Place::At(peer)));
    }

    let open = input.peek().span;
    let (input, first) = lowercase_name(input.advance(), "a peer")?;
    if !input.at(Symbol::Comma) {
        return input.fail(
            input
                .diagnose(
                    &codes::UNEXPECTED,
                    format!("expected `,` and the second peer, found {}", input.found()),
                    "expected `,`",
                )
                .help("write `a@[x, y]` for a communication, or `a@x` for a local action"),
        );
    }

    let (input, second) = lowercase_name(input.advance(), "a peer")?;
    if input.at(Symbol::Comma) {
        return input.fail(
            Diagnostic::new(
                &codes::UNEXPECTED,
                "a communication has more than two peers",
                open.to(input.peek().span),
                "expected `]` after the second peer",
            )
            .help("use a sequence of communications: `a@[x, y]; a@[x, z]`"),
        );
    }

    let (input, ()) = input.close(open, Symbol::RightBracket)?;
    Ok((input, Place::Between(first, second)))
}

/// Parses a possibly empty, comma-separated list up to `closing`. A trailing comma is allowed, and a missing
/// comma is reported.
pub(crate) fn list<'a, T>(
    mut input: Input<'a>,
    open: Span,
    closing: Symbol,
    element: impl Fn(Input<'a>) -> ParseResult<'a, T>,
) -> ParseResult<'a, Vec<T>> {
    let mut elements = Vec::new();
    while !input.at(closing) {
        let (rest, next) = element(input)?;
        elements.push(next);
        input = rest;
        if input.at(Symbol::Comma) {
            input = input.advance();
        } else if input.at_action_name() || input.at(Symbol::Quote) {
            input.report_missing_comma("separate the actions of a set with commas");
        } else {
            break;
        }
    }
    let (input, ()) = input.close(open, closing)?;
    Ok((input, elements))
}
