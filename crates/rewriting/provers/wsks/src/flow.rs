//! The transitions of instances, rule by rule: the interactions in every combination of component types and
//! transitions, and the internal transitions of components.
//!
//! A [`Firing`] represents one net transition at every node with its rule whose variables are bound to
//! components of its types. This is Bozga and Iosif's Inter(r) with the ports resolved, except that a component
//! without the port gives no transition, rather than one with an empty pre-set. Component types that offer
//! the same port are merged as cases of one firing, so that a formula need not distinguish them. Interactions
//! with `all` or `some` are in `quantified_interaction`.

use itertools::Itertools;
use paramcheck_rewriting_rules::component::{PortId, StateId, TransitionId, TypeId};
use paramcheck_rewriting_rules::rule::{Interaction, InteractionId, RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;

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
}

/// The firings of a system.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Firings {
    /// The firings of internal transitions and of unquantified interactions.
    pub plain: Vec<Firing>,
    /// The firings of quantified interactions.
    pub(crate) quantified_interactions: Vec<QuantifiedFiring>,
}

/// All firings of the reachable rules of `system`.
/// Returns `None` if there are more than `limit`.
pub(crate) fn firings(system: &System, limit: usize) -> Option<Firings> {
    let mut result = Firings::default();
    for (rule_id, rule) in system.rules.enumerate() {
        if !system.predicates[rule.head].is_reachable {
            continue;
        }
        for (id, interaction) in rule.interactions.enumerate() {
            if interaction.is_quantified() {
                result.quantified_interactions.push(QuantifiedFiring::new(system, rule_id, id));
            } else {
                result.plain.extend(of_interaction(system, rule_id, id, interaction, limit)?);
            }
            if result.plain.len().max(result.quantified_interactions.len()) > limit {
                return None;
            }
        }
        for instance in rule.instance_atoms() {
            for (transition, t) in system.types[instance.component].internal_transitions() {
                let case = Case { component: instance.component, transition, from: t.from, to: t.to };
                let moves = vec![FiringMove { variable: instance.variable, cases: vec![case] }];
                result.plain.push(Firing { rule: rule_id, interaction: None, moves });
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
