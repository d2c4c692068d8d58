//! Parses quantified participants with their regions, and guards.
//!
//! Their keywords are contextual: each is a keyword only before a name, so `in(y)` is a port.

use nom::Parser;
use nom::combinator::cut;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::reading::{Ident, shortened};

use super::input::{Input, ParseResult, arguments, name};
use super::item::state_set;
use crate::ast::quantified_interaction::{Quantifier, Side};
use crate::ast::{Guard, Quantified, Region};
use crate::codes;
use crate::vocabulary::{Symbol, TokenKind};

/// Whether `word` comes next as a keyword, rather than as the name of a port atom.
fn at_word(input: Input<'_>, word: &str) -> bool {
    input.word() == word && !input.is_ahead(1, Symbol::LeftParen) && !input.is_ahead(1, Symbol::Dot)
}

/// Returns the quantifier that comes next, if any.
pub(super) fn quantifier(input: Input<'_>) -> Option<Quantifier> {
    [Quantifier::All, Quantifier::Some].into_iter().find(|quantifier| at_word(input, quantifier.word()))
}

/// Parses `all p` or `some p` with its region, starting at the keyword of `quantifier`.
pub(super) fn quantified(quantifier: Quantifier, input: Input<'_>) -> ParseResult<'_, Quantified> {
    let start = input.peek().span;
    let (input, port) = cut(name("a port, as in `all free`")).parse(input.advance())?;
    if input.at(Symbol::LeftParen) {
        let word = quantifier.word();
        let port = shortened(&port.text);
        let help = format!(
            "write `{word} {port}`, which ranges over the components that the \
             interaction does not name"
        );
        return input.fail(malformed(input, format!("the port after `{word}` takes no argument")).help(help));
    }
    let (input, region) = region(input)?;
    if ["in", "left", "right", "within"].iter().any(|word| at_word(input, word)) {
        let help = "a region is either `in A`, or an optional `left of x` or `right of x` \
            followed by an optional `within P`";
        return input
            .fail(malformed(input, format!("unexpected {} after a region", input.found())).help(help));
    }
    Ok((input, Quantified { quantifier, port, region, span: input.span_from(start) }))
}

fn malformed(input: Input<'_>, message: String) -> Diagnostic {
    input.diagnose(&codes::MALFORMED_QUANTIFIED, message, "")
}

fn region(input: Input<'_>) -> ParseResult<'_, Region> {
    if let (input, Some(predicate)) = predicate_after("in", input)? {
        let (input, arguments) = match input.at(Symbol::LeftParen) {
            true => arguments("a variable").map(Some).parse(input)?,
            false => (input, None),
        };
        return Ok((input, Region::In { predicate, arguments }));
    }
    let (input, side) = side(input)?;
    let (input, within) = predicate_after("within", input)?;
    if let Some(predicate) = within.as_ref()
        && input.at(Symbol::LeftParen)
    {
        let message = "`within` takes a predicate name without parentheses".to_owned();
        let help = format!("write `within {}`", shortened(&predicate.text));
        return input.fail(malformed(input, message).help(help));
    }
    Ok((input, Region::Around { side, within }))
}

/// Parses `word P`, if the word comes next.
fn predicate_after<'a>(word: &str, input: Input<'a>) -> ParseResult<'a, Option<Ident>> {
    if !at_word(input, word) {
        return Ok((input, None));
    }
    cut(name("a predicate")).map(Some).parse(input.advance())
}

/// Parses `left of x` or `right of x`, if it comes next.
fn side(input: Input<'_>) -> ParseResult<'_, Option<(Side, Ident)>> {
    let Some(side) = [Side::Left, Side::Right].into_iter().find(|side| at_word(input, side.word())) else {
        return Ok((input, None));
    };
    if input.advance().word() != "of" {
        let help = format!("write `{} of x`, where `x` is a component that the rule creates", side.word());
        return input.fail(malformed(input, format!("missing `of` after {}", input.found())).help(help));
    }
    cut(name("a variable")).map(|variable| Some((side, variable))).parse(input.advance().advance())
}

/// Whether a guard comes next, rather than a transition from a state named `guard`.
pub(super) fn begins_guard(input: Input<'_>) -> bool {
    input.word() == "guard"
        && matches!(input.peek_at(1).kind, TokenKind::Name | TokenKind::Keyword(_))
        && !input.is_ahead(2, Symbol::RightArrow)
}

/// Parses `guard p: a, b`.
pub(super) fn guard(input: Input<'_>) -> ParseResult<'_, Guard> {
    let start = input.peek().span;
    let (input, port) = cut(name("a port")).parse(input.advance())?;
    if !input.at(Symbol::Colon) {
        let message = format!("expected `:` after the port of a guard, found {}", input.found());
        return input.fail(
            input
                .diagnose(&codes::MALFORMED_TRANSITION, message, "expected `:`")
                .help("a guard names a port and the states in which it holds: `guard free: idle, done;`"),
        );
    }
    let (input, states) = cut(state_set).parse(input.advance())?;
    let (input, condition) = super::data::guard(input)?;
    Ok((input, Guard { port, states, condition, span: input.span_from(start) }))
}
