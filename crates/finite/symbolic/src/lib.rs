//! Symbolic model checking of concrete systems. Nothing in this crate knows a modeling language.
//!
//! The input is a [`Program`](paramcheck_program::program::Program), which becomes one Boolean [`Circuit`]. Two engines
//! read it: [`bdd`] computes all reachable states by saturation, and [`ic3`] looks for an inductive invariant. [`random`]
//! runs the program itself. The output is a [`Run`] for the caller to replay, or an invariant for [`check`], which shares
//! no code with the searches. `docs/internals/fixed-sizes.md` describes the methods.

pub mod bdd;
pub mod check;
mod circuit;
mod graph;
pub mod ic3;
pub mod order;
pub mod random;
mod sequential;
mod solve;
mod word;

#[cfg(test)]
mod tests;

pub use circuit::Circuit;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::replay::Counterexample;
pub use sequential::Sequential;
pub use solve::solve;

/// A run of a program, which has not been replayed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The initial values and the steps.
    pub path: Counterexample,
    /// Whether no counterexample has fewer triples.
    pub is_shortest: bool,
}

/// The result of an engine whose invariants have the type `I`.
#[derive(Clone, Debug)]
pub enum Outcome<I> {
    /// The property holds, and this set contains all reachable states.
    Holds(I),
    /// The property is violated.
    Violated(Run),
}

/// The amount of work between two checks of the budget.
const WORK_PER_CHECK: u64 = 1 << 6;

/// The work that a search may still do. One unit is about the cost of one node of a decision diagram.
struct Meter<'a> {
    left: u64,
    budget: &'a Budget,
}

impl Meter<'_> {
    fn spend(&mut self, work: u64) -> Result<(), Stop> {
        let left = self.left.checked_sub(work).ok_or(Stop::Work)?;
        let checks = std::mem::replace(&mut self.left, left) / WORK_PER_CHECK - left / WORK_PER_CHECK;
        if checks > 0 {
            let (_, done) = self.budget.progress.get();
            self.budget.progress.set(done + checks * WORK_PER_CHECK);
            self.budget.spend(checks - 1)?;
        }
        Ok(())
    }
}
