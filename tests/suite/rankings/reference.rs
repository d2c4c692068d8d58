//! A naive implementation of the proof rule about limits, for one instance. It tries every set of
//! transitions, every marking and all small weights.

use std::collections::BTreeSet;

use itertools::Itertools;

use paramcheck_model::component::StateId;
use paramcheck_model::live::{Fairness, Liveness, Places, Strength};
use paramcheck_model::system::System;
use paramcheck_nets::instance::net::{ComponentId, Marking, Move, Net, NetTransition};
use paramcheck_nets::system::search::reachable;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;

/// A variant of the proof rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reading {
    /// Uses exactly the reachable markings, and a marking before every transition. At least as strong as the
    /// engine.
    Exact,
    /// Uses no invariants and weights up to 1, and treats strong fairness as weak. At most as strong as the
    /// engine.
    Coarse,
    // The unsound variants.
    AllPlacesOfWhoStays,
    WeakNeedsAllParticipants,
    StrongOnTheProduct,
    WeakIsStrong,
    NoRunEnds,
    IdleStepsDropped,
    UnfairMakesProgress,
    InteractionReadOneByOne,
}

type Place = (ComponentId, StateId);
type Step<'n> = (&'n NetTransition, Strength);

pub(super) struct Reference<'n> {
    system: &'n System,
    net: &'n Net,
    reading: Reading,
    steps: Vec<Step<'n>>,
    markings: Vec<Marking>,
}

fn before(step: &NetTransition) -> Vec<Place> {
    step.moves.iter().map(|one| (one.component, one.from)).collect()
}

fn after(step: &NetTransition) -> Vec<Place> {
    step.moves.iter().map(|one| (one.component, one.to)).collect()
}

fn enables(marking: &Marking, step: &NetTransition) -> bool {
    step.moves.iter().all(|one| marking[one.component] == one.from)
}

fn closure(start: impl IntoIterator<Item = StateId>, edges: &[(StateId, StateId)]) -> BTreeSet<StateId> {
    let mut found = BTreeSet::from_iter(start);
    while let Some(edge) = edges.iter().find(|edge| found.contains(&edge.0) && !found.contains(&edge.1)) {
        found.insert(edge.1);
    }
    found
}

impl<'n> Reference<'n> {
    pub(super) fn new(system: &'n System, net: &'n Net, fairness: &Fairness, reading: Reading) -> Self {
        let part = |one: &Move| (net.components()[one.component].component_type, one.transition);
        let written = |step: &NetTransition| fairness.of(step.moves.iter().map(part));
        let strength = |step: &NetTransition| match (reading, written(step)) {
            (Reading::Coarse, Strength::Strong) => Strength::Weak,
            (Reading::WeakIsStrong, Strength::Weak) => Strength::Strong,
            (Reading::UnfairMakesProgress, Strength::Unfair) => Strength::Progress,
            (Reading::InteractionReadOneByOne, own) => net
                .transitions()
                .iter()
                .filter(|it| it.interaction == step.interaction)
                .map(written)
                .fold(own, Ord::max),
            (_, own) => own,
        };
        let steps = net
            .transitions()
            .iter()
            .filter(|it| reading != Reading::IdleStepsDropped || before(it) != after(it));
        let markings = if reading == Reading::Coarse {
            let states = net
                .components()
                .iter()
                .map(|it| system.types[it.component_type].states.indices().collect_vec());
            states.multi_cartesian_product().map(Marking::from_iter).collect()
        } else {
            let mut all = Vec::new();
            assert!(reachable(net, usize::MAX, &Budget::unlimited(), |marking| all.push(marking.clone())));
            all
        };
        Reference {
            system,
            net,
            reading,
            steps: steps.map(|step| (step, strength(step))).collect(),
            markings,
        }
    }

    /// For each limit that is not refuted, the places that it visits and whether the run is infinite.
    pub(super) fn limits(&self) -> Vec<(BTreeSet<Place>, bool)> {
        let mut found = Vec::new();
        for chosen in 0..1_usize << self.steps.len() {
            let those = |bit| {
                (0..self.steps.len()).filter(move |at| chosen >> at & 1 == bit).map(|at| self.steps[at])
            };
            let (fired, others) = (those(1).map(|step| step.0).collect_vec(), those(0).collect_vec());
            let touched: BTreeSet<Place> =
                fired.iter().flat_map(|step| [before(step), after(step)]).flatten().collect();
            if !Self::is_connected(&touched, &fired) {
                continue;
            }
            let visited = self.markings.iter().map(|marking| {
                let resting =
                    marking.enumerate().filter(|(id, _)| touched.iter().all(|place| place.0 != *id));
                &touched | &resting.map(|(id, &state)| (id, state)).collect()
            });
            let fair =
                visited.unique().filter(|visited| self.is_fair(visited, &fired, &others)).collect_vec();
            if !fair.is_empty() && !self.has_ranking(&fired) {
                found.extend(fair.into_iter().map(|visited| (visited, chosen != 0)));
            }
        }
        found
    }

