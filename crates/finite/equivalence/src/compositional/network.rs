//! Turns triples into a network: one labeled transition system for each component, and synchronization vectors.
//!
//! If a triple reads the slots of one component in the step of another, these slots are *sent*. The triple then has one
//! vector for each of their possible values, as the bounds and invariants of the structure allow. Each component takes
//! its own share of the triple, and labels with the same transitions are merged.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_program::evolution::State;
use paramcheck_program::expression::Expression;
use paramcheck_program::expression::Intervals;
use paramcheck_program::triple::{CounterId, Triple, TripleId};
use paramcheck_reference::graph::Numbering;
use paramcheck_reference::lts::Transition;
use paramcheck_reference::{LabelId, Lts};
use rustc_hash::FxHashMap;

use super::Slots;
use crate::product::{Component, Part, Vector};
use crate::{Error, Meter, Size};

/// The limit on states, divided by that on the combinations of values that all triples send.
const STATES_PER_VALUATION: usize = 16;

/// The maximum number of combinations of values that are listed for one component.
const MAX_VALUATIONS: usize = 1 << 21;

const TOO_MANY_VALUES: Error = Error::Unsupported("a component has too many combinations of values");

pub(super) struct Network<'a> {
    pub(super) slots: &'a Slots<'a>,
    /// The components, without colors. Their labels start at 1.
    pub(super) components: Vec<Component>,
    /// For each state of each component, the values of its slots.
    pub(super) states: Vec<Numbering<Vec<i64>>>,
    pub(super) vectors: Vec<(Vector, TripleId)>,
}

/// The share of one component in a triple.
#[derive(Default)]
struct Share<'a> {
    /// The conjuncts of the guard that read only this component.
    guards: Vec<&'a Expression>,
    sent: Vec<usize>,
    received: Vec<usize>,
    /// For all values that it may send, and then those that it receives, the label of the step.
    labels: BTreeMap<Vec<i64>, BTreeMap<Vec<i64>, LabelId>>,
}

struct Builder<'a, 'm, 'b> {
    slots: &'a Slots<'a>,
    state: State,
    /// The number of vectors that sent values may still add.
    valuations: usize,
    /// For each component, its shares, the number of their labels, and its invariants with the slots that they read.
    shares: Vec<Vec<(&'a Triple, Share<'a>)>>,
    labels: Vec<usize>,
    invariants: Vec<Vec<(&'a Expression, BTreeSet<usize>)>>,
    meter: &'m mut Meter<'b>,
}

impl<'a> Network<'a> {
    /// `shown` returns the result of the vectors for a label of the structure.
    pub(super) fn new(
        slots: &'a Slots<'a>,
        shown: &dyn Fn(LabelId) -> LabelId,
        meter: &mut Meter<'_>,
    ) -> Result<Self, Error> {
        let structure = slots.structure;
        let count = slots.names.len();
        let shares = (0..count).map(|_| Vec::new()).collect();
        let mut builder = Builder {
            slots,
            state: slots.scratch(),
            valuations: meter.max_states / STATES_PER_VALUATION,
            shares,
            labels: vec![0; count],
            invariants: vec![Vec::new(); count],
            meter,
        };

        for invariant in structure.invariants.iter().flat_map(|invariant| slots.conjuncts(invariant)) {
            let read = slots.read_by(invariant);
            if let Some(owner) = builder.only_owner(&read) {
                builder.invariants[owner as usize].push((invariant, read));
            }
        }

        let mut assumptions = vec![Vec::new(); count];
        for conjunct in structure.assumption.iter().flat_map(|assumption| slots.conjuncts(assumption)) {
            let owner = builder.only_owner(&slots.read_by(conjunct));
            assumptions
                [owner.ok_or(Error::Unsupported("an assumption relates several components"))? as usize]
                .push(conjunct);
        }

        let mut network = Network { slots, components: Vec::new(), states: Vec::new(), vectors: Vec::new() };
        for (id, triple) in structure.triples.enumerate() {
            let all = builder.split(triple)?;
            if let Some(result) = triple.label().map(shown) {
                network.vectors.extend(all.into_iter().map(|parts| (Vector { parts, result }, id)));
            }
        }

        let mut merged = Vec::new();
        for (component, assumptions) in assumptions.iter().enumerate() {
            let mut states = builder.initial(component, assumptions)?;
            let initial = (0..states.len() as u32).collect();
            let (lts, labels) = builder.explore(component, &mut states)?;
            network.components.push(Component { lts, initial, colors: Vec::new() });
            network.states.push(states);
            merged.push(labels);
        }

        let rename =
            |part: &mut Part| merged[part.component as usize].get(&part.label).map(|new| part.label = *new);
        network.vectors.retain_mut(|(vector, _)| vector.parts.iter_mut().all(|part| rename(part).is_some()));
        Ok(network)
    }
}

