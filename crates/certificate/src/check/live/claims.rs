//! Invariants and rankings, both called *sets*. Computes which sets of a junction's parts combine into a
//! listed set of its result, and which claims follow.
//!
//! Every step must preserve an invariant. No step that fires infinitely often may increase a ranking.

use std::collections::BTreeSet;

use super::cut::{Context, Junction};
use super::outline::Slot;
use super::query::{Query, hold};
use super::steps::Step;
use crate::check::base::{Interner, Part};
use crate::check::kind::Kind;
use crate::check::rejection::Rejection;
use paramcheck_model::component::StateId;
use paramcheck_model::system::System;

/// The projection of an invariant or a ranking to a symbol.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Set {
    /// None for a ranking.
    pub(super) kind: Option<Kind>,
    /// The part at each slot. For an invariant, none is missing.
    pub(super) slots: Vec<Option<Part>>,
    pub(super) initial: i64,
}

/// The sets of one symbol.
pub(super) type Sets = Interner<Set>;

/// At each symbol, the number of the ranking that shows no weights.
pub(super) const BLANK: u32 = 0;

impl Set {
    /// Removes from a ranking the weights that no port of these contexts changes. Leaves an invariant
    /// unchanged.
    pub(super) fn shown(mut self, system: &System, contexts: &[Context]) -> Set {
        for (slot, context) in self.slots.iter_mut().zip(contexts).filter(|_| self.kind.is_none()) {
            slot.take_if(|part| {
                let transitions = system.types[part.component].transitions.iter();
                let mut open = transitions
                    .filter(|transition| transition.port.is_some() && context.may_fire(transition));
                open.all(|transition| part.weight(transition.from) == part.weight(transition.to))
            });
        }
        self
    }

    /// Whether a claim about it implies those with smaller values.
    fn is_lower_bound(&self) -> bool {
        self.kind.is_none_or(Kind::is_lower_bound)
    }
}

/// Sets of one symbol, ascending, with values: the marked count of an invariant; for a ranking, 1 if it
/// decreases and 0 otherwise.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Claims(Vec<(u32, i64)>);

impl Claims {
    /// Keeps the useful claims, and only the best of each lower bound. Adds the trivial claim that the blank
    /// ranking does not increase.
    pub(super) fn new(sets: &Sets, mut all: Vec<(u32, i64)>) -> Claims {
        all.push((BLANK, 0));
        all.retain_mut(|(set, value)| {
            let Set { kind, initial, .. } = sets.get(*set);
            if let Some(Kind::Linear(bound)) = kind {
                *value = (*value).min(*bound);
            }
            kind.is_none_or(|kind| kind.is_marked(*value) && kind.is_useful(*initial, *value))
        });
        all.sort_unstable_by_key(|&(set, value)| (set, -value));
        all.dedup_by(|next, kept| next == kept || (next.0 == kept.0 && sets.get(kept.0).is_lower_bound()));
        Claims(all)
    }

    /// The claims of a bare component with the initial state `start`. A borrowed component has no `start`,
    /// because it is counted where it is created.
    pub(super) fn of_component(sets: &Sets, slot: &Slot, start: Option<StateId>) -> Claims {
        let value = |set: &Set| {
            let Some(kind) = set.kind else { return Some(0) };
            let part = set.slots[0].as_ref().filter(|part| part.component == slot.component)?;
            let state = slot.marked()?;
            let (initial, now) = start.map_or((0, 0), |start| (part.weight(start), part.weight(state)));
            (kind.initial_of(initial) == set.initial).then(|| kind.marked_of(initial, now))
        };
        Claims::new(sets, (0..).zip(sets.iter()).filter_map(|(id, set)| Some((id, value(set)?))).collect())
    }

    pub(super) fn size(&self) -> usize {
        self.0.len()
    }

    fn values(&self, set: u32) -> impl Iterator<Item = i64> {
        let rest = &self.0[self.0.partition_point(|claim| claim.0 < set)..];
        rest.iter().take_while(move |claim| claim.0 == set).map(|claim| claim.1)
    }

    pub(super) fn implies(&self, weaker: &Claims, sets: &Sets) -> bool {
        weaker.0.iter().all(|&(set, value)| {
            self.values(set).any(|own| own == value || (own > value && sets.get(set).is_lower_bound()))
        })
    }

    /// Whether a ranking decreases that no context can increase.
    pub(super) fn falls_forever(&self) -> bool {
        self.values(BLANK).any(|value| value == 1)
    }

    /// At the root: whether an invariant excludes the marking.
    pub(super) fn refutes(&self, sets: &Sets) -> bool {
        let mut all = self.0.iter().map(|&(set, value)| (sets.get(set), value));
        all.any(|(set, value)| set.kind.is_some_and(|kind| kind.refutes(set.initial, value)))
    }
}

