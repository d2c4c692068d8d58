//! Terms as the checker computes them: what markings show of formulas that speak of structure.
//!
//! Listed terms come in by [`read`], components by [`Terms::leaf`]. [`Terms::join`] and [`Terms::after`] take them
//! through a rule. A marking has one term per formula; such a *row* has a number.
//!
//! Nothing is simplified by the order: a quantifier keeps every choice that is not decided. The order
//! ([`Terms::is_below`]) is used once, where a listed configuration has to cover a marking. All operations are
//! monotone in it, for any terms, also forged ones.

mod literal;
mod read;

use std::collections::BTreeSet;
use std::sync::Arc;

use rustc_hash::FxHashMap;

use super::intern::Interner;
use super::table::Meter;
use literal::{Known, Open};
use paramcheck_model::error::structure::{StructuralFormula, Subformula, SubformulaId};
use paramcheck_model::error::wsks::Order;
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::Stop;

pub(super) use literal::{Component, Event};

/// The number of the row without terms: that of every marking, if the error has no such formula.
pub(super) const NO_TERMS: u32 = 0;

/// A term; its subformula is known from where it stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Term {
    Decided(bool),
    /// By its number in [`Automaton::nodes`].
    Open(u32),
}

/// A term that is not decided.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Node {
    of: SubformulaId,
    /// Of a literal.
    open: Open,
    /// Of a connective its parts. Of a quantifier over components one: its scope for a component elsewhere.
    parts: Vec<Term>,
    /// Of a quantifier its scope for each choice here.
    here: BTreeSet<Term>,
}

/// The terms of all formulas of an error.
pub(super) struct Terms {
    automata: Vec<Automaton>,
    rows: Interner<Vec<Term>>,
    events: Interner<Event>,
}

impl Terms {
    pub(super) fn new(formulas: &[Arc<StructuralFormula>]) -> Self {
        let mut rows = Interner::default();
        rows.intern(Vec::new());
        Terms { automata: formulas.iter().map(Automaton::new).collect(), rows, events: Interner::default() }
    }

    /// The row of a component where it is created, or of nothing.
    pub(super) fn leaf(&mut self, component: Option<Component>, meter: &mut Meter<'_>) -> Result<u32, Stop> {
        let row = self.automata.iter_mut().map(|one| one.leaf(one.formula.whole, component, 0, meter));
        Ok(self.rows.intern(row.collect::<Result<_, _>>()?))
    }

    /// The row of two groups of atoms of one rule.
    pub(super) fn join(&mut self, left: u32, right: u32, meter: &mut Meter<'_>) -> Result<u32, Stop> {
        let both = self.rows.get(left).iter().zip(self.rows.get(right));
        let row =
            self.automata.iter_mut().zip(both).map(|(one, (left, right))| one.join(*left, *right, meter));
        let row = row.collect::<Result<_, _>>()?;
        Ok(self.rows.intern(row))
    }

    /// What becomes of a row by `event`.
    pub(super) fn after(&mut self, row: u32, event: &Event, meter: &mut Meter<'_>) -> Result<u32, Stop> {
        let number = self.events.find(event).unwrap_or_else(|| self.events.intern(event.clone()));
        let terms = self.automata.iter_mut().zip(self.rows.get(row));
        let row =
            terms.map(|(one, term)| one.after(*term, (number, event), meter)).collect::<Result<_, _>>()?;
        Ok(self.rows.intern(row))
    }

    /// Whether each term of `low` is at most that of `high`.
    pub(super) fn is_below(&mut self, low: u32, high: u32) -> bool {
        let both = self.rows.get(low).iter().zip(self.rows.get(high));
        self.automata.iter_mut().zip(both).all(|(one, (low, high))| one.is_below(*low, *high))
    }

    /// Whether a formula may still come true.
    pub(super) fn can_hold(&self, row: u32, formula: usize) -> bool {
        self.rows.get(row)[formula] != Term::Decided(false)
    }

    /// Whether a formula holds in a whole instance.
    pub(super) fn holds(&self, row: u32, formula: usize) -> bool {
        self.automata[formula].holds(self.rows.get(row)[formula])
    }
}

