//! Liveness properties decided by fixpoints over all markings, without packed states, products or monitors.

use std::collections::HashSet;

use itertools::Itertools;
use paramcheck_rewriting_rules::live::{Fairness, Liveness, Places, Strength};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::action::FairAction;
use paramcheck_rewriting_unfolding::net::{ComponentId, Marking, Net, NetTransitionId};

type Condition<'a> = &'a dyn Fn(&Marking) -> bool;

/// An action, as a list of transitions.
#[derive(Clone)]
pub(crate) struct Action {
    pub strength: Strength,
    pub steps: Vec<NetTransitionId>,
}

/// A net without quantified interactions, and its actions.
pub(crate) struct Semantics<'a> {
    pub net: &'a Net,
    pub actions: Vec<Action>,
}

impl<'a> Semantics<'a> {
    pub(crate) fn new(system: &System, net: &'a Net, fairness: &Fairness) -> Self {
        let groups = net
            .transitions()
            .indices()
            .into_group_map_by(|id| FairAction::of(system, net, fairness, &net.transitions()[*id]));
        let actions = groups.into_iter().map(|(action, steps)| Action { strength: action.strength, steps });
        Semantics { net, actions: actions.sorted_by_key(|action| action.steps[0]).collect() }
    }

    pub(super) fn holds(&self, live: &Liveness) -> bool {
        self.holds_unless(live, &|region| self.has_fair_cycle(region.clone()))
    }

    /// Whether the net satisfies `live`, if `has_cycle` says which sets of markings contain a fair cycle.
    pub(crate) fn holds_unless(
        &self,
        live: &Liveness,
        has_cycle: &dyn Fn(&HashSet<Marking>) -> bool,
    ) -> bool {
        let net = self.net;
        let type_of = |id: ComponentId| net.components()[id].component_type;
        let is_in = |marking: &Marking, id, places: &Places| places.contains(&(type_of(id), marking[id]));
        let all = || net.components().indices();
        let has = |marking: &Marking, places| all().any(|id| is_in(marking, id, places));
        let reachable = closure(net, [net.initial()], &|_| true);
        let responds = |waits: Condition<'_>, served: Condition<'_>| {
            let waiting = closure(net, reachable.iter().filter(|at| waits(at)).cloned(), &|at| !served(at));
            let may_end = |at: &Marking| {
                self.actions.iter().all(|own| own.strength == Strength::Unfair || !self.enables(at, own))
            };
            !waiting.iter().any(may_end) && !has_cycle(&waiting)
        };
        match live {
            Liveness::Terminates => !has_cycle(&reachable),
            Liveness::Eventually(goal) => responds(&|at| *at == net.initial(), &|at| has(at, goal)),
            Liveness::Recurs(goal) => responds(&|_| true, &|at| has(at, goal)),
            Liveness::Response { from, to } => {
                all().all(|id| responds(&|at| is_in(at, id, from), &|at| is_in(at, id, to)))
            }
            Liveness::ResponseBySome { from, to } => responds(&|at| has(at, from), &|at| has(at, to)),
            Liveness::PossibleSome(goal) => stays_possible(net, &|at| has(at, goal)),
            Liveness::PossibleEach(goal) => all()
                .filter(|&id| goal.iter().any(|place| place.0 == type_of(id)))
                .all(|id| stays_possible(net, &|at| is_in(at, id, goal))),
        }
    }

    fn enables(&self, marking: &Marking, action: &Action) -> bool {
        action.steps.iter().any(|id| self.net.is_enabled(*id, marking))
    }

    /// Whether some subset of `region` is strongly connected, has a step, and starves no action.
    fn has_fair_cycle(&self, mut region: HashSet<Marking>) -> bool {
        let (net, Some(pivot)) = (self.net, region.iter().next().cloned()) else { return false };
        let after = |id, at: &Marking| net.fire(id, at).unwrap();
        // The pivot's strongly connected component: the markings reachable from it that lead back to it.
        let later = closure(net, [pivot.clone()], &|at| region.contains(at));
        let mut part = HashSet::from([pivot]);
        while let Some(at) = later
            .iter()
            .find(|at| !part.contains(*at) && net.enabled(at).any(|id| part.contains(&after(id, at))))
        {
            part.insert(at.clone());
        }
        let stays = |id: &NetTransitionId| {
            part.iter().any(|at| net.fire(*id, at).is_some_and(|next| part.contains(&next)))
        };
        let (taken, mut idle): (Vec<_>, Vec<_>) =
            self.actions.iter().partition(|own| own.steps.iter().any(stays));
        idle.retain(|own| match own.strength {
            Strength::Strong => true,
            Strength::Weak => part.iter().all(|at| self.enables(at, own)),
            Strength::Progress | Strength::Unfair => false,
        });
        let lost = part
            .iter()
            .filter(|at| taken.is_empty() || idle.iter().any(|own| self.enables(at, own)))
            .collect_vec();
        region.retain(|at| !lost.contains(&at));
        lost.is_empty() || self.has_fair_cycle(region)
    }
}

/// The markings that are reachable from `starts` through `admitted` markings.
fn closure(
    net: &Net,
    starts: impl IntoIterator<Item = Marking>,
    admitted: Condition<'_>,
) -> HashSet<Marking> {
    let mut found = HashSet::new();
    let mut open = Vec::from_iter(starts);
    while let Some(marking) = open.pop() {
        if admitted(&marking) && found.insert(marking.clone()) {
            open.extend(net.steps(&marking).map(|step| step.after(&marking)));
        }
    }
    found
}

fn stays_possible(net: &Net, goal: Condition<'_>) -> bool {
    let next = |marking: &Marking| net.steps(marking).map(|step| step.after(marking)).collect::<Vec<_>>();
    let mut lost = closure(net, [net.initial()], &|_| true);
    loop {
        let before = lost.clone();
        lost.retain(|marking| !goal(marking) && next(marking).iter().all(|next| before.contains(next)));
        if lost.len() == before.len() {
            return lost.is_empty();
        }
    }
}
