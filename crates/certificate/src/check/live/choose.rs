//! Enumerates the choices of which steps of a junction fire infinitely often.
//!
//! The input is the demands on the junction's slots. Each step in turn either fires or does not, which adds facts. A
//! choice is discarded as soon as some component cannot satisfy its demands, or if it implies another one. The output
//! is the remaining choices, projected to the junction's result.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_model::component::TypeId;
use paramcheck_model::live::fairness::Action;
use paramcheck_model::live::{Fairness, print};
use paramcheck_text::limits::Stop;

use super::cut::{Adds, Context, Junction, Unit};
use super::demands::Slot;
use super::laws::{Deriver, Law, Laws, Who};
use super::outline::{Outline, Store, creator};
use super::query::{Feature, Query, Set, hold, malformed};
use crate::check::rejection::Rejection;

/// The lookahead for `possible` properties: the number of consecutive steps taken from the witness.
const MAX_AHEAD: usize = 3;

/// The maximum number of actions of one group of interactions.
const MAX_ACTIONS: usize = 100_000;

/// The fixed cost of a choice, in comparisons.
const WORK_PER_CHOICE: usize = 32;

/// An outline, and whether a step of the current action fires.
type Choice = (Outline, bool);

/// The laws of a junction for one assignment of types to its slots.
pub(super) struct Chooser {
    laws: Vec<Laws>,
    /// Before each step, and at the end: for each slot, the transitions that later steps or a context may allow.
    to_come: Vec<Vec<u32>>,
    /// For each slot, the atom that creates its component.
    pub(super) creators: Vec<Option<usize>>,
}

/// Returns the actions of a junction, after checking that none is assumed to be fairer than it is.
fn actions(query: &Query<'_>, junction: &Junction<'_>, types: &[TypeId]) -> Result<Vec<Action>, Rejection> {
    let under = |fairness: &Fairness| match junction.adds {
        Adds::Leaf(atom) => Some(atom.map_or_else(Vec::new, |own| {
            fairness.internal_actions(query.system, own.variable, own.component)
        })),
        Adds::Units(ref units) => {
            let groups = units
                .iter()
                .filter_map(|unit| if let Unit::Interactions(group) = unit { Some(group) } else { None });
            let each = groups.map(|group| {
                fairness.actions(
                    query.system,
                    (junction.rule, group),
                    &|own| types[junction.slot(own)],
                    MAX_ACTIONS,
                )
            });
            each.collect::<Option<Vec<_>>>().map(|all| all.concat())
        }
    };
    let (assumed, granted) = under(&query.fairness).zip(under(&query.granted)).ok_or(Stop::Work)?;
    match assumed.iter().zip(granted).find(|(own, other)| own.strength > other.strength) {
        None => Ok(assumed),
        Some((own, _)) => {
            let (word, rule) = (print::declaration(own.strength), &query.system.rules[junction.rule].label);
            Err(malformed(
                "fairness",
                format!("it assumes `{word}` for an action of rule {rule}, which is more than is granted"),
            ))
        }
    }
}

impl Chooser {
    /// `contexts` are those of the junction's result.
    pub(super) fn new(
        query: &Query<'_>,
        store: &mut Store,
        junction: &Junction<'_>,
        types: &[TypeId],
        contexts: &[Context],
    ) -> Result<Self, Rejection> {
        let slots = junction.variables.iter().copied().zip(types.iter().copied()).collect_vec();
        let mut deriver = Deriver { query, store, rule: junction.rule, slots: &slots };
        let mut laws: Vec<Laws> =
            actions(query, junction, types)?.iter().map(|action| deriver.action(action)).try_collect()?;
        for unit in junction.units() {
            if let Unit::Exclusion(exclusion, first) = unit {
                laws.push(Laws {
                    steps: Vec::new(),
                    cases: [deriver.exclusion(exclusion, *first), Law::And(Vec::new())],
                });
            }
        }
        let offered = query
            .features
            .iter()
            .filter_map(|own| if let Feature::Need(moves) = own { Some(moves.ones()) } else { None });
        let mut allowed = vec![query.moves(offered.flatten()); types.len()];
        for (slot, context) in junction.slots(&junction.result).into_iter().zip(contexts) {
            let open = query.system.types[types[slot]]
                .transitions
                .enumerate()
                .filter(|(_, own)| context.may_fire(own));
            allowed[slot].extend(open.map(|(id, _)| query.number((types[slot], id))));
        }
        let mut intern = |allowed: &[Set]| {
            let slots = allowed
                .iter()
                .zip(types)
                .map(|(own, ty)| Slot { allowed: own.clone(), ..Slot::free(query, *ty) });
            slots.map(|slot| store.slots.intern(query, slot)).collect_vec()
        };
        let mut to_come = vec![intern(&allowed)];
        for (parties, _) in laws.iter().flat_map(|own| &own.steps).rev() {
            for party in parties {
                if let Who::Named(slot) = party.who {
                    allowed[slot].union_with(&party.moves);
                }
            }
            to_come.push(intern(&allowed));
            hold(to_come.len(), types.len())?;
        }
        to_come.reverse();
        let creators = junction
            .variables
            .iter()
            .map(|own| creator(query, &query.system.rules[junction.rule], *own))
            .collect();
        Ok(Chooser { laws, to_come, creators })
    }

