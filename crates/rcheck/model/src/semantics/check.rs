//! Decides a property on the full state space, with the textbook checker of the crate `reference`.
//!
//! No run continues through a state with a runtime error, and no property holds if there is such a state.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_reference::kripke::{Extent, Kripke, Step};
use paramcheck_reference::ltl::lasso;
use paramcheck_reference::{Incomplete, Meter};
pub use paramcheck_temporal::system::Fairness;
use paramcheck_temporal::system::{Kind, Run};

use super::evaluate::NoValue;
use super::explore::Space;
use super::property::Property;
use super::step::Message;
use crate::model::{Spec, System};

/// The number of atom evaluations that count as one unit of work.
const ATOMS_PER_UNIT: usize = 4;

/// The result of [`check`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ReferenceResult {
    /// Every fair run satisfies the property.
    Holds,
    /// This fair run violates the property. It consists of state indices and the indices of their
    /// transitions.
    Violated(Run<usize, usize>),
    /// No run violates the property, but the model has a runtime error.
    Fault,
    /// A limit was reached, or a condition or an observation could not be evaluated.
    Unknown(&'static str),
}

/// Decides a property of an explored system. Fairness applies to each instance.
pub fn check(system: &System, space: &Space, spec: &Spec, fairness: Fairness) -> ReferenceResult {
    check_within(system, space, spec, fairness, &Budget::unlimited())
}

/// Like [`check`], but gives up when `budget` is exhausted.
pub fn check_within(
    system: &System,
    space: &Space,
    spec: &Spec,
    fairness: Fairness,
    budget: &Budget,
) -> ReferenceResult {
    decide(system, space, spec, fairness, budget)
        .unwrap_or(ReferenceResult::Unknown("checking the property exceeds the work limit"))
}

fn decide(
    system: &System,
    space: &Space,
    spec: &Spec,
    fairness: Fairness,
    budget: &Budget,
) -> Result<ReferenceResult, Incomplete> {
    let property = Property::new(system, spec);
    let alphabet = property.alphabet(Kind::State);
    let mut kripke = Kripke::new(alphabet.clone(), space.initial, vec![fairness; system.instances.len()]);
    let mut meter = Meter::new(budget);
    let mut errors = Vec::new();
    for (number, (state, transitions)) in space.states.iter().zip(&space.transitions).enumerate() {
        meter.charge((1 + transitions.len()) * (1 + property.atoms() / ATOMS_PER_UNIT))?;
        let step = |(message, target): &(Message, usize)| {
            let units = message.commands().map(|(instance, _)| instance.index()).collect();
            Ok::<_, NoValue>(Step { target: *target, letter: property.step_letter(state, message)?, units })
        };
        let labeled = property.state_letter(state, !transitions.is_empty());
        match labeled
            .and_then(|letter| Ok((letter, transitions.iter().map(step).collect::<Result<Vec<_>, _>>()?)))
        {
            _ if space.faulty.contains(&number) => kripke.add_state(alphabet.empty(), [], Extent::Partial),
            Ok((letter, steps)) => kripke.add_state(letter, steps, Extent::Complete),
            // The evaluation error matters only if the search reaches this state.
            Err(error) => {
                errors.push((number, error));
                kripke.add_state(alphabet.empty(), [], Extent::Unexplored);
            }
        }
    }
    let report = lasso(&kripke, &property.formula, budget)?;
    if let Some((_, error)) = errors.iter().find(|(state, _)| report.unexplored == Some(*state)) {
        return Ok(ReferenceResult::Unknown(error.message()));
    }
    Ok(match report.counterexample {
        Some(run) => ReferenceResult::Violated(run),
        None if space.fault.is_some() => ReferenceResult::Fault,
        None => ReferenceResult::Holds,
    })
}
