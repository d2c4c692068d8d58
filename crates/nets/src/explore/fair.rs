//! Live properties of one instance, decided by a search for fair cycles.
//!
//! A net, a property and a fairness come in; an [`Outcome`] goes out, with a [`Lasso`] where the property is
//! violated. `graph` keeps the reachable markings with all their steps. Here the markings are found in which
//! somebody waits, and `cycle` looks among them for a fair cycle. [`check()`] judges a lasso by the plain semantics,
//! with nothing of the search. Proofs for all sizes are not here.
//!
//! The unit of fairness is the net transition; of a collective, each choice. The crate `temporal` is fair to
//! components, and in one way to all: it can't answer this. No reduction is used, as none of ours keeps fair cycles.

mod check;
mod cycle;
mod graph;

use crate::explore::trace::Trace;
use crate::instance::net::{ComponentId, Net, NetTransition};
use paramcheck_model::live::{Fairness, Live, Places, Strength};
use paramcheck_text::limits::{Budget, Stop};

pub use self::check::{Refusal, check};
use self::cycle::Cycles;
pub use self::graph::Graph;
use self::graph::{Edge, Ways};

/// A run that violates a live property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lasso {
    /// Its steps, those of the loop once.
    pub trace: Trace,
    /// How many steps come before those that repeat for ever. `None` where the run ends; or, of `possible`, where
    /// it leads to a marking from which the goal can't be reached.
    pub loop_from: Option<usize>,
    /// Who waits in vain, if the property speaks of each component by itself.
    pub component: Option<ComponentId>,
    /// After how many steps the waiting begins; of `possible`, after all.
    pub waits_from: usize,
}

/// What a search says of a live property in one instance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// It holds: all reachable markings were seen.
    Holds,
    /// This run violates it.
    Violated(Lasso),
    /// There are more markings than allowed, or one has too many steps. Those seen have no violation.
    StateLimit,
    /// The budget ended.
    Stopped(Stop),
}

/// So many markings are searched first, and then each time [`GROWTH`] times as many: most violations are near.
const FIRST_HORIZON: usize = 1 << 12;
const GROWTH: usize = 8;

/// Decides `live` on the runs of `net` that `fairness` allows, among about `max_states` markings at most. For
/// several questions about one net, keep a [`Graph`].
pub fn search(net: &Net, live: &Live, fairness: &Fairness, max_states: usize, budget: &Budget) -> Outcome {
    Graph::new(net, max_states).search(live, fairness, budget)
}

/// What `fairness` owes to `step`, a transition of `net`.
pub fn strength(net: &Net, fairness: &Fairness, step: &NetTransition) -> Strength {
    fairness.of(step.moves.iter().map(|one| (net.components()[one.component].component_type, one.transition)))
}

impl Graph<'_> {
    /// Decides `live` on the runs that `fairness` allows. The answer does not depend on what was asked before.
    pub fn search(&mut self, live: &Live, fairness: &Fairness, budget: &Budget) -> Outcome {
        self.deepen(live, fairness, budget).unwrap_or_else(Outcome::Stopped)
    }

    fn deepen(&mut self, live: &Live, fairness: &Fairness, budget: &Budget) -> Result<Outcome, Stop> {
        let mut wanted = FIRST_HORIZON;
        loop {
            let horizon = self.expand(wanted, budget)?;
            let strengths: Vec<_> =
                self.transitions().map(|step| strength(self.net, fairness, step)).collect();
            match (Search { graph: self, horizon, strengths: &strengths, budget }).violation(live)? {
                Some(lasso) => return Ok(Outcome::Violated(lasso)),
                None if horizon == self.states() => return Ok(Outcome::Holds),
                None if horizon < wanted => return Ok(Outcome::StateLimit),
                None => wanted = wanted.saturating_mul(GROWTH),
            }
        }
    }
}

/// A search among the first markings of a graph.
struct Search<'a> {
    graph: &'a Graph<'a>,
    /// How many these are. All their steps are known, also those that lead beyond.
    horizon: usize,
    /// Per transition of the graph.
    strengths: &'a [Strength],
    budget: &'a Budget,
}

