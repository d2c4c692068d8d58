//! Represents the infinitely many values of an opaque or ordered type by finitely many numbers, without loss.
//!
//! Let `n` slots hold values of the type, and let a step choose at most `k` of them. Between steps, the values are
//! in a normal form that leaves room for `k` new ones:
//!
//! - An opaque value is the position of the first slot that holds it. The numbers from `n` to `n + k - 1` are free.
//! - An ordered value is `(k + 1) * r + k`, where `r` slots hold smaller values. So `k` numbers are free below all
//!   values, above all values, and between any two.
//!
//! A join triple restores the normal form after each step that assigns such a value. It is not a step itself.

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_emulation::Structure;
use paramcheck_emulation::expression::terms::{at_most, choose, equal, is, less, number, plus, variable};
use paramcheck_emulation::triple::{Counter, Location, LocationId, OfferId, Triple};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, SlotId};
use paramcheck_rewriting_protocol::model::{Initial, NONE, SortId};

use super::MAX_DEPTH;
use crate::ground::{Command, Effect, Values, all, slot_variable};

/// The numbering of one sort.
pub(super) struct Numbering {
    is_ordered: bool,
    /// The slots that hold its values.
    slots: Vec<SlotId>,
    /// The maximum number of values that one step chooses.
    chosen: i64,
}

impl Numbering {
    pub(super) fn new(instance: &Instance<'_>, sort: SortId, commands: &[Command]) -> Result<Self, NotBuilt> {
        let slots = instance.slots.indices().filter(|slot| instance.slot_type(*slot).sort() == Some(sort));
        let slots = slots.collect_vec();
        if slots.len() > MAX_DEPTH {
            return Err(NotBuilt::TooLarge("variables of one opaque or ordered type"));
        }
        let is_own = |values: &Values| matches!(values, Values::Sort { sort: own, .. } if *own == sort);
        let count =
            |command: &Command| command.choices.iter().filter(|choice| is_own(&choice.values)).count();
        let chosen = commands.iter().map(count).max().unwrap_or(0) as i64;
        Ok(Numbering { is_ordered: instance.protocol.sorts[sort].is_ordered, slots, chosen })
    }

    /// The distance between the numbers of adjacent ordered values; 1 for opaque ones.
    fn spacing(&self) -> i64 {
        if self.is_ordered { self.chosen + 1 } else { 1 }
    }

    /// The number of values, without `none`.
    pub(super) fn count(&self) -> i64 {
        self.spacing() * self.slots.len() as i64 + self.chosen
    }

    /// Returns the initial values of a slot that starts with `any`. If no slot has several, they are in normal form.
    pub(super) fn initial(&self, instance: &Instance<'_>, slot: SlotId) -> Vec<i64> {
        let open = self.slots.iter().positions(|own| instance.slots[*own].initial == Initial::Any);
        let values = open.enumerate().filter_map(|(rank, position)| match self.is_ordered {
            true => Some(self.spacing() * rank as i64 + self.chosen),
            false => (self.slots[position] <= slot).then_some(position as i64),
        });
        instance.slot_type(slot).is_optional.then_some(NONE).into_iter().chain(values).collect()
    }

    /// Returns the assignments that restore the normal form.
    pub(super) fn effects(&self) -> impl Iterator<Item = Effect> {
        self.slots.iter().enumerate().map(|(position, &slot)| {
            let own = || variable(slot_variable(slot));
            let others = self.slots.iter().map(|other| variable(slot_variable(*other))).enumerate();
            let normal = if self.is_ordered {
                let smaller = others.filter(|(at, _)| *at != position).map(|(_, other)| {
                    let is_smaller = all([at_most(number(0), other.clone()), less(other, own())]);
                    choose(is_smaller, number(self.spacing()), number(0))
                });
                smaller.fold(number(self.chosen), plus)
            } else {
                others.take(position).rfold(number(position as i64), |later, (at, other)| {
                    choose(equal(other, own()), number(at as i64), later)
                })
            };
            Effect::Set(slot, choose(is(slot_variable(slot), NONE), own(), normal))
        })
    }
}

/// Adds the join triple that restores the normal form, and the counter that enables it.
pub(super) fn add(structure: &mut Structure, renumber: Triple, instance: &Instance<'_>) {
    let offer = OfferId(1);
    let [done, due] = [0, 1].map(LocationId::new);
    let location = |name: &str, offers| Location { offers, is_final: false, name: name.to_owned() };
    let locations = [location("done", Vec::new()), location("due", vec![offer])].into_iter().collect();
    let counter = Counter { name: "renumbering".to_owned(), agent: 0, parent: None, locations, initial: due };
    let counter = structure.counters.push(counter);
    for triple in structure.triples.iter_mut() {
        let mut assigned = triple.assignments.iter().map(|own| SlotId::new(own.variable.index()));
        if assigned.any(|slot| instance.slot_type(slot).sort().is_some()) {
            triple.exit.push((counter, due));
        }
    }
    structure.triples.push(Triple { entry: vec![(counter, offer)], exit: vec![(counter, done)], ..renumber });
}

/// States the number of values of each sort, as lines of a header.
pub(super) fn notes(instance: &Instance<'_>, sorts: &IndexVec<SortId, Numbering>) -> String {
    let used = instance.protocol.sorts.iter().zip(sorts).filter(|(_, numbering)| numbering.count() > 0);
    let counts =
        used.map(|(sort, numbering)| format!("{} = 0..{}", sort.name, numbering.count() - 1)).join(", ");
    if counts.is_empty() {
        return counts;
    }
    format!(
        "bounds:    {counts}\n           These bounds are exact: after each step, the join triple renumbers the values in \
         use,\n           so that there is room for every new value that a step can choose.\n"
    )
}
