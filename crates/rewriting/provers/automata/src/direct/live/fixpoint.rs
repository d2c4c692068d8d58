//! The bottom-up antichain fixpoint over configurations of recurrent sets, smallest first.
//!
//! A configuration is an [outline](super::outline) with the learned sets that could still refute its witness. The
//! result is the unrefuted configurations of the root. If there are none, no instance has a recurrent set.
//!
//! For antichains on trees, see Bouajjani, Habermehl, Holík, Touili and Vojnar (CIAA 2008).

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_rewriting_rules::component::TypeId;
use paramcheck_rewriting_rules::live::action::Unit;
use paramcheck_rewriting_rules::live::violation::Exclusion;
use paramcheck_rewriting_rules::rule::Atom;
use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use super::conditions::Translator;
use super::decide::{Chooser, Decision, Partial};
use super::junction::{Junctions, leaf, position};
use super::local::{Bits, Demand, Slot};
use super::outline::{Group, Outline, Outlines, Signature, SlotIds};
use super::query::{LOOKUPS_PER_JOIN, Query, Setting};
use crate::direct::Direct;
use crate::direct::fixpoint::Origin;
use crate::direct::grammar::{ProductionId, SymbolId, SymbolKind};
use crate::direct::sets::Sets;
use crate::intern::Numbered;
use crate::outcome::Halt;
use crate::summary::Site;
use crate::tuning::batches::RECURRENT_SET_BATCH;

/// The number of comparisons of signatures that cost about as much as one of configurations.
const SIGNATURES_PER_LOOKUP: usize = 8;

/// The abstraction of a partial recurrent set, with its origin.
#[derive(Clone)]
pub(super) struct Configuration {
    pub(super) symbol: SymbolId,
    pub(super) outline: Outline,
    /// A number in [`Found::elements`].
    pub(super) elements: u32,
    pub(super) origin: Origin,
    /// The decisions of its junction, and the position of its own.
    pub(super) decision: (Rc<[Decision]>, usize),
    /// Whether another one covers it.
    pub(super) is_dropped: bool,
    /// The number of components in its derivation.
    pub(super) size: u32,
}

/// A configuration in an antichain.
struct Member {
    configuration: usize,
    signature: Signature,
}

/// The type and, if it is guessed, the state in the witness of each slot that two parts share.
type Guesses = SmallVec<[(TypeId, Option<usize>); 2]>;

/// The state of one fixpoint computation. Configurations are referred to by their positions.
#[derive(Default)]
pub(super) struct Found {
    pub(super) configurations: Vec<Configuration>,
    pub(super) elements: Numbered<Vec<u64>>,
    joined_elements: FxHashMap<(ProductionId, [u32; 2]), u32>,
    /// For each symbol and kin, the configurations that have not been dropped.
    antichains: FxHashMap<(SymbolId, SmallVec<[u32; 4]>), Vec<Member>>,
    /// The left and the right parts that have been joined with each other.
    met: FxHashMap<(ProductionId, Guesses), [Vec<usize>; 2]>,
    /// Configurations by their size.
    queue: BinaryHeap<Reverse<(u32, usize)>>,
    failing: Vec<usize>,
}

/// The fixpoints of one setting.
pub(super) struct Fixpoint<'q> {
    pub(super) query: &'q Query<'q>,
    pub(super) setting: &'q Setting,
    pub(super) engine: &'q Direct<'q>,
    pub(super) outlines: Outlines,
    junctions: Junctions,
    /// The conditions on a whole instance, each with the ways to satisfy it.
    root: Vec<Vec<Partial>>,
    decisions: FxHashMap<(ProductionId, SlotIds), Rc<[Decision]>>,
    /// The sets learned so far.
    pub(super) sets: Sets<'q>,
    /// The result of the last run.
    pub(super) found: Found,
}

