//! The part of a product that a search has found: numbered pairs, whose edges are computed again when needed.
//!
//! A pair beyond the state limit gets no number, and a pair with too many steps gets no edges. A search goes on in the
//! rest, where every cycle is real, but it then proves nothing.

use std::collections::VecDeque;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_temporal::system::End;

use crate::product::{Cursor, Product};
use crate::result::{Fault, Incomplete, Limits, Order, Report, Run, SearchResult};
use crate::state::hash;
use crate::system::{Halt, Packed, State};
use crate::table::{MAX_STATES, RowId, Table};

/// The work between two checks of the limits, in edges.
const PACE: usize = 1 << 12;
/// The number of budget checks that this work counts as, so that one takes about as long as in a breadth-first search.
const CHECKS_PER_PACE: usize = 10;
/// The number of pairs in the first round of [`Order::NearestFirst`], and its growth from round to round.
const FIRST_ROUND: usize = 1 << 12;
const GROWTH: usize = 8;
/// The search for a short path to a counterexample may add as many pairs as there are, and at least this many.
const MIN_DETOUR: usize = 1 << 20;

/// An edge: the number of a pair, and a position among its edges.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Leg {
    pub from: RowId,
    pub edge: usize,
}

/// A sequence of edges, and the pair in which it ends.
pub(crate) struct Path {
    pub legs: Vec<Leg>,
    pub end: RowId,
}

pub(crate) struct Graph<'a> {
    pub cursor: Cursor<'a>,
    pub table: Table,
    pub initial: Vec<RowId>,
    /// For each edge of the pair that was expanded last, the number of its target.
    pub targets: Vec<Option<RowId>>,
    /// The number of bytes that the search uses beside the table.
    pub other_bytes: usize,
    /// The reason why edges are missing, if any are.
    incomplete: Option<Incomplete>,
    has_fault: bool,
    /// [`Limits::prefers_faults`], in the last round.
    prefers_faults: bool,
    max_states: usize,
    memory: Option<usize>,
    budget: Budget,
    work: usize,
    hashes: Vec<u64>,
}

impl<'a> Graph<'a> {
    /// The initial pairs, or the first `max_states` of them.
    pub(crate) fn new(product: &'a Product<'a>, limits: &Limits<'_>, max_states: usize) -> Self {
        let mut table = Table::new(product.hints.words);
        let mut initial = Vec::new();
        let mut incomplete = None;
        product.initial_pairs(|pair| match table.number(pair, hash(pair), max_states) {
            Some(number) => initial.push(number),
            None => incomplete = Some(Incomplete::States),
        });
        Graph {
            cursor: product.cursor(),
            table,
            incomplete,
            initial,
            targets: Vec::new(),
            other_bytes: 0,
            has_fault: false,
            prefers_faults: limits.prefers_faults && max_states == limits.max_states,
            max_states,
            memory: limits.memory,
            budget: limits.budget.clone(),
            work: PACE,
            hashes: Vec::new(),
        }
    }

    /// The `max_states` pairs that are nearest to the initial ones, numbered by their distance. No others are added.
    pub(crate) fn nearest(
        product: &'a Product<'a>,
        limits: &Limits<'_>,
        max_states: usize,
    ) -> Result<Self, Stop> {
        let mut graph = Graph::new(product, limits, max_states);
        let mut next = 0;
        while next < graph.table.len() && graph.table.len() < max_states {
            graph.expand(RowId::new(next))?;
            next += 1;
        }
        Ok(graph)
    }

    /// Whether some pair has been left out because of the limit on states.
    pub(crate) fn is_full(&self) -> bool {
        self.incomplete == Some(Incomplete::States)
    }

    /// Computes the edges of a pair into `cursor`, and their targets into `targets`.
    pub(crate) fn expand(&mut self, number: RowId) -> Result<(), Stop> {
        self.check_limits()?;
        let pair = self.table.get(number);
        if self.cursor.enter(pair) {
            self.cursor.expand(pair);
        }
        let edges = &self.cursor.edges;
        match edges.halt {
            None => {}
            Some(Halt::Fault(..)) => self.has_fault = true,
            Some(Halt::TooManySteps) => self.incomplete = Some(Incomplete::Steps),
            Some(Halt::NoRoom) => self.incomplete = Some(Incomplete::NoRoom),
            Some(Halt::Stopped(stop)) => return Err(stop),
        }
        self.hashes.clear();
        self.hashes.extend((0..edges.list.len()).map(|edge| hash(edges.target(edge))));
        self.table.prefetch(&self.hashes);
        self.targets.clear();
        for (edge, hash) in self.hashes.iter().enumerate() {
            let target = self.table.number(edges.target(edge), *hash, self.max_states);
            if target.is_none() {
                self.incomplete.get_or_insert(Incomplete::States);
            }
            self.targets.push(target);
        }
        Ok(())
    }

