//! Ranks the case splits for a deadlock by the samples.
//!
//! "Locks are taken in order" is an argument about the last lock that is held: its holder can move. So a good set has
//! members that are often stuck, but a least member that is not.
//!
//! A *mover* is a parameter of an enabled step; see [`Movers`]. A component is *stuck* unless it is a
//! mover, or a reference connects it, in either direction, with a mover of another type.

use std::cmp::Reverse;

use itertools::Itertools;
use paramcheck_rewriting_logic::cube::element;
use paramcheck_rewriting_logic::formula::{Atom, Formula, Name, Update};
use paramcheck_rewriting_logic::least::Least;
use paramcheck_rewriting_logic::theory::{Meaning, SortId, Step};

use super::guards::{Set, hiding, is_actor};
use super::least;
use crate::Movers;
use crate::cube::{Element, bits};
use crate::samples::Sampled;
use crate::search::Search;
use crate::tuning::splits::MAX_INSTANCES;

/// A set of samples of one instance, with one bit for each.
type Column = Vec<u64>;

/// The numbers of samples in which a set has certain members.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
struct Tally {
    some_member: u64,
    stuck_member: u64,
    stuck_least_member: u64,
}

impl Tally {
    /// Returns the share of the samples with a stuck member in which that is the least one, in thousandths.
    fn failure_rate(self) -> u64 {
        (1_000 * self.stuck_least_member).div_ceil(self.stuck_member.max(1))
    }
}

/// The components of one type in the samples of one instance.
struct Table<'s, 'a> {
    search: &'s Search<'a>,
    instance: &'s Sampled,
    components: Vec<Element>,
}

/// Returns the promising splits of the states in which the `empty` sets have no member, the best first. The sets that the
/// user has named precede all others.
pub(super) fn ranked_splits(search: &Search<'_>, empty: &[Least]) -> Vec<Least> {
    let hinted = least::hinted_sets(search);
    let mut sets = hinted.iter().cloned().chain(least::split_sets(search)).unique().collect_vec();
    sets.retain(|set| empty.iter().all(|known| known.sort != set.sort || known.set != set.condition));
    let context = Formula::all(empty.iter().map(Least::is_empty));

    let sampled = search.samples.instances.iter().filter(|instance| instance.count() > 0);
    let instances = sampled.max_set_by_key(|instance| instance.size());

    let mut ranked = Vec::new();
    for sort in sets.iter().map(|set| set.sort).unique() {
        let sets = sets.iter().filter(|set| set.sort == sort).collect_vec();
        let orders = least::split_orders(search, sort);
        let is_stuck = Formula::all([context.clone(), can_move(search, sort).negated()]);

        let mut tallies = vec![Tally::default(); sets.len() * orders.len()];
        if !orders.is_empty() {
            for instance in instances.iter().take(MAX_INSTANCES) {
                let table =
                    Table { search, instance, components: bits(instance.members[sort].into()).collect() };
                table.count(&sets, &orders, &is_stuck, &mut tallies);
            }
        }

        for ((set, order), tally) in sets.into_iter().cartesian_product(orders).zip_eq(tallies) {
            if hinted.contains(set) || tally.stuck_least_member < tally.stuck_member {
                let rank = (
                    !hinted.contains(set),
                    tally.failure_rate(),
                    Reverse(tally.stuck_member),
                    tally.some_member,
                );
                ranked.push((rank, set.ordered_by(order)));
            }
        }
    }

    // Equal figures indicate the same split in other words.
    ranked.sort_by_key(|(rank, _)| *rank);
    ranked.dedup_by_key(|(rank, least)| (*rank, least.order.clone()));
    ranked.into_iter().map(|(_, least)| least).collect()
}

impl Table<'_, '_> {
    /// Returns, for each component, the samples in which it satisfies `formula` as element 0. `others` follow it.
    fn columns(&self, formula: &Formula, others: &[Element]) -> Vec<Column> {
        let Search { theory, effort, .. } = self.search;
        let column =
            |first: &Element| self.instance.column(theory, formula, &[&[*first], others].concat(), effort);
        self.components.iter().map(column).collect()
    }

