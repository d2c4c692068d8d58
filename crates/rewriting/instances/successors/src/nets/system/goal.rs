//! Error formulas, compiled for packed markings.
//!
//! Counts are sums over the components that have a weight, and patterns are tested all at once ([`Cubes`]).
//! Formulas without such a fast form, including those over components, are evaluated by [`ErrorCheck`], which
//! is also the reference implementation for the fast forms.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_explicit::pack::FieldId;
use paramcheck_explicit::pack::{Condition, Cubes, Layout, Value};
use paramcheck_explicit::system::{State, StateGoal};
use paramcheck_rewriting_rules::error::{Comparison, ErrorFormula};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::marking::ErrorCheck;
use paramcheck_rewriting_unfolding::net::{ComponentId, Net, PatternOccurrence};

use crate::nets::system::petri::MarkingLayout;

#[cfg(test)]
mod tests;

/// The weight of evaluating a structural formula in one marking, which may take milliseconds.
const STRUCTURE_WEIGHT: usize = 1 << 8;

/// `formula` as a goal for the states of `net`, an instance of `system`, packed by `layout`.
pub(crate) fn goal<'a, S: State>(
    system: &'a System,
    net: &'a Net,
    layout: &'a Layout,
    formula: &ErrorFormula,
) -> StateGoal<'a, S> {
    match FastCheck::new(system, net, layout, formula) {
        Some(fast) if implies_dead(formula) => {
            StateGoal::of_dead(move |state| fast.holds(layout, state, true))
        }
        Some(fast) => StateGoal::new(move |state, is_dead| Some(fast.holds(layout, state, is_dead))),
        None => {
            let check = ErrorCheck::new(system, net, formula);
            let must_be_dead = implies_dead(formula);
            let goal = StateGoal::new(move |state, is_dead| match must_be_dead && !is_dead {
                true => Some(false),
                false => check.holds(net, &layout.unpack(state)),
            });
            goal.weighing(formula.structural_formulas().count() * STRUCTURE_WEIGHT)
        }
    }
}

/// Whether the goal's result in a state may depend on earlier evaluations, which use up a shared work limit.
/// Such goals are deterministic if a single thread evaluates them.
pub(crate) fn depends_on_order(formula: &ErrorFormula) -> bool {
    formula.structural_formulas().next().is_some()
}

/// Whether every marking in the error is dead, so that a search of dead markings finds it.
fn implies_dead(formula: &ErrorFormula) -> bool {
    match formula {
        ErrorFormula::Deadlock => true,
        ErrorFormula::And(parts) => parts.iter().any(implies_dead),
        ErrorFormula::Or(parts) => parts.iter().all(implies_dead),
        ErrorFormula::Not(_)
        | ErrorFormula::Count(_)
        | ErrorFormula::Pattern(_)
        | ErrorFormula::Structure(_) => false,
    }
}

/// The goal of terminations: dead markings in which all components are in final states.
pub(crate) fn termination<'a, S: State>(
    system: &'a System,
    net: &'a Net,
    layout: &'a Layout,
) -> StateGoal<'a, S> {
    let may_rest = MayRest::new(system, net);
    StateGoal::of_dead(move |state| may_rest.holds(layout, state))
}

/// The final states of the components.
struct MayRest {
    /// The components that have a nonfinal state, with a flag for each state that is final.
    limited: Vec<(ComponentId, Vec<bool>)>,
}

impl MayRest {
    fn new(system: &System, net: &Net) -> Self {
        let limited = net.components().enumerate().filter_map(|(id, component)| {
            let states = &system.types[component.component_type].states;
            let is_final: Vec<bool> = states.iter().map(|state| state.is_final).collect();
            is_final.contains(&false).then_some((id, is_final))
        });
        MayRest { limited: limited.collect() }
    }

    fn holds<S: State>(&self, layout: &Layout, state: &S) -> bool {
        self.limited.iter().all(|(component, is_final)| is_final[layout.get(state, *component).index()])
    }
}

enum FastCheck {
    Deadlock(MayRest),
    Count { weights: Vec<(ComponentId, Vec<u64>)>, comparison: Comparison, bound: u64 },
    Pattern(Cubes),
    Not(Box<FastCheck>),
    And(Vec<FastCheck>),
    Or(Vec<FastCheck>),
}

impl FastCheck {
    fn new(system: &System, net: &Net, layout: &Layout, formula: &ErrorFormula) -> Option<FastCheck> {
        let all = |parts: &[ErrorFormula]| -> Option<Vec<FastCheck>> {
            parts.iter().map(|part| FastCheck::new(system, net, layout, part)).collect()
        };
        Some(match formula {
            ErrorFormula::Deadlock => FastCheck::Deadlock(MayRest::new(system, net)),
            ErrorFormula::Count(count) => {
                let weights = net.components().enumerate().filter_map(|(id, component)| {
                    let mut weights = vec![0; component.state_count];
                    for &(component_type, state, weight) in &count.weights {
                        if component_type == component.component_type {
                            weights[state.index()] = weight;
                        }
                    }
                    weights.iter().any(|weight| *weight > 0).then_some((id, weights))
                });
                FastCheck::Count {
                    weights: weights.collect(),
                    comparison: count.comparison,
                    bound: count.bound,
                }
            }
            ErrorFormula::Pattern(group) => {
                let occurrences = net.patterns().iter().filter(|pattern| pattern.group == *group);
                let condition = |occurrence: &PatternOccurrence| -> Condition {
                    let places = occurrence.conditions.iter();
                    places
                        .map(|(component, states)| {
                            (
                                FieldId::new(component.index()),
                                states.iter().map(|&state| Value::new(state.index())).collect(),
                            )
                        })
                        .collect()
                };
                let conditions: Vec<Condition> = occurrences.map(condition).collect();
                // As much work as listing the patterns.
                FastCheck::Pattern(Cubes::new(layout, &conditions, &Budget::unlimited()).ok().flatten()?)
            }
            ErrorFormula::Structure(_) => return None,
            ErrorFormula::Not(inner) => FastCheck::Not(Box::new(FastCheck::new(system, net, layout, inner)?)),
            ErrorFormula::And(parts) => FastCheck::And(all(parts)?),
            ErrorFormula::Or(parts) => FastCheck::Or(all(parts)?),
        })
    }

    fn holds<S: State>(&self, layout: &Layout, state: &S, is_dead: bool) -> bool {
        match self {
            FastCheck::Deadlock(may_rest) => is_dead && !may_rest.holds(layout, state),
            FastCheck::Count { weights, comparison, bound } => {
                let sum = weights
                    .iter()
                    .map(|(component, weights)| weights[layout.get(state, *component).index()])
                    .fold(0_u64, u64::saturating_add);
                comparison.holds(sum, *bound)
            }
            FastCheck::Pattern(cubes) => cubes.any_holds(state),
            FastCheck::Not(inner) => !inner.holds(layout, state, is_dead),
            FastCheck::And(parts) => parts.iter().all(|part| part.holds(layout, state, is_dead)),
            FastCheck::Or(parts) => parts.iter().any(|part| part.holds(layout, state, is_dead)),
        }
    }
}
