//! Rewrites triples for export, so that their variables hold natural numbers as themselves.
//!
//! In an instance, a number is a reference. The numbers of one type are consecutive components, so it suffices to
//! subtract the reference of 0. The slots for 0 and for the neighbors of numbers are dropped, since nothing reads them.

use paramcheck_base::index::IndexVec;
use paramcheck_program::Structure;
use paramcheck_program::expression::Intervals;
use paramcheck_program::expression::logic::{all, any, not};
use paramcheck_program::expression::terms::{choose, minus, number, plus, variable};
use paramcheck_program::expression::{Expression, Operator, Reference, VariableId};
use paramcheck_rewriting_protocol::instance::Instance;

/// The variable that replaces a slot.
#[derive(Clone, Copy)]
struct Image {
    id: VariableId,
    /// The value of the slot minus that of the variable.
    offset: i64,
}

/// The image of each slot that is kept.
pub(super) struct Numerals(IndexVec<VariableId, Option<Image>>);

impl Numerals {
    /// Rewrites `structure`, whose variables are the slots of `instance`.
    pub(super) fn apply(instance: &Instance<'_>, structure: &mut Structure) -> Numerals {
        let protocol = instance.protocol;
        let mut numerals = Numerals(IndexVec::new());
        let old = std::mem::take(&mut structure.variables);
        for (slot, mut variable) in instance.slots.iter().zip(old.iter().cloned()) {
            if protocol.is_arithmetic(slot.variable) {
                numerals.0.push(None);
                continue;
            }

            let offset =
                protocol.natural(&protocol.variables[slot.variable].ty).map_or(0, |_| variable.least);
            let shifted =
                variable.initial.intervals().iter().map(|(low, high)| (low - offset, high - offset));
            variable.initial = Intervals::new(shifted);
            variable.least -= offset;
            variable.greatest -= offset;
            if protocol.cells(slot.variable).is_some() {
                variable.name += ".length";
            }
            numerals.0.push(Some(Image { id: structure.variables.push(variable), offset }));
        }

        // Each invariant is about one slot.
        structure.invariants.retain(|invariant| {
            let mut is_kept = true;
            invariant.atoms(&mut |atom| {
                is_kept &= matches!(atom, Reference::Variable(id) if numerals.0[*id].is_some())
            });
            is_kept
        });
        for condition in
            structure.invariants.iter_mut().chain(&mut structure.assumption).chain(&mut structure.termination)
        {
            *condition = numerals.rewritten(condition);
        }

        for triple in structure.triples.iter_mut() {
            triple.guard = numerals.rewritten(&triple.guard);
            for assignment in &mut triple.assignments {
                let Image { id, offset } = numerals.image(assignment.variable);
                assignment.variable = id;
                assignment.value = numerals.reduced(&assignment.value, offset);
            }
        }
        numerals
    }

    fn image(&self, slot: VariableId) -> Image {
        self.0[slot].unwrap_or_else(|| unreachable!("grounding has replaced the constant slots"))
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
                let Image { id, offset } = self.image(*slot);
                return plus(variable(id), number(offset - amount));
            }
            Expression::If(parts) => {
                let [test, then, otherwise] = &**parts;
                return choose(
                    self.rewritten(test),
                    self.reduced(then, amount),
                    self.reduced(otherwise, amount),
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
            Expression::Atom(Reference::Variable(slot)) => self.image(*slot).offset,
            Expression::If(parts) => self.offset(&parts[1]).max(self.offset(&parts[2])),
            Expression::Binary(Operator::Add | Operator::Subtract, both) => self.offset(&both[0]),
            _ => 0,
        }
    }
}
