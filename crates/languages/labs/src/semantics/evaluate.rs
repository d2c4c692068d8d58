//! Evaluates expressions in a store.
//!
//! A value may be undefined. Reading a variable that the agent's type lacks also yields the undefined value.
//! Arithmetic, comparisons, `and` and `!` propagate it, while `or` is true if either operand is true (thesis,
//! Tables 3.4 to 3.6). Conditions are evaluated from left to right. The right operand causes no runtime
//! error if the left operand of `and` is false or the left operand of `or` is true.

use std::rc::Rc;

use paramcheck_base::index::Idx;
use rustc_hash::FxHashMap;

use super::domain::Domain;
use super::step::Rules;
use crate::syntax::ast::Operator;
use crate::syntax::model::{AgentId, AgentRef, Expr, NameId, System};
use crate::syntax::number::{Fault, Width, apply};

/// An integer, or `None` for the undefined value.
pub type Value = Option<i64>;

/// The reason why evaluation yields no value, not even the undefined one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Halt {
    /// A runtime error.
    Fault(Fault),
    /// A nondeterministic choice is empty, so the step is disabled.
    NoChoice,
    /// The expression calls an external C function, which cannot be evaluated.
    Foreign,
}

impl From<Fault> for Halt {
    fn from(fault: Fault) -> Self {
        Halt::Fault(fault)
    }
}

/// A variable whose value is undefined.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum UndefinedVariable {
    /// A cell that has no value yet.
    Cell(usize),
    /// A variable that the type of this agent does not have.
    Missing(AgentId, NameId),
}

/// The nondeterministic choices made during a step. [`Choices::advance`] enumerates each combination once.
#[derive(Clone, Debug, Default)]
pub struct Choices {
    /// For each choice, the selected alternative and the number of alternatives.
    made: Vec<(u64, u64)>,
    at: usize,
    open: Option<Open>,
    /// One more than the last cell that has been read, or 0.
    pub(super) cells_read: usize,
    /// The last undefined variable that has been read in the current combination.
    pub(super) undefined: Option<UndefinedVariable>,
    /// Whether a `count` has been undefined.
    pub(super) has_undefined_count: bool,
}

/// Cells that have a set of possible values instead of one value. Reading such a cell is a choice.
#[derive(Clone, Debug)]
struct Open {
    sets: Rc<[Domain]>,
    /// The values chosen for cells or assigned to them in the current combination.
    known: FxHashMap<usize, Value>,
    assigned: Vec<(usize, Value)>,
}

impl Choices {
    /// Creates choices that also cover cell values: a cell that is read may have any value in its set.
    pub(super) fn over(sets: Rc<[Domain]>) -> Self {
        let open = Open { sets, known: FxHashMap::default(), assigned: Vec::new() };
        Choices { open: Some(open), ..Choices::default() }
    }

    /// Chooses one of `of` alternatives and returns its index. `of` must be at least 1.
    pub(crate) fn choose(&mut self, of: u64) -> u64 {
        self.at += 1;
        match self.made.get(self.at - 1) {
            Some((chosen, _)) => *chosen,
            None => {
                self.made.push((0, of));
                0
            }
        }
    }

    /// Advances to the next combination. Returns `false` if there is none.
    pub(crate) fn advance(&mut self) -> bool {
        if let Some(open) = &mut self.open {
            open.known.clear();
            open.assigned.clear();
        }
        self.made.truncate(self.at);
        self.at = 0;
        self.undefined = None;
        while let Some((chosen, of)) = self.made.pop() {
            if chosen + 1 < of {
                self.made.push((chosen + 1, of));
                return true;
            }
        }
        false
    }

    /// Reads a cell, choosing its value if it has a set of values.
    fn read(&mut self, cell: usize, cells: &[Value]) -> Value {
        self.cells_read = self.cells_read.max(cell + 1);
        let Some(open) = &self.open else {
            if cells[cell].is_none() {
                self.undefined = Some(UndefinedVariable::Cell(cell));
            }
            return cells[cell];
        };
        if let Some(known) = open.known.get(&cell) {
            return *known;
        }
        let sets = open.sets.clone();
        let value = sets[cell].value(self.choose(sets[cell].count()));
        if let Some(open) = &mut self.open {
            open.known.insert(cell, value);
        }
        value
    }

    /// Records an assignment to a cell.
    pub(super) fn assign(&mut self, cell: usize, value: Value) {
        if let Some(open) = &mut self.open {
            open.known.insert(cell, value);
            open.assigned.push((cell, value));
        }
    }

