//! Evaluates first-order structural formulas on rows of bits, with one bit per component.
//!
//! A set of states is one row per marking, and a relation is one row per component. The innermost quantifier
//! thus handles 64 components at once, and k quantifiers over n components take at most nᵏ⁻¹ · n/64 steps. An
//! outer quantifier tries only the components that are consistent with the literals whose variables are
//! already bound.

use std::sync::{Arc, OnceLock};

use paramcheck_rewriting_model::error::structure::{
    Atom, MAX_VARIABLES, Order, Relation, Set, StructuralFormula, Subformula, SubformulaId, Variable,
};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::bits::ones;
use paramcheck_text::index::{Idx, IndexVec};

use super::Relations;
use crate::net::{ComponentId, Marking, Net};

/// The maximum number of subformula evaluations for one marking.
const MAX_WORK: u64 = 5_000_000;
/// The maximum number of components. Beyond it, the rows of a relation take too much memory.
const MAX_COMPONENTS: usize = 1 << 12;
/// If a marking may take more steps than this, terms are tried first, because their cost depends only on the
/// tree.
const MAX_STEPS: usize = 1 << 18;
const BITS: usize = u64::BITS as usize;

/// A formula, prepared for the markings of one net.
#[derive(Debug)]
pub(super) struct Rows {
    formula: Arc<StructuralFormula>,
    relations: Relations,
    /// The row of all components.
    all_components: Vec<u64>,
    has_quantifier: IndexVec<SubformulaId, bool>,
    /// For each literal x R y and component c, the rows of x R c and of c R y. Computed on demand.
    related: IndexVec<SubformulaId, Vec<[OnceLock<Vec<u64>>; 2]>>,
}

/// One of the two operands of a relation.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Operand {
    First,
    Second,
}

/// Whether `formula` in `net` is evaluated on rows alone.
pub fn rows_suffice(net: &Net, formula: &StructuralFormula) -> bool {
    let count = net.components().len();
    // Per subformula its steps, and whether it has a quantifier.
    let mut steps: IndexVec<SubformulaId, (usize, bool)> = IndexVec::new();
    for subformula in &formula.subformulas {
        steps.push(match subformula {
            Subformula::Literal(..) => (1, false),
            Subformula::And(parts) | Subformula::Or(parts) => parts
                .iter()
                .map(|&part| steps[part])
                .fold((1, false), |all, one| (one.0.saturating_add(all.0), all.1 || one.1)),
            Subformula::Quantified(_, _, body) => {
                let (each, is_outer) = steps[*body];
                (each.saturating_mul(if is_outer { count } else { count.div_ceil(BITS) }), true)
            }
        });
    }
    has_rows(net, formula) && steps[formula.whole].0 <= MAX_STEPS
}

/// Whether `formula` in `net` can be evaluated on rows.
fn has_rows(net: &Net, formula: &StructuralFormula) -> bool {
    let binds_set = |subformula: &Subformula| matches!(subformula, Subformula::Quantified(by, ..) if by.order == Order::Second);
    net.components().len() <= MAX_COMPONENTS && !formula.subformulas.iter().any(binds_set)
}

/// The words of a row of `count` components.
fn row(count: usize, has: impl Fn(ComponentId) -> bool) -> impl Iterator<Item = u64> {
    (0..count).step_by(BITS).map(move |first| {
        (first..count.min(first + BITS))
            .fold(0, |word, at| word | u64::from(has(ComponentId::new(at))) << (at - first))
    })
}

/// A word of equal bits.
fn spread(value: bool) -> u64 {
    if value { u64::MAX } else { 0 }
}

