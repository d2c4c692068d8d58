//! The reference semantics of R-CHECK, a direct implementation of the rules. The fast engines are checked
//! against it.
//!
//! - [`evaluate`] computes the values of terms, and [`initial`] the initial states.
//! - [`step`] computes the messages that can be sent, the role of each other instance, and the resulting
//!   steps.
//! - [`explore`] builds the state space of a small system.
//! - [`observe`] evaluates observations on messages.
//! - [`check`] decides a property with the textbook checker of the crate `reference`.
//! - [`property`] evaluates a property on a single run, without an automaton.

pub mod check;
pub mod evaluate;
pub mod explore;
pub mod initial;
pub mod observe;
pub mod property;
pub mod step;

#[cfg(test)]
mod tests;
