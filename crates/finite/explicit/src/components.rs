//! The strongly connected components of a product, depth first and on the fly.
//!
//! This is Couvreur's algorithm, as in Couvreur, Duret-Lutz and Poitrenaud, *On-the-fly emptiness checks for
//! generalized Büchi automata*, SPIN 2005, Figure 2. One stack has the pairs whose component is not complete, another
//! the roots of these components. A root knows the [`Summary`] of the edges inside its component. Components are
//! completed in reverse topological order. There is no recursion.

use indexmap::IndexSet;
use paramcheck_base::limits::Stop;
use rustc_hash::FxBuildHasher;

use crate::graph::Graph;
use crate::table::RowId;
use crate::units::{Summary, Units};

/// The mark of a pair that has not been visited. While a pair is on the stack, its mark is its position plus 1.
pub(crate) const NEW: u32 = 0;
/// The mark of a pair whose component is complete.
pub(crate) const DONE: u32 = u32::MAX;
/// Like [`DONE`], for a component that the search was looking for.
pub(crate) const CHOSEN: u32 = u32::MAX - 1;

/// A strongly connected set of pairs.
pub(crate) struct Component {
    pub members: Vec<RowId>,
    /// The summary of the edges that were followed between the members.
    pub summary: Summary,
    /// Whether a member is an exit, or has an edge to a pair that is [`DONE`].
    pub has_exit: bool,
}

/// The callbacks through which a search receives components.
pub(crate) trait Visitor {
    /// Whether the pair that has just been expanded is an exit.
    fn is_exit(&mut self, _graph: &Graph<'_>) -> bool {
        false
    }

    /// Whether a component with this summary is to be completed at once, with the members found so far. The search
    /// ends then.
    fn suffices(&self, _summary: Summary) -> bool {
        false
    }

    /// Whether the search ends now.
    fn is_over(&self) -> bool {
        false
    }

    /// Receives a component, whose members are [`DONE`]; they may be marked [`CHOSEN`]. Returns whether the search
    /// goes on.
    fn complete(&mut self, graph: &mut Graph<'_>, component: Component) -> Result<bool, Stop>;
}

struct Root {
    /// The mark of the component's first pair.
    first: u32,
    /// The edge that leads to that pair, as in [`Pending::summary`].
    entry: u32,
    inside: Summary,
    has_exit: bool,
}

/// An edge that is still to be followed.
#[derive(Clone, Copy)]
struct Pending {
    target: RowId,
    /// A position in [`Search::summaries`].
    summary: u32,
}

/// A pair on the current path.
struct Frame {
    mark: u32,
    /// The position of its first edge in [`Search::pending`].
    begin: usize,
}

#[derive(Default)]
struct Search {
    stack: Vec<RowId>,
    roots: Vec<Root>,
    path: Vec<Frame>,
    pending: Vec<Pending>,
    /// There are few different ones, and many pending edges.
    summaries: IndexSet<Summary, FxBuildHasher>,
}

/// Visits the [`NEW`] pairs that are reachable from `starts` without edges that enable a `banned` unit. Returns `false`
/// if the visitor has ended the search.
pub(crate) fn visit(
    graph: &mut Graph<'_>,
    starts: &[RowId],
    banned: &Units,
    visitor: &mut dyn Visitor,
) -> Result<bool, Stop> {
    let mut search = Search::default();
    search.summaries.insert(Summary::EMPTY);

    for &target in starts {
        if graph.table.mark(target) != NEW {
            continue;
        }
        let mut suffices = search.enter(graph, Pending { target, summary: 0 }, banned, visitor)?;
        while !suffices && let Some(frame) = search.path.last() {
            if visitor.is_over() {
                return Ok(false);
            }
            if search.pending.len() > frame.begin
                && let Some(edge) = search.pending.pop()
            {
                suffices = match graph.table.mark(edge.target) {
                    NEW => search.enter(graph, edge, banned, visitor)?,
                    mark => search.join(mark, search.summaries[edge.summary as usize], visitor),
                };
            } else if search.path.pop().is_some_and(|frame| frame.mark == search.root().first)
                && !search.complete(graph, visitor)?
            {
                return Ok(false);
            }
        }

        if suffices {
            return search.complete(graph, visitor).map(|_| false);
        }
    }
    Ok(true)
}

impl Search {
    fn root(&mut self) -> &mut Root {
        let last = self.roots.len() - 1;
        &mut self.roots[last]
    }

    /// Follows an edge to a new pair. Returns whether the current component suffices.
    fn enter(
        &mut self,
        graph: &mut Graph<'_>,
        edge: Pending,
        banned: &Units,
        visitor: &mut dyn Visitor,
    ) -> Result<bool, Stop> {
        self.stack.push(edge.target);
        let mark = self.stack.len() as u32;
        graph.table.set_mark(edge.target, mark);
        graph.other_bytes = size_of_val(&*self.stack)
            + size_of_val(&*self.roots)
            + size_of_val(&*self.path)
            + size_of_val(&*self.pending);

        graph.expand(edge.target)?;
        self.roots.push(Root {
            first: mark,
            entry: edge.summary,
            inside: Summary::EMPTY,
            has_exit: visitor.is_exit(graph),
        });
        self.path.push(Frame { mark, begin: self.pending.len() });

        let mut last = 0;
        for (edge, target) in graph.edges() {
            let label = graph.cursor.edges.label(edge);
            if banned.is_requested(label) {
                continue;
            }
            match graph.table.mark(target) {
                NEW => {
                    if self.summaries[last] != label.summary {
                        last = self.summaries.insert_full(label.summary).0;
                    }
                    self.pending.push(Pending { target, summary: last as u32 });
                }
                mark if self.join(mark, label.summary, visitor) => return Ok(true),
                _ => {}
            }
        }
        Ok(false)
    }

    /// Follows an edge to a visited pair with this mark. If that is on the stack, all components from its own on
    /// become one. Returns whether that suffices.
    #[inline]
    fn join(&mut self, mark: u32, mut summary: Summary, visitor: &dyn Visitor) -> bool {
        if mark >= CHOSEN {
            self.root().has_exit |= mark == DONE;
            return false;
        }
        let mut has_exit = false;
        while let Some(root) = self.roots.pop_if(|root| root.first > mark) {
            summary.add(root.inside);
            summary.add(self.summaries[root.entry as usize]);
            has_exit |= root.has_exit;
        }
        let root = self.root();
        root.inside.add(summary);
        root.has_exit |= has_exit;
        visitor.suffices(root.inside)
    }

    /// Hands the last component to the visitor. Returns whether the search goes on.
    fn complete(&mut self, graph: &mut Graph<'_>, visitor: &mut dyn Visitor) -> Result<bool, Stop> {
        let Root { first, inside: summary, has_exit, .. } = self.roots.swap_remove(self.roots.len() - 1);
        let members = self.stack.split_off(first as usize - 1);
        let first = members[0];
        for &member in &members {
            graph.table.set_mark(member, DONE);
        }
        let goes_on = visitor.complete(graph, Component { members, summary, has_exit })?;
        if let Some(parent) = self.roots.last_mut() {
            parent.has_exit |= graph.table.mark(first) == DONE;
        }
        Ok(goes_on)
    }
}
