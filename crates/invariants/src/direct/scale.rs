//! How large a grammar is, and what the engine does differently for large ones.

use itertools::Itertools;

use paramcheck_model::system::System;

use super::grammar::{Grammar, Production};

/// With fewer markings of the variables of any join, per choice of their types, little is gained by merging states,
/// and a certificate that names them is easier to read.
const MIN_MARKINGS: usize = 64;

/// The efforts of the strategy are meant for up to so many pairs of a production and a type.
const USUAL_BREADTH: usize = 1_000;

/// How many failing configurations of one size are learned from at once: at least, and per type of a variable.
const MIN_BATCH: usize = 64;
const BATCH_PER_TYPE: usize = 8;

/// What depends on the size of a grammar.
#[derive(Clone, Copy)]
pub(crate) struct Scale {
    /// Whether cells show [unobserved](super::unobserved) states as one.
    pub(crate) merges_states: bool,
    /// What efforts are multiplied by, so that they suffice for a fixpoint at all.
    pub(crate) effort: u64,
    /// How many failing configurations of one size are collected. Each type needs sets of its own.
    pub(crate) batch: usize,
}

impl Scale {
    pub(crate) fn of(system: &System, grammar: &Grammar) -> Self {
        let (mut markings, mut breadth, mut most_types) = (0, 0, 0);
        for Production { rule, variables, .. } in grammar.productions.iter() {
            let (mut product, mut widest) = (1usize, 0);
            for &variable in variables.iter().sorted_unstable().dedup() {
                let types = &system.rules[*rule].variables[variable].types;
                let states: usize = types.iter().map(|&one| system.types[one].states.len()).sum();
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
