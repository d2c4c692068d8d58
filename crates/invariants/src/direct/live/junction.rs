//! Junctions: the points at which the engine chooses which steps fire infinitely often. A production chooses among the
//! actions whose variables it is the first to bind, and the leaf of an instance atom among its internal actions.
//!
//! The input is the slots of the parts. The output is the best [`Decision`]s, which do not depend on anything else.

use std::rc::Rc;

use itertools::Itertools;
use paramcheck_model::component::TypeId;
use paramcheck_model::live::violation::{Exclusion, bare, places};
use paramcheck_model::rule::{Atom, InteractionId, Ownership, Pattern, RuleId, VariableId};
use paramcheck_model::system::System;
use paramcheck_text::index::{Idx, IndexVec};
use rustc_hash::{FxHashMap, FxHashSet};
use smallvec::SmallVec;

use super::conditions::{Choice, Condition, Role, Translator};
use super::local::{Demand, DemandId, Profile, Set, SlotId, Test};
use super::outline::{Counts, Group, Outline, Outlines, owner};
use super::query::{Query, Setting};
use crate::direct::grammar::{Grammar, ProductionId, SymbolId, SymbolKind};
use crate::meter::Meter;
use crate::outcome::Halt;

/// The maximum number of actions of one group of interactions.
const MAX_ACTIONS: usize = 100_000;

/// The number of steps explored beyond the witness, for possibility properties.
const LOOK_AHEAD: usize = 3;

/// The number of comparisons of outlines that cost about as much as one join.
pub(super) const LOOKUPS_PER_JOIN: usize = 16;

/// The conditions of a rule that one junction decides.
pub(super) enum Unit<'q> {
    Interactions(Vec<InteractionId>),
    /// An exclusion, with the instance atom and the variable of its first component unless it is local.
    Exclusion(&'q Exclusion, Option<(usize, VariableId)>),
}

/// Returns the system with one pattern for each unit, which makes the grammar keep its variables until it is decided.
/// The group of a pattern is the position of its unit.
pub(super) fn with_units<'q>(query: &Query<'q>, setting: &'q Setting) -> (System, Vec<Unit<'q>>) {
    let (mut system, mut units) = (bare(query.system), Vec::new());
    for (id, rule) in query.rules() {
        let mut add = |unit, variables: Vec<VariableId>| {
            let all = |variable: VariableId| {
                places(query.system).filter(|own| rule.variables[variable].types.contains(&own.0)).collect()
            };
            let conditions =
                variables.into_iter().sorted().dedup().map(|variable| (variable, all(variable))).collect();
            let group = system.pattern_groups.push(format!("unit {}", units.len()));
            system.rules[id].patterns.push(Pattern { group, conditions });
            units.push(unit);
        };
        for group in query.fairness.groups(query.system, id) {
            let variables =
                group.iter().flat_map(|own| &rule.interactions[*own].participants).map(|own| own.1).collect();
            add(Unit::Interactions(group), variables);
        }
        for exclusion in setting.exclusions.iter().chain(&query.problem.violation.forbidden) {
            match exclusion {
                Exclusion::Local { rule, conditions } if *rule == id => {
                    add(Unit::Exclusion(exclusion, None), conditions.iter().map(|own| own.0).collect());
                }
                Exclusion::Pair { first, .. } | Exclusion::Alone { own: Some(first), .. } => {
                    for (position, atom) in rule.atoms.iter().enumerate() {
                        if let Atom::Instance(atom) = atom
                            && first.iter().any(|place| place.0 == atom.component)
                        {
                            add(
                                Unit::Exclusion(exclusion, Some((position, atom.variable))),
                                vec![atom.variable],
                            );
                        }
                    }
                }
                _ => {}
            }
        }
    }
    (system, units)
}

/// The choices of a junction for one assignment of types to its slots.
pub(super) struct Table {
    pub(super) choices: Vec<Choice>,
    /// Before each step, and at the end: for each slot, the transitions that it may still be allowed.
    optional: Vec<Vec<DemandId>>,
    /// The source and the target of each participant of each step that can be looked ahead. The position is that among
    /// the steps, unless the step belongs to another junction.
    ahead: Vec<(Option<usize>, Edges)>,
}

