//! The properties that are true only because a quantifier ranges over a type without agents.

use paramcheck_interface::Vacuity;
use paramcheck_temporal::formula::Atom;

use crate::syntax::ast::Operator;
use crate::syntax::model::{Expr, Modality, Property, System, Within};

/// Returns the reason why a proof of `property` would be vacuous, if there is one.
pub(super) fn of(system: &System, property: &Property) -> Option<Box<Vacuity>> {
    if system.kinds.iter().all(|kind| !kind.agents.is_empty()) {
        return None;
    }

    let value = |condition| constant_value(system, condition);
    let is_vacuous = match &property.modality {
        Modality::Ltl(temporal) => {
            let conditions: Vec<_> = temporal.atoms().map(|(condition, _)| value(condition)).collect();
            temporal.formula.constant_value(&|atom: &Atom| conditions[atom.0 as usize]) == Some(true)
        }
        Modality::Scope { opens, .. } if value(opens) == Some(false) => true,
        Modality::Scope { within: Within::Precedes(_), .. } => value(&property.formula) == Some(false),
        _ => value(&property.formula) == Some(true),
    };
    is_vacuous
        .then(|| Vacuity::new("it quantifies over a type that has no agents", "spawn an agent of that type"))
}

/// Returns the value that a condition has in every state, if that follows from its quantifiers over empty types.
fn constant_value(system: &System, condition: &Expr) -> Option<bool> {
    match condition {
        Expr::Quantified { is_universal, kind, .. } if system.kinds[*kind].agents.is_empty() => {
            Some(*is_universal)
        }
        Expr::Quantified { body, .. } => constant_value(system, body),
        Expr::Not(inner) => constant_value(system, inner).map(|value| !value),
        Expr::Binary(operator @ (Operator::And | Operator::Or), operands) => {
            let decisive = Some(*operator == Operator::Or);
            let [left, right] = operands.each_ref().map(|operand| constant_value(system, operand));
            if left == decisive || right == decisive { decisive } else { left.and(right) }
        }
        _ => None,
    }
}