    fn is_connected(touched: &BTreeSet<Place>, fired: &[&NetTransition]) -> bool {
        touched.iter().all(|&(id, state)| {
            let moves = fired.iter().flat_map(|step| &step.moves).filter(|one| one.component == id);
            let reached = closure([state], &moves.map(|one| (one.from, one.to)).collect_vec());
            touched.iter().all(|other| other.0 != id || reached.contains(&other.1))
        })
    }

    /// Whether the limit satisfies progress, weak fairness and strong fairness.
    fn is_fair(&self, visited: &BTreeSet<Place>, fired: &[&NetTransition], others: &[Step<'_>]) -> bool {
        let stays = |place: &Place| visited.iter().filter(|it| it.0 == place.0).count() == 1;
        let is_fixed = |place: &Place| stays(place) && visited.contains(place);
        let at_least = |least| others.iter().filter(move |step| step.1 >= least).map(|step| step.0);
        if fired.is_empty() {
            return self.reading != Reading::NoRunEnds
                && !at_least(Strength::Progress).any(|step| before(step).iter().all(is_fixed));
        }
        let is_always_enabled = |step| match self.reading {
            Reading::WeakNeedsAllParticipants => before(step).iter().any(is_fixed),
            _ => before(step).iter().all(is_fixed),
        };
        let is_there = |place: &Place| match self.reading {
            Reading::AllPlacesOfWhoStays => stays(place),
            Reading::StrongOnTheProduct => visited.contains(place),
            _ => is_fixed(place),
        };
        let is_often_enabled = |step| {
            let mut seen = fired.iter().flat_map(|one| [before(one), after(one)]);
            seen.any(|seen| before(step).iter().all(|place| seen.contains(place) || is_there(place)))
        };
        let may_recur = |marking: &Marking| {
            marking.enumerate().all(|(id, &state)| visited.contains(&(id, state)))
                && !at_least(Strength::Strong).any(|step| enables(marking, step))
        };
        !at_least(Strength::Weak).any(is_always_enabled)
            && !at_least(Strength::Strong).any(is_often_enabled)
            && fired
                .iter()
                .all(|step| self.markings.iter().any(|marking| enables(marking, step) && may_recur(marking)))
    }

    fn has_ranking(&self, fired: &[&NetTransition]) -> bool {
        let base: i64 = if self.reading == Reading::Exact { 4 } else { 2 };
        (0..base.pow(self.net.place_count() as u32)).any(|digits| {
            let weight = |id, state| digits / base.pow(self.net.place(id, state).index() as u32) % base;
            let change = |one: &Move| weight(one.component, one.to) - weight(one.component, one.from);
            let mut changes = fired.iter().map(|step| step.moves.iter().map(change).sum::<i64>());
            changes.clone().all(|change| change <= 0) && changes.any(|change| change < 0)
        })
    }

    /// Whether a run with this limit may violate the property, which must not be a `possible` property.
    pub(super) fn may_violate(&self, form: &Liveness, (visited, goes_on): &(BTreeSet<Place>, bool)) -> bool {
        let keeps_to = |id: ComponentId, is_start: &dyn Fn(StateId) -> bool, goal: &Places| {
            let component = self.net.components()[id].component_type;
            let states = self
                .markings
                .iter()
                .map(|it| it[id])
                .filter(|&it| !goal.contains(&(component, it)))
                .collect_vec();
            let edges = self.system.types[component].transitions.iter().map(|one| (one.from, one.to));
            let edges = edges.filter(|edge| states.contains(&edge.1)).collect_vec();
            let reached = closure(states.into_iter().filter(|&it| is_start(it)), &edges);
            visited.iter().all(|place| place.0 != id || reached.contains(&place.1))
        };
        let mut all = self.net.components().enumerate();
        match form {
            Liveness::Terminates => *goes_on,
            Liveness::Response { from, to } => {
                all.any(|(id, it)| keeps_to(id, &|state| from.contains(&(it.component_type, state)), to))
            }
            Liveness::Recurs(goal) => all.all(|(id, _)| keeps_to(id, &|_| true, goal)),
            Liveness::Eventually(goal) => {
                all.all(|(id, it)| keeps_to(id, &|state| state == it.initial, goal))
            }
            Liveness::PossibleSome(_) | Liveness::PossibleEach(_) => unreachable!("not asked"),
        }
    }
}
