//! The tree automaton of a structural formula. Its states are *terms*, made as they are met.
//!
//! A term is what a part of a marked rewriting tree shows of the formula, and has the formula's shape. A
//! connective has the terms of its parts. A quantifier has one term of its scope for each choice that it can
//! make in this part, and, if it binds a component, one for a component elsewhere. A [literal] is decided, or
//! says where its components are.
//!
//! Components come in by [`Terms::component`]. [`Terms::node`] puts the atoms of a rule together, and
//! [`Terms::add`] does so one atom at a time, in any order ([`steps`]). [`Terms::holds`] reads the root.
//!
//! Terms are ordered ([`Terms::is_below`]), and all operations are monotone. So a quantifier keeps only its best
//! choices. `docs/internals/engine.md` has the argument. The checker of certificates uses nothing of this.

pub mod literal;
pub mod steps;

use std::cell::RefCell;
use std::sync::Arc;

use itertools::iproduct;
use rustc_hash::FxHashMap;

use paramcheck_text::define_index;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::{Budget, Stop};

use super::{StructuralFormula, Subformula, SubformulaId};
use crate::component::{StateId, TypeId};
use crate::error::wsks::Order;
use crate::rule::{PredicateId, RuleId};
use literal::{Change, Component, Open, Value};
use steps::Step;

/// The most choices that a quantifier keeps in one term.
pub const MAX_CHOICES: usize = 1000;
/// The most terms of all subformulas together.
pub const MAX_SUBTERMS: usize = 1_000_000;
/// The most results of one operation that are remembered; then all are forgotten.
const MAX_REMEMBERED: usize = 1 << 22;

define_index! {
    /// A term. Equal terms of one automaton have equal numbers.
    pub struct TermId;
}

impl TermId {
    /// False in every context.
    pub const FALSE: TermId = TermId(0);
    /// True in every context.
    pub const TRUE: TermId = TermId(1);

    fn of(value: bool) -> TermId {
        TermId(value.into())
    }
}

/// Why a term was not made.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoTerm {
    /// See [`MAX_CHOICES`].
    #[error("a quantifier of the formula has more than {MAX_CHOICES} choices to tell apart")]
    Choices,
    /// See [`MAX_SUBTERMS`].
    #[error("the parts of the formula need more than {MAX_SUBTERMS} terms")]
    Subterms,
    /// The budget ended.
    #[error("{0}")]
    Stopped(Stop),
}

/// A term, one level deep.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Term {
    /// The same in every context.
    Decided(bool),
    /// Of a literal.
    Literal(SubformulaId, Open),
    /// Of a connective.
    Parts {
        /// Whether it is a conjunction.
        is_all: bool,
        /// The terms of its parts.
        parts: Vec<TermId>,
    },
    /// Of a quantifier.
    Choices {
        /// Whether it is universal.
        is_all: bool,
        /// Its scope if the component is elsewhere; `None` if it binds a set.
        elsewhere: Option<TermId>,
        /// Its scope for the choices here: an antichain, by ascending numbers.
        here: Vec<TermId>,
    },
}

/// The terms of one component, by subformula and by the variables that are this component, or contain it.
type Leaves = FxHashMap<(SubformulaId, u64), TermId>;

/// The automaton of one formula.
#[derive(Clone, Debug)]
pub struct Terms {
    formula: Arc<StructuralFormula>,
    /// The free variables of each subformula, as bits.
    free: IndexVec<SubformulaId, u64>,
    /// Whether `meets` is in the formula.
    has_ties: bool,
    /// Each term, and whether it holds at the root.
    terms: IndexVec<TermId, (Arc<Term>, bool)>,
    numbers: FxHashMap<Arc<Term>, TermId>,
    leaves: FxHashMap<Option<Component>, TermId>,
    joins: FxHashMap<(TermId, TermId), TermId>,
    changes: FxHashMap<Change, usize>,
    changed: FxHashMap<(usize, TermId), TermId>,
    order: RefCell<FxHashMap<(TermId, TermId), bool>>,
    in_order: FxHashMap<RuleId, Arc<[Step]>>,
    budget: Budget,
    work: usize,
}

