//! Chooses the definitions that a Promela program keeps in variables.
//!
//! A definition is usually a macro. If each of a chain of them uses the previous one twice, the preprocessor's output grows
//! exponentially. Some of them are then computed once, in the phase after each step.

use paramcheck_base::index::IndexVec;
use paramcheck_program::expression::{DefinitionId, Expression, Operator, Reference};

use crate::writers::plan::Plan;

/// The number of subexpressions in the expansion of one macro from which a program has stored definitions.
const MAX_EXPANSION: usize = 100_000;

/// In such a program, the number from which a definition is stored.
const MAX_MACRO: usize = 500;

/// The use of a definition, once all macros are expanded.
#[derive(Clone, Copy)]
struct Expansion {
    size: usize,
    /// Whether it has a value in every state, so that it can be computed even where no guard asks for it.
    is_total: bool,
}

/// Returns the definitions to store, in ascending order.
pub(super) fn stored_definitions(plan: &Plan<'_>) -> Vec<DefinitionId> {
    // Joins and turns would read the definitions within the phase that computes them.
    if !plan.silent.is_empty() || plan.takes_turns || larger_than(plan, MAX_EXPANSION).is_empty() {
        return Vec::new();
    }
    larger_than(plan, MAX_MACRO)
}

/// Returns the total definitions whose expansions exceed `limit`, given that the earlier ones among them are stored.
fn larger_than(plan: &Plan<'_>, limit: usize) -> Vec<DefinitionId> {
    let mut expansions = IndexVec::new();
    let mut stored = Vec::new();
    for (id, definition) in plan.structure.definitions.enumerate() {
        let mut expansion = expand(&definition.value, &expansions);
        if expansion.is_total && expansion.size > limit {
            stored.push(id);
            expansion.size = 1;
        }
        expansions.push(expansion);
    }
    stored
}

fn expand(expression: &Expression, earlier: &IndexVec<DefinitionId, Expansion>) -> Expansion {
    let is_total = match expression {
        Expression::Atom(Reference::Defined(id) | Reference::Truth(id)) => return earlier[*id],
        Expression::Atom(Reference::Element(..)) => false,
        Expression::Binary(Operator::Divide | Operator::Remainder, both) => {
            matches!(both[1], Expression::Constant(1..))
        }
        _ => true,
    };

    let mut whole = Expansion { size: 1, is_total };
    for operand in expression.operands() {
        let part = expand(operand, earlier);
        whole.size = whole.size.saturating_add(part.size);
        whole.is_total &= part.is_total;
    }
    whole
}
