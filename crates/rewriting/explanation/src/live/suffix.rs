//! An instance with its reachable markings, and the facts that are known about a suffix of one of its runs.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_rewriting_engine::nets::system::search;
use paramcheck_rewriting_instance::action::FairAction;
use paramcheck_rewriting_instance::net::{ComponentId, Marking, Move, Net, NetTransitionId};
use paramcheck_rewriting_model::component::StateId;
use paramcheck_rewriting_model::live::Places;
use paramcheck_rewriting_model::live::violation::{Exclusion, Violation};
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Stop};

use super::Proved;
use crate::fixpoint::reachable;

/// The maximum number of reachable markings of the example instance.
const MAX_MARKINGS: usize = 20_000;

pub(super) type States = BTreeSet<StateId>;

pub(super) struct Instance<'a> {
    pub(super) proved: Proved<'a>,
    pub(super) net: &'a Net,
    pub(super) actions: IndexVec<NetTransitionId, FairAction>,
    pub(super) reachable: Vec<Marking>,
}

/// The facts that are known about a run from some point on.
#[derive(Clone)]
pub(super) struct Suffix {
    /// The states that each component may still visit.
    pub(super) states: IndexVec<ComponentId, States>,
    /// The transitions that may still fire, in ascending order.
    pub(super) left: Vec<NetTransitionId>,
    /// The transitions that are assumed to fire infinitely often.
    pub(super) recurring: Vec<NetTransitionId>,
}

impl Suffix {
    /// Returns a copy in which a component is restricted to `states`.
    pub(super) fn keeping(&self, id: ComponentId, states: States) -> Suffix {
        let mut suffix = self.clone();
        suffix.states[id] = states;
        suffix
    }

    /// The states that a component can reach from `start` by the remaining transitions.
    pub(super) fn reach(
        &self,
        net: &Net,
        id: ComponentId,
        start: impl IntoIterator<Item = StateId>,
    ) -> States {
        let moves = self.left.iter().flat_map(|&transition| &net.transitions()[transition].moves);
        let moves = moves.filter(|step| step.component == id).collect_vec();
        let is_possible = |state: &StateId| self.states[id].contains(state);
        reachable(start.into_iter().filter(is_possible), |state| {
            moves.iter().filter(move |step| step.from == state).map(|step| step.to).filter(is_possible)
        })
    }
}

impl<'a> Instance<'a> {
    /// Explores the instance. Returns `None` if it has too many reachable markings.
    pub(super) fn new(proved: Proved<'a>, net: &'a Net, budget: &Budget) -> Result<Option<Self>, Stop> {
        let mut reachable = Vec::new();
        let has_all = search::reachable(net, MAX_MARKINGS, budget, |marking| reachable.push(marking.clone()));
        budget.check()?;
        let actions = net
            .transitions()
            .iter()
            .map(|transition| FairAction::of(proved.system, net, proved.fairness, transition));
        Ok(has_all.then(|| Instance { proved, net, actions: actions.collect(), reachable }))
    }

    /// Whether a step makes its action count as enabled, which a product may not know.
    pub(super) fn is_certain(&self, id: NetTransitionId) -> bool {
        let key = |own: &Move| (self.net.components()[own.component].component_type, own.transition);
        self.net.transitions()[id].moves.iter().all(|own| !self.proved.fairness.uncertain.contains(&key(own)))
    }

    /// Whether a violating run is known to avoid a marking.
    pub(super) fn is_forbidden(&self, marking: &Marking) -> bool {
        let ids = || self.net.components().indices();
        let is_in = |id: ComponentId, places: &Places| {
            places.contains(&(self.net.components()[id].component_type, marking[id]))
        };
        self.proved.violation.forbidden.iter().any(|exclusion| match exclusion {
            Exclusion::Pair { first, second, is_ordered: false } => {
                ids().any(|own| is_in(own, first) && ids().any(|other| other != own && is_in(other, second)))
            }
            Exclusion::Alone { own: Some(places), others } => {
                ids().any(|own| is_in(own, places) && ids().all(|other| other == own || is_in(other, others)))
            }
            _ => false,
        })
    }

    /// The cases in which an infinite run could violate the property, each with a description.
    pub(super) fn violations(&self, violation: &Violation) -> Vec<(String, Suffix)> {
        let net = self.net;
        let ids = || self.net.components().indices();
        let own = |id: ComponentId, places: &Places| -> States {
            places
                .iter()
                .filter(|place| place.0 == net.components()[id].component_type)
                .map(|place| place.1)
                .collect()
        };
        let visited = |id| self.reachable.iter().map(|marking| marking[id]).collect::<States>();
        let states = ids().map(|id| &visited(id) - &own(id, &violation.avoided)).collect();
        let mut suffix =
            Suffix { states, left: net.transitions().indices().collect(), recurring: Vec::new() };
        if let Some(waiting) = &violation.waiting {
            let cases = ids().filter_map(|id| {
                let unserved = suffix.keeping(id, &suffix.states[id] - &own(id, &violation.serving));
                let states = unserved.reach(net, id, own(id, waiting));
                let words = match self.is_shared(id) {
                    true => "the right side of `~>` never holds again".to_owned(),
                    false => format!("{} waits forever in {}", self.name(id), self.either(id, &states)),
                };
                (!states.is_empty()).then(|| (words, suffix.keeping(id, states)))
            });
            return cases.collect();
        }
        for id in ids().filter(|_| violation.is_from_start) {
            suffix.states[id] = suffix.reach(net, id, [net.components()[id].initial]);
        }
        // The states of a product that copy one state of the protocol begin with its name.
        let names = violation
            .avoided
            .iter()
            .map(|&(component, state)| self.proved.system.state_name(component, state));
        let goal = names.filter_map(|name| name.split(',').next().map(str::to_owned)).unique().join(" or ");
        let words = match violation {
            Violation { is_infinite: true, .. } => "a run is infinite".to_owned(),
            Violation { is_from_start: true, .. } => format!("no component is ever in {goal}"),
            _ => format!("from some point on, no component is in {goal}"),
        };
        Vec::from_iter(suffix.states.iter().all(|states| !states.is_empty()).then_some((words, suffix)))
    }
}
