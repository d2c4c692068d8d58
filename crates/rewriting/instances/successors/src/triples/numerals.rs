//! Rewrites triples for export, so that their variables hold unbounded numbers as themselves.
//!
//! In an instance, a number is a reference. The numbers of one type are consecutive components, so it suffices to
//! subtract the reference of 0.

use paramcheck_base::index::IndexVec;
use paramcheck_program::Structure;
use paramcheck_program::expression::Intervals;
use paramcheck_program::expression::logic::{all, any, not};
use paramcheck_program::expression::terms::{choose, minus, number, plus, variable};
use paramcheck_program::expression::{Expression, Operator, Reference, VariableId};
use paramcheck_rewriting_protocol::instance::Instance;

/// For each slot, its value minus that of the variable that replaces it.
pub(super) struct Numerals(IndexVec<VariableId, i64>);

impl Numerals {
    /// Rewrites `structure`, whose variables are the slots of `instance`.
    pub(super) fn apply(instance: &Instance<'_>, structure: &mut Structure) -> Numerals {
        let protocol = instance.protocol;
        let mut numerals = Numerals(IndexVec::new());
        for (slot, variable) in instance.slots.iter().zip(structure.variables.iter_mut()) {
            let ty = &protocol.variables[slot.variable].ty;
            let offset = if protocol.is_unbounded_number(ty) { instance.zero(ty) } else { 0 };
            let shifted =
                variable.initial.intervals().iter().map(|(low, high)| (low - offset, high - offset));
            variable.initial = Intervals::new(shifted);
            variable.least -= offset;
            variable.greatest -= offset;
            if protocol.cells(slot.variable).is_some() {
                variable.name += ".length";
            }
            numerals.0.push(offset);
        }

        for condition in
            structure.invariants.iter_mut().chain(&mut structure.assumption).chain(&mut structure.termination)
        {
            *condition = numerals.rewritten(condition);
        }

        for definition in structure.definitions.iter_mut() {
            definition.value = numerals.rewritten(&definition.value);
        }

        for triple in structure.triples.iter_mut() {
            triple.guard = numerals.rewritten(&triple.guard);
            for assignment in &mut triple.assignments {
                let offset = numerals.0[assignment.variable];
                assignment.value = numerals.reduced(&assignment.value, offset);
            }
        }
        numerals
    }

    /// Returns an expression over the new variables that has the same value.
    pub(super) fn rewritten(&self, old: &Expression) -> Expression {
        self.reduced(old, 0)
    }

    /// Returns an expression over the new variables for `old - amount`.
    fn reduced(&self, old: &Expression, amount: i64) -> Expression {
        let operands = old.operands().iter().map(|operand| self.rewritten(operand));
        let value = match old {
            Expression::Constant(value) => return number(value - amount),
            Expression::Atom(Reference::Variable(slot)) => {
                return plus(variable(*slot), number(self.0[*slot] - amount));
            }
            Expression::If(parts) => {
                let [test, then, otherwise] = &**parts;
                return choose(
                    self.rewritten(test),
                    self.reduced(then, amount),
                    self.reduced(otherwise, amount),
                );
            }
            // This cancels the conversions between references and integers.
            Expression::Binary(operator @ (Operator::Add | Operator::Subtract), both)
                if let Expression::Constant(step) = both[1]
                    && (amount != 0 || self.offset(&both[0]) != 0) =>
            {
                return self.reduced(
                    &both[0],
                    if *operator == Operator::Add { amount - step } else { amount + step },
                );
            }
            Expression::Binary(operator @ (Operator::Add | Operator::Subtract), both) => {
                return Expression::binary(
                    *operator,
                    self.reduced(&both[0], amount),
                    self.rewritten(&both[1]),
                );
            }
            Expression::Binary(operator, both) if operator.is_condition() => {
                self.comparison(*operator, &both[0], &both[1])
            }
            Expression::Binary(operator, both) => {
                Expression::binary(*operator, self.rewritten(&both[0]), self.rewritten(&both[1]))
            }
            Expression::Atom(Reference::Defined(_) | Reference::Truth(_)) => old.clone(),
            Expression::Not(inner) => not(self.rewritten(inner)),
            Expression::All(_) => all(operands),
            Expression::Any(_) => any(operands),
            _ => unreachable!("grounding builds no other expressions"),
        };
        minus(value, number(amount))
    }

    /// Rewrites a comparison. It may reduce both sides by any amount, so it picks one that cancels an offset.
    fn comparison(&self, operator: Operator, left: &Expression, right: &Expression) -> Expression {
        if let (Expression::If(parts), Expression::Constant(_)) = (left, right) {
            let [then, otherwise] =
                [&parts[1], &parts[2]].map(|branch| self.comparison(operator, branch, right));
            return choose(self.rewritten(&parts[0]), then, otherwise);
        }
        let amount = self.offset(left).max(self.offset(right));
        Expression::binary(operator, self.reduced(left, amount), self.reduced(right, amount))
    }

    /// Returns the offset of the variables from which a number gets its value.
    fn offset(&self, old: &Expression) -> i64 {
        match old {
            Expression::Atom(Reference::Variable(slot)) => self.0[*slot],
            Expression::If(parts) => self.offset(&parts[1]).max(self.offset(&parts[2])),
            Expression::Binary(Operator::Add | Operator::Subtract, both) => self.offset(&both[0]),
            _ => 0,
        }
    }
}
