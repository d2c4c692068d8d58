//! Proofs by cases: checks that the listed cases cover the error.
//!
//! The checker derives the cases from the model's error. It starts with the whole error. If the next listed case
//! has the text of the formula at hand, that formula is a case; otherwise the formula is replaced by its
//! disjuncts. So the texts only decide where splitting stops, and the formulas returned cover the error whatever
//! the document says. Every split leads to a listed case or to a rejection, so no exponential normal form is built.

use std::sync::Arc;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::error::print::print_formula;
use paramcheck_rewriting_rules::system::System;

use super::rejection::Rejection;
use crate::data::Case;

/// Formulas that are computed one at a time.
type Formulas<'a> = Box<dyn Iterator<Item = ErrorFormula> + 'a>;

/// The formula of each listed case. Their union is `error`.
///
/// # Errors
/// [`Rejection::Case`] if a case is missing, out of order or not a case of `error`; [`Rejection::Stopped`].
pub(super) fn formulas(
    system: &System,
    error: &ErrorFormula,
    listed: &[Case],
    budget: &Budget,
) -> Result<Vec<ErrorFormula>, Rejection> {
    let mut found = Vec::new();
    // Formulas that were split, each with the number of its disjuncts that were visited.
    let mut path: Vec<(ErrorFormula, usize)> = Vec::new();
    let mut next = Some(error.clone());

    loop {
        budget.check()?;
        if let Some(formula) = next {
            let index = found.len();
            let text = print_formula(system, &formula);
            if listed.get(index).is_some_and(|case| case.formula == text) {
                found.push(formula);
            } else if split(&formula, false).is_some() {
                path.push((formula, 0));
            } else {
                return Err(Rejection::Case { index, problem: format!("the cases do not cover `{text}`") });
            }
        }

        // Move on to the next disjunct of the innermost split.
        let Some((formula, visited)) = path.last_mut() else { break };
        next = disjunct(formula, *visited);
        *visited += 1;
        if next.is_none() {
            path.pop();
        }
    }

    if found.len() < listed.len() {
        let problem = "the cases before it already cover the error".to_owned();
        return Err(Rejection::Case { index: found.len(), problem });
    }
    Ok(found)
}

fn disjunct(formula: &ErrorFormula, position: usize) -> Option<ErrorFormula> {
    split(formula, false)?.nth(position)
}

/// The copies of `formula` that each keep one disjunct of its first disjunction. Their union is `formula`; below an
/// odd number of negations (`is_negated`), their intersection is.
fn split(formula: &ErrorFormula, is_negated: bool) -> Option<Formulas<'_>> {
    match formula {
        ErrorFormula::Deadlock | ErrorFormula::Count(_) | ErrorFormula::Pattern(_) => None,
        ErrorFormula::Structure(_) if is_negated => None,
        ErrorFormula::Structure(inner) => {
            Some(Box::new(inner.disjuncts()?.map(Arc::new).map(ErrorFormula::Structure)))
        }
        ErrorFormula::Not(inner) => {
            Some(Box::new(split(inner, !is_negated)?.map(Box::new).map(ErrorFormula::Not)))
        }
        ErrorFormula::And(operands) | ErrorFormula::Or(operands) => {
            let is_and = matches!(formula, ErrorFormula::And(_));
            if is_and == is_negated && operands.len() >= 2 {
                return Some(Box::new(operands.iter().cloned()));
            }
            let connective = if is_and { ErrorFormula::And } else { ErrorFormula::Or };
            for (position, operand) in operands.iter().enumerate() {
                if let Some(copies) = split(operand, is_negated) {
                    return Some(Box::new(copies.map(move |copy| {
                        let mut operands = operands.clone();
                        operands[position] = copy;
                        connective(operands)
                    })));
                }
            }
            None
        }
    }
}
