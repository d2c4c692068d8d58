//! The input and output of a liveness proof, and the setting of one attempt.

use itertools::Itertools;

use paramcheck_certificate::data::live::{LivenessCertificate, Precision};
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::live::{Fairness, Liveness, NamedLiveness};
use paramcheck_model::rule::{Pattern, PatternGroupId, Rule, RuleId, VariableId};
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_nets::instance::net::{ComponentId, Marking, Net, NetTransitionId};
use paramcheck_nets::instance::unfold::{NotUnfolded, try_unfold};
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Stop};

use paramcheck_certificate::data::Certificate;
use paramcheck_model::error::NamedError;

use super::context::Contexts;
use super::graph::{self, Graph, States};
use crate::direct::Direct;
use crate::firing::InteractionFiring;
use crate::outcome::Halt;
use crate::strategy::InvariantChoice;

/// Tries to prove a safety property with lemmas, if the invariants alone have failed.
pub type WithLemmas<'a> = &'a dyn Fn(&System, &NamedError) -> Option<Certificate>;

/// The size of the largest instance that is learned from.
pub(super) const MAX_INSTANCE: usize = 100_000;

/// The engine's result for a liveness property.
#[derive(Clone, Debug)]
pub enum LivenessOutcome {
    /// Every instance satisfies the property.
    Proved(Box<LivenessCertificate>),
    /// There is no proof.
    Open {
        /// The last unrefuted limit; `None` if there were too many configurations to find one.
        limit: Option<Limit>,
        /// The reason why the attempt was stopped, if it was.
        stopped: Option<Stop>,
    },
    /// The engine does not support this system, for the given reason.
    Unsupported(String),
}

/// The eventual behavior of a potential counterexample. Indices refer to the net of `tree`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Limit {
    /// The instance.
    pub tree: RewritingTree,
    /// A recurring marking, or the last marking of a finite run.
    pub marking: Marking,
    /// The transitions that fire infinitely often, in ascending order; empty if the run is finite.
    pub recurring: Vec<NetTransitionId>,
    /// The starving component, if the property is about individual components.
    pub waiting: Option<ComponentId>,
}

impl Limit {
    /// Returns, for each component, the nonempty ascending list of states that it visits infinitely often.
    pub fn visited(&self, net: &Net) -> IndexVec<ComponentId, Vec<StateId>> {
        let mut visited: IndexVec<_, States> = self.marking.iter().map(|_| 0).collect();
        for local_move in self.recurring.iter().flat_map(|&id| &net.transitions()[id].moves) {
            visited[local_move.component] |= graph::bit(local_move.from);
        }
        let states =
            |(id, &all)| if all == 0 { vec![self.marking[id]] } else { graph::members(all).collect() };
        visited.enumerate().map(states).collect()
    }
}

/// The data shared by all attempts to prove one property.
pub(super) struct Query<'a> {
    pub(super) engine: &'a Direct<'a>,
    pub(super) live: &'a NamedLiveness,
    pub(super) fairness: Fairness,
    pub(super) invariants: &'a InvariantChoice,
    pub(super) with_lemmas: WithLemmas<'a>,
    pub(super) graphs: IndexVec<TypeId, Graph>,
    pub(super) contexts: Contexts,
    pub(super) budget: &'a Budget,
}

impl Query<'_> {
    /// Whether a violation involves a starving component.
    pub(super) fn is_about_each(&self) -> bool {
        matches!(self.live.form, Liveness::Response { .. } | Liveness::PossibleEach(_))
    }

    /// The rules that occur in some tree.
    pub(super) fn rules(&self) -> impl Iterator<Item = (RuleId, &Rule)> {
        let system = self.engine.system;
        system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable)
    }

    pub(super) fn unfold(&self, system: &System, tree: &RewritingTree) -> Result<Net, Halt> {
        try_unfold(system, tree, MAX_INSTANCE, self.budget).map_err(|why| match why {
            NotUnfolded::Stopped(stop) => Halt::Stopped(stop),
            NotUnfolded::TooLarge => Halt::Effort,
        })
    }
}

/// The precision and lemmas of one attempt; see [`LivenessCertificate`].
pub(super) struct Setting {
    pub(super) precision: Precision,
    pub(super) never: Vec<Together>,
    pub(super) preferred: Vec<Together>,
}

/// Places of the components that variables of one node are bound to.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Together {
    pub(super) rule: RuleId,
    /// Ascending.
    pub(super) places: Vec<(VariableId, TypeId, StateId)>,
}

impl Together {
    /// Returns the preset of a firing.
    pub(super) fn before(system: &System, firing: &InteractionFiring) -> Self {
        let participants = &system.rules[firing.rule].interactions[firing.interaction].participants;
        let places =
            participants.iter().zip(&firing.combination).map(|(&(_, variable), &(component, id))| {
                (variable, component, system.types[component].transitions[id].from)
            });
        Together { rule: firing.rule, places: places.sorted().collect() }
    }

    pub(super) fn pattern(&self, group: PatternGroupId) -> (RuleId, Pattern) {
        let conditions =
            self.places.iter().map(|&(variable, component, state)| (variable, vec![(component, state)]));
        (self.rule, Pattern { group, conditions: conditions.collect() })
    }
}
