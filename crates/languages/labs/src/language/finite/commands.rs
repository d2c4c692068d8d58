//! The triples of a LAbS system as guarded commands, to which the checker adds the automaton of a property and fairness.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::{Confirmed, Declined, Faults, Translation};
use paramcheck_interface::PropertyId;
use paramcheck_program::command::{Commands, Names, Path, SlotName};
use paramcheck_program::evolution::State;
use paramcheck_program::expression::VariableId;
use paramcheck_program::expression::terms::TRUE;
use paramcheck_program::goal::{Assumptions, Atom, Claim, Goal, Modality, Unit};
use paramcheck_program::triple::{CounterId, TripleId};
use paramcheck_reference::Schedule;
use paramcheck_temporal::system::End;

use crate::language::LabsModel;
use crate::program::emulation::{self, AgentProgram};
use crate::program::engine::{Evidence, Step};
use crate::semantics::step::{Fairness, Label};

/// The commands for one property. Command `i` is triple `i`.
struct Translated<'a> {
    model: &'a LabsModel,
    property: PropertyId,
    program: AgentProgram,
    commands: Arc<Commands>,
    /// The step that each command stands for.
    labels: Vec<Label>,
}

/// Translates the system and the atoms of one property.
pub(super) fn translate<'a>(
    model: &'a LabsModel,
    property: PropertyId,
    faults: Faults,
    budget: &Budget,
) -> Result<Box<dyn Translation + 'a>, Declined> {
    // An automaton would take the messages within a step for steps.
    if model.rules.is_sync && !model.system.tuples.is_empty() {
        return Err(Declined::unsupported("only `explicit` checks this property under --sync"));
    }

    let goal = model.written(property).map_or(emulation::Goal::Fault, emulation::Goal::Atoms);
    let program = model.triples(goal, None, faults, budget)?;
    let mut commands = Commands::of_triples(&program.structure, Schedule::Any, budget)?;
    if let Some(fault) = &program.structure.fault {
        commands.fault = program.structure.on_slots(fault);
    }
    let mut labels = Vec::new();
    for (position, command) in commands.commands.iter_mut().enumerate() {
        let Some((label, is_fault)) = program.meaning(TripleId::new(position)) else {
            unreachable!("the joins come last")
        };
        labels.push(label.clone());
        if is_fault {
            command.fault = TRUE;
        }
    }
    Ok(Box::new(Translated { model, property, program, commands: Arc::new(commands), labels }))
}

impl Names for Translated<'_> {
    fn slot(&self, slot: VariableId) -> SlotName {
        let structure = &self.program.structure;
        if let Some(counter) = structure.counters.get(CounterId::new(slot.index())) {
            return SlotName {
                name: format!("{} at", counter.name),
                agent: Some(counter.agent),
                field: "at".to_owned(),
            };
        }
        let variable = &structure.variables[VariableId::new(slot.index() - structure.counters.len())];
        SlotName { name: variable.name.clone(), agent: variable.agent, field: variable.field.clone() }
    }

    fn step(&self, command: usize, _: &[i64]) -> String {
        let structure = &self.program.structure;
        let Some(action) = structure.triples[TripleId::new(command)].label() else {
            unreachable!("the joins come last")
        };
        format!(
            "{}: {}",
            self.model.system.agent_name(self.labels[command].agent()),
            structure.labels[action]
        )
    }
}

impl Translation for Translated<'_> {
    fn commands(&self) -> &Arc<Commands> {
        &self.commands
    }

    fn goal(&self, id: PropertyId, _: &Budget) -> Result<Goal, Declined> {
        let LabsModel { system, rules, .. } = self.model;
        let formula = if id == self.property {
            self.model.written(id).and_then(|written| written.to_ltl())
        } else {
            None
        };
        let formula =
            formula.ok_or_else(|| Declined::unsupported("this property has a program of its own"))?;
        let atoms =
            self.program.atoms().into_iter().map(|atom| Atom::holds(self.program.structure.on_slots(atom)));
        let claim = Claim { modality: Modality::Ltl, formula, atoms: atoms.collect() };

        let mut units = Vec::new();
        if rules.fairness != Fairness::None {
            for agent in system.agents.indices() {
                let commands = self.labels.iter().positions(|label| label.agent() == agent);
                let steps = commands.map(|command| (command, TRUE)).collect();
                units.push(Unit { name: system.agent_name(agent), fairness: rules.fairness, steps });
            }
        }
        Ok(Goal::Runs(claim, Assumptions { units, ..Assumptions::default() }))
    }

    fn confirm(&self, id: PropertyId, path: &Path, budget: &Budget) -> Confirmed {
        let cycle = if let End::Loop(from) = path.end { Some(from) } else { None };
        let mut evidence = Evidence { cycle, ..Evidence::default() };
        let mut label = None;
        for (slots, firing) in path.positions.iter().chain(cycle.map(|from| &path.positions[from])) {
            let values = slots[self.program.structure.counters.len()..].to_vec();
            let store = self.program.store(&self.model.system, &State { values, counters: Vec::new() });
            evidence.steps.push(Step { label, store });
            label = firing.as_ref().map(|firing| self.labels[firing.command].clone());
        }
        self.model.confirm(id, evidence, None, budget)
    }
}
