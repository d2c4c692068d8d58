//! Enumerates the choices of which steps of a junction fire infinitely often.
//!
//! The input is the demands on the junction's slots. Each step in turn either fires or does not, which adds facts. A
//! choice is discarded as soon as some component cannot satisfy its demands, or if it implies another one. The output
//! is the remaining choices, projected to the junction's result.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::live::action::{Actions, Party};
use paramcheck_rewriting_rules::live::numbering::{SOURCE, Set, TARGET};
use paramcheck_rewriting_rules::live::print;
use rustc_hash::FxHashMap;

use super::conditions::{Condition, Conditions, Deriver};
use super::cut::Junction;
use super::demands::Demands;
use super::outline::{Group, Outline, OutlineStore};
use super::query::{LivenessQuery, hold, malformed};
use crate::check::rejection::Rejection;
use crate::data::live::{Feature, Test};

/// The lookahead for `possible` properties: the number of consecutive steps taken from the witness.
const MAX_AHEAD: usize = 3;

/// The fixed cost of a choice, in comparisons.
const WORK_PER_CHOICE: usize = 32;

/// An outline, and whether a step of the current action fires.
type Choice = (Outline, bool);

/// The conditions of a junction for one assignment of types to its slots.
pub(super) struct Chooser<'c> {
    query: &'c LivenessQuery<'c>,
    junction: &'c Junction,
    conditions: Vec<Conditions>,
    /// Before each step, and at the end: for each slot, the transitions that later steps or a context may allow.
    to_come: Vec<Vec<u32>>,
    /// The last of these, for the slots of the result.
    pub(super) outside: Vec<u32>,
}

/// The choosers of a junction, by the types of its slots.
pub(super) type Choosers<'c> = FxHashMap<Vec<TypeId>, Chooser<'c>>;

/// Returns the conditions of a junction, after checking that no action is assumed to be fairer than it is.
fn conditions(
    deriver: &mut Deriver<'_>,
    junction: &Junction,
    types: &[TypeId],
) -> Result<Vec<Conditions>, Rejection> {
    let query = deriver.query;
    let mut conditions = Vec::new();
    for unit in &junction.units {
        let under = |fairness| {
            Actions { fairness, ..query.actions() }
                .of(junction.rule, unit, &|variable| types[junction.slot(variable)])
                .ok_or(Stop::Work)
        };
        for (assumed, granted) in under(&query.fairness)?.iter().zip(under(&query.granted)?) {
            if assumed.strength > granted.strength {
                let [assumed, granted] = [assumed.strength, granted.strength].map(print::declaration);
                return Err(malformed(
                    "fairness",
                    format!("it assumes `{assumed}` for an action that has only `{granted}`"),
                ));
            }
            conditions.push(deriver.action(assumed)?);
        }
    }
    Ok(conditions)
}

