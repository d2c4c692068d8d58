//! Reduces invariants, definitions and constants to plain error conditions, in models without variables.
//!
//! Such a model stays a [`System`](crate::system::System), so all engines apply to it. A model that cannot be
//! reduced is a *protocol*, and is lowered by the crate `protocol`.

use itertools::Itertools;
use rustc_hash::FxHashSet;

use super::constants::Constants;
use paramcheck_rewriting_syntax::ast::data::{
    Arithmetic, Behavior, Expression, Kind, Operator, Safety, SafetyKind,
};
use paramcheck_rewriting_syntax::ast::structure::{Position, Relation};
use paramcheck_rewriting_syntax::ast::{
    Comparison, ComponentItem, Count, CountTerm, ErrorDefinition, ErrorExpression, Item, Model, WsksFormula,
};

/// The maximum size of a count with constant factors, or of a formula with `<=>`, after expansion.
const MAX_REPEATED: usize = 1_000;

/// The maximum number of nodes that expansion adds to all conditions together.
const MAX_ADDED: usize = 1_000_000;

/// Whether `model` has variables, guards or actions, or a condition that only a protocol can have. Nothing else
/// can use a declared type, so types do not count.
pub fn is_protocol(model: &Model, constants: &Constants) -> bool {
    let added = |body| expanded_size(body, constants).saturating_sub(size(body));
    if conditions(model).map(added).fold(0, usize::saturating_add) > MAX_ADDED || counts_type(model) {
        return true;
    }
    model.items.iter().any(|item| match item {
        Item::Variables(_)
        | Item::Action(_)
        | Item::Initial(_)
        | Item::Final(_)
        | Item::Parameters(_)
        | Item::Assumption(_) => true,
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
        Item::Definition(_) | Item::Safety(_) => {
            as_error(item, constants).is_none_or(|error| has_closure(&error.body))
        }
        Item::Error(error) => has_closure(&error.body),
        Item::Response(_) => true,
        _ => false,
    })
}

/// Whether a condition has `#T` for a component type `T`.
fn counts_type(model: &Model) -> bool {
    fn within(expression: &Expression, types: &FxHashSet<&str>) -> bool {
        match &expression.kind {
            Kind::Count(term) => term.component.is_none() && types.contains(term.state.text.as_str()),
            _ => expression.operands().into_iter().any(|operand| within(operand, types)),
        }
    }
    let types = model.items.iter().filter_map(|item| match item {
        Item::Component(component) => Some(component.name.text.as_str()),
        _ => None,
    });
    let types = types.collect();
    conditions(model).any(|condition| within(condition, &types))
}

/// Whether an error condition uses the transitive closure of a link.
fn has_closure(condition: &ErrorExpression) -> bool {
    fn within(formula: &WsksFormula) -> bool {
        match formula {
            WsksFormula::Constant(..) | WsksFormula::Atom(_) => false,
            WsksFormula::Structural(atom) => {
                matches!(atom.position, Position::Related(Relation::Closure(_), _))
            }
            WsksFormula::Not(inner, _) => within(inner),
            WsksFormula::And(parts) | WsksFormula::Or(parts) => parts.iter().any(within),
            WsksFormula::Implies(left, right) | WsksFormula::Iff(left, right) => {
                within(left) || within(right)
            }
            WsksFormula::Quantified(quantified) => within(&quantified.body),
        }
    }
    match condition {
        ErrorExpression::Deadlock(_) | ErrorExpression::Name(_) | ErrorExpression::Count(_) => false,
        ErrorExpression::Wsks(wsks) => within(&wsks.formula),
        ErrorExpression::Arrangement(all) => {
            all.rest.iter().any(|(step, _)| matches!(step, Relation::Closure(_)))
        }
        ErrorExpression::Not(inner, _) => has_closure(inner),
        ErrorExpression::And(parts) | ErrorExpression::Or(parts) => parts.iter().any(has_closure),
    }
}

