//! A single pass over all junctions. It checks that the listed configurations are closed under the rules, and
//! that none is a limit of the root.
//!
//! A [`Table`] contains, for every limit and every piece of its symbol, a row that describes them. The tables
//! of predicates come from the certificate, and the induction shows that they have this property. The other
//! tables are computed, and keep only their weakest rows.

use std::collections::BTreeMap;
use std::collections::hash_map::Entry;

use rustc_hash::{FxHashMap, FxHashSet};

use super::choose::Chooser;
use super::claims::{Claims, Sets, Unions};
use super::cut::{Adds, Grammar, Junction};
use super::graph::{only, states_in};
use super::outline::{Exact, Motion, Outline, Slot};
use super::query::{Query, hold};
use super::read::Listed;
use super::{safety, steps};
use crate::check::base::Interner;
use crate::check::rejection::Rejection;
use crate::data::live::Precision;
use paramcheck_model::rule::InstanceAtom;
use paramcheck_model::system::System;
use paramcheck_text::index::Idx;

/// Facts and claims.
type Row = (Outline, Claims);

/// The rows of one symbol, indexed by their exact facts.
#[derive(Default)]
struct Table(BTreeMap<Exact, Vec<Row>>);

impl Table {
    fn push(&mut self, outline: &Outline, claims: &Claims) {
        self.0.entry(outline.exact()).or_default().push((outline.clone(), claims.clone()));
    }

