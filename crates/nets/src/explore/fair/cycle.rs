//! Fair cycles among some nodes of the reachability graph.
//!
//! A strongly connected part with a step has a cycle that takes all its steps. If a fair transition is enabled
//! all over the part and always leaves it, no cycle in it is fair. If a strong one is enabled somewhere and always
//! leaves it, a fair cycle avoids those markings: the rest is split again. Otherwise that cycle is fair. (Emerson
//! and Lei, *Modalities for model checking*, 1987.) The cycle that is shown takes only the steps that it owes.

use rustc_hash::{FxHashMap, FxHashSet};

use super::Search;
use super::graph::{Edge, Ways};
use paramcheck_model::live::Strength;
use paramcheck_text::graph::components;
use paramcheck_text::limits::Stop;

/// The greatest strongly connected parts that have a fair cycle through all their nodes.
pub(super) struct Cycles<'a> {
    search: &'a Search<'a>,
    /// Per node the part that it is in, named by one of its nodes.
    parts: Vec<Option<u32>>,
}

impl<'a> Cycles<'a> {
    /// Those among `nodes`.
    pub(super) fn among(search: &'a Search<'a>, nodes: Vec<usize>) -> Result<Self, Stop> {
        let mut cycles = Cycles { search, parts: vec![None; search.horizon] };
        let mut pace = search.budget.pace();
        let mut positions = vec![None; search.horizon];
        let mut open = vec![nodes];
        while let Some(nodes) = open.pop() {
            for part in split(search, &nodes, &mut positions, &mut pace)? {
                pace()?;
                part.iter().for_each(|&node| cycles.parts[node] = Some(part[0] as u32));
                let rest = cycles.usable(&part);
                if rest.len() < part.len() {
                    part.iter().for_each(|&node| cycles.parts[node] = None);
                    open.push(rest);
                }
            }
        }
        Ok(cycles)
    }

    /// Whether a fair cycle passes `node`.
    pub(super) fn pass(&self, node: usize) -> bool {
        self.parts[node].is_some()
    }

    /// The steps of a node that stay in its part.
    fn inner(&self, node: usize) -> impl Iterator<Item = Edge> {
        self.search.inner(node).filter(move |edge| self.parts[edge.target()] == self.parts[node])
    }

    /// The nodes of a part that a fair cycle in it may pass, by the transitions that never stay in it.
    fn usable(&self, part: &[usize]) -> Vec<usize> {
        let mut account = Account::new(self.search);
        for &node in part {
            account.visit(node);
            account.taken.extend(self.inner(node).map(Edge::transition));
        }
        // A weak transition that is owed is enabled in them all.
        let owed = account.owed();
        let is_usable =
            |node| self.search.graph.edges(node).iter().all(|edge| !owed.contains(&edge.transition()));
        part.iter().copied().filter(|&node| is_usable(node)).collect()
    }

    /// A fair cycle from `start`, which one [passes](Cycles::pass): to the nearest step that settles a debt, again
    /// and again, and home when there is none. A debt that is settled never comes back, so this ends.
    pub(super) fn through(&self, start: usize) -> Result<Vec<Edge>, Stop> {
        let Search { graph, strengths, .. } = *self.search;
        let mut account = Account::new(self.search);
        account.visit(start);
        let mut cycle: Vec<Edge> = Vec::new();
        loop {
            let (at, owed) = (cycle.last().map(|edge| edge.target()), account.owed());
            let is_weak_debt = |id: &usize| strengths[*id] == Strength::Weak && owed.contains(id);
            let weak_debts = owed.iter().copied().filter(is_weak_debt).count();
            let settles = |edge: &Edge| {
                let enabled = graph.edges(edge.target()).iter().map(|next| next.transition());
                owed.contains(&edge.transition()) || enabled.filter(is_weak_debt).count() < weak_debts
            };
            let way = match owed.is_empty() {
                true if at == Some(start) => Vec::new(),
                true => self.way(at.unwrap_or(start), &|edge| edge.target() == start)?,
                false => self.way(at.unwrap_or(start), &settles)?,
            };
            if way.is_empty() {
                return Ok(cycle);
            }
            for edge in way {
                account.taken.insert(edge.transition());
                account.visit(edge.target());
                cycle.push(edge);
            }
        }
    }

    /// A shortest way in the part of `from` whose last step is `wanted`; empty if there is none.
    fn way(&self, from: usize, wanted: &dyn Fn(&Edge) -> bool) -> Result<Vec<Edge>, Stop> {
        let next = |node| self.inner(node).map(|edge| (edge, edge.target()));
        let last = |node| self.inner(node).find(wanted);
        let ways =
            Ways::from(from, self.search.horizon, next, |node| last(node).is_some(), self.search.budget)?;
        let end = ways.order[ways.order.len() - 1];
        let before = ways.to(end).into_iter().map(|(_, edge)| edge);
        Ok(last(end).map(|last| before.chain([last]).collect()).unwrap_or_default())
    }
}

/// The strongly connected parts of `nodes` that have a step. `positions` is scratch, all `None` before and after.
fn split(
    search: &Search<'_>,
    nodes: &[usize],
    positions: &mut [Option<u32>],
    pace: &mut impl FnMut() -> Result<(), Stop>,
) -> Result<Vec<Vec<usize>>, Stop> {
    nodes.iter().zip(0..).for_each(|(&node, position)| positions[node] = Some(position));
    let (mut starts, mut targets) = (vec![0], Vec::new());
    for &node in nodes {
        pace()?;
        targets.extend(search.inner(node).filter_map(|edge| positions[edge.target()]));
        starts.push(targets.len());
    }
    nodes.iter().for_each(|&node| positions[node] = None);
    let successors = |position: usize| &targets[starts[position]..starts[position + 1]];
    let numbers = components(nodes.len(), successors);
    let mut parts = vec![Vec::new(); nodes.len()];
    for (position, &number) in numbers.iter().enumerate() {
        if successors(position).iter().any(|&next| numbers[next as usize] == number) {
            parts[number as usize].push(nodes[position]);
        }
    }
    parts.retain(|part| !part.is_empty());
    Ok(parts)
}

/// What a walk has done, and so what it would owe if it were repeated for ever.
struct Account<'a> {
    search: &'a Search<'a>,
    visits: usize,
    /// Per fair transition at how many of the visits it was enabled, if at any.
    enabled: FxHashMap<usize, usize>,
    taken: FxHashSet<usize>,
}

impl<'a> Account<'a> {
    fn new(search: &'a Search<'a>) -> Self {
        Account { search, visits: 0, enabled: FxHashMap::default(), taken: FxHashSet::default() }
    }

    fn visit(&mut self, node: usize) {
        self.visits += 1;
        for edge in self.search.graph.edges(node) {
            if self.search.strengths[edge.transition()] >= Strength::Weak {
                *self.enabled.entry(edge.transition()).or_default() += 1;
            }
        }
    }

    fn owed(&self) -> FxHashSet<usize> {
        let is_due = |id: usize, count| count == self.visits || self.search.strengths[id] == Strength::Strong;
        let owed = self.enabled.iter().filter(|&(id, &count)| is_due(*id, count) && !self.taken.contains(id));
        owed.map(|(&id, _)| id).collect()
    }
}
