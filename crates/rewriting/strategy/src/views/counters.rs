//! Chooses the equations by which counters are eliminated. The choice is not trusted.
//!
//! An invariant of the model may state the equation of a variable. Otherwise, [`guess`] fits one to sampled states.

use std::collections::BTreeSet;
use std::slice;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_lemmas::equations::{guess, is_wide, over_neighbors};
use paramcheck_rewriting_protocol::model::{
    Arithmetic, Domain, Expr, ExprKind, Protocol, Statement, VariableId,
};
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_ranking::Samples;
use paramcheck_rewriting_search::subject::Subject;
use paramcheck_rewriting_translation::counters::{Equation, Reduction};

/// The equations for a model.
#[derive(Default)]
pub struct Equations {
    /// The invariants that contain them, as texts.
    pub invariants: Vec<String>,
    /// The variables of a type `0..#C` that have none.
    pub missing: Vec<VariableId>,
}

/// Whether a step increments a variable of a type `0..#C`, so that only an equation can exclude an overflow.
pub(crate) fn needs_equation(protocol: &Protocol, counter: VariableId) -> bool {
    protocol.bodies().any(|body| body.updates(counter, Arithmetic::Add))
}

/// Whether nothing can be proved about a model until an equation has eliminated one of its counters.
pub fn needs_reduction(protocol: &Protocol) -> bool {
    protocol.counters.bounds.keys().any(|counter| needs_equation(protocol, *counter))
}

fn is_natural(protocol: &Protocol, variable: VariableId) -> bool {
    protocol.natural(&protocol.variables[variable].ty).is_some()
}

/// Whether a natural number is used like a counter. A statistic, which only grows and is never tested, is not.
fn may_count(protocol: &Protocol, variable: VariableId) -> bool {
    let bodies = protocol.value_sorts.ideal.as_deref().unwrap_or_default();
    let reads = |condition: &Expr| condition.mentions(|other| other == variable);

    let mut is_tested = protocol.properties.iter().any(|property| reads(&property.error));
    for body in bodies {
        is_tested |= reads(&body.guard);
        Statement::visit(&body.block, &mut |statement| {
            is_tested |= matches!(statement, Statement::If(test, ..) if reads(test));
        });
    }

    let is_incremented = bodies.iter().any(|body| body.updates(variable, Arithmetic::Add));
    let is_decremented = bodies.iter().any(|body| body.updates(variable, Arithmetic::Subtract));
    (is_decremented || is_incremented && is_tested) && Reduction::can_replace(protocol, variable)
}

/// Returns the variables of a type `0..#C`, those of a range to which a step assigns a sum or a difference, and the
/// natural numbers that may count components.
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

    let naturals = protocol.variables.indices().filter(|variable| is_natural(protocol, *variable));
    found.extend(naturals.filter(|variable| may_count(protocol, *variable)));
    found
}

/// Returns the stated equations, and guesses for the other counters.
///
/// # Errors
/// The budget is exhausted.
pub fn equations(subject: Subject<'_>, budget: &Budget) -> Result<Equations, Stop> {
    equations_from(subject, &mut no_samples(subject), budget)
}

/// Returns the samples with which the search for equations begins.
pub(crate) fn no_samples(subject: Subject<'_>) -> Samples<'_> {
    Samples::new(subject.protocol, subject.signature(subject.goals))
}

/// Like [`equations`], but goes on with the `samples` of a call that has run out of work.
pub(crate) fn equations_from(
    subject: Subject<'_>,
    samples: &mut Samples<'_>,
    budget: &Budget,
) -> Result<Equations, Stop> {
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
        open.retain(|variable| is_wide(protocol, *variable) || is_natural(protocol, *variable));
    }
    if open.is_empty() {
        return Ok(equations);
    }

    samples.complete(budget)?;
    let mut local = over_neighbors(protocol, samples, budget)?;
    let samples = samples.graphs(budget)?;
    for &counter in &open {
        let guessed = match local.remove(&counter) {
            None => guess(protocol, counter, &open, &samples, budget)?,
            known => known,
        };
        match guessed {
            // The provers know natural numbers, so an unusable guess for one is just dropped.
            Some(text)
                if is_natural(protocol, counter)
                    && Reduction::new(protocol, slice::from_ref(&text)).is_err() => {}
            Some(text) => equations.invariants.push(text),
            None if protocol.counters.bounds.contains_key(&counter) => equations.missing.push(counter),
            None => {}
        }
    }
    Ok(equations)
}
