//! Formulas over components after name resolution, and their conversion into one of two final forms.
//!
//! A formula that distinguishes components only by their states becomes a `ComponentFormula`. Any other
//! formula is converted to negation normal form, as a [`StructuralFormula`]. The recursion depth is bounded
//! by the nesting limit for formulas.

use paramcheck_text::index::IndexVec;
use rustc_hash::FxHashMap;

use crate::error::structure::{Atom, Relation, Set, StructuralFormula, Subformula, SubformulaId};
use crate::error::wsks::{Builder, Part, PartId, Quantifier, SetTerm, Variable};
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
    /// A quantifier, its variable, the variable's name, and the body.
    Quantified(Quantifier, Variable, String, Box<Resolved>),
}

/// A set of components.
#[derive(Clone, Copy)]
pub(super) enum Members {
    Term(SetTerm),
    CreatedBy(PredicateId),
}

impl Members {
    fn term(self) -> Option<SetTerm> {
        match self {
            Members::Term(term) => Some(term),
            Members::CreatedBy(_) => None,
        }
    }
}

impl Resolved {
    pub(super) fn negated(self) -> Resolved {
        Resolved::Not(Box::new(self))
    }

    /// Adds the subformulas to `builder`. Returns `None` if the formula is structural.
    pub(super) fn by_states(&self, builder: &mut Builder) -> Option<PartId> {
        let mut add = |part: &Resolved| part.by_states(builder);
        let part = match self {
            Resolved::Related(..) => return None,
            Resolved::Constant(value) => Part::Constant(*value),
            Resolved::In(x, set) => Part::In(*x, set.term()?),
            Resolved::Same(x, y) => Part::Same(*x, *y),
            Resolved::SameSet(left, right) => Part::SameSet(left.term()?, right.term()?),
            Resolved::Subset(left, right) => Part::Subset(left.term()?, right.term()?),
            Resolved::Not(inner) => Part::Not(add(inner)?),
            Resolved::And(parts) => Part::And(parts.iter().map(add).collect::<Option<_>>()?),
            Resolved::Or(parts) => Part::Or(parts.iter().map(add).collect::<Option<_>>()?),
            Resolved::Implies(both) => Part::Implies(add(&both.0)?, add(&both.1)?),
            Resolved::Iff(both) => Part::Iff(add(&both.0)?, add(&both.1)?),
            &Resolved::Quantified(quantifier, variable, ref name, ref body) => {
                Part::Quantified { quantifier, variable, name: name.clone(), body: add(body)? }
            }
        };
        Some(builder.add(part))
    }

    /// Converts the formula to negation normal form, looking up state sets in `sets`. Returns `None` if the
    /// result is too large as a tree, which can happen because each `<=>` duplicates its operands.
    pub(super) fn structural(&self, sets: &Builder, text: String) -> Option<StructuralFormula> {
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
    sets: &'a Builder,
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
            Resolved::Quantified(quantifier, variable, _, ref body) => {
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
            Members::Term(SetTerm::Variable(variable)) => Set::Variable(variable),
            Members::Term(SetTerm::States(set)) => Set::States(self.sets.states(set).to_vec()),
            Members::CreatedBy(predicate) => Set::CreatedBy(predicate),
        }
    }
}
