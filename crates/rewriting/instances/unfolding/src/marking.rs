//! Evaluates error formulas in the markings of an instance.
//!
//! Structural formulas are left to [`structure`](super::structure). If one is too expensive, it is *undecided*, as
//! is any result that depends on it.

use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_rewriting_rules::error::{Comparison, ErrorFormula};
use paramcheck_rewriting_rules::rule::PatternGroupId;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::TreeMarking;

use crate::net::{Net, NetPlaceId};
use crate::structure::{StructureCheck, ground};

#[cfg(test)]
mod tests;

pub use crate::net::Marking;

/// Converts a marking indexed by tree nodes into a marking of `net`. Returns `None` if it does not fit the
/// net.
pub fn from_tree(net: &Net, marking: &TreeMarking) -> Option<Marking> {
    if marking.iter().map(Vec::len).sum::<usize>() != net.components().len() {
        return None;
    }
    let states = net.components().iter().map(|component| {
        let state = *marking.get(component.node)?.get(component.atom)?;
        (state.index() < component.state_count).then_some(state)
    });
    states.collect()
}

/// Whether `marking` satisfies `formula`; `None` if a structural formula is too expensive. To evaluate
/// many markings, build an [`ErrorCheck`] once.
///
/// Structural formulas are evaluated by their definition if that is affordable, so this function rechecks the
/// faster evaluation used in a search.
pub fn evaluate(system: &System, net: &Net, formula: &ErrorFormula, marking: &Marking) -> Option<bool> {
    ErrorCheck::prepare(system, net, formula, Some(marking)).holds(net, marking)
}

/// An error formula, prepared for the markings of one net.
#[derive(Debug)]
pub struct ErrorCheck {
    /// For each place, whether it is a final state.
    is_final: IndexVec<NetPlaceId, bool>,
    formula: Prepared,
}

#[derive(Debug)]
enum Prepared {
    Deadlock,
    /// For each place, its weight.
    Count {
        weights: IndexVec<NetPlaceId, u64>,
        comparison: Comparison,
        bound: u64,
    },
    Pattern(PatternGroupId),
    Structure(Box<StructureCheck>),
    Constant(bool),
    Not(Box<Prepared>),
    And(Vec<Prepared>),
    Or(Vec<Prepared>),
}

impl ErrorCheck {
    /// Prepares `formula` for `net`, an instance of `system`.
    pub fn new(system: &System, net: &Net, formula: &ErrorFormula) -> ErrorCheck {
        ErrorCheck::prepare(system, net, formula, None)
    }

    /// Prepares `formula` for all markings, or for `only` one.
    fn prepare(system: &System, net: &Net, formula: &ErrorFormula, only: Option<&Marking>) -> ErrorCheck {
        let formula = Prepared::new(system, net, formula, only);
        let is_final = net
            .components()
            .iter()
            .flat_map(|component| {
                system.types[component.component_type].states.iter().map(|state| state.is_final)
            })
            .collect();
        ErrorCheck { is_final, formula }
    }

    /// Whether `marking` is an error; `None` if a structural formula is too expensive. `net` must be the
    /// net that the check was prepared for.
    pub fn holds(&self, net: &Net, marking: &Marking) -> Option<bool> {
        self.evaluate(&self.formula, net, marking)
    }

    fn evaluate(&self, formula: &Prepared, net: &Net, marking: &Marking) -> Option<bool> {
        Some(match formula {
            Prepared::Deadlock => {
                let mut places = marking.enumerate().map(|(component, &state)| net.place(component, state));
                places.any(|place| !self.is_final[place]) && net.is_dead(marking)
            }
            Prepared::Count { weights, comparison, bound } => {
                let sum = marking
                    .enumerate()
                    .map(|(component, &state)| weights[net.place(component, state)])
                    .fold(0_u64, u64::saturating_add);
                comparison.holds(sum, *bound)
            }
            Prepared::Pattern(group) => net.patterns().iter().any(|pattern| {
                pattern.group == *group
                    && pattern
                        .conditions
                        .iter()
                        .all(|(component, states)| states.contains(&marking[*component]))
            }),
            Prepared::Structure(check) => return check.holds(net, marking),
            Prepared::Constant(value) => *value,
            Prepared::Not(inner) => !self.evaluate(inner, net, marking)?,
            Prepared::And(parts) => return self.decisive(parts, false, net, marking),
            Prepared::Or(parts) => return self.decisive(parts, true, net, marking),
        })
    }

    /// A three-valued connective: `value` if some part has it, its negation if all parts have that, and
    /// otherwise undecided.
    fn decisive(&self, parts: &[Prepared], value: bool, net: &Net, marking: &Marking) -> Option<bool> {
        let mut result = Some(!value);
        for part in parts {
            match self.evaluate(part, net, marking) {
                Some(found) if found == value => return Some(value),
                Some(_) => {}
                None => result = None,
            }
        }
        result
    }
}

impl Prepared {
    fn new(system: &System, net: &Net, formula: &ErrorFormula, only: Option<&Marking>) -> Prepared {
        let prepare = |parts: &[ErrorFormula]| {
            parts.iter().map(|part| Prepared::new(system, net, part, only)).collect()
        };
        match formula {
            ErrorFormula::Deadlock => Prepared::Deadlock,
            ErrorFormula::Count(count) => {
                let mut weights = net.per_place(0);
                for (id, component) in net.components().enumerate() {
                    for &(component_type, state, weight) in &count.weights {
                        if component_type == component.component_type {
                            weights[net.place(id, state)] = weight;
                        }
                    }
                }
                Prepared::Count { weights, comparison: count.comparison, bound: count.bound }
            }
            ErrorFormula::Pattern(group) => Prepared::Pattern(*group),
            ErrorFormula::Structure(formula) => {
                match only.and_then(|marking| ground::holds(system, net, formula, marking)) {
                    Some(value) => Prepared::Constant(value),
                    None => Prepared::Structure(Box::new(StructureCheck::new(system, net, formula))),
                }
            }
            ErrorFormula::Not(inner) => Prepared::Not(Box::new(Prepared::new(system, net, inner, only))),
            ErrorFormula::And(parts) => Prepared::And(prepare(parts)),
            ErrorFormula::Or(parts) => Prepared::Or(prepare(parts)),
        }
    }
}
