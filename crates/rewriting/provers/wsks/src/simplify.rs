//! Simplifies formulas by equality saturation (crate `egg`), to make their automata cheaper.
//!
//! A formula is cut into *pieces* at subformulas that are shared or too large. A piece treats the pieces
//! below it as opaque leaves with known free variables. This preserves the sharing that MONA exploits, and
//! bounds the size of each e-graph.
//!
//! Bottom-up, each piece with a high predicted cost is put into an e-graph ([`graph`]), and [`rules`] are
//! applied until saturation or a limit. The formula that [`cost`] predicts to be cheapest is extracted
//! ([`write`](mod@write)), with its conjuncts in the cheapest order. The result is discarded if it is not
//! cheaper or has a new free variable. Limits count nodes and rounds rather than time, so results are
//! deterministic. Top-level conjuncts keep their order, because MONA stops as soon as their product is empty.
//!
//! Soundness: the result is equivalent to the original. Each rule is tested by evaluating all equalities that
//! it finds in random formulas, and against MONA.
//!
//! Rejected alternatives:
//! - Binary ∧ with rules for associativity and commutativity: one conjunction of eight operands exceeds every
//!   limit. Here ∧ takes a list, whose order is chosen at the end.
//! - De Bruijn indices: with named variables, a class is a function of their values, and nothing needs
//!   shifting (see [`rules`]).
//! - One e-graph for the whole formula: extraction counts trees, so sharing is lost.
//! - Moving ∃X inward past everything that does not mention X: see [`rules`].
//!
//! For equality saturation, see Tate, Stepp, Tatlock and Lerner (POPL 2009); for `egg`, Willsey et al. (POPL 2021).

use egg::{Extractor, Rewrite, Runner, SimpleScheduler};
use rustc_hash::{FxHashMap, FxHashSet};

use crate::formula::{Formula, FormulaId, Store};

mod cost;
pub mod equations;
mod graph;
pub mod rules;
mod tracks;
mod write;

use cost::{Cost, Leaves, Prediction, inside};
use graph::{Graph, Knowledge, Node, enter};
use rules::Rule;
use tracks::Numbers;
use write::write;

use crate::tuning::simplification::WIDE;

/// The limits of simplification.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Effort {
    /// The rules to use.
    pub rules: Vec<Rule>,
    /// Pieces that are predicted to need less work are left as they are.
    pub least: u64,
    /// The maximum number of subformulas in a piece.
    pub piece: usize,
    /// The maximum number of nodes in a piece's e-graph. A piece that starts above this limit is left
    /// unchanged.
    pub nodes: usize,
    /// The maximum number of rounds of rule application per piece.
    pub rounds: usize,
}

impl Default for Effort {
    /// The limits that pay off for the queries of Table 1.
    fn default() -> Self {
        Effort { rules: Rule::ALL.to_vec(), least: 64_000, piece: 60, nodes: 300, rounds: 5 }
    }
}

/// Whether MONA is likely to save more time by simplification than it takes.
///
/// Measured (docs/internals/performance.md): on trees, where products take longest, and on words with wider
/// automata than Table 1 has.
pub(crate) fn pays(store: &Store, root: FormulaId, successors: u8) -> bool {
    let is_wide = |part| match *store.get(part) {
        Formula::ExistsSet(_, body) | Formula::ForallSet(_, body) => store.free_variables(body).len() > WIDE,
        _ => false,
    };
    successors > 1 || store.parts_of(root).into_iter().any(is_wide)
}

/// The result of simplification.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Simplified {
    /// An equivalent formula whose predicted cost is no higher.
    pub formula: FormulaId,
    /// The replacement of each subformula of the original. Subformulas inside a piece map to themselves.
    pub(crate) parts: FxHashMap<FormulaId, FormulaId>,
}

/// Simplifies the formula `root`.
pub fn simplify(store: &mut Store, root: FormulaId, effort: &Effort) -> Simplified {
    let rewrites: Vec<_> = effort.rules.iter().filter_map(|rule| rule.rewrite()).collect();
    let pieces = pieces(store, root, effort.piece);
    let mut knowledge =
        Knowledge { store: std::mem::take(store), numbers: Numbers::default(), nodes: effort.nodes };
    let mut leaves: Leaves = Leaves::default();
    let mut costs: FxHashMap<FormulaId, Cost> = FxHashMap::default();
    let mut numbers = Numbers::default();
    let mut done: FxHashMap<FormulaId, FormulaId> = FxHashMap::default();

    for part in knowledge.store.parts_of(root) {
        let formula = knowledge.store.get(part);
        numbers.extend(formula.bound());
        let is_atom = formula.parts().is_empty();
        let is_same = formula.parts().iter().all(|inner| done.get(inner) == Some(inner));
        let mut now = part;
        if is_atom {
            numbers.extend(knowledge.store.free_variables(part).iter().copied());
        } else if !is_same {
            let rewritten = formula.map_parts(|inner| done[&inner]);
            now = knowledge.store.construct(rewritten);
        }

        let prediction = Prediction { store: &knowledge.store, numbers: &numbers, leaves: &leaves };
        let mut cost = match knowledge.store.get(now) {
            formula if formula.parts().is_empty() || leaves.contains_key(&now) => prediction.leaf(now),
            formula => {
                let known =
                    |inner| costs.get(inner).copied().unwrap_or_else(|| prediction.of_formula(*inner));
                prediction.connective(formula, &formula.parts().iter().map(known).collect::<Vec<_>>())
            }
        };

        if pieces.contains(&part) && !knowledge.store.get(now).parts().is_empty() {
            if cost.work >= effort.least && !leaves.contains_key(&now) {
                (now, cost) = piece(&mut knowledge, now, cost, &leaves, &rewrites, effort);
            }
            // A leaf's sign is seen through.
            let leaf = match knowledge.store.get(now) {
                Formula::Not(inner) => *inner,
                _ => now,
            };
            leaves.entry(leaf).or_insert(cost);
            cost = Prediction { store: &knowledge.store, numbers: &numbers, leaves: &leaves }.leaf(leaf);
            costs.insert(leaf, cost);
        }

        costs.insert(now, cost);
        done.insert(part, now);
    }

    *store = knowledge.store;
    Simplified { formula: done[&root], parts: done }
}