impl<'q> Fixpoint<'q> {
    /// `engine` is that of the system with the patterns of `units`, which include the `exclusions`.
    pub(super) fn new(
        query: &'q Query<'q>,
        setting: &'q Setting,
        engine: &'q Direct<'q>,
        (units, exclusions): (&[Unit], &[Exclusion]),
    ) -> Result<Self, Halt> {
        let mut outlines = Outlines::default();
        let rule = query.system.predicates[query.system.root].rules[0];
        let mut translator =
            Translator { query, setting, exclusions, outlines: &mut outlines, rule, variables: Vec::new() };
        let global = query.actions().global(exclusions).into_iter();
        let mut whole = global
            .map(|action| translator.neglected(&action.members[0], action.strength, None))
            .collect_vec();
        let closed = setting.witness.iter().flat_map(|witness| &witness.closed).enumerate();
        whole.extend(closed.map(|(position, set)| translator.closed(position, &set.places)));
        let junctions = Junctions::new(&mut translator, &engine.grammar, units)?;
        (outlines.slots.features.values().len() <= Bits::BITS as usize).then_some(()).ok_or(Halt::Effort)?;
        let mut chooser = Chooser { query, outlines: &mut outlines };
        let mut root = vec![vec![Partial::default()]; whole.len()];
        whole.iter().zip(&mut root).try_for_each(|(condition, ways)| chooser.satisfy(condition, ways))?;
        let sets = Sets::new(engine.system, &engine.grammar, Default::default());
        let (decisions, found) = Default::default();
        Ok(Fixpoint { query, setting, engine, outlines, junctions, root, decisions, sets, found })
    }

    /// Whether invariants are learned as sets, for which each component has one state in the witness.
    pub(super) fn has_sets(&self) -> bool {
        self.setting.witness.is_some() && !self.query.system.has_quantified_interactions()
    }

    fn looks_ahead(&self) -> bool {
        self.setting.witness.is_some() && self.query.problem.violation.is_exhaustive
    }

    /// Whether an outline of the root is that of a whole recurrent set.
    fn is_whole(&self, Outline { flags, groups, requirements, .. }: &Outline) -> bool {
        let is_met = |&id: &u32| {
            let requirement = self.outlines.requirements.get(id);
            let found = groups[0].counts.get(requirement.feature);
            if self.outlines.is_existential(id) {
                found >= requirement.count
            } else {
                found <= requirement.count
            }
        };
        let holds = |Partial { outline: way, .. }: &Partial| {
            way.flags.opened & !flags.opened == 0 && way.requirements.iter().all(is_met)
        };
        flags.has_steps
            && (flags.waits || self.query.problem.violation.waiting.is_none())
            && (flags.rank % 2 == 1 || self.setting.witness.is_none())
            && !requirements.iter().any(|id| self.outlines.is_existential(*id))
            && groups.iter().all(|group| group.counts.once & self.outlines.slots.needs == 0)
            && self.root.iter().all(|ways| ways.iter().any(holds))
    }

    /// Runs from the start to the end, or until some configurations of the root fail. Returns these, small ones first.
    pub(super) fn run(&mut self) -> Result<Vec<usize>, Halt> {
        let grammar = &self.engine.grammar;
        let mut last = 0;
        self.found = Found::default();
        grammar.symbols.indices().try_for_each(|symbol| self.leaf(symbol))?;
        while let Some(Reverse((size, id))) = self.found.queue.pop() {
            if self.found.failing.len() >= RECURRENT_SET_BATCH
                || (size > last && !self.found.failing.is_empty())
            {
                break;
            }
            last = size;
            let symbol = &grammar.symbols[self.found.configurations[id].symbol];
            for (side, productions) in [&symbol.as_left, &symbol.as_right].into_iter().enumerate() {
                productions.iter().try_for_each(|&production| self.meet(production, side, id))?;
            }
        }
        Ok(self
            .found
            .failing
            .iter()
            .copied()
            .sorted_by_key(|id| self.found.configurations[*id].size)
            .collect())
    }

    /// Adds the configurations of a symbol, if it is a leaf.
    fn leaf(&mut self, symbol: SymbolId) -> Result<(), Halt> {
        let Fixpoint { query, setting, engine, .. } = *self;
        let looks_ahead = self.looks_ahead();
        let Some((rule, variable, atom)) = leaf(query.system, &engine.grammar, symbol) else { return Ok(()) };

        let numbering = &query.numbering;
        let violation = query.problem.violation;
        let is_exact = looks_ahead || self.has_sets() && atom.is_some();
        let starts = atom.map_or(vec![None], |atom| atom.initial.iter().copied().map(Some).collect());

        for domain in violation.domains(query.system, &setting.lemmas, rule, variable) {
            let within = numbering.set(&domain.places);
            for &(component, state) in domain.places.iter().take(if is_exact { usize::MAX } else { 1 }) {
                let witness = if is_exact {
                    numbering.places([numbering.place(component, state)])
                } else {
                    within.clone()
                };
                let slot =
                    self.outlines.slots.intern(Slot::new(numbering, component, within.clone(), witness));
                let mut chooser = Chooser { query, outlines: &mut self.outlines };
                let decisions: Rc<[_]> =
                    chooser.decide(&self.junctions.leaves[&symbol], &[slot], looks_ahead)?.into();

                for ((initial, &start), position) in (0..).zip(&starts).cartesian_product(0..decisions.len())
                {
                    let mut outline = decisions[position].outline.clone();
                    outline.flags.waits = domain.is_starving;
                    let elements =
                        self.found.elements.number(self.sets.leaf_elements(symbol, component, start, state));
                    let place = engine.places.id(component, state);
                    let origin = start.map_or(Origin::Borrowed, |_| Origin::Instance { initial, place });
                    let decision = (Rc::clone(&decisions), position);
                    let size = u32::from(start.is_some());
                    self.insert(Configuration {
                        symbol,
                        outline,
                        elements,
                        origin,
                        decision,
                        is_dropped: false,
                        size,
                    })?;
                }
            }
        }
        Ok(())
    }

