//! Chooses the equations by which counters are eliminated. The choice is not trusted.
//!
//! An invariant of the model may state the equation of a variable. Otherwise, `guess` fits one to the states of random
//! walks, from the tests that `features` lists.

mod features;
mod guess;
mod tuning;

use std::collections::BTreeSet;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Domain, Expr, ExprKind, Protocol, Statement, VariableId,
};
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_ranking::Samples;
use paramcheck_rewriting_translation::counters::Equation;
use paramcheck_rewriting_translation::theory::MAX_VALUES;

use crate::subject::Subject;

/// The equations for a model.
#[derive(Default)]
pub struct Equations {
    /// The invariants that contain them, as texts.
    pub invariants: Vec<String>,
    /// A variable of a type `0..#C` that has none.
    pub missing: Option<VariableId>,
}

/// Whether a variable is an integer with too many values for the other methods to track it exactly.
fn is_wide(protocol: &Protocol, variable: VariableId) -> bool {
    let Domain::Range { low, high } = protocol.variables[variable].ty.domain else { return false };
    high.abs_diff(low) >= MAX_VALUES as u64 && !protocol.parameters.variables.contains(&variable)
}

/// Returns the variables of a type `0..#C`, and those to which a step assigns a sum or a difference.
pub(crate) fn candidates(protocol: &Protocol) -> BTreeSet<VariableId> {
    let is_sum =
        |part: &Expr| matches!(part.kind, ExprKind::Arithmetic(Arithmetic::Add | Arithmetic::Subtract, _));
    let mut found: BTreeSet<_> = protocol.counters.bounds.keys().copied().collect();
    for action in &protocol.actions {
        let mut has_sum = false;
        Statement::visit(&action.body.block, &mut |statement| match statement {
            Statement::Let(_, value) => has_sum |= value.contains(&is_sum),
            Statement::Assign { place, value: Some(value) }
                if matches!(value.ty.domain, Domain::Range { .. })
                    && (has_sum || value.contains(&is_sum)) =>
            {
                found.insert(place.variable);
            }
            _ => {}
        });
    }
    found
}

/// Returns the stated equations, and guesses for the other counters.
///
/// # Errors
/// The budget is exhausted.
pub fn equations(subject: Subject<'_>, budget: &Budget) -> Result<Equations, Stop> {
    let protocol = subject.protocol;
    let all = candidates(protocol);
    let mut open = all.clone();
    let mut equations = Equations::default();
    for (property, goal) in subject.properties.iter().zip(subject.goals) {
        let Goal::Safety(Violation::Condition(error)) = goal else { continue };
        let stated = Equation::all_in(protocol, error);
        let is_usable = |equation: &Equation| {
            open.contains(&equation.variable) && !equation.value.mentions(|other| is_wide(protocol, other))
        };
        if property.kind == paramcheck_interface::Kind::Invariant
            && !stated.is_empty()
            && stated.iter().all(is_usable)
        {
            open.retain(|variable| stated.iter().all(|equation| equation.variable != *variable));
            equations.invariants.push(property.formula.clone());
        }
    }

    // A wrong guess for a small range must not prevent the proof for a variable that needs its equation.
    if !equations.invariants.is_empty() || all.iter().any(|variable| is_wide(protocol, *variable)) {
        open.retain(|variable| is_wide(protocol, *variable));
    }
    if open.is_empty() {
        return Ok(equations);
    }

    let mut samples = Samples::new(protocol, subject.signature(subject.goals));
    samples.complete(budget)?;
    let samples = samples.graphs(budget)?;
    for &counter in &open {
        match guess::equation(protocol, counter, &open, &samples, budget)? {
            Some(text) => equations.invariants.push(text),
            None if protocol.counters.bounds.contains_key(&counter) => equations.missing = Some(counter),
            None => {}
        }
    }
    Ok(equations)
}
