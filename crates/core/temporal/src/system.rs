//! Runs of transition systems, the kinds of atoms, and the kinds of fairness.
//!
//! Each position of a run has a letter, the set of atoms that hold there. An atom refers to the current
//! state, the next step or the previous step. A state without steps repeats forever.

/// The part of a run that an atom refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    /// The state at this position.
    State,
    /// The step taken at this position. The atom is false if there is no such step.
    Step,
    /// The step that led to this position. The atom is false at the first position.
    Last,
}

/// A fairness assumption, which excludes some infinite runs. Finite runs are always fair.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Fairness {
    /// All runs are fair.
    #[default]
    None,
    /// Every unit that is eventually always enabled acts infinitely often.
    Weak,
    /// Every unit that is enabled infinitely often acts infinitely often.
    Strong,
}

/// A run with states `S` and steps `M`, such as a counterexample or a path to a runtime error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run<S, M> {
    /// The states, each with the step taken from it. Only the last state may have no step.
    pub positions: Vec<(S, Option<M>)>,
    /// The continuation after the last position.
    pub end: End,
}

/// The continuation of a run after its last position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// The last step leads back to the given position, so the run is a lasso.
    Loop(usize),
    /// No step is enabled in the last state.
    Stops,
    /// The run is a prefix, and may continue in any way.
    Open,
}
