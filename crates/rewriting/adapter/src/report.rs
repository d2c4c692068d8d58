//! Words results for the user, as text and as JSON.
//!
//! From the fact that no search has seen the action `enter` fire, and that an [analysis](crate::analysis) has proved
//! its guard to be unreachable, `warnings` builds "`enter` never fires in any instance". The report cannot search: it
//! has no budget, no interpreter and no access to the provers. So a change here costs no verdict and no time.
//!
//! | result | modules |
//! | --- | --- |
//! | proved | `proofs`, `warnings` |
//! | violated | `counterexample` |
//! | unknown | `unknown`, `obstacles`, `clauses`, `induction`, `advice` |
//! | still open | `interim` |
//! | several | `attempts`, `counters`, `fairness`, `local_deadlock`, `smt` |

pub(crate) mod advice;
pub(crate) mod attempts;
mod clauses;
pub(crate) mod counterexample;
mod counters;
pub(crate) mod fairness;
mod induction;
pub(crate) mod interim;
pub(crate) mod local_deadlock;
mod obstacles;
pub(crate) mod proofs;
mod smt;
pub(crate) mod table;
pub(crate) mod unknown;
pub(crate) mod warnings;
