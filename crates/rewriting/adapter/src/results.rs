//! Converts the findings of the engines to results for the user.
//!
//! | verdict | modules |
//! | --- | --- |
//! | proved | only `conclusion` gives this verdict; `proofs`, `certificate`, `explain`, `default_bounds`, `admitted`, `warnings` |
//! | violated | `counterexample`, `temporal` |
//! | unknown | `unknown`, `advice`, `clauses`, `induction`, `vacuity`, `idle_components` |
//! | several | `counters`, `smt`, `fairness`, `local_deadlock` |

mod admitted;
pub(crate) mod advice;
pub(crate) mod certificate;
pub(crate) mod clauses;
pub(crate) mod conclusion;
pub(crate) mod counterexample;
mod counters;
pub(crate) mod default_bounds;
pub(crate) mod explain;
mod fairness;
mod idle_components;
pub(crate) mod induction;
mod local_deadlock;
pub(crate) mod proofs;
pub(crate) mod smt;
pub(crate) mod temporal;
pub(crate) mod unknown;
pub(crate) mod vacuity;
pub(crate) mod warnings;
