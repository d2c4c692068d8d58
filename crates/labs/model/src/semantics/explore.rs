//! Builds the full state space: all reachable states and the transitions between them.

use std::ops::Deref;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_reference::graph::Graph;
use rustc_hash::FxHashSet;

use super::evaluate::{Choices, Evaluator, Halt, Value};
use super::step::{Label, Rules, State, Stepper};
use super::store::Store;
use crate::ast::Operator;
use crate::model::{Expr, System};
use crate::number::Fault;

/// The reachable state space of a system.
#[derive(Clone, Debug)]
pub struct Space {
    graph: Graph<State, Label>,
    /// The first step found that causes a runtime error.
    pub fault: Option<FaultyStep>,
    /// The states in which some step causes a runtime error.
    pub faulty: FxHashSet<usize>,
}

/// A step that causes a runtime error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultyStep {
    /// The index of the source state.
    pub state: usize,
    /// The label of the step.
    pub label: Label,
    /// The runtime error.
    pub fault: Fault,
}

impl Deref for Space {
    type Target = Graph<State, Label>;

    fn deref(&self) -> &Self::Target {
        &self.graph
    }
}

impl Space {
    /// Returns the number of distinct stores.
    pub fn stores(&self) -> usize {
        self.states.iter().map(|state| &state.store).collect::<FxHashSet<&Store>>().len()
    }

    /// Returns the number of distinct stores among the states without successors.
    pub fn stuck_stores(&self) -> usize {
        let stuck = (0..self.states.len()).filter(|state| self.is_stuck(*state));
        stuck.map(|state| &self.states[state].store).collect::<FxHashSet<&Store>>().len()
    }

    /// Whether `state` has neither a successor nor a step that causes a runtime error.
    pub(super) fn is_stuck(&self, state: usize) -> bool {
        self.transitions[state].is_empty() && !self.faulty.contains(&state)
    }

    /// Returns the length of a shortest path to `state`.
    pub fn depth(&self, state: usize) -> usize {
        self.path_to(state).len()
    }
}

/// The reason why the state space could not be built.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoSpace {
    /// The state limit was exceeded.
    TooMany,
    /// The budget is exhausted.
    Stopped(Stop),
    /// An assumption causes a runtime error.
    Fault(Fault),
    /// An assumption calls an external C function.
    Foreign,
}

/// Returns the initial valuations that satisfy all assumptions. The last cell varies fastest. If a conjunct fails, the
/// valuations that agree on all cells up to the last one that it reads are skipped.
///
/// # Errors
/// There are more than `max`, an assumption cannot be evaluated, or the budget is exhausted.
pub fn initial_values(
    system: &System,
    rules: &Rules,
    max: usize,
    budget: &Budget,
) -> Result<Vec<Vec<Value>>, NoSpace> {
    let all = first_initial_values(system, rules, max.saturating_add(1), budget)?;
    if all.len() > max { Err(NoSpace::TooMany) } else { Ok(all) }
}

/// Like [`initial_values`], but stops after `count` valuations. `count` must be at least 1.
pub(super) fn first_initial_values(
    system: &System,
    rules: &Rules,
    count: usize,
    budget: &Budget,
) -> Result<Vec<Vec<Value>>, NoSpace> {
    let mut all = Vec::new();
    let mut numbers = vec![0u64; system.initial.len()];
    loop {
        budget.check().map_err(NoSpace::Stopped)?;
        let cells: Vec<Value> =
            system.initial.iter().zip(&numbers).map(|(initial, number)| initial.value(*number)).collect();
        let mut holds = true;
        for assumption in &system.assumptions {
            holds = holds && holds_in(system, &assumption.formula, &cells, rules).map_err(no_space)?;
        }
        if holds {
            all.push(cells);
            if all.len() == count {
                return Ok(all);
            }
        } else {
            let mut evaluator = Evaluator::new(system, &cells, rules.width);
            let failing =
                system.assumptions.iter().filter_map(|it| refuting_prefix(&mut evaluator, &it.formula));
            let skipped = numbers.iter_mut().zip(&system.initial).skip(failing.min().unwrap_or(cells.len()));
            skipped.for_each(|(number, initial)| *number = initial.count() - 1);
        }
        let mut next = numbers.iter_mut().zip(&system.initial).rev();
        let carried = next.all(|(number, initial)| {
            *number += 1;
            let is_over = *number == initial.count();
            if is_over {
                *number = 0;
            }
            is_over
        });
        if carried {
            return Ok(all);
        }
    }
}

/// Returns the least number of leading cells that make some conjunct of `formula` false or undefined.
fn refuting_prefix(evaluator: &mut Evaluator<'_>, formula: &Expr) -> Option<usize> {
    match formula {
        Expr::Binary(Operator::And, parts) => {
            parts.iter().filter_map(|part| refuting_prefix(evaluator, part)).min()
        }
        Expr::Quantified { is_universal: true, kind, body } => {
            let system = evaluator.system;
            let of_agent = |agent| {
                evaluator.bound.push(agent);
                let prefix = refuting_prefix(evaluator, body);
                evaluator.bound.pop();
                prefix
            };
            system.agents_of(*kind).filter_map(of_agent).min()
        }
        _ => {
            let mut choices = Choices::default();
            (evaluator.is_true(formula, &mut choices) == Ok(false))
                .then(|| count_prefix(evaluator, formula).unwrap_or(choices.cells_read))
        }
    }
}

