//! LTL model checking: the product of a [`Kripke`] structure and the automaton of the negated formula is stored, and
//! then searched for a fair cycle.
//!
//! The automaton is exponential in the formula, so few states do not bound the work. [`Budget::with_work`] does.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use paramcheck_base::limits::Budget;
use paramcheck_temporal::formula::{Atom, Formula};
use paramcheck_temporal::letter::Letter;
use paramcheck_temporal::system::{End, Fairness, Run};

use crate::fair::{Edge, FairSearch, Mark};
use crate::graph::{Graph, Numbering};
use crate::incomplete::{Incomplete, Meter};
use crate::kripke::{Extent, Kripke};
use crate::tableau::{NodeId, Tableau};
use crate::tree::Tree;

#[cfg(test)]
mod tests;

/// The maximum number of states of the product for each state of the structure.
const MAX_PAIRS_PER_STATE: usize = 1_000;
/// The number of states of the product that is allowed however small the structure is.
const MIN_PAIRS: usize = 100_000;

/// The result of [`lasso`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// A fair run that violates the formula, by numbers of states and indices of steps. It loops or ends.
    pub counterexample: Option<Run<usize, usize>>,
    /// The nearest [unexplored](Extent::Unexplored) state that a violating run might visit.
    pub unexplored: Option<usize>,
}

/// Searches for a fair run that violates a formula.
///
/// # Errors
/// The automaton or the product is too large, or the budget is exhausted.
pub fn lasso(kripke: &Kripke, formula: &Formula<Atom>, budget: &Budget) -> Result<Report, Incomplete> {
    let mut product = Product::new(kripke, formula, budget);
    let max_pairs = kripke.states.len().saturating_mul(MAX_PAIRS_PER_STATE).max(MIN_PAIRS);
    let graph = Graph::explore(initial(kripke), max_pairs, |pair, each| product.successors(*pair, each));
    let graph = graph.map_err(|cut| cut.into_error(Incomplete::Formula))?;
    let Product { tableau, mut meter, .. } = product;
    let position =
        |pair: usize, index: usize| (graph.states[pair].state, graph.transitions[pair][index].0.step);
    let mark = |edge: Edge, condition: &Condition| {
        let transition = &tableau.transitions[graph.transitions[edge.source][edge.step].0.transition];
        let (state, step) = position(edge.source, edge.step);
        match *condition {
            Condition::Until(until) if transition.postponed.contains(&until) => Mark::Request,
            Condition::Until(_) => Mark::Response,
            Condition::Assumption(pair) => transition.marks[pair],
            Condition::Unit(unit) => kripke.mark(state, step, unit),
        }
    };
    let conditions = conditions(kripke, &tableau);
    let cycle = FairSearch { graph: &graph, conditions: &conditions, mark: &mark }.cycle(&mut meter)?;
    let counterexample = cycle.map(|cycle| {
        let prefix = graph.path_to(cycle[0].source);
        let from = prefix.len();
        let edges = prefix.into_iter().chain(cycle.iter().map(|edge| (edge.source, edge.step)));
        shortened(edges.map(|(pair, index)| position(pair, index)).collect(), End::Loop(from))
    });
    let mut visited = graph.states.iter().map(|pair| pair.state);
    let unexplored = visited.find(|state| kripke.states[*state].extent == Extent::Unexplored);
    Ok(Report { counterexample, unexplored })
}

/// Searches for a shortest run on which a syntactic safety property is false in three-valued logic. For any other
/// formula, the result is `None`. Fairness does not matter, because every finite run extends to a fair one.
///
/// # Errors
/// The automaton is too large, or the budget is exhausted.
pub fn bad_prefix(
    kripke: &Kripke,
    formula: &Formula<Atom>,
    budget: &Budget,
) -> Result<Option<Run<usize, usize>>, Incomplete> {
    let mut product = Product::new(kripke, formula, budget);
    if !product.tableau.is_safety {
        return Ok(None);
    }
    let found = Tree::shortest_run(initial(kripke), |pair, each| {
        if product.is_violated(*pair)? {
            return Ok(ControlFlow::Break(()));
        }
        product.successors(*pair, each).map(|()| ControlFlow::Continue(()))
    })?;
    Ok(found.map(|Run { positions, .. }| {
        let has_ended = positions.last().is_some_and(|(pair, _)| kripke.is_deadlock(pair.state));
        let positions = positions.into_iter().map(|(pair, by)| (pair.state, by.and_then(|by| by.step)));
        shortened(positions.collect(), if has_ended { End::Stops } else { End::Open })
    }))
}