    fn check_limits(&mut self) -> Result<(), Stop> {
        self.work += self.cursor.product.hints.weight + self.targets.len();
        if self.work < PACE {
            return Ok(());
        }
        self.budget.spend((std::mem::take(&mut self.work) * CHECKS_PER_PACE / PACE) as u64)?;
        self.budget.progress.set(self.table.len() as u64);
        match self.memory {
            Some(memory) if self.table.bytes_with(PACE) + self.other_bytes > memory => Err(Stop::Memory),
            _ => Ok(()),
        }
    }

    /// Prepares for finding paths to what the search has found. That may take a little longer than the budget
    /// allows, and add pairs for shortcuts if there is room.
    pub(crate) fn begin_evidence(&mut self) {
        let found = self.table.len();
        let more = found.max(MIN_DETOUR);
        let has_room = self.memory.take().is_none_or(|memory| self.table.bytes_with(more) * 2 <= memory);
        self.max_states = self.max_states.min(if has_room { found + more } else { found });
        self.budget = self.budget.for_evidence();
    }

    /// A shortest path from one of `sources`, along edges that are `admitted`, to a pair that is `wanted`. Both are
    /// called when the pair has just been expanded.
    ///
    /// # Panics
    /// There is no such path.
    pub(crate) fn path(
        &mut self,
        sources: &[RowId],
        admitted: &dyn Fn(&Self, usize) -> bool,
        wanted: &dyn Fn(&Self, RowId) -> bool,
    ) -> Result<Path, Stop> {
        // For each pair that was reached, its predecessor. A source is its own.
        let unreached = RowId::new(MAX_STATES);
        let mut parents = vec![unreached; self.table.len()];
        let mut queue = VecDeque::from_iter(sources.iter().copied());
        for &source in sources {
            parents[source.index()] = source;
        }

        let end = loop {
            let Some(number) = queue.pop_front() else {
                unreachable!("a pair that was reached is unreachable")
            };
            self.expand(number)?;
            if wanted(self, number) {
                break number;
            }
            parents.resize(self.table.len(), unreached);
            for (edge, target) in self.edges() {
                if parents[target.index()] == unreached && admitted(self, edge) {
                    parents[target.index()] = number;
                    queue.push_back(target);
                }
            }
        };

        // Only the predecessors were stored, so the edges are computed again.
        let mut legs = Vec::new();
        let mut to = end;
        while parents[to.index()] != to {
            let from = parents[to.index()];
            self.expand(from)?;
            let edge = self.edges().find(|&(edge, target)| target == to && admitted(self, edge));
            let Some((edge, _)) = edge else { unreachable!("the steps of a state have changed") };
            legs.push(Leg { from, edge });
            to = from;
        }
        legs.reverse();
        Ok(Path { legs, end })
    }

    /// A shortest path from the initial pairs to one that is `wanted`.
    fn prefix(&mut self, wanted: &dyn Fn(&Self, RowId) -> bool) -> Result<Path, Stop> {
        self.path(&self.initial.clone(), &|_, _| true, wanted)
    }

    /// A shortest path from the initial pairs to one with this mark. It is recognized as a target, which saves
    /// expanding its level, often the largest.
    pub(crate) fn prefix_to(&mut self, mark: u32) -> Result<Path, Stop> {
        if let Some(&end) = self.initial.iter().find(|pair| self.table.mark(**pair) == mark) {
            return Ok(Path { legs: Vec::new(), end });
        }
        let last = |graph: &Self| graph.edges().find(|(_, target)| graph.table.mark(*target) == mark);
        let Path { mut legs, end: from } = self.prefix(&|graph, _| last(graph).is_some())?;
        self.expand(from)?;
        let Some((edge, end)) = last(self) else { unreachable!("the steps of a state have changed") };
        legs.push(Leg { from, edge });
        Ok(Path { legs, end })
    }

