//! The search for closed sets: states from which a goal can no longer be reached.
//!
//! Components are completed after all that they lead to. So a component is known to be *hopeless*, without a path to
//! the goal, as soon as it is complete, and the first hopeless one is a bottom component. A fault, and whatever lies
//! beyond a limit, might lead to the goal.

use paramcheck_base::limits::Stop;
use paramcheck_temporal::formula::Atom;
use paramcheck_temporal::letter::holds;
use paramcheck_temporal::system::End;
use rustc_hash::FxHashSet;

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
            return ended.map(|_| None);
        }
        if search.hopeless > MAX_HOPELESS && limits.order == Order::DepthFirst {
            for number in graph.table.numbers() {
                graph.table.set_mark(number, DONE);
            }
            choose(graph, &search.bottom);
        }
        graph.begin_evidence();
        let path = graph.prefix_to(CHOSEN)?;
        size = Some(count_reachable(graph, path.end)?);
        Ok(Some(Run { end: End::Open, ..graph.run(&path, &[])? }))
    });
    Closed { report, size }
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
        graph.cursor.edges.halt.is_some()
            || holds(&graph.cursor.letter, self.goal)
            || graph.targets.contains(&None)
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
