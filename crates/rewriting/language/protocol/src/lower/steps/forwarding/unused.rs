//! Removes unused `let` statements, which would otherwise reject a block if they read what `any` has chosen.

use rustc_hash::FxHashSet;

use crate::lower::encoding::beyond::may_fault;
use crate::lower::values::expression::Scope;
use crate::model::{ExprKind, LocalId, Statement};

/// Removes each `let` that has no fault and whose name is unused. `used` has the names that occur after the block, and
/// gets those in it.
pub(super) fn discard(scope: &Scope<'_>, block: &mut Vec<Statement>, used: &mut FxHashSet<LocalId>) {
    for position in (0..block.len()).rev() {
        match &mut block[position] {
            Statement::Let(name, value) if !used.contains(&name.id) => {
                if !may_fault(scope.protocol, value, &scope.signed) {
                    block.remove(position);
                    continue;
                }

                // The fault of a read depends only on its operands.
                if let ExprKind::Read(place) = &mut value.kind {
                    place.time = 0;
                }
            }
            Statement::If(_, then, otherwise) => {
                discard(scope, then, used);
                discard(scope, otherwise, used);
            }
            Statement::For(_, body) => discard(scope, body, used),
            Statement::Let(..) | Statement::Assign { .. } | Statement::Fail(..) => {}
        }

        for expression in block[position].expressions() {
            used.extend(expression.free_names().into_keys());
        }
    }
}
