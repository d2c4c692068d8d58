//! The names of values, slots and steps in traces.

use itertools::Itertools;
use paramcheck_rewriting_rules::quantified_interaction::Quantifier;
use paramcheck_text::value::Witness;

use super::{Origin, Step, UNIT};
use crate::instance::{Instance, Participant, SlotId, State, component};
use crate::model::{Domain, Local, NONE, SortId, Type};
use crate::numbers::Number;
use crate::print::subscript;

/// The largest number in the name of an opaque or ordered value. Up to it, an `f64` is exact for all fractions.
const MAX_NUMBER: f64 = (1 << 20) as f64;

impl Instance<'_> {
    /// Returns the `values` of quantified `names` as the user has written these, as in `m = grant {to: Node#1}`.
    pub fn bindings(&self, names: &[Local], values: &[i64]) -> Vec<Witness> {
        let mut leaves = names.iter().zip(values).map(|(name, value)| self.data(&name.ty, *value));
        let mut bindings = Vec::new();
        while leaves.len() > 0 {
            let first = &names[names.len() - leaves.len()];
            match &first.whole {
                Some(whole) if whole.flat.ty.leaves().len() <= leaves.len() => {
                    bindings.push(Witness::named(&whole.name, whole.flat.value(&mut leaves)));
                }
                _ => bindings.extend(leaves.next().map(|value| Witness::named(&first.name, value))),
            }
        }
        bindings
    }

    /// Formats a value, as in `true`, `3`, `idle`, `Cache#2` or `Data#1`. An ordered value that was chosen between
    /// two others has a fraction, as in `Id#1.5`.
    pub fn value_name(&self, ty: &Type, value: i64) -> String {
        match &ty.domain {
            Domain::Bool | Domain::Range { .. } | Domain::Enumeration(_) => {
                self.protocol.constant_name(ty, value)
            }
            Domain::Subset(member) => {
                let members = self.members_of(ty, value).into_iter();
                format!("{{{}}}", members.map(|value| self.value_name(member, value)).format(", "))
            }
            Domain::Sort(sort) if value != NONE => match Number::decoded(value) {
                Some(number) => number.to_string(),
                None => format!("{}#{}", self.protocol.sorts[*sort].name, value as f64 / UNIT as f64),
            },
            _ if value == NONE => "none".to_owned(),
            _ if self.protocol.is_unbounded_number(ty) => (value - self.zero(ty)).to_string(),
            Domain::Component(sort) if let Some(span) = self.span(ty) => {
                format!("{}#{}", self.protocol.architecture.types[*sort].name, value - span.start + 1)
            }
            _ => component(value).map_or("none".to_owned(), |id| self.net.components()[id].name.clone()),
        }
    }

    /// Returns the value of `ty` that has this name.
    pub fn value_named(&self, ty: &Type, name: &str) -> Option<i64> {
        match ty.domain {
            Domain::Range { .. } => name.parse().ok().filter(|value| ty.contains(*value)),
            _ if name != "none" && self.protocol.is_unbounded_number(ty) => {
                self.reference_to(ty, name.parse().ok()?)
            }
            Domain::Sort(sort) if name != "none" => self.sort_value_named(sort, name),
            _ => self.values(ty).find(|value| self.value_name(ty, *value) == name),
        }
    }

    /// Returns the value of a sort that has this name.
    pub fn sort_value_named(&self, sort: SortId, name: &str) -> Option<i64> {
        if let Some(ty) = self.number_type(sort) {
            return Number::parse(name).filter(|number| ty.contains(*number)).map(Number::encoded);
        }
        let number: f64 =
            name.strip_prefix(self.protocol.sorts[sort].name.as_str())?.strip_prefix('#')?.parse().ok()?;
        Some((number * UNIT as f64) as i64).filter(|value| *value > 0 && number <= MAX_NUMBER)
    }

    /// Formats the indices of a slot.
    pub(super) fn index_names(&self, slot: SlotId) -> Vec<String> {
        let slot = &self.slots[slot];
        let types = &self.protocol.variables[slot.variable].indices;
        types.iter().zip(&slot.indices).map(|(ty, index)| self.value_name(ty, *index)).collect()
    }

    /// Returns the name of a slot without its owner, as in `seen[Proc#2]`. A set is named like a Boolean array.
    pub fn element_name(&self, slot: SlotId) -> String {
        let variable = self.slots[slot].variable;
        let indices = self.index_names(slot);
        self.protocol.part_text(variable, &indices)
            + &subscript(&indices[self.protocol.dimensions(variable)..])
    }

    /// Returns the name of a slot, as in `Proc#1.seen[Proc#2]`.
    pub fn slot_name(&self, slot: SlotId) -> String {
        match self.slots[slot].owner {
            Some(owner) => format!("{}.{}", self.net.components()[owner].name, self.element_name(slot)),
            None => self.element_name(slot),
        }
    }

    /// Like [`Instance::slot_name`], for the element with this `key` if the slot holds the cells of a sequence.
    pub(super) fn place_name(&self, slot: SlotId, key: &[i64]) -> String {
        let [position] = key else { return self.slot_name(slot) };
        let indices = [self.index_names(slot), vec![position.to_string()]].concat();
        let owner = self.slots[slot].owner.map(|owner| format!("{}.", self.net.components()[owner].name));
        owner.unwrap_or_default() + &self.protocol.part_text(self.slots[slot].variable, &indices)
    }

    /// Returns the name of a step from `state`: `accept(Cache#2)`, `Thread#1 idle -> swap with j = Thread#2` or
    /// `take(Pool#1) start(Worker#1) all hush`.
    pub fn step_name(&self, state: &State, step: &Step) -> String {
        self.origin_name(Some(state), step.origin, &step.arguments)
    }

    /// Like [`Instance::step_name`]. Without a state, a transition is named with all its source states.
    pub fn origin_name(&self, state: Option<&State>, origin: Origin, arguments: &[i64]) -> String {
        let system = &self.protocol.architecture;
        match origin {
            Origin::Action(id) => {
                let action = &self.protocol.actions[id];
                let values = action
                    .parameters
                    .iter()
                    .zip(arguments)
                    .map(|(parameter, value)| self.value_name(&parameter.ty, *value));
                let (names, values): (Vec<_>, Vec<_>) =
                    self.protocol.written_arguments(id, values.collect()).into_iter().unzip();

                let state_slot = match arguments.first() {
                    Some(first) if action.arrow.is_some() => {
                        component(*first).and_then(|owner| self.state_slot(owner))
                    }
                    _ => None,
                };
                let (Some(arrow), Some(state_slot)) = (&action.arrow, state_slot) else {
                    let sums = self.protocol.numbers.sums_of(&action.name).len();
                    return format!("{}({})", action.name, values.iter().dropping_back(sums).format(", "));
                };

                let arrow = state.map_or(action.name.clone(), |state| {
                    let from = self.protocol.symbol(state[state_slot]);
                    format!(
                        "{from} -> {}",
                        arrow.to.map_or(from, |to| &system.types[arrow.owner].states[to].name)
                    )
                });
                let others =
                    names.iter().zip(&values).skip(1).map(|(name, value)| format!("{name} = {value}"));
                let with = if values.len() > 1 { " with " } else { "" };
                // If the transition is one of a net too, it has the same name as there.
                let colon = if self.protocol.has_only_plain_transitions() { ":" } else { "" };
                format!("{}{colon} {arrow}{with}{}", values[0], others.format(", "))
            }

            Origin::Interaction(id) => {
                let interaction = &self.interactions[id];
                let rule = self.net.tree().nodes[interaction.node].rule;
                let written = &system.rules[rule].interactions[interaction.written];
                let listed = interaction
                    .participants
                    .iter()
                    .take(written.participants.len() + written.picked().count());
                let listed = listed.map(|Participant { component, port }| {
                    format!("{}({})", system.ports[*port], self.net.components()[*component].name)
                });
                let all = written.quantified.iter().filter(|term| term.quantifier == Quantifier::All);
                listed.chain(all.map(|term| format!("all {}", system.ports[term.port]))).join(" ")
            }
        }
    }
}
