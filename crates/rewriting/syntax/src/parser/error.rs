//! Parses error definitions: Boolean formulas over counts, `deadlock`, names and formulas over components.

mod foreign;

use nom::Parser;
use nom::combinator::{cut, opt};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::operators::{Next, Pending, Start, Unclosed, operators};
use paramcheck_text::reading::shortened;
use paramcheck_text::source::Span;

use super::input::{Input, ParseResult, SyntaxError, keyword, name, semicolon};
use super::item::{begins_item, equals, qualified};
use super::{structure, wsks};
use crate::ast::{Comparison, Count, CountTerm, ErrorDefinition, ErrorExpression};
use crate::codes;
use crate::vocabulary::{Keyword, Symbol, TokenKind};

/// The maximum nesting depth of parentheses and negations.
const MAX_DEPTH: usize = 200;

/// Parses `error NAME = …;`.
pub(crate) fn definition(input: Input<'_>) -> ParseResult<'_, ErrorDefinition> {
    let (input, start) = keyword(Keyword::Error).parse(input)?;
    let (input, definition) = cut(named_body(start)).parse(input)?;
    let (input, ()) = semicolon(input)?;
    Ok((input, definition))
}

/// Parses `NAME = …` as the entire input. The `error` and the `;` are optional.
pub(crate) fn single_definition(input: Input<'_>) -> ParseResult<'_, ErrorDefinition> {
    let start = input.peek().span;
    let (input, _) = opt(keyword(Keyword::Error)).parse(input)?;
    let is_nameless = !matches!(input.kind(), TokenKind::Name | TokenKind::Keyword(_) | TokenKind::End);
    if is_nameless && !input.at(Symbol::Equal) {
        return input.fail(nameless(input, "error condition"));
    }
    let (input, definition) = named_body(start).parse(input)?;
    let input = input.skip(Symbol::Semicolon);
    if input.is_at_end() { Ok((input, definition)) } else { input.expected("the end of the definition") }
}

/// Builds the diagnostic for a separately given definition of `what` that does not start with a name.
pub(super) fn nameless(input: Input<'_>, what: &str) -> Diagnostic {
    let text = input.slice(input.peek().span.to(input.peek_at(usize::MAX).span));
    let message = format!("expected a name for the {what}, found {}", input.found());
    let help = format!("add a name: 'NAME = {}'", shortened(text.trim_end()));
    input.diagnose(&codes::UNEXPECTED, message, "expected a name and `=`").help(help)
}

fn named_body<'a>(start: Span) -> impl Parser<Input<'a>, Output = ErrorDefinition, Error = SyntaxError<'a>> {
    move |input: Input<'a>| {
        let (input, name) = name("a name for the error condition").parse(input)?;
        let (input, ()) = equals("an error condition").parse(input)?;
        let (input, body) = formula(input)?;
        Ok((input, ErrorDefinition { name, body, span: input.span_from(start) }))
    }
}

/// Builds the diagnostic for a connective that should be spelled `right`.
pub(super) fn wrong_connective(input: Input<'_>, right: &str) -> Diagnostic {
    input.misspelled(&codes::WRONG_CONNECTIVE, right)
}

/// The precedence levels of `|` and `&`. The arrows of `wsks` formulas bind less tightly.
const OR: u8 = 2;
const AND: u8 = 3;

/// Parses `&` or `|`, whose nodes are built by `and` and `or`. Other spellings are reported and accepted.
pub(super) fn connective<T: 'static>(
    input: Input<'_>,
    and: fn(Vec<T>) -> T,
    or: fn(Vec<T>) -> T,
) -> ParseResult<'_, Next<'static, T>> {
    let (right, next) = match input.word().to_ascii_lowercase().as_str() {
        "&" | "&&" | "and" => ("&", Next::list(AND, and)),
        "|" | "||" | "or" => ("|", Next::list(OR, or)),
        _ => return Ok((input, Next::End)),
    };
    if input.word() != right {
        input.report(wrong_connective(input, right));
    }
    Ok((input.advance(), next))
}