impl<'a> Builder<'a, '_, '_> {
    /// Returns the component that owns all these slots, if there is one.
    fn only_owner(&self, read: &BTreeSet<usize>) -> Option<u32> {
        read.iter()
            .map(|slot| self.slots.owners[*slot])
            .dedup()
            .at_most_one()
            .ok()
            .map(|owner| owner.unwrap_or(0))
    }

    /// Gives each component its share of a triple, and returns the parts of the vectors.
    fn split(&mut self, triple: &'a Triple) -> Result<Vec<Vec<Part>>, Error> {
        let slots = self.slots;
        let mut shares = BTreeMap::<u32, Share<'_>>::new();
        let counters = triple
            .entry
            .iter()
            .map(|(counter, _)| *counter)
            .chain(triple.targets().map(|(counter, _)| counter));
        shares.extend(counters.map(|counter| (slots.owners[counter.index()], Share::default())));

        let mut sent = BTreeSet::new();
        let mut global = Vec::new();
        for conjunct in slots.conjuncts(&triple.guard).into_iter().filter(|conjunct| !conjunct.is_true()) {
            let read = slots.read_by(conjunct);
            if let Some(owner) = self.only_owner(&read) {
                shares.entry(owner).or_default().guards.push(conjunct);
            } else {
                sent.extend(read);
                global.push(conjunct);
            }
        }

        for assignment in &triple.assignments {
            let owner = slots.owners[slots.of(assignment.variable)];
            let received = &mut shares.entry(owner).or_default().received;
            received.extend(
                slots.read_by(&assignment.value).into_iter().filter(|slot| slots.owners[*slot] != owner),
            );
            *received = received.iter().copied().sorted().dedup().collect();
            sent.extend(received.iter());
        }
        sent.into_iter().for_each(|slot| shares.entry(slots.owners[slot]).or_default().sent.push(slot));

        if shares.is_empty() {
            shares.insert(0, Share::default());
        } else if shares.len() > 1 && triple.label().is_none() {
            return Err(Error::Unsupported("an invisible step changes several components"));
        }

        let domains: Vec<_> =
            shares.iter().map(|(owner, share)| self.domain(*owner, &share.sent)).try_collect()?;
        let count = domains.iter().map(Vec::len).fold(1, usize::saturating_mul);
        self.valuations = self.valuations.checked_sub(count.saturating_sub(1)).ok_or(Error::Values)?;
        for (share, domain) in shares.values_mut().zip(&domains) {
            share.labels.extend(domain.iter().map(|values| (values.clone(), BTreeMap::new())));
        }

        let mut vectors = Vec::new();
        for values in domains.iter().multi_cartesian_product() {
            self.meter.spend(1, Size::default())?;
            shares
                .values()
                .zip(&values)
                .for_each(|(share, sent)| slots.set(&mut self.state, &share.sent, sent));
            if global.iter().all(|conjunct| slots.holds(conjunct, &self.state)) {
                let parts = shares.iter_mut().zip(values).map(|((&component, share), sent)| {
                    let count = &mut self.labels[component as usize];
                    *count += 1;
                    let known = share
                        .labels
                        .entry(sent.clone())
                        .or_default()
                        .entry(slots.get(&self.state, &share.received));
                    Part { component, label: *known.or_insert(LabelId::new(*count)) }
                });
                vectors.push(parts.collect());
            }
        }

        shares.into_iter().for_each(|(owner, share)| self.shares[owner as usize].push((triple, share)));
        Ok(vectors)
    }

    /// Returns the values of some slots of one component that its bounds and invariants allow.
    fn domain(&mut self, component: u32, owned: &[usize]) -> Result<Vec<Vec<i64>>, Error> {
        let slots = self.slots;
        let structure = self.slots.structure;
        let ranges = owned.iter().map(|&slot| match slots.variable(slot) {
            Some(id) => structure.variables[id].least..=structure.variables[id].greatest,
            None => 0..=structure.counters[CounterId::new(slot)].locations.len() as i64 - 1,
        });
        require_few(ranges.clone().map(|range| range.size_hint().0))?;
        let all = self.invariants[component as usize].iter();
        let relevant = all.filter(|(_, read)| read.iter().all(|slot| owned.contains(slot))).collect_vec();
        let allowed = ranges.multi_cartesian_product().filter(|values| {
            slots.set(&mut self.state, owned, values);
            relevant.iter().all(|(invariant, _)| slots.holds(invariant, &self.state))
        });
        Ok(allowed.collect())
    }

    fn initial(
        &mut self,
        component: usize,
        assumptions: &[&Expression],
    ) -> Result<Numbering<Vec<i64>>, Error> {
        let slots = self.slots;
        let structure = self.slots.structure;
        let owned = &self.slots.owned[component];
        let choices = owned.iter().map(|&slot| match slots.variable(slot) {
            Some(id) => structure.variables[id].initial.clone(),
            None => Intervals::of([structure.counters[CounterId::new(slot)].initial.index() as i64]),
        });
        require_few(choices.clone().map(|values| values.len()))?;
        let mut states = Numbering::default();
        let shares = &self.shares[component];
        for values in choices.map(|values| values.iter().collect_vec()).multi_cartesian_product() {
            slots.set(&mut self.state, owned, &values);
            if assumptions.iter().all(|assumption| slots.holds(assumption, &self.state)) {
                states.insert(settled(slots, component, shares, values, &mut self.state));
            }
        }
        Ok(states)
    }

