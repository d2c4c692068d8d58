//! Turns a path of the whole system into a run of the triples.
//!
//! Each subsystem keeps a state of its product. To follow a step of its minimized behavior, it takes inert steps until
//! it has a matching one. Each of these is made of steps that its operands follow in the same way.

use paramcheck_program::replay::Counterexample;
use paramcheck_program::triple::TripleId;
use paramcheck_reference::LabelId;
use paramcheck_reference::bisimulation::Bisimulation;
use paramcheck_reference::lts::{TAU, Transition};
use rustc_hash::FxHashMap;

use super::hierarchy::{Hierarchy, Subsystem};
use super::{Outcome, Path, search};
use crate::product::{Part, Vector};
use crate::{Error, Meter, Size};

const UNMATCHED: Error = Error::Rejected("a step of a minimized subsystem");

/// Returns the run for `path`. If it `is_maximal` and ends without a successor, so does the run.
pub(super) fn run(
    hierarchy: &Hierarchy<'_>,
    path: &Path,
    is_maximal: bool,
    meter: &mut Meter<'_>,
) -> Result<Outcome, Error> {
    let Hierarchy { network, subsystems, .. } = hierarchy;
    let whole = subsystems.len() - 1;
    let mut states = vec![0; subsystems.len()];
    let mut state = network.slots.scratch();
    states[whole] = path.first;
    for (id, subsystem) in subsystems.iter().enumerate().rev() {
        for (&operand, block) in subsystem.operands.iter().zip(subsystem.product.tuple(states[id])) {
            // The initial states of a product come first, and a component has no blocks.
            let member = subsystems[operand].blocks.iter().position(|other| *other == block);
            states[operand] = member.map_or(block, |state| state as u32);
        }
        if let Some(values) = network.states.get(id) {
            network.slots.set(&mut state, &network.slots.owned[id], &values[states[id] as usize]);
        }
    }

    let triples = network.vectors.iter().map(|(vector, id)| (vector, *id)).collect();
    let mut lifting = Lifting { hierarchy, triples, states, steps: Vec::new(), meter };
    path.steps.iter().try_for_each(|step| lifting.fire(whole, step).map(drop))?;

    if is_maximal && subsystems[whole].product.lts.transitions(path.last()).is_empty() {
        for (id, subsystem) in subsystems[..whole].iter().enumerate().skip(network.components.len()).rev() {
            // The block has no hidden step and does not diverge, so this ends.
            while let Some(step) =
                subsystem.product.lts.transitions(lifting.states[id]).iter().find(|step| step.label == TAU)
            {
                lifting.fire(id, step)?;
            }
        }
    }

    // A cycle of classes may take several rounds to return to the same state.
    let mut starts = FxHashMap::default();
    let mut loop_start = None;
    while !path.cycle.is_empty() && loop_start.is_none() {
        loop_start = starts.insert(lifting.states.clone(), lifting.steps.len());
        if loop_start.is_none() {
            for step in &path.cycle {
                lifting.fire(whole, step)?;
            }
        }
    }

    Ok(Outcome::Violated(Counterexample { initial: Some(state.values), steps: lifting.steps, loop_start }))
}

struct Lifting<'a, 'b> {
    hierarchy: &'a Hierarchy<'a>,
    triples: FxHashMap<&'a Vector, TripleId>,
    /// The current state of each component and product.
    states: Vec<u32>,
    steps: Vec<TripleId>,
    meter: &'a mut Meter<'b>,
}

impl Lifting<'_, '_> {
    /// Takes a step of a product. Returns the steps of its components if the vector is still open.
    fn fire(&mut self, id: usize, step: &Transition) -> Result<Vec<Part>, Error> {
        self.meter.spend(1, Size::default())?;
        let Subsystem { operands, product, .. } = &self.hierarchy.subsystems[id];
        let mut parts = Vec::new();
        for (part, target) in product.moves(&self.hierarchy.behaviors(operands), self.states[id], step) {
            parts.extend(self.follow(operands[part.component as usize], part.label, target)?);
        }
        self.states[id] = step.target;
        if parts.is_empty() || step.label != TAU && id + 1 < self.states.len() {
            return Ok(parts);
        }
        parts.sort_unstable();
        self.steps.push(*self.triples.get(&Vector { parts, result: step.label }).ok_or(UNMATCHED)?);
        Ok(Vec::new())
    }

    /// Takes a step of the minimized behavior of a subsystem.
    fn follow(&mut self, id: usize, label: LabelId, target: u32) -> Result<Vec<Part>, Error> {
        let Hierarchy { subsystems, kind, .. } = self.hierarchy;
        let Subsystem { operands, product, blocks, .. } = &subsystems[id];
        if operands.is_empty() {
            self.states[id] = target;
            return Ok(vec![Part { component: id as u32, label }]);
        }
        let block = |state: u32| blocks[state as usize];
        let is_inert = |state, step: &Transition| {
            *kind != Bisimulation::Strong && step.label == TAU && block(state) == block(step.target)
        };
        let matches = |_, step: &Transition| step.label == label && block(step.target) == target;
        let path = search(&product.lts, [self.states[id]].into_iter(), is_inert, matches).ok_or(UNMATCHED)?;
        path.steps.iter().try_fold(Vec::new(), |_, step| self.fire(id, step))
    }
}