/// Like [`refuting_prefix`], for a formula that compares a count with a number.
fn count_prefix(evaluator: &mut Evaluator<'_>, formula: &Expr) -> Option<usize> {
    let Expr::Binary(operator, operands) = formula else { return None };
    let (side, kind, body) = match &**operands {
        [Expr::Count { kind, body }, Expr::Number(_)] => (0, kind, body),
        [Expr::Number(_), Expr::Count { kind, body }] => (1, kind, body),
        _ => return None,
    };
    let system = evaluator.system;
    let of_agent = |agent| {
        let mut choices = Choices::default();
        evaluator.bound.push(agent);
        let is_counted = evaluator.is_true(body, &mut choices) == Ok(true);
        evaluator.bound.pop();
        Summand { prefix: choices.cells_read, is_counted }
    };
    deciding_prefix(system.agents_of(*kind).map(of_agent).collect(), |count| {
        let mut operands = operands.clone();
        operands[side] = Expr::Number(count);
        evaluator.is_true(&Expr::Binary(*operator, operands), &mut Choices::default()) != Ok(false)
    })
}

/// The contribution of one agent to a count.
#[derive(Clone, Copy, Debug)]
pub struct Summand {
    /// The number of leading cells that determine it.
    pub prefix: usize,
    /// Whether the agent satisfies the condition.
    pub is_counted: bool,
}

/// Returns the least number of leading cells that leave no allowed value for a count, if there is one.
pub fn deciding_prefix(mut summands: Vec<Summand>, mut is_allowed: impl FnMut(i64) -> bool) -> Option<usize> {
    summands.sort_by_key(|summand| summand.prefix);
    let allowed: Vec<_> = (0..=summands.len()).filter(|count| is_allowed(*count as i64)).collect();
    let mut least = 0;
    let mut greatest = summands.len();
    let last = summands.iter().find(|summand| {
        if summand.is_counted {
            least += 1
        } else {
            greatest -= 1
        }
        allowed.get(allowed.partition_point(|count| *count < least)).is_none_or(|count| *count > greatest)
    });
    last.map(|summand| summand.prefix)
}

fn no_space(halt: Halt) -> NoSpace {
    match halt {
        Halt::Fault(fault) => NoSpace::Fault(fault),
        Halt::Foreign | Halt::NoChoice => NoSpace::Foreign,
    }
}

/// Whether `formula` is true for the values in `cells`.
///
/// # Errors
/// Evaluation halts; see [`Halt`].
pub fn holds_in(system: &System, formula: &Expr, cells: &[Value], rules: &Rules) -> Result<bool, Halt> {
    Evaluator::new(system, cells, rules.width).is_true(formula, &mut Choices::default())
}

/// Explores the state space breadth-first. States whose store satisfies `ends` are not expanded.
///
/// # Errors
/// There are more than `max_states` states, an assumption cannot be evaluated, or a limit is reached.
pub fn explore(
    system: &System,
    rules: Rules,
    max_states: usize,
    budget: &Budget,
    ends: impl Fn(&Store) -> bool,
) -> Result<Space, NoSpace> {
    explore_by(&mut Stepper::new(system, rules), max_states, budget, ends)
}

/// Like [`explore`], but uses `stepper`, whose limit on outcomes also applies.
///
/// # Errors
/// There are more than `max_states` states, an assumption cannot be evaluated, or a limit is reached.
pub fn explore_by(
    stepper: &mut Stepper<'_>,
    max_states: usize,
    budget: &Budget,
    ends: impl Fn(&Store) -> bool,
) -> Result<Space, NoSpace> {
    stepper.set_budget(budget);
    let system = stepper.system();
    let rules = stepper.rules();
    let mut initial = Vec::new();
    let mut pace = budget.pace();
    for cells in initial_values(system, &rules, max_states, budget)? {
        pace().map_err(NoSpace::Stopped)?;
        initial.push(stepper.initial(cells));
    }
    let mut fault = None;
    let mut faulty = FxHashSet::default();
    let mut number = 0;
    let graph = Graph::explore(initial, max_states, |state, each| {
        budget.check().map_err(NoSpace::Stopped)?;
        let successors = if ends(&state.store) { Vec::new() } else { stepper.successors(state) };
        if stepper.is_cut() {
            return Err(stepper.stop().map_or(NoSpace::TooMany, NoSpace::Stopped));
        }
        for (label, outcome) in successors {
            budget.check().map_err(NoSpace::Stopped)?;
            match outcome {
                Ok(next) => each(label, next),
                Err(found) => {
                    fault.get_or_insert(FaultyStep { state: number, label, fault: found });
                    faulty.insert(number);
                }
            }
        }
        number += 1;
        Ok(())
    });
    Ok(Space { graph: graph.map_err(|cut| cut.into_error(NoSpace::TooMany))?, fault, faulty })
}
