//! The bottom-up antichain fixpoint over configurations of limits, smallest first.
//!
//! A configuration is a [cell](super::cells) with the learned sets and rankings that could still refute it.
//! The result is the unrefuted configurations of the root. If there are none, there is no limit.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use rustc_hash::FxHashMap;
use smallvec::SmallVec;

use paramcheck_model::component::TypeId;
use paramcheck_text::index::IndexVec;

use super::cells::{Cells, Choice};
use super::outline::Motion;
use super::ranks::{Combination, Ranks, Trend};
use crate::direct::fixpoint::Origin;
use crate::direct::grammar::{ProductionId, SymbolId, SymbolKind};
use crate::direct::sets::Sets;
use crate::intern::Numbered;
use crate::meter::Meter;
use crate::outcome::Halt;

/// The number of failing configurations to collect before learning from them.
const BATCH: usize = 16;

/// The number of configuration comparisons or set combinations that cost about as much as one join.
const LOOKUPS_PER_JOIN: usize = 16;

/// The abstraction of a partial limit, with its origin.
#[derive(Clone, Copy)]
pub(super) struct Configuration {
    pub(super) symbol: SymbolId,
    pub(super) choice: Choice,
    /// Numbers in [`Fixpoint::elements`] and [`Fixpoint::trends`].
    pub(super) elements: u32,
    pub(super) trends: u32,
    pub(super) origin: Origin,
    /// Whether another one covers it.
    pub(super) is_dropped: bool,
    /// The number of components in its derivation.
    pub(super) size: u32,
}

/// The guesses on which the two parts of a production must agree.
type Guesses = SmallVec<[(TypeId, Motion); 2]>;

/// A configuration in the queue. The order is by size first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Queued {
    size: u32,
    id: u32,
}

/// One fixpoint computation, with the sets and rankings learned so far.
pub(super) struct Fixpoint<'f, 'q> {
    pub(super) cells: &'f mut Cells<'q>,
    pub(super) sets: &'f Sets<'q>,
    pub(super) ranks: &'f Ranks,
    /// The configurations of all symbols.
    pub(super) configurations: Vec<Configuration>,
    pub(super) elements: Numbered<Vec<u64>>,
    pub(super) trends: Numbered<Vec<Trend>>,
    combinations: IndexVec<ProductionId, Vec<Combination>>,
    joined_elements: FxHashMap<(ProductionId, [u32; 2]), u32>,
    joined_trends: FxHashMap<(ProductionId, [u32; 3]), Option<u32>>,
    /// For each symbol and kin, the configurations that have not been dropped.
    antichains: FxHashMap<(SymbolId, u32), Vec<u32>>,
    /// The left and the right parts that have been joined with each other.
    met: FxHashMap<(ProductionId, Guesses), [Vec<u32>; 2]>,
    queue: BinaryHeap<Reverse<Queued>>,
    failing: Vec<u32>,
}

impl<'f, 'q> Fixpoint<'f, 'q> {
    pub(super) fn new(cells: &'f mut Cells<'q>, sets: &'f Sets<'q>, ranks: &'f Ranks) -> Self {
        Fixpoint {
            cells,
            sets,
            ranks,
            configurations: Vec::new(),
            elements: Numbered::default(),
            trends: Numbered::default(),
            combinations: IndexVec::new(),
            joined_elements: FxHashMap::default(),
            joined_trends: FxHashMap::default(),
            antichains: FxHashMap::default(),
            met: FxHashMap::default(),
            queue: BinaryHeap::new(),
            failing: Vec::new(),
        }
    }

