//! Renames the steps and the initial state of a run, so that they can be tried in a smaller instance.
//!
//! The components and opaque values that the run uses most are kept, in their order. Numbers are lowered to the new bounds.
//! The result is only a proposal, which the reference semantics has to confirm.

use std::cmp::Reverse;

use itertools::Itertools;
use paramcheck_base::limits::Stop;
use paramcheck_rewriting_protocol::instance::{
    Instance, InteractionId, Participant, SlotId, State, component, reference,
};
use paramcheck_rewriting_protocol::model::{Domain, NONE, Type};
use paramcheck_rewriting_protocol::semantics::{Halt, Interpreter, Origin, UNSET};
use paramcheck_rewriting_rules::component::{PortId, TypeId};
use paramcheck_rewriting_unfolding::net::ComponentId;
use rustc_hash::FxHashMap;

use crate::random::trail::{Move, Trail};
use crate::random::walker::Kind;

/// A component or an opaque value, by its type and its reference.
type Member = (TypeId, i64);

/// A partial map from the values and steps of one instance to those of another.
pub(super) struct Renaming<'a> {
    old: &'a Instance<'a>,
    new: &'a Instance<'a>,
    members: FxHashMap<Member, i64>,
    /// The interactions of the new instance, by their declaration and their participants.
    interactions: FxHashMap<(Kind, Vec<(ComponentId, PortId)>), InteractionId>,
}

impl<'a> Renaming<'a> {
    /// Chooses the renaming that keeps the most of `trail`, which is a run of the `old` instance.
    pub(super) fn new(old: &'a Instance<'a>, new: &'a Instance<'a>, trail: &Trail) -> Self {
        let uses = uses(old, trail);
        let mut members = FxHashMap::default();
        for id in old.protocol.architecture.types.indices() {
            let ty = &Type::from(Domain::Component(id));
            if old.protocol.is_unbounded_number(ty) {
                continue;
            }

            let by_use = old.values(ty).sorted_by_key(|value| Reverse(uses.get(&(id, *value))));
            let kept = by_use.take(new.values(ty).count()).sorted();
            members.extend(kept.map(|value| (id, value)).zip(new.values(ty)));
        }

        let mut interactions = FxHashMap::default();
        for (id, interaction) in new.interactions.enumerate() {
            let participants = interaction.participants.iter().map(|it| (it.component, it.port)).collect();
            interactions.insert((Kind::of(new, Origin::Interaction(id)), participants), id);
        }
        Renaming { old, new, members, interactions }
    }

    /// Returns the counterpart of a component, unless it has been dropped.
    pub(super) fn component(&self, id: ComponentId) -> Option<ComponentId> {
        component(*self.members.get(&(self.old.type_of(id), reference(id)))?)
    }

    fn value(&self, ty: &Type, value: i64) -> Option<i64> {
        match &ty.domain {
            _ if ty.is_optional && value == NONE => Some(NONE),
            Domain::Component(_) if self.old.protocol.is_unbounded_number(ty) => {
                let (least, greatest) = self.new.numbers(ty).into_inner();
                Some((value - self.old.zero(ty) + self.new.zero(ty)).clamp(least, greatest))
            }
            Domain::Component(id) => self.members.get(&(*id, value)).copied(),
            Domain::Subset(member) => {
                let kept = self
                    .old
                    .members_of(ty, value)
                    .into_iter()
                    .filter_map(|old| self.value(member, old))
                    .collect_vec();
                Some(self.new.values(member).positions(|new| kept.contains(&new)).map(|bit| 1 << bit).sum())
            }
            _ => Some(value),
        }
    }

    /// Renames a slot and its value. A table has no counterpart.
    fn assignment(&self, id: SlotId, value: i64) -> Option<(SlotId, i64)> {
        let slot = &self.old.slots[id];
        if self.old.has_tables(slot.variable) || self.new.has_tables(slot.variable) {
            return None;
        }

        let owner = match slot.owner {
            Some(owner) => Some(self.component(owner)?),
            None => None,
        };
        let indices = self.old.protocol.variables[slot.variable].indices.iter().zip(&slot.indices);
        let indices: Vec<i64> = indices.map(|(ty, index)| self.value(ty, *index)).collect::<Option<_>>()?;

        let renamed = self.new.slot(slot.variable, owner, &indices)?;
        let value = self.value(self.old.slot_type(id), value)?;
        self.new.slot_type(renamed).contains(value).then_some((renamed, value))
    }

    /// Returns the counterpart of a step, unless it needs something that has been dropped.
    pub(super) fn renamed(&self, taken: &Move) -> Option<Move> {
        let changes =
            taken.changes.iter().filter_map(|(slot, value)| self.assignment(*slot, *value)).collect();
        let mut arguments = Vec::new();
        let origin = match taken.origin {
            Origin::Action(id) => {
                for (parameter, value) in
                    self.old.protocol.actions[id].parameters.iter().zip_eq(&taken.arguments)
                {
                    arguments.push(self.value(&parameter.ty, *value)?);
                }
                taken.origin
            }
            Origin::Interaction(id) => {
                // A broadcast remains one without the receivers that have been dropped.
                let rename = |old: &Participant| Some((self.component(old.component)?, old.port));
                let participants = self.old.interactions[id].participants.iter().filter_map(rename).collect();
                Origin::Interaction(
                    *self.interactions.get(&(Kind::of(self.old, taken.origin), participants))?,
                )
            }
        };
        Some(Move { origin, arguments, transitions: Vec::new(), changes })
    }

    /// Returns an initial state of the new instance with the choices of the `old` one, or else the first.
    pub(super) fn initial_state(
        &self,
        interpreter: &Interpreter<'_>,
        old: &State,
    ) -> Result<Option<State>, Stop> {
        let mut partial = interpreter.partial();
        for (slot, value) in old.enumerate().filter_map(|(slot, value)| self.assignment(slot, *value)) {
            if partial[slot] == UNSET {
                partial[slot] = value;
            }
        }

        for partial in [partial, interpreter.partial()] {
            match interpreter.first_completion(&partial) {
                Ok(Some(state)) if interpreter.is_initial(&state) == Ok(true) => return Ok(Some(state)),
                Err(Halt::Stopped(stop)) => return Err(stop),
                Ok(_) | Err(_) => {}
            }
        }
        Ok(None)
    }
}

/// Counts how often the steps of `trail` name or change each component and opaque value.
fn uses(instance: &Instance<'_>, trail: &Trail) -> FxHashMap<Member, usize> {
    let mut used = Vec::new();
    for taken in trail.moves() {
        if let Origin::Action(id) = taken.origin {
            for (parameter, value) in instance.protocol.actions[id].parameters.iter().zip_eq(&taken.arguments)
            {
                used.extend(parameter.ty.component().map(|ty| (ty, *value)));
            }
        }

        let participants = taken.transitions.iter().map(|(participant, _)| participant.component);
        let owners = taken.changes.iter().filter_map(|(slot, _)| instance.slots[*slot].owner);
        used.extend(participants.chain(owners).map(|id| (instance.type_of(id), reference(id))));
    }

    let mut uses = FxHashMap::default();
    for member in used {
        *uses.entry(member).or_default() += 1;
    }
    uses
}
