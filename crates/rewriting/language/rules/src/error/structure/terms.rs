//! The tree automaton of a structural formula. Its states are *terms*, which are built on demand.
//!
//! A term summarizes what a fragment of a rewriting tree, with the current states of its components,
//! contributes to the truth of the formula. It has the same shape as the formula. The term of a connective
//! consists of the terms of its operands. The term of a quantifier has one term of the body for each way to
//! choose the variable within the fragment, and, for a first-order quantifier, one more for a component
//! outside the fragment. A [literal] is either decided or records the positions of its components.
//!
//! [`Terms::component`] builds the term of a single component. [`Terms::node`] combines the terms of the
//! atoms of a rule, and [`Terms::add`] does the same one atom at a time, in any order (see [`steps`]).
//! [`Terms::holds`] evaluates the term of the root.
//!
//! Terms are ordered by subsumption ([`Terms::is_below`]) and all operations are monotone, so a quantifier
//! keeps only an antichain of its best choices. `docs/internals/engine.md` gives the argument. The
//! certificate checker does not use this module.

pub mod literal;
pub mod steps;

use std::cell::{Cell, RefCell};
use std::sync::Arc;

use itertools::iproduct;
use literal::{Change, Component, Open, Value};
use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use rustc_hash::FxHashMap;
use steps::Step;

use super::{StructuralFormula, Subformula, SubformulaId};
use crate::component::{StateId, TypeId};
use crate::error::structure::Order;
use crate::rule::{PredicateId, RuleId};

/// The maximum number of choices that a quantifier keeps in one term.
const MAX_CHOICES: usize = 1000;
/// The maximum number of terms, summed over all subformulas.
const MAX_SUBTERMS: usize = 1_000_000;
/// The maximum number of cached results per operation. A full cache is cleared.
const MAX_CACHED: usize = 1 << 22;

/// The number of operations on terms between two checks of the budget.
const WORK_PER_CHECK: usize = 4096;

define_index! {
    /// The index of a term. Within one automaton, equal terms have equal indexes.
    pub struct TermId;
}

impl TermId {
    /// False in every context.
    pub const FALSE: TermId = TermId(0);
    /// True in every context.
    const TRUE: TermId = TermId(1);

    fn of(value: bool) -> TermId {
        TermId(value.into())
    }
}

/// The reason why a term could not be built.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoTerm {
    /// See [`MAX_CHOICES`].
    #[error("a quantifier in the formula needs more than {MAX_CHOICES} distinct choices")]
    Choices,
    /// See [`MAX_SUBTERMS`].
    #[error("the automaton for the formula needs more than {MAX_SUBTERMS} terms")]
    Subterms,
    /// The budget is exhausted.
    #[error("{0}")]
    Stopped(Stop),
}

/// The top level of a term.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Term {
    /// A truth value that does not depend on the context.
    Decided(bool),
    /// The term of an undecided literal.
    Literal(SubformulaId, Open),
    /// The term of a connective.
    Parts {
        /// Whether the connective is a conjunction.
        is_all: bool,
        /// The terms of the operands.
        parts: Vec<TermId>,
    },
    /// The term of a quantifier.
    Choices {
        /// Whether the quantifier is universal.
        is_all: bool,
        /// The term of the body when the bound component is outside the fragment, or `None` for a set
        /// quantifier.
        elsewhere: Option<TermId>,
        /// The terms of the body for the choices within the fragment: an antichain, sorted by index.
        here: Vec<TermId>,
    },
}

/// The terms of a single component, keyed by subformula and by the set of variables that denote or contain
/// the component.
type Leaves = FxHashMap<(SubformulaId, u64), TermId>;

/// The tree automaton of one formula.
#[derive(Clone, Debug)]
pub struct Terms {
    formula: Arc<StructuralFormula>,
    /// The free variables of each subformula, as a bit set.
    free: IndexVec<SubformulaId, u64>,
    /// Whether the formula uses `meets`.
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
    /// The work since the last check of the budget.
    work: Cell<usize>,
}