    /// The positions and targets of those edges of the current pair whose target has a number.
    #[inline]
    pub(crate) fn edges(&self) -> impl Iterator<Item = (usize, RowId)> {
        self.targets.iter().enumerate().filter_map(|(edge, target)| Some((edge, (*target)?)))
    }

    /// The system's run along `prefix`, and then around `cycle` forever unless that is empty.
    pub(crate) fn run(&mut self, prefix: &Path, cycle: &[Leg]) -> Result<Run, Stop> {
        let mut positions = Vec::new();
        for leg in prefix.legs.iter().chain(cycle) {
            self.expand(leg.from)?;
            positions.push((
                Packed::from_words(self.table.get(leg.from)),
                self.cursor.edges.list[leg.edge].action,
            ));
        }
        if cycle.is_empty() {
            positions.push((Packed::from_words(self.table.get(prefix.end)), None));
        }
        let end = if cycle.is_empty() { End::Open } else { End::Loop(prefix.legs.len()) };
        Ok(self.cursor.product.project(&Run { positions, end }))
    }

    /// The verdict of a search that has found no violation.
    fn without_violation(&mut self) -> Result<SearchResult, Stop> {
        let is_preferred =
            self.has_fault && self.prefers_faults && self.incomplete == Some(Incomplete::States);
        if let Some(incomplete) = self.incomplete
            && !is_preferred
        {
            return Ok(SearchResult::Unknown(incomplete));
        }
        if !self.has_fault {
            return Ok(SearchResult::Holds);
        }
        self.begin_evidence();
        let path = self.prefix(&|graph, _| graph.cursor.edges.halt.is_some())?;
        self.expand(path.end)?;
        let Some(Halt::Fault(action, id)) = self.cursor.edges.halt else {
            unreachable!("all halts are faults")
        };
        Ok(SearchResult::Fault(Fault { id, action, run: Run { end: End::Open, ..self.run(&path, &[])? } }))
    }

    /// The number of the system's states in the pairs and in the frontier.
    fn states(&self) -> usize {
        let product = self.cursor.product;
        let pairs = self.table.numbers().map(|number| self.table.get(number));
        let frontier = product.take_frontier();
        if frontier.is_empty() && !pairs.clone().any(|pair| product.has_history(pair)) {
            return self.table.len();
        }
        let mut states = pairs.map(|pair| product.state(pair)).chain(frontier).peekable();
        let mut distinct = Table::new(states.peek().map_or(1, |state| state.words().len()));
        for state in states {
            distinct.number(state.words(), state.hash(), usize::MAX);
        }
        distinct.len()
    }
}

/// Looks for a counterexample with `search`, once or in rounds, depending on `limits`.
pub(crate) fn decide(
    product: &Product<'_>,
    limits: &Limits<'_>,
    search: &mut dyn FnMut(&mut Graph<'_>) -> Result<Option<Run>, Stop>,
) -> Report {
    let mut max_states = if limits.order == Order::DepthFirst { usize::MAX } else { FIRST_ROUND };
    loop {
        max_states = max_states.min(limits.max_states);
        let graph = match limits.order {
            Order::DepthFirst => Ok(Graph::new(product, limits, max_states)),
            Order::NearestFirst => Graph::nearest(product, limits, max_states),
        };
        let mut graph = match graph {
            Ok(graph) => graph,
            Err(stop) => {
                return Report {
                    result: SearchResult::Unknown(stop.into()),
                    states: 0,
                    pairs: 0,
                    depth: None,
                };
            }
        };

        let found = search(&mut graph);
        let pairs = graph.table.len();
        let result = found.and_then(|run| {
            run.map_or_else(|| graph.without_violation(), |run| Ok(SearchResult::Violated(run)))
        });
        let result = result.unwrap_or_else(|stop| SearchResult::Unknown(stop.into()));

        // Another round helps only if this one has ended at its own limit on states.
        if !matches!(result, SearchResult::Unknown(Incomplete::States | Incomplete::Steps))
            || pairs < max_states
            || max_states == limits.max_states
        {
            let states = if result == SearchResult::Holds { graph.states() } else { pairs };
            return Report { result, states, pairs, depth: None };
        }
        max_states = max_states.saturating_mul(GROWTH);
    }
}
