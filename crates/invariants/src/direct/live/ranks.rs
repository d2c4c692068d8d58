//! Ranking functions for all instances: weights on places that no transition of a limit increases and some
//! transition decreases.
//!
//! As with [sets](crate::direct::sets), the engine learns the interface of a ranking of one instance at each
//! symbol, and uses every combination of learned interfaces. An interface has the weights of the slots whose
//! weight the context can change. A ranking with an empty interface that has decreased refutes the limit in
//! every context.

use itertools::Itertools;

use paramcheck_text::index::{Idx, IndexVec};

use super::cells::Cells;
use super::junction::{Fired, Junction};
use super::query::Query;
use crate::direct::grammar::{ProductionId, SymbolId};
use crate::direct::sets::Part;
use crate::intern::Numbered;
use crate::meter::Meter;
use crate::outcome::Halt;

/// For each slot, the index of its weights, if they are in the interface. They apply only to a component of
/// their type.
pub(super) type Shown = Vec<Option<u32>>;

/// The behavior of a ranking in a partial limit, from least to most useful.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Trend {
    /// Some step may increase it.
    Lost,
    /// No step increases it.
    Level,
    /// No step increases it, and some step decreases it.
    Falls,
}

/// The learned rankings.
pub(super) struct Ranks {
    pub(super) parts: Numbered<Part>,
    /// The interfaces of each symbol. The first is empty.
    pub(super) shown: IndexVec<SymbolId, Numbered<Shown>>,
    /// For each leaf, the weights of its component, whether or not they are in the interface. The first entry
    /// has none.
    pub(super) at_leaves: IndexVec<SymbolId, Numbered<Option<u32>>>,
}

/// Compatible rankings of the parts of a junction.
pub(super) struct Combination {
    parts: [usize; 2],
    result: usize,
    /// The trend of each step of the junction.
    trends: Vec<Trend>,
}

impl Ranks {
    pub(super) fn new(query: &Query<'_>) -> Self {
        let symbols = &query.engine.grammar.symbols;
        Ranks {
            parts: Numbered::default(),
            shown: symbols.iter().map(|symbol| Numbered::starting_with(vec![None; symbol.slots])).collect(),
            at_leaves: symbols.iter().map(|_| Numbered::starting_with(None)).collect(),
        }
    }

    /// Learns that a ranking has these weights at the slots of a symbol. `false` if that was known.
    pub(super) fn learn(&mut self, query: &Query<'_>, symbol: SymbolId, parts: Vec<Part>) -> bool {
        let count =
            |ranks: &Ranks| ranks.shown[symbol].values().len() + ranks.at_leaves[symbol].values().len();
        let before = count(self);
        let number =
            |part: Part| part.weights.iter().any(|&weight| weight != 0).then(|| self.parts.number(part));
        let parts: Shown = parts.into_iter().map(number).collect();
        if query.engine.grammar.symbols[symbol].made_by.is_empty() {
            self.at_leaves[symbol].number(parts[0]);
        }
        let shown = self.showing(query, symbol, parts.into_iter());
        self.shown[symbol].number(shown);
        count(self) > before
    }

    /// Removes the weights that the context cannot change through any port.
    fn showing(
        &self,
        query: &Query<'_>,
        symbol: SymbolId,
        parts: impl Iterator<Item = Option<u32>>,
    ) -> Shown {
        let slots = parts.zip(&query.contexts[symbol]).map(|(part, open)| {
            let Part { component, weights } = self.parts.get(part?);
            let mut edges = query.graphs[*component].ends(open.by_ports[*component]);
            part.filter(|_| edges.any(|(from, to)| weights[from.index()] != weights[to.index()]))
        });
        slots.collect()
    }

    /// The combinations of a production.
    pub(super) fn of_production(
        &self,
        cells: &Cells<'_>,
        id: ProductionId,
        effort: &mut Meter<'_>,
    ) -> Result<Vec<Combination>, Halt> {
        let (production, nothing) =
            (&cells.query.engine.grammar.productions[id], Numbered::starting_with(Vec::new()));
        let rights = production.right.map_or(&nothing, |symbol| &self.shown[symbol]).values();
        let lefts = self.shown[production.left].values();
        effort.spend(lefts.len() * rights.len())?;
        let all = lefts.iter().enumerate().cartesian_product(rights.iter().enumerate());
        let fitting =
            all.filter(|((_, x), (_, y))| production.shared.iter().all(|both| x[both.left] == y[both.right]));
        let combine = |((left, x), (right, y)): ((usize, &Shown), (usize, &Shown))| {
            let both = [&x[..], y].concat();
            let kept = production.output.iter().map(|&slot| both[slot]);
            let result = self.shown[production.result].values().get_index_of(&self.showing(
                cells.query,
                production.result,
                kept,
            ))?;
            let trends = self.trends(&cells.productions[id], &both);
            Some(Combination { parts: [left, right], result, trends })
        };
        Ok(fitting.filter_map(combine).collect())
    }

    /// The combinations of a leaf, which has no parts.
    pub(super) fn of_leaf(&self, cells: &Cells<'_>, leaf: SymbolId) -> Vec<Combination> {
        let combine = |&part: &Option<u32>| {
            let result = self.shown[leaf].values().get_index_of(&self.showing(
                cells.query,
                leaf,
                [part].into_iter(),
            ))?;
            let trends = self.trends(&cells.at_leaves[&leaf], &[part]);
            Some(Combination { parts: [0, 0], result, trends })
        };
        self.at_leaves[leaf].values().iter().filter_map(combine).collect()
    }

    fn trends(&self, junction: &Junction, parts: &[Option<u32>]) -> Vec<Trend> {
        let trends = junction.steps.iter().map(|step| {
            let changes = step.moves.iter().filter_map(|local_move| {
                let Part { component, weights } = self.parts.get(parts[local_move.slot]?);
                (*component == local_move.component)
                    .then(|| i64::from(weights[local_move.to.index()] - weights[local_move.from.index()]))
            });
            match changes.sum::<i64>() {
                1.. => Trend::Lost,
                0 => Trend::Level,
                _ => Trend::Falls,
            }
        });
        trends.collect()
    }

    /// Returns the trends at `symbol`, given the trends of the parts and the steps that fire, or `None` if
    /// the limit is refuted.
    pub(super) fn join(
        &self,
        symbol: SymbolId,
        combinations: &[Combination],
        parts: &[&[Trend]],
        fired: &Fired,
    ) -> Option<Vec<Trend>> {
        let mut trends = vec![Trend::Lost; self.shown[symbol].values().len()];
        for combination in combinations {
            let below = parts.iter().zip(combination.parts).map(|(trends, at)| trends[at]);
            let mut all = below.chain(fired.iter().map(|&step| combination.trends[step as usize]));
            if let Some(trend) =
                all.try_fold(Trend::Level, |sum, more| (more != Trend::Lost).then(|| sum.max(more)))
            {
                trends[combination.result] = trends[combination.result].max(trend);
            }
        }
        (trends[0] != Trend::Falls).then_some(trends)
    }
}
