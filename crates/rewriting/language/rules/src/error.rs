//! Error conditions: the sets of global states that no instance should reach.

use std::collections::BTreeSet;
use std::sync::Arc;

use paramcheck_base::define_index;

use crate::component::{StateId, TypeId};
use crate::rule::PatternGroupId;
pub use paramcheck_rewriting_syntax::ast::Comparison;

pub mod print;
pub mod structure;

use structure::{Relation, StructuralFormula};

define_index! {
    /// The index of an error condition in a system.
    pub struct ErrorId;
}

/// A named error condition.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedError {
    /// The name: `deadlock`, `critical`, `forbidden`, or a user-defined name.
    pub name: String,
    /// The formula that characterizes the error states.
    pub formula: ErrorFormula,
}

/// A formula that denotes a set of global states. References to other error conditions have been inlined.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ErrorFormula {
    /// No transition of the instance is enabled and some component is in a state that is not final.
    Deadlock,
    /// A comparison of a weighted count of components with a constant.
    Count(Count),
    /// Some pattern of the group matches at some node of the rewriting tree.
    Pattern(PatternGroupId),
    /// A `wsks { … }` formula or an arrangement. Lowering never puts one under a `Not`:
    /// see [`Self::negated`].
    Structure(Arc<StructuralFormula>),
    /// Negation.
    Not(Box<ErrorFormula>),
    /// Conjunction. The empty conjunction is true.
    And(Vec<ErrorFormula>),
    /// Disjunction. The empty disjunction is false.
    Or(Vec<ErrorFormula>),
}

impl ErrorFormula {
    /// Returns the structural subformulas from left to right, possibly with repetitions.
    pub fn structural_formulas(&self) -> impl Iterator<Item = &Arc<StructuralFormula>> {
        let mut open = vec![self];
        std::iter::from_fn(move || {
            loop {
                match open.pop()? {
                    Self::Structure(formula) => return Some(formula),
                    Self::Not(inner) => open.push(inner),
                    Self::And(parts) | Self::Or(parts) => open.extend(parts.iter().rev()),
                    Self::Deadlock | Self::Count(_) | Self::Pattern(_) => {}
                }
            }
        })
    }

    /// Whether the formula has a structural subformula.
    pub fn has_structure(&self) -> bool {
        self.structural_formulas().next().is_some()
    }

    /// Returns the relations between components that the formula uses.
    pub fn relations(&self) -> BTreeSet<Relation> {
        self.structural_formulas().flat_map(|formula| formula.relations()).collect()
    }

    /// Returns the negation. It is pushed down into the structural subformulas, because their automata keep
    /// only the information needed to show that the formula holds, and so cannot be complemented.
    #[must_use]
    pub fn negated(self) -> ErrorFormula {
        let negate = |parts: Vec<Self>| parts.into_iter().map(Self::negated).collect();
        match (self.has_structure(), self) {
            (_, Self::Structure(formula)) => Self::Structure(Arc::new(formula.negated())),
            (true, Self::And(parts)) => Self::Or(negate(parts)),
            (true, Self::Or(parts)) => Self::And(negate(parts)),
            (_, other) => Self::Not(Box::new(other)),
        }
    }
}

/// A weighted count of components compared with a constant, such as `#a + #T.b >= 2`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Count {
    /// The counted states with their positive weights, in ascending order and without repeated states.
    pub weights: Vec<(TypeId, StateId, u64)>,
    /// The comparison operator.
    pub comparison: Comparison,
    /// The constant on the right-hand side.
    pub bound: u64,
}
