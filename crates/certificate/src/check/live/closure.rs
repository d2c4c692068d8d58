//! A single pass over all junctions. It checks that the listed configurations are closed under the rules, and
//! that none is a limit of the root.
//!
//! A [`Table`] contains, for every limit and every piece of its symbol, a row that describes them. The tables
//! of predicates come from the certificate, and the induction shows that they have this property. The other
//! tables are computed, and keep only their weakest rows.

use std::collections::BTreeMap;
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_model::component::TypeId;
use paramcheck_model::rule::InstanceAtom;
use paramcheck_text::index::Idx;
use rustc_hash::FxHashMap;

use super::choose::Chooser;
use super::claims::{Claims, Sets, Unions};
use super::cut::{Adds, Grammar, Junction};
use super::demands::{Kin, Slot};
use super::laws::{Deriver, Law};
use super::outline::{Outline, Store, count};
use super::query::{Feature, Query, hold};
use super::read::Listed;
use crate::check::rejection::Rejection;

/// Facts and claims.
type Row = (Outline, Rc<Claims>);

/// The rows of one symbol. Only those of the same kin are compared.
type Table = BTreeMap<Kin, Vec<Row>>;

struct Checker<'c> {
    query: &'c Query<'c>,
    store: Store,
    sets: Vec<Sets>,
    tables: Vec<Table>,
}

/// Checks that no infinite run violates the property, assuming that no reachable state is in an exclusion.
pub(super) fn check(
    query: &Query<'_>,
    grammar: &Grammar<'_>,
    Listed { mut store, sets, configurations }: Listed,
) -> Result<(), Rejection> {
    let system = query.system;
    let whole =
        Deriver { query, store: &mut store, rule: system.predicates[system.root].rules[0], slots: &[] }
            .whole();
    // All laws come first, because they determine which features are counted up to two.
    let choosers = grammar.junctions.iter().map(|junction| {
        let types = junction
            .variables
            .iter()
            .map(|own| system.rules[junction.rule].variables[*own].types.iter().copied());
        let each = types.multi_cartesian_product().map(|types| {
            query.spend(64 * types.len())?;
            Ok((
                Chooser::new(query, &mut store, junction, &types, &grammar.contexts[junction.result.symbol])?,
                types,
            ))
        });
        each.map_ok(|(chooser, types)| (types, chooser)).collect::<Result<FxHashMap<_, _>, Rejection>>()
    });
    let choosers: Vec<_> = choosers.try_collect()?;
    let mut checker = Checker { query, store, tables: sets.iter().map(|_| Table::new()).collect(), sets };
    for (configuration, (symbol, outline, claims)) in configurations.into_iter().enumerate() {
        if symbol == system.root.index()
            && checker.is_limit(&outline, &whole)
            && !claims.refutes(&checker.sets[symbol])
        {
            return Err(Rejection::LimitNotRefuted { configuration });
        }
        checker.tables[symbol]
            .entry(checker.store.slots.kin(&outline.slots))
            .or_default()
            .push((outline, Rc::new(claims)));
    }
    for (junction, choosers) in grammar.junctions.iter().zip(&choosers) {
        if let Adds::Leaf(atom) = junction.adds {
            checker.guess(junction, atom)?;
        }
        checker.join(junction, choosers)?;
    }
    Ok(())
}

