//! Terms in a certificate: what the marking of a subtree shows of a formula that speaks of structure.
//!
//! A term has the shape of the formula in negation normal form. Its parts are positions in
//! [`Proof::terms`](super::Proof::terms). `docs/internals/certificates.md` says what the checker does with them.

use serde::{Deserialize, Serialize};

/// A term, one level deep.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase", deny_unknown_fields)]
pub enum Term {
    /// Of any subformula: its value in every context.
    Decided(bool),
    /// Of a literal that is not decided.
    Open {
        /// Where the first component of a relation is; `None`: not in the subtree.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        x: Option<Position>,
        /// The same for the second.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        y: Option<Position>,
        /// For `meets`: whom interactions of the subtree name by the ports of x and of y. `None` is x (or y)
        /// itself; if that is not in the subtree, a borrowed parameter by its position.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        ties: Vec<[Option<usize>; 2]>,
    },
    /// Of a conjunction or disjunction: the terms of its parts.
    Parts(Vec<usize>),
    /// Of a quantifier: terms of its scope.
    Choices {
        /// For a component that is not in the subtree; `None` if it binds a set.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        elsewhere: Option<usize>,
        /// For the choices in the subtree.
        here: Vec<usize>,
    },
}

/// Where a component of a subtree is, seen from the node above.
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