impl Rows {
    /// `None` unless [`has_rows`].
    pub(super) fn new(system: &System, net: &Net, formula: &Arc<StructuralFormula>) -> Option<Rows> {
        if !has_rows(net, formula) {
            return None;
        }
        let count = net.components().len();
        let mut has_quantifier: IndexVec<SubformulaId, bool> = IndexVec::new();
        let mut related = IndexVec::new();
        for subformula in &formula.subformulas {
            has_quantifier.push(match subformula {
                Subformula::Literal(..) => false,
                Subformula::And(parts) | Subformula::Or(parts) => {
                    parts.iter().any(|&part| has_quantifier[part])
                }
                Subformula::Quantified(..) => true,
            });
            let is_relation = matches!(subformula, Subformula::Literal(Atom::Related(..), _));
            related.push(vec![Default::default(); if is_relation { count } else { 0 }]);
        }
        let relations = Relations::of_formula(system, net, formula);
        let all_components = row(count, |_| true).collect();
        Some(Rows { formula: Arc::clone(formula), relations, all_components, has_quantifier, related })
    }

    /// Whether it holds in `marking`; `None` if that is too expensive.
    pub(super) fn holds(&self, net: &Net, marking: &Marking) -> Option<bool> {
        let has = |set: &Set, id: ComponentId| match set {
            Set::States(places) => places.contains(&(net.components()[id].component_type, marking[id])),
            Set::CreatedBy(predicate) => self.relations.creator(id) == *predicate,
            // Formulas evaluated here bind no set variables.
            Set::Variable(_) => false,
        };
        let count = marking.len();
        let words = self.all_components.len();
        let mut unary = Vec::with_capacity(self.formula.subformulas.len() * words);
        for subformula in &self.formula.subformulas {
            match subformula {
                Subformula::Literal(Atom::In(_, set), _) => unary.extend(row(count, |id| has(set, id))),
                Subformula::Literal(Atom::Related(x, relation, y), _) if x == y => {
                    unary.extend(row(count, |id| self.relations.holds(id, *relation, id)));
                }
                Subformula::Literal(Atom::Subset(small, large), _) => {
                    let holds = marking.indices().all(|id| !has(small, id) || has(large, id));
                    unary.extend(std::iter::repeat_n(spread(holds), words));
                }
                _ => unary.extend(std::iter::repeat_n(0, words)),
            }
        }
        let values = [ComponentId::new(0); MAX_VARIABLES];
        Evaluation { rows: self, unary, values, work: MAX_WORK }.holds(self.formula.whole)
    }

    /// The row of those related to `other` by the literal `id`, in which `other` is `operand`.
    fn related(&self, id: SubformulaId, relation: Relation, other: ComponentId, operand: Operand) -> &[u64] {
        let has = |one| match operand {
            Operand::First => self.relations.holds(other, relation, one),
            Operand::Second => self.relations.holds(one, relation, other),
        };
        let rows = &self.related[id];
        rows[other.index()][usize::from(operand == Operand::First)]
            .get_or_init(|| row(rows.len(), has).collect())
    }
}

/// An evaluation in one marking. Recursion is bounded by the parser's limit on nesting.
struct Evaluation<'a> {
    rows: &'a Rows,
    /// For each subformula that is an atom with at most one variable, the row of components that satisfy it.
    unary: Vec<u64>,
    values: [ComponentId; MAX_VARIABLES],
    work: u64,
}

/// A request for the components of one word that, as values of `variable`, may give a subformula the value
/// `wanted`.
#[derive(Clone, Copy)]
struct Query {
    variable: Variable,
    word: usize,
    wanted: bool,
    /// A bit for each variable that is bound further inside, and has no value yet.
    inner: u64,
}

