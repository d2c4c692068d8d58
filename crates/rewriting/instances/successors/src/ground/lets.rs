//! Grounds a `let`. Its name stands for a copy of the value, or for a definition if that is large and part of a chain.

use itertools::Itertools;
use paramcheck_program::expression::{Definition, Expression, Reference};
use paramcheck_rewriting_protocol::instance::NotBuilt;
use paramcheck_rewriting_protocol::model::{Expr, ExprKind, Local};

use super::terms::{Grounder, Term};

/// The maximum depth of the value of a `let`, in which earlier ones are expanded. It bounds the recursion.
const MAX_DEPTH: usize = 400;

/// The size up to which a value is always copied.
const MAX_COPIED: usize = 64;

/// The size of the text up to which a value is copied if it uses no other `let`.
const MAX_WRITTEN: usize = 200;

impl Grounder<'_> {
    /// Binds `name`, and returns the condition under which its `written` value has a fault.
    pub(super) fn let_statement(&mut self, name: &Local, written: &Expr) -> Result<Expression, NotBuilt> {
        let magnitude = self.magnitude(written);
        let Term { mut value, fault } = self.term(written)?;
        if is_deeper(&value, MAX_DEPTH) {
            return Err(NotBuilt::TooLarge("nested operations in a `let`"));
        }

        // The engines rename the values of a sort, so they have to see each use of one.
        let is_let =
            |part: &Expr| matches!(part.kind, ExprKind::Local(id) if self.magnitudes.contains_key(&id));
        if value.size() > MAX_COPIED
            && (written.contains(&is_let) || written.size() > MAX_WRITTEN)
            && !written.contains(&|part| part.ty.sort().is_some())
            && let Some(bounds) = self.bounds(written, magnitude)
        {
            let reference = if value.is_condition() { Reference::Truth } else { Reference::Defined };
            let name = format!("value_{}", self.definitions.len());
            value = Expression::Atom(reference(self.definitions.push(Definition { name, value, bounds })));
        }

        self.magnitudes.insert(name.id, magnitude);
        self.bind(name.id, value);
        Ok(fault)
    }

    /// Returns the least and the greatest value of an expression with this `magnitude`, unless its type is empty.
    fn bounds(&self, expression: &Expr, magnitude: i64) -> Option<(i64, i64)> {
        match expression.ty.ends() {
            Some([low, high]) => Some((low.max(-magnitude), high.min(magnitude))),
            None => self.instance.values(&expression.ty).minmax().into_option(),
        }
    }
}

fn is_deeper(expression: &Expression, depth: usize) -> bool {
    depth == 0 || expression.operands().iter().any(|operand| is_deeper(operand, depth - 1))
}
