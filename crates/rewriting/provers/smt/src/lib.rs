//! Checks that the invariants of a protocol are inductive as they are written, by an SMT solver.
//!
//! Take a bank with the invariant `sum(a in Account: a.balance) == total`, and an action that moves an amount between two accounts. One
//! query says that the invariant holds before that step, and fails after it. An axiom adds that the sum changes only by the changes at
//! these two accounts. The solver reports `unsat`, so the action preserves the invariant.
//!
//! `export` translates the *ideal* protocol, whose numbers have no bound, to the formulas of `term`. `export::sums`
//! adds the sum axioms, and `script` prints the queries. `prove` passes them to a [`Solver`]. These parts are trusted,
//! like the solver, because a proof has no certificate.
//!
//! `unroll` expands the same formulas in one instance. `counterexample` uses that to find a counterexample to induction,
//! and `validation` to compare them with the reference semantics.
//! `docs/internals/smt.md` has the argument.

mod counterexample;
mod export;
mod prove;
mod script;
mod solver;
mod term;
mod unroll;
mod validation;

pub use counterexample::Counterexample;
pub use export::{Export, Moment, NoExport, Property};
pub use prove::{Gap, Outcome, Premises};
pub use solver::{Solver, SolverFailure};
pub use validation::NotValidated;
