//! Which values a cell may have in reachable states: abstract interpretation with sets of few intervals.
//!
//! There is one set for each variable of the environment, each attribute of a kind, and each variable of a
//! stigmergy. All actions are carried out on these sets, under their guards, until nothing is new. After a few
//! rounds a set that still grows grows to the end of the integers ([`Width`]); what that takes too much is taken
//! back by carrying out all again from what was found. Sources: Cousot and Cousot 1977 (widening and narrowing).
//!
//! The result may be trusted to be too large only; packing checks every value all the same.

use paramcheck_labs::model::{Initial, KindId, System};
use paramcheck_labs::number::Width;
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Stop};

use super::triples::Structure;
use super::values::Values;
use variables::Variables;

mod expression;
mod refine;
mod run;
mod variables;

/// After so many rounds sets that grow are widened.
const ROUNDS: usize = 12;
/// How often all is carried out again afterwards.
const AGAIN: usize = 4;

/// Per cell of a system the values it may have.
///
/// # Errors
/// A limit was reached.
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
        for (own, made) in values.iter_mut().zip(&made) {
            let before = own.clone();
            if own.join(made) {
                is_new = true;
                if number >= ROUNDS {
                    widen(own, &before, width);
                }
            }
        }
        if !is_new {
            break;
        }
    }
    for _ in 0..AGAIN {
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
    let of_cell = |(var, own): (&usize, &Initial)| {
        if may_change[*var] || values[*var] != initial[*var] {
            return values[*var].clone();
        }
        // A constant keeps the initial values of its own agent.
        let own = initial_of(own);
        own.meet(&values[*var]).or_undefined(own.is_undefined)
    };
    Ok(variables.cells.iter().zip(&system.initial).map(of_cell).collect())
}

/// A set that grew once more grows to where it can't any more.
fn widen(values: &mut Values, before: &Values, width: Width) {
    let (least, greatest) = width.bounds();
    let (Some((low, high)), old) = (values.bounds(), before.bounds().unwrap_or((0, 0))) else { return };
    let low = if low < old.0 { low.min(least) } else { low };
    let high = if high > old.1 { high.max(greatest) } else { high };
    values.add(low, high);
}

/// What variables are at first.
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
