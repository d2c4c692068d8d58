//! A network invariant: for each predicate, finitely many automata that bound the behavior of its subtrees.
//!
//! The visible steps of a subtree are those that involve its parameters. The claim is that each subtree has a [`Class`]
//! that accepts all its sequences of visible steps, and that lists what can be observed after each of them. This is the
//! stable-failures model (Roscoe, 1998), with counts of components in addition.

use serde::{Deserialize, Serialize};

/// A visible step: ports of parameters, as pairs of a position and a name, in ascending order.
///
/// If the parameters are owned, their components take these ports together, for an interaction outside the subtree. If
/// they are borrowed, an interaction inside needs these ports.
pub type Action = Vec<(usize, String)>;

/// The claim for one predicate.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Behaviors {
    /// The predicate's name.
    pub predicate: String,
    /// The actions on owned parameters that a context may use. The automata omit all others.
    pub offered: Vec<Action>,
    /// The automata.
    pub classes: Vec<Class>,
}

/// A deterministic automaton, whose first state is initial.
pub type Class = Vec<State>;

/// A state of a [`Class`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct State {
    /// The actions that may follow, each with the position of the next state.
    pub steps: Vec<(Action, usize)>,
    /// The observations that are possible.
    pub observations: Vec<Observation>,
}

/// The part of a subtree's state that an error condition depends on.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Observation {
    /// The value of each count in the error, from left to right, but at most the least value that decides it. For
    /// `deadlock`, the components that are not in a final state are counted, up to 1.
    pub counts: Vec<u64>,
    /// If the error mentions `deadlock` and the state may have no hidden step: actions that are enabled in it.
    pub ready: Option<Vec<Action>>,
}