    /// Whether the components of the slots `kept` can satisfy their demands in some context.
    pub(super) fn is_feasible(
        &self,
        query: &Query<'_>,
        store: &mut Store,
        kept: &[usize],
        outline: &Outline,
    ) -> Result<bool, Rejection> {
        let outside = &self.to_come[self.to_come.len() - 1];
        let each = outline
            .slots
            .iter()
            .zip(kept)
            .map(|(own, slot)| store.slots.is_feasible(query, *own, outside[*slot]));
        each.process_results(|mut all| all.all(|is_feasible| is_feasible))
    }

    /// Returns all choices for an outline that has only slots.
    pub(super) fn choices(
        &self,
        query: &Query<'_>,
        store: &mut Store,
        junction: &Junction<'_>,
        mut outline: Outline,
    ) -> Result<Vec<Outline>, Rejection> {
        let kept = junction.slots(&junction.result);
        let forced = if query.looks_ahead() {
            self.look_ahead(query, store, &kept, &mut outline)?
        } else {
            BTreeSet::new()
        };
        let mut position = 0;
        let mut choices = weakest(query, store, vec![(outline, false)], &self.to_come[0])?;
        for Laws { steps, cases } in &self.laws {
            for (_, law) in steps {
                let mut next = if forced.contains(&position) { Vec::new() } else { choices.clone() };
                next.extend(
                    satisfying(query, store, law, choices.into_iter().map(|own| own.0).collect())?
                        .into_iter()
                        .map(|own| (own, true)),
                );
                position += 1;
                choices = weakest(query, store, next, &self.to_come[position])?;
            }
            let mut next = Vec::new();
            for (outline, is_busy) in choices {
                next.extend(
                    satisfying(query, store, &cases[usize::from(is_busy)], vec![outline])?
                        .into_iter()
                        .map(|own| (own, false)),
                );
            }
            choices = weakest(query, store, next, &self.to_come[position])?;
        }
        let mut projected = Vec::new();
        for (outline, _) in choices {
            let forgotten = (0..outline.slots.len()).filter(|slot| !kept.contains(slot)).collect_vec();
            let profiles: Vec<_> = forgotten
                .iter()
                .map(|slot| store.slots.profiles(query, outline.slots[*slot]))
                .try_collect()?;
            for chosen in profiles.iter().map(|own| own.iter()).multi_cartesian_product() {
                let group = |(slot, bits): (&usize, &u128)| {
                    Some((self.creators[*slot]?, Some(junction.variables[*slot]), [*bits, 0]))
                };
                let groups = forgotten
                    .iter()
                    .zip(chosen)
                    .filter_map(group)
                    .filter(|_| !query.features.is_empty())
                    .collect();
                projected.push((
                    Outline {
                        slots: kept.iter().map(|slot| outline.slots[*slot]).collect(),
                        groups,
                        ..outline.clone()
                    },
                    false,
                ));
                hold(projected.len(), forgotten.len())?;
            }
        }
        Ok(weakest(query, store, projected, &[])?.into_iter().map(|own| own.0).collect())
    }

