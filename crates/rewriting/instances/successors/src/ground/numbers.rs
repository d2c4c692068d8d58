//! Grounds the encoding of natural numbers as arithmetic on their references, which are consecutive.
//!
//! The general rules would give a decision tree for each successor and a sum for each count, so the cost of a step would
//! grow with the bound.

use paramcheck_base::comparison::Comparison;
use paramcheck_program::expression::logic::{all, any, branch, not};
use paramcheck_program::expression::terms::{TRUE, at_most, less, minus, number, plus};
use paramcheck_program::expression::{Expression, Operator};
use paramcheck_rewriting_protocol::instance::NotBuilt;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Initial, Local, NONE};

use super::compares_numbers;
use super::terms::{Grounder, Term};

/// A ground number that may be `none`.
struct Number {
    /// The condition that it is not `none`.
    exists: Expression,
    /// Its reference, if it exists.
    reference: Expression,
    fault: Expression,
}

impl Grounder<'_> {
    /// Grounds `expression` if it is one of the forms that encode natural numbers.
    pub(super) fn on_numbers(&mut self, expression: &Expr) -> Result<Option<Term>, NotBuilt> {
        let protocol = self.instance.protocol;
        Ok(match &expression.kind {
            ExprKind::Read(_) if self.neighbor(expression).is_some() => {
                let Number { exists, reference, fault } = self.number(expression)?;
                Some(Term { value: branch(exists, reference, number(NONE)), fault })
            }
            ExprKind::Read(place) => {
                self.instance.fixed_number(place.variable, None).map(number).map(Term::total)
            }

            ExprKind::Compare(comparison @ (Comparison::Equal | Comparison::NotEqual), both)
                if self.neighbor(&both[0]).is_some() && matches!(both[1].kind, ExprKind::Constant(NONE)) =>
            {
                let Number { exists, fault, .. } = self.number(&both[0])?;
                Some(Term {
                    value: if *comparison == Comparison::Equal { not(exists) } else { exists },
                    fault,
                })
            }
            ExprKind::Related(_, both) if compares_numbers(protocol, expression) => {
                let low = self.number(&both[0])?;
                let high = self.number(&both[1])?;
                let value = all([low.exists, high.exists, less(low.reference, high.reference)]);
                Some(Term { value, fault: any([low.fault, high.fault]) })
            }

            ExprKind::Sum(local, body) if compares_numbers(protocol, body) => {
                self.distance_to_end(local, body)?
            }
            _ => None,
        })
    }

    /// Grounds a number for which `none` is a fault.
    pub(super) fn existing(&mut self, expression: &Expr) -> Result<Term, NotBuilt> {
        let Number { exists, reference, fault } = self.number(expression)?;
        let fault = any([fault, not(self.copy(&exists)?)]);
        Ok(Term { value: branch(exists, reference, number(NONE)), fault })
    }

    /// Returns the number whose successor or predecessor `expression` reads, and the direction.
    pub(super) fn neighbor<'e>(&self, expression: &'e Expr) -> Option<(&'e Expr, i64)> {
        let ExprKind::Read(place) = &expression.kind else { return None };
        let Initial::Neighbor(direction) = self.instance.protocol.variables[place.variable].initial else {
            return None;
        };
        Some((place.owner.as_deref()?, direction as i64))
    }

    fn number(&mut self, expression: &Expr) -> Result<Number, NotBuilt> {
        let Some((mut base, direction)) = self.neighbor(expression) else {
            let Term { value, fault } = self.term(expression)?;
            let mut exists = TRUE;
            if expression.ty.is_optional {
                exists = not(Expression::same(self.copy(&value)?, number(NONE)));
            }
            return Ok(Number { exists, reference: value, fault });
        };

        let mut distance = 1;
        while let Some((inner, _)) = self.neighbor(base).filter(|(_, inner)| *inner == direction) {
            base = inner;
            distance += 1;
        }
        let base = self.number(base)?;
        self.charge(2 * (base.exists.size() + base.reference.size()))?;

        // The first step past an end gives `none`, and the second a fault.
        let numbers = self.instance.numbers(&expression.ty);
        let has_room = |steps: i64| {
            let room = match direction {
                _ if steps == 0 => TRUE,
                1 => at_most(base.reference.clone(), number(numbers.end() - steps)),
                _ => at_most(number(numbers.start() + steps), base.reference.clone()),
            };
            all([base.exists.clone(), room])
        };
        let exists = has_room(distance);
        let fault = any([base.fault, not(has_room(distance - 1))]);

        let shift = if direction == 1 { plus } else { minus };
        Ok(Number { exists, reference: shift(base.reference, number(distance)), fault })
    }

    /// Grounds the count of the values of `local` that satisfy `order`, if these are all below or all above some number.
    fn distance_to_end(&mut self, local: &Local, order: &Expr) -> Result<Option<Term>, NotBuilt> {
        let sides = order.operands();
        let Some(position) = sides.iter().position(|side| side.is_local(local.id)) else { return Ok(None) };
        let limit = sides[1 - position];
        if limit.contains(&|part| part.is_local(local.id)) {
            return Ok(None);
        }

        let (first, last) = self.instance.numbers(&local.ty).into_inner();
        let Number { exists, reference, fault } = self.number(limit)?;
        let count =
            if position == 0 { minus(reference, number(first)) } else { minus(number(last), reference) };
        Ok(Some(Term { value: branch(exists, count, number(0)), fault }))
    }
}

/// Whether `fault` is the lack of room for a neighbor, and one of the `earlier` operands of a junction has tested that room.
pub(super) fn is_ruled_out(fault: &Expression, earlier: &[Expression], is_disjunction: bool) -> bool {
    let Expression::Not(room) = fault else { return false };
    if !matches!(**room, Expression::Binary(Operator::LessOrEqual, _)) {
        return false;
    }

    earlier.iter().any(|operand| match operand {
        _ if is_disjunction => operand == fault,
        Expression::All(conjuncts) => conjuncts.contains(room),
        _ => operand == &**room,
    })
}