impl Search<'_> {
    fn violation(&self, live: &Live) -> Result<Option<Lasso>, Stop> {
        let graph = self.graph;
        let has =
            |node, places| graph.net.components().enumerate().any(|(id, _)| graph.is_in(node, id, places));
        match live {
            Live::Terminates => self.unserved(&|_| true, &|_| false, false),
            Live::Recurs(goal) => self.unserved(&|_| true, &|node| has(node, goal), true),
            Live::Eventually(goal) => self.unserved(&|node| node == 0, &|node| has(node, goal), true),
            Live::Response { from, to } => self.of_any(from, |id| {
                self.unserved(&|node| graph.is_in(node, id, from), &|node| graph.is_in(node, id, to), true)
            }),
            Live::PossibleSome(goal) => self.lost(&self.predecessors()?, &|node| has(node, goal)),
            Live::PossibleEach(goal) => {
                let predecessors = self.predecessors()?;
                self.of_any(goal, |id| self.lost(&predecessors, &|node| graph.is_in(node, id, goal)))
            }
        }
    }

    /// The shortest of the lassos of the components whose type has one of `places`.
    fn of_any(
        &self,
        places: &Places,
        lasso_of: impl Fn(ComponentId) -> Result<Option<Lasso>, Stop>,
    ) -> Result<Option<Lasso>, Stop> {
        let mut best = None;
        for (id, component) in self.graph.net.components().enumerate() {
            if places.iter().any(|&(own, _)| own == component.component_type) {
                let found = match lasso_of(id) {
                    Err(_) if best.is_some() => break,
                    found => found?.map(|lasso| Lasso { component: Some(id), ..lasso }),
                };
                best = best.into_iter().chain(found).min_by_key(|lasso| lasso.trace.steps.len());
            }
        }
        Ok(best)
    }

    /// A fair run with a marking where waiting `begins`, from which on none `serves`; a finite one only if it
    /// `may_end`. Its way to the loop or the end is a shortest one.
    fn unserved(
        &self,
        begins: &dyn Fn(usize) -> bool,
        serves: &dyn Fn(usize) -> bool,
        may_end: bool,
    ) -> Result<Option<Lasso>, Stop> {
        // Each marking twice: the odd one is that in which somebody waits.
        let enter = |node, waits: bool| 2 * node + usize::from((waits || begins(node)) && !serves(node));
        let next = |at: usize| self.inner(at / 2).map(move |edge| (edge, enter(edge.target(), at % 2 == 1)));
        if self.horizon == 0 {
            return Ok(None);
        }
        let ways = Ways::from(enter(0, false), 2 * self.horizon, next, |_| false, self.budget)?;
        let waiting: Vec<usize> = ways.order.iter().filter(|&at| at % 2 == 1).map(|at| at / 2).collect();
        let cycles = Cycles::among(self, waiting.clone())?;
        let is_unfair = |edge: &Edge| self.strengths[edge.transition()] == Strength::Unfair;
        let ends = |node| may_end && self.graph.edges(node).iter().all(is_unfair);
        let Some(last) = waiting.into_iter().find(|&node| ends(node) || cycles.pass(node)) else {
            return Ok(None);
        };
        let stem = ways.to(2 * last + 1);
        let waits_from = stem.iter().rposition(|(before, _)| before % 2 == 0).map_or(0, |step| step + 1);
        let (loop_from, cycle) =
            if ends(last) { (None, Vec::new()) } else { (Some(stem.len()), cycles.through(last)?) };
        let trace = self.graph.trace(stem.into_iter().map(|(_, edge)| edge).chain(cycle));
        Ok(Some(Lasso { trace, loop_from, component: None, waits_from }))
    }

    /// A shortest way to a marking from which none that `serves` is reached.
    fn lost(&self, predecessors: &[Vec<u32>], serves: &dyn Fn(usize) -> bool) -> Result<Option<Lasso>, Stop> {
        let mut pace = self.budget.pace();
        // Beyond the horizon everything may be possible.
        let leaves = |node| self.graph.edges(node).iter().any(|edge| edge.target() >= self.horizon);
        let mut has_hope: Vec<bool> = (0..self.horizon).map(|node| serves(node) || leaves(node)).collect();
        let mut open: Vec<usize> = (0..self.horizon).filter(|&node| has_hope[node]).collect();
        while let Some(node) = open.pop() {
            pace()?;
            let before = predecessors[node].iter().map(|&before| before as usize);
            open.extend(before.filter(|&before| !std::mem::replace(&mut has_hope[before], true)));
        }
        let Some(last) = has_hope.iter().position(|has_hope| !has_hope) else { return Ok(None) };
        let next = |node| self.inner(node).map(|edge| (edge, edge.target()));
        let way = Ways::from(0, self.horizon, next, |node| node == last, self.budget)?.to(last);
        let trace = self.graph.trace(way.iter().map(|&(_, edge)| edge));
        Ok(Some(Lasso { trace, loop_from: None, component: None, waits_from: way.len() }))
    }

    fn predecessors(&self) -> Result<Vec<Vec<u32>>, Stop> {
        let mut pace = self.budget.pace();
        let mut predecessors = vec![Vec::new(); self.horizon];
        for node in 0..self.horizon {
            pace()?;
            self.inner(node).for_each(|edge| predecessors[edge.target()].push(node as u32));
        }
        Ok(predecessors)
    }

    /// The steps of a marking that stay within the horizon.
    fn inner(&self, node: usize) -> impl Iterator<Item = Edge> {
        self.graph.edges(node).iter().copied().filter(|edge| edge.target() < self.horizon)
    }
}