/// Sets of the parts that combine into a listed set.
struct Union {
    /// The set of the second part, if there is one.
    right: u32,
    result: u32,
    /// For a ranking, the sign of each step's change.
    signs: Vec<i8>,
}

/// The unions of one junction, by the set of the first part.
pub(super) struct Unions<'a> {
    by_left: Vec<Vec<Union>>,
    results: &'a Sets,
}

impl<'a> Unions<'a> {
    /// `sets` are those of all symbols, `contexts` those of the result.
    pub(super) fn of(
        query: &Query<'_>,
        junction: &Junction<'_>,
        steps: &[Step],
        sets: &'a [Sets],
        contexts: &[Context],
    ) -> Result<Self, Rejection> {
        let (results, shared) = (&sets[junction.result.symbol], junction.shared());
        let rights: Vec<_> =
            junction.parts.get(1).map_or(vec![None], |part| sets[part.symbol].iter().map(Some).collect());
        let (mut by_left, mut count) = (Vec::new(), 0);
        for left in sets[junction.parts[0].symbol].iter() {
            query.spend(rights.len())?;
            let agrees = |right: &Set| {
                left.kind == right.kind
                    && shared.iter().all(|&[own, its]| left.slots[own] == right.slots[its])
            };
            let mut unions = Vec::new();
            for (right, other) in (0..).zip(&rights).filter(|(_, other)| other.is_none_or(agrees)) {
                query.spend(steps.len() + junction.variables.len())?;
                if let Some((set, signs)) = unite(junction, steps, left, *other)
                    && let Some(result) = results.find(&set.shown(query.system, contexts))
                {
                    count += 1 + signs.len() / size_of::<Union>();
                    hold(count, 0)?;
                    unions.push(Union { right, result, signs });
                }
            }
            by_left.push(unions);
        }
        Ok(Unions { by_left, results })
    }

    /// The sign of a step's effect on each ranking.
    pub(super) fn signs(&self, step: usize) -> Vec<i8> {
        self.by_left.iter().flatten().filter_map(|union| union.signs.get(step).copied()).collect()
    }

    /// The claims that follow from the claims of the parts, if the steps that fire infinitely often affect
    /// rankings as the steps in `fired` do.
    pub(super) fn follow(
        &self,
        query: &Query<'_>,
        left: &Claims,
        right: Option<&Claims>,
        fired: &BTreeSet<usize>,
    ) -> Result<Claims, Rejection> {
        let mut all = Vec::new();
        for &(set, value) in &left.0 {
            for union in &self.by_left[set as usize] {
                let has = |sign| fired.iter().any(|step| union.signs[*step] == sign);
                let sum = |more: i64| match self.results.get(union.result).kind {
                    Some(kind) => Some((union.result, kind.add_marked(value, more))),
                    None => (!has(1)).then(|| (union.result, value.max(more).max(has(-1).into()))),
                };
                match right {
                    Some(right) => all.extend(right.values(union.right).filter_map(sum)),
                    None => all.extend(sum(0)),
                }
            }
            query.spend(self.by_left[set as usize].len())?;
            hold(all.len(), 0)?;
        }
        query.spend(all.len())?;
        Ok(Claims::new(self.results, all))
    }
}

/// Merges compatible sets into one set over the slots of the result, with the signs of a ranking. Returns
/// `None` if a step violates the invariant.
fn unite(junction: &Junction<'_>, steps: &[Step], left: &Set, right: Option<&Set>) -> Option<(Set, Vec<i8>)> {
    let mut parts = vec![None; junction.variables.len()];
    for (piece, set) in junction.parts.iter().zip([left].into_iter().chain(right)) {
        for (variable, part) in piece.variables.iter().zip(&set.slots) {
            parts[junction.slot(*variable)] = part.as_ref();
        }
    }
    let mut signs = Vec::new();
    for step in steps {
        let (mut taken, mut given, mut has_its_types) = (0, 0, true);
        for local_move in &step.0 {
            match parts[junction.slot(local_move.variable)]
                .filter(|part| part.component == local_move.component)
            {
                Some(part) => {
                    (taken, given) =
                        (taken + part.weight(local_move.from), given + part.weight(local_move.to))
                }
                None => has_its_types = false,
            }
        }
        match left.kind {
            Some(kind) if has_its_types && !kind.admits(taken, given) => return None,
            Some(_) => {}
            None => signs.push(given.cmp(&taken) as i8),
        }
    }
    let slots =
        junction.result.variables.iter().map(|variable| parts[junction.slot(*variable)].cloned()).collect();
    let initial =
        left.kind.map_or(0, |kind| kind.add_initial(left.initial, right.map_or(0, |right| right.initial)));
    Some((Set { kind: left.kind, slots, initial }, signs))
}
