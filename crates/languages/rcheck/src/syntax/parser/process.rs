//! Parses processes: choices, sequences, `rep` and commands.

use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::operators::{Next, Start, operators};

use super::expression::{Context, Names, Scope, expression};
use super::input::{Input, MAX_DEPTH, ParseResult, RcheckInput, name, open, sign, too_deep};
use crate::syntax::ast::{Action, Assignment, Channel, Command, Expr, Process, ProcessKind};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Keyword, Symbol, TokenKind};

/// Parses the longest process that starts at `input`.
pub(crate) fn process<'a>(input: Input<'a>, names: Names<'_>) -> ParseResult<'a, Process> {
    choice(input, names, 0)
}

fn choice<'a>(input: Input<'a>, names: Names<'_>, depth: usize) -> ParseResult<'a, Process> {
    operators(
        input,
        |input, _| base(input, names, depth).map(|(rest, operand)| (rest, Start::Operand(operand))),
        |input, _, _| {
            let (level, kind): (u8, fn(Vec<Process>) -> ProcessKind) = match input.word() {
                "+" => (0, ProcessKind::Choice),
                ";" => (1, ProcessKind::Sequence),
                _ => return Ok((input, Next::End)),
            };
            Ok((
                input.advance(),
                Next::List(level, Box::new(move |all, span| Process { span, kind: kind(all) })),
            ))
        },
    )
}

fn base<'a>(input: Input<'a>, names: Names<'_>, depth: usize) -> ParseResult<'a, Process> {
    if depth > MAX_DEPTH {
        return input.fail(too_deep(input.peek().span));
    }
    let start = input.peek().span;
    match input.kind() {
        TokenKind::Symbol(Symbol::LeftParen) => {
            let (rest, inner) = choice(input.advance(), names, depth + 1)?;
            let (rest, ()) = rest.close(start, Symbol::RightParen)?;
            let kind = ProcessKind::Parenthesized(Box::new(inner));
            Ok((rest, Process { span: rest.span_from(start), kind }))
        }
        TokenKind::Keyword(Keyword::Rep) => repetition(input, names, depth + 1),
        _ => command(input, names),
    }
}

/// Parses `rep P`. With `--as-rcheck`, the body extends as far to the right as possible, and gets parentheses
/// in the tree.
fn repetition<'a>(input: Input<'a>, names: Names<'_>, depth: usize) -> ParseResult<'a, Process> {
    let start = input.peek().span;
    let (rest, inner) = match input.language().as_rcheck {
        false => base(input.advance(), names, depth)?,
        true => {
            let (rest, inner) = choice(input.advance(), names, depth)?;
            match inner.kind {
                ProcessKind::Choice(_) | ProcessKind::Sequence(_) => {
                    (rest, Process { span: inner.span, kind: ProcessKind::Parenthesized(Box::new(inner)) })
                }
                _ => (rest, inner),
            }
        }
    };
    let kind = ProcessKind::Rep(Box::new(inner));
    Ok((rest, Process { span: rest.span_from(start), kind }))
}

fn command<'a>(input: Input<'a>, names: Names<'_>) -> ParseResult<'a, Process> {
    let start = input.peek().span;
    let is_labeled = input.is_ahead(1, Symbol::Colon)
        && matches!(input.kind(), TokenKind::Name | TokenKind::Keyword(_))
        && !input.begins_part();
    let (rest, label) = match is_labeled {
        true => {
            let (rest, label) = name(input, "a label")?;
            (rest.advance(), Some(label))
        }
        false => (input, None),
    };
    let (rest, guard) = guard(rest, names)?;
    let (rest, (action, data)) = action(rest, names)?;
    let (rest, update) = update(rest, names)?;
    let command = Command { label, guard, action, data, update };
    Ok((rest, Process { span: rest.span_from(start), kind: ProcessKind::Command(Box::new(command)) }))
}

/// Parses `{ψ}`, or `<ψ>` in the article's syntax.
fn guard<'a>(input: Input<'a>, names: Names<'_>) -> ParseResult<'a, Expr> {
    let span = input.peek().span;
    match input.kind() {
        TokenKind::Symbol(Symbol::LeftBrace) => {
            if input.is_article() {
                input.report_other_syntax(span, "`<` and `>` around the condition");
            }
            let (rest, guard) = expression(input.advance(), Scope::new(Context::Plain, names))?;
            let (rest, ()) = rest.close(span, Symbol::RightBrace)?;
            Ok((rest, guard))
        }
        TokenKind::Symbol(Symbol::Less) => {
            let (rest, guard) = expression(input.advance(), Scope::new(Context::ArticleGuard, names))?;
            if !rest.at(Symbol::Greater) {
                return rest.fail(rest.unclosed(span, Symbol::Greater));
            }
            let rest = rest.advance();
            if !input.is_article() {
                let right = format!("`{{{}}}`", input.slice(guard.span));
                input.report_other_syntax(rest.span_from(span), &right);
            }
            Ok((rest, guard))
        }
        _ => {
            let message = format!("expected a command, found {}", input.found());
            let example = match input.is_article() {
                true => "`l: <TRUE> c! (TRUE)(MSG := m)[x := 1]` or `l: <TRUE> c? [x := MSG]`",
                false => "`l: {true} c! (true)(MSG := m)[x := 1]` or `l: {true} c? [x := MSG]`",
            };
            input.fail(
                Diagnostic::new(&codes::UNEXPECTED, message, span, "expected a command")
                    .help(format!("a command is written {example}; the label is optional")),
            )
        }
    }
}

