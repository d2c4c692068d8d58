//! Translates a system to guarded commands, whose paths map back to runs of the system.
//!
//! - Locations and locals become slots, unless they are constant ([`fields`]).
//! - A send is one command, with the receivers' updates as conditional effects. A supply has one command for each `GET`
//!   ([`steps`]).
//! - A runtime error is a fault of the state, which then has no steps.

use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Budget;
use paramcheck_checker::{Declined, Integers};
use paramcheck_program::command::{Command, Commands, Firing, Member, Names, SlotName, Symmetry, Values};
use paramcheck_program::expression::define::Definitions;
use paramcheck_program::expression::logic::{all, any};
use paramcheck_program::expression::{Expression, Variable, VariableId};
use paramcheck_program::{Structure, evolution};
use paramcheck_temporal::system::Fairness;

use super::machine::{CommandId, FieldId, Machine};
use super::symmetry::Classes;
use super::values;
use crate::semantics::initial::InitialStates;
use crate::semantics::step::{Executed, State};
use crate::syntax::model::{InstanceId, System};

mod fields;
mod steps;

/// The meaning of a property.
#[derive(Clone, Copy, Debug)]
pub enum Goal {
    /// Whether the property at this position holds in all fair runs.
    Spec(usize, Fairness),
    /// Whether a deadlock is reachable.
    Deadlock,
    /// Whether a runtime error is reachable.
    Fault,
    /// A SPEC that has no meaning, because it names an instance that has been removed.
    Skipped,
}

impl Goal {
    /// Returns the name that identifies the goal in programs and requests: `spec_3`, `deadlock` or `fault`.
    pub fn name(self) -> String {
        match self {
            Goal::Spec(position, _) => super::smv::name_of(position),
            Goal::Deadlock => "deadlock".to_owned(),
            Goal::Fault => "fault".to_owned(),
            Goal::Skipped => "skipped".to_owned(),
        }
    }
}

type Built<T> = Result<T, Declined>;

fn too_large() -> Declined {
    Declined::unsupported("the program would be too large")
}

/// The meaning of a guarded command in the system.
pub(super) struct Step {
    label: String,
    /// The commands of the model that it may execute. The producer's comes first, and those of one instance are adjacent.
    pub(super) roles: Vec<Role>,
    /// For a send, the condition that its conditions or its data cause a runtime error.
    pub(super) offer_fails: Expression,
}

/// A command of the model that may take part in a step.
pub(super) struct Role {
    pub(super) command: CommandId,
    /// The condition that it can take part.
    pub(super) is_ready: Expression,
    /// The condition that it does take part, which may read a choice.
    pub(super) is_taken: Expression,
}

/// A system as guarded commands, with the mapping back.
pub(crate) struct Program<'a> {
    /// The commands.
    pub commands: Arc<Commands>,
    /// Whether every fault is an overflow of 64 bits, which takes billions of additions.
    pub only_overflows_late: bool,
    pub(super) system: &'a System,
    pub(super) machine: Machine,
    /// The meaning of each command.
    pub(super) steps: Vec<Step>,
    /// For each field, its slot or its constant value.
    pub(super) fields: IndexVec<FieldId, Expression>,
    pub(super) classes: Classes,
    /// The slots and the commands of each instance.
    members: IndexVec<InstanceId, Member>,
    /// The slots as variables, and the definitions.
    declarations: Structure,
}

