//! Binary decision diagrams on OxiDD, with small handles that can be copied, and the image operation.
//!
//! The bit at position `p` of the order has level `2p`, and its next value has level `2p + 1`. No diagram is freed
//! before the end of a search, so results can be memoized forever.

use std::mem::ManuallyDrop;

use oxidd::bdd::BDDFunction;
use oxidd::{BooleanFunction, Function, HasLevel, InnerNode, Manager};
use oxidd_core::LevelView;
use oxidd_core::function::{EdgeOfFunc, OwnEdgeOfFunc};
use oxidd_core::util::{AllocResult, Ref};
use paramcheck_base::limits::{Budget, Stop};
use rustc_hash::FxHashMap;

use crate::Meter;

/// The maximum number of nodes.
const MAX_NODES: u64 = 1 << 24;

/// The ratio of the number of nodes to the number of entries in OxiDD's cache.
const NODES_PER_ENTRY: usize = 4;

/// The level of the two leaves.
pub(super) const LEAF: u32 = u32::MAX - 1;

type Edge<'id> = OwnEdgeOfFunc<'id, BDDFunction>;

/// A diagram, by OxiDD's number for its root.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Node(u32);

impl Node {
    pub(super) const FALSE: Node = Node(0);
    pub(super) const TRUE: Node = Node(1);
}

/// A set of transitions that write the same bits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Relation {
    /// The condition on the current bits and on the next values of the written ones.
    pub(super) pairs: Node,
    /// The conjunction of the written bits.
    pub(super) written: Node,
}

/// The direction of an image.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Direction {
    Forward,
    Backward,
}

/// The diagrams of one search.
pub(super) struct Diagrams<'m, 'id: 'm> {
    manager: &'m <BDDFunction as Function>::Manager<'id>,
    /// A reference to each node that has a handle. They are released with the manager.
    edges: Vec<Option<ManuallyDrop<Edge<'id>>>>,
    /// For each direction, the images so far.
    images: [FxHashMap<(Node, Relation), Node>; 2],
    pub(super) meter: Meter<'m>,
}

/// Calls `search` with empty diagrams for this many bits, on a thread whose stack suffices for their depth.
pub(super) fn with_diagrams<T: Send>(
    bits: usize,
    work: u64,
    budget: &Budget,
    search: impl for<'m, 'id> FnOnce(Diagrams<'m, 'id>) -> Result<T, Stop> + Send,
) -> Result<T, Stop> {
    use oxidd::{HasWorkers, ManagerRef, WorkerPool};
    let capacity = work.min(MAX_NODES) as usize;
    let manager = oxidd::bdd::new_manager(capacity, (capacity / NODES_PER_ENTRY).max(1), 1);
    manager.with_manager_exclusive(|manager| manager.add_vars(2 * bits as u32));
    manager.workers().install(|| {
        manager.with_manager_shared(|manager| {
            let meter = Meter { left: work, budget };
            let mut all = Diagrams { manager, edges: Vec::new(), images: Default::default(), meter };
            let leaves =
                [BDDFunction::f_edge(manager), BDDFunction::t_edge(manager)].map(|edge| all.own(Ok(edge)));
            assert_eq!(leaves, [Ok(Node::FALSE), Ok(Node::TRUE)], "OxiDD numbers the leaves first");
            search(all)
        })
    })
}

