//! The contents of a proof by clauses. A *clause* says that no reachable state is in some cube.

use crate::logic::cube::Cube;
use crate::logic::formula::{Atom, Name};
use crate::logic::theory::StepId;

/// A proof that no reachable state is in a goal.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Proof {
    /// The cubes of the clauses. Together, the clauses are an inductive invariant.
    pub clauses: Vec<Cube>,
    /// The cubes that contain no initial state. Each needs a proof by the tree engine.
    pub starts: Vec<Cube>,
    /// The cubes that contain no reachable error state. Each may rely on the earlier ones.
    pub splits: Vec<Split>,
}

/// A cube that contains no reachable error state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Split {
    /// The cube.
    pub cube: Cube,
    /// The case distinction that shows it.
    pub by: Cases,
}

/// A case distinction. That by a disabled step is exhaustive only in a deadlock.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cases {
    /// The reasons why a step is disabled, with these elements as its parameters that are components.
    Disabled(StepId, Vec<Name>),
    /// The values of an atom: the witnesses of a witness variable, or the targets of a reference.
    Values(Atom),
}

/// The extent of a search for a proof.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Depth {
    /// Only the first attempts, with little work.
    Quick,
    /// All attempts.
    Full,
}
