//! Slicing, which removes the slots that cannot influence a goal (*cone of influence* reduction: Kurshan, *Computer-aided
//! verification of coordinating processes*, 1994).
//!
//! A slot is kept if a guard, a fault, a choice or the goal reads it, or an assignment to a kept slot does. States that agree on
//! these slots have the same steps and faults, to states that agree again. So they are bisimilar.

use paramcheck_base::index::{Idx, IndexVec};

use super::{Commands, Effect, Symmetry, Values, conditional};
use crate::expression::{DefinitionId, Expression, Reference, VariableId};
use crate::goal::{Atom, Claim, Goal, Part, Selection};

/// The maximum number of passes over the effects. A longer chain of dependencies leaves the system as it is.
const MAX_ROUNDS: usize = 64;

/// Commands that no longer assign some slots.
pub struct Slice {
    /// The commands, at their old positions and with the old initial command.
    pub commands: Commands,
    /// The slots that they neither read nor assign, each with one of its values.
    pub dropped: Vec<(VariableId, i64)>,
}

impl Commands {
    /// Slices the system for a goal and its parts, so that `symmetry` still holds. Returns `None` if every slot matters.
    pub fn slice(&self, goal: &Goal, parts: &[Part], symmetry: &Symmetry) -> Option<Slice> {
        let mut cone = Cone {
            system: self,
            // Renumbering a sort reads all its slots.
            is_kept: self.slots.iter().map(|values| least(values).is_none()).collect(),
            is_read: self.definitions.iter().map(|_| false).collect(),
            has_grown: true,
        };
        cone.read_control();
        cone.read_goal(goal);
        for part in parts {
            cone.read_claim(&part.claim);
        }

        let effects = self.commands.iter().map(|command| &command.effects).chain(&self.joins);
        for _ in 0..MAX_ROUNDS {
            if cone.is_kept.iter().all(|is_kept| *is_kept) {
                return None;
            }
            if !std::mem::take(&mut cone.has_grown) {
                return Some(cone.slice());
            }
            for block in effects.clone() {
                cone.read_effects(block);
            }
            cone.keep_alike(symmetry);
        }
        None
    }
}

/// Returns the least value of a slot that can be dropped. Nothing is gained if it has only one.
fn least(values: &Values) -> Option<i64> {
    match values {
        Values::Range(low, high) if low < high => Some(*low),
        Values::Listed(listed) if listed.len() > 1 => Some(listed[0]),
        _ => None,
    }
}

/// The slots and definitions that are known to matter.
struct Cone<'a> {
    system: &'a Commands,
    is_kept: IndexVec<VariableId, bool>,
    is_read: IndexVec<DefinitionId, bool>,
    has_grown: bool,
}

impl<'a> Cone<'a> {
    fn keep(&mut self, slot: VariableId) {
        self.has_grown |= !std::mem::replace(&mut self.is_kept[slot], true);
    }

    fn read(&mut self, expression: &'a Expression) {
        let mut open = vec![expression];
        while let Some(expression) = open.pop() {
            expression.atoms(&mut |atom| match *atom {
                Reference::Variable(slot) if slot.index() < self.is_kept.len() => self.keep(slot),
                Reference::Variable(_) => {}
                Reference::Defined(id) | Reference::Truth(id) => {
                    if !std::mem::replace(&mut self.is_read[id], true) {
                        open.push(&self.system.definitions[id].value);
                    }
                }
                Reference::Element(..) | Reference::At(..) => {
                    unreachable!("commands have no arrays or counters")
                }
            });
        }
    }

    /// Reads all that determines the steps and the faults of a state.
    fn read_control(&mut self) {
        let system = self.system;
        self.read(&system.fault);
        self.read(&system.is_terminated);
        for command in &system.commands {
            for condition in command.guard.iter().chain([&command.fault]) {
                self.read(condition);
            }
            for choice in &command.choices {
                self.read(&choice.is_needed);
                if let Values::Among(conditions) = &choice.values {
                    conditions.iter().for_each(|condition| self.read(condition));
                }
            }
        }
    }

    fn read_goal(&mut self, goal: &'a Goal) {
        match goal {
            Goal::NoDeadlock | Goal::NoFault => {}
            Goal::Runs(claim, assumptions) => {
                self.read_claim(claim);
                for unit in &assumptions.units {
                    self.read_selection(&unit.steps);
                }
            }
        }
    }

    fn read_claim(&mut self, claim: &'a Claim) {
        for atom in &claim.atoms {
            match atom {
                Atom::State(condition) => {
                    self.read(&condition.if_dead);
                    self.read(&condition.if_live);
                }
                Atom::Enabled(steps) | Atom::Takes(steps) | Atom::Took(steps) => self.read_selection(steps),
            }
        }
    }

    fn read_selection(&mut self, steps: &'a Selection) {
        for (_, condition) in steps {
            self.read(condition);
        }
    }

    /// Reads all that the assignments to kept slots depend on. Returns whether there are any.
    fn read_effects(&mut self, effects: &'a [Effect]) -> bool {
        let mut assigns = false;
        for effect in effects {
            let (is_relevant, expression) = match effect {
                Effect::Set(slot, value) => (self.is_kept[*slot], value),
                Effect::If(condition, then, otherwise) => {
                    (self.read_effects(then) | self.read_effects(otherwise), condition)
                }
            };
            if is_relevant {
                self.read(expression);
                assigns = true;
            }
        }
        assigns
    }

    /// Keeps a slot in all interchangeable agents if it is kept in one.
    fn keep_alike(&mut self, symmetry: &Symmetry) {
        for class in symmetry {
            for offset in 0..class.first().map_or(0, |member| member.slots.len()) {
                let slots = class.iter().map(|member| VariableId::new(member.slots.start + offset));
                if slots.clone().any(|slot| self.is_kept[slot]) {
                    slots.for_each(|slot| self.keep(slot));
                }
            }
        }
    }

    fn slice(&self) -> Slice {
        let mut commands = self.system.clone();
        for effects in
            commands.commands.iter_mut().map(|command| &mut command.effects).chain(&mut commands.joins)
        {
            *effects = self.kept_effects(std::mem::take(effects));
        }
        let dropped = self.system.slots.enumerate().filter(|(slot, _)| !self.is_kept[*slot]);
        Slice {
            commands,
            dropped: dropped.filter_map(|(slot, values)| Some((slot, least(values)?))).collect(),
        }
    }

    fn kept_effects(&self, effects: Vec<Effect>) -> Vec<Effect> {
        let mut kept = Vec::new();
        for effect in effects {
            match effect {
                Effect::Set(slot, _) => kept.extend(self.is_kept[slot].then_some(effect)),
                Effect::If(condition, then, otherwise) => {
                    kept.extend(conditional(condition, self.kept_effects(then), self.kept_effects(otherwise)))
                }
            }
        }
        kept
    }
}
