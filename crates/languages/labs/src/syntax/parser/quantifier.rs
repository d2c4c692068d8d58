//! Parses quantifiers, which may appear at the start of an assumption or a property's formula, and after
//! `:=`.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;

use super::expression::{Context, Scope, condition};
use super::input::{Form, Input, LabsInput, MAX_DEPTH, ParseResult, name, too_deep};
use crate::syntax::ast::{Expr, ExprKind, Quantifier};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Keyword, Symbol, TokenKind};

/// Parses a condition with leading quantifiers: `qpred` in the grammar.
pub(crate) fn formula(input: Input<'_>, scope: Scope) -> ParseResult<'_, Expr> {
    quantified(input, |input| condition(input, scope))
}

/// Parses leading quantifiers, and then calls `body`.
pub(crate) fn quantified<'a>(
    input: Input<'a>,
    body: impl FnOnce(Input<'a>) -> ParseResult<'a, Expr>,
) -> ParseResult<'a, Expr> {
    let start = input.peek().span;
    let mut input = input;
    let mut quantifiers = Vec::new();
    while input.at_keyword(Keyword::Forall) || input.at_keyword(Keyword::Exists) {
        if quantifiers.len() == MAX_DEPTH {
            return input.fail(too_deep(input));
        }
        let is_universal = input.at_keyword(Keyword::Forall);
        let (rest, (kind, variable)) = bound(input)?;
        quantifiers.push(Quantifier { is_universal, kind, variable });
        input = rest;
    }
    let (input, body) = body(input)?;
    if quantifiers.is_empty() {
        return Ok((input, body));
    }
    let span = input.span_from(start);
    Ok((input, Expr { span, kind: ExprKind::Quantified(quantifiers, Box::new(body)) }))
}

/// Whether `count Kind x` or the mistake `count x,` comes next. Otherwise `count` is the name of a variable.
pub(super) fn at_count(input: Input<'_>) -> bool {
    input.at_word("count")
        && input.peek_at(1).kind == TokenKind::Name
        && (input.peek_at(2).kind == TokenKind::Name || input.is_ahead(2, Symbol::Comma))
}

/// Parses `count Kind x, φ`.
pub(crate) fn count(input: Input<'_>, scope: Scope) -> ParseResult<'_, Expr> {
    let start = input.peek().span;
    let (rest, (kind, variable)) = bound(input)?;
    let (rest, condition) = condition(rest, scope)?;
    let span = rest.span_from(start);
    Ok((rest, Expr { span, kind: ExprKind::Count { kind, variable, condition: Box::new(condition) } }))
}

/// Parses a quantifier keyword followed by `Kind x,`.
pub(super) fn bound(input: Input<'_>) -> ParseResult<'_, (Ident, Ident)> {
    let word = input.word();
    let at = input.advance();
    if at.at_form(Form::Lowercase) {
        let variable = at.word();
        let message = format!("expected an agent type, found {}", at.found());
        return at.fail(
            at.diagnose(&codes::MALFORMED_QUANTIFIER, message, "expected an agent type")
                .help(format!("write the agent type first: `{word} Kind {variable}, …`")),
        );
    }
    let (at, kind) = name(at, Form::Uppercase, "an agent type")?;
    let (at, variable) = name(at, Form::Lowercase, "a variable")?;
    if at.at(Symbol::Comma) {
        return Ok((at.advance(), (kind, variable)));
    }
    let diagnostic = at
        .missing(&codes::MISSING_COMMA, ",")
        .help(format!("write `{word} {} {}, …`", kind.text, variable.text));
    at.report(diagnostic);
    let is_other = [Symbol::Colon, Symbol::Semicolon].iter().any(|sign| at.at(*sign));
    Ok((if is_other { at.advance() } else { at }, (kind, variable)))
}

/// Builds the diagnostic for a quantifier that is not at the start of a formula.
pub(crate) fn misplaced(input: Input<'_>, scope: Scope) -> Diagnostic {
    let found = input.found();
    let diagnostic =
        |message: String, help: &str| input.diagnose(&codes::MALFORMED_QUANTIFIER, message, "").help(help);
    if at_count(input) && scope.context == Context::Property {
        return diagnostic(format!("{found} needs parentheses here"), "write `(count Kind x, …) >= 2`");
    } else if at_count(input) {
        return diagnostic(
            format!("{found} is only allowed after `:=`, in assumptions and in properties"),
            "assign the count to a local first: `{ n := count Kind x, …; … }`",
        );
    }
    match scope.context {
        Context::Property => diagnostic(
            format!("{found} is not allowed inside a formula"),
            "move all quantifiers to the front: `forall Kind a, exists Kind b, …`",
        ),
        Context::Process => diagnostic(
            format!("in a process, {found} is only allowed after `:=`"),
            "assign its value (1 or 0) to a local first: `{ all := forall Kind a, …; … }`",
        ),
        Context::Pair | Context::Constant => diagnostic(
            format!("{found} is not allowed here"),
            "quantifiers are allowed in assumptions, in properties, and after `:=` in blocks",
        ),
    }
}
