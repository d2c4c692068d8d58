//! Splits a guard or an invariant into the conjuncts that a message quotes, and finds the false one of an invariant.
//!
//! This only explains states to the user. No verdict depends on it.

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_text::source::Span;

use super::evaluate::Evaluator;
use super::{Halt, Interpreter, faulty};
use crate::instance::State;
use crate::model::build::constant_truth;
use crate::model::{Action, Expr, ExprKind, Quantifier};

/// A conjunct of a condition, with the position of its text.
pub(super) struct Conjunct<'a> {
    pub(super) condition: &'a Expr,
    pub(super) span: Span,
}

/// Splits `condition` into conjuncts, even inside definitions. One without a position gets that of the `outer` one.
pub(super) fn split<'a>(condition: &'a Expr, outer: Span, conjuncts: &mut Vec<Conjunct<'a>>) {
    let condition = without_constants(condition);
    let span = if condition.span == Span::default() { outer } else { condition.span };
    match &condition.kind {
        ExprKind::And(parts) => parts.iter().for_each(|part| split(part, span, conjuncts)),
        _ => conjuncts.push(Conjunct { condition, span }),
    }
}

/// Returns the only alternative of `condition` that constants leave, as `ready` of `BUG == 1 | ready`, or else the whole.
pub(super) fn without_constants(condition: &Expr) -> &Expr {
    let remaining = match &condition.kind {
        ExprKind::Or(parts) => {
            parts.iter().filter(|part| constant_truth(part) != Some(false)).exactly_one().ok()
        }
        ExprKind::If(parts) => constant_truth(&parts[0]).map(|holds| &parts[if holds { 1 } else { 2 }]),
        _ => None,
    };
    remaining.map_or(condition, without_constants)
}

impl Action {
    /// Whether constants alone disable the action, as in `when BUG == 1`. That is intended.
    pub fn is_switched_off(&self) -> bool {
        constant_truth(&self.body.guard) == Some(false)
    }
}

impl Interpreter<'_> {
    /// Returns the position of the first conjunct of an invariant that is false for the [witnesses](Self::witnesses) of its
    /// `error` condition. Returns `None` if the invariant holds, has a runtime error, or has no conjuncts.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn false_conjunct(&self, error: &Expr, state: &State) -> Result<Option<Span>, Stop> {
        let ExprKind::Not(invariant) = &error.kind else { return Ok(None) };
        Ok(faulty(Evaluator::new(self, state, &[]).false_conjunct(invariant))?.ok().flatten())
    }
}

impl Evaluator<'_> {
    /// Returns the position of the innermost false conjunct, also below `forall` and on the right side of `=>`.
    fn false_conjunct(&mut self, whole: &Expr) -> Result<Option<Span>, Halt> {
        let mut conjuncts = Vec::new();
        split(whole, whole.span, &mut conjuncts);

        for Conjunct { condition, span } in conjuncts {
            if self.holds(condition)? {
                continue;
            }

            let inner = match &condition.kind {
                ExprKind::Quantified(Quantifier::Forall, name, body) => {
                    self.choose(name, body, false)?;
                    self.false_conjunct(body)?
                }
                ExprKind::Or(parts)
                    if let [premise, conclusion] = &parts[..]
                        && matches!(premise.kind, ExprKind::Not(_)) =>
                {
                    self.false_conjunct(conclusion)?
                }
                _ => None,
            };
            let is_part = span != whole.span;
            return Ok(inner.or(is_part.then_some(span)));
        }
        Ok(None)
    }
}