    /// Adds the samples to the tallies, of which there is one for each set and order.
    fn count(&self, sets: &[&Set], orders: &[Formula], is_stuck: &Formula, tallies: &mut [Tally]) {
        let stuck = self.columns(is_stuck, &[]);
        let predecessors =
            |order| self.components.iter().map(|later| self.columns(order, &[*later])).collect_vec();
        let orders = orders.iter().map(predecessors).collect_vec();

        for (set, tallies) in sets.iter().zip(tallies.chunks_mut(orders.len())) {
            let members = self.columns(&set.condition, &[]);
            for (predecessors, tally) in orders.iter().zip_eq(tallies) {
                add_samples(&members, &stuck, predecessors, tally);
            }
        }
    }
}

/// Counts the samples for one set and one order. Each list has one entry for each component.
fn add_samples(members: &[Column], stuck: &[Column], predecessors: &[Vec<Column>], tally: &mut Tally) {
    for word in 0..members.first().map_or(0, Vec::len) {
        let mut some_member = 0;
        let mut stuck_member = 0;
        let mut stuck_least_member = 0;
        for (is_member, is_stuck, predecessors) in itertools::izip!(members, stuck, predecessors) {
            let earlier = members
                .iter()
                .zip(predecessors)
                .fold(0, |any, (member, precedes)| any | member[word] & precedes[word]);
            some_member |= is_member[word];
            stuck_member |= is_member[word] & is_stuck[word];
            stuck_least_member |= is_member[word] & is_stuck[word] & !earlier;
        }

        tally.some_member += u64::from(some_member.count_ones());
        tally.stuck_member += u64::from(stuck_member.count_ones());
        tally.stuck_least_member += u64::from(stuck_least_member.count_ones());
    }
}

/// Returns the formula that element 0 is not stuck.
fn can_move(search: &Search<'_>, sort: SortId) -> Formula {
    let theory = &search.theory;
    let [own, other] = [0, 1].map(element);
    let mut ways = vec![is_mover(search, sort, own)];
    for (id, field) in theory.fields.enumerate() {
        let (Meaning::Variable { .. }, &[Some(owner)], Some(target)) =
            (&field.meaning, &field.arguments[..], field.range.sort())
        else {
            continue;
        };
        if owner == target || !is_actor(theory, owner) || !is_actor(theory, target) {
            continue;
        }

        if owner == sort {
            ways.push(Formula::target(other, Atom::new(id, [own]), is_mover(search, target, other)));
        } else if target == sort {
            let refers = Atom::new(id, [other]).points_to(own);
            ways.push(Formula::exists(other, owner, Formula::all([refers, is_mover(search, owner, other)])));
        }
    }
    Formula::any(ways)
}

/// Returns the formula that `component` is a mover.
fn is_mover(search: &Search<'_>, sort: SortId, component: Name) -> Formula {
    let mut ways = Vec::new();
    for step in &search.theory.steps {
        let counts = |name| search.movers == Movers::AllParameters || assigns(step, name);
        for &(name, _) in step.parameters.iter().filter(|(name, own)| *own == sort && counts(*name)) {
            let enabled = step.enabled.renamed(&|other| if other == name { component } else { other });
            ways.push(hiding(&step.parameters, enabled));
        }
    }
    Formula::any(ways)
}

/// Whether a step assigns a variable of one of its parameters.
fn assigns(step: &Step, parameter: Name) -> bool {
    let selects = |part: &Formula| matches!(part, Formula::Same(left, right, _) if [*left, *right].contains(&parameter) && [*left, *right].contains(&Name::Argument(0)));
    let mut parts = step.updates.values().flat_map(Update::parts);
    parts.any(|part| matches!(part, Update::If(condition, _) if condition.subformulas().any(selects)))
}