impl Terms {
    /// The automaton of `formula`. Its operations end when `budget` does.
    pub fn new(formula: Arc<StructuralFormula>, budget: &Budget) -> Self {
        let mut free: IndexVec<SubformulaId, u64> = IndexVec::new();
        let mut has_ties = false;
        for subformula in formula.subformulas.iter() {
            free.push(match subformula {
                Subformula::Literal(atom, _) => {
                    has_ties |= literal::has_ties(atom);
                    literal::variables(atom)
                }
                Subformula::And(parts) | Subformula::Or(parts) => {
                    parts.iter().fold(0, |all, &part| all | free[part])
                }
                Subformula::Quantified(_, variable, scope) => free[*scope] & !(1 << variable.index()),
            });
        }
        Terms {
            formula,
            free,
            has_ties,
            terms: [false, true].into_iter().map(|value| (Arc::new(Term::Decided(value)), value)).collect(),
            numbers: FxHashMap::default(),
            leaves: FxHashMap::default(),
            joins: FxHashMap::default(),
            changes: FxHashMap::default(),
            changed: FxHashMap::default(),
            order: RefCell::default(),
            in_order: FxHashMap::default(),
            budget: budget.clone(),
            work: 0,
        }
    }

    /// The term with this number.
    pub fn get(&self, term: TermId) -> &Term {
        &self.terms[term].0
    }

    /// Whether the formula holds in a whole instance that has this term.
    pub fn holds(&self, term: TermId) -> bool {
        self.terms[term].1
    }

    /// The term of a component that a rule of `creator` creates.
    ///
    /// # Errors
    /// A limit was reached.
    pub fn component(
        &mut self,
        creator: PredicateId,
        component: TypeId,
        state: StateId,
    ) -> Result<TermId, NoTerm> {
        self.leaf(Some(Component { creator, place: (component, state) }))
    }

    /// The term of no component at all, and so of a borrowed one.
    ///
    /// # Errors
    /// A limit was reached.
    pub fn nothing(&mut self) -> Result<TermId, NoTerm> {
        self.leaf(None)
    }

    /// If so, every context in which `low` makes the formula true does the same for `high`.
    pub fn is_below(&self, low: TermId, high: TermId) -> bool {
        // Pairs of whole terms are too many to remember; those of their parts come again and again.
        match (self.get(low), self.get(high)) {
            (Term::Literal(of, low), Term::Literal(_, high)) => {
                let is_negated = matches!(self.formula.subformulas[*of], Subformula::Literal(_, false));
                if is_negated { high.is_below(low) } else { low.is_below(high) }
            }
            (Term::Parts { parts: low, .. }, Term::Parts { parts: high, .. }) => {
                low.iter().zip(high).all(|(&low, &high)| self.is_part_below(low, high))
            }
            (
                Term::Choices { is_all, elsewhere, here: low },
                Term::Choices { elsewhere: other, here: high, .. },
            ) => {
                let (each, some) = if *is_all { (high, low) } else { (low, high) };
                elsewhere.zip(*other).is_none_or(|(low, high)| self.is_part_below(low, high))
                    && each.iter().all(|&one| some.iter().any(|&best| self.is_as_good(*is_all, best, one)))
            }
            _ => low == TermId::FALSE || high == TermId::TRUE,
        }
    }

    /// The same, remembered.
    fn is_part_below(&self, low: TermId, high: TermId) -> bool {
        if low == high || low.min(high) <= TermId::TRUE {
            return low == high || low == TermId::FALSE || high == TermId::TRUE;
        }
        if let Some(&known) = self.order.borrow().get(&(low, high)) {
            return known;
        }
        let result = self.is_below(low, high);
        remember(&mut self.order.borrow_mut(), (low, high), result)
    }

    /// Whether a quantifier that has the choice `one` has no need of `other`.
    fn is_as_good(&self, is_all: bool, one: TermId, other: TermId) -> bool {
        if is_all { self.is_part_below(one, other) } else { self.is_part_below(other, one) }
    }

    fn leaf(&mut self, component: Option<Component>) -> Result<TermId, NoTerm> {
        if let Some(&known) = self.leaves.get(&component) {
            return Ok(known);
        }
        let term = self.leaf_of(component, self.formula.whole, 0, &mut Leaves::default())?;
        Ok(remember(&mut self.leaves, component, term))
    }

