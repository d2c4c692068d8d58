//! Resolved liveness properties and fairness assumptions.
//!
//! A *run* is either infinite or ends in a state where only unfair actions, if any, are enabled. [`fairness`] has
//! the assumptions, [`action`] lists the actions of each rule, and [`violation`] states what a proof of a property has
//! to refute. A proof of `possible` may state that on a system with a [`marking`].

pub mod action;
pub mod fairness;
pub mod marking;
pub mod numbering;
pub mod print;
pub mod violation;

pub use fairness::Fairness;

use crate::component::{StateId, TypeId};
pub use paramcheck_rewriting_syntax::ast::live::Strength;

/// A list of states of component types, in ascending order.
pub type Places = Vec<(TypeId, StateId)>;

/// A named liveness property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedLiveness {
    /// The name of the property.
    pub name: String,
    /// The canonical text after the `=`. Parsing it gives the same property.
    pub text: String,
    /// The property itself.
    pub form: Liveness,
}

/// A liveness property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Liveness {
    /// `terminates`: every fair run is finite.
    Terminates,
    /// `from ~> to`: on every fair run, a component that is in a state of `from` is in a state of `to` then
    /// or later.
    Response {
        /// The states in which a component is waiting.
        from: Places,
        /// The states in which a component is served.
        to: Places,
    },
    /// `from ~> some to`: on every fair run, if a component is in a state of `from`, then some component is in a state
    /// of `to` then or later.
    ResponseBySome {
        /// The states in which a component is waiting.
        from: Places,
        /// The states in which any component ends the wait.
        to: Places,
    },
    /// `true ~> some t`: at every point of a fair run, some component is in one of these states then or
    /// later.
    Recurs(Places),
    /// `eventually some t`: on every fair run, some component is in one of these states at some point,
    /// possibly at the start.
    Eventually(Places),
    /// `possible some t`: from every reachable global state, a global state is reachable in which some
    /// component is in one of these states.
    PossibleSome(Places),
    /// `possible P.t`: from every reachable global state, each component whose type has one of these states
    /// can reach one of them.
    PossibleEach(Places),
}

impl Liveness {
    /// Whether this is a `possible` property, to which fairness does not apply.
    pub fn is_possibility(&self) -> bool {
        matches!(self, Liveness::PossibleSome(_) | Liveness::PossibleEach(_))
    }
}
