//! Checks the invariants of the engines. This module shares no code with the searches.
//!
//! A proof has two parts. `diagram` or `clauses` verifies that the invariant is inductive in the circuit and excludes the
//! error. `runs` tests that the circuit means the same as the program, and that the invariant contains the states that
//! the program reaches. It makes 100 random runs, or fewer if the search had a very low limit on its `work`.

mod clauses;
mod diagram;
mod runs;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_program::program::Program;
use paramcheck_program::query::Demand;

use crate::bdd::Diagram;
use crate::ic3::Cube;
use crate::{Circuit, Sequential};

/// The reason why an invariant is not accepted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Rejection {
    /// The claim is false. The text is a clause.
    Invalid(String),
    /// A limit was reached, which implies nothing about the claim.
    Stopped(Stop),
}

impl From<Stop> for Rejection {
    fn from(stop: Stop) -> Self {
        Rejection::Stopped(stop)
    }
}

fn require(condition: bool, problem: &str) -> Result<(), Rejection> {
    if condition { Ok(()) } else { Err(Rejection::Invalid(problem.to_owned())) }
}

/// Checks that a diagram contains all reachable states of `program`, and no error if its property is one of safety.
///
/// # Errors
/// It does not, or a limit is reached.
pub fn diagram(
    program: &Program<'_>,
    circuit: &Circuit,
    set: &Diagram,
    work: u64,
    budget: &Budget,
) -> Result<(), Rejection> {
    diagram::check(circuit, set, matches!(program.query.demand, Demand::Never(_)), budget)?;
    runs::compare(program, circuit, &|state| diagram::contains(set, state), work, budget)
}

/// Checks that the complement of some cubes contains all reachable states of `program`, and no error.
///
/// # Errors
/// It does not, or a limit is reached.
pub fn cubes(
    program: &Program<'_>,
    circuit: &Circuit,
    machine: &Sequential,
    cubes: &[Cube],
    work: u64,
    budget: &Budget,
) -> Result<(), Rejection> {
    clauses::check(machine, cubes, budget)?;
    let contains = |state: &[bool]| {
        let latches = machine.latches(state);
        cubes.iter().all(|cube| cube.iter().any(|&(latch, value)| latches[latch] != value))
    };
    runs::compare(program, circuit, &contains, work, budget)
}
