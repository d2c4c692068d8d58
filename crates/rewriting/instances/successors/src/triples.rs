//! The transition triples of an instance, with its names and its safety properties.
//!
//! Variable `i` of the structure is slot `i`, and its states correspond one to one to those of the instance. For export,
//! `numerals` changes the variables.

mod numerals;

use itertools::Itertools;
use numerals::Numerals;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_program::Structure;
use paramcheck_program::command::{Commands, Names, SlotName};
use paramcheck_program::encode::{Encoder, Meaning, NoEncoding, Shape, global_triple};
use paramcheck_program::expression::logic::{any, not};
use paramcheck_program::expression::terms::FALSE;
use paramcheck_program::expression::{Expression, VariableId};
use paramcheck_program::goal::StateCondition;
use paramcheck_program::query::Condition;
use paramcheck_program::triple::{Action, TripleId};
use paramcheck_rewriting_protocol::instance::{Instance, NotBuilt, SlotId, reference};
use paramcheck_rewriting_protocol::model::NONE;
use paramcheck_rewriting_protocol::semantics::{Origin, UNIT};
use paramcheck_rewriting_protocol::temporal::Label;

use crate::ground;

/// The maximum number of combinations of initial values that the interpreter of triples enumerates.
const MAX_COMBINATIONS: usize = 1 << 20;

/// The triples of an instance.
pub struct Triples {
    /// The structure. It has no agents, and counts as terminated wherever being stuck is not a deadlock.
    pub structure: Structure,
    /// For each step, the position of its command. The steps precede the other triples.
    pub commands: IndexVec<TripleId, usize>,
    /// The condition that some step has a fault.
    fault: Expression,
    /// The change of variables, if they are no longer the slots.
    numerals: Option<Numerals>,
}

impl Triples {
    /// Encodes the `commands` of an instance. Initial values for which an `init` condition has a fault are excluded.
    ///
    /// # Errors
    /// The structure is too large, or the budget is exhausted.
    pub fn new(
        instance: &Instance<'_>,
        commands: &Commands,
        labels: &[Label],
        budget: &Budget,
    ) -> Result<Triples, NotBuilt> {
        let system = Commands { initial: ground::initial(instance, budget)?, ..commands.clone() };
        let names = InstanceNames { instance, labels };
        let mut encoder = Encoder::new(&system, &names, Shape::Prefix, budget).map_err(not_built)?;
        let mut faults = Vec::new();
        for step in encoder.steps().map_err(not_built)? {
            faults.push(step.fault);
            encoder.add(step.draft);
        }
        let fault = any(faults.into_iter().unique());

        let notes = notes(instance, &encoder);
        let (structure, decoding) = encoder.finish(Vec::new()).map_err(not_built)?;
        let termination = Some(any([system.is_terminated, fault.clone()]));
        let commands = decoding.meanings.iter().map(|meaning| match meaning {
            Meaning::Step(command, _) => *command,
            _ => unreachable!("only steps were added"),
        });
        let structure = Structure { notes, termination, ..structure };
        Ok(Triples { structure, commands: commands.collect(), fault, numerals: None })
    }

    /// Lets the variables hold natural numbers as themselves. They are then no longer the slots of `instance`.
    #[must_use]
    pub fn with_numerals(mut self, instance: &Instance<'_>) -> Triples {
        assert!(self.numerals.is_none(), "the variables are the slots");
        if instance.protocol.has_value_sorts() {
            self.numerals = Some(Numerals::apply(instance, &mut self.structure));
            self.fault = self.over_variables(self.fault.clone());
        }
        self
    }

    /// Adds a step with this label that changes nothing, and is enabled where a condition on slots holds.
    pub fn add_loop(&mut self, label: String, condition: Expression) {
        let action = Action::Step(self.structure.labels.push(label));
        let guard = self.over_variables(condition);
        self.structure.triples.push(global_triple(action).with_data(guard, Vec::new()));
    }

    /// Adds a step with this label that changes nothing, and is enabled where some step has a fault.
    pub fn add_fault_loop(&mut self, label: String) {
        assert!(self.numerals.is_none(), "the variables are the slots");
        if self.fault != FALSE {
            self.add_loop(label, self.fault.clone());
        }
    }

    /// Lets the written programs fail where some step has a fault.
    #[must_use]
    pub fn with_failing_faults(mut self) -> Triples {
        self.structure.fault = (self.fault != FALSE).then(|| self.fault.clone());
        self
    }

    /// Translates a condition on slots.
    fn over_variables(&self, condition: Expression) -> Expression {
        match &self.numerals {
            Some(numerals) => numerals.rewritten(&condition),
            None => condition,
        }
    }