/// The subformulas that are simplified separately: the root, the shared subformulas, and enough others to
/// keep each piece below the limit.
fn pieces(store: &Store, root: FormulaId, limit: usize) -> FxHashSet<FormulaId> {
    let parts = store.parts_of(root);
    let mut uses: FxHashMap<FormulaId, usize> = FxHashMap::default();
    for &part in &parts {
        for &inner in store.get(part).parts() {
            *uses.entry(inner).or_default() += 1;
        }
    }

    let top = top(store, root);
    let mut pieces = FxHashSet::default();
    let mut sizes: FxHashMap<FormulaId, usize> = FxHashMap::default();
    for &part in &parts {
        let inner = store.get(part).parts();
        if inner.is_empty() {
            continue;
        }

        let size = |pieces: &FxHashSet<FormulaId>| {
            let inside = inner.iter().filter(|inner| !pieces.contains(inner));
            1 + inside.map(|inner| sizes.get(inner).copied().unwrap_or(1)).sum::<usize>()
        };
        if size(&pieces) > limit {
            pieces.extend(inner.iter().filter(|inner| sizes.contains_key(inner)));
        }
        let size = size(&pieces);
        sizes.insert(part, size);

        let is_shared = uses.get(&part).is_some_and(|&uses| uses > 1);
        if top.contains(&part) {
            pieces.extend(inner.iter().filter(|inner| sizes.contains_key(inner) && !top.contains(inner)));
            pieces.remove(&part);
        } else if part == root {
            pieces.insert(part);
        } else if is_shared {
            // A negation costs nothing and is seen through.
            match store.get(part) {
                Formula::Not(negated) => pieces.extend(sizes.contains_key(negated).then_some(*negated)),
                _ => pieces.extend([part]),
            }
        }
    }

    pieces
}

/// The top-level conjunction and its leading quantifiers. MONA multiplies these conjuncts one by one until
/// the product is empty, so they are not reordered.
fn top(store: &Store, root: FormulaId) -> FxHashSet<FormulaId> {
    let mut top = FxHashSet::default();
    let mut next = root;
    loop {
        match *store.get(next) {
            Formula::ExistsNode(_, body) | Formula::ExistsSet(_, body) => {
                top.insert(next);
                next = body;
            }
            Formula::And(_) => {
                top.insert(next);
                return top;
            }
            _ => return if next == root { FxHashSet::default() } else { top },
        }
    }
}

/// A piece and its cost, simplified if that pays.
fn piece(
    knowledge: &mut Knowledge,
    root: FormulaId,
    cost: Cost,
    leaves: &Leaves,
    rewrites: &[Rewrite<Node, Knowledge>],
    effort: &Effort,
) -> (FormulaId, Cost) {
    let store = &knowledge.store;
    knowledge.numbers = Numbers::default();
    let inside = inside(store, root, leaves);
    if inside.len() > effort.nodes {
        return (root, cost);
    }
    let variables = inside.iter().flat_map(|&part| {
        let formula = store.get(part);
        let is_leaf = part != root && leaves.contains_key(&part) || formula.parts().is_empty();
        let free = if is_leaf { store.free_variables(part) } else { &[] };
        free.iter().copied().chain(formula.bound())
    });
    // Variables that can't be distinguished can't be reasoned about.
    if !knowledge.numbers.extend(variables) {
        return (root, cost);
    }
    let found = cheapest(knowledge, root, leaves, rewrites, effort);
    let store = &knowledge.store;
    let prediction = Prediction { store, numbers: &knowledge.numbers, leaves };
    let before = prediction.of_formula(root);
    let after = prediction.of_formula(found);
    let is_closed = store.free_variables(found).iter().all(|&variable| store.is_free(variable, root));
    if is_closed && after < before { (found, after) } else { (root, before) }
}

/// Applies the rules to a piece, and returns the cheapest result.
fn cheapest(
    knowledge: &mut Knowledge,
    root: FormulaId,
    leaves: &Leaves,
    rewrites: &[Rewrite<Node, Knowledge>],
    effort: &Effort,
) -> FormulaId {
    let mut graph = Graph::new(std::mem::take(knowledge));
    let start = enter(&mut graph, root, |part| leaves.contains_key(&part));
    graph.rebuild();
    let runner = Runner::<Node, Knowledge>::new(Knowledge::default())
        .with_egraph(graph)
        .with_scheduler(SimpleScheduler)
        .with_iter_limit(effort.rounds)
        .with_node_limit(effort.nodes)
        .with_time_limit(std::time::Duration::MAX)
        .run(rewrites);
    let graph = runner.egraph;
    let known = &graph.analysis;
    let prediction = Prediction { store: &known.store, numbers: &known.numbers, leaves };
    let (_, found) = Extractor::new(&graph, prediction).find_best(start);
    let costs = prediction.of_parts(&found);
    *knowledge = graph.analysis;
    write(&mut knowledge.store, &found, |parts| {
        let known: Vec<Cost> = parts.iter().map(|&id| costs[usize::from(id)]).collect();
        cost::order(&known).into_iter().map(|at| parts[at]).collect()
    })
}
