//! Collectives: interactions with *quantified participants*, `all p` and `some p`, and their regions.
//!
//! A region is, at every node of a rewriting tree, a union of whole atoms. [`Region::covers`] says which atoms
//! of the interaction's own rule these are, [`Region::beyond`] how the region goes on above that node. Who the
//! participants are in one instance is not here (crate `nets`).
//!
//! Invariants (kept by `lower`): an interaction has at most [`MAX_PICKED`] `some`; no component is covered by
//! two `all` of one interaction; the variable of `left of` and `right of` is created by an instance atom of the
//! rule; the atoms of `in` are predicate atoms.

pub mod print;

use crate::component::PortId;
use crate::rule::PredicateId;
pub use crate::syntax::ast::quantified_interaction::{Quantifier, Side};

/// How many `some` one interaction may have: summaries tell apart which of them were picked.
pub const MAX_PICKED: usize = 8;

/// How many `all` and `some` one interaction may have together.
pub const MAX_QUANTIFIED: usize = 16;

/// `all p left of x`, `some p`: participants that are not named.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Quantified {
    /// How many take part.
    pub quantifier: Quantifier,
    /// By which port. A component whose type lacks it is not asked.
    pub port: PortId,
    /// Where they are.
    pub region: Region,
}

/// Where the components of a quantified participant are created. Atoms are positions in `Rule::atoms`.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Region {
    /// `in A`: below these atoms, ascending.
    In(Vec<usize>),
    /// Around the interaction's node.
    Around {
        /// `left of x`, `right of x`: the side, and the atom that creates `x`.
        side: Option<(Side, usize)>,
        /// `within P`: only below the nearest node with a rule of `P`, the interaction's own included; the
        /// root, if there is none.
        within: Option<PredicateId>,
    },
}

/// How a region goes on above a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Beyond {
    /// On which side of the node; `None`: on both.
    pub side: Option<Side>,
    /// The predicate at whose next node it ends.
    pub within: Option<PredicateId>,
}

impl Region {
    /// Whether what `atom` of the interaction's own rule creates, itself or below, is in the region.
    pub fn covers(&self, atom: usize) -> bool {
        match *self {
            Region::In(ref atoms) => atoms.contains(&atom),
            Region::Around { side, .. } => side.is_none_or(|(side, of)| side.holds(atom, of)),
        }
    }

    /// What of it lies outside of the interaction's node, whose rule rewrites `head`.
    pub fn beyond(&self, head: PredicateId) -> Option<Beyond> {
        match *self {
            Region::In(_) => None,
            Region::Around { side, within } => {
                Beyond { side: side.map(|(side, _)| side), within }.above(head)
            }
        }
    }
}

impl Side {
    /// Whether `atom` stands on this side of the atom `of` of the same rule.
    pub fn holds(self, atom: usize, of: usize) -> bool {
        match self {
            Side::Left => atom < of,
            Side::Right => atom > of,
        }
    }
}

impl Beyond {
    /// Whether the region, which comes up from below the atom `from`, gains `atom` of the same rule.
    pub fn covers(self, atom: usize, from: usize) -> bool {
        self.side.map_or(atom != from, |side| side.holds(atom, from))
    }

    /// The same above a node whose rule rewrites `head`; `None` if it ends there.
    pub fn above(self, head: PredicateId) -> Option<Beyond> {
        (self.within != Some(head)).then_some(self)
    }
}
