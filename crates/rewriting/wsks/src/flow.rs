//! The transitions of instances, rule by rule: the interactions in every combination of component types and
//! transitions, and the internal transitions of components.
//!
//! A [`Firing`] represents one net transition at every node with its rule whose variables are bound to
//! components of its types. This is the paper's Inter(r) with the ports resolved, except that a component
//! without the port gives no transition, rather than one with an empty pre-set. Component types that offer
//! the same port are merged as cases of one firing, so that a formula need not distinguish them. Interactions
//! with `all` or `some` are in `quantified_interaction`.

use itertools::Itertools;
use paramcheck_rewriting_direct::firing::InteractionFiring;
use paramcheck_rewriting_model::component::{PortId, StateId, TransitionId, TypeId};
use paramcheck_rewriting_model::rule::{Interaction, InteractionId, RuleId, VariableId};
use paramcheck_rewriting_model::system::System;

pub(crate) mod quantified_interaction;

use quantified_interaction::QuantifiedFiring;

/// The effect of a firing on a component of one type.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Case {
    /// The component's type.
    pub component: TypeId,
    /// The transition it makes.
    pub(crate) transition: TransitionId,
    /// The state left.
    pub from: StateId,
    /// The state entered.
    pub to: StateId,
}

/// The effect of a firing on one component.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct FiringMove {
    /// The variable of the rule that the component is bound to.
    pub variable: VariableId,
    /// The cases, at most one for each type of the component. The list is never empty.
    pub cases: Vec<Case>,
}

/// A family of net transitions: one per node with this rule whose variables are bound to components of
/// types that are among the cases.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Firing {
    /// The rule.
    pub rule: RuleId,
    /// The interaction; `None`: an internal transition.
    pub(crate) interaction: Option<InteractionId>,
    /// The moves: at least one, of distinct variables.
    pub moves: Vec<FiringMove>,
}

impl Firing {
    /// The same transitions, those of each combination of types as a firing of its own.
    pub fn combinations(&self) -> Vec<Firing> {
        let singles =
            |m: &FiringMove| m.cases.iter().map(|&case| FiringMove { cases: vec![case], ..*m }).collect_vec();
        self.moves
            .iter()
            .map(singles)
            .multi_cartesian_product()
            .map(|moves| Firing { moves, ..*self })
            .collect()
    }

    /// The name of an interaction's firing that has one case per move.
    pub fn name(&self) -> Option<InteractionFiring> {
        let cases = self.moves.iter().map(|m| match m.cases.as_slice() {
            [case] => Some((case.component, case.transition)),
            _ => None,
        });
        Some(InteractionFiring {
            choice: None,
            rule: self.rule,
            interaction: self.interaction?,
            combination: cases.collect::<Option<_>>()?,
        })
    }
}

/// The firings of a system.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Firings {
    /// The firings that may occur.
    pub alive: Vec<Firing>,
    /// The firings that are proved never to occur.
    pub(crate) dropped: Vec<Firing>,
    /// The firings of quantified interactions that may occur.
    pub(crate) quantified_interactions: Vec<QuantifiedFiring>,
    /// The firings of quantified interactions that are proved never to occur.
    pub(crate) dropped_quantified_interactions: Vec<InteractionFiring>,
}

/// All firings of the reachable rules of `system`, with the combinations in `dropped` listed separately.
/// Returns `None` if there are more than `limit`.
pub(crate) fn firings(system: &System, dropped: &[InteractionFiring], limit: usize) -> Option<Firings> {
    let mut result = Firings::default();
    for (rule_id, rule) in system.rules.enumerate() {
        if !system.predicates[rule.head].is_reachable {
            continue;
        }
        for (id, interaction) in rule.interactions.enumerate() {
            if interaction.is_quantified() {
                let own = dropped.iter().filter(|name| (name.rule, name.interaction) == (rule_id, id));
                let own: Vec<InteractionFiring> = own.cloned().collect();
                result
                    .quantified_interactions
                    .extend(QuantifiedFiring::new(system, rule_id, id).without(system, &own));
                result.dropped_quantified_interactions.extend(own);
                if result.quantified_interactions.len() + result.dropped_quantified_interactions.len() > limit
                {
                    return None;
                }
                continue;
            }
            let all = of_interaction(system, rule_id, id, interaction, limit)?;
            if dropped.iter().any(|name| (name.rule, name.interaction) == (rule_id, id)) {
                let count: usize =
                    all.iter().map(|f| f.moves.iter().map(|m| m.cases.len()).product::<usize>()).sum();
                if count > limit {
                    return None;
                }
                for firing in all.iter().flat_map(Firing::combinations) {
                    let is_dropped = firing.name().is_some_and(|name| dropped.contains(&name));
                    let list = if is_dropped { &mut result.dropped } else { &mut result.alive };
                    list.push(firing);
                }
            } else {
                result.alive.extend(all);
            }
            if result.alive.len() + result.dropped.len() > limit {
                return None;
            }
        }
        for instance in rule.instance_atoms() {
            for (transition, t) in system.types[instance.component].internal_transitions() {
                let case = Case { component: instance.component, transition, from: t.from, to: t.to };
                let moves = vec![FiringMove { variable: instance.variable, cases: vec![case] }];
                result.alive.push(Firing { rule: rule_id, interaction: None, moves });
            }
        }
    }
    Some(result)
}

/// The firings of one interaction: one per choice, for each participant, of the first, second, …
/// transition on its port.
fn of_interaction(
    system: &System,
    rule: RuleId,
    id: InteractionId,
    interaction: &Interaction,
    limit: usize,
) -> Option<Vec<Firing>> {
    let mut menus = Vec::new();
    let mut count = 1_usize;
    for &(port, variable) in &interaction.participants {
        let choices = choices(system, port, &system.rules[rule].variables[variable].types);
        count = count.checked_mul(choices.len()).filter(|&count| count <= limit)?;
        menus.push(choices.into_iter().map(move |cases| FiringMove { variable, cases }));
    }
    let all = menus.into_iter().multi_cartesian_product().filter(|moves| !moves.is_empty());
    Some(all.map(|moves| Firing { rule, interaction: Some(id), moves }).collect())
}

/// The k-th element: what each type does by its k-th transition on the port.
fn choices(system: &System, port: PortId, types: &[TypeId]) -> Vec<Vec<Case>> {
    let mut result: Vec<Vec<Case>> = Vec::new();
    for &component in types {
        for (k, (transition, t)) in system.types[component].transitions_on(port).enumerate() {
            let case = Case { component, transition, from: t.from, to: t.to };
            match result.get_mut(k) {
                Some(cases) => cases.push(case),
                None => result.push(vec![case]),
            }
        }
    }
    result
}
