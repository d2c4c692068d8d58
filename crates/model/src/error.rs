//! Error sets: which markings of an instance are errors.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::component::{StateId, TypeId};
use crate::rule::PatternGroupId;
pub use crate::syntax::ast::Comparison;
use paramcheck_text::define_index;

pub mod print;
pub mod structure;
pub mod wsks;

use structure::{Relation, StructuralFormula};
use wsks::ComponentFormula;

define_index! {
    /// An error of a system.
    pub struct ErrorId;
}

/// An error with its name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NamedError {
    /// Its name: `deadlock`, `critical`, `forbidden`, or as defined.
    pub name: String,
    /// Which markings it is.
    pub formula: ErrorFormula,
}

/// A set of markings. Names of other errors have been replaced by what they mean.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ErrorFormula {
    /// No transition of the instance is enabled and some component is in a state that is not final.
    Deadlock,
    /// A comparison of a weighted number of components with a constant.
    Count(Count),
    /// Some pattern of the group occurs at some node of the rewriting tree.
    Pattern(PatternGroupId),
    /// A formula over components and sets of components (`wsks { … }`).
    Components(Arc<ComponentFormula>),
    /// A formula that speaks of structure. Lowering puts none below a `Not`: see [`Self::negated`].
    Structure(Arc<StructuralFormula>),
    /// Complement.
    Not(Box<ErrorFormula>),
    /// Intersection (of none: every marking).
    And(Vec<ErrorFormula>),
    /// Union (of none: no marking).
    Or(Vec<ErrorFormula>),
}

impl ErrorFormula {
    /// Its formulas that speak of structure, from left to right; one may come several times.
    pub fn structural_formulas(&self) -> impl Iterator<Item = &Arc<StructuralFormula>> {
        let mut open = vec![self];
        std::iter::from_fn(move || {
            loop {
                match open.pop()? {
                    Self::Structure(formula) => return Some(formula),
                    Self::Not(inner) => open.push(inner),
                    Self::And(parts) | Self::Or(parts) => open.extend(parts.iter().rev()),
                    Self::Deadlock | Self::Count(_) | Self::Pattern(_) | Self::Components(_) => {}
                }
            }
        })
    }

    /// Whether it speaks of structure.
    pub fn has_structure(&self) -> bool {
        self.structural_formulas().next().is_some()
    }

    /// The relations that it speaks of.
    pub fn relations(&self) -> BTreeSet<Relation> {
        self.structural_formulas().flat_map(|formula| formula.relations()).collect()
    }

    /// Its complement. The negation moves into the formulas that speak of structure, since their automata
    /// keep only what is needed to find out that they hold.
    #[must_use]
    pub fn negated(self) -> ErrorFormula {
        let all = |parts: Vec<Self>| parts.into_iter().map(Self::negated).collect();
        match (self.has_structure(), self) {
            (_, Self::Structure(formula)) => Self::Structure(Arc::new(formula.negated())),
            (true, Self::And(parts)) => Self::Or(all(parts)),
            (true, Self::Or(parts)) => Self::And(all(parts)),
            (_, other) => Self::Not(Box::new(other)),
        }
    }
}

/// `#a + #T.b >= 2`: the number of components, each counted by its weight.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Count {
    /// State and weight (> 0), ascending, each state once.
    pub weights: Vec<(TypeId, StateId, u64)>,
    /// How the sum is compared.
    pub comparison: Comparison,
    /// With what.
    pub bound: u64,
}
