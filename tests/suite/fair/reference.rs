//! Liveness properties decided by fixpoints over all markings, without packed states, products or monitors.

use std::collections::HashSet;

use paramcheck_model::live::{Fairness, Liveness, Places, Strength};
use paramcheck_nets::instance::net::{ComponentId, Marking, Net, NetTransitionId};
use paramcheck_nets::system::runs::strength;

type Condition<'a> = &'a dyn Fn(&Marking) -> bool;

/// Whether `net` satisfies `live`. The net must have no quantified interactions.
pub(super) fn holds(net: &Net, live: &Liveness, fairness: &Fairness) -> bool {
    let type_of = |id: ComponentId| net.components()[id].component_type;
    let is_in = |marking: &Marking, id, places: &Places| places.contains(&(type_of(id), marking[id]));
    let all = || net.components().indices();
    let has = |marking: &Marking, places| all().any(|id| is_in(marking, id, places));
    let strength = |id: NetTransitionId| strength(net, fairness, &net.transitions()[id]);
    let reachable = closure(net, [net.initial()], &|_| true);
    let responds = |waits: Condition<'_>, served: Condition<'_>| {
        let waiting = closure(net, reachable.iter().filter(|at| waits(at)).cloned(), &|at| !served(at));
        let may_end = |at: &Marking| net.enabled(at).all(|id| strength(id) == Strength::Unfair);
        !waiting.iter().any(may_end) && !has_fair_cycle(net, waiting, &strength)
    };
    match live {
        Liveness::Terminates => !has_fair_cycle(net, reachable.clone(), &strength),
        Liveness::Eventually(goal) => responds(&|at| *at == net.initial(), &|at| has(at, goal)),
        Liveness::Recurs(goal) => responds(&|_| true, &|at| has(at, goal)),
        Liveness::Response { from, to } => {
            all().all(|id| responds(&|at| is_in(at, id, from), &|at| is_in(at, id, to)))
        }
        Liveness::PossibleSome(goal) => stays_possible(net, &|at| has(at, goal)),
        Liveness::PossibleEach(goal) => all()
            .filter(|&id| goal.iter().any(|place| place.0 == type_of(id)))
            .all(|id| stays_possible(net, &|at| is_in(at, id, goal))),
    }
}

/// The markings that are reachable from `starts` through `admitted` markings.
fn closure(
    net: &Net,
    starts: impl IntoIterator<Item = Marking>,
    admitted: Condition<'_>,
) -> HashSet<Marking> {
    let (mut found, mut open) = (HashSet::new(), Vec::from_iter(starts));
    while let Some(marking) = open.pop() {
        if admitted(&marking) && found.insert(marking.clone()) {
            open.extend(net.steps(&marking).map(|step| step.after(&marking)));
        }
    }
    found
}

/// Whether some subset of `region` is strongly connected, has a step, and starves no transition.
fn has_fair_cycle(
    net: &Net,
    mut region: HashSet<Marking>,
    strength: &dyn Fn(NetTransitionId) -> Strength,
) -> bool {
    let Some(pivot) = region.iter().next().cloned() else { return false };
    let after = |id, at: &Marking| net.fire(id, at).unwrap();
    // The pivot's strongly connected component: the markings reachable from it that lead back to it.
    let later = closure(net, [pivot.clone()], &|at| region.contains(at));
    let mut part = HashSet::from([pivot]);
    while let Some(at) =
        later.iter().find(|at| !part.contains(*at) && net.enabled(at).any(|id| part.contains(&after(id, at))))
    {
        part.insert(at.clone());
    }
    let stays = |id, at: &Marking| net.fire(id, at).is_some_and(|next| part.contains(&next));
    let taken: HashSet<_> =
        net.transitions().indices().filter(|&id| part.iter().any(|at| stays(id, at))).collect();
    let starves = |id| {
        !taken.contains(&id)
            && match strength(id) {
                Strength::Strong => true,
                Strength::Weak => part.iter().all(|at| net.is_enabled(id, at)),
                Strength::Progress | Strength::Unfair => false,
            }
    };
    let lost: Vec<_> = part.iter().filter(|at| taken.is_empty() || net.enabled(at).any(starves)).collect();
    region.retain(|at| !lost.contains(&at));
    lost.is_empty() || has_fair_cycle(net, region, strength)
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