/// The slot of each participant, with its source and its target.
type Edges = Vec<(usize, [usize; 2])>;

/// The outline that a junction adds to those of its parts, and the choices that lead to it.
#[derive(Clone)]
pub(super) struct Decision {
    pub(super) outline: Outline,
    pub(super) table: Rc<Table>,
    /// The positions of the steps that fire, among those of all choices.
    pub(super) fired: SmallVec<[u32; 6]>,
    /// The slots that are not kept, each with its profiles and the position of the chosen one.
    pub(super) forgotten: Vec<(usize, Rc<[Profile]>, usize)>,
}

/// A decision under construction.
#[derive(Clone)]
struct Partial {
    outline: Outline,
    /// Whether a step of the current action fires.
    is_busy: bool,
    fired: SmallVec<[u32; 6]>,
}

/// A production or a leaf.
pub(super) struct Junction {
    /// The distinct variables of the parts.
    pub(super) variables: Vec<VariableId>,
    /// The slots of the result.
    pub(super) kept: Vec<usize>,
    /// The atom that creates the component of each slot.
    pub(super) owners: Vec<Option<usize>>,
    /// The choices for each assignment of types, until their tables are built.
    choices: Vec<(Vec<TypeId>, Vec<Choice>)>,
    tables: FxHashMap<Vec<TypeId>, Rc<Table>>,
    /// For each slot, the transitions that a context may allow.
    pub(super) outside: Vec<DemandId>,
    decisions: FxHashMap<SmallVec<[SlotId; 4]>, Rc<[Decision]>>,
}

/// The junctions of one attempt.
pub(super) struct Junctions {
    pub(super) productions: IndexVec<ProductionId, Junction>,
    pub(super) leaves: FxHashMap<SymbolId, Junction>,
    /// The conditions on a whole instance.
    pub(super) root: Vec<Condition>,
}

