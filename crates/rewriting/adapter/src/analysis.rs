//! The searches that explain a result. They change no verdict, and return data, which [`report`](crate::report) words.
//!
//! Suppose that `mutex` stays unknown, and the clause engine has a counterexample to induction with twenty variables.
//! `induction` lays out that instance, resets the variables that do not matter, and finds the components that violate
//! the property. If the budget ends meanwhile, the user loses a hint, but the verdict is the same.
//!
//! | result | modules |
//! | --- | --- |
//! | proved | `idle` for the parts of the model that no run uses; `fairness`; `local_deadlock` |
//! | violated | `lasso`; `local_deadlock` for its stuck components |
//! | unknown | `undecided`, with `obstacles`, `counters`, `induction` and `other_numbers` |
//! | still open | `interim` |

pub(crate) mod counters;
pub(crate) mod fairness;
pub(crate) mod idle;
pub(crate) mod induction;
pub(crate) mod interim;
pub(crate) mod lasso;
pub(crate) mod local_deadlock;
pub(crate) mod obstacles;
pub(crate) mod other_numbers;
pub(crate) mod undecided;