    /// Returns the condition that some step has a fault.
    pub fn fault(&self) -> Condition {
        Condition::Holds(self.fault.clone())
    }

    /// Translates an error condition.
    pub fn error(&self, StateCondition { if_dead, if_live }: StateCondition) -> Condition {
        let [if_dead, if_live] = [if_dead, if_live].map(|condition| self.over_variables(condition));
        if if_dead == if_live {
            return Condition::Holds(if_live);
        }
        let is_dead = Condition::And(vec![Condition::Stuck, Condition::Holds(not(self.fault.clone()))]);
        let is_live = Condition::Not(Box::new(is_dead.clone()));
        let cases = [(is_dead, if_dead), (is_live, if_live)].into_iter().filter(|(_, error)| *error != FALSE);
        Condition::Or(
            cases.map(|(case, error)| Condition::And(vec![case, Condition::Holds(error)])).collect(),
        )
    }

    /// Checks that the initial states can be enumerated, as replaying and exploring the triples require.
    ///
    /// # Errors
    /// There are too many combinations of initial values.
    pub fn check_enumerable(&self) -> Result<(), NotBuilt> {
        let counts = self.structure.variables.iter().map(|variable| variable.initial.len());
        if counts.fold(1, usize::saturating_mul) > MAX_COMBINATIONS {
            return Err(NotBuilt::TooLarge("combinations of initial values"));
        }
        Ok(())
    }
}

/// The names of an instance's slots and steps.
pub struct InstanceNames<'a> {
    /// The instance.
    pub instance: &'a Instance<'a>,
    /// The label of each command.
    pub labels: &'a [Label],
}

impl Names for InstanceNames<'_> {
    fn slot(&self, slot: VariableId) -> SlotName {
        let instance = self.instance;
        let id = SlotId::new(slot.index());
        SlotName {
            name: instance.slot_name(id).replace('[', ".").replace(", ", ".").replace(']', ""),
            agent: instance.slots[id].owner.map(|owner| owner.index() as u32),
            field: instance.protocol.variables[instance.slots[id].variable].name.clone(),
        }
    }

    /// Names a step as a trace does. The first `values` are those of the parameters that are not components.
    fn step(&self, command: usize, values: &[i64]) -> String {
        let command = &self.labels[command];
        let origin = command.origin;
        let parameters = match origin {
            Origin::Action(action) => &self.instance.protocol.actions[action].parameters[..],
            Origin::Interaction(_) => &[],
        };
        let mut components = command.arguments.iter().copied();
        let mut values = values.iter().copied();
        let arguments = parameters.iter().filter_map(|parameter| match parameter.ty.sort() {
            _ if parameter.ty.component().is_some() => components.next().map(reference),
            Some(_) => values.next().map(|value| if value == NONE { NONE } else { value * UNIT }),
            None => values.next(),
        });
        self.instance.origin_name(None, origin, &arguments.collect_vec())
    }
}

/// Explains the numbers that the variables hold.
fn notes(instance: &Instance<'_>, encoder: &Encoder<'_>) -> String {
    const PER_LINE: usize = 6;
    let mut text = "values:    none = -1, false = 0, true = 1\n".to_owned();
    let components = instance.net.components().enumerate().filter(|(id, _)| !instance.is_number(*id));
    let has_references = instance.protocol.variables.iter().any(|variable| variable.ty.component().is_some());
    let mut entries = instance.protocol.symbols.iter().cloned().enumerate().collect_vec();
    if has_references {
        entries.extend(components.map(|(id, component)| (id.index(), component.name.clone())));
    }
    for line in &entries.iter().map(|(value, name)| format!("{name} = {value}")).chunks(PER_LINE) {
        text += &format!("           {}\n", line.format(", "));
    }
    text + &sort_notes(instance, encoder)
}

/// States the number of values of each sort, as lines of a header.
fn sort_notes(instance: &Instance<'_>, encoder: &Encoder<'_>) -> String {
    let counts = instance
        .protocol
        .sorts
        .enumerate()
        .map(|(id, sort)| (sort, encoder.value_count(Idx::new(id.index()))));
    let used = counts.filter(|(_, count)| *count > 0);
    let counts = used.map(|(sort, count)| format!("{} = 0..{}", sort.name, count - 1)).join(", ");
    if counts.is_empty() {
        return counts;
    }
    format!(
        "bounds:    {counts}\n           These bounds are exact: after each step, the join triple renumbers the values in \
         use,\n           so that there is room for every new value that a step can choose.\n"
    )
}

fn not_built(reason: NoEncoding) -> NotBuilt {
    match reason {
        NoEncoding::TooLarge(what) => NotBuilt::TooLarge(what),
        NoEncoding::Stopped(stop) => NotBuilt::Stopped(stop),
    }
}