impl<'c> Chooser<'c> {
    /// `contexts` are those of the junction's result.
    pub(super) fn new(
        query: &'c LivenessQuery<'c>,
        store: &mut OutlineStore,
        (junction, contexts): (&'c Junction, &[Set]),
        types: &[TypeId],
    ) -> Result<Self, Rejection> {
        let slots = junction.variables.iter().copied().zip(types.iter().copied()).collect_vec();
        let conditions =
            conditions(&mut Deriver { query, store, rule: junction.rule, slots: &slots }, junction, types)?;

        let needs = query
            .features
            .iter()
            .filter_map(|feature| if let Feature::Need(moves) = feature { Some(moves) } else { None });
        let mut allowed = vec![query.numbering.moves(needs.flat_map(Set::ones)); types.len()];
        let kept = junction.slots(&junction.result);
        kept.iter().zip(contexts).for_each(|(slot, context)| allowed[*slot] |= context);
        // No context has the internal transitions of a component that this leaf creates.
        if junction.is_leaf && !junction.units.is_empty() {
            allowed[0].difference_with(&query.actions().moves_on(&[None]));
        }

        let mut intern = |allowed: &[Set]| {
            let slots = allowed
                .iter()
                .zip(types)
                .map(|(moves, ty)| Demands { allowed: moves.clone(), ..Demands::free(query, *ty) });
            slots.map(|slot| store.slots.intern(query, slot)).collect_vec()
        };
        let mut to_come = vec![intern(&allowed)];
        let outside = kept.iter().map(|slot| to_come[0][*slot]).collect();

        for (parties, _) in conditions.iter().flat_map(|action| &action.steps).rev() {
            for party in parties {
                party
                    .variable()
                    .into_iter()
                    .for_each(|variable| allowed[junction.slot(variable)] |= &party.moves);
            }
            to_come.push(intern(&allowed));
            hold(to_come.len(), types.len())?;
        }
        to_come.reverse();
        Ok(Chooser { query, junction, conditions, to_come, outside })
    }

    /// Returns the participants of each step.
    pub(super) fn steps(&self) -> impl Iterator<Item = &[Party]> {
        self.conditions.iter().flat_map(|action| &action.steps).map(|(parties, _)| &parties[..])
    }

    /// Returns all choices for components with these demands.
    pub(super) fn choices(&self, store: &mut OutlineStore, slots: &[u32]) -> Result<Vec<Outline>, Rejection> {
        let query = self.query;
        let mut outline = Outline { slots: slots.into(), ..Outline::default() };
        let forced =
            if query.looks_ahead() { self.look_ahead(store, &mut outline)? } else { BTreeSet::new() };
        let mut choices = weakest(query, store, vec![(outline, false)], &self.to_come[0])?;

        let mut position = 0;
        for Conditions { steps, cases, .. } in &self.conditions {
            for (_, condition) in steps {
                let firing = satisfying(
                    query,
                    store,
                    condition,
                    choices.iter().map(|(outline, _)| outline.clone()).collect(),
                )?;
                if forced.contains(&position) {
                    choices.clear();
                }
                choices.extend(firing.into_iter().map(|outline| (outline, true)));
                position += 1;
                choices = weakest(query, store, choices, &self.to_come[position])?;
            }

            for (outline, is_busy) in std::mem::take(&mut choices) {
                let outlines = satisfying(query, store, &cases[usize::from(is_busy)], vec![outline])?;
                choices.extend(outlines.into_iter().map(|outline| (outline, false)));
            }
            choices = weakest(query, store, choices, &self.to_come[position])?;
        }

        let mut projected = Vec::new();
        for (outline, _) in choices {
            self.project(store, outline, &mut projected)?;
        }
        Ok(weakest(query, store, projected, &[])?.into_iter().map(|(outline, _)| outline).collect())
    }

    /// Replaces the slots that the result does not have by their features, and appends each way to do so.
    fn project(
        &self,
        store: &mut OutlineStore,
        outline: Outline,
        choices: &mut Vec<Choice>,
    ) -> Result<(), Rejection> {
        let Chooser { query, junction, .. } = self;
        let mut groups = Vec::new();
        for (&variable, &slot) in junction.variables.iter().zip(&outline.slots) {
            if !junction.result.variables.contains(&variable) {
                let atom = query.system.creator(&query.system.rules[junction.rule], variable);
                let group = |once: &u128| {
                    Some(Group { atom: atom?, variable: Some(variable), once: *once, twice: 0 })
                };
                groups.push(store.slots.profiles(query, slot)?.iter().map(group).collect_vec());
            }
        }
        let slots = junction.slots(&junction.result).into_iter().map(|slot| outline.slots[slot]).collect();
        let outline = Outline { slots, ..outline };
        for chosen in groups.into_iter().multi_cartesian_product() {
            let groups = if query.features.is_empty() {
                Default::default()
            } else {
                chosen.into_iter().flatten().collect()
            };
            choices.push((Outline { groups, ..outline.clone() }, false));
            hold(choices.len(), junction.variables.len())?;
        }
        Ok(())
    }

    /// For `possible` properties, every marking that is reachable from the witness recurs, and every step that it
    /// enables fires infinitely often. Returns the positions of such steps, and demands the states that they lead to.
    fn look_ahead(
        &self,
        store: &mut OutlineStore,
        outline: &mut Outline,
    ) -> Result<BTreeSet<usize>, Rejection> {
        let Chooser { query, junction, .. } = self;
        let numbering = self.query.numbering;

        // The witness must determine the state of every slot.
        let slots = outline.slots.iter().map(|number| store.slots.get(*number).clone()).collect_vec();
        let start: Option<Vec<_>> = slots.iter().map(|slot| slot.witness.ones().exactly_one().ok()).collect();
        let Some(start) = start else { return Ok(BTreeSet::new()) };

        // Collect the kept steps among named components, and the kept internal transitions of those components.
        let edge =
            |party: &Party| Some((junction.slot(party.variable()?), numbering.ends[party.moves.minimum()?]));
        let all =
            self.conditions.iter().flat_map(|action| action.steps.iter().map(move |step| (action, step)));
        let mut steps = Vec::new();
        for (position, (action, (parties, _))) in all.enumerate() {
            if !action.is_dropped
                && let Some(edges) = parties.iter().map(edge).collect::<Option<Vec<_>>>()
            {
                steps.push((Some(position), edges));
            }
        }
        let is_kept = |edge: &usize| {
            let (ty, transition) = numbering.transition(*edge);
            !query.drops(query.fairness.of_internal(ty, transition))
        };
        for slot in steps.iter().flat_map(|(_, edges)| edges).map(|(slot, _)| *slot).collect::<BTreeSet<_>>()
        {
            let internal = &query.actions().moves_on(&[None]) & &numbering.moves_of(slots[slot].component);
            steps.extend(
                internal.ones().filter(is_kept).map(|edge| (None, vec![(slot, numbering.ends[edge])])),
            );
        }

        // Search breadth-first, from the witness and from the markings that the parts have reached.
        let changed = |marking: &[usize], edges: &[(usize, [usize; 2])]| {
            let mut next = marking.to_vec();
            edges.iter().for_each(|(slot, ends)| next[*slot] = ends[TARGET]);
            next
        };
        let ahead = slots
            .iter()
            .enumerate()
            .flat_map(|(slot, demands)| demands.ahead.ones().map(move |place| (slot, [place; 2])));
        let mut newest = ahead.map(|edge| changed(&start, &[edge])).chain([start.clone()]).collect_vec();
        let mut reached = BTreeSet::from_iter(newest.clone());
        let mut forced = BTreeSet::new();
        for _ in 0..MAX_AHEAD {
            for marking in std::mem::take(&mut newest) {
                query.spend(steps.len()).and(hold(reached.len(), start.len()))?;
                for (position, edges) in &steps {
                    if edges.iter().all(|(slot, ends)| marking[*slot] == ends[SOURCE]) {
                        forced.extend(position);
                        let next = changed(&marking, edges);
                        if reached.insert(next.clone()) {
                            newest.push(next);
                        }
                    }
                }
            }
        }

        // Each component visits the states that it reaches. Later junctions continue from such a state only if no
        // other kept slot has moved.
        let kept = junction.slots(&junction.result);
        for marking in reached {
            let is_moved = |slot: &usize| marking[*slot] != start[*slot];
            for slot in (0..start.len()).filter(is_moved) {
                let visit = Demands::free(query, slots[slot].component)
                    .passing(Test::Meets, &numbering.places([marking[slot]]));
                let ahead = numbering
                    .places(kept.iter().copied().filter(is_moved).eq([slot]).then_some(marking[slot]));
                let demands = store.slots.intern(query, Demands { ahead, ..visit });
                outline.slots[slot] = store.slots.and(query, outline.slots[slot], demands);
            }
        }
        Ok(forced)
    }
}

/// Returns the outlines that result from `outlines` by the ways in which `condition` can hold.
fn satisfying(
    query: &LivenessQuery<'_>,
    store: &mut OutlineStore,
    condition: &Condition,
    mut outlines: Vec<Outline>,
) -> Result<Vec<Outline>, Rejection> {
    query.spend(outlines.len()).and(hold(outlines.len(), 8))?;
    match condition {
        Condition::And(parts) => {
            return parts
                .iter()
                .try_fold(outlines, |outlines, part| satisfying(query, store, part, outlines));
        }
        Condition::Or(parts) => {
            return parts
                .iter()
                .map(|part| satisfying(query, store, part, outlines.clone()))
                .flatten_ok()
                .collect();
        }
        &Condition::Demands(slot, more) => {
            outlines
                .iter_mut()
                .for_each(|outline| outline.slots[slot] = store.slots.and(query, outline.slots[slot], more));
        }
        Condition::Facts(facts) => outlines.iter_mut().for_each(|outline| outline.add(facts)),
    }
    Ok(outlines)
}

/// Keeps the choices that imply no other one, and whose slots are feasible with the transitions `to_come`.
fn weakest(
    query: &LivenessQuery<'_>,
    store: &mut OutlineStore,
    choices: Vec<Choice>,
    to_come: &[u32],
) -> Result<Vec<Choice>, Rejection> {
    let mut kept: BTreeMap<_, Vec<Choice>> = BTreeMap::new();
    for choice in choices {
        if !store.slots.are_feasible(query, &choice.0.slots, to_come)? {
            continue;
        }
        let alike = kept.entry((choice.1, store.slots.kin(&choice.0.slots))).or_default();
        query.spend(WORK_PER_CHOICE + alike.len())?;
        if !alike.iter().any(|known| store.implies(query, &choice.0, &known.0)) {
            alike.retain(|known| !store.implies(query, &known.0, &choice.0));
            alike.push(choice);
        }
    }
    Ok(kept.into_values().flatten().collect())
}
