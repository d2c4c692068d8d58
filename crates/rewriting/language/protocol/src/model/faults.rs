//! The condition that an expression has no fault, as an expression.

#![deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]

use std::slice;

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;

use super::build::{all, any, by_cases, compare, fits, forall, having, integer, truth};
use super::{Domain, Evaluation, Expr, OwnFault, Place, Protocol, Type};

impl Protocol {
    /// Returns the condition that `expression` has no fault. That condition has none itself.
    ///
    /// # Errors
    /// `bounded` rejects a part of the result as too large.
    pub(crate) fn is_defined<E>(
        &self,
        expression: &Expr,
        bounded: &mut impl FnMut(Expr) -> Result<Expr, E>,
    ) -> Result<Expr, E> {
        if !expression.contains(&|part| self.has_own_fault(part)) {
            return Ok(truth(true));
        }

        // No operand that is evaluated has a fault.
        let mut conditions = Vec::new();
        match expression.kind.evaluation() {
            Evaluation::Strict => {
                for operand in expression.operands() {
                    conditions.push(self.is_defined(operand, bounded)?);
                }
            }
            Evaluation::Until(decisive, operands) => {
                let mut later = truth(true);
                for operand in operands.iter().rev() {
                    let stops = having(decisive, operand.clone());
                    let is_defined = self.is_defined(operand, bounded)?;
                    later = bounded(all([is_defined, any([stops, later])]))?;
                }
                conditions.push(later);
            }
            Evaluation::Branch([test, then, otherwise]) => {
                conditions.push(self.is_defined(test, bounded)?);
                conditions.push(by_cases(
                    test,
                    self.is_defined(then, bounded)?,
                    self.is_defined(otherwise, bounded)?,
                ));
            }
            Evaluation::ForEach(name, body) => {
                conditions.push(forall(slice::from_ref(name), self.is_defined(body, bounded)?));
            }
        }

        // Nor has the form itself. This test comes last, because it evaluates the operands.
        match expression.kind.own_fault() {
            OwnFault::Never => {}
            OwnFault::Absent(flag) => conditions.push(flag.clone()),
            OwnFault::Division(divisor) => {
                conditions.push(compare(divisor.clone(), Comparison::Greater, integer(0)))
            }
            OwnFault::Access(place) => conditions.push(self.is_accessible(place)),
        }
        bounded(all(conditions))
    }

    /// Returns the condition that the operands of `place`, which have no fault, are in their types.
    fn is_accessible(&self, place: &Place) -> Expr {
        let variable = &self.variables[place.variable];
        let owner = variable.owner.map(|owner| Type::from(Domain::Component(owner)));
        let types = owner.iter().chain(&variable.indices);
        all(place.operands().zip_eq(types).map(|(operand, ty)| fits(operand, ty)))
    }
}
