//! Builds the state space of a small system by breadth-first search.

use std::collections::BTreeSet;
use std::ops::Deref;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_reference::graph::Graph;

use super::initial::{NoStart, initial_states};
use super::step::{Fault, Halt, MAX_FEW_VALUES, Message, State, steps_within};
use crate::model::System;

/// The reachable states and the steps between them.
#[derive(Clone, Debug)]
pub struct Space {
    graph: Graph<State, Message>,
    /// The first state with a runtime error, and that error. The successors of such states are not explored.
    pub fault: Option<(usize, Fault)>,
    /// All states with a runtime error.
    pub faulty: BTreeSet<usize>,
}

impl Deref for Space {
    type Target = Graph<State, Message>;

    fn deref(&self) -> &Self::Target {
        &self.graph
    }
}

/// The reason why the state space is incomplete.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Incomplete {
    /// The state limit was exceeded.
    TooManyStates,
    /// A message could be received in too many ways.
    TooManySteps,
    /// The initial states could not be computed.
    Initial(NoStart),
    /// The budget is exhausted.
    Stopped(Stop),
}

/// Explores a system with at most `max_states` states.
///
/// # Errors
/// The reason why the exploration is incomplete.
pub fn explore(system: &System, max_states: usize, budget: &Budget) -> Result<Space, Incomplete> {
    let initial = initial_states(system, budget).map_err(Incomplete::Initial)?;
    if initial.len() > max_states {
        return Err(Incomplete::TooManyStates);
    }
    let mut fault = None;
    let mut faulty = BTreeSet::new();
    let mut number = 0;
    let graph = Graph::explore(initial.iter(), max_states, |state, each| {
        budget.check().map_err(Incomplete::Stopped)?;
        match steps_within(system, state, MAX_FEW_VALUES) {
            Ok(steps) => {
                for step in steps {
                    each(step.message, step.target);
                }
            }
            Err(Halt::TooMany) => return Err(Incomplete::TooManySteps),
            Err(Halt::Fault(found)) => {
                fault.get_or_insert((number, found));
                faulty.insert(number);
            }
        }
        number += 1;
        Ok(())
    });
    Ok(Space { graph: graph.map_err(|cut| cut.into_error(Incomplete::TooManyStates))?, fault, faulty })
}

impl Space {
    /// Returns the number of pairs of states that are connected by a step.
    pub fn transitions(&self) -> usize {
        let targets = |steps: &Vec<(Message, usize)>| {
            steps.iter().map(|(_, target)| *target).collect::<BTreeSet<_>>().len()
        };
        self.graph.transitions.iter().map(targets).sum()
    }

    /// Returns the states that have neither a step nor a runtime error.
    pub fn deadlocks(&self) -> Vec<usize> {
        let is_stuck =
            |state: &usize| self.graph.transitions[*state].is_empty() && !self.faulty.contains(state);
        (0..self.states.len()).filter(is_stuck).collect()
    }
}
