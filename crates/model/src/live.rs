//! Resolved liveness properties and fairness assumptions.
//!
//! A *run* is either infinite or ends in a state where only unfair transitions, if any, are enabled. Fairness
//! applies to each net transition, that is, to an internal transition of one component, or to an interaction
//! of one node with one transition chosen per participant.

pub mod print;

use std::collections::BTreeMap;

use crate::component::{StateId, TransitionId, TypeId};
pub use crate::syntax::ast::live::Strength;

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

/// The fairness assumptions, which select the runs to consider. By default, only progress is assumed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fairness {
    /// The strength of each transition that a `fair` or `unfair` declaration names, by its port or as an
    /// internal transition.
    pub named: BTreeMap<(TypeId, TransitionId), Strength>,
    /// The strength declared for `*`. It applies to a net transition if none of its local transitions is
    /// named.
    pub otherwise: Strength,
}

impl Fairness {
    /// Returns the strength of the net transition that consists of these local transitions. It is unfair if
    /// one of them is unfair, and otherwise has the strongest fairness declared for any of them.
    pub fn of(&self, parts: impl IntoIterator<Item = (TypeId, TransitionId)>) -> Strength {
        let named = parts.into_iter().filter_map(|part| self.named.get(&part).copied());
        let both = |strength: Strength, other| {
            if strength.min(other) == Strength::Unfair { Strength::Unfair } else { strength.max(other) }
        };
        named.reduce(both).unwrap_or(self.otherwise)
    }

    /// Returns these assumptions capped at the fairness level `most`.
    #[must_use]
    pub fn at_most(&self, most: Strength) -> Fairness {
        self.map(|strength| strength.min(most))
    }

    /// Returns these assumptions with the strength `all` for every transition that is not unfair.
    #[must_use]
    pub fn throughout(&self, all: Strength) -> Fairness {
        self.map(|strength| if strength == Strength::Unfair { strength } else { all })
    }

    fn map(&self, change: impl Fn(Strength) -> Strength) -> Fairness {
        let named = self.named.iter().map(|(&part, &strength)| (part, change(strength)));
        Fairness { named: named.collect(), otherwise: change(self.otherwise) }
    }
}
