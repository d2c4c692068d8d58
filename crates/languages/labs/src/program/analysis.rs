//! Value analysis: an abstract interpretation that computes the possible values of each cell, as unions of
//! intervals.
//!
//! There is one set for each environment variable, each attribute of a kind, and each stigmergic variable.
//! All actions are executed on these sets, under their guards, until a fixpoint is reached. After a few
//! rounds, a set that still grows is widened to the bounds of the integer type ([`Width`]). Further rounds
//! then narrow the result. Source: Cousot and Cousot 1977 (widening and narrowing).
//!
//! The result is an overapproximation. Packing nevertheless checks every value.

use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::{Budget, Stop};
use variables::Variables;

use super::triples::Structure;
use super::values::Values;
use crate::syntax::model::{Initial, KindId, System};
use crate::syntax::number::Width;

mod expression;
mod refine;
mod run;
mod variables;

/// The number of rounds before widening starts.
const ROUNDS: usize = 12;
/// The maximum number of narrowing rounds.
const NARROWING_ROUNDS: usize = 4;

/// Computes the possible values of each cell of `system`.
///
/// # Errors
/// The budget is exhausted.
pub fn analyze(
    system: &System,
    triples: &IndexVec<KindId, Structure>,
    width: Width,
    budget: &Budget,
) -> Result<Vec<Values>, Stop> {
    let variables = Variables::new(system, width);
    let initial = initial_values(&variables);
    let mut values = initial.clone();
    let round = |values: &[Values]| run::round(&variables, triples, values, budget);
    for number in 0.. {
        let made = round(&values)?;
        let mut is_new = false;
        for (known, made) in values.iter_mut().zip(&made) {
            let before = known.clone();
            if known.join(made) {
                is_new = true;
                if number >= ROUNDS {
                    widen(known, &before, width);
                }
            }
        }
        if !is_new {
            break;
        }
    }
    for _ in 0..NARROWING_ROUNDS {
        let mut made = round(&values)?;
        for (made, initial) in made.iter_mut().zip(&initial) {
            made.join(initial);
        }
        if made == values {
            break;
        }
        values = made;
    }

    let may_change = run::may_change(&variables, triples);
    let of_cell = |(var, start): (&usize, &Initial)| {
        if may_change[*var] || values[*var] != initial[*var] {
            return values[*var].clone();
        }
        // A constant keeps the initial values of its own agent.
        let possible = initial_of(start);
        possible.meet(&values[*var]).or_undefined(possible.is_undefined)
    };
    Ok(variables.cells.iter().zip(&system.initial).map(of_cell).collect())
}

/// Widens each bound that has moved since `before` to the corresponding bound of `width`.
fn widen(values: &mut Values, before: &Values, width: Width) {
    let (least, greatest) = width.bounds();
    let (Some((low, high)), old) = (values.bounds(), before.bounds().unwrap_or((0, 0))) else { return };
    let low = if low < old.0 { low.min(least) } else { low };
    let high = if high > old.1 { high.max(greatest) } else { high };
    values.add(low, high);
}

/// Returns the initial values of each variable.
fn initial_values(variables: &Variables<'_>) -> Vec<Values> {
    let mut values = vec![Values::none(); variables.count];
    for (var, initial) in variables.cells.iter().zip(&variables.system.initial) {
        values[*var].join(&initial_of(initial));
    }
    for assumption in &variables.system.assumptions {
        refine::assumed(variables, &mut values, &assumption.formula);
    }
    values
}

/// The initial values of a cell.
fn initial_of(initial: &Initial) -> Values {
    match initial {
        Initial::Undefined => Values::undefined(),
        Initial::OneOf(all) => Values::of(all.iter().copied()),
        Initial::Range(low, high) => Values::between(*low, high.saturating_sub(1)),
    }
}
