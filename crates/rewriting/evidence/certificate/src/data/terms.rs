//! Terms in a certificate: summaries of a subtree's marking with respect to a structural formula.
//!
//! A term has the shape of the formula in negation normal form. Its subterms are positions in
//! [`Proof::terms`](super::Proof::terms). `docs/internals/certificates.md` explains how the checker uses
//! them.

use serde::{Deserialize, Serialize};

/// A term, one level deep.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
pub enum Term {
    /// A subformula that has this value in every context.
    Decided(bool),
    /// An undecided literal.
    Open {
        /// The location of the first component of a relation, or `None` if it is outside the subtree.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        x: Option<Position>,
        /// The same for the second.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        y: Option<Position>,
        /// For `meets`: the pairs that interactions of the subtree name with the ports of x and y. `None`
        /// denotes x (or y) itself. If that component is outside the subtree, the entry is the position of a
        /// borrowed parameter.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        ties: Vec<[Option<usize>; 2]>,
    },
    /// The terms of the operands of a conjunction or disjunction.
    Parts(Vec<usize>),
    /// The terms of a quantifier's scope.
    Choices {
        /// For a component that is not in the subtree; `None` if it binds a set.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        elsewhere: Option<usize>,
        /// For the choices in the subtree.
        here: Vec<usize>,
    },
}

/// The location of a component in a subtree, seen from the parent node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Position {
    /// For `left` and `above`: anywhere. For `within P`: with no node of P around it.
    Below,
    /// For `meets`: at the owned parameter with this position.
    Parameter(usize),
    /// For `meets`: at no parameter.
    Hidden,
}
