//! The reference semantics of LAbS: structural operational rules on process terms, and explicit-state
//! checking of properties. It is short and slow, and the fast engines are checked against it.
//!
//! The input is a [`System`](crate::model::System) and the semantic options, [`Rules`](step::Rules). The
//! output is states and verdicts.
//!
//! - [`control`] computes the transitions of process terms, and [`evaluate`] the values of expressions.
//! - [`step`] computes the successors of a state, and [`explore`](mod@explore) the state space.
//! - [`check`] decides properties on the state space.
//! - [`run`] replays a run, and [`judge`](mod@judge) decides whether it is a counterexample.
//! - [`inductive`] checks that sets of values form an inductive invariant.
//! - [`undefined`] finds the undefined values that disable a step or falsify a property.
//!
//! Source: the thesis, Tables 3.3 to 3.8. `docs/reference/labs.md` settles the points that the thesis leaves
//! open.

pub mod check;
pub mod control;
pub mod domain;
pub mod evaluate;
pub mod explore;
pub mod inductive;
pub mod judge;
pub mod run;
pub mod step;
pub mod store;
mod temporal;
#[cfg(test)]
mod tests;
pub mod undefined;
