//! The interned outlines of partial limits, and their joins.
//!
//! These do not depend on the learned sets, so all fixpoints of one attempt share them, just as the fixpoints
//! for an error share a [frame](crate::direct::frame).

use std::ops::Range;

use itertools::Itertools;
use rustc_hash::{FxHashMap, FxHashSet};

use paramcheck_certificate::data::live::Precision;
use paramcheck_model::component::TypeId;
use paramcheck_text::index::IndexVec;

use super::graph::{States, members};
use super::junction::{Fired, Junction};
use super::outline::{Motion, Outline, Slot};
use super::query::{Query, Setting};
use crate::direct::grammar::{ProductionId, SymbolId, SymbolKind};
use crate::intern::Numbered;
use crate::meter::Meter;
use crate::outcome::Halt;

/// One possible result of a junction.
#[derive(Clone, Copy)]
pub(super) struct Choice {
    /// The number of its outline.
    pub(super) cell: u32,
    /// The number of that outline's kin.
    pub(super) kin: u32,
    /// The number of the steps that fire, and of their effects.
    pub(super) fired: u32,
    pub(super) effects: u32,
}

/// A single component.
pub(super) struct Leaf {
    pub(super) symbol: SymbolId,
    /// The guessed behavior of the component.
    pub(super) slot: Slot,
    /// Positions in [`Cells::choices`].
    pub(super) choices: Range<usize>,
}

/// The cells of one attempt.
pub(super) struct Cells<'q> {
    pub(super) query: &'q Query<'q>,
    pub(super) productions: IndexVec<ProductionId, Junction>,
    pub(super) at_leaves: FxHashMap<SymbolId, Junction>,
    pub(super) leaves: Vec<Leaf>,
    pub(super) outlines: Numbered<Outline>,
    pub(super) steps: Numbered<Fired>,
    pub(super) choices: Vec<Choice>,
    kins: Numbered<Outline>,
    kin_of: Vec<u32>,
    joined: FxHashMap<(ProductionId, u32, Option<u32>), Range<usize>>,
}

impl<'q> Cells<'q> {
    /// Creates the cells of the leaves.
    pub(super) fn new(query: &'q Query<'q>, setting: &Setting, effort: &mut Meter<'_>) -> Result<Self, Halt> {
        let (system, grammar) = (query.engine.system, &query.engine.grammar);
        let productions = grammar.productions.iter().map(|production| {
            let junction = Junction::of_production(query, setting, production);
            effort.spend(junction.steps.len()).map(|()| junction)
        });
        let mut cells = Cells {
            query,
            productions: productions.collect::<Result<_, _>>()?,
            at_leaves: FxHashMap::default(),
            leaves: Vec::new(),
            outlines: Numbered::default(),
            steps: Numbered::default(),
            choices: Vec::new(),
            kins: Numbered::default(),
            kin_of: Vec::new(),
            joined: FxHashMap::default(),
        };
        for (symbol, definition) in grammar.symbols.enumerate() {
            let (rule, variable, atom) = match definition.kind {
                SymbolKind::Instance { rule, atom, variable } => {
                    (rule, variable, Some(grammar.instance(system, rule, atom)))
                }
                SymbolKind::Borrowed { rule, variable } => (rule, variable, None),
                SymbolKind::Predicate(_) | SymbolKind::Prefix => continue,
            };
            let junction =
                Junction::of_leaf(query, setting, symbol, rule, variable, atom.map(|atom| atom.component));
            let domains = if let Some(atom) = atom {
                let domain = query.domain(&setting.never, rule, atom);
                vec![(atom.component, domain.waiting, true), (atom.component, domain.any_component, false)]
            } else {
                let types = system.rules[rule].variables[variable].types.iter();
                types.map(|&component| (component, query.graphs[component].states, false)).collect()
            };
            for (component, states, waits) in domains {
                for slot in cells.guesses(component, states, setting.precision) {
                    let has_tuples = setting.precision == Precision::Tuples;
                    let outline = Outline { slots: vec![slot], waits, has_tuples, ..Outline::default() };
                    let choices = cells.add(made(&junction, query, outline, effort)?);
                    cells.leaves.push(Leaf { symbol, slot, choices });
                }
            }
            cells.at_leaves.insert(symbol, junction);
        }
        Ok(cells)
    }

    /// Returns the possible behaviors of a component that stays within `states`.
    fn guesses(&self, component: TypeId, states: States, precision: Precision) -> Vec<Slot> {
        let avoided = self.query.graphs[component].states & !states;
        let marked =
            if precision == Precision::Moves { vec![None] } else { members(states).map(Some).collect() };
        let moving =
            marked.into_iter().map(|state| Slot { avoided, ..Slot::new(component, Motion::Moves(state)) });
        members(states).map(|state| Slot::new(component, Motion::Stays(state))).chain(moving).collect()
    }

    /// Applies a production to cells whose guesses agree. Returns positions in [`Cells::choices`].
    pub(super) fn join(
        &mut self,
        id: ProductionId,
        left: u32,
        right: Option<u32>,
        effort: &mut Meter<'_>,
    ) -> Result<Range<usize>, Halt> {
        let key = (id, left, right);
        if let Some(known) = self.joined.get(&key) {
            return Ok(known.clone());
        }
        let engine = self.query.engine;
        let (production, left) = (&engine.grammar.productions[id], self.outlines.get(left));
        let both = match right {
            Some(right) => left.beside(self.outlines.get(right), &production.shared),
            None => Some(left.clone()),
        };
        // A borrower below may have guessed a type that this rule never passes.
        let variables = &engine.system.rules[production.rule].variables;
        let fits = |both: &Outline| {
            both.slots
                .iter()
                .zip(&production.variables)
                .all(|(slot, &it)| variables[it].types.contains(&slot.component))
        };
        let found = both.filter(fits).map(|both| made(&self.productions[id], self.query, both, effort));
        let choices = self.add(found.transpose()?.unwrap_or_default());
        self.joined.insert(key, choices.clone());
        Ok(choices)
    }

    fn add(&mut self, found: Vec<(Outline, Fired, Fired)>) -> Range<usize> {
        let (first, mut known) = (self.choices.len(), FxHashSet::default());
        // Choices that fire the most steps come first, because they tend to cover the others.
        for (outline, effects, fired) in found.into_iter().rev() {
            let (cell, effects) = (self.outlines.number(outline), self.steps.number(effects));
            if cell as usize == self.kin_of.len() {
                self.kin_of.push(self.kins.number(self.outlines.get(cell).kin()));
            }
            if known.insert((cell, effects)) {
                let (kin, fired) = (self.kin_of[cell as usize], self.steps.number(fired));
                self.choices.push(Choice { cell, kin, fired, effects });
            }
        }
        first..self.choices.len()
    }
}

/// The choices of a junction: outline, effects, steps.
fn made(
    junction: &Junction,
    query: &Query<'_>,
    outline: Outline,
    effort: &mut Meter<'_>,
) -> Result<Vec<(Outline, Fired, Fired)>, Halt> {
    let choices = junction.choices(query, outline, effort)?.into_iter();
    Ok(choices.map(|(outline, fired)| (outline, junction.effects(&fired), fired)).collect_vec())
}
