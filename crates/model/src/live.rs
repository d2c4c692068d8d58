//! Live properties, and the fairness under which they are asked, resolved.
//!
//! A *run* is infinite, or ends where nothing but unfair transitions is enabled. The unit of fairness is the net
//! transition: an interaction of a node with one transition per participant, or an internal transition.

pub mod print;

use std::collections::BTreeMap;

use crate::component::{StateId, TransitionId, TypeId};
pub use crate::syntax::ast::live::Strength;

/// States of component types; ascending.
pub type Places = Vec<(TypeId, StateId)>;

/// A live property with its name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedLiveness {
    /// Its name.
    pub name: String,
    /// What stands behind `=`, printed. Read again, it means the same.
    pub text: String,
    /// What it demands.
    pub form: Liveness,
}

/// What is to happen some day.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Liveness {
    /// `terminates`: every fair run ends.
    Terminates,
    /// `from ~> to`: on every fair run, a component in one of `from` is, now or later, in one of `to`.
    Response {
        /// Where it begins to wait.
        from: Places,
        /// Where it is served.
        to: Places,
    },
    /// `true ~> some t`: at every point of a fair run, now or later, somebody is there.
    Recurs(Places),
    /// `eventually some t`: on every fair run somebody is there once, perhaps at the start.
    Eventually(Places),
    /// `possible some t`: from every reachable marking, one with somebody there is reachable.
    PossibleSome(Places),
    /// `possible P.t`: the same for each component by itself whose type has one of these states.
    PossibleEach(Places),
}

impl Liveness {
    /// Whether it says what stays possible: then fairness plays no part.
    pub fn is_possibility(&self) -> bool {
        matches!(self, Liveness::PossibleSome(_) | Liveness::PossibleEach(_))
    }
}

/// Which runs count. By default all that make progress.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fairness {
    /// The transitions of component types that a `fair` or `unfair` names, by their port or as internal ones.
    pub named: BTreeMap<(TypeId, TransitionId), Strength>,
    /// What `*` says: the strength of a net transition of which no part is named.
    pub otherwise: Strength,
}

impl Fairness {
    /// The strength of the net transition with these parts: unfair if one is, else the strongest that is named.
    pub fn of(&self, parts: impl IntoIterator<Item = (TypeId, TransitionId)>) -> Strength {
        let named = parts.into_iter().filter_map(|part| self.named.get(&part).copied());
        let both = |one: Strength, other| {
            if one.min(other) == Strength::Unfair { Strength::Unfair } else { one.max(other) }
        };
        named.reduce(both).unwrap_or(self.otherwise)
    }

    /// With nothing stronger than `most`: a rung.
    #[must_use]
    pub fn at_most(&self, most: Strength) -> Fairness {
        self.map(|strength| strength.min(most))
    }

    /// With this strength for everything that is not unfair.
    #[must_use]
    pub fn throughout(&self, all: Strength) -> Fairness {
        self.map(|strength| if strength == Strength::Unfair { strength } else { all })
    }

    fn map(&self, change: impl Fn(Strength) -> Strength) -> Fairness {
        let named = self.named.iter().map(|(&part, &strength)| (part, change(strength)));
        Fairness { named: named.collect(), otherwise: change(self.otherwise) }
    }
}