impl Terms {
    /// Creates the automaton of `formula`. Its operations stop when `budget` is exhausted.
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
                    parts.iter().fold(0, |union, &part| union | free[part])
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
            work: Cell::new(0),
        }
    }

    /// Returns the term with this index.
    pub fn get(&self, term: TermId) -> &Term {
        &self.terms[term].0
    }

    /// Whether the formula holds in a complete instance whose root has this term.
    pub fn holds(&self, term: TermId) -> bool {
        self.terms[term].1
    }

    /// Returns the term of a component of type `component` in `state` that is created by a rule of `creator`.
    ///
    /// # Errors
    /// A size limit is reached, or the budget is exhausted.
    pub fn component(
        &mut self,
        creator: PredicateId,
        component: TypeId,
        state: StateId,
    ) -> Result<TermId, NoTerm> {
        self.leaf(Some(Component { creator, place: (component, state) }))
    }

    /// Returns the term of the empty fragment, which is also the term of a borrowed component.
    ///
    /// # Errors
    /// A size limit is reached, or the budget is exhausted.
    pub fn nothing(&mut self) -> Result<TermId, NoTerm> {
        self.leaf(None)
    }

    /// Whether `high` subsumes `low`. If it does, every context that makes the formula true with `low` also
    /// makes it true with `high`.
    pub fn is_below(&self, low: TermId, high: TermId) -> bool {
        // There are too many pairs of top-level terms to cache, but pairs of subterms recur often.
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
                    && each
                        .iter()
                        .all(|&choice| some.iter().any(|&best| self.makes_redundant(*is_all, best, choice)))
            }
            _ => low == TermId::FALSE || high == TermId::TRUE,
        }
    }

    /// Like [`Self::is_below`], but cached.
    fn is_part_below(&self, low: TermId, high: TermId) -> bool {
        if low == high || low.min(high) <= TermId::TRUE {
            return low == high || low == TermId::FALSE || high == TermId::TRUE;
        }
        if let Some(&known) = self.order.borrow().get(&(low, high)) {
            return known;
        }

        self.work.set(self.work.get() + 1);
        let result = self.is_below(low, high);
        cache(&mut self.order.borrow_mut(), (low, high), result)
    }

    /// Whether `choice` makes `other` redundant for a quantifier.
    fn makes_redundant(&self, is_all: bool, choice: TermId, other: TermId) -> bool {
        if is_all { self.is_part_below(choice, other) } else { self.is_part_below(other, choice) }
    }

    fn leaf(&mut self, component: Option<Component>) -> Result<TermId, NoTerm> {
        if let Some(&known) = self.leaves.get(&component) {
            return Ok(known);
        }
        let term = self.leaf_of(component, self.formula.whole, 0, &mut Leaves::default())?;
        Ok(cache(&mut self.leaves, component, term))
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

    /// Returns the term of the union of two disjoint groups of atoms of one rule.
    fn join(&mut self, first: TermId, other: TermId) -> Result<TermId, NoTerm> {
        let key = (first.min(other), first.max(other));
        if key.0 <= TermId::TRUE {
            return Ok(key.0);
        }
        if let Some(&known) = self.joins.get(&key) {
            return Ok(known);
        }

        let join = |terms: &mut Self, (&first, &other): (&TermId, &TermId)| terms.join(first, other);
        let term = match (&*Arc::clone(&self.terms[first].0), &*Arc::clone(&self.terms[other].0)) {
            (Term::Literal(of, first), Term::Literal(_, other)) => {
                self.literal(*of, |atom| first.join(other, atom))?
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
            _ => unreachable!("terms of the same subformula have the same shape"),
        };

        Ok(cache(&mut self.joins, key, term))
    }

    /// Applies `change` to all literals of `term`.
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
        Ok(cache(&mut self.changed, (number, term), result))
    }

    /// Builds the term of a literal from the value of its atom.
    fn literal(
        &mut self,
        of: SubformulaId,
        value: impl FnOnce(&super::Atom) -> Value,
    ) -> Result<TermId, NoTerm> {
        let Subformula::Literal(atom, sign) = &self.formula.subformulas[of] else {
            unreachable!("a literal term belongs to a literal subformula")
        };
        match value(atom) {
            Value::Decided(value) => Ok(TermId::of(value == *sign)),
            Value::Open(open) => self.number(Term::Literal(of, open), literal::holds_if_open(atom) == *sign),
        }
    }

    /// Builds the term of a connective, stopping at the first operand that decides it.
    fn parts<T>(
        &mut self,
        is_all: bool,
        items: impl IntoIterator<Item = T>,
        mut build: impl FnMut(&mut Self, T) -> Result<TermId, NoTerm>,
    ) -> Result<TermId, NoTerm> {
        let mut parts = Vec::new();
        for item in items {
            self.spend(1)?;
            match build(self, item)? {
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

    /// Builds the term of a quantifier, keeping only the choices that no other choice makes redundant.
    fn choices<T>(
        &mut self,
        is_all: bool,
        elsewhere: Option<TermId>,
        items: impl IntoIterator<Item = T>,
        mut build: impl FnMut(&mut Self, T) -> Result<TermId, NoTerm>,
    ) -> Result<TermId, NoTerm> {
        let useless = TermId::of(is_all);
        let mut here: Vec<TermId> = Vec::new();
        for item in items {
            self.spend(1 + here.len())?;
            let new = build(self, item)?;
            if new == TermId::of(!is_all) {
                return Ok(new);
            }

            if new != useless
                && !here.contains(&new)
                && !here.iter().any(|&old| self.makes_redundant(is_all, old, new))
            {
                here.retain(|&old| !self.makes_redundant(is_all, new, old));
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

    /// Whether all of `terms` (if `is_all`) or some of them hold at the root.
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

    /// Records `work`, and checks the budget periodically.
    fn spend(&mut self, work: usize) -> Result<(), NoTerm> {
        let unpaid = self.work.get_mut();
        *unpaid += work;
        while *unpaid >= WORK_PER_CHECK {
            *unpaid -= WORK_PER_CHECK;
            self.budget.check().map_err(NoTerm::Stopped)?;
        }
        Ok(())
    }
}

fn cache<K: Eq + std::hash::Hash, V: Copy>(known: &mut FxHashMap<K, V>, key: K, value: V) -> V {
    if known.len() >= MAX_CACHED {
        known.clear();
    }
    known.insert(key, value);
    value
}
