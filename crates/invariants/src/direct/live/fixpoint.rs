//! The bottom-up antichain fixpoint over configurations of limits, smallest first.
//!
//! A configuration is an [outline](super::outline) with the learned sets that could still refute its witness. The
//! result is the unrefuted configurations of the root. If there are none, no instance has a limit.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_model::component::TypeId;
use paramcheck_model::rule::Atom;
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::conditions::Condition;
use super::junction::{Decision, Junctions, LOOKUPS_PER_JOIN};
use super::local::{Feature, SlotId};
use super::outline::{Bound, Outline, Outlines};
use super::query::{Query, Setting};
use crate::direct::Direct;
use crate::direct::fixpoint::Origin;
use crate::direct::grammar::{ProductionId, SymbolId, SymbolKind};
use crate::direct::sets::Sets;
use crate::intern::Numbered;
use crate::meter::Meter;
use crate::outcome::Halt;
use crate::summary::Site;

/// The number of failing configurations to collect before learning from them.
const BATCH: usize = 8;

/// The abstraction of a partial limit, with its origin.
#[derive(Clone)]
pub(super) struct Configuration {
    pub(super) symbol: SymbolId,
    pub(super) outline: Outline,
    /// A number in [`Fixpoint::elements`].
    pub(super) elements: u32,
    pub(super) origin: Origin,
    /// The decisions of its junction, and the position of its own.
    pub(super) decision: (Rc<[Decision]>, usize),
    /// Whether another one covers it.
    pub(super) is_dropped: bool,
    /// The number of components in its derivation.
    pub(super) size: u32,
}

/// The data that the fixpoints of one setting share.
pub(super) struct Frame<'q> {
    pub(super) query: &'q Query<'q>,
    pub(super) setting: &'q Setting,
    pub(super) engine: &'q Direct<'q>,
    pub(super) outlines: Outlines<'q>,
    pub(super) junctions: Junctions,
}

impl Frame<'_> {
    /// Whether invariants are learned as sets, for which each component has one state in the witness.
    pub(super) fn has_sets(&self) -> bool {
        self.setting.has_witness && !self.query.system.has_quantified_interactions()
    }

    fn looks_ahead(&self) -> bool {
        self.setting.has_witness && self.query.problem.violation.is_exhaustive
    }

    /// Whether an outline of the root is that of a whole limit.
    fn is_whole(&self, outline: &Outline) -> bool {
        let Outline { flags, groups, requirements, .. } = outline;
        let mut needs =
            self.outlines.slots.features.values().iter().positions(|own| matches!(own, Feature::Need(_)));
        flags.has_steps
            && (flags.waits || self.query.problem.violation.waiting.is_none())
            && (flags.rank % 2 == 1 || !self.setting.has_witness)
            && !requirements
                .iter()
                .any(|own| matches!(self.outlines.requirement(*own).bound, Bound::AtLeast(_)))
            && needs.all(|need| groups[0].counts.get(need) == 0)
            && self.junctions.root.iter().all(|condition| self.holds(condition, outline))
    }

    fn holds(&self, condition: &Condition, root: &Outline) -> bool {
        match condition {
            Condition::All(parts) => parts.iter().all(|part| self.holds(part, root)),
            Condition::Any(parts) => parts.iter().any(|part| self.holds(part, root)),
            Condition::Flags(flags) => root.flags.sum(*flags) == root.flags,
            Condition::Region(id) => {
                let requirement = self.outlines.requirement(*id);
                let count = root.groups[0].counts.get(requirement.feature);
                matches!(requirement.bound, Bound::AtMost(most) if count <= most)
                    || matches!(requirement.bound, Bound::AtLeast(least) if count >= least)
            }
            Condition::Slot(..) => unreachable!("the root has no slots"),
        }
    }
}

/// The type and, if it is guessed, the state in the witness of each slot that two parts share.
type Guesses = SmallVec<[(TypeId, Option<usize>); 2]>;

/// One fixpoint computation, with the sets learned so far.
pub(super) struct Fixpoint<'f, 'q> {
    pub(super) frame: &'f mut Frame<'q>,
    pub(super) sets: &'f Sets<'q>,
    /// The configurations of all symbols.
    pub(super) configurations: Vec<Configuration>,
    pub(super) elements: Numbered<Vec<u64>>,
    joined_elements: FxHashMap<(ProductionId, [u32; 2]), u32>,
    /// For each symbol and kin, the configurations that have not been dropped.
    antichains: FxHashMap<(SymbolId, SmallVec<[u32; 4]>), Vec<u32>>,
    /// The left and the right parts that have been joined with each other.
    met: FxHashMap<(ProductionId, Guesses), [Vec<u32>; 2]>,
    /// Configurations by their size.
    queue: BinaryHeap<Reverse<(u32, u32)>>,
    failing: Vec<u32>,
}

impl<'f, 'q> Fixpoint<'f, 'q> {
    pub(super) fn new(frame: &'f mut Frame<'q>, sets: &'f Sets<'q>) -> Self {
        let (elements, joined_elements, antichains, met, queue) = Default::default();
        Fixpoint {
            frame,
            sets,
            configurations: Vec::new(),
            elements,
            joined_elements,
            antichains,
            met,
            queue,
            failing: Vec::new(),
        }
    }

