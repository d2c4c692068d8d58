//! Parses assignments and the statements of blocks.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::{Spelled, shortened};
use paramcheck_text::source::Span;

use super::expression::{Context, Scope, condition, indices, number};
use super::input::{
    Form, Input, LabsInput, ParseResult, close, extra_separator, missing_semicolon, name, wrong_separator,
};
use super::quantifier;
use crate::syntax::ast::{Arrow, Assignment, Expr, ExprKind, Pick, Reference, Statement, Target};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Keyword, Symbol, TokenKind};

/// Whether an assignment, rather than a guard, starts at `input`.
pub(crate) fn is_next(input: Input<'_>) -> bool {
    let is_word = matches!(input.kind(), TokenKind::Keyword(_));
    if !input.at_form(Form::Lowercase) && !is_word {
        return false;
    }
    let after = input.advance();
    let after = if after.at(Symbol::LeftBracket) { after.after_bracket() } else { after };
    after.at(Symbol::Comma) && !is_word || arrow(after).is_some()
}

/// Whether a call, `Skip`, `Nil` or a single-target assignment starts at `input`. If so, a preceding `,` does
/// not continue a list of values.
pub(crate) fn starts_new_process(input: Input<'_>) -> bool {
    let is_other = input.at_form(Form::Uppercase) && !input.begins_part()
        || input.at_keyword(Keyword::Skip)
        || input.at_keyword(Keyword::Nil);
    let after = input.advance();
    is_other || is_next(input) && !after.at(Symbol::Comma) && !next_is_list(after)
}

/// Whether an index followed by `,` starts at `input`.
fn next_is_list(input: Input<'_>) -> bool {
    input.at(Symbol::LeftBracket) && input.after_bracket().at(Symbol::Comma)
}

/// Returns the assignment operator at `input`, if any.
fn arrow(input: Input<'_>) -> Option<Arrow> {
    Arrow::find(input.word())
}

