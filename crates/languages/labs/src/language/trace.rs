//! Conversion of LAbS runs to traces: stores become named variables, and steps become events.
//!
//! A trace records the whole store: values, pending messages, the order of timestamps, and the current turn.
//! It does not record process terms, so replay follows every term that matches.

use itertools::Itertools;
use paramcheck_interface::{Call, Change, Event, Field, Form, Participant, Selector, Trace, Value, Variable};
use paramcheck_text::reading::excerpt;
use paramcheck_text::source::Span;

use super::{INFO, LabsModel};
use crate::semantics::step::{Label, Schedule};
use crate::semantics::store::Store;
use crate::syntax::model::{AgentId, Element, System, TupleId};
use crate::syntax::number::Fault;
use crate::syntax::vocabulary;

/// The text for an undefined value.
pub(super) const UNDEFINED: &str = "undef";
/// The maximum number of characters of an action in the label of a step.
const MAX_ACTION_LENGTH: usize = 72;

/// The part of a store that a trace [`Variable`] represents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Slot {
    /// The agent that has the turn.
    Turn,
    /// A variable of the model, or an element of an array.
    Cell(usize),
    /// Whether the agent has a pending confirmation for the tuple.
    Confirm(AgentId, TupleId),
    /// Whether the agent has a pending propagation for the tuple.
    Propagate(AgentId, TupleId),
    /// The rank of the agent's timestamp among all copies of the tuple; the oldest is 0.
    Timestamp(AgentId, TupleId),
}

impl Slot {
    fn read(self, system: &System, store: &Store) -> Option<i64> {
        match self {
            Slot::Turn => i64::try_from(store.turn).ok(),
            Slot::Cell(cell) => store.cells[cell],
            Slot::Confirm(agent, tuple) => Some(store.confirms(system, agent, tuple).into()),
            Slot::Propagate(agent, tuple) => Some(store.propagates(system, agent, tuple).into()),
            Slot::Timestamp(agent, tuple) => Some(store.rank(system, agent, tuple).into()),
        }
    }

    /// Converts a value of this slot to its form in a trace.
    pub(super) fn value(self, number: Option<i64>) -> Value {
        match (self, number) {
            (_, None) => Value::Text(UNDEFINED.to_owned()),
            (Slot::Confirm(..) | Slot::Propagate(..), Some(flag)) => Value::Bool(flag != 0),
            (_, Some(number)) => Value::Int(number),
        }
    }

    fn variable(self, system: &System) -> Variable {
        let of_tuple = |what, agent, tuple| (Some(agent), format!("{what}({})", tuple_name(system, tuple)));
        let (agent, name) = match self {
            Slot::Turn => (None, "turn()".to_owned()),
            Slot::Cell(cell) => system.cell_name(cell),
            Slot::Confirm(agent, tuple) => of_tuple("confirm", agent, tuple),
            Slot::Propagate(agent, tuple) => of_tuple("propagate", agent, tuple),
            Slot::Timestamp(agent, tuple) => of_tuple("timestamp", agent, tuple),
        };
        let agent = agent.map(|agent| system.agent_name(agent)).unwrap_or_default();
        let internal = !matches!(self, Slot::Cell(_));
        Variable { agent, name: Some(name), internal, path: self.path(system), ..Variable::default() }
    }

    /// Computes [`Variable::path`].
    fn path(self, system: &System) -> Vec<Selector> {
        let mut path = Vec::new();
        if let Slot::Cell(cell) = self
            && let Some(Element { owner, variable, position }) = system.element_in(cell)
        {
            if let Some(agent) = owner {
                path.push(Selector::Name(system.kinds[system.agents[agent]].name.clone()));
                path.push(Selector::Index(Value::Text(system.agent_name(agent))));
            }
            path.push(Selector::Name(variable.name.clone()));
            path.extend(
                variable.indices(position).into_iter().map(|index| Selector::Index(Value::Int(index as i64))),
            );
        }
        path
    }
}

/// A converter from the stores and steps of one model to traces.
pub(super) struct Recorder<'a> {
    pub(super) model: &'a LabsModel,
    /// The variables of a trace: first the global ones, then those of each agent.
    pub(super) slots: Vec<Slot>,
    /// See [`Trace::max_steps`].
    pub(super) max_steps: Option<usize>,
}

impl<'a> Recorder<'a> {
    pub(super) fn new(model: &'a LabsModel) -> Self {
        let system = &model.system;
        let mut slots = Vec::from_iter((model.rules.schedule != Schedule::Free).then_some(Slot::Turn));
        slots.extend((0..system.environment.iter().map(|variable| variable.size()).sum()).map(Slot::Cell));
        for (agent, kind) in system.agents.enumerate() {
            let first = system.first_cells[agent];
            let kind = &system.kinds[*kind];
            slots.extend((first..first + kind.cells).map(Slot::Cell));
            for (tuple, _) in
                system.tuples.enumerate().filter(|(_, tuple)| kind.stigmergies.contains(&tuple.stigmergy))
            {
                slots
                    .extend([Slot::Confirm, Slot::Propagate, Slot::Timestamp].map(|slot| slot(agent, tuple)));
            }
        }
        Recorder { model, slots, max_steps: None }
    }

