//! Conditions that all writers need: the guard of a triple, and the connectives of a property.

use super::NotWritable;
use paramcheck_program::expression::Variable;
use paramcheck_program::expression::bounds::{ANY, Bounds, is_within};
use paramcheck_program::notation::{Connective, Notation, Syntax};
use paramcheck_program::query::Condition;
use paramcheck_program::triple::{Structure, Triple};

/// The conjuncts of a triple's condition: its guard holds, and its assignments are defined and in range.
///
/// `range_checks` is called for each value that may be out of range, with its text and its bounds.
pub(super) fn data_guard(
    notation: &impl Notation,
    structure: &Structure,
    triple: &Triple,
    range_checks: impl Fn(&str, Bounds, &Variable) -> Vec<String>,
) -> Vec<String> {
    let mut parts = notation.defined(&triple.guard);
    if !triple.guard.is_true() {
        parts.push(notation.condition(&triple.guard));
    }
    for assignment in &triple.assignments {
        parts.extend(notation.defined(&assignment.value));
        let variable = &structure.variables[assignment.variable];
        let bounds = structure.estimate(&assignment.value).map_or(ANY, |estimate| estimate.value);
        if !is_within(bounds, variable.bounds()) {
            parts.extend(range_checks(&notation.number(&assignment.value), bounds, variable));
        }
    }
    parts
}

/// The maximum number of operands without parentheses. Spin and NuSMV recurse along a chain, and crash after
/// a few thousand.
const MAX_CHAIN: usize = 512;

/// Prints a condition with infix connectives. Recursion is bounded by the parsers' limit on nesting.
///
/// `atom` prints the atoms. `outer` is the connective of which this condition is an operand.
pub(super) fn infix(
    condition: &Condition,
    syntax: &Syntax,
    outer: Option<Connective>,
    atom: &dyn Fn(&Condition) -> Result<String, NotWritable>,
) -> Result<String, NotWritable> {
    let (operands, connective) = match condition {
        Condition::Constant(value) => return Ok(syntax.constants[usize::from(*value)].to_owned()),
        Condition::Not(inner) => return Ok((syntax.not)(&infix(inner, syntax, None, atom)?)),
        Condition::And(operands) => (operands, Connective::And),
        Condition::Or(operands) => (operands, Connective::Or),
        _ => return atom(condition),
    };
    let mut parts = Vec::new();
    for operand in operands {
        parts.push(infix(operand, syntax, Some(connective), atom)?);
    }
    let sign = syntax.connectives[connective as usize];
    let text = match parts.len() {
        0 => return Ok(syntax.neutral(connective).to_owned()),
        1..=MAX_CHAIN => parts.join(sign),
        _ => itertools::join(parts.chunks(MAX_CHAIN).map(|chain| format!("({})", chain.join(sign))), sign),
    };
    Ok(if outer.is_some_and(|outer| outer != connective) { format!("({text})") } else { text })
}
