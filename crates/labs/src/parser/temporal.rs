//! What stands behind `ltl`: quantifiers, and a temporal formula whose atoms are conditions of LAbS.
//!
//! The operators are read by the crate *temporal*. Here is where an atom begins and ends. What could be read in
//! two ways is refused: `!a and b`, and `G forall A a, p -> q`.

use paramcheck_temporal::formula::parser::{self, Notation};
use paramcheck_text::diagnostic::codes::labs::syntax as codes;
use paramcheck_text::diagnostic::{Code, Diagnostic};

use super::expression::{Scope, comparison};
use super::input::{Input, LabsInput, ParseResult};
use super::quantifier::{formula, quantified};
use crate::ast::{Expr, ExprKind};
use crate::vocabulary::{Labs, Symbol};

/// The first tokens of the operators between temporal formulas.
const INFIXES: [&str; 7] = ["&", "|", "->", "<-", "U", "R", "W"];

/// The operators of conditions and numbers.
const OF_CONDITIONS: [&str; 15] =
    ["and", "or", "=", "==", "!=", "<", "<=", ">", ">=", "+", "-", "*", "/", ":", "%"];

/// `forall Kind a, G (x of a = 1 -> F x of a = 2)`
pub(crate) fn temporal(input: Input<'_>) -> ParseResult<'_, Expr> {
    quantified(input, |input| {
        let (rest, formula) = parser::formula::<Conditions>(input)?;
        let span = rest.span_from(input.peek().span);
        Ok((rest, Expr { span, kind: ExprKind::Temporal(Box::new(formula)) }))
    })
}

/// The temporal operator that is next stands inside of a condition.
pub(crate) fn in_condition(input: Input<'_>) -> Diagnostic {
    let message = format!("{} can't stand inside of a condition", input.found());
    Diagnostic::new(&codes::MALFORMED_PROPERTY, message, input.peek().span, "").help(
        "temporal formulas are joined by `&` and `|`, and their quantifiers stand first: `ltl forall Kind a, G F …`",
    )
}

/// Conditions as atoms.
struct Conditions;

impl Notation for Conditions {
    type Language = Labs;
    type Atom = Expr;

    const TOO_DEEP: Code = &codes::NESTED_TOO_DEEP;
    const WRONG_OPERATOR: Code = &codes::WRONG_OPERATOR;

    fn atom(input: Input<'_>) -> ParseResult<'_, Expr> {
        let is_quantified = matches!(input.word(), "forall" | "exists");
        if !is_quantified && input.behind(1, Symbol::Not).is_some() {
            return comparison(input, Scope::of_atom());
        }
        let (rest, atom) = formula(input, Scope::of_atom())?;
        if is_quantified && INFIXES.contains(&rest.word()) && !Self::ends(rest) {
            let message = format!("this quantifier does not reach beyond {}", rest.found());
            return rest.fail(Diagnostic::new(&codes::MALFORMED_QUANTIFIER, message, atom.span, "").help(
                "put this in parentheses; or, for the whole formula, write the quantifier right behind `ltl`",
            ));
        }
        Ok((rest, atom))
    }

    fn observation(input: Input<'_>) -> ParseResult<'_, Expr> {
        let message = "steps of agents have no names that could be observed";
        input.fail(
            Diagnostic::new(&codes::MALFORMED_PROPERTY, message, input.peek().span, "")
                .help("say what a step changes: `x of 0 = 1 & X x of 0 = 2`"),
        )
    }

    fn begins_atom(input: Input<'_>) -> bool {
        let is_formula = matches!(input.advance().word(), "forall" | "exists" | "X" | "F" | "G");
        !is_formula && OF_CONDITIONS.contains(&input.behind_bracket().word())
    }

    fn ends(input: Input<'_>) -> bool {
        input.begins_part()
    }
}
