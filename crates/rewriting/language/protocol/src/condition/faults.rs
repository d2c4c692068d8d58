//! Makes faults explicit: conditions without faults that say whether an expression or a block has one.

#![deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]

use itertools::Itertools;

use super::precondition::{Binding, Bindings, Rewriter, Rewritten, Time, bounded};
use crate::model::build::{all, by_cases, fits, forall, truth};
use crate::model::{Expr, ExprKind, Place, Statement};

impl Rewriter<'_> {
    /// Returns the condition that `condition` is true and has no fault.
    pub(super) fn holds(&self, condition: &Expr) -> Rewritten {
        let conjuncts = if let ExprKind::And(operands) = &condition.kind {
            operands.iter().map(|operand| self.holds(operand)).try_collect()?
        } else {
            vec![self.is_defined(condition)?, condition.clone()]
        };
        bounded(all(conjuncts))
    }

    /// Returns the condition that `expression` has no fault.
    ///
    /// # Errors
    /// The result is too large.
    pub fn is_defined(&self, expression: &Expr) -> Rewritten {
        self.protocol.is_defined(expression, &mut bounded)
    }

    /// Returns the condition that an assignment has no fault.
    fn can_assign(&mut self, target: &Place, value: Option<&Expr>, bindings: &mut Bindings) -> Rewritten {
        // The target has the faults that a read of it would have.
        let ty = &self.protocol.variables[target.variable].ty;
        let current = self.copy(&Expr::read(target.clone(), ty.clone()), bindings, Time::Now)?;
        let has_target = self.is_defined(&current)?;

        // `any` chooses only values of the type.
        let Some(value) = value else { return Ok(has_target) };
        let value = self.copy(value, bindings, Time::Now)?;
        Ok(all([has_target, self.is_defined(&value)?, fits(&value, ty)]))
    }

    /// Returns the condition that `block` has no fault.
    pub(super) fn completes(&mut self, block: &[Statement], bindings: &mut Bindings) -> Rewritten {
        let mut conditions = Vec::new();
        for statement in block {
            match statement {
                Statement::Fail(..) => conditions.push(truth(false)),
                Statement::Assign { place, value } => {
                    conditions.push(self.can_assign(place, value.as_ref(), bindings)?);
                }
                Statement::Let(name, value) => {
                    let value = self.copy(value, bindings, Time::Now)?;
                    conditions.push(self.is_defined(&value)?);
                    bindings.insert(name.id, Binding::Value(value));
                }
                Statement::If(test, then, otherwise) => {
                    let test = self.copy(test, bindings, Time::Now)?;
                    conditions.push(self.is_defined(&test)?);
                    let then = self.completes(then, bindings)?;
                    let otherwise = self.completes(otherwise, bindings)?;
                    conditions.push(by_cases(&test, then, otherwise));
                }
                Statement::For(binder, body) => {
                    let name = self.rename(binder, bindings);
                    conditions.push(forall(&[name], self.completes(body, bindings)?));
                }
            }
        }
        bounded(all(conditions))
    }
}
