//! The definition of a product under synchronization vectors (Arnold and Nivat, 1982), for checking a computed one.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};

use crate::lts::{LabelId, Lts};

/// The step of one component in a vector.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Part {
    /// The position of the component.
    pub component: u32,
    /// The label of its step.
    pub label: LabelId,
}

/// Steps of distinct components that are taken together.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Vector {
    /// The steps.
    pub parts: Vec<Part>,
    /// The label of the joint step.
    pub result: LabelId,
}

/// Whether every state of `product` has exactly the steps that the `vectors` allow, each of which must have a part.
/// `tuple` returns the states of the `components` in a state of the product. The check is fastest if the first part
/// of each vector is rarely enabled.
///
/// # Errors
/// The budget is exhausted.
pub fn has_steps(
    product: &Lts,
    tuple: &dyn Fn(u32) -> Vec<u32>,
    components: &[&Lts],
    vectors: &[Vector],
    budget: &Budget,
) -> Result<bool, Stop> {
    let labels = vectors.iter().flat_map(|vector| &vector.parts).map(|part| part.label.index() + 1).max();
    let position = |part: &Part| part.label.index() * components.len() + part.component as usize;
    // For each part, the vectors that begin with it, and the last state in which it was enabled.
    let mut starting = vec![Vec::new(); labels.unwrap_or(0) * components.len()];
    vectors.iter().for_each(|vector| starting[position(&vector.parts[0])].push(vector));
    let mut enabled_in = vec![u32::MAX; starting.len()];
    let mut enabled = Vec::new();
    let mut pace = budget.pace();
    for state in 0..product.states() as u32 {
        pace()?;
        let source = tuple(state);
        let mut expected = BTreeSet::new();
        let steps = |component: u32| components[component as usize].transitions(source[component as usize]);
        for component in 0..components.len() as u32 {
            for at in steps(component).iter().map(|step| position(&Part { component, label: step.label })) {
                if enabled_in.get_mut(at).is_some_and(|last| std::mem::replace(last, state) != state) {
                    enabled.push(at);
                }
            }
        }
        let is_enabled =
            |vector: &&&Vector| vector.parts.iter().all(|part| enabled_in[position(part)] == state);
        for Vector { parts, result } in enabled.drain(..).flat_map(|at| &starting[at]).filter(is_enabled) {
            let choices =
                parts.iter().map(|part| steps(part.component).iter().filter(|step| step.label == part.label));
            for choice in choices.multi_cartesian_product() {
                let mut target = source.clone();
                parts
                    .iter()
                    .zip(choice)
                    .for_each(|(part, step)| target[part.component as usize] = step.target);
                expected.insert((*result, target));
            }
        }
        if expected
            != product.transitions(state).iter().map(|step| (step.label, tuple(step.target))).collect()
        {
            return Ok(false);
        }
    }
    Ok(true)
}

#[cfg(test)]
mod tests;
