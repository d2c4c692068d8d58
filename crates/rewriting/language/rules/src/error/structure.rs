//! Resolved structural formulas: `wsks { … }` formulas, and arrangements such as `some S left of some S`.
//!
//! A structural formula is interpreted over an instance *together with its rewriting tree*, so it may
//! distinguish two trees that generate the same net. It is closed and in negation normal form. `next`,
//! `first` and `last` have been expanded, and `right` and `below` have been replaced by `left` and `above`
//! with swapped arguments.

use std::collections::BTreeSet;

use paramcheck_base::define_index;
use paramcheck_base::index::IndexVec;
use rustc_hash::FxHashMap;

use crate::component::{PortId, StateId, TypeId};
use crate::rule::{LinkId, PredicateId};
pub use paramcheck_rewriting_syntax::ast::{Order, Quantifier};

pub mod terms;

define_index! {
    /// The index of a subformula in a structural formula.
    pub struct SubformulaId;
}

/// The maximum number of variables in scope at once.
pub const MAX_VARIABLES: usize = 64;

/// A variable, represented by its de Bruijn level: the number of variables in scope at its binder. The level
/// is less than [`MAX_VARIABLES`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Variable(u8);

impl Variable {
    /// Returns the variable that is bound when `in_scope` variables are already in scope, or `None` if that
    /// exceeds [`MAX_VARIABLES`].
    pub fn new(in_scope: usize) -> Option<Variable> {
        let number = u8::try_from(in_scope).ok()?;
        (in_scope < MAX_VARIABLES).then_some(Variable(number))
    }

    /// Returns the de Bruijn level.
    pub fn index(self) -> usize {
        usize::from(self.0)
    }
}

/// A closed formula over the components of an instance and the relations between them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StructuralFormula {
    /// The subformulas, operands before the formulas that contain them. Equal subformulas may be shared.
    pub subformulas: IndexVec<SubformulaId, Subformula>,
    /// The top-level formula.
    pub whole: SubformulaId,
    /// The text of the formula as an operand of an error condition. Parsing the text gives an equivalent
    /// formula.
    pub text: String,
}

impl StructuralFormula {
    /// Returns the negation. Each subformula is negated and keeps its index.
    #[must_use]
    pub fn negated(&self) -> StructuralFormula {
        let subformulas = self.subformulas.iter().cloned().map(|subformula| match subformula {
            Subformula::Literal(atom, truth) => Subformula::Literal(atom, !truth),
            Subformula::And(parts) => Subformula::Or(parts),
            Subformula::Or(parts) => Subformula::And(parts),
            Subformula::Quantified(Quantifier { is_universal, order }, variable, body) => {
                Subformula::Quantified(Quantifier { is_universal: !is_universal, order }, variable, body)
            }
        });
        let inner = self.text.strip_prefix("!(").and_then(|text| text.strip_suffix(')'));
        let text = inner.map_or_else(|| format!("!({})", self.text), str::to_owned);
        StructuralFormula { subformulas: subformulas.collect(), whole: self.whole, text }
    }