impl Junctions {
    pub(super) fn new<'q>(
        (query, setting): (&'q Query<'q>, &Setting),
        (grammar, units): (&Grammar, &[Unit<'_>]),
        outlines: &mut Outlines<'q>,
        effort: &mut Meter<'_>,
    ) -> Result<Junctions, Halt> {
        let (system, fairness) = (query.system, &query.fairness);
        let mut junction = |rule: RuleId,
                            variables: Vec<VariableId>,
                            kept,
                            units: &[&Unit<'_>],
                            created: Option<TypeId>| {
            let mut translator =
                Translator { query, setting, outlines, rule, variables: &variables, has_overflow: false };
            let possible = |variable: &VariableId| {
                created.map_or_else(|| system.rules[rule].variables[*variable].types.clone(), |own| vec![own])
            };
            let mut choices = Vec::new();
            for types in variables.iter().map(possible).multi_cartesian_product() {
                effort.spend(1 + types.len())?;
                let type_of = |variable| types[variables.iter().take_while(|own| **own != variable).count()];
                let (mut actions, mut own) = (
                    created.map_or_else(Vec::new, |ty| fairness.internal_actions(system, variables[0], ty)),
                    Vec::new(),
                );
                for unit in units {
                    match unit {
                        Unit::Interactions(group) => actions.extend(
                            fairness
                                .actions(system, (rule, group), &type_of, MAX_ACTIONS)
                                .ok_or(Halt::Effort)?,
                        ),
                        Unit::Exclusion(exclusion, atom) => own.push(translator.exclusion(exclusion, *atom)),
                    }
                }
                let actions: Vec<_> =
                    actions.iter().map(|action| translator.action(action, effort)).try_collect()?;
                choices.push((types, actions.into_iter().chain(own).collect()));
            }
            let owners =
                variables.iter().map(|variable| owner(system, &system.rules[rule], *variable)).collect();
            let (tables, decisions, outside) = Default::default();
            (!translator.has_overflow).then_some(()).ok_or(Halt::Effort)?;
            Ok::<_, Halt>(Junction { variables, kept, owners, choices, tables, outside, decisions })
        };
        let mut all =
            Junctions { productions: IndexVec::new(), leaves: FxHashMap::default(), root: Vec::new() };
        for production in grammar.productions.iter() {
            let variables = production.variables.iter().copied().unique().collect_vec();
            let kept = production
                .output
                .iter()
                .map(|slot| variables.iter().take_while(|own| **own != production.variables[*slot]).count());
            let (kept, own) =
                (kept.collect(), production.patterns.iter().map(|pattern| &units[pattern.group.index()]));
            all.productions.push(junction(production.rule, variables, kept, &own.collect_vec(), None)?);
        }
        for (id, symbol) in grammar.symbols.enumerate() {
            let (rule, variable, created) = match symbol.kind {
                SymbolKind::Instance { rule, atom, variable } => {
                    (rule, variable, Some(grammar.instance(system, rule, atom).component))
                }
                SymbolKind::Borrowed { rule, variable } => (rule, variable, None),
                SymbolKind::Predicate(_) | SymbolKind::Prefix => continue,
            };
            all.leaves.insert(id, junction(rule, vec![variable], vec![0], &[], created)?);
        }
        let rule = system.predicates[system.root].rules[0];
        let mut translator =
            Translator { query, setting, outlines, rule, variables: &[], has_overflow: false };
        let exclusions = setting.exclusions.iter().chain(&query.problem.violation.forbidden);
        all.root.extend(
            exclusions
                .filter(|own| matches!(own, Exclusion::Alone { own: None, .. }))
                .map(|own| translator.exclusion(own, None).idle),
        );
        all.root.extend((0..setting.closed.len()).map(|position| translator.closed(position)));
        (!translator.has_overflow).then_some(()).ok_or(Halt::Effort)?;
        outlines.burdens = outlines.slots.burdens();
        let contexts = all.contexts(query, grammar, effort)?;
        let productions = all.productions.iter_mut().zip(grammar.productions.iter().map(|own| own.result));
        for (junction, result) in productions.chain(all.leaves.iter_mut().map(|(id, own)| (own, *id))) {
            junction.build_tables(query, &contexts[result], outlines, effort)?;
        }
        Ok(all)
    }

    /// Returns for each slot of each symbol the transitions that a context may allow, other than through quantifiers.
    fn contexts(
        &self,
        query: &Query<'_>,
        grammar: &Grammar,
        effort: &mut Meter<'_>,
    ) -> Result<IndexVec<SymbolId, Vec<Set>>, Halt> {
        let (system, universe) = (query.system, &query.universe);
        let everything = universe.moves(0..universe.ends.len());
        let has_port = |own: &usize| {
            let (component, id) = universe.transition(*own);
            system.types[component].transitions[id].port.is_some()
        };
        let ports = universe.moves(everything.ones().filter(has_port));
        let mut all: IndexVec<SymbolId, _> =
            grammar.symbols.iter().map(|symbol| vec![universe.moves([]); symbol.slots]).collect();
        for (id, predicate) in system.predicates.enumerate() {
            for position in predicate.parameters.iter().positions(|own| own.ownership == Ownership::Borrowed)
            {
                all[SymbolId::new(id.index())][position] = everything.clone();
            }
        }
        let mut open = grammar.productions.indices().collect_vec();
        while let Some(id) = open.pop() {
            let (production, junction) = (&grammar.productions[id], &self.productions[id]);
            effort.spend(1 + junction.variables.len())?;
            let mut here = vec![universe.moves([]); junction.variables.len()];
            junction
                .kept
                .iter()
                .zip(&all[production.result])
                .for_each(|(slot, above)| here[*slot] = above.clone());
            for party in junction
                .choices
                .iter()
                .flat_map(|own| &own.1)
                .flat_map(|own| &own.members)
                .flat_map(|own| &own.parties)
            {
                if let Role::Named(slot) = party.role {
                    here[slot].union_with(&party.moves);
                }
            }
            let mut variables = production.variables.iter();
            for part in [production.left].into_iter().chain(production.right) {
                for (known, variable) in all[part].iter_mut().zip(variables.by_ref()) {
                    let mut more = here[junction.slot(*variable)].clone();
                    // The other part may be the one that creates the component.
                    if production.variables.iter().filter(|own| *own == variable).count() > 1 {
                        more.union_with(
                            if matches!(grammar.symbols[part].kind, SymbolKind::Instance { .. }) {
                                &ports
                            } else {
                                &everything
                            },
                        );
                    }
                    if !more.is_subset(known) {
                        known.union_with(&more);
                        open.extend(&grammar.symbols[part].made_by);
                    }
                }
            }
        }
        Ok(all)
    }
}

impl Junction {
    pub(super) fn slot(&self, variable: VariableId) -> usize {
        self.variables.iter().take_while(|own| **own != variable).count()
    }

    fn build_tables(
        &mut self,
        query: &Query<'_>,
        contexts: &[Set],
        outlines: &mut Outlines<'_>,
        effort: &mut Meter<'_>,
    ) -> Result<(), Halt> {
        let universe = &query.universe;
        let mut outside = vec![outlines.slots.offered(); self.variables.len()];
        self.kept.iter().zip(contexts).for_each(|(slot, context)| outside[*slot].union_with(context));
        let mut intern = |sets: &[Set]| {
            sets.iter().map(|own| outlines.slots.demand(Demand::Allows(own.clone()))).collect_vec()
        };
        self.outside = intern(&outside);
        for (types, choices) in std::mem::take(&mut self.choices) {
            let steps = choices.iter().flat_map(|choice| &choice.steps).map(|(step, _)| step).collect_vec();
            let (mut later, mut optional, mut ahead) =
                (outside.clone(), vec![self.outside.clone()], Vec::new());
            for (position, step) in steps.iter().enumerate().rev() {
                effort.spend(later.len())?;
                let named = step.parties.iter().filter_map(|own| {
                    if let Role::Named(slot) = own.role { Some((slot, &own.moves)) } else { None }
                });
                named.clone().for_each(|(slot, moves)| later[slot].union_with(moves));
                optional.push(intern(&later));
                let moves = named
                    .flat_map(|(slot, moves)| moves.ones().map(move |own| (slot, universe.ends[own])))
                    .collect_vec();
                let is_listed = step.parties.iter().all(|own| matches!(own.role, Role::Named(_)));
                ahead.extend(
                    (query.problem.violation.is_exhaustive && is_listed).then_some((Some(position), moves)),
                );
            }
            for slot in ahead.iter().flat_map(|(_, moves)| moves).map(|own| own.0).unique().collect_vec() {
                let internal = query.system.types[types[slot]].internal_transitions();
                ahead.extend(internal.map(|(_, own)| {
                    (None, vec![(slot, [own.from, own.to].map(|state| universe.place(types[slot], state)))])
                }));
            }
            optional.reverse();
            self.tables.insert(types, Rc::new(Table { choices, optional, ahead }));
        }
        Ok(())
    }

    /// Returns the best decisions for components with these demands.
    pub(super) fn decide(
        &mut self,
        slots: SmallVec<[SlotId; 4]>,
        looks_ahead: bool,
        outlines: &mut Outlines<'_>,
        effort: &mut Meter<'_>,
    ) -> Result<Rc<[Decision]>, Halt> {
        if let Some(known) = self.decisions.get(&slots) {
            return Ok(Rc::clone(known));
        }
        // A borrower below may have guessed a type that this rule never passes.
        let decisions: Rc<[Decision]> = match self
            .tables
            .get(&slots.iter().map(|own| outlines.slots.get(*own).component).collect_vec())
        {
            Some(table) => {
                let outline = Outline { slots: slots.clone(), ..Outline::default() };
                Chooser { junction: self, table, outlines, effort }.decide(outline, looks_ahead)?.into()
            }
            None => Rc::new([]),
        };
        self.decisions.insert(slots, Rc::clone(&decisions));
        Ok(decisions)
    }
}

/// The maximum number of ways to make one condition true.
const MAX_WAYS: usize = 1 << 14;

/// Returns the outlines that result from the ways to make `condition` true.
fn satisfy(
    outlines: &mut Outlines<'_>,
    condition: &Condition,
    mut outline: Outline,
    effort: &mut Meter<'_>,
) -> Result<SmallVec<[Outline; 1]>, Halt> {
    match condition {
        Condition::All(parts) => {
            let mut all: SmallVec<[Outline; 1]> = [outline].into();
            for part in parts {
                for own in std::mem::take(&mut all) {
                    all.extend(satisfy(outlines, part, own, effort)?);
                    (all.len() <= MAX_WAYS).then_some(()).ok_or(Halt::Effort)?;
                }
                if all.len() > 1 {
                    effort.spend(all.len())?;
                    all = all.into_iter().unique().collect();
                }
            }
            return Ok(all);
        }
        Condition::Any(parts) => {
            let each = parts.iter().map(|part| satisfy(outlines, part, outline.clone(), effort));
            let all: SmallVec<_> = each.flatten_ok().try_collect()?;
            // A way that adds nothing is the best, unless another one determines the kind of the witness.
            let is_free =
                all.contains(&outline) && all.iter().all(|own: &Outline| own.flags == outline.flags);
            return Ok(if is_free { [outline].into() } else { all });
        }
        Condition::Slot(slot, demand) => {
            outline.slots[*slot] = outlines.slots.add(outline.slots[*slot], *demand)
        }
        Condition::Region(requirement) => outline.require(*requirement),
        Condition::Flags(flags) => outline.flags = outline.flags.sum(*flags),
    }
    Ok([outline].into())
}

/// The search for the decisions for one list of slots.
struct Chooser<'c, 'q, 'b> {
    junction: &'c Junction,
    table: &'c Rc<Table>,
    outlines: &'c mut Outlines<'q>,
    effort: &'c mut Meter<'b>,
}

impl Chooser<'_, '_, '_> {
    fn decide(&mut self, mut outline: Outline, looks_ahead: bool) -> Result<Vec<Decision>, Halt> {
        let forced = if looks_ahead { self.look_ahead(&mut outline)? } else { Vec::new() };
        let (mut all, mut position) =
            (self.best(vec![Partial { outline, is_busy: false, fired: SmallVec::new() }], 0)?, 0);
        for choice in &self.table.choices {
            for (_, firing) in &choice.steps {
                let mut next = Vec::new();
                for partial in all {
                    let fired: SmallVec<_> = partial.fired.iter().copied().chain([position as u32]).collect();
                    let ways = satisfy(self.outlines, firing, partial.outline.clone(), self.effort)?;
                    next.extend(ways.into_iter().map(|outline| Partial {
                        outline,
                        is_busy: true,
                        fired: fired.clone(),
                    }));
                    next.extend((!forced.contains(&position)).then_some(partial));
                }
                position += 1;
                all = self.best(next, position)?;
            }
            let mut next = Vec::new();
            for Partial { outline, is_busy, fired } in all {
                let ways = satisfy(
                    self.outlines,
                    if is_busy { &choice.busy } else { &choice.idle },
                    outline,
                    self.effort,
                )?;
                next.extend(ways.into_iter().map(|outline| Partial {
                    outline,
                    is_busy: false,
                    fired: fired.clone(),
                }));
            }
            all = self.best(next, position)?;
        }
        let mut decisions = Vec::new();
        for partial in all {
            decisions.extend(self.forget(partial)?);
        }
        self.front(decisions, |own| (&own.outline, false))
    }