    /// Joins a configuration, as the left (0) or right (1) part, with all that were met on the other side.
    fn meet(&mut self, id: ProductionId, side: usize, configuration: usize) -> Result<(), Halt> {
        let production = &self.engine.grammar.productions[id];
        let is_guessed = self.looks_ahead();
        let Found { configurations, met, .. } = &mut self.found;
        if configurations[configuration].is_dropped {
            return Ok(());
        } else if production.right.is_none() {
            return self.join(id, &[configuration]);
        }
        let shared = production.shared.iter().map(|both| [both.left, both.right][side]);
        let shared =
            shared.map(|at| self.outlines.slots.get(configurations[configuration].outline.slots[at]));
        let guesses = shared.map(|slot| {
            let witness = if is_guessed { slot.witness.minimum() } else { None };
            (slot.component, witness)
        });
        let met = met.entry((id, guesses.collect())).or_default();
        met[side].push(configuration);
        met[1 - side].retain(|other| !configurations[*other].is_dropped);
        for other in met[1 - side].clone() {
            let parts = if side == 0 { [configuration, other] } else { [other, configuration] };
            if parts.iter().all(|part| !self.found.configurations[*part].is_dropped) {
                self.join(id, &parts)?;
            }
        }
        Ok(())
    }

    /// Returns the decisions of a production for its parts.
    fn decide(&mut self, id: ProductionId, parts: &[usize]) -> Result<Rc<[Decision]>, Halt> {
        let junction = &self.junctions.productions[id];
        let mut slots = SlotIds::new();
        let given = parts.iter().flat_map(|part| &self.found.configurations[*part].outline.slots);
        for (variable, &slot) in self.engine.grammar.productions[id].variables.iter().zip(given) {
            match slots.get_mut(position(&junction.variables, *variable)) {
                Some(known) => *known = self.outlines.slots.with(self.query, *known, Demand::Like(slot)),
                None => slots.push(slot),
            }
        }
        let key = (id, slots);
        let looks_ahead = self.looks_ahead();
        if let Some(known) = self.decisions.get(&key) {
            return Ok(Rc::clone(known));
        }
        let decisions = Chooser { query: self.query, outlines: &mut self.outlines }.decide(
            junction,
            &key.1,
            looks_ahead,
        )?;
        Ok(Rc::clone(self.decisions.entry(key).or_insert(decisions.into())))
    }

    /// Returns the facts of the parts of a production, other than their slots, in terms of its rule.
    fn below(&mut self, id: ProductionId, parts: &[usize]) -> Outline {
        let production = &self.engine.grammar.productions[id];
        let mut all = Outline::default();
        let atoms = &self.query.system.rules[production.rule].atoms;
        for (part, site) in parts.iter().zip(production.sites) {
            let part = &self.found.configurations[*part].outline;
            let from = match site {
                Some(Site::Atom(atom)) if matches!(atoms[atom], Atom::Predicate(_)) => Some(atom),
                _ => None,
            };
            all.raise(part.flags);
            all.groups
                .extend(part.groups.iter().map(|group| Group { atom: from.unwrap_or(group.atom), ..*group }));
            for &requirement in &part.requirements {
                all.require(from.map_or(requirement, |from| {
                    self.outlines.lift(self.query, production.rule, from, requirement)
                }));
            }
        }
        all
    }

