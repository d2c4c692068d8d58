//! Decodes the tests of some variables of a type `nat` into comparisons of integers, so that counts can replace them.
//!
//! Lowering encodes a natural number as a reference, and `n + 1` as its successor, which is `none` beyond the bound. Here,
//! that case becomes a comparison with the size of the value sort. So the same steps are cut in every instance.
//!
//! The neighbor of `none` has a fault, which decoding omits. A test reads it only if that `none` is a constant, which
//! encodes the runtime error of a sequence. Such a read is not decoded.

use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::model::build::{all, any, choice, compare, equal, integer, not, truth};
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Domain, Expr, ExprKind, NONE, Place, Protocol, Relation, Type,
};
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::error::structure::Relation as TreeRelation;

use super::substitution::Definitions;

/// A reference to a natural number. It is `none` if the instance lacks its value.
struct Number {
    value: Expr,
    may_be_negative: bool,
    /// The value sort, if the value may exceed its bound.
    may_exceed: Option<TypeId>,
}

impl Number {
    fn within_bound(value: Expr) -> Number {
        Number { value, may_be_negative: false, may_exceed: None }
    }

    fn is_negative(&self) -> Expr {
        if !self.may_be_negative {
            return truth(false);
        }
        compare(self.value.clone(), Comparison::Less, integer(0))
    }

    fn exceeds(&self) -> Expr {
        let Some(numbers) = self.may_exceed else { return truth(false) };
        let size = Expr::new(ExprKind::Size(numbers), Type::NATURAL, self.value.span);
        compare(self.value.clone(), Comparison::AtLeast, size)
    }

    fn is_none(&self) -> Expr {
        any([self.is_negative(), self.exceeds()])
    }
}

/// The decoding of the variables that have `definitions`.
pub(super) struct Decoder<'a> {
    pub(super) protocol: &'a Protocol,
    pub(super) definitions: &'a Definitions,
}

impl Decoder<'_> {
    /// Decodes a comparison of numbers, or the conversion of one to an integer. The result reads the defined variables
    /// as integers. Returns `None` for any other form, or if a number is that of another variable.
    pub(super) fn decoded(&self, expression: &Expr) -> Option<Expr> {
        let decoded = match &expression.kind {
            ExprKind::Value(number) => self.number(number)?.value,

            // A number is the count of those below it.
            ExprKind::Sum(name, body) => {
                let [lower, number] = ordered_pair(body)?;
                if !lower.is_local(name.id) || number.ty != name.ty || number.uses(&[name.id]) {
                    return None;
                }
                self.number(number)?.value
            }

            // The values come first in these conjunctions and disjunctions, so that their faults are kept.
            ExprKind::Related(..) => {
                let [low, high] = ordered_pair(expression)?;
                let [low, high] = [self.number(low)?, self.number(high)?];
                let is_less = compare(high.value.clone(), Comparison::Greater, low.value.clone());
                all([is_less, not(low.is_negative()), not(high.exceeds())])
            }
            ExprKind::Compare(comparison @ (Comparison::Equal | Comparison::NotEqual), sides) => {
                let [left, right] = [self.number(&sides[0])?, self.number(&sides[1])?];
                let are_none = all([left.is_none(), right.is_none()]);
                let is_equal = any([equal(left.value, right.value), are_none]);
                if *comparison == Comparison::Equal { is_equal } else { not(is_equal) }
            }
            _ => return None,
        };
        Some(Expr { span: expression.span, ..decoded })
    }

    fn number(&self, number: &Expr) -> Option<Number> {
        if number.ty.domain != Domain::Empty && self.protocol.natural(&number.ty).is_none() {
            return None;
        }

        match &number.kind {
            ExprKind::Constant(NONE) => {
                Some(Number { value: integer(-1), may_be_negative: true, may_exceed: None })
            }
            ExprKind::Numbered(value) => Some(Number::within_bound(Expr::clone(value))),
            ExprKind::Read(place) => self.read(place),
            ExprKind::If(parts) => {
                let [then, otherwise] = [self.number(&parts[1])?, self.number(&parts[2])?];
                let ty = then.value.ty.join(&otherwise.value.ty)?;
                Some(Number {
                    value: choice(parts[0].clone(), then.value, otherwise.value, &ty),
                    may_be_negative: then.may_be_negative || otherwise.may_be_negative,
                    may_exceed: then.may_exceed.or(otherwise.may_exceed),
                })
            }
            _ => None,
        }
    }

    fn read(&self, place: &Place) -> Option<Number> {
        let variable = place.variable;
        if self.definitions.0.contains_key(&variable) {
            return Some(Number::within_bound(Expr::read(place.clone(), Type::NATURAL)));
        }

        let ty = &self.protocol.variables[variable].ty;
        let natural = self.protocol.natural(ty)?;
        if variable == natural.zero {
            return Some(Number::within_bound(integer(0)));
        } else if let Some(value) = self.protocol.numeral_value(variable) {
            return Some(Number {
                value: integer(value),
                may_be_negative: false,
                may_exceed: ty.component(),
            });
        }

        let owner = place.owner.as_ref().filter(|owner| !matches!(owner.kind, ExprKind::Constant(NONE)))?;
        let mut number = self.number(owner)?;
        let operator = if variable == natural.up {
            number.may_exceed = ty.component();
            Arithmetic::Add
        } else {
            assert_eq!(variable, natural.down, "a number owns only its neighbors");
            number.may_be_negative = true;
            Arithmetic::Subtract
        };
        number.value = Expr::arithmetic(number.value, operator, integer(1), place.span);
        Some(number)
    }
}

/// Returns the operands of `left of`.
pub(super) fn ordered_pair(condition: &Expr) -> Option<&[Expr; 2]> {
    let ExprKind::Related(Relation::Tree(TreeRelation::Left), operands) = &condition.kind else {
        return None;
    };
    operands[..].try_into().ok()
}
