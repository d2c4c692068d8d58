//! States that no rule distinguishes, for proofs that write [`UNOBSERVED`] in their place.
//!
//! A state contributes to counts, terms and sets where its component is created. After that, only the items
//! of rules inspect it. If these are all patterns, the states of a type that no pattern names are equivalent,
//! and the first one represents them all. The checker computes these states itself, and never reads them from
//! the certificate.

use paramcheck_rewriting_rules::component::{StateId, TypeId};
use rustc_hash::{FxHashMap, FxHashSet};

use super::base::TypedState;
use super::premises::occurring_rules;
use super::query::{Item, Query};
use crate::data::{Proof, UNOBSERVED};

/// The representative of each state. By default, each state represents itself.
#[derive(Debug, Default)]
pub(super) struct Unobserved {
    observed: FxHashSet<TypedState>,
    first: FxHashMap<TypeId, StateId>,
}

impl Unobserved {
    /// Computes the unobserved states. There are none unless `proof` uses them and only patterns inspect
    /// states.
    pub(super) fn of(query: &Query<'_>, proof: &Proof) -> Self {
        let mut places = proof.configurations.iter().flat_map(|configuration| &configuration.places);
        if query.follows_enabling() || !places.any(|place| place.state == UNOBSERVED) {
            return Self::default();
        }
        let mut observed = FxHashSet::default();
        for (_, item) in occurring_rules(query.system).into_iter().flat_map(|rule| query.items(rule)) {
            match item {
                Item::Pattern { matches, .. } => observed.extend(matches.into_iter().flatten()),
                Item::Interaction { .. } | Item::Tie { .. } => {}
            }
        }
        let first = query.system.types.enumerate().filter_map(|(component, definition)| {
            definition
                .states
                .indices()
                .map(|state| (component, state))
                .find(|place| !observed.contains(place))
        });
        Unobserved { first: first.collect(), observed }
    }

    /// The state that stands for the unobserved ones of a type, if it has any.
    pub(super) fn first(&self, component: TypeId) -> Option<StateId> {
        self.first.get(&component).copied()
    }

    /// The place that rows show for a component in `state`.
    pub(super) fn shown(&self, component: TypeId, state: StateId) -> TypedState {
        match self.first(component) {
            Some(first) if !self.observed.contains(&(component, state)) => (component, first),
            _ => (component, state),
        }
    }
}