fn formula(input: Input<'_>) -> ParseResult<'_, ErrorExpression> {
    operators(input, start, |input, _, _| connective(input, ErrorExpression::And, ErrorExpression::Or))
}

/// Parses a negation, a `(` or an operand.
fn start<'a>(
    input: Input<'a>,
    pending: &Pending<'static, ErrorExpression>,
) -> ParseResult<'a, Start<'static, ErrorExpression>> {
    let found = if input.at(Symbol::Not) || input.at(Symbol::Tilde) || is_word_not(input) {
        Start::Prefix(Box::new(|inner, span| ErrorExpression::Not(Box::new(inner), span)))
    } else if input.at(Symbol::LeftParen) {
        Start::Open(Unclosed::Report, Box::new(|inner, _| inner))
    } else {
        return operand.map(Start::Operand).parse(input);
    };
    if pending.nesting() >= MAX_DEPTH {
        let message = format!("parentheses and negations are nested more than {MAX_DEPTH} levels deep");
        let help = "move a subformula into its own definition: `error inner = …;`";
        return input.fail(input.diagnose(&codes::NESTED_TOO_DEEP, message, "").help(help));
    }
    if is_word_not(input) {
        input.report(wrong_connective(input, "!"));
    }
    Ok((input.advance(), found))
}

/// Whether the word `not` is used in place of `!` here.
pub(super) fn is_word_not(input: Input<'_>) -> bool {
    let token = input.peek();
    token.kind == TokenKind::Name
        && input.text_of(token).eq_ignore_ascii_case("not")
        && matches!(
            input.peek_at(1).kind,
            TokenKind::Name
                | TokenKind::Symbol(Symbol::Hash | Symbol::LeftParen | Symbol::Not | Symbol::Tilde)
        )
}

