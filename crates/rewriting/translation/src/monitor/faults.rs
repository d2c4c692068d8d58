//! Makes faults explicit: conditions without faults that say whether an expression or a block has one.

#![deny(clippy::wildcard_enum_match_arm, clippy::match_wildcard_for_single_variants)]

use std::slice;

use itertools::Itertools;

use super::precondition::{Binding, Bindings, Rewriter, Rewritten, Time, bounded};
use paramcheck_rewriting_protocol::model::build::{all, any, fits, forall, having, not, truth};
use paramcheck_rewriting_protocol::model::{
    Domain, Evaluation, Expr, ExprKind, OwnFault, Place, Statement, Type,
};

/// Returns the condition that `then` or `otherwise` holds, depending on `test`.
fn by_cases(test: &Expr, then: Expr, otherwise: Expr) -> Expr {
    all([any([not(test.clone()), then]), any([test.clone(), otherwise])])
}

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
    fn is_defined(&self, expression: &Expr) -> Rewritten {
        if !expression.contains(&|part| self.protocol.has_own_fault(part)) {
            return Ok(truth(true));
        }

        // No operand that is evaluated has a fault.
        let mut conditions = Vec::new();
        match expression.kind.evaluation() {
            Evaluation::Strict => {
                for operand in expression.operands() {
                    conditions.push(self.is_defined(operand)?);
                }
            }
            Evaluation::Until(decisive, operands) => {
                let mut later = truth(true);
                for operand in operands.iter().rev() {
                    let stops = having(decisive, operand.clone());
                    later = bounded(all([self.is_defined(operand)?, any([stops, later])]))?;
                }
                conditions.push(later);
            }
            Evaluation::Branch([test, then, otherwise]) => {
                conditions.push(self.is_defined(test)?);
                conditions.push(by_cases(test, self.is_defined(then)?, self.is_defined(otherwise)?));
            }
            Evaluation::ForEach(name, body) => {
                conditions.push(forall(slice::from_ref(name), self.is_defined(body)?));
            }
        }

        // Nor has the form itself. This test comes last, because it evaluates the operands.
        match expression.kind.own_fault() {
            OwnFault::Never => {}
            OwnFault::Access(place) => conditions.push(self.is_accessible(place)),
        }
        bounded(all(conditions))
    }

    /// Returns the condition that the operands of `place`, which have no fault, are in their types.
    fn is_accessible(&self, place: &Place) -> Expr {
        let variable = &self.protocol.variables[place.variable];
        let owner = variable.owner.map(|owner| Type::from(Domain::Component(owner)));
        let types = owner.iter().chain(&variable.indices);
        all(place.operands().zip_eq(types).map(|(operand, ty)| fits(operand, ty)))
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
                Statement::Fail(_) => conditions.push(truth(false)),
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