    pub(super) fn header(&self) -> Trace {
        let variables = self.slots.iter().map(|slot| slot.variable(&self.model.system)).collect();
        Trace { max_steps: self.max_steps, ..Trace::new(INFO.name, self.model.settings.clone(), variables) }
    }

    pub(super) fn values(&self, store: &Store) -> Vec<Value> {
        self.slots.iter().map(|slot| slot.value(slot.read(&self.model.system, store))).collect()
    }

    /// Whether a store has the values that a log gives.
    pub(super) fn has(&self, store: &Store, given: &[Change]) -> bool {
        given.iter().all(|Change { variable, value }| {
            let slot = self.slots[*variable];
            value.denotes(&slot.value(slot.read(&self.model.system, store)))
        })
    }

    pub(super) fn changes<'s>(&'s self, from: &'s Store, to: &'s Store) -> impl Iterator<Item = Change> + 's {
        let system = &self.model.system;
        self.slots.iter().enumerate().filter_map(move |(variable, slot)| {
            let new = slot.read(system, to);
            (new != slot.read(system, from)).then(|| Change { variable, value: slot.value(new) })
        })
    }

    /// The call of a step: the text of its action at `span`, and its `agent`.
    pub(super) fn call(&self, label: &Label, span: Option<Span>) -> Call {
        let agent = Value::Text(self.model.system.agent_name(label.agent()));
        Call { action: self.model.action(label, span), arguments: vec![Field::new("agent", agent)] }
    }

    /// The event of a step between two stores. `span` is the source position of its action.
    pub(super) fn event(&self, label: &Label, span: Option<Span>, from: &Store, to: &Store) -> Event {
        let system = &self.model.system;
        let actor = label.agent();
        let adopts = |agent: AgentId, tuple: TupleId| {
            let rank = |store: &Store, agent| store.rank(system, agent, tuple);
            rank(from, agent) < rank(from, actor) && rank(to, agent) == rank(to, actor)
        };
        let receivers = match *label {
            // With `--sync`, an action changes the copies of other agents too.
            Label::Act(_) if self.model.rules.is_sync => {
                let is_changed = |&(agent, kind): &(AgentId, _)| {
                    let cells =
                        system.first_cells[agent]..system.first_cells[agent] + system.kinds[kind].cells;
                    agent != actor && from.cells[cells.clone()] != to.cells[cells]
                };
                let agents = system.agents.enumerate().map(|(agent, kind)| (agent, *kind));
                agents.filter(is_changed).map(|(agent, _)| agent).collect()
            }
            Label::Act(_) => Vec::new(),
            Label::Propagate(_, tuple) | Label::Confirm(_, tuple) => {
                system.holders(tuple).filter(|agent| adopts(*agent, tuple)).collect()
            }
        };
        let receivers = receivers.into_iter().map(|agent| system.agent_name(agent)).collect_vec();
        let name = system.agent_name(actor);
        let action = self.model.action(label, span);
        let arrow = if receivers.is_empty() { "" } else { " -> " };
        let text = format!("{name}: {action}{arrow}{}", receivers.join(", "));
        let form = if receivers.is_empty() { Form::Local } else { Form::Message };
        let others = receivers.into_iter().map(|agent| Participant { agent, action: String::new() });
        let participants = std::iter::once(Participant { agent: name, action }).chain(others).collect();
        Event { label: text, participants, form, span, ..Event::default() }
    }
}

impl LabsModel {
    /// The text of a message, or of the action at `span`.
    fn action(&self, label: &Label, span: Option<Span>) -> String {
        match (label, span) {
            (Label::Propagate(_, tuple), _) => format!("propagate({})", tuple_name(&self.system, *tuple)),
            (Label::Confirm(_, tuple), _) => format!("confirm({})", tuple_name(&self.system, *tuple)),
            (Label::Act(_), None) => "acts".to_owned(),
            (Label::Act(_), Some(span)) => {
                let mut text = excerpt(vocabulary::Labs, &self.source.text, span);
                if let Some((cut, _)) = text.char_indices().nth(MAX_ACTION_LENGTH) {
                    text.replace_range(cut.., "…");
                }
                // A silent step replaces a conditional process whose guard is false.
                match self.system.guards.iter().any(|guard| guard.span == span) {
                    true => format!("Skip, as `{text}` is false"),
                    false => text,
                }
            }
        }
    }

    /// Describes a runtime error in a step.
    pub(super) fn step_fault(&self, fault: Fault, label: &Label, span: Option<Span>) -> String {
        let agent = self.system.agent_name(label.agent());
        let action = self.action(label, span);
        format!("{} in the step of {agent}: {action}", fault_name(fault))
    }
}

pub(super) fn fault_name(fault: Fault) -> &'static str {
    match fault {
        Fault::Overflow => "overflow",
        Fault::ZeroDivisor => "division by zero",
        Fault::Index => "index out of range",
        Fault::NoAgent => "invalid agent id",
    }
}

fn tuple_name(system: &System, tuple: TupleId) -> String {
    system.tuples[tuple].variables.iter().map(|name| &system.names[*name].text).join(", ")
}
