//! Replaces the names that `let` binds in an ideal block by their values, which need not fit the instance.
//!
//! The statements remain for their faults. A very large value that fits every instance keeps its name, since a chain of
//! such values would grow exponentially. An analysis of ideal blocks therefore has to expect a `let` whose name is used.

use paramcheck_rewriting_rules::codes::errors;
use paramcheck_text::diagnostic::Diagnostic;
use rustc_hash::FxHashMap;

use super::Encoder;
use crate::lower::values::expression::Lowering;
use crate::model::{Expr, ExprKind, LocalId, Statement};

/// The size up to which every value is expanded.
const MAX_SMALL: usize = 200;

/// The names to expand.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Expansion {
    All,
    /// All but those of very large values that fit every instance.
    Small,
}

/// Explains an error about the size of a block in which all names have been expanded.
pub(super) fn too_long(error: Diagnostic) -> Diagnostic {
    if error.code != &errors::TOO_LARGE {
        return error;
    }
    let message =
        "this value depends on too many earlier statements, for a step that also changes an unbounded value";
    let help = "such a step repeats each earlier update where it is used; move the change of the `nat`, `int` or sequence to \
        a step of its own, or combine the updates, as in `n += count(…);`";
    Diagnostic::new(error.code, message, error.span(), "").help(help)
}

impl Encoder<'_> {
    /// Expands the names of a block, and records the others as kept. Also reserves all names that it binds.
    pub(super) fn expand_lets(&mut self, block: &mut [Statement], expansion: Expansion) -> Lowering<()> {
        self.kept.clear();
        self.expand_in(block, expansion, &mut FxHashMap::default())
    }

    fn expand_in(
        &mut self,
        block: &mut [Statement],
        expansion: Expansion,
        values: &mut FxHashMap<LocalId, Expr>,
    ) -> Lowering<()> {
        let protocol = self.protocol;
        for statement in block {
            statement.expressions().into_iter().for_each(|expression| self.reserve_names(expression));

            match statement {
                Statement::Assign { place, value } => {
                    for operand in place.operands_mut().chain(value) {
                        self.substitute(operand, values)?;
                    }
                }
                Statement::Let(local, value) => {
                    self.reserve(local);
                    self.substitute(value, values)?;

                    let fits = !protocol.is_value_sort(&value.ty) && !value.ty.is_unbounded_range();
                    let is_kept =
                        |part: &Expr| matches!(part.kind, ExprKind::Local(id) if self.kept.contains(&id));
                    let is_very_large = value.size() > MAX_SMALL || value.contains(&is_kept);
                    if expansion == Expansion::Small && fits && is_very_large {
                        self.kept.insert(local.id);
                    } else {
                        values.insert(local.id, value.clone());
                    }
                }
                Statement::If(test, then, otherwise) => {
                    self.substitute(test, values)?;
                    self.expand_in(then, expansion, values)?;
                    self.expand_in(otherwise, expansion, values)?;
                }
                Statement::For(local, body) => {
                    // The analysis of the iterations beyond the bound has to see each use of the name of the loop.
                    let expansion =
                        if protocol.is_value_sort(&local.ty) { Expansion::All } else { expansion };
                    self.reserve(local);
                    self.expand_in(body, expansion, values)?;
                }
                Statement::Fail(..) => {}
            }
        }
        Ok(())
    }

    fn substitute(&mut self, expression: &mut Expr, values: &FxHashMap<LocalId, Expr>) -> Lowering<()> {
        if let ExprKind::Local(id) = expression.kind
            && let Some(value) = values.get(&id)
        {
            self.charge(value)?;
            expression.kind = value.kind.clone();
            return Ok(());
        }
        expression.operands_mut().into_iter().try_for_each(|operand| self.substitute(operand, values))
    }
}
