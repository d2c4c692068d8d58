//! Instances of protocols, prepared for the searches of the crate `explicit`.
//!
//! [`ground`] expands the parameters, quantifiers and references of an instance into guarded commands of the
//! crate `program`, with one variable per slot. [`system`] gives them to the interpreter of `explicit`.
//! [`runs`] adds the atoms and the fairness of temporal properties.
//! [`triples`] encodes them for other verifiers.
//! An interned instance is not grounded, but [`interpreted`].
//! An instance without variables has a faster encoding as a Petri net: see [`nets`] and [`export`].
//!
//! Nothing here is trusted: the crate `adapter` replays every counterexample on the reference semantics.

pub mod export;
pub mod ground;
pub mod interpreted;
pub mod nets;
pub mod runs;
pub mod system;
pub mod triples;
