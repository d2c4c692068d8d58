//! The names of the components, states and steps of an example instance.

use itertools::Itertools;
use paramcheck_rewriting_instance::net::{ComponentId, Move, NetTransition, NetTransitionId};
use paramcheck_rewriting_model::component::{StateId, TypeId};

use super::suffix::Instance;
use crate::sentence;

/// The maximum number of states of a product that a sentence lists.
const MAX_LISTED: usize = 2;

/// The meaning of the parts of a product in its protocol.
#[derive(Clone, Debug)]
pub struct Translation {
    /// The type of the hidden component, which holds the shared variables.
    pub shared: TypeId,
    /// The name of each action that [cases](paramcheck_rewriting_model::live::fairness::Case) refer to.
    pub actions: Vec<String>,
}

impl Instance<'_> {
    /// Whether a component is the hidden one of a product.
    pub(super) fn is_shared(&self, id: ComponentId) -> bool {
        self.proved.translation.is_some_and(|own| own.shared == self.net.components()[id].component_type)
    }

    pub(super) fn name(&self, id: ComponentId) -> &str {
        if self.is_shared(id) { "the shared state" } else { &self.net.components()[id].name }
    }

    fn state(&self, id: ComponentId, state: StateId) -> &str {
        &self.proved.system.types[self.net.components()[id].component_type].states[state].name
    }

    /// Lists states of a component, as in `` `a` or `b` ``. Many states of a product are described by the values that
    /// they have in common.
    pub(super) fn either<'s>(
        &self,
        id: ComponentId,
        states: impl IntoIterator<Item = &'s StateId>,
    ) -> String {
        let names = states.into_iter().map(|&state| self.state(id, state).to_owned()).collect_vec();
        if self.proved.translation.is_none() || names.len() <= MAX_LISTED {
            return sentence::either(names.iter());
        }
        let is_common = |value: &&str| names.iter().all(|name| name.split(',').contains(value));
        match names[0].split(',').filter(is_common).join(",").as_str() {
            "" => format!("a set of {} states", names.len()),
            common => format!("a set of {} states with `{common}`", names.len()),
        }
    }

    /// The name of a transition, followed by its moves if the name alone is ambiguous.
    pub(super) fn step(&self, id: NetTransitionId) -> String {
        let all = self.net.transitions();
        let own = &self.net.transitions()[id];
        let name = self.label(own);
        let is_alike = |other: &&NetTransition| match self.proved.translation {
            Some(_) => self.label(other) == name,
            None => {
                own.interaction.is_some() && (other.node, other.interaction) == (own.node, own.interaction)
            }
        };
        if all.iter().filter(is_alike).count() <= 1 {
            return name;
        }
        let ends = |step: &Move| {
            [step.from, step.to].iter().dedup().map(|&state| self.state(step.component, state)).join(" -> ")
        };
        // In a product, a type without variables has the single state `on`.
        let is_shown =
            |step: &&Move| self.proved.translation.is_none() || self.state(step.component, step.from) != "on";
        format!("{name} [{}]", own.moves.iter().filter(is_shown).map(ends).join(", "))
    }

    fn label(&self, step: &NetTransition) -> String {
        let system = self.proved.system;
        let Some((translation, id)) = self.proved.translation.zip(step.interaction) else {
            return self.net.step_name(system, step);
        };
        let visible = step.split(system).0.iter().filter(|own| !self.is_shared(own.component));
        let Some(case) = system.fairness.cases.get(&(step.rule, id)) else {
            let interaction = &system.rules[step.rule].interactions[id];
            let ports = interaction
                .participants
                .iter()
                .map(|own| own.0)
                .chain(interaction.picked().map(|own| own.port));
            let visible = ports.zip(&step.moves).filter(|(_, own)| !self.is_shared(own.component));
            return visible
                .map(|(port, own)| format!("{}({})", system.ports[port], self.name(own.component)))
                .join(" ");
        };
        let action = &translation.actions[case.action];
        let components = visible.map(|own| self.name(own.component)).join(", ");
        if action.contains("->") {
            format!("{components}: {action}")
        } else {
            format!("{action}({components})")
        }
    }
}