/// The terms of one formula, and the results of all operations so far.
struct Automaton {
    formula: Arc<StructuralFormula>,
    /// Per subformula the variables that are free in it, as bits.
    free: IndexVec<SubformulaId, u64>,
    nodes: Interner<Node>,
    /// Per node whether it holds at the root.
    at_root: Vec<bool>,
    listed: FxHashMap<read::Listed, Term>,
    leaves: FxHashMap<(SubformulaId, Option<Component>, u64), Term>,
    joins: FxHashMap<(u32, u32), Term>,
    events: FxHashMap<(u32, u32), Term>,
    order: FxHashMap<(u32, u32), bool>,
}

impl Automaton {
    fn new(formula: &Arc<StructuralFormula>) -> Self {
        let mut free: IndexVec<SubformulaId, u64> = IndexVec::new();
        for subformula in formula.subformulas.iter() {
            let bits: Vec<u64> = match subformula {
                Subformula::Quantified(_, bound, scope) => vec![free[*scope] & !(1 << bound.index())],
                Subformula::And(parts) | Subformula::Or(parts) => {
                    parts.iter().map(|part| free[*part]).collect()
                }
                Subformula::Literal(atom, _) => {
                    literal::variables(atom).map(|one| 1 << one.index()).collect()
                }
            };
            free.push(bits.iter().fold(0, |all, more| all | more));
        }
        Automaton {
            free,
            formula: Arc::clone(formula),
            nodes: Interner::default(),
            at_root: Vec::new(),
            listed: FxHashMap::default(),
            leaves: FxHashMap::default(),
            joins: FxHashMap::default(),
            events: FxHashMap::default(),
            order: FxHashMap::default(),
        }
    }

    fn holds(&self, term: Term) -> bool {
        match term {
            Term::Decided(value) => value,
            Term::Open(node) => self.at_root[node as usize],
        }
    }

    fn number(&mut self, node: Node, holds: bool) -> Term {
        let number = self.nodes.intern(node);
        if number as usize == self.at_root.len() {
            self.at_root.push(holds);
        }
        Term::Open(number)
    }

    /// The term of a literal of whose atom so much is known.
    fn literal(&mut self, of: SubformulaId, known: Known) -> Term {
        let subformula = &self.formula.subformulas[of];
        let sign = matches!(subformula, Subformula::Literal(_, true));
        let at_root = matches!(subformula, Subformula::Literal(atom, _) if literal::at_root(atom));
        match known {
            Known::Decided(value) => Term::Decided(value == sign),
            Known::Open(open) => {
                self.number(Node { of, open, parts: Vec::new(), here: BTreeSet::new() }, at_root == sign)
            }
        }
    }

    /// The term of a connective or a quantifier. It is decided if its parts decide it.
    fn compound(&mut self, of: SubformulaId, parts: Vec<Term>, mut here: BTreeSet<Term>) -> Term {
        let (is_all, operands) = match &self.formula.subformulas[of] {
            Subformula::Quantified(quantifier, ..) => {
                (quantifier.is_universal, here.iter().copied().collect())
            }
            connective => (matches!(connective, Subformula::And(_)), parts.clone()),
        };
        let (neutral, decisive) = (Term::Decided(is_all), Term::Decided(!is_all));
        if operands.contains(&decisive) {
            return decisive;
        }
        if parts.iter().chain(&here).all(|term| *term == neutral) {
            return neutral;
        }
        here.remove(&neutral);
        let has_exception = operands.iter().any(|term| self.holds(*term) != is_all);
        self.number(Node { of, open: Open::default(), parts, here }, is_all != has_exception)
    }

    /// The variables with a bit in `chosen` are the component, or contain it.
    fn leaf(
        &mut self,
        of: SubformulaId,
        component: Option<Component>,
        chosen: u64,
        meter: &mut Meter<'_>,
    ) -> Result<Term, Stop> {
        meter.tick()?;
        let chosen = chosen & self.free[of];
        if let Some(known) = self.leaves.get(&(of, component, chosen)) {
            return Ok(*known);
        }
        let term = match &Arc::clone(&self.formula).subformulas[of] {
            Subformula::Literal(atom, _) => {
                return Ok(self.literal(of, literal::leaf(atom, component, chosen)));
            }
            Subformula::And(parts) | Subformula::Or(parts) => {
                let parts = parts.iter().map(|part| self.leaf(*part, component, chosen, meter));
                let parts = parts.collect::<Result<_, _>>()?;
                self.compound(of, parts, BTreeSet::new())
            }
            Subformula::Quantified(quantifier, variable, scope) => {
                let bit = 1 << variable.index();
                let not_it = self.leaf(*scope, component, chosen, meter)?;
                let it = component.map(|_| self.leaf(*scope, component, chosen | bit, meter)).transpose()?;
                match quantifier.order {
                    Order::First => self.compound(of, vec![not_it], it.into_iter().collect()),
                    Order::Second => self.compound(of, Vec::new(), it.into_iter().chain([not_it]).collect()),
                }
            }
        };
        self.leaves.insert((of, component, chosen), term);
        Ok(term)
    }