fn action<'a>(input: Input<'a>, names: Names<'_>) -> ParseResult<'a, (Action, Vec<Assignment>)> {
    let span = input.peek().span;
    match input.kind() {
        TokenKind::Keyword(Keyword::Get) => {
            let (rest, provider) =
                partner(input.advance(), |input| expression(input, Scope::new(Context::Plain, names)))?;
            let has_no_data = input.is_article() && rest.at(Symbol::LeftBracket);
            let (rest, data) = if has_no_data { (rest, Vec::new()) } else { data(rest, names)? };
            Ok((rest, (Action::Get(provider), data)))
        }
        TokenKind::Keyword(Keyword::Supply) => {
            let (rest, action) = partner(input.advance(), supply)?;
            let (rest, data) = data(rest, names)?;
            Ok((rest, (action, data)))
        }
        TokenKind::Name | TokenKind::Symbol(Symbol::Star) | TokenKind::Keyword(_) => {
            let (rest, name) = match input.at(Symbol::Star) {
                true => (input.advance(), None),
                false => {
                    let (rest, name) = name(input, "a channel")?;
                    (rest, Some(name.text))
                }
            };
            let channel = Channel { span, name };
            match rest.kind() {
                TokenKind::Symbol(Symbol::Not) => {
                    let (rest, guard) = expression(rest.advance(), Scope::new(Context::Plain, names))?;
                    let (rest, data) = data(rest, names)?;
                    Ok((rest, (Action::Send(channel, guard), data)))
                }
                TokenKind::Symbol(Symbol::QuestionMark) => {
                    Ok((rest.advance(), (Action::Receive(channel), Vec::new())))
                }
                _ => rest.expected("`!` or `?` after the channel"),
            }
        }
        _ => input.expected("a channel, `GET@` or `SUPPLY@`"),
    }
}

/// Parses `@(…)` after `GET` or `SUPPLY`. In the article's syntax, the parentheses are optional.
fn partner<'a, T>(input: Input<'a>, inner: impl Fn(Input<'a>) -> ParseResult<'a, T>) -> ParseResult<'a, T> {
    let (rest, ()) = sign(input, Symbol::At, &[])?;
    if input.is_article() && !rest.at(Symbol::LeftParen) {
        return inner(rest);
    }
    let (rest, paren) = open(rest, Symbol::LeftParen, "after `@`")?;
    let (rest, partner) = inner(rest)?;
    let (rest, ()) = rest.close(paren, Symbol::RightParen)?;
    Ok((rest, partner))
}

/// Parses `any` or `myself`. The article's syntax also allows `TRUE` and `SELF`.
fn supply(input: Input<'_>) -> ParseResult<'_, Action> {
    let is_myself = match (input.word(), input.is_article()) {
        ("any", _) | ("TRUE" | "True" | "true", true) => false,
        ("myself", _) | ("SELF", true) => true,
        (_, true) => return input.expected("`TRUE` (any getter) or `SELF` (getters that name the supplier)"),
        (_, false) => return input.expected("`any` or `myself`"),
    };
    Ok((input.advance(), Action::Supply { is_myself, span: input.peek().span }))
}

/// Parses `(x := e, …)`.
fn data<'a>(input: Input<'a>, names: Names<'_>) -> ParseResult<'a, Vec<Assignment>> {
    if !input.at(Symbol::LeftParen) {
        let message = format!("expected the data of the message in parentheses, found {}", input.found());
        return input.fail(input.diagnose(&codes::UNEXPECTED, message, "expected `(`").help(
            "write the data after the send guard, or `()` if there is none: `c! \
                 (true)(MSG := m)[]`",
        ));
    }
    assignments(input, Symbol::RightParen, names)
}

/// Parses `[x := e, …]`.
fn update<'a>(input: Input<'a>, names: Names<'_>) -> ParseResult<'a, Vec<Assignment>> {
    if !input.at(Symbol::LeftBracket) {
        let message = format!("expected the assignments of the command in brackets, found {}", input.found());
        return input.fail(
            input
                .diagnose(&codes::UNEXPECTED, message, "expected `[`")
                .help("end the command with its assignments, or with `[]` if there are none"),
        );
    }
    assignments(input, Symbol::RightBracket, names)
}

fn assignments<'a>(input: Input<'a>, closing: Symbol, names: Names<'_>) -> ParseResult<'a, Vec<Assignment>> {
    let bracket = input.peek().span;
    let rest = input.advance();
    if rest.at(closing) {
        return Ok((rest.advance(), Vec::new()));
    }
    let (rest, all) = rest.list(Symbol::Comma, |input| {
        let (rest, name) = name(input, "a variable")?;
        let (rest, ()) = sign(rest, Symbol::Assign, &[Symbol::Equal, Symbol::ToLeft, Symbol::DoubleEqual])?;
        let (rest, value) = expression(rest, Scope::new(Context::Plain, names))?;
        Ok((rest, Assignment { name, value }))
    })?;
    let (rest, ()) = rest.close(bracket, closing)?;
    Ok((rest, all))
}
