//! Grounds computations. A ground expression always has a value: it never overflows, and never divides by 0.

use paramcheck_program::expression::logic::{any, branch};
use paramcheck_program::expression::terms::number;
use paramcheck_program::expression::{Expression, Operator};
use paramcheck_rewriting_protocol::instance::NotBuilt;
use paramcheck_rewriting_protocol::model::{Arithmetic, Expr, ExprKind, Type, UNBOUNDED};

use super::terms::{Grounder, Term};

impl Grounder<'_> {
    /// Grounds `expression`, which applies `operator` to `both`.
    pub(super) fn arithmetic(
        &mut self,
        expression: &Expr,
        operator: Arithmetic,
        both: &[Expr; 2],
    ) -> Result<Term, NotBuilt> {
        self.check_magnitude(expression)?;
        let Term { value: left, fault: first } = self.term(&both[0])?;
        let Term { value: mut right, fault: second } = self.term(&both[1])?;
        let mut faults = vec![first, second];

        // After a fault in the divisor, its value is arbitrary, whatever its type.
        if operator.divides() {
            let is_invalid = Expression::binary(Operator::Less, self.copy(&right)?, number(1));
            if self.instance.protocol.has_own_fault(expression) {
                faults.push(self.copy(&is_invalid)?);
            }
            right = branch(is_invalid, number(1), right);
        }

        // The operators of a program round toward zero.
        let is_nonnegative = both[0].ty.ends().is_some_and(|[low, _]| low >= 0);
        let value = match operator {
            Arithmetic::Add => Expression::binary(Operator::Add, left, right),
            Arithmetic::Subtract => Expression::binary(Operator::Subtract, left, right),
            Arithmetic::Multiply => Expression::binary(Operator::Multiply, left, right),
            Arithmetic::Divide if is_nonnegative => Expression::binary(Operator::Divide, left, right),
            Arithmetic::Modulo if is_nonnegative => Expression::binary(Operator::Remainder, left, right),
            Arithmetic::Divide => {
                // Without its remainder, the dividend needs no rounding.
                let dividend = self.copy(&left)?;
                let multiple = Expression::binary(Operator::Subtract, left, self.modulo(dividend, &right)?);
                Expression::binary(Operator::Divide, multiple, right)
            }
            Arithmetic::Modulo => self.modulo(left, &right)?,
        };
        Ok(Term { value, fault: any(faults) })
    }

    /// Returns the remainder that is not negative.
    fn modulo(&mut self, dividend: Expression, divisor: &Expression) -> Result<Expression, NotBuilt> {
        let remainder = Expression::binary(Operator::Remainder, dividend, self.copy(divisor)?);
        let positive = Expression::binary(Operator::Add, remainder, self.copy(divisor)?);
        Ok(Expression::binary(Operator::Remainder, positive, self.copy(divisor)?))
    }

    /// Rejects the instance if the result of a computation or a sum may overflow in it.
    pub(super) fn check_magnitude(&self, number: &Expr) -> Result<(), NotBuilt> {
        if number.ty.is_unbounded_range() && self.magnitude(number) >= UNBOUNDED {
            return Err(NotBuilt::TooManyCases("a computed number, which may exceed 2^61".to_owned()));
        }
        Ok(())
    }

    /// Returns a bound on the absolute value of a number or a condition in this instance.
    pub(super) fn magnitude(&self, number: &Expr) -> i64 {
        let instance = self.instance;
        let by_type = |ty: &Type| ty.ends().map_or(1, |[low, high]| high.max(-low));
        let count = |ty: &Type| instance.values(ty).count() as i64;

        let by_form = match &number.kind {
            ExprKind::Local(name) if number.ty.is_unbounded_range() && self.magnitudes.contains_key(name) => {
                self.magnitudes[name]
            }
            ExprKind::Read(place) => by_type(instance.variable_type(place.variable)),
            ExprKind::Value(reference) => count(&reference.ty),
            ExprKind::Size(_) | ExprKind::Count(_) => instance.net.components().len() as i64,
            ExprKind::Sum(local, body) => count(&local.ty).saturating_mul(self.magnitude(body)),
            ExprKind::If(parts) => self.magnitude(&parts[1]).max(self.magnitude(&parts[2])),
            ExprKind::Arithmetic(operator, both) => {
                let [left, right] = both.each_ref().map(|operand| self.magnitude(operand));
                match operator {
                    Arithmetic::Add | Arithmetic::Subtract => left.saturating_add(right),
                    Arithmetic::Multiply => left.saturating_mul(right),
                    Arithmetic::Divide => left,
                    Arithmetic::Modulo => right,
                }
            }
            _ => UNBOUNDED,
        };
        by_form.min(by_type(&number.ty))
    }
}