    /// Runs to the end, or until some configurations of the root fail. Returns these, small ones first.
    pub(super) fn run(&mut self, effort: &mut Meter<'_>) -> Result<Vec<u32>, Halt> {
        let grammar = self.sets.grammar();
        for production in grammar.productions.indices() {
            self.combinations.push(self.ranks.of_production(self.cells, production, effort)?);
        }
        (0..self.cells.leaves.len()).try_for_each(|leaf| self.leaf(leaf, effort))?;
        let mut last = 0;
        while let Some(Reverse(Queued { size, id })) = self.queue.pop() {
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

    fn leaf(&mut self, position: usize, effort: &mut Meter<'_>) -> Result<(), Halt> {
        let (engine, leaf) = (self.cells.query.engine, &self.cells.leaves[position]);
        let (symbol, slot, choices) = (leaf.symbol, leaf.slot, leaf.choices.clone());
        let atom = match engine.grammar.symbols[symbol].kind {
            SymbolKind::Instance { rule, atom, .. } => {
                Some(engine.grammar.instance(engine.system, rule, atom))
            }
            _ => None,
        };
        let starts = atom.map_or(vec![None], |atom| atom.initial.iter().copied().map(Some).collect());
        let combinations = self.ranks.of_leaf(self.cells, symbol);
        for (initial, start) in (0..).zip(starts) {
            // Sets are learned only if markings are tracked.
            let state = slot.motion.state();
            let bits = state.map(|state| self.sets.leaf_elements(symbol, slot.component, start, state));
            let elements = self.elements.number(bits.unwrap_or_default());
            let place = start.map(|start| engine.places.id(slot.component, state.unwrap_or(start)));
            let origin = place.map_or(Origin::Borrowed, |place| Origin::Instance { initial, place });
            for at in choices.clone() {
                let choice = self.cells.choices[at];
                if let Some(trends) =
                    self.ranks.join(symbol, &combinations, &[], self.cells.steps.get(choice.effects))
                {
                    let (trends, size) = (self.trends.number(trends), u32::from(start.is_some()));
                    self.insert(
                        Configuration { symbol, choice, elements, trends, origin, is_dropped: false, size },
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
        }
        if production.right.is_none() {
            return self.join(id, own, None, effort);
        }
        let slots = &self.cells.outlines.get(self.get(own).choice.cell).slots;
        let shared = production.shared.iter().map(|both| slots[[both.left, both.right][side]]);
        let met =
            self.met.entry((id, shared.map(|slot| (slot.component, slot.motion)).collect())).or_default();
        met[side].push(own);
        met[1 - side].retain(|&other| !self.configurations[other as usize].is_dropped);
        for other in met[1 - side].clone() {
            let (left, right) = if side == 0 { (own, other) } else { (other, own) };
            self.join(id, left, Some(right), effort)?;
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
        effort.spend(1)?;
        let (x, y) = (*self.get(left), right.map(|right| *self.get(right)));
        let choices = self.cells.join(id, x.choice.cell, y.map(|y| y.choice.cell), effort)?;
        if choices.is_empty() {
            return Ok(());
        }
        let (symbol, mut lookups) = (self.sets.grammar().productions[id].result, 0);
        let key = (id, [x.elements, y.map_or(0, |y| y.elements)]);
        let elements = *self.joined_elements.entry(key).or_insert_with(|| {
            let (mut bits, other) = (Vec::new(), y.map(|y| &self.elements.get(y.elements)[..]));
            lookups += self.sets.join_elements(id, self.elements.get(x.elements), other, &mut bits);
            self.elements.number(bits)
        });
        let origin = Origin::Joined { production: id, left, right: right.unwrap_or(0) };
        let size = x.size.saturating_add(y.map_or(0, |y| y.size));
        for at in choices {
            let choice = self.cells.choices[at];
            let key = (id, [x.trends, y.map_or(0, |y| y.trends), choice.effects]);
            let trends = *self.joined_trends.entry(key).or_insert_with(|| {
                lookups += self.combinations[id].len();
                let parts: Vec<_> =
                    [x].into_iter().chain(y).map(|part| &self.trends.get(part.trends)[..]).collect();
                let trends = self.ranks.join(
                    symbol,
                    &self.combinations[id],
                    &parts,
                    self.cells.steps.get(choice.effects),
                );
                Some(self.trends.number(trends?))
            });
            if let Some(trends) = trends {
                self.insert(
                    Configuration { symbol, choice, elements, trends, origin, is_dropped: false, size },
                    effort,
                )?;
            }
        }
        effort.spend(lookups / LOOKUPS_PER_JOIN)
    }

    /// Adds a configuration unless another one covers it, and drops those that it covers.
    fn insert(&mut self, new: Configuration, effort: &mut Meter<'_>) -> Result<(), Halt> {
        if self.failing.len() < BATCH && self.fails(&new) {
            // Record it before it is covered, because each failure may yield a different refutation.
            self.failing.push(self.configurations.len() as u32);
            self.configurations.push(new);
        }
        let Fixpoint { cells, elements, trends, configurations, antichains, .. } = self;
        let covers = |one: &Configuration, other: &Configuration| {
            let mut words = elements.get(one.elements).iter().zip(elements.get(other.elements));
            let mut ranks = trends.get(one.trends).iter().zip(trends.get(other.trends));
            let [own, its] = [one.choice.cell, other.choice.cell];
            words.all(|(one, other)| one & !other == 0)
                && (own == its || cells.outlines.get(own).covers(cells.outlines.get(its)))
                && (one.trends == other.trends || ranks.all(|(one, other)| one <= other))
        };
        let antichain = antichains.entry((new.symbol, new.choice.kin)).or_default();
        effort.spend(1 + antichain.len() / LOOKUPS_PER_JOIN)?;
        if antichain.iter().any(|&known| covers(&configurations[known as usize], &new)) {
            return Ok(());
        }
        antichain.retain(|&known| {
            let known = &mut configurations[known as usize];
            known.is_dropped = covers(&new, known);
            !known.is_dropped
        });
        let id = configurations.len() as u32;
        antichain.push(id);
        configurations.push(new);
        self.queue.push(Reverse(Queued { size: new.size, id }));
        Ok(())
    }

    /// Whether this is a complete limit that no set refutes. Rankings have already been applied.
    fn fails(&self, one: &Configuration) -> bool {
        let outline = self.cells.outlines.get(one.choice.cell);
        one.symbol == self.sets.grammar().root
            && outline.activity % 2 == 1
            && (outline.waits || !self.cells.query.is_about_each())
            && !self.sets.refutes(self.elements.get(one.elements))
    }
}
