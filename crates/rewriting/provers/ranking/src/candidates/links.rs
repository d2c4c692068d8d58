//! Proposes the orders along which ranks may settle, and the neighbors that a subject may wait for.

use itertools::Itertools;
use paramcheck_rewriting_certificate::data::ranking::Set;
use paramcheck_rewriting_protocol::model::Domain;
use paramcheck_rewriting_protocol::print::expression::name;
use paramcheck_rewriting_translation::monitor::{FairAction, Monitor};

use super::{Candidates, add_name};
use crate::samples::Samples;

/// An order of the components by their positions.
struct Direction {
    /// The condition on the two names after the waiters.
    condition: String,
    /// The description, as in "from left to right".
    words: String,
}

/// Returns both directions. With a waiter, they go around a ring that is cut before or after it.
fn directions(monitor: &Monitor, waiter: Option<usize>) -> Vec<Direction> {
    let [first, second] = [0, 1].map(|offset| name(&monitor.protocol, monitor.waiters().len() + offset));
    let mut all = Vec::new();
    for (from, to) in [("left", "right"), ("right", "left")] {
        let precedes = format!("{first} {from} of {second}");
        let Some(waiter) = waiter.map(|number| name(&monitor.protocol, number)) else {
            all.push(Direction { condition: precedes, words: format!("from {from} to {to}") });
            continue;
        };

        // The components after the wrap-around come last.
        for (end, negation, side) in [("beginning", "", from), ("ending", "!", to)] {
            let [first_wraps, second_wraps] =
                [&first, &second].map(|name| format!("{negation}({name} {side} of {waiter})"));
            all.push(Direction {
                condition: format!(
                    "!({first_wraps}) & {second_wraps} | {precedes} & (!({first_wraps}) | {second_wraps})"
                ),
                words: format!("around the ring to the {to}, {end} with `{waiter}`"),
            });
        }
    }
    all
}

/// Describes an order, as in "from left to right".
pub(crate) fn direction(monitor: &Monitor, order: &Set) -> String {
    let cuts = (0..monitor.waiters().len()).map(Some).chain([None]);
    match cuts.flat_map(|waiter| directions(monitor, waiter)).find(|known| known.condition == order.condition)
    {
        Some(known) => known.words,
        None => format!("along `{}`", order.condition),
    }
}

impl Candidates<'_> {
    fn binary_links(&self) -> Vec<&str> {
        let links = self.monitor.protocol.architecture.links.iter();
        links.filter(|link| link.arity == 2).map(|link| link.name.as_str()).collect()
    }

    /// Returns the sets that may be strict orders: the hints, the directions, and the closures of the links.
    pub(crate) fn orders(&self, samples: &Samples<'_>) -> Vec<Set> {
        let monitor = self.monitor;
        let protocol = &monitor.protocol;
        let mut orders = self.hinted_ranks();
        for ty in samples.links.iter().map(|link| link.ty).unique() {
            let mut pair = Vec::new();
            add_name(&mut pair, Domain::Component(ty).into());
            add_name(&mut pair, Domain::Component(ty).into());

            let mut cuts = vec![None];
            if samples.links.iter().any(|link| link.ty == ty && link.goes_both_ways) {
                cuts.extend(monitor.waiters().iter().positions(|waiter| waiter.ty == pair[0].ty).map(Some));
            }
            for Direction { condition, .. } in cuts.into_iter().flat_map(|waiter| directions(monitor, waiter))
            {
                orders.push(self.set(&pair, condition));
            }

            let [first, second] = [0, 1].map(|offset| name(protocol, monitor.waiters().len() + offset));
            for link in samples.links.iter().filter(|link| link.ty == ty && link.goes_both_ways) {
                let link = &protocol.architecture.links[link.id].name;
                orders.push(self.set(&pair, format!("{link}+({first}, {second})")));
                orders.push(self.set(&pair, format!("{link}+({second}, {first})")));
            }
        }
        orders
    }

    /// If `action` is a liveness lemma, returns the conditions that its first subject is linked with a waiter.
    pub(super) fn neighbors(&self, action: &FairAction) -> Vec<String> {
        let protocol = &self.monitor.protocol;
        let waiters = self.monitor.waiters().len();
        if action.lemma.is_none() || action.enabled.names.is_empty() {
            return Vec::new();
        }

        let other = name(protocol, waiters);
        let mut conditions = Vec::new();
        for (link, waiter) in self.binary_links().into_iter().cartesian_product(0..waiters) {
            let waiter = name(protocol, waiter);
            conditions.extend([format!("{link}({waiter}, {other})"), format!("{link}({other}, {waiter})")]);
        }
        conditions
    }
}
