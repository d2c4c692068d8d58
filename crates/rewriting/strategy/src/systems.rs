//! The engines for all sizes on a system without variables, which may be a product. Their evidence is rechecked here.

pub(crate) mod bounded_exploration;
pub(crate) mod decider;
pub(crate) mod mona_program;
pub(crate) mod reconcile;
pub(crate) mod sets;
pub(crate) mod vacuity;