    fn leaf_of(
        &mut self,
        component: Option<Component>,
        of: SubformulaId,
        chosen: u64,
        known: &mut Leaves,
    ) -> Result<TermId, NoTerm> {
        let chosen = chosen & self.free[of];
        if let Some(&term) = known.get(&(of, chosen)) {
            return Ok(term);
        }
        if known.len() >= MAX_SUBTERMS {
            return Err(NoTerm::Subterms);
        }
        let term = match &Arc::clone(&self.formula).subformulas[of] {
            Subformula::Literal(..) => self.literal(of, |atom| literal::leaf(atom, component, chosen))?,
            connective @ (Subformula::And(parts) | Subformula::Or(parts)) => {
                let is_all = matches!(connective, Subformula::And(_));
                self.parts(is_all, parts, |terms, &part| terms.leaf_of(component, part, chosen, known))?
            }
            Subformula::Quantified(quantifier, variable, scope) => {
                let without = self.leaf_of(component, *scope, chosen, known)?;
                let (elsewhere, mut here) = match quantifier.order {
                    Order::First => (Some(without), vec![]),
                    Order::Second => (None, vec![without]),
                };
                if component.is_some() {
                    here.push(self.leaf_of(component, *scope, chosen | 1 << variable.index(), known)?);
                }
                self.choices(quantifier.is_universal, elsewhere, here, |_, term| Ok(term))?
            }
        };
        known.insert((of, chosen), term);
        Ok(term)
    }

    /// The term of two disjoint groups of atoms of one rule.
    fn join(&mut self, one: TermId, other: TermId) -> Result<TermId, NoTerm> {
        let key = (one.min(other), one.max(other));
        if key.0 <= TermId::TRUE {
            return Ok(key.0);
        }
        if let Some(&known) = self.joins.get(&key) {
            return Ok(known);
        }
        let join = |terms: &mut Self, (&one, &other): (&TermId, &TermId)| terms.join(one, other);
        let term = match (&*Arc::clone(&self.terms[one].0), &*Arc::clone(&self.terms[other].0)) {
            (Term::Literal(of, one), Term::Literal(_, other)) => {
                self.literal(*of, |atom| one.join(other, atom))?
            }
            (Term::Parts { is_all, parts }, Term::Parts { parts: others, .. }) => {
                self.parts(*is_all, parts.iter().zip(others), join)?
            }
            (
                Term::Choices { is_all, elsewhere: Some(not_here), here },
                Term::Choices { elsewhere: Some(not_there), here: there, .. },
            ) => {
                let elsewhere = self.join(*not_here, *not_there)?;
                let pairs = iproduct!(here, [not_there]).chain(iproduct!([not_here], there));
                self.choices(*is_all, Some(elsewhere), pairs, join)?
            }
            (Term::Choices { is_all, here, .. }, Term::Choices { here: there, .. }) => {
                self.choices(*is_all, None, iproduct!(here, there), join)?
            }
            _ => unreachable!("terms of one subformula have one shape"),
        };
        Ok(remember(&mut self.joins, key, term))
    }

    /// `term` with all its literals changed.
    fn change(&mut self, term: TermId, change: &Change) -> Result<TermId, NoTerm> {
        let number = self.changes.get(change).copied().unwrap_or(self.changes.len());
        if number == self.changes.len() {
            self.changes.insert(change.clone(), number);
        }
        self.change_by(term, number, change)
    }

    fn change_by(&mut self, term: TermId, number: usize, change: &Change) -> Result<TermId, NoTerm> {
        if let Some(&known) = self.changed.get(&(number, term)) {
            return Ok(known);
        }
        let changed = |terms: &mut Self, &part: &TermId| terms.change_by(part, number, change);
        let result = match &*Arc::clone(&self.terms[term].0) {
            Term::Decided(_) => term,
            Term::Literal(of, open) => self.literal(*of, |atom| open.changed(atom, change))?,
            Term::Parts { is_all, parts } => self.parts(*is_all, parts, changed)?,
            Term::Choices { is_all, elsewhere, here } => {
                let elsewhere = elsewhere.map(|term| changed(self, &term)).transpose()?;
                self.choices(*is_all, elsewhere, here, changed)?
            }
        };
        Ok(remember(&mut self.changed, (number, term), result))
    }