/// Parses an assignment outside a block. Statements that require a block are reported, and a `pick` yields
/// `None`.
pub(crate) fn standalone(input: Input<'_>, scope: Scope) -> ParseResult<'_, Option<Assignment>> {
    let start = input.peek().span;
    let (rest, statement) = statement(input, scope)?;
    let outside = |span: Span, message: &str| {
        let label = "only allowed in a block";
        input.report(
            Diagnostic::new(&codes::OUTSIDE_BLOCK, message, span, label)
                .help("put the statements of one step in braces: `{ t := x; x <- t + 1 }`"),
        );
    };
    match statement {
        Statement::Pick(pick) => {
            outside(start.to(pick.span), "`pick` outside a block");
            Ok((rest, None))
        }
        Statement::Assign(assignment) => {
            if assignment.arrow == Arrow::Local {
                outside(assignment.arrow_span, "`:=` outside a block");
            }
            if rest.at(Symbol::Arrow) || rest.at(Symbol::DoubleArrow) {
                return rest.fail(guarded_by_assignment(rest, &assignment));
            }
            Ok((rest, Some(assignment)))
        }
    }
}

/// Builds the diagnostic for `->` or `=>` after an assignment.
fn guarded_by_assignment(input: Input<'_>, assignment: &Assignment) -> Diagnostic {
    let message = format!("{} must follow a condition, not an assignment", input.found());
    let diagnostic = input
        .diagnose(&codes::UNEXPECTED, message, "")
        .label(assignment.arrow_span, "this makes it an assignment");
    match assignment.arrow {
        Arrow::Attribute => diagnostic.help("to compare with a negative number, add a space: `x < -1`"),
        _ => diagnostic,
    }
}

/// Parses `{ a; b }`.
pub(crate) fn block(input: Input<'_>, scope: Scope) -> ParseResult<'_, Vec<Statement>> {
    const ONE_STEP: &str = "separate the statements of a block with `;`; together they take one step";
    let open = input.peek().span;
    let scope = scope.deeper(input)?;
    let mut input = input.advance();
    let mut statements = Vec::new();
    loop {
        let (rest, statement) = statement(input, scope)?;
        statements.push(statement);
        input = rest;
        if input.at(Symbol::Semicolon) {
            let rest = input.advance();
            if rest.at(Symbol::RightBrace) {
                input.report(extra_separator(input));
                input = rest;
                break;
            }
            input = rest;
        } else if input.at(Symbol::Comma) {
            input.report(wrong_separator(input, ';', ONE_STEP));
            input = input.advance();
        } else if input.begins_process() && !input.at(Symbol::LeftBrace) {
            input.report(missing_semicolon(input, ONE_STEP));
        } else {
            break;
        }
    }
    if let TokenKind::Symbol(Symbol::DoublePlus | Symbol::DoubleBar | Symbol::Arrow | Symbol::DoubleArrow) =
        input.kind()
    {
        return input.fail(no_assignment(input));
    }
    let (input, ()) = close(input, open, Symbol::RightBrace)?;
    Ok((input, statements))
}

/// Builds the diagnostic for something other than an assignment in a block.
fn no_assignment(input: Input<'_>) -> Diagnostic {
    let message = format!("expected an assignment, found {}", input.found());
    let diagnostic = input.diagnose(&codes::NO_ASSIGNMENT, message, "");
    let is_group = input.at(Symbol::LeftParen) || input.at(Symbol::LeftBrace);
    diagnostic.help(match is_group {
        true => "a block contains only assignments; put guards and choices outside it",
        false => "a block contains only assignments; write `c -> { … }` or `x <- if c then … else x`",
    })
}

/// Parses a statement of a block.
fn statement(input: Input<'_>, scope: Scope) -> ParseResult<'_, Statement> {
    if !is_next(input) && (input.kind() != TokenKind::Name || input.at_form(Form::Uppercase)) {
        let is_other = input.begins_process()
            || matches!(input.kind(), TokenKind::Name | TokenKind::Number | TokenKind::Keyword(_));
        return if is_other { input.fail(no_assignment(input)) } else { input.expected("an assignment") };
    }
    if input.is_ahead(1, Symbol::LeftBracket) && input.is_ahead(2, Symbol::RightBracket) {
        let (rest, pick) = pick(input, scope)?;
        return Ok((rest, Statement::Pick(pick)));
    }
    let start = input.peek().span;
    let (rest, targets) = input.list(Symbol::Comma, |input| target(input, scope))?;
    let arrow_span = rest.peek().span;
    let Some(arrow) = arrow(rest) else { return no_arrow(rest) };
    let after = rest.advance();
    if after.at_keyword(Keyword::Pick) {
        let array = targets.first().map_or("p", |target| target.name.text.as_str());
        return after.fail(
            Diagnostic::new(
                &codes::UNEXPECTED,
                "`pick` must be assigned to a local array",
                start.to(after.peek().span),
                "",
            )
            .help(format!("write `{array}[] := pick …`, then `{array}[0]`, `{array}[1]`, …")),
        );
    }
    let is_single = targets.len() == 1 && arrow == Arrow::Local;
    let (rest, values) = if is_single { truth(after, scope)? } else { values(after, scope)? };
    let assignment = Assignment { span: rest.span_from(start), targets, arrow, arrow_span, values };
    Ok((rest, Statement::Assign(assignment)))
}

/// Parses `x` or `x[i]`.
fn target(input: Input<'_>, scope: Scope) -> ParseResult<'_, Target> {
    let (rest, name) = name(input, Form::Lowercase, "a variable")?;
    if rest.at_keyword(Keyword::Of) {
        return rest.fail(foreign_target(rest.peek().span));
    }
    let (rest, indices) = indices(rest, scope)?;
    Ok((rest, Target { name, indices }))
}

/// Builds the diagnostic for an assignment, at `span`, to a variable of another agent.
fn foreign_target(span: Span) -> Diagnostic {
    let message = "cannot assign to a variable of another agent";
    Diagnostic::new(&codes::WRONG_ARROW, message, span, "")
        .help("`x of y` is read-only; use it on the right-hand side")
}

/// If an assignment operator follows `condition`, returns a diagnostic that explains why `condition` is not a
/// valid target.
pub(crate) fn unassignable(input: Input<'_>, condition: &Expr) -> Option<Diagnostic> {
    arrow(input)?;
    let span = condition.span;
    Some(match &condition.kind {
        ExprKind::Reference(Reference { of: Some(_), .. }) | ExprKind::Id(_) => foreign_target(span),
        _ => {
            let message = format!("cannot assign to `{}`", shortened(input.slice(span)));
            Diagnostic::new(&codes::WRONG_ARROW, message, span, "")
                .label(input.peek().span, "this makes it an assignment")
                .help("assign to a variable or an array element: `x <- 1`, `a[0] <- 1`")
        }
    })
}

/// Parses the right-hand sides of an assignment.
fn values(mut input: Input<'_>, scope: Scope) -> ParseResult<'_, Vec<Expr>> {
    let mut values = Vec::new();
    loop {
        let (rest, value) = number(input, scope)?;
        values.push(value);
        if !rest.at(Symbol::Comma) || starts_new_process(rest.advance()) {
            return Ok((rest, values));
        }
        input = rest.advance();
    }
}

/// Parses the right-hand side of a single local, which may be a condition.
fn truth(input: Input<'_>, scope: Scope) -> ParseResult<'_, Vec<Expr>> {
    let (input, value) = if quantifier::at_count(input) {
        quantifier::count(input, scope)?
    } else {
        quantifier::formula(input, scope)?
    };
    if !input.at(Symbol::Comma) || starts_new_process(input.advance()) {
        return Ok((input, vec![value]));
    }
    // Lowering reports the surplus values.
    let (input, more) = values(input.advance(), scope)?;
    Ok((input, std::iter::once(value).chain(more).collect()))
}

/// Fails because no assignment operator follows the targets.
fn no_arrow(input: Input<'_>) -> ParseResult<'_, Statement> {
    if matches!(input.word(), "and" | "or" | "->" | "=>" | "!=" | "<" | "<=" | ">" | ">=") {
        return input.fail(no_assignment(input));
    }
    let found = input.found();
    let message = match input.kind() {
        TokenKind::Symbol(Symbol::Equal | Symbol::DoubleEqual) => {
            format!("{found} is a comparison, not an assignment")
        }
        _ => format!("expected an assignment operator, found {found}"),
    };
    input.fail(wrong_arrow(input.peek().span, message))
}

/// Builds the diagnostic for a missing assignment operator at `span`.
pub(crate) fn wrong_arrow(span: Span, message: String) -> Diagnostic {
    Diagnostic::new(&codes::WRONG_ARROW, message, span, "expected an assignment operator").help(
        "use `<-` for attributes, `<~` for stigmergic variables, `<--` for environment variables \
         and `:=` for locals",
    )
}

/// Parses `p[] := pick 2 Kind where φ`.
fn pick(input: Input<'_>, scope: Scope) -> ParseResult<'_, Pick> {
    let start = input.peek().span;
    let (rest, local) = name(input, Form::Lowercase, "a local array")?;
    let rest = rest.advance().advance();
    if arrow(rest).is_none_or(|arrow| arrow != Arrow::Local) {
        return rest.fail(
            rest.mismatch(&codes::WRONG_ARROW, "`:=`")
                .help("`p[]` is only allowed before `:= pick`; write `p[0]` for an element"),
        );
    }
    let rest = rest.advance();
    if !rest.at_keyword(Keyword::Pick) {
        return rest.expected("`pick`");
    }
    let (rest, count) = number(rest.advance(), scope.at(Context::Constant))?;
    let (rest, kind) = match rest.kind() {
        TokenKind::Name
            if rest.at_form(Form::Uppercase) || rest.at_form(Form::Lowercase) && !is_next(rest) =>
        {
            let (rest, kind) = name(rest, Form::Uppercase, "an agent type")?;
            (rest, Some(kind))
        }
        _ => (rest, None),
    };
    let (rest, condition) = match rest.at_keyword(Keyword::Where) {
        true => {
            let (rest, condition) = condition(rest.advance(), scope.at(Context::Pair))?;
            (rest, Some(condition))
        }
        false => (rest, None),
    };
    Ok((rest, Pick { span: rest.span_from(start), local, count, kind, condition }))
}