/// Whether `model` has a shape or a condition to expand. Without rules, `system T;` can be a shape.
pub(super) fn has_abbreviations(model: &Model) -> bool {
    let has = |is_wanted: fn(&Item) -> bool| model.items.iter().any(is_wanted);
    has(|item| matches!(item, Item::Shape(_) | Item::Safety(_) | Item::Definition(_)))
        || has(|item| matches!(item, Item::System(_))) && !has(|item| matches!(item, Item::Rule(_)))
}

/// Returns the bodies of the properties and definitions.
fn conditions(model: &Model) -> impl Iterator<Item = &Expression> {
    model.items.iter().filter_map(|item| match item {
        Item::Safety(safety) => Some(&safety.body),
        Item::Definition(definition) => Some(&definition.body),
        _ => None,
    })
}

/// Returns the names of the invariants of a model.
pub(super) fn invariants(model: &Model) -> FxHashSet<String> {
    let names = model.items.iter().filter_map(|item| match item {
        Item::Safety(Safety { kind: SafetyKind::Invariant, name, .. }) => Some(name.text.clone()),
        _ => None,
    });
    names.collect()
}

/// Negates the names of `invariants` in `condition`. An invariant is stored as its error condition, but its name
/// denotes the condition as written.
pub(super) fn negate_names(condition: &mut ErrorExpression, invariants: &FxHashSet<String>) {
    match condition {
        ErrorExpression::Name(name) if invariants.contains(&name.text) => {
            let span = name.span;
            *condition = ErrorExpression::Not(Box::new(condition.clone()), span);
        }
        ErrorExpression::Not(inner, _) => negate_names(inner, invariants),
        ErrorExpression::And(parts) | ErrorExpression::Or(parts) => {
            parts.iter_mut().for_each(|part| negate_names(part, invariants));
        }
        ErrorExpression::Name(_)
        | ErrorExpression::Deadlock(_)
        | ErrorExpression::Count(_)
        | ErrorExpression::Wsks(_)
        | ErrorExpression::Arrangement(_) => {}
    }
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
        Kind::Binary(Operator::Iff, operands) if expanded_size(expression, constants) <= MAX_REPEATED => {
            let both = all(&operands[..])?;
            ErrorExpression::Or(vec![ErrorExpression::And(both.clone()), not(ErrorExpression::Or(both))])
        }
        Kind::Binary(Operator::Compare(comparison), operands) => {
            let (sum, comparison, bound) = match constants.value(&operands[1]) {
                Ok(bound) => (&operands[0], *comparison, bound),
                Err(_) => (&operands[1], mirrored(*comparison), constants.value(&operands[0]).ok()?),
            };
            let terms = terms(sum, constants)?;
            let bound = u64::try_from(bound).ok()?;
            ErrorExpression::Count(Count { terms, comparison, bound, span: expression.span })
        }
        _ => return None,
    })
}

/// The number of nodes of an expression.
fn size(expression: &Expression) -> usize {
    1 + expression.operands().into_iter().map(size).sum::<usize>()
}

/// An upper bound on the number of nodes once `<=>` and constant factors have repeated their operands.
fn expanded_size(expression: &Expression, constants: &Constants) -> usize {
    let factor = match &expression.kind {
        Kind::Binary(Operator::Iff, _) => 2,
        Kind::Binary(Operator::Arithmetic(Arithmetic::Multiply), operands) => {
            let values = operands.iter().filter_map(|operand| constants.value(operand).ok());
            // A product of two constants is not expanded.
            values.exactly_one().map_or(1, |value| usize::try_from(value).unwrap_or(1).max(1))
        }
        _ => 1,
    };
    let operands = expression.operands().into_iter().map(|operand| expanded_size(operand, constants));
    operands.fold(1, usize::saturating_add).saturating_mul(factor)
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
            let factor = usize::try_from(factor).ok()?;
            let inner = terms(inner, constants)?;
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