    /// The term of a literal, given the value of its atom.
    fn literal(
        &mut self,
        of: SubformulaId,
        value: impl FnOnce(&super::Atom) -> Value,
    ) -> Result<TermId, NoTerm> {
        let Subformula::Literal(atom, sign) = &self.formula.subformulas[of] else {
            unreachable!("only literals have terms of literals")
        };
        match value(atom) {
            Value::Decided(value) => Ok(TermId::of(value == *sign)),
            Value::Open(open) => self.number(Term::Literal(of, open), literal::holds_if_open(atom) == *sign),
        }
    }

    /// The term of a connective. No part is made after one that decides it.
    fn parts<T>(
        &mut self,
        is_all: bool,
        items: impl IntoIterator<Item = T>,
        mut make: impl FnMut(&mut Self, T) -> Result<TermId, NoTerm>,
    ) -> Result<TermId, NoTerm> {
        let mut parts = Vec::new();
        for item in items {
            self.spend(1)?;
            match make(self, item)? {
                part if part == TermId::of(!is_all) => return Ok(part),
                part => parts.push(part),
            }
        }
        if parts.iter().all(|&part| part == TermId::of(is_all)) {
            return Ok(TermId::of(is_all));
        }
        let holds = self.hold(is_all, &parts);
        self.number(Term::Parts { is_all, parts }, holds)
    }

    /// The term of a quantifier, with the best of the choices.
    fn choices<T>(
        &mut self,
        is_all: bool,
        elsewhere: Option<TermId>,
        items: impl IntoIterator<Item = T>,
        mut make: impl FnMut(&mut Self, T) -> Result<TermId, NoTerm>,
    ) -> Result<TermId, NoTerm> {
        let useless = TermId::of(is_all);
        let mut here: Vec<TermId> = Vec::new();
        for item in items {
            self.spend(1 + here.len())?;
            let new = make(self, item)?;
            if new == TermId::of(!is_all) {
                return Ok(new);
            }
            if new != useless
                && !here.contains(&new)
                && !here.iter().any(|&old| self.is_as_good(is_all, old, new))
            {
                here.retain(|&old| !self.is_as_good(is_all, new, old));
                here.push(new);
            }
            if here.len() > MAX_CHOICES {
                return Err(NoTerm::Choices);
            }
        }
        if here.is_empty() && elsewhere.is_none_or(|term| term == useless) {
            return Ok(useless);
        }
        here.sort_unstable();
        let holds = self.hold(is_all, &here);
        self.number(Term::Choices { is_all, elsewhere, here }, holds)
    }

    /// Whether all of `terms` hold at the root, or some.
    fn hold(&self, is_all: bool, terms: &[TermId]) -> bool {
        let holds = |&term: &TermId| self.holds(term);
        if is_all { terms.iter().all(holds) } else { terms.iter().any(holds) }
    }

    fn number(&mut self, term: Term, holds: bool) -> Result<TermId, NoTerm> {
        if let Some(&known) = self.numbers.get(&term) {
            return Ok(known);
        }
        if self.terms.len() >= MAX_SUBTERMS {
            return Err(NoTerm::Subterms);
        }
        let term = Arc::new(term);
        self.numbers.insert(Arc::clone(&term), TermId::new(self.terms.len()));
        Ok(self.terms.push((term, holds)))
    }

    /// Looks at the budget now and then.
    fn spend(&mut self, work: usize) -> Result<(), NoTerm> {
        self.work += work;
        if self.work < 4096 {
            return Ok(());
        }
        self.work = 0;
        self.budget.check().map_err(NoTerm::Stopped)
    }
}

fn remember<K: Eq + std::hash::Hash, V: Copy>(known: &mut FxHashMap<K, V>, key: K, value: V) -> V {
    if known.len() >= MAX_REMEMBERED {
        known.clear();
    }
    known.insert(key, value);
    value
}