    /// For `possible` properties, every marking that is reachable from the witness recurs, and every step that it
    /// enables fires infinitely often. Returns the positions of such steps, and demands the states that they lead to.
    fn look_ahead(
        &self,
        query: &Query<'_>,
        store: &mut Store,
        kept: &[usize],
        outline: &mut Outline,
    ) -> Result<BTreeSet<usize>, Rejection> {
        let slots = outline.slots.iter().map(|own| store.slots.get(*own).clone()).collect_vec();
        let Some(start) =
            slots.iter().map(|own| own.witness.ones().exactly_one().ok()).collect::<Option<Vec<_>>>()
        else {
            return Ok(BTreeSet::new());
        };
        let steps =
            self.laws.iter().flat_map(|own| &own.steps).enumerate().filter_map(|(position, (parties, _))| {
                let each = parties.iter().map(|own| {
                    if let Who::Named(slot) = own.who {
                        Some((slot, query.ends[own.moves.minimum()?]))
                    } else {
                        None
                    }
                });
                Some((Some(position), each.collect::<Option<Vec<_>>>()?))
            });
        let mut steps = steps.collect_vec();
        for slot in steps.iter().flat_map(|(_, moves)| moves).map(|own| own.0).collect::<BTreeSet<_>>() {
            let internal = query.system.types[slots[slot].component].internal_transitions();
            steps.extend(
                internal.map(|(id, _)| {
                    (None, vec![(slot, query.ends[query.number((slots[slot].component, id))])])
                }),
            );
        }
        let changed = |marking: &[usize], moves: &[(usize, [usize; 2])]| {
            (0..marking.len())
                .map(|slot| moves.iter().find(|own| own.0 == slot).map_or(marking[slot], |own| own.1[1]))
                .collect_vec()
        };
        let ahead = slots
            .iter()
            .enumerate()
            .flat_map(|(slot, own)| own.ahead.ones().map(move |place| (slot, [place; 2])));
        let mut newest = ahead.map(|own| changed(&start, &[own])).chain([start.clone()]).collect_vec();
        let (mut reached, mut forced) = (BTreeSet::from_iter(newest.clone()), BTreeSet::new());
        for _ in 0..MAX_AHEAD {
            for marking in std::mem::take(&mut newest) {
                query.spend(steps.len()).and(hold(reached.len(), start.len()))?;
                for (position, moves) in steps
                    .iter()
                    .filter(|(_, moves)| moves.iter().all(|(slot, ends)| marking[*slot] == ends[0]))
                {
                    forced.extend(position);
                    newest.extend(Some(changed(&marking, moves)).filter(|next| reached.insert(next.clone())));
                }
            }
        }
        for marking in reached {
            let is_moved = |slot: &usize| marking[*slot] != start[*slot];
            for slot in (0..start.len()).filter(is_moved) {
                let is_alone = kept.iter().copied().filter(is_moved).eq([slot]);
                let (meets, ahead) =
                    ([query.places([marking[slot]])].into(), query.places(is_alone.then_some(marking[slot])));
                let demands = store
                    .slots
                    .intern(query, Slot { meets, ahead, ..Slot::free(query, slots[slot].component) });
                outline.slots[slot] = store.slots.and(query, outline.slots[slot], demands);
            }
        }
        Ok(forced)
    }
}

/// Returns the outlines that result from `outlines` by the ways in which `law` can hold.
fn satisfying(
    query: &Query<'_>,
    store: &mut Store,
    law: &Law,
    mut outlines: Vec<Outline>,
) -> Result<Vec<Outline>, Rejection> {
    query.spend(outlines.len()).and(hold(outlines.len(), 8))?;
    match law {
        Law::And(parts) => {
            return parts
                .iter()
                .try_fold(outlines, |outlines, part| satisfying(query, store, part, outlines));
        }
        Law::Or(parts) => {
            return parts
                .iter()
                .map(|part| satisfying(query, store, part, outlines.clone()))
                .flatten_ok()
                .collect();
        }
        Law::Demands(slot, demands) => outlines
            .iter_mut()
            .for_each(|own| own.slots[*slot] = store.slots.and(query, own.slots[*slot], *demands)),
        Law::Facts(facts) => outlines.iter_mut().for_each(|own| own.add(facts)),
    }
    Ok(outlines)
}

/// Keeps the choices that imply no other one, and whose slots are feasible with the transitions `to_come`.
fn weakest(
    query: &Query<'_>,
    store: &mut Store,
    choices: Vec<Choice>,
    to_come: &[u32],
) -> Result<Vec<Choice>, Rejection> {
    let mut kept: BTreeMap<_, Vec<Choice>> = BTreeMap::new();
    for choice in choices {
        let mut each =
            choice.0.slots.iter().zip(to_come).map(|(own, more)| store.slots.is_feasible(query, *own, *more));
        if each.find(|is_feasible| *is_feasible != Ok(true)).transpose()?.is_some() {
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
