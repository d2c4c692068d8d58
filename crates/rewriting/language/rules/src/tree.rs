//! Rewriting trees (Bozga and Iosif, FACS 2021, Definition 3) and the global states of their instances.

pub mod smallest;

use crate::component::StateId;
use crate::rule::RuleId;

/// A finite rewriting tree of a system, with an initial state chosen for each component. Node 0 is the root,
/// and children come after their parents.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RewritingTree {
    /// The nodes.
    pub nodes: Vec<TreeNode>,
    /// For each [bounded type](crate::bounds), the part of its bound for which no node creates values. The list is empty
    /// unless some bound exceeds [`MAX_BOUND`](crate::bounds::MAX_BOUND).
    pub excess: Vec<usize>,
}

/// A node of a rewriting tree.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct TreeNode {
    /// The rule applied at this node.
    pub rule: RuleId,
    /// The initial state of each component that the rule creates, in the order of `Rule::instance_atoms`.
    pub initial: Vec<StateId>,
    /// The nodes that rewrite the rule's predicate atoms, in the order of `Rule::predicate_atoms`.
    pub children: Vec<usize>,
}

impl RewritingTree {
    /// Returns the tree whose nodes create all values.
    pub fn new(nodes: Vec<TreeNode>) -> Self {
        RewritingTree { nodes, excess: Vec::new() }
    }

    /// Returns the number of components in the instance.
    pub fn size(&self) -> usize {
        self.nodes.iter().map(|node| node.initial.len()).sum()
    }
}

/// A global state of a tree's instance: the state of every component, indexed by node and then by instance
/// atom.
pub type TreeMarking = Vec<Vec<StateId>>;
