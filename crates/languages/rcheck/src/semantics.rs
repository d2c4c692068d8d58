//! The reference semantics of R-CHECK, a direct implementation of the rules. The fast engines are checked
//! against it.
//!
//! - [`evaluate`] computes the values of terms, and [`initial`] the initial states.
//! - [`step`] computes the messages that can be sent, the role of each other instance, and the resulting
//!   steps.
//! - [`observe`] evaluates observations on messages.
//! - [`property`] evaluates a property on a single run, without an automaton.

pub mod evaluate;
pub mod initial;
pub(crate) mod observe;
pub mod property;
pub mod step;

#[cfg(test)]
mod tests;