impl Evaluation<'_> {
    fn holds(&mut self, id: SubformulaId) -> Option<bool> {
        self.work = self.work.checked_sub(1)?;
        match &self.rows.formula.subformulas[id] {
            Subformula::Literal(atom, sign) => Some(self.atom(id, atom) == *sign),
            Subformula::And(parts) => Some(!self.some_part(parts, false)?),
            Subformula::Or(parts) => self.some_part(parts, true),
            Subformula::Quantified(quantifier, variable, body) => {
                let outer = self.values[variable.index()];
                let is_found = self.some_component(*variable, *body, !quantifier.is_universal)?;
                self.values[variable.index()] = outer;
                Some(is_found != quantifier.is_universal)
            }
        }
    }

    fn some_part(&mut self, parts: &[SubformulaId], wanted: bool) -> Option<bool> {
        for &part in parts {
            if self.holds(part)? == wanted {
                return Some(true);
            }
        }
        Some(false)
    }

    fn some_component(&mut self, variable: Variable, body: SubformulaId, wanted: bool) -> Option<bool> {
        for (word, all) in self.rows.all_components.iter().enumerate() {
            for bit in ones(all & self.possible(body, Query { variable, word, wanted, inner: 0 })?) {
                self.values[variable.index()] = ComponentId::new(word * BITS + bit);
                if !self.rows.has_quantifier[body] || self.holds(body)? == wanted {
                    return Some(true);
                }
            }
        }
        Some(false)
    }

    /// A superset of the components that match `query`. It is exact if the subformula has no quantifier.
    fn possible(&mut self, id: SubformulaId, query: Query) -> Option<u64> {
        self.work = self.work.checked_sub(1)?;
        match &self.rows.formula.subformulas[id] {
            Subformula::Literal(atom, sign) => {
                Some(self.word(id, atom, query).map_or(u64::MAX, |word| word ^ spread(*sign != query.wanted)))
            }
            whole @ (Subformula::And(parts) | Subformula::Or(parts)) => {
                let needs_all = matches!(whole, Subformula::And(_)) == query.wanted;
                let mut word = spread(needs_all);
                for &part in parts {
                    let own = self.possible(part, query)?;
                    word = if needs_all { word & own } else { word | own };
                    if word == spread(!needs_all) {
                        break;
                    }
                }
                Some(word)
            }
            // No instance is empty: for some component, the body has the value of the whole.
            Subformula::Quantified(_, variable, body) => {
                self.possible(*body, Query { inner: query.inner | 1 << variable.index(), ..query })
            }
        }
    }

    /// The components of the word that satisfy `atom`; `None` if it has an inner variable.
    fn word(&self, id: SubformulaId, atom: &Atom, Query { variable, word, inner, .. }: Query) -> Option<u64> {
        let (x, y) = match *atom {
            Atom::In(x, _) => (x, x),
            Atom::Same(x, y) | Atom::Related(x, _, y) => (x, y),
            Atom::Subset(..) => return Some(self.unary(id, 0)),
        };
        if inner & (1 << x.index() | 1 << y.index()) != 0 {
            return None;
        }
        let other = self.values[if x == variable { y } else { x }.index()];
        Some(match *atom {
            _ if x != variable && y != variable => spread(self.atom(id, atom)),
            Atom::Same(..) if x == y => u64::MAX,
            Atom::Same(..) => u64::from(other.index() / BITS == word) << (other.index() % BITS),
            Atom::Related(_, relation, _) if x != y => {
                let operand = if y == variable { Operand::First } else { Operand::Second };
                self.rows.related(id, relation, other, operand)[word]
            }
            Atom::In(..) | Atom::Related(..) | Atom::Subset(..) => self.unary(id, word),
        })
    }

    fn atom(&self, id: SubformulaId, atom: &Atom) -> bool {
        let of = |variable: &Variable| self.values[variable.index()];
        match atom {
            Atom::In(x, _) => self.unary(id, of(x).index() / BITS) >> (of(x).index() % BITS) & 1 == 1,
            Atom::Same(x, y) => of(x) == of(y),
            Atom::Subset(..) => self.unary(id, 0) != 0,
            Atom::Related(x, relation, y) => self.rows.relations.holds(of(x), *relation, of(y)),
        }
    }

    fn unary(&self, id: SubformulaId, word: usize) -> u64 {
        self.unary[id.index() * self.rows.all_components.len() + word]
    }
}