    /// Keeps the partial decisions that are feasible with the steps from `position` on, and that no other one covers.
    fn best(&mut self, all: Vec<Partial>, position: usize) -> Result<Vec<Partial>, Halt> {
        let mut feasible = Vec::new();
        'all: for partial in all {
            self.effort.spend(1)?;
            for (slot, optional) in partial.outline.slots.iter().zip(&self.table.optional[position]) {
                if !self.outlines.slots.is_feasible(*slot, *optional, self.effort)? {
                    continue 'all;
                }
            }
            feasible.push(partial);
        }
        self.front(feasible, |own| (&own.outline, own.is_busy))
    }

    /// Keeps the items whose outlines are not covered by that of another item with the same mark.
    fn front<T>(&mut self, all: Vec<T>, view: impl Fn(&T) -> (&Outline, bool)) -> Result<Vec<T>, Halt> {
        if all.len() < 2 {
            return Ok(all);
        }
        let mut fronts: FxHashMap<_, Vec<usize>> = FxHashMap::default();
        for (position, (outline, mark)) in all.iter().map(&view).enumerate() {
            let front = fronts.entry((self.outlines.kin(outline), mark)).or_default();
            self.effort.spend(front.len() / LOOKUPS_PER_JOIN)?;
            if !front.iter().any(|known| self.outlines.covers(view(&all[*known]).0, outline)) {
                front.retain(|known| !self.outlines.covers(outline, view(&all[*known]).0));
                front.push(position);
            }
        }
        let kept: FxHashSet<usize> = fronts.into_values().flatten().collect();
        Ok(all
            .into_iter()
            .enumerate()
            .filter(|(position, _)| kept.contains(position))
            .map(|(_, own)| own)
            .collect())
    }

    /// Replaces the slots that the result does not have by their profiles.
    fn forget(&mut self, Partial { outline, fired, .. }: Partial) -> Result<Vec<Decision>, Halt> {
        let Junction { kept, owners, variables, .. } = self.junction;
        let own =
            Outline { slots: kept.iter().map(|slot| outline.slots[*slot]).collect(), ..outline.clone() };
        let mut all =
            vec![Decision { outline: own, table: Rc::clone(self.table), fired, forgotten: Vec::new() }];
        for slot in (0..variables.len()).filter(|slot| !kept.contains(slot)) {
            let profiles = self.outlines.slots.profiles(outline.slots[slot], self.effort)?;
            self.effort.spend(all.len() * profiles.len())?;
            let atom = owners[slot].filter(|_| !self.outlines.slots.features.values().is_empty());
            let with = |(mut decision, position): (Decision, usize)| {
                let counts = Counts { once: profiles[position].bits, twice: 0 };
                decision.outline.groups.extend(atom.map(|atom| Group {
                    atom,
                    variable: Some(variables[slot]),
                    counts,
                }));
                decision.forgotten.push((slot, Rc::clone(&profiles), position));
                decision
            };
            all = all.into_iter().cartesian_product(0..profiles.len()).map(with).collect();
        }
        Ok(all)
    }

    /// Returns the steps that must fire because they become enabled shortly after the witness, and demands the states
    /// that they lead to. Every marking that is reachable from the witness recurs, and all its steps fire.
    fn look_ahead(&mut self, outline: &mut Outline) -> Result<Vec<usize>, Halt> {
        let slots = &mut self.outlines.slots;
        let Some(start) =
            outline.slots.iter().map(|own| slots.get(*own).witness.minimum()).collect::<Option<Vec<_>>>()
        else {
            return Ok(Vec::new());
        };
        let changed = |marking: &Vec<usize>, moves: &[(usize, [usize; 2])]| {
            let mut next = marking.clone();
            moves.iter().for_each(|(slot, [_, to])| next[*slot] = *to);
            next
        };
        let (mut markings, mut forced, mut done) = (vec![start.clone()], Vec::new(), 0);
        for (slot, id) in outline.slots.iter().enumerate() {
            markings.extend(slots.get(*id).ahead.ones().map(|place| changed(&start, &[(slot, [place; 2])])));
        }
        for _ in 0..LOOK_AHEAD {
            for at in std::mem::replace(&mut done, markings.len())..markings.len() {
                self.effort.spend(1 + self.table.ahead.len() / LOOKUPS_PER_JOIN)?;
                for (position, moves) in &self.table.ahead {
                    if moves.iter().all(|(slot, [from, _])| markings[at][*slot] == *from) {
                        forced.extend(position);
                        let next = changed(&markings[at], moves);
                        markings.extend((!markings.contains(&next)).then_some(next));
                    }
                }
            }
        }
        for marking in &markings {
            let moved =
                self.junction.kept.iter().filter(|slot| marking[**slot] != start[**slot]).exactly_one().ok();
            for (slot, id) in
                outline.slots.iter_mut().enumerate().filter(|(slot, _)| marking[*slot] != start[*slot])
            {
                let place = slots.universe.places([marking[slot]]);
                for demand in (moved == Some(&slot))
                    .then(|| Demand::Ahead(place.clone()))
                    .into_iter()
                    .chain([Demand::Test(Test::Meets(place))])
                {
                    let demand = slots.demand(demand);
                    *id = slots.add(*id, demand);
                }
            }
        }
        Ok(forced)
    }
}
