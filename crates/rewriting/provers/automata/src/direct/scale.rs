//! Engine parameters that depend on the size of the grammar.

use itertools::Itertools;
use paramcheck_rewriting_rules::system::System;

use super::grammar::{Grammar, Production};
use crate::tuning::batches::{BATCH_PER_TYPE, MIN_BATCH};
use crate::tuning::large_systems::{MIN_MARKINGS, USUAL_BREADTH};

/// The parameters for one grammar.
#[derive(Clone, Copy)]
pub(crate) struct Scale {
    /// Whether cells merge [unobserved](super::unobserved) states.
    pub(crate) merges_states: bool,
    /// The factor applied to effort limits, so that they suffice for at least one fixpoint.
    pub(crate) effort: u64,
    /// The number of failing configurations to collect per size. Each type needs its own sets.
    pub(crate) batch: usize,
}

impl Scale {
    pub(crate) fn of(system: &System, grammar: &Grammar) -> Self {
        let mut markings = 0;
        let mut breadth = 0;
        let mut most_types = 0;
        for Production { rule, variables, .. } in grammar.productions.iter() {
            let mut product = 1usize;
            let mut widest = 0;
            for &variable in variables.iter().sorted_unstable().dedup() {
                let types = &system.rules[*rule].variables[variable].types;
                let states: usize =
                    types.iter().map(|&component_type| system.types[component_type].states.len()).sum();
                product = product.saturating_mul(states / types.len().max(1));
                widest = widest.max(types.len());
            }
            markings = markings.max(product);
            most_types = most_types.max(widest);
            breadth += widest;
        }
        Scale {
            merges_states: markings >= MIN_MARKINGS || breadth > USUAL_BREADTH,
            effort: (breadth / USUAL_BREADTH).max(1) as u64,
            batch: MIN_BATCH.max(BATCH_PER_TYPE * most_types),
        }
    }
}
