//! Parses Hennessy-Milner formulas in the notation of CAAL, with the operators that distinguishing formulas use.
//!
//! From tightest to loosest, the operators are the modalities with `not` and `diverges`, `until`, `and` and `or`.

use super::MAX_DEPTH;
use super::input::{Input, ParseResult, action};
use crate::syntax::ast::{Action, Modal};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::Symbol;

/// Parses a formula that is nested in `depth` operators.
pub(super) fn formula(input: Input<'_>, depth: usize) -> ParseResult<'_, Modal> {
    let (rest, disjuncts) = separated(input, "or", |input| {
        let (rest, conjuncts) = separated(input, "and", |input| until(input, depth))?;
        Ok((rest, not(Modal::And(conjuncts))))
    })?;
    Ok((rest, not(Modal::And(disjuncts))))
}

fn not(inner: Modal) -> Modal {
    Modal::Not(Box::new(inner))
}

fn separated<'a, T>(
    mut input: Input<'a>,
    separator: &str,
    element: impl Fn(Input<'a>) -> ParseResult<'a, T>,
) -> ParseResult<'a, Vec<T>> {
    let mut elements = Vec::new();
    loop {
        let (rest, found) = element(input)?;
        elements.push(found);
        if rest.word() != separator {
            return Ok((rest, elements));
        }
        input = rest.advance();
    }
}

fn until(input: Input<'_>, depth: usize) -> ParseResult<'_, Modal> {
    let (input, hold) = unary(input, depth)?;
    if !input.at_word("until") {
        return Ok((input, hold));
    }
    let open = input.advance();
    if !open.at(Symbol::Less) {
        return open.expected("an action in `<` and `>`");
    }
    let (input, action) = action(open.advance())?;
    let (input, ()) = input.close(open.peek().span, Symbol::Greater)?;
    let (input, goal) = unary(input, depth + 1)?;
    Ok((input, Modal::Until(Box::new(hold), action, Box::new(goal))))
}

fn unary(input: Input<'_>, depth: usize) -> ParseResult<'_, Modal> {
    if depth >= MAX_DEPTH {
        return input.fail(input.too_deep(&codes::NESTED_TOO_DEEP, MAX_DEPTH));
    }
    let next = input.advance();
    match input.word() {
        "tt" | "T" => Ok((next, Modal::And(Vec::new()))),
        "ff" | "F" => Ok((next, not(Modal::And(Vec::new())))),
        "not" => unary(next, depth + 1).map(|(rest, inner)| (rest, not(inner))),
        "diverges" => unary(next, depth + 1).map(|(rest, inner)| (rest, Modal::Diverges(Box::new(inner)))),
        "(" => {
            let (rest, inner) = formula(next, depth + 1)?;
            Ok((rest.close(input.peek().span, Symbol::RightParen)?.0, inner))
        }
        word => {
            let is_weak =
                matches!(word, "<<" | "<<->>" | "[[-]]") || word == "[" && next.at(Symbol::LeftBracket);
            let (rest, actions) = modality(input)?;
            let (rest, inner) = unary(rest, depth + 1)?;
            let diamond = |inner| Modal::Diamond { is_weak, actions, inner: Box::new(inner) };
            Ok((rest, if word.starts_with('[') { not(diamond(not(inner))) } else { diamond(inner) }))
        }
    }
}

/// Parses the brackets of a modality. Returns its actions, or `None` for `-`.
fn modality(input: Input<'_>) -> ParseResult<'_, Option<Vec<Action>>> {
    let closing: &[Symbol] = match input.word() {
        "<->" | "<<->>" | "[-]" | "[[-]]" => return Ok((input.advance(), None)),
        "<" => &[Symbol::Greater],
        "<<" => &[Symbol::RightAngles],
        "[" if input.is_ahead(1, Symbol::LeftBracket) => &[Symbol::RightBracket; 2],
        "[" => &[Symbol::RightBracket],
        _ => {
            let help =
                "write, for example, `[a](<b>tt or <<c>>tt)`; instead of recursion, use `always` or `ltl`";
            return input
                .fail(input.mismatch(&codes::MALFORMED_CHECK, "a Hennessy-Milner formula").help(help));
        }
    };
    let inside = closing.iter().fold(input, |rest, _| rest.advance());
    let (mut rest, actions) = separated(inside, ",", action)?;
    for symbol in closing {
        rest = rest.close(input.peek().span, *symbol)?.0;
    }
    Ok((rest, Some(actions)))
}
