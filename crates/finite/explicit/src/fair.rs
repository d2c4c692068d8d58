//! The search for fair cycles. It is the only one: every liveness property of every language comes here.
//!
//! A component with all marks of the monitor has an accepting cycle through all its edges. If that cycle starves a
//! weak unit, so does every cycle in the component. If it starves a strong unit, a fair cycle must avoid the edges that
//! enable it: they are banned, and the rest is split into components again (Emerson and Lei, *Modalities for model
//! checking*, Science of Computer Programming 8, 1987, section 4).

use paramcheck_base::limits::Stop;
use rustc_hash::FxHashSet;

use crate::components::{Component, NEW, Visitor, visit};
use crate::graph::{Graph, decide};
use crate::labeled::Strength;
use crate::lasso::{Part, lasso};
use crate::monitor::Marks;
use crate::product::Product;
use crate::result::{Limits, Order, Report, Run};
use crate::units::{Account, Summary, Units};

/// Once a lasso is found, this many pairs near the initial pairs are searched for a shorter lasso.
const NEARBY: usize = 1 << 10;

/// Searches for a fair run that the monitor accepts. A run that ends in a dead state is fair.
pub fn fair_cycle(product: &Product<'_>, limits: &Limits<'_>) -> Report {
    decide(product, limits, &mut |graph| {
        let Some(run) = counterexample(graph, limits.order)? else { return Ok(None) };
        if limits.order == Order::NearestFirst {
            return Ok(Some(run));
        }
        // A limit that ends this search takes nothing from the first one.
        let nearby = Graph::nearest(product, limits, NEARBY.min(limits.max_states));
        let other =
            nearby.and_then(|mut nearby| counterexample(&mut nearby, Order::NearestFirst)).ok().flatten();
        Ok(Some(other.filter(|other| other.positions.len() <= run.positions.len()).unwrap_or(run)))
    })
}

fn counterexample(graph: &mut Graph<'_>, order: Order) -> Result<Option<Run>, Stop> {
    let marks = graph.cursor.product.monitor.marks();
    let mut search = Search {
        marks,
        order,
        banned: Units::default(),
        is_splitting: false,
        unfair: Vec::new(),
        best: None,
    };
    visit(graph, &graph.initial.clone(), &Units::default(), &mut search)?;
    search.best.map(|part| lasso(graph, &part)).transpose()
}

struct Search {
    marks: Marks,
    /// Depth first, the first fair part ends the search. Otherwise the nearest one is kept.
    order: Order,
    /// The units that are banned in the components that come now.
    banned: Units,
    /// Whether these are the components of an unfair part.
    is_splitting: bool,
    /// The parts that are still to be split.
    unfair: Vec<Part>,
    best: Option<Part>,
}

impl Visitor for Search {
    fn suffices(&self, summary: Summary) -> bool {
        self.order == Order::DepthFirst && summary.accepts(self.marks)
    }

    fn complete(&mut self, graph: &mut Graph<'_>, component: Component) -> Result<bool, Stop> {
        if !component.summary.may_accept(self.marks) {
            return Ok(true);
        }
        let account = self.account(graph, &component)?;
        if !account.starved(Strength::Weak).is_empty() {
            return Ok(true);
        }
        let starved = account.starved(Strength::Strong);
        let is_fair = starved.is_empty();
        // A component that sufficed may have edges that were not followed, and that enable other strong units.
        let mut banned = Units { word: !component.summary.taken, ..self.banned.clone() };
        banned.listed.extend(starved.listed);
        let part = Part { members: component.members, banned };
        if is_fair {
            let nearest = |part: &Part| part.members.iter().min().copied();
            self.best = self.best.take().into_iter().chain([part]).min_by_key(nearest);
            return Ok(self.order == Order::NearestFirst);
        }
        self.unfair.push(part);
        if self.is_splitting { Ok(true) } else { self.split(graph) }
    }
}

impl Search {
    /// The account of the edges inside a component.
    fn account(&self, graph: &mut Graph<'_>, component: &Component) -> Result<Account, Stop> {
        let mut account = Account::new();
        account.summary = component.summary;
        if component.summary.has_listed {
            let members: FxHashSet<_> = component.members.iter().copied().collect();
            for &member in &component.members {
                graph.expand(member)?;
                account.visit(&graph.cursor.edges.enabled);
                for (edge, target) in graph.edges() {
                    let label = graph.cursor.edges.label(edge);
                    if members.contains(&target) && !self.banned.is_requested(label) {
                        account.take(label);
                    }
                }
            }
        }
        Ok(account)
    }

    /// Searches the unfair parts, and their unfair parts in turn. No other pair is visited, because all that a
    /// complete component leads to is done. Returns whether the search goes on.
    fn split(&mut self, graph: &mut Graph<'_>) -> Result<bool, Stop> {
        self.is_splitting = true;
        while let Some(Part { members, banned }) = self.unfair.pop() {
            for &member in &members {
                graph.table.set_mark(member, NEW);
            }
            self.banned = banned.clone();
            if !visit(graph, &members, &banned, self)? {
                return Ok(false);
            }
        }
        (self.is_splitting, self.banned) = (false, Units::default());
        Ok(true)
    }
}