    /// Returns the assignments in this combination whose value lies outside the cell's set.
    pub(super) fn strays(&self) -> impl Iterator<Item = (usize, Value)> {
        let open = self.open.iter();
        open.flat_map(|open| {
            open.assigned.iter().copied().filter(|(cell, value)| !open.sets[*cell].has(*value))
        })
    }
}

/// The context in which expressions are evaluated.
pub(crate) struct Evaluator<'a> {
    /// The system.
    pub system: &'a System,
    /// The values of all cells.
    pub cells: &'a [Value],
    /// The acting agent, or the sender in a link predicate.
    pub first: Option<AgentId>,
    /// The receiver in a link predicate, or the candidate of a `pick`.
    pub second: Option<AgentId>,
    /// The locals of the block.
    pub locals: &'a [Value],
    /// The integer width.
    pub width: Width,
    /// The agents bound by quantifiers, outermost first.
    pub(super) bound: Vec<AgentId>,
}

impl<'a> Evaluator<'a> {
    /// Creates an evaluator without an acting agent or locals.
    pub(crate) fn new(system: &'a System, cells: &'a [Value], width: Width) -> Self {
        Evaluator { system, cells, first: None, second: None, locals: &[], width, bound: Vec::new() }
    }

    /// Whether `condition` is true, as opposed to false or undefined.
    ///
    /// # Errors
    /// Evaluation halts; see [`Halt`].
    pub(crate) fn is_true(&mut self, condition: &Expr, choices: &mut Choices) -> Result<bool, Halt> {
        Ok(self.value(condition, choices)?.is_some_and(|value| value != 0))
    }

    /// Evaluates `expr`.
    ///
    /// # Errors
    /// Evaluation halts; see [`Halt`].
    pub(crate) fn value(&mut self, expr: &Expr, choices: &mut Choices) -> Result<Value, Halt> {
        Ok(match expr {
            Expr::Number(number) => Some(self.width.fit(*number)?),
            Expr::Id(agent_ref) => {
                self.agent(agent_ref, choices)?.and_then(|agent| i64::try_from(agent.index()).ok())
            }

            Expr::Environment(at, indices) => {
                let variable = &self.system.environment[*at];
                let flat = self.flat(&variable.extents, indices, choices)?;
                flat.and_then(|flat| choices.read(variable.offset + flat, self.cells))
            }
            Expr::Of(agent_ref, name, indices) => {
                let Some(agent) = self.agent(agent_ref, choices)? else { return Ok(None) };
                let place = &self.system.names[*name].places[self.system.agents[agent]];
                let Some(place) = place else {
                    choices.undefined = Some(UndefinedVariable::Missing(agent, *name));
                    return Ok(None);
                };
                let flat = self.flat(&place.extents, indices, choices)?;
                let first = self.system.first_cells[agent] + place.offset;
                flat.and_then(|flat| choices.read(first + flat, self.cells))
            }

            Expr::Local(at) => self.locals.get(*at).copied().flatten(),
            Expr::Picked(first, count, index) => {
                let flat = self.flat(&[*count], std::slice::from_ref(index), choices)?;
                flat.and_then(|flat| self.locals.get(first + flat).copied().flatten())
            }

            Expr::Negative(inner) => self.fitted(inner, i64::checked_neg, choices)?,
            Expr::Not(inner) => self.value(inner, choices)?.map(|value| i64::from(value == 0)),
            Expr::Binary(operator, operands) => self.binary(*operator, operands, choices)?,
            Expr::AnyOf(ends) => {
                let Some((low, high)) = self.both(ends, choices)? else { return Ok(None) };
                if low >= high {
                    return Err(Halt::NoChoice);
                }
                low.checked_add_unsigned(choices.choose(high.abs_diff(low)))
            }
            Expr::Absolute(inner) => self.fitted(inner, i64::checked_abs, choices)?,
            Expr::Least(operands) => self.both(operands, choices)?.map(|(left, right)| left.min(right)),
            Expr::Greatest(operands) => self.both(operands, choices)?.map(|(left, right)| left.max(right)),

            Expr::If(parts) => {
                let [condition, then, otherwise] = parts.as_ref();
                match self.value(condition, choices)? {
                    Some(0) => self.value(otherwise, choices)?,
                    Some(_) => self.value(then, choices)?,
                    None => None,
                }
            }
            Expr::Foreign(..) => return Err(Halt::Foreign),

            Expr::Quantified { is_universal, kind, body, .. } => {
                let mut all = Some(i64::from(*is_universal));
                for agent in self.system.agents_of(*kind) {
                    self.bound.push(agent);
                    let truth = self.value(body, choices);
                    self.bound.pop();
                    all = if *is_universal { and(all, truth?) } else { or(all, truth?) };
                    let is_decided = if *is_universal { all.is_none() } else { all == Some(1) };
                    if is_decided {
                        break;
                    }
                }
                all
            }

            Expr::Count { kind, body, .. } => {
                let mut count = Some(0);
                for agent in self.system.agents_of(*kind) {
                    self.bound.push(agent);
                    let truth = self.value(body, choices);
                    self.bound.pop();
                    count = count.zip(truth?).map(|(count, truth)| count + i64::from(truth != 0));
                }
                choices.has_undefined_count |= count.is_none();
                count.map(|count| self.width.fit(count)).transpose()?
            }
        })
    }