/// Parses an operand: a count, `deadlock`, a name, a formula over components or an arrangement.
pub(super) fn operand(input: Input<'_>) -> ParseResult<'_, ErrorExpression> {
    let token = input.peek();
    match token.kind {
        TokenKind::Symbol(Symbol::Hash) => cut(count).map(ErrorExpression::Count).parse(input),
        TokenKind::Name if wsks::begins(input) => {
            let (input, wsks) = wsks::block(input);
            Ok((input, ErrorExpression::Wsks(wsks)))
        }
        TokenKind::Name if structure::begins_arrangement(input) => {
            structure::arrangement.map(ErrorExpression::Arrangement).parse(input)
        }
        TokenKind::Name if is_temporal(input) => input.fail(temporal(input)),
        TokenKind::Name => match foreign::formula(input) {
            Some(diagnostic) => input.fail(diagnostic),
            None => named(input),
        },
        TokenKind::Number => input.fail(
            Diagnostic::new(
                &codes::WRONG_COMPARISON,
                "a comparison must start with a count",
                token.span,
                "expected a count such as `#busy`",
            )
            .help(
                "write the number on the right: `#busy >= 2`; for a multiple, repeat the \
                 count: `#busy + #busy`",
            ),
        ),
        // `critical s;` defines an error condition named `critical`, so the word is a name here.
        TokenKind::Keyword(Keyword::Critical) if !begins_item(input) => {
            Ok((input.advance(), ErrorExpression::Name(input.ident())))
        }
        TokenKind::Keyword(_) => named(input),
        TokenKind::Symbol(Symbol::LeftAngle | Symbol::LeftBracket) if is_temporal_symbol(input) => {
            input.fail(temporal(input))
        }
        _ => input.expected("a count such as `#busy >= 2`, `deadlock` or the name of an error condition"),
    }
}

/// The words for "in every state" in temporal logics and other model checkers.
const ALWAYS: [&str; 6] = ["always", "globally", "never", "invariantly", "G", "AG"];

/// The words for temporal operators that refer to the future.
const AT_SOME_TIME: [&str; 9] =
    ["eventually", "finally", "sometimes", "inevitably", "F", "AF", "EF", "EG", "next"];

/// Whether the next word is the name of a temporal operator and is followed by an operand.
pub(super) fn is_temporal(input: Input<'_>) -> bool {
    let is_operand = matches!(
        input.peek_at(1).kind,
        TokenKind::Name | TokenKind::Symbol(Symbol::Hash | Symbol::LeftParen | Symbol::Not | Symbol::Tilde)
    );
    is_operand && (ALWAYS.contains(&input.word()) || AT_SOME_TIME.contains(&input.word()))
}

/// Whether the next tokens are `<>` or `[]`.
fn is_temporal_symbol(input: Input<'_>) -> bool {
    let right = if input.at(Symbol::LeftAngle) { Symbol::RightAngle } else { Symbol::RightBracket };
    input.is_ahead(1, right) && input.peek_at(1).span.start == input.peek().span.end
}

/// Builds the diagnostic for a temporal operator in an error condition.
pub(super) fn temporal(input: Input<'_>) -> Diagnostic {
    let token = input.peek();
    let is_symbol = token.kind != TokenKind::Name;
    let span = if is_symbol { token.span.to(input.peek_at(1).span) } else { token.span };
    let is_always = ALWAYS.contains(&input.word()) || input.at(Symbol::LeftBracket);
    let message = format!("temporal operator `{}` cannot be used in an error condition", input.slice(span));
    let help = match is_always {
        true => {
            "remove it: `invariant mutex = #busy <= 1;` holds always, and `error crowd = #busy >= 2;` never \
             (docs/guides/modeling.md)"
        }
        false => {
            "use a liveness property instead: `live NAME = eventually some busy;` \
             (docs/guides/liveness.md)"
        }
    };
    Diagnostic::new(&codes::UNEXPECTED, message, span, "expected a condition on a single state").help(help)
}

/// Parses `deadlock`, the name of an error condition, or a count whose `#` is missing.
fn named(input: Input<'_>) -> ParseResult<'_, ErrorExpression> {
    if is_uncounted(input) {
        return count.map(ErrorExpression::Count).parse(input);
    }
    if input.kind() == TokenKind::Name && input.word() == "deadlock" {
        return Ok((input.advance(), ErrorExpression::Deadlock(input.peek().span)));
    }
    name("the name of an error condition").map(ErrorExpression::Name).parse(input)
}

/// Whether a state without `#` is added or compared here.
fn is_uncounted(input: Input<'_>) -> bool {
    let after =
        if input.is_ahead(1, Symbol::Dot) && input.peek_at(2).kind == TokenKind::Name { 3 } else { 1 };
    matches!(
        input.peek_at(after).kind,
        TokenKind::Symbol(
            Symbol::Plus
                | Symbol::AtLeast
                | Symbol::AtMost
                | Symbol::LeftAngle
                | Symbol::RightAngle
                | Symbol::DoubleEqual
                | Symbol::NotEqual
                | Symbol::Equal
                | Symbol::FatArrow
        )
    )
}

/// Parses a comparison such as `#a + #T.b >= 2`.
fn count(input: Input<'_>) -> ParseResult<'_, Count> {
    let start = input.peek().span;
    let (input, terms) = input.list(Symbol::Plus, term)?;
    let (input, comparison) = comparison(input)?;
    let (input, bound) = bound(input)?;
    Ok((input, Count { terms, comparison, bound, span: input.span_from(start) }))
}

/// Parses `#s` or `#Type.s`. A missing `#` is reported.
fn term(input: Input<'_>) -> ParseResult<'_, CountTerm> {
    let start = input.peek();
    if let Some(diagnostic) = foreign::count(input) {
        return input.fail(diagnostic);
    }
    if let Some((diagnostic, length)) = foreign::bracketed(input) {
        input.report(diagnostic);
        let inner = input.advance().advance();
        let (rest, (component, state)) = qualified("a state").parse(inner)?;
        // Skip the closing bracket after the state.
        let rest = if rest.position() == inner.position() + length { rest.advance() } else { rest };
        return Ok((rest, CountTerm { component, state, span: rest.span_from(start.span) }));
    }
    let input = match start.kind {
        TokenKind::Symbol(Symbol::Hash) => input.advance(),
        TokenKind::Name => {
            let is_qualified = input.is_ahead(1, Symbol::Dot) && input.peek_at(2).kind == TokenKind::Name;
            let last = input.peek_at(if is_qualified { 2 } else { 0 });
            let span = start.span.to(last.span);
            let text = input.slice(span);
            input.report(
                Diagnostic::new(
                    &codes::UNCOUNTED_STATE,
                    format!("missing `#` before `{}`", shortened(text)),
                    span,
                    "expected a count",
                )
                .help(format!("to count the components in this state, write `#{}`", shortened(text))),
            );
            input
        }
        _ => return input.expected("a count such as `#busy`"),
    };
    let (input, (component, state)) = qualified("a state").parse(input)?;
    Ok((input, CountTerm { component, state, span: input.span_from(start.span) }))
}

fn wrong_comparison(input: Input<'_>, message: impl Into<String>, span: Span) -> Diagnostic {
    let text = input.slice(span);
    let label = if text.is_empty() || input.is_at_end() { "expected a comparison" } else { "" };
    Diagnostic::new(&codes::WRONG_COMPARISON, message, span, label)
}

fn comparison(input: Input<'_>) -> ParseResult<'_, Comparison> {
    let second = input.advance();
    let (last, comparison, is_typo) = match input.kind() {
        TokenKind::Symbol(symbol) => match symbol {
            Symbol::AtLeast => (input, Comparison::AtLeast, false),
            Symbol::AtMost => (input, Comparison::AtMost, false),
            Symbol::DoubleEqual => (input, Comparison::Equal, false),
            Symbol::NotEqual => (input, Comparison::NotEqual, false),
            Symbol::RightAngle => (input, Comparison::Greater, false),
            Symbol::LeftAngle if second.at(Symbol::RightAngle) => (second, Comparison::NotEqual, true),
            Symbol::LeftAngle => (input, Comparison::Less, false),
            Symbol::FatArrow => (input, Comparison::AtLeast, true),
            Symbol::Equal if second.at(Symbol::LeftAngle) => (second, Comparison::AtMost, true),
            Symbol::Equal => (input, Comparison::Equal, true),
            _ => return no_comparison(input),
        },
        _ => return no_comparison(input),
    };
    if is_typo {
        let span = input.peek().span.to(last.peek().span);
        let message = format!("`{}` is not a comparison operator", input.slice(span));
        input.report(wrong_comparison(input, message, span).help(format!("write `{}`", comparison.symbol())));
    }
    Ok((last.advance(), comparison))
}

fn no_comparison<T>(input: Input<'_>) -> ParseResult<'_, T> {
    let message = format!("expected a comparison, found {}", input.found());
    let help = if input.at(Symbol::RightParen) {
        "write the sum without parentheses: `#a + #b >= 2`"
    } else if input.at(Symbol::LeftArrow) {
        "counts are never negative, and `<-` is read as the arrow of a rule"
    } else {
        "compare the count with a number: `#busy >= 2`"
    };
    input.fail(wrong_comparison(input, message, input.peek().span).help(help))
}

/// Parses the number on the right of a comparison.
fn bound(input: Input<'_>) -> ParseResult<'_, u64> {
    let token = input.peek();
    match token.kind {
        TokenKind::Number => {
            let parsed = input.text_of(token).parse();
            if parsed.is_err() {
                input.report(
                    Diagnostic::new(&codes::NUMBER_TOO_LARGE, "the number is too large", token.span, "")
                        .help(format!("the largest bound is {}", u64::MAX)),
                );
            }
            Ok((input.advance(), parsed.unwrap_or(u64::MAX)))
        }
        TokenKind::Symbol(Symbol::Dash) => input.fail(
            wrong_comparison(input, "a bound cannot be negative", token.span)
                .help("compare with a nonnegative integer"),
        ),
        TokenKind::Symbol(Symbol::Hash) | TokenKind::Name => {
            let help = match token.kind {
                TokenKind::Name => {
                    "to name a number, declare `const N = 3;`; no name denotes the size of the instance"
                }
                _ => "compare each count with a number, as in `#busy >= 2 & #idle < 2`",
            };
            input.fail(
                wrong_comparison(input, "a count can only be compared with a number", token.span).help(help),
            )
        }
        _ => input.expected("a number"),
    }
}