    /// Runs to the end, or until some configurations of the root fail. Returns these, small ones first.
    pub(super) fn run(&mut self, effort: &mut Meter<'_>) -> Result<Vec<u32>, Halt> {
        let grammar = self.sets.grammar();
        grammar.symbols.indices().try_for_each(|symbol| self.leaf(symbol, effort))?;
        let mut last = 0;
        while let Some(Reverse((size, id))) = self.queue.pop() {
            if self.failing.len() >= BATCH || (size > last && !self.failing.is_empty()) {
                break;
            }
            last = size;
            let symbol = &grammar.symbols[self.get(id).symbol];
            for (side, productions) in [&symbol.as_left, &symbol.as_right].into_iter().enumerate() {
                productions.iter().try_for_each(|&production| self.meet(production, side, id, effort))?;
            }
        }
        let mut failing = std::mem::take(&mut self.failing);
        failing.sort_by_key(|&id| self.get(id).size);
        Ok(failing)
    }

    pub(super) fn get(&self, id: u32) -> &Configuration {
        &self.configurations[id as usize]
    }

    /// Adds the configurations of a symbol, if it is a leaf.
    fn leaf(&mut self, symbol: SymbolId, effort: &mut Meter<'_>) -> Result<(), Halt> {
        let Frame { query, setting, engine, .. } = *self.frame;
        let (universe, looks_ahead) = (&query.universe, self.frame.looks_ahead());
        let (atom, domains) = match engine.grammar.symbols[symbol].kind {
            SymbolKind::Instance { rule, atom, .. } => {
                let atom = engine.grammar.instance(query.system, rule, atom);
                let domain = query.problem.violation.domain(query.system, &setting.exclusions, rule, atom);
                let both = [(&domain.starving, true), (&domain.any, false)];
                (
                    Some(atom),
                    both.map(|(places, waits)| (atom.component, universe.of_places(places), waits)).to_vec(),
                )
            }
            SymbolKind::Borrowed { rule, variable } => {
                let types = query.system.rules[rule].variables[variable].types.iter();
                (None, types.map(|&component| (component, universe.of_types([component]), false)).collect())
            }
            SymbolKind::Predicate(_) | SymbolKind::Prefix => return Ok(()),
        };
        let is_exact = looks_ahead || self.frame.has_sets() && atom.is_some();
        let starts = atom.map_or(vec![None], |atom| atom.initial.iter().copied().map(Some).collect());
        for (component, within, waits) in domains {
            for first in within.ones().take(if is_exact { usize::MAX } else { 1 }) {
                let (Frame { outlines, junctions, .. }, state) = (&mut *self.frame, universe.states[first].1);
                let slot = outlines.slots.bare(
                    component,
                    within.clone(),
                    if is_exact { universe.places([first]) } else { within.clone() },
                );
                let Some(junction) = junctions.leaves.get_mut(&symbol) else {
                    unreachable!("each leaf has a junction")
                };
                let decisions = junction.decide([slot][..].into(), looks_ahead, outlines, effort)?;
                for ((initial, &start), position) in (0..).zip(&starts).cartesian_product(0..decisions.len())
                {
                    let mut outline = decisions[position].outline.clone();
                    outline.flags.waits = waits;
                    let elements =
                        self.elements.number(self.sets.leaf_elements(symbol, component, start, state));
                    let origin = start.map_or(Origin::Borrowed, |_| Origin::Instance {
                        initial,
                        place: engine.places.id(component, state),
                    });
                    let (decision, size) = ((Rc::clone(&decisions), position), u32::from(start.is_some()));
                    self.insert(
                        Configuration {
                            symbol,
                            outline,
                            elements,
                            origin,
                            decision,
                            is_dropped: false,
                            size,
                        },
                        effort,
                    )?;
                }
            }
        }
        Ok(())
    }

    /// Joins a configuration, as the left (0) or right (1) part, with all that were met on the other side.
    fn meet(&mut self, id: ProductionId, side: usize, own: u32, effort: &mut Meter<'_>) -> Result<(), Halt> {
        let production = &self.sets.grammar().productions[id];
        if self.get(own).is_dropped {
            return Ok(());
        } else if production.right.is_none() {
            return self.join(id, own, None, effort);
        }
        let (slots, is_guessed) = (&self.get(own).outline.slots, self.frame.looks_ahead());
        let shared = production
            .shared
            .iter()
            .map(|both| self.frame.outlines.slots.get(slots[[both.left, both.right][side]]));
        let guesses =
            shared.map(|slot| (slot.component, slot.witness.minimum().filter(|_| is_guessed))).collect();
        let met = self.met.entry((id, guesses)).or_default();
        met[side].push(own);
        met[1 - side].retain(|&other| !self.configurations[other as usize].is_dropped);
        for other in met[1 - side].clone() {
            let (left, right) = if side == 0 { (own, other) } else { (other, own) };
            if !self.get(left).is_dropped && !self.get(right).is_dropped {
                self.join(id, left, Some(right), effort)?;
            }
        }
        Ok(())
    }

