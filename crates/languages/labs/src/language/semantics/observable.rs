//! The atoms and the units of fairness of the reference semantics, and the labels of its transition system.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_checker::no_value;
use paramcheck_driver::recheck::{Claim, Letters, Observable};
use paramcheck_interface::{Halt, PropertyId};

use super::{Reference, Transition};
use crate::language::trace::UNDEFINED;
use crate::language::{LabsModel, Meaning};
use crate::semantics::initial::{NoValues, initial_values};
use crate::semantics::step::{Fairness, Label, State};
use crate::semantics::store::Store;
use crate::syntax::model::{AgentId, Modality};

impl Observable for Reference<'_> {
    fn initial_states(&mut self, max: usize, budget: &Budget) -> Result<Vec<State>, Halt> {
        let values = initial_values(&self.model.system, &self.model.rules, max, budget).map_err(
            |reason| match reason {
                NoValues::TooMany => Halt::Stopped(Stop::Work),
                NoValues::Stopped(stop) => Halt::Stopped(stop),
                NoValues::Fault(fault) => Halt::Fault(fault.to_string()),
                NoValues::Foreign => unreachable!("a loaded system calls no C function"),
            },
        )?;

        let mut pace = budget.pace();
        let mut states = Vec::new();
        for cells in values {
            pace()?;
            states.push(self.stepper.get_mut().initial(cells));
        }
        Ok(states)
    }

    fn all_steps(&mut self, state: &State, max: usize) -> Result<Vec<Transition>, Halt> {
        let successors = self.successors(state, max)?;
        if successors.is_truncated { Err(Stop::Work.into()) } else { Ok(successors.steps.clone()) }
    }

    fn fairness(&self) -> Vec<Fairness> {
        vec![self.model.rules.fairness; self.model.system.agents.len()]
    }

    fn units(&self, step: &Transition) -> Vec<usize> {
        vec![step.label.agent().index()]
    }

    fn claim(&self, property: PropertyId) -> Claim {
        match &self.model.meanings[property.index()] {
            Meaning::Fault => Claim::NoFault,
            Meaning::Deadlock => Claim::NoDeadlock,
            Meaning::Written(written) if written.modality == Modality::Always => Claim::Invariant,
            Meaning::Written(written) => match written.to_ltl() {
                Some(formula) => Claim::Ltl(formula, written.alphabet()),
                None => Claim::Recoverable { is_always: written.modality == Modality::FairlyInfinite },
            },
        }
    }

    fn letters(&mut self, property: PropertyId, state: &State, _: &[&Transition]) -> Result<Letters, Halt> {
        let LabsModel { system, rules, .. } = self.model;
        let Some(written) = self.model.written(property) else {
            unreachable!("a built-in property has no atoms")
        };
        match written.letter(system, &state.store, rules) {
            Ok(letter) => Ok(Letters { state: letter, steps: Vec::new() }),
            Err(_) => Err(Halt::Fault(no_value().text)),
        }
    }

    /// A step builds a store, and a message evaluates a link for each agent.
    fn step_weight(&self) -> usize {
        let system = &self.model.system;
        let link = system.stigmergies.iter().map(|stigmergy| system.size(&stigmergy.link)).max().unwrap_or(0);
        saturated(link).saturating_mul(system.agents.len()).saturating_add(Store::size(system))
    }

    fn property_weight(&self, property: PropertyId) -> usize {
        let atoms = self.model.written(property).map(|written| written.atoms()).unwrap_or_default();
        saturated(
            atoms.iter().map(|(condition, _)| self.model.system.size(condition)).fold(0, u64::saturating_add),
        )
    }

    /// Names the step and the values that it changes, as in `Node 0: leader = 0`.
    fn step_label(&self, from: &State, step: &Transition) -> String {
        let system = &self.model.system;
        let actor = step.label.agent();
        let name = system.agent_name(actor);
        let subject = match step.label {
            Label::Act(_) => name,
            Label::Propagate(_, tuple) => format!("{name} propagates {}", system.tuple_names(tuple)),
            Label::Confirm(_, tuple) => format!("{name} confirms {}", system.tuple_names(tuple)),
        };

        let effect = match &*step.outcome {
            Err(fault) => format!("fault: {fault}"),
            Ok(to) => {
                let changed = from.store.cells.iter().zip(&to.store.cells).positions(|(old, new)| old != new);
                changed.map(|cell| self.equation(Some(actor), cell, to)).join(", ")
            }
        };
        if effect.is_empty() { subject } else { format!("{subject}: {effect}") }
    }

    fn initial_label(&self, state: &State) -> String {
        let chosen = self.model.system.initial.iter().positions(|initial| initial.count() > 1);
        format!("begin: {}", chosen.map(|cell| self.equation(None, cell, state)).join(", "))
    }
}

impl Reference<'_> {
    /// Describes the value of a cell. The variables of `actor` are not prefixed with its name.
    fn equation(&self, actor: Option<AgentId>, cell: usize, state: &State) -> String {
        let system = &self.model.system;
        let value = state.store.cells[cell].map_or_else(|| UNDEFINED.to_owned(), |value| value.to_string());
        match system.cell_name(cell) {
            (Some(owner), name) if Some(owner) != actor => {
                format!("{} {name} = {value}", system.agent_name(owner))
            }
            (_, name) => format!("{name} = {value}"),
        }
    }
}

fn saturated(size: u64) -> usize {
    usize::try_from(size).unwrap_or(usize::MAX)
}
