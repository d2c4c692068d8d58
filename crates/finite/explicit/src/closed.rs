//! The search for closed sets: states from which a goal can no longer be reached.
//!
//! Components are completed after all that they lead to. So a component is known to be *hopeless*, without a path to
//! the goal, as soon as it is complete, and the first hopeless one is a bottom component. A fault, and whatever lies
//! beyond a limit, might lead to the goal.

use std::collections::VecDeque;
use std::collections::hash_map::Entry;

use paramcheck_base::limits::Stop;
use paramcheck_temporal::formula::Atom;
use paramcheck_temporal::letter::holds;
use paramcheck_temporal::system::End;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::components::{CHOSEN, Component, DONE, Visitor, visit};
use crate::graph::{Graph, decide};
use crate::product::Product;
use crate::result::{Limits, Order, Report, Run};
use crate::table::RowId;
use crate::units::Units;

/// After the first hopeless component, a depth-first search visits as many pairs again and this many more, to find
/// nearer ones.
const MORE_PAIRS: usize = 10_000;
/// If more pairs than this are hopeless, a depth-first search leads to a bottom component, which is easier to recheck.
const MAX_HOPELESS: usize = 100_000;

/// The ratio of the pairs that [`NearSearch`] may expand to those of the round before it, and their maximum number.
const NEAR_FACTOR: usize = 5;
const MAX_NEAR_PAIRS: usize = 200_000;

/// The result of [`closed_set`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Closed {
    /// A counterexample ends in a state from which the goal is unreachable.
    pub report: Report,
    /// The number of pairs that are reachable from the end of the counterexample, if there is one.
    pub size: Option<usize>,
}

/// Searches for a reachable pair from which no state with the atom `goal` is reachable.
///
/// With the monitor [`Avoids`](crate::monitor::Avoids) of no atom, this refutes `AG EF goal`. With that of `goal`, it
/// searches only until the goal has been reached once.
pub fn closed_set(product: &Product<'_>, goal: Atom, limits: &Limits<'_>) -> Closed {
    let mut size = None;
    let report = decide(product, limits, &mut |graph| {
        let mut search = Search {
            goal,
            order: limits.order,
            visited: 0,
            last: usize::MAX,
            bottom: Vec::new(),
            hopeless: 0,
        };
        let ended = visit(graph, &graph.initial.clone(), &Units::default(), &mut search);
        if search.bottom.is_empty() {
            ended?;
            let left = NEAR_FACTOR * graph.table.len();
            if limits.order == Order::DepthFirst || !graph.is_full() || left > MAX_NEAR_PAIRS {
                return Ok(None);
            }

            let graph = &mut Graph::new(product, limits, limits.max_states);
            let Some(hopeless) = (NearSearch { graph, goal, hopeful: FxHashSet::default(), left }).run()?
            else {
                return Ok(None);
            };
            choose(graph, &[hopeless]);
            return counterexample(graph, &mut size).map(Some);
        }
        if search.hopeless > MAX_HOPELESS && limits.order == Order::DepthFirst {
            for number in graph.table.numbers() {
                graph.table.set_mark(number, DONE);
            }
            choose(graph, &search.bottom);
        }
        counterexample(graph, &mut size).map(Some)
    });
    Closed { report, size }
}

/// Returns a shortest run to a chosen pair, and stores [`Closed::size`].
fn counterexample(graph: &mut Graph<'_>, size: &mut Option<usize>) -> Result<Run, Stop> {
    graph.begin_evidence();
    let path = graph.prefix_to(CHOSEN)?;
    *size = Some(count_reachable(graph, path.end)?);
    Ok(Run { end: End::Open, ..graph.run(&path, &[])? })
}

/// Whether the pair that has just been expanded is in the goal, or has unknown successors.
fn is_exit(graph: &Graph<'_>, goal: Atom) -> bool {
    graph.cursor.edges.halt.is_some() || holds(&graph.cursor.letter, goal) || graph.targets.contains(&None)
}

/// A search for the goal from each of the nearest pairs. A closed set may begin after a few steps, and yet reach so far
/// that only the last round would contain it.
struct NearSearch<'g, 'a> {
    graph: &'g mut Graph<'a>,
    goal: Atom,
    /// The pairs that are known to reach an exit.
    hopeful: FxHashSet<RowId>,
    /// The number of pairs that may still be expanded.
    left: usize,
}

impl NearSearch<'_, '_> {
    /// Returns a nearest hopeless pair, if one is found in time.
    fn run(&mut self) -> Result<Option<RowId>, Stop> {
        let mut seen = FxHashSet::from_iter(self.graph.initial.iter().copied());
        let mut queue = VecDeque::from(self.graph.initial.clone());
        while self.left > 0
            && let Some(pair) = queue.pop_front()
        {
            if self.is_hopeless(pair)? {
                return Ok(Some(pair));
            }
            self.graph.expand(pair)?;
            queue.extend(self.graph.edges().map(|(_, target)| target).filter(|target| seen.insert(*target)));
        }
        Ok(None)
    }

    /// Whether all pairs that `start` leads to have been expanded, and none is an exit.
    fn is_hopeless(&mut self, start: RowId) -> Result<bool, Stop> {
        let mut parents = FxHashMap::from_iter([(start, None)]);
        let mut queue = VecDeque::from([start]);
        while let Some(pair) = queue.pop_front() {
            self.left -= 1;
            self.graph.expand(pair)?;
            let is_hopeful = is_exit(self.graph, self.goal)
                || self.graph.edges().any(|(_, target)| self.hopeful.contains(&target));
            if is_hopeful || self.left == 0 {
                self.hopeful.extend(std::iter::successors(Some(pair), |later| parents[later]));
                return Ok(false);
            }

            for (_, target) in self.graph.edges() {
                if let Entry::Vacant(unseen) = parents.entry(target) {
                    unseen.insert(Some(pair));
                    queue.push_back(target);
                }
            }
        }
        Ok(true)
    }
}

struct Search {
    goal: Atom,
    order: Order,
    /// The number of pairs that were visited, and the number at which the search ends.
    visited: usize,
    last: usize,
    /// The first hopeless component.
    bottom: Vec<RowId>,
    /// The number of hopeless pairs.
    hopeless: usize,
}

impl Visitor for Search {
    fn is_exit(&mut self, graph: &Graph<'_>) -> bool {
        self.visited += 1;
        is_exit(graph, self.goal)
    }

    fn is_over(&self) -> bool {
        self.visited > self.last
    }

    fn complete(&mut self, graph: &mut Graph<'_>, component: Component) -> Result<bool, Stop> {
        if !component.has_exit {
            choose(graph, &component.members);
            self.hopeless += component.members.len();
            if self.bottom.is_empty() {
                self.bottom = component.members;
                if self.order == Order::DepthFirst {
                    self.last = self.visited * 2 + MORE_PAIRS;
                }
            }
        }
        Ok(true)
    }
}

fn choose(graph: &mut Graph<'_>, members: &[RowId]) {
    for &member in members {
        graph.table.set_mark(member, CHOSEN);
    }
}

fn count_reachable(graph: &mut Graph<'_>, from: RowId) -> Result<usize, Stop> {
    let mut seen = FxHashSet::from_iter([from]);
    let mut open = vec![from];
    while let Some(number) = open.pop() {
        graph.expand(number)?;
        open.extend(graph.edges().map(|(_, target)| target).filter(|target| seen.insert(*target)));
    }
    Ok(seen.len())
}
