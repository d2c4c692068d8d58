//! Counterexamples: the steps and stores of a run, in the terms of the reference semantics.

use paramcheck_base::index::Idx;

use crate::program::machine::Machine;
use crate::program::word::{UNDEFINED, index};
use crate::semantics::step::Label;
use crate::semantics::store::Store;

/// A step of a run, and the store after it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// The label of the step; `None` for the initial store.
    pub label: Option<Label>,
    /// The store.
    pub store: Store,
}

/// A counterexample, or a run that ends in a runtime error.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Evidence {
    /// The steps; the first one is an initial store.
    pub steps: Vec<Step>,
    /// For a lasso, the position of the step whose state the last step returns to.
    pub cycle: Option<usize>,
    /// A final step that causes a runtime error.
    pub fault: Option<Label>,
    /// The number of states reachable from the last state (inclusive) that were searched. None satisfies the
    /// formula.
    pub searched: Option<u64>,
}

impl Evidence {
    /// Returns the number of steps.
    pub fn len(&self) -> usize {
        self.steps.len().saturating_sub(1) + usize::from(self.fault.is_some())
    }

    /// Whether the run consists only of an initial store.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

/// The store of unpacked fields.
pub(crate) fn store_of(machine: &Machine<'_>, fields: &[i64]) -> Store {
    let system = machine.system;
    let cells = fields[..system.initial.len()].iter().map(|word| (*word != UNDEFINED).then_some(*word));
    let mut store = Store::new(system, cells.collect());
    for (id, agent) in machine.agents.enumerate() {
        for (position, held) in agent.held.iter().enumerate() {
            store.set_confirms(system, id, held.tuple, fields[agent.confirm.index()] >> position & 1 == 1);
            store.set_propagates(
                system,
                id,
                held.tuple,
                fields[agent.propagate.index()] >> position & 1 == 1,
            );
        }
    }
    for (id, tuple) in machine.tuples.enumerate() {
        for copy in &tuple.copies {
            let rank = index(fields[copy.rank.index()]) as u32;
            store.set_rank(system, copy.agent, id, rank);
        }
    }
    store.turn = index(fields[machine.turn.index()]);
    store
}
