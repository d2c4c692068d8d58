//! The definition of a product under synchronization vectors (Arnold and Nivat, 1982), for checking a computed one.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_text::limits::{Budget, Stop};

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

/// Whether these `states` of `product` have exactly the steps that the `vectors` allow, each of which must have a part.
/// `tuple` returns the states of the `components` in a state of the product.
///
/// # Errors
/// The budget is exhausted.
pub fn has_steps(
    product: &Lts,
    states: impl Iterator<Item = u32>,
    tuple: &dyn Fn(u32) -> Vec<u32>,
    components: &[&Lts],
    vectors: &[Vector],
    budget: &Budget,
) -> Result<bool, Stop> {
    let (by_first, mut pace) = (vectors.iter().into_group_map_by(|vector| vector.parts[0]), budget.pace());
    for state in states {
        let (source, mut expected) = (tuple(state), BTreeSet::new());
        let steps = |component: u32| components[component as usize].transitions(source[component as usize]);
        let offered = (0..components.len() as u32).flat_map(|component| {
            steps(component).iter().map(move |step| Part { component, label: step.label })
        });
        for Vector { parts, result } in offered.dedup().filter_map(|part| by_first.get(&part)).flatten() {
            pace()?;
            let choices =
                parts.iter().map(|part| steps(part.component).iter().filter(|it| it.label == part.label));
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
