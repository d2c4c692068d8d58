//! Evaluates a formula over components, given the number of components of each color.
//!
//! A formula observes the components as a multiset of *cells*. A cell consists of a color, the set variables
//! in scope that contain its components, and a count. A component that is bound to a variable forms a cell of
//! its own, and all other cells are *anonymous*.
//!
//! A first-order quantifier chooses only a cell, since the components in a cell are indistinguishable.
//! Likewise, a set quantifier chooses only how many components to take from each cell. The number of choices
//! is therefore polynomial rather than exponential. Quantified subformulas are evaluated once per valuation
//! of their free variables.

use paramcheck_text::index::Idx;
use rustc_hash::FxHashMap;

use super::{ComponentFormula, Order, Part, PartId, SetTerm, Variable};

/// The error returned when an evaluation exceeds its step limit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("evaluating the `wsks` formula takes too long")]
pub struct TooMuchWork;

impl ComponentFormula {
    /// Whether the formula holds when `counts[c]` components have the color `c`.
    ///
    /// # Errors
    /// The evaluation needs more than `work` steps.
    pub fn holds(&self, counts: &[u64], work: u64) -> Result<bool, TooMuchWork> {
        Evaluation::new(self, work).whole(counts)
    }

    /// Like [`ComponentFormula::holds`], but also returns the number of steps taken.
    pub fn holds_and_cost(&self, counts: &[u64], work: u64) -> (Result<bool, TooMuchWork>, u64) {
        let mut evaluation = Evaluation::new(self, work);
        let holds = evaluation.whole(counts);
        (holds, work - evaluation.work)
    }
}

/// A group of components that the variables in scope cannot distinguish.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Cell {
    color: usize,
    /// The set variables that contain the components, as a bit set.
    sets: u64,
    /// The first-order variables bound to the component, as a bit set. If there are any, the count is 1.
    names: u64,
    count: u64,
}

/// Nonempty cells in ascending order. Any two anonymous cells differ in their color or their sets.
type State = Vec<Cell>;

/// An evaluator for one formula, which can be reused for several vectors of counts.
pub(super) struct Evaluation<'a> {
    formula: &'a ComponentFormula,
    known: FxHashMap<(PartId, State), bool>,
    work: u64,
}

impl<'a> Evaluation<'a> {
    /// Creates an evaluator for `formula` with a total limit of `work` steps.
    pub(super) fn new(formula: &'a ComponentFormula, work: u64) -> Self {
        Evaluation { formula, known: FxHashMap::default(), work }
    }

    /// Whether the formula holds for these counts per color.
    pub(super) fn whole(&mut self, counts: &[u64]) -> Result<bool, TooMuchWork> {
        let cells = counts.iter().enumerate().map(|(color, &count)| Cell { color, sets: 0, names: 0, count });
        let state: State = cells.filter(|cell| cell.count > 0).collect();
        self.part(self.formula.whole(), &state)
    }

    /// Whether a subformula holds. The recursion depth is bounded by the nesting limit for formulas.
    fn part(&mut self, id: PartId, state: &State) -> Result<bool, TooMuchWork> {
        self.spend(1 + state.len() as u64)?;
        let formula = self.formula;
        match &formula.parts[id] {
            Part::Constant(value) => Ok(*value),
            Part::In(x, set) => Ok(cell_of(state, *x).is_some_and(|cell| self.is_in(cell, *set))),
            Part::Same(x, y) => Ok(cell_of(state, *x).is_some_and(|cell| cell.names & y.bit() != 0)),
            Part::SameSet(left, right) => {
                Ok(state.iter().all(|cell| self.is_in(cell, *left) == self.is_in(cell, *right)))
            }
            Part::Subset(left, right) => {
                Ok(state.iter().all(|cell| !self.is_in(cell, *left) || self.is_in(cell, *right)))
            }
            Part::Not(part) => Ok(!self.part(*part, state)?),
            Part::And(parts) => {
                for &part in parts {
                    if !self.part(part, state)? {
                        return Ok(false);
                    }
                }
                Ok(true)
            }
            Part::Or(parts) => {
                for &part in parts {
                    if self.part(part, state)? {
                        return Ok(true);
                    }
                }
                Ok(false)
            }
            Part::Implies(left, right) => Ok(!self.part(*left, state)? || self.part(*right, state)?),
            Part::Iff(left, right) => Ok(self.part(*left, state)? == self.part(*right, state)?),
            Part::Quantified { quantifier, variable, body, .. } => {
                let key = (id, restricted(state, formula.free[id]));
                if let Some(&known) = self.known.get(&key) {
                    return Ok(known);
                }
                let state = &key.1;
                // ∀x φ is evaluated as ¬∃x ¬φ.
                let wanted = !quantifier.is_universal;
                let found = if !formula.is_free(*variable, *body) {
                    // All choices are equivalent, but a first-order variable has no choice in an empty
                    // instance.
                    let is_choice = quantifier.order == Order::Second || !state.is_empty();
                    is_choice && self.part(*body, state)? == wanted
                } else if quantifier.order == Order::First {
                    self.some_component(*variable, *body, wanted, state)?
                } else {
                    self.some_set(*variable, *body, wanted, state)?
                };
                let result = found == wanted;
                self.known.insert(key, result);
                Ok(result)
            }
        }
    }