    /// Splits the formula at the first disjunction that is nested only in conjunctions and existential
    /// quantifiers, if there is one. Both distribute over disjunction, so the formula holds if and only if
    /// one of the results holds.
    ///
    /// There are at least two results. The text of each gives its position in the disjunction, and cannot be
    /// parsed.
    pub fn disjuncts(&self) -> Option<impl ExactSizeIterator<Item = StructuralFormula> + '_> {
        let (path, count) = self.first_disjunction(self.whole)?;
        Some((0..count).map(move |choice| {
            let mut copied = (IndexVec::new(), FxHashMap::default());
            let whole = self.copy(self.whole, &[&path[..], &[choice]].concat(), &mut copied);
            let text = format!("disjunct {} of {}", choice + 1, self.text);
            StructuralFormula { subformulas: copied.0, whole, text }
        }))
    }

    /// Returns the path to the disjunction, as a list of operand positions, and the number of its disjuncts.
    fn first_disjunction(&self, id: SubformulaId) -> Option<(Vec<usize>, usize)> {
        let conjuncts = match &self.subformulas[id] {
            Subformula::Or(parts) if parts.len() > 1 => return Some((Vec::new(), parts.len())),
            Subformula::Or(parts) | Subformula::And(parts) => parts,
            Subformula::Quantified(Quantifier { is_universal: false, .. }, _, body) => {
                std::slice::from_ref(body)
            }
            Subformula::Quantified(..) | Subformula::Literal(..) => return None,
        };
        conjuncts.iter().enumerate().find_map(|(position, &part)| {
            let (mut path, count) = self.first_disjunction(part)?;
            path.insert(0, position);
            Some((path, count))
        })
    }

    /// Copies a subformula. The last step of `path` selects the operand that replaces its disjunction.
    fn copy(
        &self,
        id: SubformulaId,
        path: &[usize],
        copied: &mut (IndexVec<SubformulaId, Subformula>, FxHashMap<Subformula, SubformulaId>),
    ) -> SubformulaId {
        let mut subformula = self.subformulas[id].clone();
        let operands = match &mut subformula {
            Subformula::Literal(..) => &mut [],
            Subformula::And(parts) | Subformula::Or(parts) => &mut parts[..],
            Subformula::Quantified(_, _, body) => std::slice::from_mut(body),
        };
        if let &[choice] = path {
            return self.copy(operands[choice], &[], copied);
        }
        for (position, operand) in operands.iter_mut().enumerate() {
            *operand = self.copy(*operand, path.strip_prefix(&[position]).unwrap_or_default(), copied);
        }
        let (subformulas, known) = copied;
        *known.entry(subformula).or_insert_with_key(|new| subformulas.push(new.clone()))
    }

    /// Returns the atoms of all literals.
    pub fn atoms(&self) -> impl Iterator<Item = &Atom> {
        self.subformulas.iter().filter_map(|subformula| match subformula {
            Subformula::Literal(atom, _) => Some(atom),
            _ => None,
        })
    }

    /// Returns the relations that the formula uses.
    pub fn relations(&self) -> BTreeSet<Relation> {
        let relation =
            |atom: &Atom| if let Atom::Related(_, relation, _) = atom { Some(*relation) } else { None };
        self.atoms().filter_map(relation).collect()
    }

    /// Returns the sets that occur in the atoms, possibly with repetitions.
    pub fn sets(&self) -> impl Iterator<Item = &Set> {
        self.atoms().flat_map(|atom| match atom {
            Atom::In(_, set) => vec![set],
            Atom::Subset(left, right) => vec![left, right],
            Atom::Same(..) | Atom::Related(..) => Vec::new(),
        })
    }
}

/// A formula in negation normal form.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Subformula {
    /// An atom (`true`), or its negation (`false`).
    Literal(Atom, bool),
    /// φ₁ ∧ … ∧ φₙ, which is true for n = 0.
    And(Vec<SubformulaId>),
    /// φ₁ ∨ … ∨ φₙ, which is false for n = 0.
    Or(Vec<SubformulaId>),
    /// A quantifier, its variable and its body.
    Quantified(Quantifier, Variable, SubformulaId),
}

/// An atomic formula over components and sets. The two variables of an atom may be the same.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Atom {
    /// x ∈ X
    In(Variable, Set),
    /// x = y
    Same(Variable, Variable),
    /// X ⊆ Y. An equation `X = Y` becomes two inclusions.
    Subset(Set, Set),
    /// x R y
    Related(Variable, Relation, Variable),
}

/// A set of components.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Set {
    /// The value of a set variable.
    Variable(Variable),
    /// The components that are in one of these states, listed in ascending order.
    States(Vec<(TypeId, StateId)>),
    /// The components created by the instance atoms in the rules of a predicate.
    CreatedBy(PredicateId),
}

/// A relation between two components x and y. It is determined by the rewriting tree, and is independent of
/// the global state.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Relation {
    /// The atom of x precedes the atom of y when all rules are expanded.
    Left,
    /// The node that creates x is a proper ancestor of the node that creates y.
    Above,
    /// x and y have the same nearest enclosing node with a rule of this predicate. The node that creates a
    /// component counts as enclosing it.
    Within(PredicateId),
    /// x and y differ, and some interaction of the instance names x with the first port and y with the
    /// second. `None` matches any port.
    Meets(Option<PortId>, Option<PortId>),
    /// A rule applies this link, which has two parameters, to x and y. Only the architecture of a protocol has links, so
    /// this relation is evaluated in single instances only.
    Link(LinkId),
}