    fn join(&mut self, left: Term, right: Term, meter: &mut Meter<'_>) -> Result<Term, Stop> {
        meter.tick()?;
        let key = match (left, right) {
            (Term::Open(left), Term::Open(right)) => (left, right),
            _ => return Ok(Term::Decided([left, right].contains(&Term::Decided(true)))),
        };
        if let Some(known) = self.joins.get(&key) {
            return Ok(*known);
        }
        let (left, right) = (self.nodes.get(key.0).clone(), self.nodes.get(key.1).clone());
        if let Subformula::Literal(atom, _) = &self.formula.subformulas[left.of] {
            return Ok(self.literal(left.of, literal::join(atom, left.open, right.open)));
        }
        let parts = left.parts.iter().zip(&right.parts).map(|(left, right)| self.join(*left, *right, meter));
        let parts: Vec<Term> = parts.collect::<Result<_, _>>()?;
        let mut pairs = Vec::new();
        if let (Some(not_left), Some(not_right)) = (left.parts.first(), right.parts.first()) {
            // A component is on one side; a set has members on both.
            pairs.extend(left.here.iter().map(|one| (*one, *not_right)));
            pairs.extend(right.here.iter().map(|other| (*not_left, *other)));
        }
        let of_set = left.here.iter().filter(|_| parts.is_empty());
        let of_set = of_set.flat_map(|one| right.here.iter().map(|other| (*one, *other)));
        let mut here = BTreeSet::new();
        for (one, other) in of_set.chain(pairs) {
            here.insert(self.join(one, other, meter)?);
        }
        let term = self.compound(left.of, parts, here);
        self.joins.insert(key, term);
        Ok(term)
    }

    fn after(&mut self, term: Term, event: (u32, &Event), meter: &mut Meter<'_>) -> Result<Term, Stop> {
        meter.tick()?;
        let Term::Open(number) = term else { return Ok(term) };
        if let Some(known) = self.events.get(&(number, event.0)) {
            return Ok(*known);
        }
        let Node { of, open, parts, here } = self.nodes.get(number).clone();
        let term = if let Subformula::Literal(atom, _) = &self.formula.subformulas[of] {
            self.literal(of, literal::after(atom, open, event.1))
        } else {
            let mut after = |term| self.after(term, event, meter);
            let parts = parts.into_iter().map(&mut after).collect::<Result<_, _>>()?;
            let here = here.into_iter().map(after).collect::<Result<_, _>>()?;
            self.compound(of, parts, here)
        };
        self.events.insert((number, event.0), term);
        Ok(term)
    }

    fn is_below(&mut self, low: Term, high: Term) -> bool {
        let key = match (low, high) {
            (Term::Open(low), Term::Open(high)) if low != high => (low, high),
            _ => return low == high || low == Term::Decided(false) || high == Term::Decided(true),
        };
        if let Some(known) = self.order.get(&key) {
            return *known;
        }
        let (low, high) = (self.nodes.get(key.0).clone(), self.nodes.get(key.1).clone());
        let result = low.parts.iter().zip(&high.parts).all(|(low, high)| self.is_below(*low, *high))
            && match self.formula.subformulas[low.of] {
                Subformula::Literal(_, true) => literal::is_below(&low.open, &high.open),
                Subformula::Literal(_, false) => literal::is_below(&high.open, &low.open),
                Subformula::Quantified(quantifier, ..) if quantifier.is_universal => {
                    high.here.iter().all(|high| low.here.iter().any(|low| self.is_below(*low, *high)))
                }
                _ => low.here.iter().all(|low| high.here.iter().any(|high| self.is_below(*low, *high))),
            };
        self.order.insert(key, result);
        result
    }
}
