//! Finds the equations in an invariant, and solves each for its variable.
//!
//! The obligations are about the result. So it must be well formed, but soundness does not depend on its agreeing with
//! the text.

use itertools::Itertools;
use paramcheck_base::comparison::Comparison;
use paramcheck_rewriting_protocol::lower::lower_safety;
use paramcheck_rewriting_protocol::model::build::values;
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Expr, ExprKind, Local, Place, Protocol, Quantifier, Reads, SafetyKind, VariableId,
};
use paramcheck_rewriting_syntax::parser::parse_safety;
use paramcheck_text::diagnostic::Diagnostic;

use super::NoReduction;
use super::naturals::ordered_pair;
use super::substitution::{arithmetic, relocate};
use crate::monitor::{Condition, Rewriter};

/// The definition of an integer variable by counts.
#[derive(Clone, Debug)]
pub struct Equation {
    /// The variable. It is not a parameter.
    pub variable: VariableId,
    /// The names of its owner and its indices. Their ids are their positions.
    pub names: Vec<Local>,
    /// The value, which has no other free names, and only operands that a step may have.
    pub value: Expr,
}

impl Equation {
    /// Returns the equations that are conjuncts of the invariant with this error condition.
    pub fn all_in(protocol: &Protocol, error: &Expr) -> Vec<Equation> {
        let ExprKind::Not(invariant) = &error.kind else { return Vec::new() };
        conjuncts(protocol, &[], invariant)
    }

    /// Returns the equations of the invariant with this text.
    ///
    /// # Errors
    /// The text is invalid, or has no equation.
    pub fn parse(protocol: &Protocol, text: &str) -> Result<Vec<Equation>, NoReduction> {
        let invalid = || NoReduction(format!("`{text}` is not an equation between a variable and a count"));
        let (written, diagnostics) = parse_safety(&format!("equation' = {text}"), SafetyKind::Invariant);
        if diagnostics.iter().any(Diagnostic::is_error) {
            return Err(invalid());
        }
        let written = written.ok_or_else(invalid)?;
        let (invariant, _) = lower_safety(protocol, &written).map_err(|_| invalid())?;

        let equations = Equation::all_in(protocol, &invariant.error);
        if equations.is_empty() { Err(invalid()) } else { Ok(equations) }
    }
}

/// Returns the equations in `condition`, whose free names are `bound`.
fn conjuncts(protocol: &Protocol, bound: &[&Local], condition: &Expr) -> Vec<Equation> {
    match &condition.kind {
        ExprKind::And(parts) => parts.iter().flat_map(|part| conjuncts(protocol, bound, part)).collect(),
        ExprKind::Quantified(Quantifier::Forall, name, body) => {
            conjuncts(protocol, &[bound, &[name]].concat(), body)
        }
        // `forall k in {a, b}` has a test of membership.
        ExprKind::Or(parts) => match &parts[..] {
            [test, body] if !test.contains(&|part| part.kind.reads() != Reads::Nothing) => {
                conjuncts(protocol, bound, body)
            }
            _ => Vec::new(),
        },
        ExprKind::Compare(Comparison::Equal, sides) => {
            let [left, right] = &**sides;
            Vec::from_iter(
                solve(protocol, bound, left, right).or_else(|| solve(protocol, bound, right, left)),
            )
        }
        _ => Vec::new(),
    }
}

/// Solves `side == other` for the first suitable variable in `side`.
fn solve(protocol: &Protocol, bound: &[&Local], side: &Expr, other: &Expr) -> Option<Equation> {
    use Arithmetic::{Add, Subtract};
    let isolate = |part, operator, operands: [&Expr; 2]| {
        solve(protocol, bound, part, &arithmetic(operator, operands.map(Expr::clone), side.span).ok()?)
    };

    match &side.kind {
        ExprKind::Read(place) => definition(protocol, bound, place, other),
        ExprKind::Value(number) => solve(protocol, bound, number, other),
        // A natural number is also encoded as the count of those below it.
        ExprKind::Sum(name, body) if protocol.natural(&name.ty).is_some() => {
            solve(protocol, bound, &ordered_pair(body)?[1], other)
        }
        ExprKind::Arithmetic(Add, terms) => {
            let [left, right] = &**terms;
            isolate(left, Subtract, [other, right]).or_else(|| isolate(right, Subtract, [other, left]))
        }
        ExprKind::Arithmetic(Subtract, terms) => {
            let [left, right] = &**terms;
            isolate(left, Add, [other, right]).or_else(|| isolate(right, Subtract, [left, other]))
        }
        _ => None,
    }
}

/// Whether a variable holds integers of a range, or finitely many natural numbers, that steps may assign.
pub(super) fn is_definable(protocol: &Protocol, id: VariableId) -> bool {
    let variable = &protocol.variables[id];
    if protocol.natural(&variable.ty).is_none() {
        return variable.ty.ends().is_some() && !protocol.parameters.variables.contains(&id);
    }

    let is_infinite = variable.indices.iter().any(|index| protocol.is_value_sort(index));
    !is_infinite && !variable.ty.is_optional && !protocol.is_arithmetic(id) && protocol.cells(id).is_none()
}

/// Returns `place == value` as an equation, if it defines every element of an integer variable by counts.
fn definition(protocol: &Protocol, bound: &[&Local], place: &Place, value: &Expr) -> Option<Equation> {
    let variable = place.variable;
    let has_count = value.contains(&|part| part.is_count() || matches!(part.kind, ExprKind::Count(_)));
    if !is_definable(protocol, variable) || !has_count || value.ty.ends().is_none() {
        return None;
    }

    // The operands are the bound names, in some order, and range over all elements.
    let mut written = Vec::new();
    for (operand, declared) in place.operands().zip_eq(protocol.operand_names(variable)) {
        let name = bound.iter().find(|name| operand.is_local(name.id) && name.ty == declared.ty)?;
        written.push(Local::clone(name));
    }
    if written.len() != bound.len() || !written.iter().map(|name| name.id).all_unique() {
        return None;
    }

    let mut rewriter = Rewriter::new(protocol);
    let names = rewriter.names(&written);
    let mut value =
        rewriter.apply(&Condition { names: written, body: value.clone() }, &values(&names)).ok()?;
    expand_state_counts(&mut rewriter, &mut value)?;
    relocate(&mut value, protocol.variables[variable].span);
    Some(Equation { variable, names, value })
}

/// Replaces each `#state` by a count over components. Returns `None` if another operand is only for properties.
fn expand_state_counts(rewriter: &mut Rewriter<'_>, value: &mut Expr) -> Option<()> {
    if let ExprKind::Count(places) = &value.kind {
        let name = rewriter.owners(places).into_iter().exactly_one().ok()?;
        let is_counted = rewriter.is_in(&name, places);
        value.kind = ExprKind::Sum(name, Box::new(is_counted));
    }

    match value.kind.reads() {
        Reads::States | Reads::Guards => None,
        Reads::Nothing | Reads::Variable(_) => {
            value.operands_mut().into_iter().try_for_each(|operand| expand_state_counts(rewriter, operand))
        }
    }
}
