//! Parses processes. `;` binds tighter than `++`, and `++` tighter than `||`. A guard extends as far to the
//! right as possible.
//!
//! An opening parenthesis can start a process or a guard. It starts a guard if its closing parenthesis is
//! followed by an expression operator, `->` or `=>`.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::Ident;
use paramcheck_text::reading::operators::{Next, Start, operators};
use paramcheck_text::source::Span;

use super::assignment;
use super::expression::{OF_CONDITIONS, Scope, condition};
use super::input::{
    Form, Input, LabsInput, MAX_DEPTH, ParseResult, close, extra_separator, missing_semicolon, wrong_name,
    wrong_separator,
};
use crate::syntax::ast::{
    Arrow, Assignment, Expr, ExprKind, Operator, Process, ProcessKind, Reference, Target,
};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Keyword, Symbol, TokenKind};

/// The help for a missing or wrong process operator.
const OPERATORS: &str =
    "write `P; Q` for a sequence, `P ++ Q` for a choice, or `P || Q` for parallel composition";

/// Parses the longest process that starts at `input`.
pub(crate) fn process(input: Input<'_>, scope: Scope) -> ParseResult<'_, Process> {
    let (rest, process) = operators(
        input,
        |input, _| base(input, scope).map(|(rest, operand)| (rest, Start::Operand(operand))),
        |input, _, _| Ok(operator(input)),
    )?;
    Ok((skip_semicolon(rest), process))
}

/// Reports and skips a trailing `;`.
fn skip_semicolon(input: Input<'_>) -> Input<'_> {
    if !input.at(Symbol::Semicolon) {
        return input;
    }
    input.report(extra_separator(input));
    input.advance()
}

/// Parses the operator after an operand. A missing or misspelled operator is reported.
fn operator(input: Input<'_>) -> (Input<'_>, Next<'static, Process>) {
    let joining = |level, kind: fn(Vec<Process>) -> ProcessKind| {
        Next::List(level, Box::new(move |operands, span| Process { span, kind: kind(operands) }))
    };
    let sequence = || joining(2, ProcessKind::Sequence);
    let (right, next) = match input.word() {
        "||" | "|" => ("||", joining(0, ProcessKind::Parallel)),
        "++" | "+" => ("++", joining(1, ProcessKind::Choice)),
        ";" if !input.advance().ends_process() => (";", sequence()),
        "," if input.advance().begins_process() => {
            input.report(wrong_separator(input, ';', OPERATORS));
            return (input.advance(), sequence());
        }
        _ if input.begins_process() => {
            input.report(missing_semicolon(input, OPERATORS));
            return (input, sequence());
        }
        _ => return (input, Next::End),
    };
    if input.word() != right {
        input.report(input.misspelled(&codes::WRONG_OPERATOR, right));
    }
    (input.advance(), next)
}

/// Parses a primary process, or a guard together with its body.
fn base(input: Input<'_>, scope: Scope) -> ParseResult<'_, Process> {
    let span = input.peek().span;
    let rest = input.advance();
    match input.kind() {
        TokenKind::Name | TokenKind::Keyword(_) if assignment::is_next(input) => {
            let (rest, assignment) = assignment::standalone(input, scope)?;
            let kind = assignment.map_or(ProcessKind::Skip, ProcessKind::Assign);
            Ok((rest, Process { span: rest.span_from(span), kind }))
        }

        TokenKind::Keyword(Keyword::Skip) => Ok((rest, Process { span, kind: ProcessKind::Skip })),
        TokenKind::Keyword(Keyword::Nil) => Ok((rest, Process { span, kind: ProcessKind::Nil })),
        TokenKind::Keyword(Keyword::Pick) => input.fail(
            Diagnostic::new(&codes::OUTSIDE_BLOCK, "`pick` outside a block", span, "")
                .help("write `{ p[] := pick 1; … }`"),
        ),

        TokenKind::Symbol(Symbol::LeftBrace) => {
            let (rest, statements) = assignment::block(input, scope)?;
            Ok((rest, Process { span: rest.span_from(span), kind: ProcessKind::Block(statements) }))
        }
        TokenKind::Symbol(Symbol::LeftParen) if !is_of_guard(input) => {
            let (rest, inside) = process(rest, scope.deeper(input)?)?;
            let (rest, ()) = close(rest, span, Symbol::RightParen)?;
            let kind = ProcessKind::Parenthesized(Box::new(inside));
            Ok((rest, Process { span: rest.span_from(span), kind }))
        }

        TokenKind::Name if input.at_form(Form::Uppercase) => {
            super::input::name(input, Form::Uppercase, "a process")?;
            if rest.at(Symbol::Arrow) || rest.at(Symbol::DoubleArrow) {
                return input.fail(wrong_name(input, Form::Lowercase, "a variable"));
            }
            Ok((rest, Process { span, kind: ProcessKind::Call(process_name(input)) }))
        }
        TokenKind::Name if input.at_form(Form::Lowercase) && is_over(rest) => lowercase_process(input),

        TokenKind::Name | TokenKind::Number | TokenKind::Keyword(_) => guarded(input, scope),
        TokenKind::Symbol(
            Symbol::LeftParen | Symbol::Not | Symbol::Minus | Symbol::LeftBracket | Symbol::Dollar,
        ) => guarded(input, scope),
        _ => input.expected("a process"),
    }
}

/// Whether the parenthesis at `input` is part of a guard.
fn is_of_guard(input: Input<'_>) -> bool {
    // Contents that start like a process are a process: `(P) + Q` has a misspelled `++` and is not a guard.
    let mut inside = input.advance();
    while inside.at(Symbol::LeftParen) && inside.position() - input.position() <= MAX_DEPTH {
        inside = inside.advance();
    }
    let is_process = inside.at_form(Form::Uppercase)
        || inside.at_keyword(Keyword::Skip)
        || inside.at_keyword(Keyword::Nil)
        || inside.at(Symbol::LeftBrace)
        || assignment::is_next(inside);
    let after = input.after_bracket();
    if is_process || after.symbol_before(1, Symbol::RightParen).is_none() {
        return false;
    }
    OF_CONDITIONS.contains(&after.word()) || ["->", "=>", "&", "&&"].contains(&after.word())
}

/// Whether the preceding name is a complete process.
fn is_over(input: Input<'_>) -> bool {
    matches!(input.kind(), TokenKind::Symbol(Symbol::Semicolon | Symbol::DoublePlus)) || input.ends_process()
}

/// Reports a process name that starts with a lowercase letter. Recovers from misspellings of `Skip` and
/// `Nil`.
fn lowercase_process(input: Input<'_>) -> ParseResult<'_, Process> {
    let span = input.peek().span;
    let (kind, right) = match input.word().to_lowercase().as_str() {
        "skip" => (ProcessKind::Skip, "Skip"),
        "nil" | "stop" => (ProcessKind::Nil, "Nil"),
        _ => return input.fail(wrong_name(input, Form::Uppercase, "a process")),
    };
    let message = format!("{} is written `{right}`", input.found());
    input.report(Diagnostic::new(&codes::WRONG_NAME, message, span, format!("expected `{right}`")));
    Ok((input.advance(), Process { span, kind }))
}

/// Parses `g -> P` or `g => P`.
fn guarded(input: Input<'_>, scope: Scope) -> ParseResult<'_, Process> {
    let start = input.peek().span;
    let (rest, guard) = condition(input, scope)?;
    let is_conditional = rest.at(Symbol::DoubleArrow);
    if !is_conditional && !rest.at(Symbol::Arrow) {
        return without_arrow(rest, guard, scope);
    }
    let scope = scope.deeper(rest)?;
    let (rest, body) = process(rest.advance(), scope)?;
    let kind = ProcessKind::Guarded { guard, is_conditional, body: Box::new(body) };
    Ok((rest, Process { span: rest.span_from(start), kind }))
}

/// Reports a condition that is not followed by `->` or `=>`, and recovers if the intent is clear.
fn without_arrow(input: Input<'_>, guard: Expr, scope: Scope) -> ParseResult<'_, Process> {
    let is_process = assignment::is_next(input)
        || input.at_form(Form::Uppercase)
        || [Symbol::LeftParen, Symbol::LeftBrace].iter().any(|open| input.at(*open))
        || [Keyword::Skip, Keyword::Nil].iter().any(|word| input.at_keyword(*word));
    if is_process && input.begins_process() {
        input.report(
            input
                .missing(&codes::MISSING_ARROW, "->")
                .label(guard.span, "after this guard")
                .help("`g -> P` waits until `g` holds; `g => P` skips `P` if `g` does not hold"),
        );
        let (rest, body) = process(input, scope.deeper(input)?)?;
        let span = rest.span_from(guard.span);
        let kind = ProcessKind::Guarded { guard, is_conditional: false, body: Box::new(body) };
        return Ok((rest, Process { span, kind }));
    }
    if let Some(diagnostic) = assignment::unassignable(input, &guard) {
        return input.fail(diagnostic);
    }
    match assigned(input, guard) {
        Ok(process) => Ok((input, process)),
        Err(guard) => missing_arrow(input, guard.span),
    }
}

/// Fails because a condition is used as a process.
fn missing_arrow(input: Input<'_>, guard: Span) -> ParseResult<'_, Process> {
    let message = format!("expected `->` after the condition, found {}", input.found());
    input.fail(
        Diagnostic::new(&codes::MISSING_ARROW, message, input.gap(), "expected `->` and a process")
            .label(guard, "a condition alone is not a process")
            .help("write `g -> P` to guard a process, or assign a variable with `<-`, `<~` or `<--`"),
    )
}

/// Reports a comparison `x = e` that is used as a process, and turns it into an assignment. Returns any other
/// condition unchanged, as the error.
fn assigned(input: Input<'_>, guard: Expr) -> Result<Process, Expr> {
    let span = guard.span;
    match guard.kind {
        ExprKind::Binary(Operator::Equal, left, right)
            if matches!(left.kind, ExprKind::Reference(Reference { of: None, .. })) =>
        {
            let ExprKind::Reference(Reference { name, indices, .. }) = left.kind else {
                return Err(Expr { span, kind: ExprKind::Truth(true) });
            };
            let arrow_span = Span::new(left.span.end, right.span.start);
            let sign = input.slice(arrow_span);
            let at = arrow_span.start + (sign.len() - sign.trim_start().len());
            let operator_span = Span::new(at, at + 1);
            let message = "`=` is a comparison, not an assignment".to_owned();
            input.report(assignment::wrong_arrow(operator_span, message));
            let targets = vec![Target { name, indices }];
            let assignment = Assignment {
                span,
                targets,
                arrow: Arrow::Attribute,
                arrow_span: operator_span,
                values: vec![*right],
            };
            Ok(Process { span, kind: ProcessKind::Assign(assignment) })
        }
        kind => Err(Expr { span, kind }),
    }
}

/// Returns the next token as the name of a process. The thesis spells `Behavior` as `Behaviour`.
pub(super) fn process_name(input: Input<'_>) -> Ident {
    let mut name = input.ident();
    if name.text == "Behaviour" {
        name.text = "Behavior".to_owned();
    }
    name
}
