//! Predicts the cost of building a formula's automata. Sizes are estimated from tracks, products and
//! quantifiers, not from the length of the formula.
//!
//! Each subformula has an estimated *size* (the BDD nodes of its automaton), its tracks, and the *work* to
//! build it. Work sums the result sizes of all products and projections, scaled by the number of tracks, plus
//! a fixed cost per step. The heuristics come from the automata that MONA built for Table 1:
//! - A product of automata that share tracks is hardly larger than the larger operand, because each
//!   constrains the other. Without a shared track, the sizes multiply.
//! - ∃X enlarges an automaton before minimization, especially after a quantifier alternation. ∃x does not.
//! - Negation is free.
//!
//! A conjunct that shares tracks with the quantified part therefore stays inside the quantifier unless it is
//! small, and one that shares none moves out.

use egg::{CostFunction, Id, RecExpr};
use rustc_hash::{FxHashMap, FxHashSet};

use super::graph::Node;
use super::tracks::{Numbers, Tracks};
use crate::formula::{Formula, FormulaId, Store, Variable};
use crate::tuning::simplification::{ATOM, STEP};

/// The order of a quantified variable: it ranges over nodes or over sets.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Order {
    First,
    Second,
}

/// Longer conjunctions are not reordered, because ordering takes quadratic time.
const MAX_PRODUCT: usize = 100;
/// Sizes saturate at this value.
const MAX_COST: u64 = 1 << 40;

/// A prediction. Compared by work.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Cost {
    /// The work to build the automaton, including its operands.
    pub(crate) work: u64,
    size: u64,
    tracks: Tracks,
    /// Whether sets were quantified, and whether a negation came after the last.
    projected: Projected,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Projected {
    No,
    Plain,
    Negated,
}

impl PartialEq for Cost {
    fn eq(&self, other: &Self) -> bool {
        self.work == other.work
    }
}

impl PartialOrd for Cost {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        self.work.partial_cmp(&other.work)
    }
}

impl Cost {
    fn constant() -> Cost {
        Cost { work: 1, size: 1, tracks: Tracks::default(), projected: Projected::No }
    }

    fn step(mut self) -> Cost {
        self.size = self.size.min(MAX_COST);
        let wide = self.size.saturating_mul(20 + self.tracks.len()) / 20;
        self.work = self.work.saturating_add(STEP).saturating_add(wide);
        self
    }

    fn not(mut self) -> Cost {
        self.work = self.work.saturating_add(1);
        if self.projected == Projected::Plain {
            self.projected = Projected::Negated;
        }
        self
    }

    fn product(&self, other: &Cost) -> Cost {
        let small = self.size.min(other.size);
        let large = self.size.max(other.size);
        let size = if self.tracks.is_disjoint(other.tracks) {
            large.saturating_mul(small)
        } else {
            large.saturating_add(small / 2)
        };
        Cost {
            work: self.work.saturating_add(other.work),
            size,
            tracks: self.tracks.union(other.tracks),
            projected: self.projected.max(other.projected),
        }
        .step()
    }

    fn exists(mut self, track: Tracks, order: Order) -> Cost {
        self.tracks = self.tracks.without(track);
        if order == Order::Second {
            self.size = match self.projected {
                Projected::Negated => self.size.saturating_mul(2),
                _ => self.size.saturating_mul(5) / 4,
            };
            self.projected = Projected::Plain;
        }
        self.step()
    }

    fn exists_one(self, track: Tracks) -> Cost {
        let pair = self.product(&self);
        let pair = Cost { work: pair.work.saturating_sub(self.work), ..pair };
        pair.step().exists(track, Order::First).exists(track, Order::First)
    }
}

/// The order of conjuncts in which each next product is predicted to be the cheapest, the first one
/// staying first; where two are alike the order stays.
pub(crate) fn order(parts: &[Cost]) -> Vec<usize> {
    if parts.is_empty() || parts.len() > MAX_PRODUCT {
        return (0..parts.len()).collect();
    }
    let mut chosen = vec![0];
    let mut so_far = parts[0];
    let key = |so_far: Cost, part: usize| {
        let product = so_far.product(&parts[part]);
        (product.work.saturating_sub(so_far.work).saturating_sub(parts[part].work), product.tracks.len())
    };
    let mut left: Vec<usize> = (1..parts.len()).collect();
    while let Some(at) = (0..left.len()).min_by_key(|&at| key(so_far, left[at])) {
        so_far = so_far.product(&parts[left[at]]);
        chosen.push(left.remove(at));
    }
    chosen
}

fn multiply(parts: impl IntoIterator<Item = Cost>) -> Cost {
    parts.into_iter().reduce(|product, part| product.product(&part)).unwrap_or_else(Cost::constant)
}

