//! Refinement of value sets by guards and assumptions.

use super::expression::View;
use super::variables::Variables;
use crate::program::values::Values;
use crate::syntax::ast::Operator;
use crate::syntax::model::Expr;

impl View<'_> {
    /// Assumes that `condition` is true (or not true, unless `is_positive`). Returns `false` if that is
    /// impossible.
    pub(super) fn refine(&mut self, condition: &Expr, is_positive: bool) -> bool {
        match condition {
            Expr::Binary(Operator::And, operands) if is_positive => {
                self.refine(&operands[0], true) && self.refine(&operands[1], true)
            }
            Expr::Binary(Operator::Or, operands) if !is_positive => {
                self.refine(&operands[0], false) && self.refine(&operands[1], false)
            }
            Expr::Binary(operator, operands) => {
                let operator = if is_positive { Some(*operator) } else { opposite(*operator) };
                let Some((operator, mirrored)) = operator.zip(operator.and_then(mirrored)) else {
                    return true;
                };
                let [left, right] = operands.as_ref();
                self.compare(operator, left, right, is_positive)
                    && self.compare(mirrored, right, left, is_positive)
            }
            _ => true,
        }
    }

    /// Assumes that a comparison is true. Unless `is_positive`, it may also be undefined.
    fn compare(&mut self, operator: Operator, left: &Expr, right: &Expr, is_positive: bool) -> bool {
        let Some(var) = self.cell(left) else { return true };
        let current = self.own_value(var);
        let other = self.value(right);
        let Some((low, high)) = other.bounds() else { return !is_positive };
        let mut known = match operator {
            Operator::Equal => current.meet(&other),
            Operator::NotEqual if low == high => current.without(low).defined(),
            Operator::NotEqual => current.defined(),
            Operator::Less => current.within(i64::MIN, high.saturating_sub(1)).defined(),
            Operator::AtMost => current.within(i64::MIN, high).defined(),
            Operator::Greater => current.within(low.saturating_add(1), i64::MAX).defined(),
            Operator::AtLeast => current.within(low, i64::MAX).defined(),
            _ => return true,
        };
        if !is_positive {
            // If the other side is undefined, nothing is known.
            if other.is_undefined {
                return true;
            }
            known.is_undefined = current.is_undefined;
        }
        let is_possible = !known.has_no_number() || known.is_undefined;
        self.know(var, known);
        is_possible
    }
}

/// Returns the negation of a comparison of numbers.
fn opposite(operator: Operator) -> Option<Operator> {
    Some(match operator {
        Operator::Equal => Operator::NotEqual,
        Operator::NotEqual => Operator::Equal,
        Operator::Less => Operator::AtLeast,
        Operator::AtMost => Operator::Greater,
        Operator::Greater => Operator::AtMost,
        Operator::AtLeast => Operator::Less,
        _ => return None,
    })
}

/// The same comparison with sides exchanged.
fn mirrored(operator: Operator) -> Option<Operator> {
    Some(match operator {
        Operator::Equal => Operator::Equal,
        Operator::NotEqual => Operator::NotEqual,
        Operator::Less => Operator::Greater,
        Operator::AtMost => Operator::AtLeast,
        Operator::Greater => Operator::Less,
        Operator::AtLeast => Operator::AtMost,
        _ => return None,
    })
}

/// Removes the initial values of environment variables that an assumption excludes.
pub(super) fn assumed(variables: &Variables<'_>, values: &mut [Values], formula: &Expr) {
    let mut view = View::new(variables, None, values);
    if !view.refine(formula, true) {
        return;
    }
    let environment = variables.system.environment.iter().enumerate();
    let known: Vec<(usize, Values)> = environment
        .filter(|(_, variable)| variable.extents.is_empty())
        .map(|(var, _)| (var, view.own_value(var)))
        .collect();
    for (var, known) in known {
        values[var] = known;
    }
}
