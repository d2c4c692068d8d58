//! All reachable states, and all transitions between them.

use std::ops::Deref;

use paramcheck_reference::graph::Graph;
use paramcheck_text::limits::{Budget, Stop};
use rustc_hash::FxHashSet;

use super::evaluate::{Choices, Evaluator, Halt, Value};
use super::step::{Label, Rules, State, Stepper};
use super::store::Store;
use crate::model::{Expr, System};
use crate::number::Fault;

/// The reachable states of a system.
#[derive(Clone, Debug)]
pub struct Space {
    graph: Graph<State, Label>,
    /// The first step found that causes a runtime error.
    pub fault: Option<FaultyStep>,
    /// The states in which some step leads out of the language.
    pub faulty: FxHashSet<usize>,
}

/// A step that causes a runtime error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultyStep {
    /// The position of its source among the states.
    pub state: usize,
    /// Its label.
    pub label: Label,
    /// The error.
    pub fault: Fault,
}

impl Deref for Space {
    type Target = Graph<State, Label>;

    fn deref(&self) -> &Self::Target {
        &self.graph
    }
}

impl Space {
    /// How many different stores there are.
    pub fn stores(&self) -> usize {
        self.states.iter().map(|state| &state.store).collect::<FxHashSet<&Store>>().len()
    }

    /// How many stores belong to a state in which nothing can happen.
    pub fn stuck_stores(&self) -> usize {
        let stuck = (0..self.states.len()).filter(|state| self.is_stuck(*state));
        stuck.map(|state| &self.states[state].store).collect::<FxHashSet<&Store>>().len()
    }

    /// Whether nothing can happen in a state.
    pub(super) fn is_stuck(&self, state: usize) -> bool {
        self.transitions[state].is_empty() && !self.faulty.contains(&state)
    }

    /// How many steps lead to a state, at least.
    pub fn depth(&self, state: usize) -> usize {
        self.path_to(state).len()
    }
}

/// Why there is no space.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoSpace {
    /// There are more states than allowed.
    TooMany,
    /// A limit of the run was reached.
    Stopped(Stop),
    /// An assumption leaves the language.
    Fault(Fault),
    /// A function of the C program would be called.
    Foreign,
}

/// The initial values that all assumptions allow, in the order in which they are written.
///
/// # Errors
/// They can't be listed.
pub fn initial_values(
    system: &System,
    rules: &Rules,
    max: usize,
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
            if all.len() == max {
                return Err(NoSpace::TooMany);
            }
            all.push(cells);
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

fn no_space(halt: Halt) -> NoSpace {
    match halt {
        Halt::Fault(fault) => NoSpace::Fault(fault),
        Halt::Foreign | Halt::NoChoice => NoSpace::Foreign,
    }
}

/// Whether a formula is true of these values.
///
/// # Errors
/// It has no value.
pub fn holds_in(system: &System, formula: &Expr, cells: &[Value], rules: &Rules) -> Result<bool, Halt> {
    Evaluator::new(system, cells, rules.width).is_true(formula, &mut Choices::default())
}

/// All states of a system, breadth first, not going on behind those that `ends`.
///
/// # Errors
/// There are too many, or a limit was reached.
pub fn explore(
    system: &System,
    rules: Rules,
    max_states: usize,
    budget: &Budget,
    ends: impl Fn(&Store) -> bool,
) -> Result<Space, NoSpace> {
    explore_by(&mut Stepper::new(system, rules), max_states, budget, ends)
}

/// The same by a stepper, whose limit of outcomes is one of the space too.
///
/// # Errors
/// There are too many, or a limit was reached.
pub fn explore_by(
    stepper: &mut Stepper<'_>,
    max_states: usize,
    budget: &Budget,
    ends: impl Fn(&Store) -> bool,
) -> Result<Space, NoSpace> {
    stepper.set_budget(budget);
    let (system, rules) = (stepper.system(), stepper.rules());
    let (mut initial, mut pace) = (Vec::new(), budget.pace());
    for cells in initial_values(system, &rules, max_states, budget)? {
        pace().map_err(NoSpace::Stopped)?;
        initial.push(stepper.initial(cells));
    }
    let (mut fault, mut faulty, mut number) = (None, FxHashSet::default(), 0);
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
