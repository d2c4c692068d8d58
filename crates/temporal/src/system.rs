//! Runs of transition systems, and the kinds of atoms and of fairness.
//!
//! At each position of a run, a letter says which atoms hold. An atom is about the state, the step that is taken in
//! it, or the step that led to it. A state without steps repeats forever.

/// What an atom is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Kind {
    /// The state at this position.
    State,
    /// The step that is taken at this position; false where none is.
    Step,
    /// The step that led to this position; false at the first one.
    Last,
}

/// Which runs without end count. Runs that end always do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Fairness {
    /// All.
    #[default]
    None,
    /// Those in which no unit stops acting forever while it can act in every state.
    Weak,
    /// Those in which no unit stops acting forever while it can act infinitely often.
    Strong,
}

/// A run: evidence for a violation, or the way to a fault.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run<S, M> {
    /// The states, each with the step that is taken in it. Only the last one may have none.
    pub positions: Vec<(S, Option<M>)>,
    /// How it goes on.
    pub end: End,
}

/// How a run goes on behind its last position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum End {
    /// The step of the last position leads to the state of this one, and so on forever.
    Loop(usize),
    /// No step is possible in the last state.
    Stops,
    /// However it goes on.
    Open,
}
