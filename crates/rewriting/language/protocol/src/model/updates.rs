//! Recognizes increments and decrements, by which the provers choose their candidates. No proof relies on this.

use super::{Arithmetic, Body, Expr, ExprKind, Statement, VariableId};

impl Body {
    /// Whether the block assigns to `variable` a value in which it is an operand of `operator`.
    pub fn updates(&self, variable: VariableId, operator: Arithmetic) -> bool {
        let is_update = |part: &Expr| {
            let ExprKind::Arithmetic(used, both) = &part.kind else { return false };
            *used == operator && both.iter().any(|operand| operand.kind.variable() == Some(variable))
        };

        let mut is_found = false;
        Statement::visit(&self.block, &mut |statement| {
            if let Statement::Assign { place, value: Some(value) } = statement {
                is_found |= place.variable == variable && value.contains(&is_update);
            }
        });
        is_found
    }
}
