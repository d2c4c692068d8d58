//! The reference semantics of LAbS: structural operational rules on process terms, and the meaning of properties. It is
//! short and slow, and the fast engines are checked against it.
//!
//! The input is a [`System`](crate::syntax::model::System) and the semantic options, [`Rules`](step::Rules).
//!
//! - [`control`] computes the transitions of process terms, and [`evaluate`] the values of expressions.
//! - [`initial`] lists the initial values, and [`step`] computes the successors of a state.
//! - [`temporal`] gives a property its atoms, and [`judge`](mod@judge) decides whether a run is a counterexample.
//! - [`inductive`] checks that sets of values form an inductive invariant.
//! - [`undefined`] finds the undefined values that disable a step or falsify a property.
//!
//! Source: the thesis, Tables 3.3 to 3.8. `docs/reference/labs.md` settles the points that the thesis leaves
//! open.

pub mod control;
pub mod domain;
pub mod evaluate;
pub mod inductive;
pub mod initial;
pub mod judge;
pub mod step;
pub mod store;
pub mod temporal;
pub(crate) mod undefined;
