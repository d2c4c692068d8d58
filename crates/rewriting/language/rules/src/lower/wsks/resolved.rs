//! Formulas over components after name resolution, and their conversion to negation normal form.
//!
//! The recursion depth is bounded by the nesting limit for formulas.

use paramcheck_base::define_index;
use paramcheck_base::index::IndexVec;
use rustc_hash::FxHashMap;

use crate::component::{StateId, TypeId};
use crate::error::structure::{
    Atom, Quantifier, Relation, Set, StructuralFormula, Subformula, SubformulaId, Variable,
};
use crate::lower::error::MAX_FORMULA_SIZE;
use crate::rule::PredicateId;

/// A formula whose names are resolved.
pub(super) enum Resolved {
    Constant(bool),
    In(Variable, Members),
    Same(Variable, Variable),
    SameSet(Members, Members),
    Subset(Members, Members),
    Related(Variable, Relation, Variable),
    Not(Box<Resolved>),
    And(Vec<Resolved>),
    Or(Vec<Resolved>),
    Implies(Box<(Resolved, Resolved)>),
    Iff(Box<(Resolved, Resolved)>),
    /// A quantifier, its variable and its body.
    Quantified(Quantifier, Variable, Box<Resolved>),
}

/// A set of components.
#[derive(Clone, Copy)]
pub(super) enum Members {
    Variable(Variable),
    States(StateSetId),
    CreatedBy(PredicateId),
}

define_index! {
    /// The index of a set in [`StateSets`].
    pub struct StateSetId;
}

/// The sets of states that a formula names. Each is stored once, because it may be large and occur often.
#[derive(Default)]
pub(super) struct StateSets {
    sets: IndexVec<StateSetId, Vec<(TypeId, StateId)>>,
    known: FxHashMap<Vec<(TypeId, StateId)>, StateSetId>,
}

impl StateSets {
    /// Returns the index of the set of `states`, which are in ascending order.
    pub(super) fn intern(&mut self, states: &[(TypeId, StateId)]) -> StateSetId {
        assert!(states.is_sorted(), "equal sets have equal lists");
        *self.known.entry(states.to_vec()).or_insert_with(|| self.sets.push(states.to_vec()))
    }

    /// Returns the states of a set, in ascending order.
    pub(super) fn states(&self, set: StateSetId) -> &[(TypeId, StateId)] {
        &self.sets[set]
    }
}

impl Resolved {
    pub(super) fn negated(self) -> Resolved {
        Resolved::Not(Box::new(self))
    }

    /// Converts the formula to negation normal form, looking up state sets in `sets`. Returns `None` if the
    /// result is too large as a tree, which can happen because each `<=>` duplicates its operands.
    pub(super) fn structural(&self, sets: &StateSets, text: String) -> Option<StructuralFormula> {
        let mut normal = NormalForm {
            sets,
            subformulas: IndexVec::new(),
            known: FxHashMap::default(),
            room: MAX_FORMULA_SIZE,
        };
        let whole = normal.formula(self, true)?;
        Some(StructuralFormula { subformulas: normal.subformulas, whole, text })
    }
}

/// A negation normal form under construction.
struct NormalForm<'a> {
    sets: &'a StateSets,
    subformulas: IndexVec<SubformulaId, Subformula>,
    known: FxHashMap<Subformula, SubformulaId>,
    /// The number of subformulas that may still be added, counting duplicates.
    room: usize,
}

impl NormalForm<'_> {
    /// Adds `formula` if `truth` is true, and its negation otherwise.
    fn formula(&mut self, formula: &Resolved, truth: bool) -> Option<SubformulaId> {
        let atom = match *formula {
            Resolved::In(x, set) => Atom::In(x, self.set(set)),
            Resolved::Same(x, y) => Atom::Same(x, y),
            Resolved::Subset(left, right) => Atom::Subset(self.set(left), self.set(right)),
            Resolved::Related(x, relation, y) => Atom::Related(x, relation, y),
            Resolved::Constant(value) => return self.joined(value == truth, Vec::new()),
            Resolved::SameSet(left, right) => {
                let both = vec![Resolved::Subset(left, right), Resolved::Subset(right, left)];
                return self.formula(&Resolved::And(both), truth);
            }
            Resolved::Not(ref inner) => return self.formula(inner, !truth),
            Resolved::And(ref parts) | Resolved::Or(ref parts) => {
                let parts = parts.iter().map(|part| self.formula(part, truth)).collect::<Option<_>>()?;
                return self.joined(matches!(formula, Resolved::And(_)) == truth, parts);
            }
            Resolved::Implies(ref both) => return self.implication(&both.0, &both.1, truth),
            Resolved::Iff(ref both) => {
                let forth = self.implication(&both.0, &both.1, truth)?;
                let back = self.implication(&both.1, &both.0, truth)?;
                return self.joined(truth, vec![forth, back]);
            }
            Resolved::Quantified(quantifier, variable, ref body) => {
                let quantifier = Quantifier { is_universal: quantifier.is_universal == truth, ..quantifier };
                let body = self.formula(body, truth)?;
                return self.add(Subformula::Quantified(quantifier, variable, body));
            }
        };
        self.add(Subformula::Literal(atom, truth))
    }

    fn implication(
        &mut self,
        premise: &Resolved,
        conclusion: &Resolved,
        truth: bool,
    ) -> Option<SubformulaId> {
        let parts = vec![self.formula(premise, !truth)?, self.formula(conclusion, truth)?];
        self.joined(!truth, parts)
    }

    fn joined(&mut self, is_conjunction: bool, parts: Vec<SubformulaId>) -> Option<SubformulaId> {
        self.add(if is_conjunction { Subformula::And(parts) } else { Subformula::Or(parts) })
    }

    fn add(&mut self, subformula: Subformula) -> Option<SubformulaId> {
        self.room = self.room.checked_sub(1)?;
        Some(*self.known.entry(subformula).or_insert_with_key(|new| self.subformulas.push(new.clone())))
    }

    fn set(&self, members: Members) -> Set {
        match members {
            Members::Variable(variable) => Set::Variable(variable),
            Members::States(set) => Set::States(self.sets.states(set).to_vec()),
            Members::CreatedBy(predicate) => Set::CreatedBy(predicate),
        }
    }
}