    fn fitted(
        &mut self,
        operand: &Expr,
        apply: fn(i64) -> Option<i64>,
        choices: &mut Choices,
    ) -> Result<Value, Halt> {
        let Some(value) = self.value(operand, choices)? else { return Ok(None) };
        Ok(Some(self.width.fit(apply(value).ok_or(Fault::Overflow)?)?))
    }

    fn both(&mut self, operands: &[Expr; 2], choices: &mut Choices) -> Result<Option<(i64, i64)>, Halt> {
        let [left, right] = operands;
        let left = self.value(left, choices)?;
        let right = self.value(right, choices)?;
        Ok(left.zip(right))
    }

    fn binary(
        &mut self,
        operator: Operator,
        operands: &[Expr; 2],
        choices: &mut Choices,
    ) -> Result<Value, Halt> {
        let [left, right] = operands;
        match operator {
            Operator::And => {
                let left = self.value(left, choices)?;
                match left {
                    None => Ok(None),
                    Some(0) => match self.value(right, choices) {
                        Err(Halt::Fault(_)) => Ok(Some(0)),
                        right => Ok(right?.map(|_| 0)),
                    },
                    Some(_) => Ok(and(left, self.value(right, choices)?)),
                }
            }
            Operator::Or => {
                let left = self.value(left, choices)?;
                if left.is_some_and(|left| left != 0) {
                    return Ok(Some(1));
                }
                Ok(or(left, self.value(right, choices)?))
            }
            _ => match self.both(operands, choices)? {
                Some((left, right)) => Ok(Some(self.width.fit(apply(operator, left, right)?)?)),
                None => Ok(None),
            },
        }
    }

    /// Returns the referenced agent, or `None` if its ID is undefined.
    fn agent(&mut self, agent_ref: &AgentRef, choices: &mut Choices) -> Result<Option<AgentId>, Halt> {
        Ok(match agent_ref {
            AgentRef::First => Some(self.first.ok_or(Fault::NoAgent)?),
            AgentRef::Second => Some(self.second.ok_or(Fault::NoAgent)?),
            AgentRef::Bound(at) => Some(*self.bound.get(*at).ok_or(Fault::NoAgent)?),
            AgentRef::Agent(number) => match self.value(number, choices)? {
                Some(number) => {
                    let agent =
                        usize::try_from(number).ok().filter(|agent| *agent < self.system.agents.len());
                    Some(AgentId::new(agent.ok_or(Fault::NoAgent)?))
                }
                None => None,
            },
        })
    }

    /// Returns the row-major position of an array element, or `None` if an index is undefined.
    ///
    /// # Errors
    /// An index is out of range, or its evaluation halts.
    pub(crate) fn flat(
        &mut self,
        extents: &[usize],
        indices: &[impl std::borrow::Borrow<Expr>],
        choices: &mut Choices,
    ) -> Result<Option<usize>, Halt> {
        let mut flat = Some(0);
        for (extent, index) in extents.iter().zip(indices) {
            let index = self.value(index.borrow(), choices)?;
            let Some(index) = index else {
                flat = None;
                continue;
            };
            let index = usize::try_from(index).ok().filter(|index| index < extent).ok_or(Fault::Index)?;
            flat = flat.map(|flat| flat * extent + index);
        }
        Ok(flat)
    }
}

/// Computes `and`, which is undefined if either operand is undefined.
fn and(left: Value, right: Value) -> Value {
    left.zip(right).map(|(left, right)| i64::from(left != 0 && right != 0))
}

/// Computes `or`, which is true if either operand is true, and otherwise undefined if either is undefined.
fn or(left: Value, right: Value) -> Value {
    if left.is_some_and(|left| left != 0) || right.is_some_and(|right| right != 0) {
        return Some(1);
    }
    left.zip(right).map(|_| 0)
}

/// Whether `formula` is true for the values in `cells`.
///
/// # Errors
/// Evaluation halts; see [`Halt`].
pub fn holds_in(system: &System, formula: &Expr, cells: &[Value], rules: &Rules) -> Result<bool, Halt> {
    Evaluator::new(system, cells, rules.width).is_true(formula, &mut Choices::default())
}
