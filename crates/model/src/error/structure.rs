//! Formulas that speak of structure: `wsks { … }` with a relation or a predicate in it, and arrangements,
//! `some S left of some S`, resolved.
//!
//! Such a formula is about an instance *of a rewriting tree*: two trees with the same net may differ in it.
//! It is closed and in negation normal form. `next`, `first` and `last` are written out; `right` and `below`
//! are `left` and `above` the other way round. Formulas that know components by their states alone are in
//! [`wsks`](super::wsks): they are decided by counting.

use std::collections::BTreeSet;

use rustc_hash::FxHashMap;

use paramcheck_text::define_index;
use paramcheck_text::index::IndexVec;

use super::wsks::{Quantifier, Variable};
use crate::component::{PortId, StateId, TypeId};
use crate::rule::PredicateId;

pub mod terms;

define_index! {
    /// A subformula of a structural formula.
    pub struct SubformulaId;
}

/// A closed formula over the components of an instance and the relations between them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct StructuralFormula {
    /// Parts before wholes; equal ones are one.
    pub subformulas: IndexVec<SubformulaId, Subformula>,
    /// The whole.
    pub whole: SubformulaId,
    /// How it is printed, as an operand of an error. Read again, it means the same.
    pub text: String,
}

impl StructuralFormula {
    /// Its negation. Each subformula keeps its number, and is negated.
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

    /// Splits the formula at its first disjunction that is below only conjunctions and existential quantifiers, if it
    /// has one. These distribute over disjunction, so the formula holds if and only if one of the results does.
    ///
    /// There are at least two results. Their texts name their position, and cannot be parsed.
    pub fn disjuncts(&self) -> Option<impl ExactSizeIterator<Item = StructuralFormula> + '_> {
        let (path, count) = self.first_disjunction(self.whole)?;
        Some((0..count).map(move |choice| {
            let mut copied = (IndexVec::new(), FxHashMap::default());
            let whole = self.copy(self.whole, &[&path[..], &[choice]].concat(), &mut copied);
            let text = format!("disjunct {} of {}", choice + 1, self.text);
            StructuralFormula { subformulas: copied.0, whole, text }
        }))
    }

    /// The path to the disjunction, as positions of operands, and the number of its disjuncts.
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
        let (all, known) = copied;
        *known.entry(subformula).or_insert_with_key(|new| all.push(new.clone()))
    }

    /// The atoms of its literals.
    pub fn atoms(&self) -> impl Iterator<Item = &Atom> {
        self.subformulas.iter().filter_map(|subformula| match subformula {
            Subformula::Literal(atom, _) => Some(atom),
            _ => None,
        })
    }

    /// The relations that it speaks of.
    pub fn relations(&self) -> BTreeSet<Relation> {
        let relation =
            |atom: &Atom| if let Atom::Related(_, relation, _) = atom { Some(*relation) } else { None };
        self.atoms().filter_map(relation).collect()
    }

    /// The sets that its atoms name; one may come several times.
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
    /// φ₁ ∧ … ∧ φₙ; of none: true.
    And(Vec<SubformulaId>),
    /// φ₁ ∨ … ∨ φₙ; of none: false.
    Or(Vec<SubformulaId>),
    /// A quantifier, what it binds, and its scope.
    Quantified(Quantifier, Variable, SubformulaId),
}

/// What is said of components and sets. The two variables of an atom may be the same.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Atom {
    /// x ∈ X
    In(Variable, Set),
    /// x = y
    Same(Variable, Variable),
    /// X ⊆ Y; `X = Y` is two of these.
    Subset(Set, Set),
    /// x R y
    Related(Variable, Relation, Variable),
}

/// A set of components.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Set {
    /// That of a variable.
    Variable(Variable),
    /// Those in one of these states; ascending.
    States(Vec<(TypeId, StateId)>),
    /// Those that the instance atoms of the rules of a predicate create.
    CreatedBy(PredicateId),
}

/// A relation that the rewriting tree gives to two components, x and y. No marking changes it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Relation {
    /// The atom of x stands before that of y when all rules are written out.
    Left,
    /// The node that creates x is a proper ancestor of the one that creates y.
    Above,
    /// Both have a nearest node with a rule of this predicate, their own included, and it is the same.
    Within(PredicateId),
    /// They differ, and an interaction of the instance names x by the first port and y by the second.
    /// `None` is any port.
    Meets(Option<PortId>, Option<PortId>),
}
