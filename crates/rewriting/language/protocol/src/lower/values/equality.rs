//! Lowers `==` and `!=`, which apply to everything that can be assigned.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_syntax::ast::data::{Expression, Kind};
use paramcheck_text::source::Span;

use super::counts::compare_count;
use super::expression::{Lowering, Scope};
use super::optional::untested;
use super::value::{Value, compatible_field};
use crate::model::notation::DataType;
use crate::model::{Expr, Place, Quantifier, build};

impl Scope<'_> {
    /// Lowers `left == right` or `left != right`.
    pub(crate) fn equation(
        &mut self,
        comparison: Comparison,
        [left, right]: &[Expression; 2],
        span: Span,
    ) -> Lowering<Expr> {
        let are_equal = if let Some(left) = self.array(left)?
            && let Some(right) = self.array(right)?
        {
            self.equal_arrays([left, right], span)?
        } else {
            match self.sides(left, right)? {
                [Value::Scalar(left), Value::Scalar(right)] => {
                    return Ok(compare_count(*left, comparison, *right, span));
                }
                [left, right] => self.equal(&left, &right, span)?,
            }
        };
        Ok(if comparison == Comparison::Equal { are_equal } else { are_equal.negated() })
    }

    /// Lowers the sides of an equation, which must be compatible.
    fn sides(&mut self, left: &Expression, right: &Expression) -> Lowering<[Value; 2]> {
        // The meaning of `none` depends on the other side.
        if left.is_word("none") {
            let right = self.operand(right)?;
            return Ok([self.typed(left, &right.ty())?, right]);
        }

        let left = self.operand(left)?;
        let is_literal = right.is_word("none") || matches!(right.kind, Kind::Number(_));
        match left {
            Value::Scalar(left) if is_literal => Ok(self.comparable(*left, right)?.map(Value::from)),
            Value::Optional(_) if is_literal => self.typed(right, &left.ty()).map(|right| [left, right]),
            _ if matches!(left.ty().content(), DataType::Scalar(_)) => {
                let lowered = self.single(right)?;
                self.unified(left, lowered, right.span)
            }
            _ => self.compound_sides(left, right),
        }
    }

    /// Checks that a scalar, which may have a flag, is compatible with the value `right` at `span`. Returns both.
    fn unified(&mut self, left: Value, right: Value, span: Span) -> Lowering<[Value; 2]> {
        match (left, right) {
            (left, right @ Value::Optional(_)) if left.is_none() => Ok([left, right]),
            (left @ Value::Optional(_), right) if right.is_none() => Ok([left, right]),
            (Value::Optional(mut left), right) => {
                let [content, right] = self.unified(left.content, right, span)?;
                left.content = content;
                Ok([Value::Optional(left), right])
            }
            (left, Value::Optional(mut right)) => {
                let [left, content] = self.unified(left, right.content, span)?;
                right.content = content;
                Ok([left, Value::Optional(right)])
            }
            (left, right) => {
                let left = self.scalar(left, span)?;
                let right = self.scalar(right, span)?;
                Ok(self.compared(left, right)?.map(Value::from))
            }
        }
    }

    /// Lowers `right`, which must be compatible with the record, the set or the sequence `left`. Returns both.
    pub(crate) fn compound_sides(&mut self, left: Value, right: &Expression) -> Lowering<[Value; 2]> {
        // The right side decides whether the literals on the left are natural numbers.
        let is_literal = matches!(right.kind, Kind::Record(_) | Kind::Set(_));
        let lowered = if is_literal { self.typed(right, &left.ty())? } else { self.operand(right)? };
        let left = self.adapted_value(left, &lowered.ty());
        let lowered = self.adapted_value(lowered, &left.ty());
        self.joined(&left.ty(), &lowered.ty(), right.span)?;
        Ok([left, lowered])
    }

    /// Returns the condition that two arrays or rows have equal elements.
    fn equal_arrays(&mut self, arrays: [Place; 2], span: Span) -> Lowering<Expr> {
        let (indices, [left, right]) = self.corresponding_elements(arrays)?;
        let are_equal = self.nested(indices.len(), span, |scope| {
            let left = scope.stored(&left)?;
            let right = scope.stored(&right)?;
            let left = scope.adapted_value(left, &right.ty());
            let right = scope.adapted_value(right, &left.ty());
            scope.joined(&left.ty(), &right.ty(), span)?;
            scope.equal(&left, &right, span)
        })?;

        let forall = |body, index| Expr::quantified(Quantifier::Forall, index, body, span);
        Ok(indices.into_iter().rfold(are_equal, forall))
    }

    /// Returns the condition that two compatible values are equal.
    pub(crate) fn equal(&mut self, left: &Value, right: &Value, span: Span) -> Lowering<Expr> {
        Ok(Expr::all(self.equal_parts(left, right, span)?, span))
    }

    /// Returns the conjuncts of [`Scope::equal`].
    fn equal_parts(&mut self, left: &Value, right: &Value, span: Span) -> Lowering<Vec<Expr>> {
        let mut conjuncts = Vec::new();
        match (left, right) {
            (Value::Optional(left), Value::Optional(right)) => {
                conjuncts.push(self.equal_scalars(&left.flag, &right.flag, span)?);
                let contents = self.equal(&left.content, &right.content, span)?;
                conjuncts.push(Expr::any(vec![self.copy(&left.flag, span)?.negated(), contents], span));
            }
            (Value::Optional(optional), other) | (other, Value::Optional(optional)) => {
                conjuncts.extend(self.evaluations(other, span)?);
                let flag = self.copy(&optional.flag, span)?;
                if other.is_none() {
                    conjuncts.push(flag.negated());
                } else {
                    conjuncts.push(flag);
                    conjuncts.extend(self.equal_parts(&optional.content, other, span)?);
                }
            }
            (none, other) | (other, none) if none.is_none() && self.is_never_none(other) => {
                conjuncts.extend(self.evaluations(left, span)?);
                conjuncts.extend(self.evaluations(right, span)?);
                conjuncts.push(build::truth(false));
            }

            (Value::Scalar(left), Value::Scalar(right)) => {
                conjuncts.push(self.equal_scalars(left, right, span)?)
            }
            (Value::Record(left), Value::Record(right)) => {
                for (name, field) in left {
                    conjuncts.extend(self.equal_parts(field, compatible_field(right, name), span)?);
                }
            }
            (Value::Variant(left), Value::Variant(right)) => {
                conjuncts.extend(self.equal_variants(left, right, span)?)
            }
            (Value::Sequence(left), Value::Sequence(right)) => {
                conjuncts.push(self.agree(left, Comparison::Equal, right, span)?)
            }
            (Value::Set(left), Value::Set(right)) => {
                conjuncts.extend(self.inclusion(left, right, span)?);
                conjuncts.extend(self.inclusion(right, left, span)?);
            }
            _ => unreachable!("the types are compatible"),
        }
        Ok(conjuncts)
    }

    /// Whether a value without a flag would need one to be `none`.
    fn is_never_none(&self, value: &Value) -> bool {
        !matches!(value, Value::Scalar(scalar) if self.protocol.has_own_none(&scalar.ty))
    }

    fn equal_scalars(&mut self, left: &Expr, right: &Expr, span: Span) -> Lowering<Expr> {
        let left = self.copy(untested(left), span)?;
        let right = self.copy(untested(right), span)?;
        Ok(Expr::compare(left, Comparison::Equal, right, span))
    }
}