impl<'a> Program<'a> {
    /// Translates a system that has an initial state, for an engine with these `integers`.
    ///
    /// # Errors
    /// The system is too large or needs other integers, or the budget is exhausted.
    pub(crate) fn new(
        system: &'a System,
        initial: &InitialStates,
        integers: Integers,
        budget: &Budget,
    ) -> Built<Self> {
        let machine = Machine::new(system);
        let mut builder = Builder {
            system,
            machine: &machine,
            integers,
            budget,
            definitions: Definitions::for_commands(Structure::default()),
            may_define: false,
            fields: IndexVec::new(),
            slots: IndexVec::new(),
            commands: Vec::new(),
            steps: Vec::new(),
            faults: Vec::new(),
            only_overflows_late: true,
            size: 0,
        };

        let possible = values::Values::new(system);
        let mut members = IndexVec::new();
        let mut conditions = Vec::new();
        for id in system.instances.indices() {
            let first = builder.slots.len();
            conditions.push(builder.declare(id, initial.of(id), &possible)?);
            members.push(Member { slots: first..builder.slots.len(), commands: 0..0 });
        }

        builder.may_define = true;
        for id in system.instances.indices() {
            let first = builder.commands.len();
            builder.produce(id)?;
            members[id].commands = first..builder.commands.len();
        }

        let Builder { definitions, fields, slots, commands, steps, faults, only_overflows_late, .. } =
            builder;
        let declarations = definitions.structure;
        let starts = declarations
            .variables
            .iter()
            .map(|variable| Values::Listed(variable.initial.iter().collect()))
            .collect();
        let commands = Arc::new(Commands {
            definitions: declarations.definitions.clone(),
            fault: any(faults),
            ..Commands::new(slots, Command::initial(starts, &all(conditions)), commands)
        });
        let classes = Classes::new(system, initial);
        Ok(Program {
            commands,
            only_overflows_late,
            system,
            machine,
            steps,
            fields,
            classes,
            members,
            declarations,
        })
    }

    /// Returns the interchangeable instances, except those that are `named`.
    pub(crate) fn symmetry(&self, named: &[InstanceId]) -> Symmetry {
        let mut symmetry = Symmetry::new();
        for class in &self.classes.members {
            let others = class.iter().filter(|id| !named.contains(id));
            symmetry.push(others.map(|id| self.members[*id].clone()).collect());
        }
        symmetry
    }

    /// Returns the state of the reference semantics in which the slots have these values.
    pub(crate) fn state(&self, slots: &[i64]) -> State {
        let value = self.evaluator(slots.to_vec());
        let mut state = State { locations: Vec::new(), locals: Vec::new() };
        for (id, unit) in self.machine.units.enumerate() {
            let locals = self.system.agent_of(id).locals.indices();
            state.locations.push(value(&self.fields[unit.base]) as usize);
            state.locals.push(locals.map(|local| value(&self.fields[unit.local(local)])).collect());
        }
        state
    }

    /// Returns the commands of the model that a step executes, beginning with the producer's.
    pub(crate) fn executed(&self, slots: &[i64], step: &Firing) -> Vec<Executed> {
        let value = self.evaluator([slots, &step.choices].concat());
        let taken = self.steps[step.command].roles.iter().filter(|role| value(&role.is_taken) != 0);
        taken.map(|role| self.machine.locate(role.command)).collect_vec()
    }

    fn evaluator(&self, values: Vec<i64>) -> impl Fn(&Expression) -> i64 {
        let state = evolution::State { counters: Vec::new(), values };
        // Only a run in mathematical integers can overflow here. The reference semantics then rejects it.
        move |expression| self.declarations.value(expression, &state).unwrap_or_default()
    }
}

impl Names for Program<'_> {
    fn slot(&self, slot: VariableId) -> SlotName {
        let Variable { name, agent, field, .. } = &self.declarations.variables[slot];
        SlotName { name: name.clone(), agent: *agent, field: field.clone() }
    }

    fn step(&self, command: usize, _: &[i64]) -> String {
        self.steps[command].label.clone()
    }
}

/// A program under construction.
struct Builder<'e> {
    system: &'e System,
    machine: &'e Machine,
    integers: Integers,
    budget: &'e Budget,
    definitions: Definitions,
    /// Whether expressions get names. Those of initial conditions must not.
    may_define: bool,
    fields: IndexVec<FieldId, Expression>,
    slots: IndexVec<VariableId, Values>,
    commands: Vec<Command>,
    steps: Vec<Step>,
    /// The conditions under which a state has a runtime error.
    faults: Vec<Expression>,
    only_overflows_late: bool,
    /// The number of roles in all steps.
    size: usize,
}

impl Builder<'_> {
    /// Defines a name for `expression`, with the prefix `what`.
    fn named(&mut self, what: &str, expression: Expression) -> Built<Expression> {
        if !self.may_define || expression.operands().is_empty() {
            return Ok(expression);
        }
        let name = format!("{what}_{}", self.definitions.structure.definitions.len());
        self.definitions.named(&name, expression).map_err(|_| too_large())
    }
}