    /// Whether `body` has the value `wanted` for some component.
    fn some_component(
        &mut self,
        variable: Variable,
        body: PartId,
        wanted: bool,
        state: &State,
    ) -> Result<bool, TooMuchWork> {
        for (position, cell) in state.iter().enumerate() {
            let mut chosen = state.clone();
            if let Some(rest) = chosen.get_mut(position) {
                rest.count -= 1;
            }
            chosen.retain(|cell| cell.count > 0);
            chosen.push(Cell { names: cell.names | variable.bit(), count: 1, ..*cell });
            chosen.sort_unstable();
            if self.part(body, &chosen)? == wanted {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether `body` has the value `wanted` for some set of components.
    fn some_set(
        &mut self,
        variable: Variable,
        body: PartId,
        wanted: bool,
        state: &State,
    ) -> Result<bool, TooMuchWork> {
        // The number of components taken from each cell.
        let mut taken = vec![0_u64; state.len()];
        loop {
            let mut chosen = State::with_capacity(2 * state.len());
            for (cell, &inside) in state.iter().zip(&taken) {
                let outside = cell.count - inside;
                chosen.extend((outside > 0).then_some(Cell { count: outside, ..*cell }));
                let sets = cell.sets | variable.bit();
                chosen.extend((inside > 0).then_some(Cell { sets, count: inside, ..*cell }));
            }
            chosen.sort_unstable();
            self.spend(chosen.len() as u64)?;
            if self.part(body, &chosen)? == wanted {
                return Ok(true);
            }
            // Advance to the next combination.
            let mut is_last = true;
            for (number, cell) in taken.iter_mut().zip(state) {
                if *number < cell.count {
                    *number += 1;
                    is_last = false;
                    break;
                }
                *number = 0;
            }
            if is_last {
                return Ok(false);
            }
        }
    }

    fn is_in(&self, cell: &Cell, set: SetTerm) -> bool {
        match set {
            SetTerm::Variable(variable) => cell.sets & variable.bit() != 0,
            SetTerm::States(set) => self.formula.sets[set].colors.iter().any(|c| c.index() == cell.color),
        }
    }

    fn spend(&mut self, steps: u64) -> Result<(), TooMuchWork> {
        let left = self.work.checked_sub(steps);
        self.work = left.unwrap_or(0);
        left.map(|_| ()).ok_or(TooMuchWork)
    }
}

/// Returns the cell of the component that `variable` is bound to.
fn cell_of(state: &State, variable: Variable) -> Option<&Cell> {
    state.iter().find(|cell| cell.names & variable.bit() != 0)
}

/// Projects a state onto the variables in `free`, merging the cells that become indistinguishable.
fn restricted(state: &State, free: u64) -> State {
    let mut cells: State =
        state.iter().map(|cell| Cell { sets: cell.sets & free, names: cell.names & free, ..*cell }).collect();
    cells.sort_unstable();
    let mut merged = State::with_capacity(cells.len());
    for cell in cells {
        match merged.last_mut() {
            Some(last)
                if cell.names == 0 && (last.color, last.sets, last.names) == (cell.color, cell.sets, 0) =>
            {
                last.count += cell.count;
            }
            _ => merged.push(cell),
        }
    }
    merged
}