impl<'m, 'id: 'm> Diagrams<'m, 'id> {
    /// Returns the handle for the result of an operation.
    fn own(&mut self, edge: AllocResult<Edge<'id>>) -> Result<Node, Stop> {
        let edge = edge.map_err(|_| Stop::Work)?;
        let id = edge.node_id();
        if self.edges.len() <= id {
            self.edges.resize_with(id + 1, || None);
        }
        match &mut self.edges[id] {
            Some(_) => self.manager.drop_edge(edge),
            free => *free = Some(ManuallyDrop::new(edge)),
        }
        Ok(Node(id as u32))
    }

    fn edge(&self, node: Node) -> Ref<'_, EdgeOfFunc<'id, BDDFunction>> {
        let Some(edge) = &self.edges[node.0 as usize] else { unreachable!("every handle has a reference") };
        edge.borrowed()
    }

    pub(super) fn level(&self, node: Node) -> u32 {
        match self.manager.get_node(self.edge(node)) {
            oxidd::Node::Inner(inner) => inner.level(),
            oxidd::Node::Terminal(_) => LEAF,
        }
    }

    /// Returns the diagrams for the values 0 and 1 at `level`, which must not be below the root of `node`.
    pub(super) fn split(&mut self, node: Node, level: u32) -> Result<[Node; 2], Stop> {
        let oxidd::Node::Inner(inner) = self.manager.get_node(self.edge(node)) else { return Ok([node; 2]) };
        if inner.level() != level {
            return Ok([node; 2]);
        }
        let children = [inner.child(1), inner.child(0)];
        if children.iter().all(|child| self.edges.get(child.node_id()).is_some_and(Option::is_some)) {
            return Ok(children.map(|child| Node(child.node_id() as u32)));
        }
        let [low, high] = children.map(|child| self.manager.clone_edge(child));
        let [low, high] = [self.own(Ok(low)), self.own(Ok(high))];
        Ok([low?, high?])
    }

    /// Returns the value of a diagram, given that of each level.
    pub(super) fn evaluate(&self, node: Node, value: impl Fn(u32) -> bool) -> bool {
        let mut edge = self.edge(node);
        while let oxidd::Node::Inner(inner) = self.manager.get_node(edge) {
            edge = inner.child(usize::from(!value(inner.level())));
        }
        edge == self.edge(Node::TRUE)
    }

    /// Returns the diagram that tests `level`, which must be above both children.
    pub(super) fn node(&mut self, level: u32, [low, high]: [Node; 2]) -> Result<Node, Stop> {
        if low == high {
            return Ok(low);
        }
        let children = [high, low].map(|child| self.manager.clone_edge(self.edge(child)));
        let edge = self.manager.level(level).get_or_insert(InnerNode::new(level, children));
        self.own(edge)
    }

    pub(super) fn and(&mut self, one: Node, other: Node) -> Result<Node, Stop> {
        match one.min(other) {
            Node::FALSE => Ok(Node::FALSE),
            Node::TRUE => Ok(one.max(other)),
            _ => self.own(BDDFunction::and_edge(self.manager, self.edge(one), self.edge(other))),
        }
    }

    pub(super) fn or(&mut self, one: Node, other: Node) -> Result<Node, Stop> {
        match one.min(other) {
            Node::FALSE => Ok(one.max(other)),
            _ => self.own(BDDFunction::or_edge(self.manager, self.edge(one), self.edge(other))),
        }
    }

    pub(super) fn without(&mut self, set: Node, removed: Node) -> Result<Node, Stop> {
        self.own(BDDFunction::imp_strict_edge(self.manager, self.edge(removed), self.edge(set)))
    }

    pub(super) fn equivalent(&mut self, one: Node, other: Node) -> Result<Node, Stop> {
        self.own(BDDFunction::equiv_edge(self.manager, self.edge(one), self.edge(other)))
    }

    /// Returns the successors or the predecessors of `set`. It quantifies and renames the written bits in one pass.
    pub(super) fn image(
        &mut self,
        set: Node,
        relation: Relation,
        direction: Direction,
    ) -> Result<Node, Stop> {
        let Relation { pairs, written } = relation;
        if set == Node::FALSE || pairs == Node::FALSE {
            return Ok(Node::FALSE);
        } else if pairs == Node::TRUE && written == Node::TRUE {
            return Ok(set);
        } else if let Some(known) = self.images[direction as usize].get(&(set, relation)) {
            return Ok(*known);
        }

        self.meter.spend(1)?;
        let level = self.level(set).min(self.level(written)).min(self.level(pairs) & !1);
        let sets = self.split(set, level)?;
        let by_source = self.split(pairs, level)?;
        let [_, below] = self.split(written, level)?;

        let mut children = [Node::FALSE; 2];
        for (source, pairs) in by_source.into_iter().enumerate() {
            if below == written {
                children[source] = self.image(sets[source], Relation { pairs, written }, direction)?;
                continue;
            }
            for (target, pairs) in self.split(pairs, level + 1)?.into_iter().enumerate() {
                let (from, to) =
                    if direction == Direction::Forward { (source, target) } else { (target, source) };
                let part = self.image(sets[from], Relation { pairs, written: below }, direction)?;
                children[to] = self.or(children[to], part)?;
            }
        }

        let image = self.node(level, children)?;
        self.images[direction as usize].insert((set, relation), image);
        Ok(image)
    }
}
