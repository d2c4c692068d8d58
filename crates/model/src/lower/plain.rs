//! Reduces invariants, definitions and constants to plain error conditions, in models without variables.
//!
//! Such a model stays a [`System`](crate::system::System), so all engines apply to it. A model that cannot be
//! reduced is a *protocol*, and is lowered by the crate `protocol`.

use super::constants::Constants;
use crate::syntax::ast::data::{Arithmetic, Behavior, Expression, Kind, Operator, Safety, SafetyKind};
use crate::syntax::ast::{
    Comparison, ComponentItem, Count, CountTerm, ErrorDefinition, ErrorExpression, Item, Model,
};

/// The maximum size of a count with constant factors, or of a formula with `<=>`, after expansion.
const MAX_REPEATED: usize = 1_000;

/// Whether `model` has variables, guards or actions, or a condition that only a protocol can have.
pub fn is_protocol(model: &Model, constants: &Constants) -> bool {
    model.items.iter().any(|item| match item {
        Item::Type(_) | Item::Variables(_) | Item::Action(_) | Item::Initial(_) => true,
        Item::Component(component) => component.items.iter().any(|item| match item {
            ComponentItem::Variables(_) => true,
            ComponentItem::Transition(transition) => transition.behavior != Behavior::default(),
            ComponentItem::Guard(guard) => guard.condition.is_some(),
            ComponentItem::States(_) | ComponentItem::Init(_) | ComponentItem::Final(_) => false,
        }),
        Item::Rule(rule) => {
            rule.bodies.iter().flat_map(|body| &body.atoms).any(|atom| !atom.values.is_empty())
        }
        Item::Shape(shape) => shape.parts.iter().any(|part| !part.values.is_empty()),
        Item::Definition(_) | Item::Safety(_) => as_error(item, constants).is_none(),
        _ => false,
    })
}

/// Converts a property or a `def` to an `error` item, if that is possible.
pub(super) fn as_error(item: &Item, constants: &Constants) -> Option<ErrorDefinition> {
    match item {
        Item::Safety(safety) => plain_error(safety, constants),
        Item::Definition(definition) if definition.parameters.is_empty() => {
            let body = condition(&definition.body, constants)?;
            Some(ErrorDefinition { name: definition.name.clone(), body, span: definition.span })
        }
        _ => None,
    }
}

/// Returns the error condition of a property, if it is a Boolean combination of counts, names and formulas over
/// components.
pub fn plain_error(safety: &Safety, constants: &Constants) -> Option<ErrorDefinition> {
    let body = condition(&safety.body, constants)?;
    let body = match safety.kind {
        SafetyKind::Error => body,
        SafetyKind::Invariant => ErrorExpression::Not(Box::new(body), safety.body.span),
    };
    Some(ErrorDefinition { name: safety.name.clone(), body, span: safety.span })
}

fn condition(expression: &Expression, constants: &Constants) -> Option<ErrorExpression> {
    let all = |parts: &[Expression]| {
        parts.iter().map(|part| condition(part, constants)).collect::<Option<Vec<_>>>()
    };
    let not = |inner| ErrorExpression::Not(Box::new(inner), expression.span);
    Some(match &expression.kind {
        Kind::Name(name) if constants.get(&name.text).is_some() => return None,
        Kind::Name(name) => match name.text.as_str() {
            "deadlock" => ErrorExpression::Deadlock(name.span),
            "true" => ErrorExpression::And(Vec::new()),
            "false" => ErrorExpression::Or(Vec::new()),
            _ => ErrorExpression::Name(name.clone()),
        },
        Kind::Formula(formula) => (**formula).clone(),
        Kind::Parenthesized(inner) => condition(inner, constants)?,
        Kind::Not(inner) => not(condition(inner, constants)?),
        Kind::And(parts) => ErrorExpression::And(all(parts)?),
        Kind::Or(parts) => ErrorExpression::Or(all(parts)?),
        Kind::Binary(Operator::Implies, operands) => ErrorExpression::Or(vec![
            not(condition(&operands[0], constants)?),
            condition(&operands[1], constants)?,
        ]),
        Kind::Binary(Operator::Iff, operands) if expanded_size(expression) <= MAX_REPEATED => {
            let both = all(&operands[..])?;
            ErrorExpression::Or(vec![ErrorExpression::And(both.clone()), not(ErrorExpression::Or(both))])
        }
        Kind::Binary(Operator::Compare(comparison), operands) => {
            let (sum, comparison, bound) = match constants.value(&operands[1]) {
                Ok(bound) => (&operands[0], *comparison, bound),
                Err(_) => (&operands[1], mirrored(*comparison), constants.value(&operands[0]).ok()?),
            };
            let (terms, bound) = (terms(sum, constants)?, u64::try_from(bound).ok()?);
            ErrorExpression::Count(Count { terms, comparison, bound, span: expression.span })
        }
        _ => return None,
    })
}

/// The number of nodes of an expression once each `<=>` has doubled its operands.
fn expanded_size(expression: &Expression) -> usize {
    let factor = if matches!(expression.kind, Kind::Binary(Operator::Iff, _)) { 2 } else { 1 };
    expression.operands().into_iter().map(expanded_size).fold(1, usize::saturating_add).saturating_mul(factor)
}

/// Flattens a sum of counts with positive constant factors.
fn terms(sum: &Expression, constants: &Constants) -> Option<Vec<CountTerm>> {
    match &sum.kind {
        Kind::Count(term) => Some(vec![term.clone()]),
        Kind::Parenthesized(inner) => terms(inner, constants),
        Kind::Binary(Operator::Arithmetic(Arithmetic::Add), operands) => {
            Some([terms(&operands[0], constants)?, terms(&operands[1], constants)?].concat())
        }
        Kind::Binary(Operator::Arithmetic(Arithmetic::Multiply), operands) => {
            let (factor, inner) = match constants.value(&operands[0]) {
                Ok(factor) => (factor, &operands[1]),
                Err(_) => (constants.value(&operands[1]).ok()?, &operands[0]),
            };
            let (factor, inner) = (usize::try_from(factor).ok()?, terms(inner, constants)?);
            (1..=MAX_REPEATED)
                .contains(&factor.saturating_mul(inner.len()))
                .then(|| vec![inner; factor].concat())
        }
        _ => None,
    }
}

/// The comparison with its operands exchanged.
fn mirrored(comparison: Comparison) -> Comparison {
    match comparison {
        Comparison::AtLeast => Comparison::AtMost,
        Comparison::AtMost => Comparison::AtLeast,
        Comparison::Greater => Comparison::Less,
        Comparison::Less => Comparison::Greater,
        Comparison::Equal | Comparison::NotEqual => comparison,
    }
}
