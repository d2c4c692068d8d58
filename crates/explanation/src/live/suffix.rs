//! An instance with its reachable markings, and the facts that are known about a suffix of one of its runs.

use std::collections::BTreeSet;

use itertools::Itertools;

use paramcheck_model::component::StateId;
use paramcheck_model::live::{Fairness, Liveness, Places};
use paramcheck_model::system::System;
use paramcheck_nets::instance::action::FairAction;
use paramcheck_nets::instance::net::{ComponentId, Marking, Net, NetTransitionId};
use paramcheck_nets::system::search;
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Stop};

use crate::fixpoint::reachable;
use crate::sentence;

/// The maximum number of reachable markings of the example instance.
const MAX_MARKINGS: usize = 20_000;

pub(super) type States = BTreeSet<StateId>;

pub(super) struct Instance<'a> {
    pub(super) system: &'a System,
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
    pub(super) fn new(
        system: &'a System,
        net: &'a Net,
        fairness: &Fairness,
        budget: &Budget,
    ) -> Result<Option<Self>, Stop> {
        let mut reachable = Vec::new();
        let has_all = search::reachable(net, MAX_MARKINGS, budget, |marking| reachable.push(marking.clone()));
        budget.check()?;
        let actions =
            net.transitions().iter().map(|transition| FairAction::of(system, net, fairness, transition));
        Ok(has_all.then(|| Instance { system, net, actions: actions.collect(), reachable }))
    }

    /// The cases in which an infinite run could violate the property, each with a description.
    pub(super) fn violations(&self, form: &Liveness) -> Vec<(String, Suffix)> {
        let (net, ids) = (self.net, || self.net.components().indices());
        let states = ids().map(|id| self.reachable.iter().map(|marking| marking[id]).collect()).collect();
        let mut suffix =
            Suffix { states, left: net.transitions().indices().collect(), recurring: Vec::new() };
        let own = |id: ComponentId, places: &Places| -> States {
            places
                .iter()
                .filter(|place| place.0 == net.components()[id].component_type)
                .map(|place| place.1)
                .collect()
        };
        if let Liveness::ResponseBySome { to, .. } = form {
            ids().for_each(|id| suffix.states[id] = &suffix.states[id] - &own(id, to));
        }
        let each = |from: Option<&Places>, to: &Places| {
            let waiting = ids().filter(|&id| !own(id, from.unwrap_or(to)).is_empty()).filter_map(|id| {
                let unserved = suffix.keeping(id, &suffix.states[id] - &own(id, to));
                let states =
                    unserved.reach(net, id, from.map_or(suffix.states[id].clone(), |from| own(id, from)));
                let words = format!("{} waits forever in {}", self.name(id), self.either(id, &states));
                (!states.is_empty()).then(|| (words, suffix.keeping(id, states)))
            });
            waiting.collect()
        };
        let goal = match form {
            Liveness::Terminates => return vec![("a run is infinite".to_owned(), suffix)],
            Liveness::Response { from, to } | Liveness::ResponseBySome { from, to } => {
                return each(Some(from), to);
            }
            Liveness::PossibleEach(to) => return each(None, to),
            Liveness::Recurs(goal) | Liveness::Eventually(goal) | Liveness::PossibleSome(goal) => goal,
        };
        for id in ids() {
            suffix.states[id] = &suffix.states[id] - &own(id, goal);
            if matches!(form, Liveness::Eventually(_)) {
                suffix.states[id] = suffix.reach(net, id, [net.components()[id].initial]);
            }
        }
        let when = if matches!(form, Liveness::Eventually(_)) {
            "no component is ever"
        } else {
            "from some point on, no component is"
        };
        let goal =
            goal.iter().map(|&(component, state)| self.system.state_name(component, state)).join(" or ");
        Vec::from_iter(
            suffix
                .states
                .iter()
                .all(|states| !states.is_empty())
                .then(|| (format!("{when} in {goal}"), suffix)),
        )
    }

    pub(super) fn name(&self, id: ComponentId) -> &str {
        &self.net.components()[id].name
    }

    /// Lists states of a component, as in `` `a` or `b` ``.
    pub(super) fn either<'s>(
        &self,
        id: ComponentId,
        states: impl IntoIterator<Item = &'s StateId>,
    ) -> String {
        let all = &self.system.types[self.net.components()[id].component_type].states;
        sentence::either(states.into_iter().map(|&state| &all[state].name))
    }

    /// The name of a transition, followed by its moves if the name alone is ambiguous.
    pub(super) fn step(&self, id: NetTransitionId) -> String {
        let (all, name) = (self.net.transitions(), self.net.transition_name(self.system, id));
        let own = &all[id];
        if own.interaction.is_none()
            || all
                .iter()
                .filter(|transition| (transition.node, transition.interaction) == (own.node, own.interaction))
                .count()
                == 1
        {
            return name;
        }
        let mut moves = own.moves.iter().map(|step| {
            [step.from, step.to].iter().dedup().map(|state| self.either(step.component, [state])).join(" -> ")
        });
        format!("{name} [{}]", moves.join(", ").replace('`', ""))
    }
}
