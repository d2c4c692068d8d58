//! Makes faults explicit: conditions without faults that say whether an expression or a block has one.

use std::slice;

use itertools::Itertools;

use super::build::{all, any, fits, forall, having, not, place, truth};
use super::precondition::{Binding, Bindings, Rewriter, Rewritten, Time, bounded};
use crate::model::{Domain, Expr, ExprKind, Place, Statement, Type};

/// Returns the condition that `then` or `otherwise` holds, depending on `test`.
fn by_cases(test: &Expr, then: Expr, otherwise: Expr) -> Expr {
    all([any([not(test.clone()), then]), any([test.clone(), otherwise])])
}

impl Rewriter<'_> {
    /// Returns the condition that `condition` is true and has no fault.
    pub(super) fn holds(&self, condition: &Expr) -> Rewritten {
        let conjuncts = match &condition.kind {
            ExprKind::And(operands) => operands.iter().map(|operand| self.holds(operand)).try_collect()?,
            _ => vec![self.is_defined(condition)?, condition.clone()],
        };
        bounded(all(conjuncts))
    }

    /// Returns the condition that `expression` has no fault.
    fn is_defined(&self, expression: &Expr) -> Rewritten {
        bounded(match &expression.kind {
            _ if !expression.contains(&|part| self.protocol.is_unsafe_read(part)) => truth(true),
            ExprKind::Read(place) => self.exists(place)?,
            ExprKind::And(operands) | ExprKind::Or(operands) => {
                let decisive = matches!(expression.kind, ExprKind::Or(_));
                operands.iter().try_rfold(truth(true), |later, operand| {
                    bounded(all([self.is_defined(operand)?, any([having(decisive, operand.clone()), later])]))
                })?
            }
            ExprKind::If(parts) => {
                let [test, then, otherwise] = &**parts;
                all([
                    self.is_defined(test)?,
                    by_cases(test, self.is_defined(then)?, self.is_defined(otherwise)?),
                ])
            }
            ExprKind::Quantified(_, name, body) | ExprKind::Sum(name, body) => {
                forall(slice::from_ref(name), self.is_defined(body)?)
            }
            // The other forms evaluate all their operands.
            _ => expression
                .operands()
                .into_iter()
                .map(|operand| self.is_defined(operand))
                .process_results(|each| all(each))?,
        })
    }

    /// Returns the condition that the operands of `place` have no fault, and are in their types.
    fn exists(&self, place: &Place) -> Rewritten {
        let variable = &self.protocol.variables[place.variable];
        let owner = variable.owner.map(|owner| Type::from(Domain::Component(owner)));
        let mut conditions = Vec::new();
        for (operand, ty) in place.operands().zip_eq(owner.iter().chain(&variable.indices)) {
            conditions.extend([self.is_defined(operand)?, fits(operand, ty)]);
        }
        Ok(all(conditions))
    }

    /// Returns the condition that `block` has no fault.
    pub(super) fn completes(&mut self, block: &[Statement], bindings: &mut Bindings) -> Rewritten {
        let mut conditions = Vec::new();
        for statement in block {
            match statement {
                Statement::Fail(_) => conditions.push(truth(false)),
                Statement::Assign { place: target, value } => {
                    let operands = target
                        .operands()
                        .map(|operand| self.copy(operand, bindings, Time::Now))
                        .try_collect()?;
                    conditions.push(self.exists(&place(self.protocol, target.variable, operands))?);
                    if let Some(value) = value {
                        let value = self.copy(value, bindings, Time::Now)?;
                        conditions.push(self.is_defined(&value)?);
                        conditions.push(fits(&value, &self.protocol.variables[target.variable].ty));
                    }
                }
                Statement::Let(name, value) => {
                    let value = self.copy(value, bindings, Time::Now)?;
                    conditions.push(self.is_defined(&value)?);
                    bindings.insert(name.id, Binding::Value(value));
                }
                Statement::If(test, then, otherwise) => {
                    let test = self.copy(test, bindings, Time::Now)?;
                    conditions.push(self.is_defined(&test)?);
                    conditions.push(by_cases(
                        &test,
                        self.completes(then, bindings)?,
                        self.completes(otherwise, bindings)?,
                    ));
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
