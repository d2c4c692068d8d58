//! The net transitions of rules, and the fairness level of each.

use super::query::{Bound, Query};
use crate::check::rejection::Rejection;
use paramcheck_model::component::{StateId, Transition, TransitionId, TypeId};
use paramcheck_model::live::{Fairness, Strength};
use paramcheck_model::rule::{Interaction, Rule, VariableId};
use paramcheck_model::system::System;
use paramcheck_text::limits::Stop;

/// The maximum number of net transitions of one interaction.
const MAX_STEPS: usize = 1 << 16;

/// The transition of one participant.
#[derive(Clone, Copy)]
pub(super) struct Move {
    pub(super) variable: VariableId,
    pub(super) component: TypeId,
    transition: TransitionId,
    pub(super) from: StateId,
    pub(super) to: StateId,
}

impl Move {
    fn new(variable: VariableId, component: TypeId, transition: TransitionId, ends: &Transition) -> Move {
        Move { variable, component, transition, from: ends.from, to: ends.to }
    }
}

/// The moves of a net transition, sorted by variable. The transition exists at every node of the rule where
/// the variables have these types.
pub(super) struct Step(pub(super) Vec<Move>);

impl Step {
    /// The places that the step consumes.
    pub(super) fn before(&self) -> Vec<Bound> {
        self.0.iter().map(|local_move| (local_move.variable, local_move.component, local_move.from)).collect()
    }

    /// The places that the step produces.
    pub(super) fn after(&self) -> Vec<Bound> {
        self.0.iter().map(|local_move| (local_move.variable, local_move.component, local_move.to)).collect()
    }

    pub(super) fn strength(&self, fairness: &Fairness) -> Strength {
        fairness.of(self.0.iter().map(|local_move| (local_move.component, local_move.transition)))
    }

    fn describe(&self, system: &System) -> String {
        let moves = self.0.iter().map(|local_move| {
            let component = &system.types[local_move.component];
            let port = component.transitions[local_move.transition].port;
            let port = port.map_or(String::new(), |port| format!("-{}", system.ports[port]));
            format!(
                "`{} {port}-> {}`",
                system.state_name(local_move.component, local_move.from),
                component.states[local_move.to].name
            )
        });
        moves.collect::<Vec<_>>().join(" with ")
    }
}

/// The internal transitions of a variable, if it has this type.
pub(super) fn internal(
    system: &System,
    variable: VariableId,
    component: TypeId,
) -> impl Iterator<Item = Step> {
    let transitions = system.types[component].internal_transitions();
    transitions.map(move |(id, ends)| Step(vec![Move::new(variable, component, id, ends)]))
}

/// The steps of these interactions of `rule`, one for each combination of types and transitions.
pub(super) fn of_interactions<'a>(
    query: &Query<'_>,
    rule: &Rule,
    interactions: impl IntoIterator<Item = &'a Interaction>,
) -> Result<Vec<Step>, Rejection> {
    let mut steps = Vec::new();
    for interaction in interactions {
        let mut begun: Vec<Vec<Move>> = vec![Vec::new()];
        for &(port, variable) in &interaction.participants {
            let mut moves = Vec::new();
            for &component in &rule.variables[variable].types {
                let transitions = query.system.types[component].transitions_on(port);
                moves.extend(transitions.map(|(id, ends)| Move::new(variable, component, id, ends)));
            }
            if begun.len().saturating_mul(moves.len()) > MAX_STEPS {
                return Err(Stop::Work.into());
            }
            begun = begun
                .iter()
                .flat_map(|first| moves.iter().map(|local_move| [&first[..], &[*local_move]].concat()))
                .collect();
            query.spend(begun.len())?;
        }
        for moves in &mut begun {
            moves.sort_by_key(|local_move| local_move.variable);
        }
        steps.extend(begun.into_iter().map(Step));
    }
    Ok(steps)
}

/// Checks that the proof assumes no more fairness for any net transition than is granted. Comparing the
/// declarations item by item would be unsound: once a local transition is named in a declaration, the default
/// `*` no longer applies to the net transitions that contain it. Conversely, omitting a declaration restores
/// the default.
pub(super) fn check_fairness(query: &Query<'_>, granted: &Fairness) -> Result<(), Rejection> {
    let system = query.system;
    for rule in query.rules.iter().map(|id| &system.rules[*id]) {
        let mut steps = of_interactions(query, rule, &rule.interactions)?;
        steps.extend(rule.instance_atoms().flat_map(|atom| internal(system, atom.variable, atom.component)));
        if let Some(step) = steps.iter().find(|step| step.strength(&query.fairness) > step.strength(granted))
        {
            return Err(Rejection::Fairness { rule: rule.label.clone(), transition: step.describe(system) });
        }
    }
    Ok(())
}