/// The costs of the non-atomic leaves, computed when they were simplified as pieces.
pub(crate) type Leaves = FxHashMap<FormulaId, Cost>;

/// A formula and what it is made of, down to the leaves.
pub(crate) fn inside(store: &Store, root: FormulaId, leaves: &Leaves) -> Vec<FormulaId> {
    let mut found = vec![root];
    let mut seen = FxHashSet::from_iter([root]);
    let mut next = 0;
    while let Some(&part) = found.get(next) {
        next += 1;
        if part == root || !leaves.contains_key(&part) {
            found.extend(store.get(part).parts().iter().filter(|&&part| seen.insert(part)));
        }
    }
    found
}

/// The cost function for egg's extractor. It takes conjuncts in their given order: applying [`order`] at
/// every node takes three times as long and rarely changes the choice.
#[derive(Clone, Copy)]
pub(crate) struct Prediction<'a> {
    /// The owner of leaves.
    pub(crate) store: &'a Store,
    /// The variables.
    pub(crate) numbers: &'a Numbers,
    /// Sizes of leaves.
    pub(crate) leaves: &'a Leaves,
}

impl CostFunction<Node> for Prediction<'_> {
    type Cost = Cost;

    fn cost<C: FnMut(Id) -> Cost>(&mut self, node: &Node, mut costs: C) -> Cost {
        match node {
            Node::True => Cost::constant(),
            Node::Leaf(formula) => self.leaf(*formula),
            Node::Not(part) => costs(*part).not(),
            Node::And(parts) => multiply(parts.iter().map(|&part| costs(part))),
            Node::Iff([left, right]) => costs(*left).product(&costs(*right)),
            Node::Exists(variable, part) => {
                let order = if matches!(variable, Variable::Set(_)) { Order::Second } else { Order::First };
                costs(*part).exists(self.numbers.track(*variable), order)
            }
            Node::ExistsOne(x, part) => costs(*part).exists_one(self.numbers.track(Variable::Node(*x))),
        }
    }
}

impl Prediction<'_> {
    /// A leaf's own work is done elsewhere, once for all its uses.
    pub(crate) fn leaf(&self, formula: FormulaId) -> Cost {
        let tracks = self.numbers.tracks(self.store.free_variables(formula));
        match self.leaves.get(&formula) {
            Some(known) => Cost { work: 1, tracks, ..*known },
            None => Cost { work: 1, size: ATOM, tracks, projected: Projected::No },
        }
    }

    /// The cost of a formula as it is written, down to the leaves.
    pub(crate) fn of_formula(&self, root: FormulaId) -> Cost {
        let mut done: FxHashMap<FormulaId, Cost> = FxHashMap::default();
        let mut all = inside(self.store, root, self.leaves);
        // Parts have smaller ids than wholes.
        all.sort_unstable();
        for next in all {
            let cost = match self.store.get(next) {
                Formula::True | Formula::False => Cost::constant(),
                formula
                    if formula.parts().is_empty() || (next != root && self.leaves.contains_key(&next)) =>
                {
                    self.leaf(next)
                }
                formula => self
                    .connective(formula, &formula.parts().iter().map(|part| done[part]).collect::<Vec<_>>()),
            };
            done.insert(next, cost);
        }
        done[&root]
    }

    /// The cost of a formula whose parts have these costs.
    pub(crate) fn connective(&self, formula: &Formula, parts: &[Cost]) -> Cost {
        let first = parts[0];
        let track = formula.bound().map(|variable| self.numbers.track(variable)).unwrap_or_default();
        match formula {
            Formula::Not(_) => first.not(),
            Formula::Or(_) => multiply(parts.iter().map(|part| part.not())).not(),
            Formula::Implies(_) => {
                multiply(parts.iter().enumerate().map(|(at, part)| if at == 0 { *part } else { part.not() }))
                    .not()
            }
            Formula::ExistsNode(..) => first.exists(track, Order::First),
            Formula::ExistsSet(..) => first.exists(track, Order::Second),
            Formula::ForallNode(..) => first.not().exists(track, Order::First).not(),
            Formula::ForallSet(..) => first.not().exists(track, Order::Second).not(),
            Formula::ExistsOneNode(..) => first.exists_one(track),
            _ => multiply(parts.iter().copied()),
        }
    }

    /// The costs of all parts of what was extracted.
    pub(crate) fn of_parts(mut self, expression: &RecExpr<Node>) -> Vec<Cost> {
        let mut costs: Vec<Cost> = Vec::with_capacity(expression.len());
        for node in expression.as_ref() {
            let known = |id: Id| costs[usize::from(id)];
            let cost = self.cost(node, known);
            costs.push(cost);
        }
        costs
    }
}