    /// Whether the given row implies a row of the table.
    fn covers(
        &self,
        query: &Query<'_>,
        sets: &Sets,
        outline: &Outline,
        claims: &Claims,
    ) -> Result<bool, Rejection> {
        for row in self.0.get(&outline.exact()).into_iter().flatten() {
            let is_implied = outline.implies(&row.0);
            query.spend(if is_implied { row.1.size() / 8 } else { 0 })?;
            if is_implied && claims.implies(&row.1, sets) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Adds a row, and removes the rows that imply it.
    fn weaken(&mut self, sets: &Sets, outline: &Outline, claims: &Claims) {
        if let Some(rows) = self.0.get_mut(&outline.exact()) {
            rows.retain(|row| !(row.0.implies(outline) && row.1.implies(claims, sets)));
        }
        self.push(outline, claims);
    }

    /// Its facts, each with the numbers of the claims that go with them.
    fn by_outline<'t>(&'t self, numbers: &mut Interner<&'t Claims>) -> BTreeMap<&'t Outline, Vec<u32>> {
        let mut all: BTreeMap<&Outline, Vec<u32>> = BTreeMap::new();
        for (outline, claims) in self.0.values().flatten() {
            all.entry(outline).or_default().push(numbers.intern(claims));
        }
        all
    }
}

/// Checks that no infinite run violates the property, assuming that the `never` places are never marked
/// together.
pub(super) fn check(query: &Query<'_>, grammar: &Grammar<'_>, listed: &Listed) -> Result<(), Rejection> {
    let system = query.system;
    let mut tables: Vec<Table> = listed.sets.iter().map(|_| Table::default()).collect();
    for (configuration, (symbol, outline, claims)) in listed.configurations.iter().enumerate() {
        let is_whole = outline.activity % 2 == 1 && (outline.waits || !query.has_starving_component());
        if *symbol == system.root.index() && is_whole && !claims.refutes(&listed.sets[*symbol]) {
            return Err(Rejection::LimitNotRefuted { configuration });
        }
        tables[*symbol].push(outline, claims);
    }
    let is_listed = |symbol| symbol < system.predicates.len();
    for junction in &grammar.junctions {
        if let Adds::Leaf(atom) = junction.adds {
            let bare = junction.parts[0].symbol;
            tables[bare] = guesses(query, junction, atom, &listed.sets[bare])?;
        }
        let (result, mut made) = (junction.result.symbol, Table::default());
        let sets = &listed.sets[result];
        join(query, grammar, junction, &tables, &listed.sets, &mut |outline, claims| {
            if is_listed(result) && !tables[result].covers(query, sets, outline, claims)? {
                return Err(not_covered(system, junction, outline));
            }
            if !is_listed(result) && !made.covers(query, sets, outline, claims)? {
                made.weaken(sets, outline, claims);
            }
            Ok(())
        })?;
        if !is_listed(result) {
            tables[result] = made;
        }
        for part in junction.parts.iter().filter(|part| !is_listed(part.symbol)) {
            tables[part.symbol] = Table::default();
        }
    }
    Ok(())
}

/// All behaviors of a bare component, which is either created by `atom` or borrowed.
fn guesses(
    query: &Query<'_>,
    leaf: &Junction<'_>,
    atom: Option<&InstanceAtom>,
    sets: &Sets,
) -> Result<Table, Rejection> {
    let mut cases = Vec::new();
    if let Some(atom) = atom {
        for waits in [false, true] {
            let role = if waits { safety::Role::Starving } else { safety::Role::Any };
            let domain = safety::domain(query, leaf.rule, atom, role);
            cases.extend(atom.initial.iter().map(|start| (atom.component, Some(*start), waits, domain)));
        }
    } else {
        let types = &query.system.rules[leaf.rule].variables[leaf.variables[0]].types;
        cases.extend(
            types
                .iter()
                .map(|component_type| (*component_type, None, false, query.graphs[*component_type].states)),
        );
    }
    let (mut table, mut held) = (Table::default(), 0);
    for (component, start, waits, domain) in cases {
        let mut slots = Vec::new();
        for state in states_in(domain) {
            let marked = (query.precision > Precision::Moves).then_some(state);
            let (visited, avoided) = (marked.map_or(0, only), query.graphs[component].states & !domain);
            slots.push(Slot::bare(component, Motion::Stays(state)));
            slots.push(Slot { visited, avoided, ..Slot::bare(component, Motion::Moves(marked)) });
        }
        for slot in slots {
            let claims = Claims::of_component(sets, &slot, start);
            query.spend(sets.iter().count())?;
            held += claims.size();
            hold(held, 0)?;
            table.push(&Outline { slots: vec![slot], waits, ..Outline::default() }, &claims);
        }
    }
    Ok(table)
}

/// Calls `visit` once for each row that a junction produces from rows of its parts, except for rows in which
/// a ranking decreases forever. Facts and claims are joined separately, so that neither join is repeated.
fn join(
    query: &Query<'_>,
    grammar: &Grammar<'_>,
    junction: &Junction<'_>,
    tables: &[Table],
    sets: &[Sets],
    visit: &mut dyn FnMut(&Outline, &Claims) -> Result<(), Rejection>,
) -> Result<(), Rejection> {
    let rule = &query.system.rules[junction.rule];
    let steps = match junction.adds {
        Adds::Leaf(Some(atom)) => steps::internal(query.system, atom.variable, atom.component).collect(),
        _ => steps::of_interactions(query, rule, junction.interactions().iter().copied())?,
    };
    let contexts = &grammar.contexts[junction.result.symbol];
    let unions = Unions::of(query, junction, &steps, sets, contexts)?;
    let chooser = Chooser::new(query, junction, &steps, &unions, contexts)?;
    let mut given = Interner::default();
    let parts: Vec<_> =
        junction.parts.iter().map(|part| tables[part.symbol].by_outline(&mut given)).collect();
    let (mut outlines, mut all_claims, mut all_fired) =
        (Interner::default(), Interner::default(), Interner::default());
    let (mut followed, mut visited) = (FxHashMap::default(), FxHashSet::default());
    for_agreeing(junction, &parts, &mut |both, lefts, rights| {
        for (outline, fired) in chooser.choices(both)? {
            query.spend(lefts.len() * rights.len())?;
            let (outline, fired) = (outlines.intern(outline), all_fired.intern(fired));
            hold(outline as usize, outlines.get(outline).size())?;
            for (left, right) in lefts.iter().flat_map(|left| rights.iter().map(|right| (*left, *right))) {
                let number = match followed.entry((left, right, fired)) {
                    Entry::Occupied(known) => *known.get(),
                    Entry::Vacant(new) => {
                        let (left, right) = (*given.get(left), right.map(|right| *given.get(right)));
                        *new.insert(all_claims.intern(unions.follow(
                            query,
                            left,
                            right,
                            all_fired.get(fired),
                        )?))
                    }
                };
                let claims = all_claims.get(number);
                hold(followed.len().max(visited.len()), 0).and(hold(number as usize, claims.size() / 4))?;
                if !claims.falls_forever() && visited.insert((outline, number)) {
                    visit(outlines.get(outline), claims)?;
                }
            }
        }
        Ok(())
    })
}

/// A callback that receives the joint outline of two parts and the claims of each. The second is optional.
type Pairing<'a> = dyn FnMut(Outline, &[u32], &[Option<u32>]) -> Result<(), Rejection> + 'a;

/// Visits each combination of the parts' facts that agrees on the shared components.
fn for_agreeing(
    junction: &Junction<'_>,
    parts: &[BTreeMap<&Outline, Vec<u32>>],
    visit: &mut Pairing<'_>,
) -> Result<(), Rejection> {
    let shared = junction.shared();
    let key = |outline: &Outline, side: usize| {
        shared.iter().map(|pair| outline.slots[pair[side]].exact()).collect()
    };
    let mut partners: FxHashMap<Vec<_>, Vec<(Option<&Outline>, Vec<_>)>> = FxHashMap::default();
    if let Some(second) = parts.get(1) {
        for (outline, claims) in second {
            partners
                .entry(key(outline, 1))
                .or_default()
                .push((Some(outline), claims.iter().copied().map(Some).collect()));
        }
    } else {
        partners.insert(Vec::new(), vec![(None, vec![None])]);
    }
    let positions: Vec<_> = junction.parts.iter().map(|part| junction.slots(part)).collect();
    for (left, lefts) in &parts[0] {
        for (right, rights) in partners.get(&key(left, 0)).into_iter().flatten() {
            let both = [*left].into_iter().chain(*right).zip(&positions);
            visit(Outline::union(junction.variables.len(), both), lefts, rights)?;
        }
    }
    Ok(())
}

fn not_covered(system: &System, junction: &Junction<'_>, outline: &Outline) -> Rejection {
    let slots = outline.slots.iter().map(|slot| {
        let label = match slot.marked() {
            Some(state) => system.state_name(slot.component, state),
            None => system.types[slot.component].name.clone(),
        };
        match slot.motion {
            Motion::Stays(_) => format!("{label} stays"),
            Motion::Moves(_) => format!("{label} moves"),
            Motion::Closed => label,
        }
    });
    let (rule, slots) = (&system.rules[junction.rule], slots.collect::<Vec<_>>().join(", "));
    let waiter = if outline.waits { " and a starving component" } else { "" };
    let limit =
        format!("{}({slots}) with activity {}{waiter}", system.predicates[rule.head].name, outline.activity);
    Rejection::LimitNotCovered { rule: rule.label.clone(), limit }
}
