//! The invariants that judge the witness, called *sets*. Computes which sets of a junction's parts combine into a listed
//! set of its result, and which claims follow. Every transition must preserve a set.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_model::component::{PortId, StateId, TypeId};
use paramcheck_model::rule::VariableId;

use super::cut::{Adds, Junction, Unit};
use super::query::{Query, hold};
use crate::check::base::{Interner, Part};
use crate::check::kind::Kind;
use crate::check::rejection::Rejection;

/// The projection of an invariant to a symbol.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Set {
    pub(super) kind: Kind,
    /// The part at each slot.
    pub(super) slots: Vec<Part>,
    pub(super) initial: i64,
}

/// The sets of one symbol.
pub(super) type Sets = Interner<Set>;

/// Sets of one symbol, ascending, each with its marked count.
#[derive(Clone, PartialEq, Eq, Hash)]
pub(super) struct Claims(Vec<(u32, i64)>);

impl Claims {
    /// Keeps the useful claims, and only the best of each lower bound.
    pub(super) fn new(sets: &Sets, mut all: Vec<(u32, i64)>) -> Claims {
        all.retain_mut(|(set, value)| {
            let Set { kind, initial, .. } = sets.get(*set);
            if let Kind::Linear(bound) = kind {
                *value = (*value).min(*bound);
            }
            kind.is_marked(*value) && kind.is_useful(*initial, *value)
        });
        all.sort_unstable_by_key(|&(set, value)| (set, -value));
        all.dedup_by(|next, kept| {
            next == kept || (next.0 == kept.0 && sets.get(kept.0).kind.is_lower_bound())
        });
        Claims(all)
    }

    /// The claims of a bare component, given its initial state and, if that is known, its state in the witness. A
    /// borrowed component has no `states`, because it is counted where it is created.
    pub(super) fn of_component(
        sets: &Sets,
        component: TypeId,
        states: Option<(StateId, Option<StateId>)>,
    ) -> Claims {
        let value = |Set { kind, slots, initial }: &Set| {
            let part = slots.first().filter(|part| part.component == component)?;
            let (first, now) = states
                .map_or(Some((0, 0)), |(start, state)| Some((part.weight(start), part.weight(state?))))?;
            (kind.initial_of(first) == *initial).then(|| kind.marked_of(first, now))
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
            self.values(set).any(|own| own == value || (own > value && sets.get(set).kind.is_lower_bound()))
        })
    }

    /// At the root: whether an invariant excludes the witness.
    pub(super) fn refutes(&self, sets: &Sets) -> bool {
        self.0.iter().any(|&(set, value)| sets.get(set).kind.refutes(sets.get(set).initial, value))
    }
}

/// For each set of the first part of a junction: the sets of the second part, if there is one, that combine with it into
/// a listed set, each with that set.
pub(super) struct Unions(Vec<Vec<(u32, u32)>>);

impl Unions {
    /// `sets` are those of all symbols.
    pub(super) fn of(query: &Query<'_>, junction: &Junction<'_>, sets: &[Sets]) -> Result<Self, Rejection> {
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
                query.spend(query.ends.len() * (1 + junction.units().len()))?;
                unions.extend(
                    unite(query, junction, left, *other).and_then(|set| Some((right, results.find(&set)?))),
                );
            }
            count += unions.len();
            hold(count, 0)?;
            by_left.push(unions);
        }
        Ok(Unions(by_left))
    }

    /// The claims about `results` that follow from the claims of the parts.
    pub(super) fn follow(
        &self,
        query: &Query<'_>,
        left: &Claims,
        right: Option<&Claims>,
        results: &Sets,
    ) -> Result<Claims, Rejection> {
        let mut all = Vec::new();
        for &(set, value) in &left.0 {
            for &(other, result) in &self.0[set as usize] {
                let sum = |more: i64| (result, results.get(result).kind.add_marked(value, more));
                match right {
                    Some(right) => all.extend(right.values(other).map(sum)),
                    None => all.push(sum(0)),
                }
            }
            query.spend(self.0[set as usize].len()).and(hold(all.len(), 0))?;
        }
        Ok(Claims::new(results, all))
    }
}

/// Merges compatible sets into one set over the slots of the result. Returns `None` if a transition violates it.
fn unite(query: &Query<'_>, junction: &Junction<'_>, left: &Set, right: Option<&Set>) -> Option<Set> {
    let sides = junction.parts.iter().zip([left].into_iter().chain(right));
    let parts = sides.flat_map(|(piece, set)| piece.variables.iter().zip(&set.slots)).collect_vec();
    let part = |variable: VariableId| parts.iter().find(|own| *own.0 == variable).map(|own| own.1);
    // Only the weights that a transition takes and gives matter.
    let preserves = |participants: &[(Option<PortId>, VariableId)]| {
        let sums = participants.iter().try_fold(BTreeSet::from([(0, 0)]), |sums, &(port, variable)| {
            let part = part(variable)?;
            let moves = query.system.types[part.component].transitions.iter().filter(|own| own.port == port);
            Some(
                moves
                    .cartesian_product(&sums)
                    .map(|(own, (pre, post))| (pre + part.weight(own.from), post + part.weight(own.to)))
                    .collect(),
            )
        });
        sums.is_some_and(|sums| sums.iter().all(|&(pre, post)| left.kind.admits(pre, post)))
    };
    let groups = junction
        .units()
        .iter()
        .filter_map(|unit| if let Unit::Interactions(group) = unit { Some(group) } else { None });
    let named = |id| {
        query.system.rules[junction.rule].interactions[id]
            .participants
            .iter()
            .map(|&(port, own)| (Some(port), own))
            .collect_vec()
    };
    let internal =
        if let Adds::Leaf(Some(atom)) = junction.adds { Some(vec![(None, atom.variable)]) } else { None };
    groups
        .flatten()
        .copied()
        .map(named)
        .chain(internal)
        .all(|participants| preserves(&participants))
        .then_some(())?;
    let slots =
        junction.result.variables.iter().map(|variable| part(*variable).cloned()).collect::<Option<_>>()?;
    Some(Set {
        kind: left.kind,
        slots,
        initial: left.kind.add_initial(left.initial, right.map_or(0, |right| right.initial)),
    })
}