    fn join(&mut self, id: ProductionId, parts: &[usize]) -> Result<(), Halt> {
        let query = self.query;
        let production = &self.engine.grammar.productions[id];
        let decisions = self.decide(id, parts)?;
        query.spend(1 + decisions.len())?;
        if decisions.is_empty() {
            return Ok(());
        }

        let below = self.below(id, parts);
        let Found { configurations, elements, joined_elements, .. } = &mut self.found;
        let ends = [parts[0], parts[parts.len() - 1]];
        let mut lookups = 0;
        let [left, right] = ends.map(|part| configurations[part].elements);
        let elements = *joined_elements.entry((id, [left, right])).or_insert_with(|| {
            let mut bits = Vec::new();
            let right = production.right.map(|_| &elements.get(right)[..]);
            lookups += self.sets.join_elements(id, elements.get(left), right, &mut bits);
            elements.number(bits)
        });

        let size = parts.iter().map(|part| configurations[*part].size).fold(0, u32::saturating_add);
        let origin = Origin::Joined { production: id, left: ends[0] as u32, right: ends[1] as u32 };
        let symbol = production.result;
        let junction = &self.junctions.productions[id];
        let creators: SmallVec<[_; 4]> = junction.kept.iter().map(|slot| junction.creators[*slot]).collect();

        for (position, Decision { outline: decided, .. }) in decisions.iter().enumerate() {
            let mut outline = Outline { slots: decided.slots.clone(), ..below.clone() };
            outline.raise(decided.flags);
            outline.groups.extend_from_slice(&decided.groups);
            decided.requirements.iter().for_each(|requirement| outline.require(*requirement));

            let is_head = self.engine.grammar.symbols[symbol].kind != SymbolKind::Prefix;
            let all = if is_head {
                self.outlines.close(query, production.rule, &creators, outline)
            } else {
                [outline].into()
            };
            for outline in all {
                if self.outlines.slots.are_feasible(
                    query,
                    &outline.slots,
                    &self.junctions.productions[id].outside,
                )? {
                    let decision = (Rc::clone(&decisions), position);
                    self.insert(Configuration {
                        symbol,
                        outline,
                        elements,
                        origin,
                        decision,
                        is_dropped: false,
                        size,
                    })?;
                }
            }
        }

        query.spend(lookups / LOOKUPS_PER_JOIN)
    }

    /// Adds a configuration unless another one covers it, and drops those that it covers.
    fn insert(&mut self, new: Configuration) -> Result<(), Halt> {
        let is_recurrent_set = new.symbol == self.engine.grammar.root && self.is_whole(&new.outline);
        let Found { elements, configurations, antichains, failing, queue, .. } = &mut self.found;
        if is_recurrent_set
            && failing.len() < RECURRENT_SET_BATCH
            && !self.sets.refutes(elements.get(new.elements))
        {
            // Record it before it is covered, because each failure may yield a different refutation.
            failing.push(configurations.len());
            configurations.push(new.clone());
        }

        let antichain = antichains.entry((new.symbol, self.outlines.kin(&new.outline))).or_default();
        let signature = self.outlines.signature(&new.outline);
        let mut lookups = 0;
        let mut covers = |one: &Configuration, other: &Configuration| {
            lookups += 1;
            let mut words = elements.get(one.elements).iter().zip(elements.get(other.elements));
            self.outlines.covers(&one.outline, &other.outline) && words.all(|(one, other)| one & !other == 0)
        };

        let covering = antichain.iter().position(|known| {
            known.signature.may_cover(&signature) && covers(&configurations[known.configuration], &new)
        });
        if let Some(position) = covering {
            // A configuration that covers one is likely to cover the next.
            antichain.swap(position, position / 2);
            return self.query.spend(comparison_cost(position, lookups - 1));
        }

        let pairs = 2 * antichain.len();
        antichain.retain(|known| {
            if !signature.may_cover(&known.signature) {
                return true;
            }
            let known = &mut configurations[known.configuration];
            known.is_dropped = covers(&new, known);
            !known.is_dropped
        });
        self.query.spend(1 + comparison_cost(pairs, lookups))?;

        antichain.push(Member { configuration: configurations.len(), signature });
        queue.push(Reverse((new.size, configurations.len())));
        configurations.push(new);
        Ok(())
    }
}

/// Returns the cost in joins of comparing a number of `pairs`, of which the signatures leave `lookups` open.
fn comparison_cost(pairs: usize, lookups: usize) -> usize {
    (lookups + (pairs - lookups) / SIGNATURES_PER_LOOKUP) / LOOKUPS_PER_JOIN
}