impl Checker<'_> {
    /// Whether an outline of the root may be that of a whole limit, which satisfies `whole`.
    fn is_limit(&self, root: &Outline, whole: &Law) -> bool {
        let query = self.query;
        let is_need = |feature: &Feature| matches!(feature, Feature::Need(_));
        root.has_steps
            && (root.waits || query.violation.waiting.is_none())
            && (root.rank % 2 == 1 || !query.has_witness)
            && root
                .requirements
                .iter()
                .map(|own| self.store.requirements.get(*own))
                .all(|own| query.assets >> own.feature & 1 == 0 || own.count == 0)
            && query.features.iter().positions(is_need).all(|need| count(root.groups[0].2, need) == 0)
            && self.may_hold(whole, root)
    }

    fn may_hold(&self, law: &Law, root: &Outline) -> bool {
        match law {
            Law::And(parts) => parts.iter().all(|part| self.may_hold(part, root)),
            Law::Or(parts) => parts.iter().any(|part| self.may_hold(part, root)),
            Law::Demands(..) => true,
            Law::Facts(facts) => {
                facts.opened & !root.opened == 0
                    && facts.requirements.iter().map(|own| self.store.requirements.get(*own)).all(|own| {
                        let found = count(root.groups[0].2, own.feature);
                        if self.query.assets >> own.feature & 1 == 1 {
                            found >= own.count
                        } else {
                            found <= own.count
                        }
                    })
            }
        }
    }

    /// Adds a row to a table unless it implies one. A listed table must not need it.
    fn add(&mut self, symbol: usize, (outline, claims): Row) -> Result<Option<Outline>, Rejection> {
        let Checker { query, store, sets, tables, .. } = self;
        let rows = tables[symbol].entry(store.slots.kin(&outline.slots)).or_default();
        let found = rows
            .iter()
            .position(|row| store.implies(query, &outline, &row.0) && claims.implies(&row.1, &sets[symbol]));
        query.spend(found.unwrap_or(2 * rows.len())).and(hold(rows.len(), claims.size() / 4))?;
        match found {
            Some(position) => rows.swap(position, position / 2),
            // The order in which requirements are applied can add a demand that changes the kin.
            None if symbol < query.system.predicates.len() => {
                let types = |store: &Store, own: &Outline| {
                    own.slots.iter().map(|slot| store.slots.get(*slot).component).collect_vec()
                };
                query.spend(tables[symbol].values().map(Vec::len).sum())?;
                let is_covered = tables[symbol].values().flatten().any(|row| {
                    types(store, &row.0) == types(store, &outline)
                        && store.implies(query, &outline, &row.0)
                        && claims.implies(&row.1, &sets[symbol])
                });
                return Ok((!is_covered).then_some(outline));
            }
            None => {
                rows.retain(|row| {
                    !(store.implies(query, &row.0, &outline) && row.1.implies(&claims, &sets[symbol]))
                });
                rows.push((outline, claims));
            }
        }
        Ok(None)
    }

    /// Fills the table of a bare component, which is either created by `atom` or borrowed.
    fn guess(&mut self, leaf: &Junction<'_>, atom: Option<&InstanceAtom>) -> Result<(), Rejection> {
        let (query, symbol, mut cases) = (self.query, leaf.parts[0].symbol, Vec::new());
        if let Some(atom) = atom {
            let domain = query.violation.domain(query.system, &query.lemmas, leaf.rule, atom);
            for (start, (places, waits)) in
                atom.initial.iter().cartesian_product([(&domain.starving, true), (&domain.any, false)])
            {
                cases.push((
                    atom.component,
                    Some(*start),
                    query.places(places.iter().map(|own| query.place(*own))),
                    waits,
                ));
            }
        } else {
            let types = &query.system.rules[leaf.rule].variables[leaf.variables[0]].types;
            cases.extend(types.iter().map(|own| (*own, None, query.places_of(*own), false)));
        }
        // Claims and lookahead need the state in the witness.
        let is_exact = query.looks_ahead()
            || query.has_witness && atom.is_some() && !query.system.has_quantified_interactions();
        for (component, start, within, waits) in cases {
            let witnesses = if is_exact {
                within.ones().map(|place| query.places([place])).collect()
            } else {
                vec![within.clone()]
            };
            for witness in witnesses {
                query.spend(self.sets[symbol].iter().count())?;
                let state = witness.ones().exactly_one().ok().map(|place| query.states[place].1);
                let claims = Rc::new(Claims::of_component(
                    &self.sets[symbol],
                    component,
                    start.map(|start| (start, state)),
                ));
                let slot = self
                    .store
                    .slots
                    .intern(query, Slot { within: within.clone(), witness, ..Slot::free(query, component) });
                self.add(
                    symbol,
                    (Outline { slots: [slot][..].into(), waits, ..Outline::default() }, claims),
                )?;
            }
        }
        Ok(())
    }

    /// Adds each row that a junction produces from rows of its parts to the table of its result.
    fn join(
        &mut self,
        junction: &Junction<'_>,
        choosers: &FxHashMap<Vec<TypeId>, Chooser>,
    ) -> Result<(), Rejection> {
        let (query, symbol, kept) = (self.query, junction.result.symbol, junction.slots(&junction.result));
        let (rule, unions) = (&query.system.rules[junction.rule], Unions::of(query, junction, &self.sets)?);
        let mut parts = Vec::new();
        for part in &junction.parts {
            let lift = |(outline, claims): &Row| {
                (
                    part.atom
                        .into_iter()
                        .fold(outline.clone(), |own, atom| self.store.lifted(rule, atom, own)),
                    Rc::clone(claims),
                )
            };
            parts.push(self.tables[part.symbol].values().flatten().map(lift).collect_vec());
        }
        let positions = junction.parts.iter().map(|part| junction.slots(part)).collect_vec();
        let (mut known, mut followed) = (FxHashMap::default(), FxHashMap::default());
        for rows in parts.iter().multi_cartesian_product() {
            query.spend(junction.variables.len())?;
            let Some(slots) =
                self.merged(junction.variables.len(), rows.iter().map(|row| &row.0).zip(&positions))
            else {
                continue;
            };
            // A borrowing predicate may have assumed a type that this rule never passes.
            let Some(chooser) =
                choosers.get(&slots.iter().map(|own| self.store.slots.get(*own).component).collect_vec())
            else {
                continue;
            };
            if !known.contains_key(&slots) {
                let outline = Outline { slots: slots[..].into(), ..Outline::default() };
                known.insert(slots.clone(), chooser.choices(query, &mut self.store, junction, outline)?);
                hold(known.len(), slots.len())?;
            }
            let key = rows.iter().map(|row| &*row.1).collect_vec();
            if !followed.contains_key(&key) {
                followed.insert(
                    key.clone(),
                    Rc::new(unions.follow(query, key[0], key.get(1).copied(), &self.sets[symbol])?),
                );
                hold(followed.len(), followed[&key].size() / 4)?;
            }
            let (mut below, creators) =
                (Outline::default(), kept.iter().map(|slot| chooser.creators[*slot]).collect_vec());
            rows.iter().for_each(|row| below.add(&row.0));
            for choice in &known[&slots] {
                query.spend(below.requirements.len() + choice.requirements.len())?;
                let mut outline = Outline { slots: choice.slots.clone(), ..below.clone() };
                outline.add(choice);
                let is_head = symbol < query.system.predicates.len();
                for outline in
                    if is_head { self.store.close(query, &creators, outline)? } else { vec![outline] }
                {
                    if chooser.is_feasible(query, &mut self.store, &kept, &outline)?
                        && let Some(outline) = self.add(symbol, (outline, Rc::clone(&followed[&key])))?
                    {
                        let types = outline
                            .slots
                            .iter()
                            .map(|own| &query.system.types[self.store.slots.get(*own).component].name)
                            .join(", ");
                        let waiter = if outline.waits { " and a starving component" } else { "" };
                        let limit = format!(
                            "{}({types}) with rank {}{waiter}",
                            query.system.predicates[rule.head].name, outline.rank
                        );
                        return Err(Rejection::LimitNotCovered { rule: rule.label.clone(), limit });
                    }
                }
            }
        }
        Ok(())
    }

    /// Returns the demands of some parts on the slots of their junction, or `None` if they disagree about a component.
    fn merged<'p>(
        &mut self,
        width: usize,
        parts: impl Iterator<Item = (&'p Outline, &'p Vec<usize>)>,
    ) -> Option<Vec<u32>> {
        let (slots, mut all) = (&mut self.store.slots, vec![None; width]);
        for (&own, &position) in parts.flat_map(|(outline, positions)| outline.slots.iter().zip(positions)) {
            all[position] =
                Some(match all[position].map(|known| (known, slots.get(known), slots.get(own))) {
                    Some((_, one, other))
                        if one.component != other.component || one.witness.is_disjoint(&other.witness) =>
                    {
                        return None;
                    }
                    Some((known, ..)) => slots.and(self.query, known, own),
                    None => own,
                });
        }
        all.into_iter().collect()
    }
}
