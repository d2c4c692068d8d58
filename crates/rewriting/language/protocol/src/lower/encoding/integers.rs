//! Encodes arbitrary arithmetic: it converts the unbounded numbers to integers, computes with these, and converts a
//! stored result back. This is exact in every instance, but the provers for all sizes only approximate it. So `numbers`
//! falls back on it only for what is not a difference.

use paramcheck_base::comparison::Comparison;

use super::{Encoder, choice};
use crate::lower::values::counts::sum_of;
use crate::lower::values::expression::Lowering;
use crate::lower::values::numbers::{at_least, is_nonnegative};
use crate::model::{Arithmetic, Expr, ExprKind, Type, UNBOUNDED, build};

impl Encoder<'_> {
    /// Encodes a number of any type as an integer, whose type is a range. It may be beyond the bound.
    pub(super) fn integer(&mut self, ideal: &Expr) -> Lowering<Expr> {
        let span = ideal.span;
        match &ideal.kind {
            _ if ideal.ty.ends().is_some() => self.expression(ideal),
            ExprKind::Constant(value) => Ok(Expr { span, ..build::integer(*value) }),
            ExprKind::Local(_) | ExprKind::Read(_) => {
                let low = if self.protocol.is_signed(&ideal.ty) { -UNBOUNDED } else { 0 };
                let atom = self.atom(Some(ideal), &ideal.ty, span)?;
                Ok(Expr::new(ExprKind::Value(Box::new(atom)), Type::range(low, UNBOUNDED), span))
            }
            ExprKind::If(parts) => self.branch(parts, Self::integer),
            ExprKind::Sum(..) => {
                let ExprKind::Sum(local, summand) = self.operands(ideal, Self::integer)?.kind else {
                    unreachable!("the form is kept")
                };
                Ok(sum_of(local, *summand, span))
            }

            ExprKind::Arithmetic(Arithmetic::Add, both) if matches!(both[0].kind, ExprKind::Constant(0)) => {
                self.integer(&both[1])
            }
            ExprKind::Arithmetic(operator, both) => {
                let left = self.integer(&both[0])?;
                let mut right = self.integer(&both[1])?;
                if operator.divides() && right.ty.ends().is_some_and(|[low, high]| low <= 0 && 0 < high) {
                    right = self.divisor(&both[1], right)?;
                }
                Ok(Expr::arithmetic(left, *operator, right, span))
            }
            _ => unreachable!("a number has no other form"),
        }
    }

    /// Returns a divisor with the same effect as the `encoded` one. If a prover can test whether `ideal` is positive,
    /// it can then exclude the fault without computing.
    fn divisor(&mut self, ideal: &Expr, encoded: Expr) -> Lowering<Expr> {
        let is_positive = self.expression(&at_least(ideal.clone(), 1))?;
        if is_positive.contains(&|part| matches!(part.kind, ExprKind::Value(_))) {
            return Ok(encoded);
        }

        self.charge(&encoded)?;
        let Some([_, high]) = encoded.ty.ends() else { unreachable!("the type of an integer is a range") };
        let is_large = build::compare(encoded.clone(), Comparison::Greater, build::integer(1));
        let positive = build::choice(is_large, encoded, build::integer(1), &Type::range(1, high));
        Ok(build::choice(is_positive, positive, build::integer(0), &Type::range(0, high)))
    }

    /// Like [`Encoder::number`], for any number.
    pub(super) fn numbered(&mut self, ideal: &Expr) -> Lowering<Expr> {
        let kind = ExprKind::Numbered(Box::new(self.integer(ideal)?));
        let number = Expr::new(kind, ideal.ty.clone(), ideal.span);
        if self.protocol.is_signed(&ideal.ty) || is_nonnegative(self.protocol, ideal, &[]) {
            return Ok(number);
        }

        // For `x - y`, this test is a difference, which stays exact for all sizes.
        let is_natural = self.expression(&at_least(ideal.clone(), 0))?;
        Ok(if build::is(&is_natural, true) { number } else { choice(is_natural, number, build::none()) })
    }

    /// Like [`Encoder::exceeds`], for any number.
    pub(super) fn integer_exceeds(&mut self, ideal: &Expr) -> Lowering<Expr> {
        if self.is_within_bound(ideal) {
            return Ok(build::truth(false));
        }

        let span = ideal.span;
        let Some(numbers) = ideal.ty.component() else { unreachable!("the type is a value sort") };
        let size = self.protocol.size_of(numbers, span);
        let integer = self.integer(ideal)?;
        self.charge(&integer)?;
        if !self.protocol.is_signed(&ideal.ty) {
            return Ok(Expr::compare(integer, Comparison::AtLeast, size, span));
        }

        // An instance has 2K + 1 integers.
        let sides = [2, -2].map(|factor| {
            let doubled =
                Expr::arithmetic(build::integer(factor), Arithmetic::Multiply, integer.clone(), span);
            Expr::compare(doubled, Comparison::Greater, size.clone(), span)
        });
        Ok(Expr::any(sides.into(), span))
    }

    /// Whether an ideal number evidently does not exceed the bound of its type, because a stored one does not.
    fn is_within_bound(&self, ideal: &Expr) -> bool {
        match &ideal.kind {
            ExprKind::Constant(0) | ExprKind::Local(_) | ExprKind::Read(_) => true,
            ExprKind::Arithmetic(Arithmetic::Divide, both) => self.is_within_bound(&both[0]),
            ExprKind::Arithmetic(Arithmetic::Modulo, both) => self.is_within_bound(&both[1]),
            ExprKind::Arithmetic(Arithmetic::Subtract, both) if !self.protocol.is_signed(&ideal.ty) => {
                self.is_within_bound(&both[0]) && is_nonnegative(self.protocol, &both[1], &[])
            }
            _ => false,
        }
    }
}
