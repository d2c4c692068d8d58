//! What a system does, by the rules as they are written: the reference for everything that is faster.
//!
//! [`evaluate`] gives terms their values, [`initial`] the states to begin with, [`step`] what an agent offers
//! in a state, who must receive, who stays and who blocks, and the steps that come of it. [`explore`]
//! collects all states of a small system, and [`observe`] evaluates observations on messages. [`check`] decides a
//! property with the textbook checker of the crate `reference`. [`property`] evaluates it on one run, without an
//! automaton.

pub mod check;
pub mod evaluate;
pub mod explore;
pub mod initial;
pub mod observe;
pub mod property;
pub mod step;

#[cfg(test)]
mod tests;
