//! Infers the lemmas that a service of real size needs, from the slices of its counterexamples to induction.
//!
//! A scheduler hands out jobs with tokens, and accepts a report only with the current token. Is the output of a finished job
//! that of its last attempt? In a small instance, a SAT solver finds a state in which `on_done(m)` breaks that. Its *slice* has
//! only the message `m`, and the state, the token and the output of `m.job`. The cheapest formula over these that excludes
//! the state, and that holds on many deep runs, is the first lemma:
//!
//! ```text
//! forall m in statuses: m.kind == done & m.token == m.job.token => m.job.output != none
//! ```
//!
//! Its own counterexamples bring the next ones. Nothing here is trusted: the caller proves the lemmas for all sizes, like
//! invariants that the user has written. `docs/internals/slices.md` describes the method.
//!
//! Each module uses only those before it: `tuning`, `model`, `symbolic`, `samples`, `slice`, `separation`, `inference`.

mod inference;
mod model;
mod samples;
mod separation;
mod slice;
mod symbolic;
#[cfg(test)]
mod tests;
mod tuning;

pub use inference::Inference;
pub use model::Unsupported;
use paramcheck_rewriting_protocol::model::Expr;

/// A safety property.
#[derive(Clone, Copy)]
pub enum Property<'a> {
    /// No reachable state satisfies a condition.
    Invariant {
        /// The condition, before its numbers are encoded.
        error: &'a Expr,
    },
    /// No step has a runtime error.
    Fault,
}

/// An inferred invariant.
#[derive(Clone)]
pub struct Lemma {
    /// Its formula in the model's language.
    pub text: String,
    /// Its error condition, with encoded numbers.
    pub error: Expr,
}

/// A property or a lemma of a [`Proposal`].
pub struct Row {
    /// The position of the property, or a greater number for a lemma.
    pub number: usize,
    /// The lemma, unless it is a property.
    pub lemma: Option<Lemma>,
    /// The steps that can affect it.
    pub cells: Vec<Cell>,
}

/// The obligation of a row for one step.
pub struct Cell {
    /// The name of the step.
    pub step: String,
    /// The numbers of the rows that have sufficed as premises in the small instances.
    pub premises: Vec<usize>,
}

/// Some claims that are inductive together in the small instances.
pub struct Proposal {
    /// The positions of the wanted properties among them.
    pub properties: Vec<usize>,
    /// All of them, in the order of their numbers.
    pub rows: Vec<Row>,
}
