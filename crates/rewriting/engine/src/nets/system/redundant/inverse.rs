//! Transitions that only reverse others.
//!
//! Let t be the only transition that puts component c into the noninitial state q, and let no transition
//! require q without leaving it. While c is in q, it has not moved since t. Suppose that the other components
//! that t moved cannot have moved since then either. Then no later step depends on the last t, so it can be
//! removed from any run to such a marking. The marking with t's effect reversed is therefore reachable in one
//! step fewer: t *can be undone* in q.
//!
//! A transition whose effect is to undo a sequence of such transitions leads to a marking nearer to the
//! initial one, so it is redundant. An example is a dining philosopher who puts down both forks.
//!
//! The *concurrency relation*, the pairs of places that may be marked together, shows that the other
//! components cannot have moved. It is over-approximated by propagating pairs through transitions (Kovalyov,
//! *Concurrency relations and the safety problem for Petri nets*, 1992), which is sound here.

use fixedbitset::FixedBitSet;
use paramcheck_rewriting_instance::net::{
    ComponentId, Move, Net, NetPlaceId, NetTransition, NetTransitionId,
};
use paramcheck_rewriting_model::component::StateId;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::{Budget, Stop};

/// The analysis is skipped if the number of transitions times the words per set of places exceeds this.
const MAX_WORK: usize = 1 << 14;
/// The maximum number of transitions that one transition may undo.
const MAX_INVERSES: usize = 64;

/// The transitions that are redundant everywhere.
///
/// # Errors
/// The budget is exhausted.
pub(super) fn redundant(net: &Net, budget: &Budget) -> Result<Vec<NetTransitionId>, Stop> {
    if net.transitions().len() * net.place_count().div_ceil(64) > MAX_WORK {
        return Ok(Vec::new());
    }
    let undoable = undoable(net, budget)?;
    let mut found = Vec::new();
    let mut step = budget.pace();
    for (id, transition) in net.transitions().enumerate() {
        step()?;
        if reverses(net, &undoable, transition) {
            found.push(id);
        }
    }
    Ok(found)
}

/// Whether a transition has the effect of some others undone.
fn reverses(
    net: &Net,
    undoable: &IndexVec<NetPlaceId, Option<NetTransitionId>>,
    transition: &NetTransition,
) -> bool {
    let mut at: Vec<(ComponentId, StateId)> =
        transition.moves.iter().map(|m| (m.component, m.from)).collect();
    let mut undone = 0;
    loop {
        let mut moved = at.iter().zip(&transition.moves).filter(|(now, m)| now.1 != m.to).peekable();
        if moved.peek().is_none() {
            return undone > 0;
        }
        // The places that an undone transition marks must be known to be marked.
        let is_there = |m: &&Move| m.from == m.to || at.contains(&(m.component, m.to));
        let next = moved
            .filter_map(|(now, _)| undoable[net.place(now.0, now.1)])
            .find(|last| net.transitions()[*last].moves.iter().all(|m| is_there(&m)));
        let Some(last) = next.filter(|_| undone < MAX_INVERSES) else { return false };
        undone += 1;
        for m in net.transitions()[last].moves.iter().filter(|m| m.from != m.to) {
            if let Some(now) = at.iter_mut().find(|now| now.0 == m.component) {
                now.1 = m.from;
            }
        }
    }
}

/// For each place, the transition that can be undone while it is marked.
fn undoable(net: &Net, budget: &Budget) -> Result<IndexVec<NetPlaceId, Option<NetTransitionId>>, Stop> {
    let together = Concurrency::new(net, budget)?;
    let mut undoable = net.per_place(None);
    let mut step = budget.pace();
    for component in net.components().indices() {
        let moves = || {
            let transitions = net.transitions_of(component).iter();
            transitions.flat_map(move |&id| {
                let own = net.transitions()[id].moves.iter().filter(move |m| m.component == component);
                own.map(move |m| (id, m))
            })
        };
        for state in (0..net.components()[component].state_count).map(StateId::new) {
            step()?;
            let mut entering = moves().filter(|(_, m)| m.to == state);
            let (Some((last, m)), None) = (entering.next(), entering.next()) else { continue };
            let is_initial = net.components()[component].initial == state;
            if !is_initial && m.from != state && stays(net, &together, last, component, state) {
                undoable[net.place(component, state)] = Some(last);
            }
        }
    }
    Ok(undoable)
}

/// Whether all components that `last` moves remain in their target states for as long as `component` remains
/// in `state`.
fn stays(
    net: &Net,
    together: &Concurrency,
    last: NetTransitionId,
    component: ComponentId,
    state: StateId,
) -> bool {
    let moved = net.transitions()[last].moves.iter().filter(|m| m.from != m.to && m.component != component);
    let mut next = moved.flat_map(|moved| {
        net.transitions_of(moved.component).iter().filter(move |id| {
            let moves = &net.transitions()[**id].moves;
            // A transition that involves `component` itself takes it out of `state`.
            moves.iter().any(|m| (m.component, m.from) == (moved.component, moved.to))
                && moves.iter().all(|m| m.component != component)
        })
    });
    let own = net.place(component, state);
    next.all(|id| {
        let mut moves = net.transitions()[*id].moves.iter();
        moves.any(|m| !together.has(own, net.place(m.component, m.from)))
    })
}

/// The concurrency relation: pairs of places that may be marked together.
struct Concurrency {
    /// For each place, the places that may be marked together with it.
    rows: IndexVec<NetPlaceId, FixedBitSet>,
}

impl Concurrency {
    fn new(net: &Net, budget: &Budget) -> Result<Concurrency, Stop> {
        let mut together = Concurrency { rows: net.per_place(FixedBitSet::with_capacity(net.place_count())) };
        let initial = net.components().enumerate().map(|(id, component)| net.place(id, component.initial));
        let initial: Vec<NetPlaceId> = initial.collect();
        for &row in &initial {
            together.rows[row].extend(initial.iter().map(|place| place.index()));
        }
        let mut step = budget.pace();
        loop {
            let mut has_changed = false;
            for transition in net.transitions() {
                step()?;
                has_changed |= together.fire(net, transition);
            }
            if !has_changed {
                return Ok(together);
            }
        }
    }

    fn has(&self, one: NetPlaceId, other: NetPlaceId) -> bool {
        self.rows[one].contains(other.index())
    }

    /// Adds the pairs that are marked together after `transition`, if it may fire. Returns whether any is
    /// new.
    fn fire(&mut self, net: &Net, transition: &NetTransition) -> bool {
        let before = || transition.moves.iter().map(|m| net.place(m.component, m.from));
        if !before().all(|one| before().all(|other| self.has(one, other))) {
            return false;
        }
        // The places that may be marked together with the whole pre-set, and remain marked.
        let mut others = FixedBitSet::with_capacity(self.rows.len());
        others.insert_range(..);
        for place in before() {
            others.intersect_with(&self.rows[place]);
        }
        for m in &transition.moves {
            let first = net.place(m.component, StateId::new(0)).index();
            others.remove_range(first..first + net.components()[m.component].state_count);
        }
        let after = transition.moves.iter().map(|m| net.place(m.component, m.to));
        others.extend(after.clone().map(Idx::index));
        let mut has_changed = false;
        for place in after {
            if others.is_subset(&self.rows[place]) {
                continue;
            }
            has_changed = true;
            let mut new = others.clone();
            new.difference_with(&self.rows[place]);
            for other in new.ones() {
                self.rows[place].insert(other);
                self.rows[NetPlaceId::new(other)].insert(place.index());
            }
        }
        has_changed
    }
}