    fn join(
        &mut self,
        id: ProductionId,
        left: u32,
        right: Option<u32>,
        effort: &mut Meter<'_>,
    ) -> Result<(), Halt> {
        let (production, looks_ahead) = (&self.sets.grammar().productions[id], self.frame.looks_ahead());
        let Frame { outlines, junctions, query, engine, .. } = &mut *self.frame;
        let (junction, rule) = (&mut junctions.productions[id], &query.system.rules[production.rule]);
        let parts: SmallVec<[_; 2]> =
            [left].into_iter().chain(right).map(|own| &self.configurations[own as usize]).collect();
        let (mut slots, mut below) = (SmallVec::<[SlotId; 4]>::new(), Outline::default());
        for (variable, &own) in
            production.variables.iter().zip(parts.iter().flat_map(|part| &part.outline.slots))
        {
            match slots.get_mut(junction.slot(*variable)) {
                Some(known) => *known = outlines.slots.merge(*known, own),
                None => slots.push(own),
            }
        }
        let decisions = junction.decide(slots, looks_ahead, outlines, effort)?;
        effort.spend(1 + decisions.len())?;
        if decisions.is_empty() {
            return Ok(());
        }
        for (part, site) in parts.iter().zip(production.sites) {
            let atom = site.and_then(|site| if let Site::Atom(atom) = site { Some(atom) } else { None });
            outlines.absorb(
                &mut below,
                &part.outline,
                production.rule,
                atom.filter(|atom| matches!(rule.atoms[*atom], Atom::Predicate(_))),
            );
        }
        let (key, mut lookups) = ((id, [parts[0].elements, parts.get(1).map_or(0, |part| part.elements)]), 0);
        let elements = *self.joined_elements.entry(key).or_insert_with(|| {
            let (mut bits, other) = (Vec::new(), right.map(|_| &self.elements.get(key.1[1])[..]));
            lookups += self.sets.join_elements(id, self.elements.get(key.1[0]), other, &mut bits);
            self.elements.number(bits)
        });
        let (symbol, size) =
            (production.result, parts.iter().map(|part| part.size).fold(0, u32::saturating_add));
        let (origin, mut made) =
            (Origin::Joined { production: id, left, right: right.unwrap_or(0) }, Vec::new());
        let owners: SmallVec<[_; 4]> = junction.kept.iter().map(|slot| junction.owners[*slot]).collect();
        for (position, decision) in decisions.iter().enumerate() {
            let mut outline = Outline { slots: decision.outline.slots.clone(), ..below.clone() };
            outlines.absorb(&mut outline, &decision.outline, production.rule, None);
            if engine.grammar.symbols[symbol].kind == SymbolKind::Prefix {
                made.push((outline, position));
                continue;
            }
            'closed: for outline in outlines.close(production.rule, &owners, outline) {
                for (slot, kept) in outline.slots.iter().zip(&junction.kept) {
                    if !outlines.slots.is_feasible(*slot, junction.outside[*kept], effort)? {
                        continue 'closed;
                    }
                }
                made.push((outline, position));
            }
        }
        drop(parts);
        for (outline, position) in made {
            let decision = (Rc::clone(&decisions), position);
            self.insert(
                Configuration { symbol, outline, elements, origin, decision, is_dropped: false, size },
                effort,
            )?;
        }
        effort.spend(lookups / LOOKUPS_PER_JOIN)
    }

    /// Adds a configuration unless another one covers it, and drops those that it covers.
    fn insert(&mut self, new: Configuration, effort: &mut Meter<'_>) -> Result<(), Halt> {
        let Fixpoint { frame, elements, configurations, antichains, sets, failing, .. } = self;
        let is_root = new.symbol == sets.grammar().root;
        if failing.len() < BATCH
            && is_root
            && frame.is_whole(&new.outline)
            && !sets.refutes(elements.get(new.elements))
        {
            // Record it before it is covered, because each failure may yield a different refutation.
            failing.push(configurations.len() as u32);
            configurations.push(new.clone());
        }
        let antichain = antichains.entry((new.symbol, frame.outlines.kin(&new.outline))).or_default();
        let mut covers = |one: &Configuration, other: &Configuration| {
            let mut words = elements.get(one.elements).iter().zip(elements.get(other.elements));
            frame.outlines.covers(&one.outline, &other.outline) && words.all(|(one, other)| one & !other == 0)
        };
        if let Some(position) =
            antichain.iter().position(|&known| covers(&configurations[known as usize], &new))
        {
            // A configuration that covers one is likely to cover the next.
            antichain.swap(position, position / 2);
            return effort.spend(position / LOOKUPS_PER_JOIN);
        }
        effort.spend(1 + 2 * antichain.len() / LOOKUPS_PER_JOIN)?;
        antichain.retain(|&known| {
            let known = &mut configurations[known as usize];
            known.is_dropped = covers(&new, known);
            !known.is_dropped
        });
        let id = configurations.len() as u32;
        antichain.push(id);
        self.queue.push(Reverse((new.size, id)));
        self.configurations.push(new);
        Ok(())
    }
}
