//! Parses the formula after `ltl`: quantifiers, and a temporal formula whose atoms are LAbS conditions.
//!
//! The crate `temporal` parses the operators. This module decides where an atom begins and ends. A condition
//! that could be misread, as in `!a and b` or `G a or b`, needs parentheses.

use paramcheck_temporal::formula::Formula;
use paramcheck_temporal::formula::parser::{self, Binder, Notation};
use paramcheck_text::diagnostic::{Code, Diagnostic};
use paramcheck_text::source::Span;

use super::expression::{OF_CONDITIONS, Scope, comparison};
use super::input::{Input, LabsInput, ParseResult};
use super::quantifier::{bound, formula, quantified};
use crate::syntax::ast::{Expr, ExprKind, Operator, Quantifier};
use crate::syntax::codes::syntax as codes;
use crate::syntax::vocabulary::{Labs, Symbol};

/// The first tokens of the operators that occur in temporal formulas but not in conditions.
const OF_FORMULAS: [&str; 10] = ["X", "F", "G", "U", "R", "W", "&", "|", "->", "<-"];

/// The operators of temporal formulas, except `!`, that a reader expects to bind tighter than `or`.
const TIGHT: [&str; 7] = ["X", "F", "G", "U", "R", "W", "&"];

/// Parses a formula such as `forall Kind a, G (x of a = 1 -> F x of a = 2)`.
pub(crate) fn temporal(input: Input<'_>) -> ParseResult<'_, Expr> {
    quantified(input, |input| {
        let (rest, formula) = parser::formula::<Conditions>(input)?;
        let span = rest.span_from(input.peek().span);
        Ok((rest, Expr { span, kind: ExprKind::Temporal(Box::new(formula)) }))
    })
}

/// Builds the diagnostic for a temporal operator inside a condition.
pub(crate) fn in_condition(input: Input<'_>) -> Diagnostic {
    let message = format!("{} is not allowed inside a condition", input.found());
    input.diagnose(&codes::MALFORMED_PROPERTY, message, "").help(
        "temporal operators are allowed only after `ltl`, and formulas are joined by `&` and `|`, not `and` and `or`",
    )
}

fn is_quantifier(input: Input<'_>) -> bool {
    matches!(input.word(), "forall" | "exists")
}

/// Whether the body of the quantifiers at `input` is more than a condition.
///
/// A quantified condition stays a single atom, which keeps the formula small and symmetric.
fn has_temporal_body(mut input: Input<'_>) -> bool {
    while is_quantifier(input) {
        // Skip `forall Kind a,`.
        input = input.advance().advance().advance().advance();
    }
    let mut depth = 0_usize;
    while !input.is_at_end() && !input.begins_part() {
        match input.word() {
            "}" | ";" => break,
            ")" if depth == 0 => break,
            ")" => depth -= 1,
            "(" => depth += 1,
            word if OF_FORMULAS.contains(&word) || is_quantifier(input) => return true,
            _ => {}
        }
        input = input.advance();
    }
    false
}

/// Applies the quantifier at `start` to `body`. Consecutive quantifiers are collected in one list.
fn bind(start: Span, quantifier: Quantifier, body: Formula<Expr>, span: Span) -> Expr {
    let mut quantifiers = vec![quantifier];
    let body = match body {
        Formula::Atom(Expr { kind: ExprKind::Quantified(more, body), .. })
            if matches!(body.kind, ExprKind::Temporal(_)) =>
        {
            quantifiers.extend(more);
            body
        }
        body => Box::new(Expr { span, kind: ExprKind::Temporal(Box::new(body)) }),
    };
    Expr { span: start.to(span), kind: ExprKind::Quantified(quantifiers, body) }
}

/// Builds the diagnostic for a condition with `and` or `or` that starts at `input` and is an operand of
/// `operator`.
fn bare_condition(input: Input<'_>, span: Span, operator: &str) -> Diagnostic {
    let condition = parser::one_line(input, span);
    let formulas = condition.replace(" and ", " & ").replace(" or ", " | ");
    let message = format!("this condition needs parentheses next to `{operator}`");
    Diagnostic::new(&codes::BARE_CONDITION, message, span, "").help(format!(
        "write `({condition})` if `{operator}` applies to all of it, or `{formulas}` if it applies to the nearest part"
    ))
}

/// The notation of temporal formulas whose atoms are LAbS conditions.
struct Conditions;

impl Notation for Conditions {
    type Language = Labs;
    type Atom = Expr;

    const TOO_DEEP: Code = &codes::NESTED_TOO_DEEP;
    const WRONG_OPERATOR: Code = &codes::WRONG_OPERATOR;
    const AMBIGUOUS_ARROWS: Code = &codes::AMBIGUOUS_ARROWS;

    fn atom(input: Input<'_>) -> ParseResult<'_, Expr> {
        if !is_quantifier(input) && input.symbol_before(1, Symbol::Not).is_some() {
            return comparison(input, Scope::of_atom());
        }
        let (rest, atom) = formula(input, Scope::of_atom())?;
        let neighbors = [input.slice(input.previous()), if Self::ends(rest) { "" } else { rest.word() }];
        if matches!(atom.kind, ExprKind::Binary(Operator::And | Operator::Or, ..))
            && let Some(operator) = neighbors.into_iter().find(|word| TIGHT.contains(word))
        {
            return rest.fail(bare_condition(input, atom.span, operator));
        }
        Ok((rest, atom))
    }

    fn quantifier(input: Input<'_>) -> ParseResult<'_, Option<Binder<Expr>>> {
        if !is_quantifier(input) || !has_temporal_body(input) {
            return Ok((input, None));
        }
        let (rest, (kind, variable)) = bound(input)?;
        let quantifier = Quantifier { is_universal: input.word() == "forall", kind, variable };
        let start = input.peek().span;
        Ok((rest, Some(Box::new(move |body, span| bind(start, quantifier, body, span)))))
    }

    fn observation(input: Input<'_>) -> ParseResult<'_, Expr> {
        let message = "LAbS steps have no labels to observe";
        input.fail(
            input
                .diagnose(&codes::MALFORMED_PROPERTY, message, "")
                .help("describe the step by its effect: `x of 0 = 1 & X x of 0 = 2`"),
        )
    }

    fn begins_atom(input: Input<'_>) -> bool {
        let is_formula = matches!(input.advance().word(), "forall" | "exists" | "X" | "F" | "G");
        input.word() == "(" && !is_formula && OF_CONDITIONS.contains(&input.after_bracket().word())
    }

    fn ends(input: Input<'_>) -> bool {
        input.begins_part()
    }
}
