//! Transition systems in first-order logic. One [`theory::Theory`] describes all instances of a model.
//!
//! The crate `translation` turns a model into a theory. The crate `clauses` searches for an inductive invariant of the
//! theory, and the crate `certificate` checks it. This crate has only the data that they exchange, and its meaning:
//!
//! - [`formula`]: guards, error conditions and updates;
//! - [`theory`]: the sorts, the fields and the steps;
//! - [`cube`]: sets of states, which clauses exclude;
//! - [`threshold`]: comparisons of counts, and pigeonhole splits;
//! - [`obligation`]: the formulas that a proof by induction must refute, and those that it may assume;
//! - [`links`]: the abstraction of an obligation to a formula about sets of components;
//! - [`proof`]: the clauses, case distinctions and refutations of a proof;
//! - [`skeleton`]: the reduction of claims about initial states, and of abstractions, to the direct engine.
//!
//! All of it is part of the trusted base. `docs/internals/clauses.md` has the definitions and the soundness argument.

pub mod cube;
pub mod formula;
pub mod least;
pub mod links;
pub mod obligation;
pub mod proof;
pub mod skeleton;
pub mod theory;
pub mod threshold;