    /// Returns the behavior of a component in any context, and the merged label for each label that occurs in it.
    fn explore(
        &mut self,
        component: usize,
        states: &mut Numbering<Vec<i64>>,
    ) -> Result<(Lts, FxHashMap<LabelId, LabelId>), Error> {
        let slots = self.slots;
        let shares = std::mem::take(&mut self.shares[component]);
        let state = &mut self.state;
        let owned = &slots.owned[component];

        let mut by_label = BTreeMap::<_, Vec<_>>::new();
        let mut size = Size::default();
        for source in 0.. {
            let Some(values) = states.get_index(source).cloned() else { break };
            for (triple, share) in shares.iter().filter(|(triple, _)| triple.label().is_some()) {
                slots.set(state, owned, &values);
                let labels = share.labels.get(&slots.get(state, &share.sent));
                let labels =
                    labels.ok_or(Error::Unsupported("a component violates its invariant in some context"))?;
                for (received, label) in labels {
                    slots.set(state, owned, &values);
                    slots.set(state, &share.received, received);
                    for target in outcomes(slots, component, triple, share, state) {
                        let (target, _) =
                            states.insert_full(settled(slots, component, &shares, target, state));
                        by_label.entry(*label).or_default().push((source, target as u32));
                        size = Size { states: states.len(), transitions: size.transitions + 1 };
                    }
                    self.meter.spend(1, size)?;
                }
            }
        }

        // Labels with the same transitions are indistinguishable, so they are merged.
        let mut distinct = Numbering::default();
        let merged = by_label
            .into_iter()
            .map(|(label, pairs)| (label, LabelId::new(distinct.insert_full(pairs).0 + 1)))
            .collect();

        let mut lts = Lts::default();
        let mut steps = vec![Vec::new(); states.len()];
        for (pairs, label) in distinct.into_iter().zip(1..) {
            pairs.into_iter().for_each(|(source, target)| {
                steps[source].push(Transition::new(LabelId::new(label), target))
            });
        }
        for outgoing in steps {
            lts.push(false, outgoing);
        }
        Ok((lts, merged))
    }
}

fn require_few(counts: impl Iterator<Item = usize>) -> Result<(), Error> {
    if counts.fold(1, usize::saturating_mul) <= MAX_VALUATIONS { Ok(()) } else { Err(TOO_MANY_VALUES) }
}

/// Returns the values of a component after the start and join triples.
fn settled(
    slots: &Slots<'_>,
    component: usize,
    shares: &[(&Triple, Share<'_>)],
    mut values: Vec<i64>,
    state: &mut State,
) -> Vec<i64> {
    loop {
        slots.set(state, &slots.owned[component], &values);
        let mut silent = shares.iter().filter(|(triple, _)| triple.label().is_none());
        let Some(next) =
            silent.find_map(|(triple, share)| outcomes(slots, component, triple, share, state).pop())
        else {
            return values;
        };
        values = next;
    }
}

/// Returns the values that a component may have after its share of a triple. There are none if it is disabled.
fn outcomes(
    slots: &Slots<'_>,
    component: usize,
    triple: &Triple,
    share: &Share<'_>,
    state: &State,
) -> Vec<Vec<i64>> {
    let structure = slots.structure;
    let owned = &slots.owned[component];
    let position = |slot: usize| owned.binary_search(&slot).ok();

    let is_offered = triple.entry.iter().all(|(counter, offer)| {
        position(counter.index()).is_none()
            || structure.counters[*counter].locations[state.location(*counter)].offers.contains(offer)
    });
    if !is_offered || !share.guards.iter().all(|guard| slots.holds(guard, state)) {
        return Vec::new();
    }

    let mut next = slots.get(state, owned);
    for assignment in &triple.assignments {
        let Some(at) = position(slots.of(assignment.variable)) else { continue };
        let (least, greatest) = structure.variables[assignment.variable].bounds();
        match structure.value(&assignment.value, state) {
            Some(value) if (least..=greatest).contains(&value) => next[at] = value,
            _ => return Vec::new(),
        }
    }
    for (at, location) in
        triple.exit.iter().filter_map(|(counter, to)| Some((position(counter.index())?, to)))
    {
        next[at] = location.index() as i64;
    }

    let mut all = vec![next];
    for (at, cases) in triple.cases.iter().filter_map(|cases| Some((position(cases.counter.index())?, cases)))
    {
        if let Some((_, targets)) =
            cases.targets.iter().find(|(from, _)| *from == state.location(cases.counter))
        {
            let chosen =
                all.into_iter().cartesian_product(targets).update(|(next, to)| next[at] = to.index() as i64);
            all = chosen.map(|(next, _)| next).collect();
        }
    }
    all
}
