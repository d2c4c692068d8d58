//! Quantified interactions: interactions with *quantified participants*, `all p` and `some p`, and the
//! regions that these range over.
//!
//! At every node of a rewriting tree, a region is a union of whole atoms. [`Region::covers`] selects the
//! atoms of the interaction's own rule, and [`Region::beyond`] describes how the region extends above that
//! node. The participants in a concrete instance are computed in the crate `successors`.
//!
//! Lowering establishes these invariants:
//! - An interaction has at most [`MAX_PICKED`] `some` participants.
//! - No component is covered by two `all` participants of the same interaction.
//! - The variable after `left of` or `right of` is created by an instance atom of the rule.
//! - The atoms that `in` refers to are predicate atoms.

pub mod print;

use crate::component::PortId;
use crate::rule::PredicateId;
pub use paramcheck_rewriting_syntax::ast::quantified_interaction::{Quantifier, Side};

/// The maximum number of `some` participants in one interaction. It is small because summaries track which of
/// them have been picked.
pub const MAX_PICKED: usize = 8;

/// The maximum total number of `all` and `some` participants in one interaction.
pub const MAX_QUANTIFIED: usize = 16;

/// A quantified participant, such as `all p left of x` or `some p`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Quantified {
    /// The quantifier.
    pub quantifier: Quantifier,
    /// The port. Components whose type lacks the port are ignored.
    pub port: PortId,
    /// The region that the quantifier ranges over.
    pub region: Region,
}

/// The part of the rewriting tree that a quantified participant ranges over. Atoms are given by their
/// positions in `Rule::atoms`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Region {
    /// `in A`: the subtrees of these atoms, listed in ascending order.
    In(Vec<usize>),
    /// The surroundings of the interaction's node.
    Around {
        /// `left of x` or `right of x`: the side, and the atom that creates `x`.
        side: Option<(Side, usize)>,
        /// `within P`: restricts the region to the subtree of the nearest enclosing node with a rule of `P`,
        /// which may be the interaction's own node. If there is no such node, the region extends to the root.
        within: Option<PredicateId>,
    },
}

/// The extension of a region above a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Beyond {
    /// The side of the node on which the region extends, or `None` for both sides.
    pub side: Option<Side>,
    /// The predicate whose nearest enclosing node bounds the region.
    pub within: Option<PredicateId>,
}

impl Region {
    /// Whether the region includes the components that `atom` creates, directly or in its subtree. `atom` is
    /// a position in the interaction's own rule.
    pub fn covers(&self, atom: usize) -> bool {
        match *self {
            Region::In(ref atoms) => atoms.contains(&atom),
            Region::Around { side, .. } => side.is_none_or(|(side, of)| side.holds(atom, of)),
        }
    }

    /// Returns the part of the region outside the subtree of the interaction's node, whose rule rewrites
    /// `head`.
    pub fn beyond(&self, head: PredicateId) -> Option<Beyond> {
        match *self {
            Region::In(_) => None,
            Region::Around { side, within } => {
                Beyond { side: side.map(|(side, _)| side), within }.above(head)
            }
        }
    }
}

impl Beyond {
    /// Whether a region that extends upward from the atom `from` includes `atom` of the same rule.
    pub fn covers(self, atom: usize, from: usize) -> bool {
        self.side.map_or(atom != from, |side| side.holds(atom, from))
    }

    /// Returns the extension above a node whose rule rewrites `head`, or `None` if the region ends at that
    /// node.
    pub fn above(self, head: PredicateId) -> Option<Beyond> {
        (self.within != Some(head)).then_some(self)
    }
}