/// The same run, without repetitions of a deadlock and with its cycle entered as early as possible.
fn shortened(mut positions: Vec<(usize, Option<usize>)>, mut end: End) -> Run<usize, usize> {
    if let Some(last) = positions.iter().position(|(_, step)| step.is_none()) {
        positions.truncate(last + 1);
        return Run { positions, end: if end == End::Open { end } else { End::Stops } };
    }
    while let End::Loop(from @ 1..) = end
        && positions.last() == Some(&positions[from - 1])
    {
        positions.pop();
        end = End::Loop(from - 1);
    }
    Run { positions, end }
}

/// A condition that the cycle of a counterexample must satisfy.
enum Condition {
    /// This formula is not postponed forever.
    Until(NodeId),
    /// This Streett pair of the negated formula holds.
    Assumption(usize),
    /// This unit is treated fairly.
    Unit(usize),
}

fn conditions(kripke: &Kripke, tableau: &Tableau) -> Vec<Condition> {
    let untils: BTreeSet<NodeId> =
        tableau.transitions.iter().flat_map(|transition| &transition.postponed).copied().collect();
    let units = (0..kripke.strengths.len()).filter(|unit| kripke.strengths[*unit] != Fairness::None);
    let assumptions = (0..tableau.pairs()).map(Condition::Assumption);
    untils.into_iter().map(Condition::Until).chain(assumptions).chain(units.map(Condition::Unit)).collect()
}

/// A state of the product.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Pair {
    state: usize,
    /// The number of the letter that the previous step left.
    last: usize,
    /// The state of the automaton.
    obligations: usize,
}

fn initial(kripke: &Kripke) -> impl Iterator<Item = Pair> {
    (0..kripke.initial).map(|state| Pair { state, last: 0, obligations: 0 })
}

/// The label of a transition of the product.
#[derive(Clone, Copy)]
struct Move {
    /// The index of the step; `None` repeats a deadlock.
    step: Option<usize>,
    /// The index of the transition of the automaton.
    transition: usize,
}

struct Product<'a> {
    kripke: &'a Kripke,
    tableau: Tableau,
    /// The letters that previous steps have left. The first is empty.
    lasts: Numbering<Letter>,
    meter: Meter<'a>,
}

impl<'a> Product<'a> {
    fn new(kripke: &'a Kripke, formula: &Formula<Atom>, budget: &'a Budget) -> Self {
        let lasts = Numbering::from_iter([kripke.alphabet.empty()]);
        Product { kripke, tableau: Tableau::of_negation(formula), lasts, meter: Meter::new(budget) }
    }

    fn successors(&mut self, pair: Pair, each: &mut dyn FnMut(Move, Pair)) -> Result<(), Incomplete> {
        let kripke = self.kripke;
        let alphabet = &self.kripke.alphabet;
        if kripke.states[pair.state].extent == Extent::Unexplored {
            return Ok(());
        }
        for step in kripke.continuations(pair.state) {
            let (of_step, state) = kripke.take(pair.state, step);
            let letter = alphabet.at(&kripke.states[pair.state].letter, of_step, &self.lasts[pair.last]);
            let (last, _) = self.lasts.insert_full(alphabet.after(of_step, &self.lasts[pair.last]));
            let transitions = self.tableau.read(pair.obligations, letter, &mut self.meter)?;
            self.meter.charge(1 + transitions.len())?;
            for transition in transitions {
                let obligations = self.tableau.transitions[transition].target;
                each(Move { step, transition }, Pair { state, last, obligations });
            }
        }
        Ok(())
    }

    /// Whether a run that has reached `pair` violates the formula, however it continues.
    fn is_violated(&mut self, pair: Pair) -> Result<bool, Incomplete> {
        let state = &self.kripke.states[pair.state];
        let alphabet = &self.kripke.alphabet;
        if state.extent == Extent::Unexplored {
            return Ok(false);
        }
        let letter = alphabet.at(&state.letter, None, &self.lasts[pair.last]);
        let open: &[u64] = if self.kripke.is_deadlock(pair.state) { &[] } else { &alphabet.step_atoms };
        self.tableau.is_fulfilled(pair.obligations, &letter, open, &mut self.meter)
    }
}
