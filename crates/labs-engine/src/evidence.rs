//! Evidence: steps and stores of a run, as the rules on process terms have them.

use paramcheck_labs::number::Fault;
use paramcheck_labs::semantics::step::Label;
use paramcheck_labs::semantics::store::Store;
use paramcheck_text::index::Idx;

use crate::machine::Machine;
use crate::word::{UNDEFINED, index};

/// A step of a run, and the store after it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Step {
    /// What happens; nothing before the first store.
    pub label: Option<Label>,
    /// The store.
    pub store: Store,
}

/// A run that shows a violation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Evidence {
    /// The steps; the first one is an initial store.
    pub steps: Vec<Step>,
    /// The position of the step to whose state the last one comes back.
    pub cycle: Option<usize>,
    /// The step after these by which the run leaves the language, and how.
    pub leaves: Option<(Label, Fault)>,
    /// How many states were searched behind the last one, the last one among them, without one that fulfils the
    /// formula.
    pub searched: Option<u64>,
}

impl Evidence {
    /// How many steps the run has.
    pub fn len(&self) -> usize {
        self.steps.len().saturating_sub(1) + usize::from(self.leaves.is_some())
    }

    /// Whether nothing happens: what is shown is an initial store.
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
