//! The actions of a rule, which hold for its nodes in all instances. They are the input of a liveness proof and of its
//! check.
//!
//! An [`Exclusion`] is presented as one more action: it is strongly fair and has no transitions, so no state in which
//! it is enabled can recur.

use std::collections::BTreeMap;

use itertools::Itertools;

use super::fairness::{Class, Subject};
use super::numbering::{Numbering, Set, complement};
use super::violation::Exclusion;
use super::{Fairness, Places, Strength};
use crate::component::{PortId, TransitionId, TypeId};
use crate::quantified_interaction::{Quantifier, Region, Side};
use crate::rule::{Atom, InteractionId, RuleId, VariableId};
use crate::system::System;

/// The maximum number of actions of one [`Unit`] at a node.
const MAX_ACTIONS: usize = 100_000;

/// Transitions of component types, in ascending order.
type Moves = Vec<(TypeId, TransitionId)>;

/// An action at a node, or several that differ only in the components that they pick as
/// [parameters](Party::parameter).
#[derive(Clone, Debug)]
pub struct Action {
    /// The strength.
    pub strength: Strength,
    /// The ways to fire it.
    pub members: Vec<Member>,
}

/// An interaction, an internal transition or an exclusion.
#[derive(Clone, Debug)]
pub struct Member {
    /// The interaction, if it is one.
    pub interaction: Option<InteractionId>,
    /// The named participants, and then the quantified ones, in the interaction's order.
    pub parties: Vec<Party>,
}

/// A participant.
#[derive(Clone, Debug)]
pub struct Party {
    /// The components that it denotes.
    pub role: Role,
    /// The transitions that it may take, also called its *label*.
    pub moves: Set,
    /// The states of the types that it ranges over.
    pub states: Set,
    /// The states in which it is certainly able to take part.
    pub ready: Set,
    /// If there is one action for each picked component: a number that the corresponding parties of all members share.
    pub parameter: Option<usize>,
}

/// The components that a participant denotes.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// The component of a variable.
    Named(VariableId),
    /// One component of a scope.
    Some(Scope),
    /// All components of a scope.
    All(Scope),
}

/// A region without the components of some variables.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Scope {
    /// The region.
    pub region: Region,
    /// The variables, in ascending order.
    pub named: Vec<VariableId>,
}

impl Scope {
    /// All components of an instance.
    pub const EVERYWHERE: Scope =
        Scope { region: Region::Around { side: None, within: None }, named: Vec::new() };
}

impl Party {
    /// Whether it is an `all`, which need not denote any component.
    pub fn is_all(&self) -> bool {
        matches!(self.role, Role::All(_))
    }

    /// Whether it is a `some`.
    pub fn is_picked(&self) -> bool {
        matches!(self.role, Role::Some(_))
    }

    /// Returns its variable, unless it is quantified.
    pub fn variable(&self) -> Option<VariableId> {
        if let Role::Named(variable) = self.role { Some(variable) } else { None }
    }
}

/// A part of a rule that contains whole actions, whatever the types of its variables are.
#[derive(Clone, Debug)]
pub struct Unit {
    /// The variables that the actions name, in ascending order.
    pub variables: Vec<VariableId>,
    /// The interactions. There are none in the unit of an exclusion, or of the internal transitions of a component.
    pub interactions: Vec<InteractionId>,
    exclusion: Option<Action>,
}

impl Unit {
    /// Returns the unit of the internal transitions of a component.
    pub fn internal(variable: VariableId) -> Unit {
        Unit { variables: vec![variable], interactions: Vec::new(), exclusion: None }
    }
}

/// The actions of a system under some fairness assumptions.
#[derive(Clone, Copy)]
pub struct Actions<'a> {
    /// The system.
    pub system: &'a System,
    /// Its numbering.
    pub numbering: &'a Numbering,
    /// The assumptions.
    pub fairness: &'a Fairness,
}

impl Actions<'_> {
    /// Returns the units of a rule, other than the [internal](Unit::internal) ones.
    pub fn units(&self, id: RuleId, exclusions: &[Exclusion]) -> Vec<Unit> {
        let rule = &self.system.rules[id];
        let mut units = Vec::new();
        for interactions in self.groups(id) {
            let named =
                interactions.iter().flat_map(|interaction| &rule.interactions[*interaction].participants);
            let variables = named.map(|(_, variable)| *variable).sorted().dedup().collect();
            units.push(Unit { variables, interactions, exclusion: None });
        }
        for parties in exclusions.iter().flat_map(|exclusion| self.guards(id, exclusion)) {
            let variables = parties.iter().filter_map(Party::variable).collect();
            units.push(Unit { variables, interactions: Vec::new(), exclusion: Some(never(parties)) });
        }
        units
    }

    /// Returns the exclusions that belong to no rule, because they name no component.
    pub fn global(&self, exclusions: &[Exclusion]) -> Vec<Action> {
        let others = exclusions.iter().filter_map(|exclusion| match exclusion {
            Exclusion::Alone { own: None, others } => Some(others),
            _ => None,
        });
        others.map(|places| never(vec![self.guard(Role::All(Scope::EVERYWHERE), places)])).collect()
    }

    /// Returns the actions of a unit of `rule`, at a node whose variables have these types, or `None` if there are too
    /// many.
    pub fn of(
        &self,
        rule: RuleId,
        unit: &Unit,
        type_of: &dyn Fn(VariableId) -> TypeId,
    ) -> Option<Vec<Action>> {
        if let Some(exclusion) = &unit.exclusion {
            return Some(vec![exclusion.clone()]);
        } else if unit.interactions.is_empty() {
            return Some(self.internal(unit.variables[0], type_of(unit.variables[0])));
        }
        let mut actions = Vec::new();
        for &id in &unit.interactions {
            let class = self.fairness.class(self.system, (rule, id), type_of);
            let case = self.fairness.cases.get(&(rule, id));
            let key = case.map(|case| case.action).or(class.union.map(|(union, _)| union));
            for member in self.members((rule, id), class, type_of) {
                let strength = if self.is_dropped(&member) { Strength::Unfair } else { class.strength };
                actions.push((key, Action { strength, members: vec![member] }));
                (actions.len() <= MAX_ACTIONS).then_some(())?;
            }
        }
        Some(united(actions))
    }

    /// Whether a named or picked participant may take a [dropped](Fairness::dropped) transition.
    fn is_dropped(&self, member: &Member) -> bool {
        let single = member.parties.iter().filter(|party| !party.is_all());
        let mut numbers = single.flat_map(|party| party.moves.ones());
        !self.fairness.dropped.is_empty()
            && numbers.any(|number| self.fairness.dropped.contains(&self.numbering.transition(number)))
    }

    /// Returns the transitions on these ports, where `None` stands for the internal ones.
    pub fn moves_on(&self, ports: &[Option<PortId>]) -> Set {
        let transitions = self.system.types.iter().flat_map(|component| component.transitions.iter());
        self.numbering.moves(transitions.positions(|transition| ports.contains(&transition.port)))
    }

    /// Partitions the interactions of a rule so that each action lies within one part.
    fn groups(&self, id: RuleId) -> Vec<Vec<InteractionId>> {
        let rule = &self.system.rules[id];
        let is_united = |&&(port, variable): &&(PortId, VariableId)| {
            let mut types = rule.variables[variable].types.iter();
            types.any(|ty| self.fairness.union_of(Subject::Port(*ty, port)).is_some())
        };
        let key = |&interaction: &InteractionId| {
            let united = rule.interactions[interaction].participants.iter().find(is_united);
            match (self.fairness.cases.get(&(id, interaction)), united) {
                (Some(case), _) => (Some(case.action), case.variables.clone(), None),
                (None, Some(&(_, variable))) => (None, vec![variable], None),
                (None, None) => (None, Vec::new(), Some(interaction)),
            }
        };
        rule.interactions.indices().into_group_map_by(key).into_values().sorted().collect()
    }

    fn party(&self, role: Role, moves: &Moves, parameter: Option<usize>) -> Party {
        let numbering = self.numbering;
        let certain = moves.iter().filter(|transition| !self.fairness.uncertain.contains(transition));
        let types = moves.iter().map(|(ty, _)| *ty).dedup();
        Party {
            role,
            moves: numbering.moves(moves.iter().map(|&(ty, id)| numbering.number(ty, id))),
            states: numbering.places(types.flat_map(|ty| numbering.places_by_type[ty].clone())),
            ready: numbering.places(
                certain.map(|&(ty, id)| numbering.place(ty, self.system.types[ty].transitions[id].from)),
            ),
            parameter,
        }
    }

    fn guard(&self, role: Role, places: &Places) -> Party {
        let moves = self.numbering.moves([]);
        let states = complement(&self.numbering.places([]));
        Party { role, moves, states, ready: self.numbering.set(places), parameter: None }
    }

    /// Returns the participants of each occurrence of an exclusion in a rule. Unless it is local, it occurs where its
    /// first component is created.
    fn guards(&self, id: RuleId, exclusion: &Exclusion) -> Vec<Vec<Party>> {
        let (first, others, role, is_ordered): (_, _, fn(Scope) -> Role, _) = match exclusion {
            Exclusion::Local { rule, conditions } if *rule == id => {
                let guard = |(variable, places): &(_, _)| self.guard(Role::Named(*variable), places);
                return vec![conditions.iter().map(guard).collect()];
            }
            Exclusion::Pair { first, second, is_ordered } => (first, second, Role::Some, *is_ordered),
            Exclusion::Alone { own: Some(states), others } => (states, others, Role::All, false),
            Exclusion::Local { .. } | Exclusion::Alone { own: None, .. } => return Vec::new(),
        };
        let mut guards = Vec::new();
        for (position, atom) in self.system.rules[id].atoms.iter().enumerate() {
            if let Atom::Instance(atom) = atom
                && first.iter().any(|(ty, _)| *ty == atom.component)
            {
                let region =
                    Region::Around { side: is_ordered.then_some((Side::Right, position)), within: None };
                let rest = role(Scope { region, named: vec![atom.variable] });
                guards.push(vec![self.guard(Role::Named(atom.variable), first), self.guard(rest, others)]);
            }
        }
        guards
    }

    fn internal(&self, variable: VariableId, component: TypeId) -> Vec<Action> {
        let moves = self.system.types[component].internal_transitions().map(|(id, _)| (component, id));
        united(self.by_statement(moves).into_iter().map(|moves| {
            let subject = Subject::Internal(component, self.fairness.written(component, moves[0].1));
            let parties = vec![self.party(Role::Named(variable), &moves, None)];
            let members = vec![Member { interaction: None, parties }];
            let strength = self.fairness.of_internal(component, moves[0].1);
            (self.fairness.union_of(subject), Action { strength, members })
        }))
    }

    fn on_port(&self, types: impl IntoIterator<Item = TypeId>, port: PortId) -> Moves {
        let of_type = |ty| self.system.types[ty].transitions_on(port).map(move |(id, _)| (ty, id));
        types.into_iter().flat_map(of_type).collect()
    }

    /// Divides the transitions of a participant as `each` requires. Each part says whether it is divided.
    fn parts(&self, class: Class, port: PortId, moves: Moves) -> Vec<(Moves, bool)> {
        let (divided, whole): (Vec<_>, Vec<_>) =
            moves.into_iter().partition(|(ty, _)| self.fairness.divides(class, *ty, port));
        let divided = self.by_statement(divided.into_iter()).into_iter().map(|moves| (moves, true));
        (!whole.is_empty()).then_some((whole, false)).into_iter().chain(divided).collect()
    }

    /// Divides an interaction as `each` requires. There is no result if a named or picked participant lacks its port.
    fn members(
        &self,
        (rule, id): (RuleId, InteractionId),
        class: Class,
        type_of: &dyn Fn(VariableId) -> TypeId,
    ) -> impl Iterator<Item = Member> {
        let interaction = &self.system.rules[rule].interactions[id];
        let mut choices = Vec::new();
        for &(port, variable) in &interaction.participants {
            let parts = self.parts(class, port, self.on_port([type_of(variable)], port));
            choices.push(
                parts.iter().map(|(moves, _)| self.party(Role::Named(variable), moves, None)).collect(),
            );
        }

        let case = self.fairness.cases.get(&(rule, id));
        let mut picks = 0;
        for term in &interaction.quantified {
            let scope = |moves: &Moves| {
                // A component of another type need not be taken out of the region.
                let named = interaction.participants.iter().map(|(_, variable)| *variable);
                let named = named.filter(|variable| moves.iter().any(|(ty, _)| *ty == type_of(*variable)));
                Scope { region: term.region.clone(), named: named.sorted().collect() }
            };
            let moves = self.on_port(self.system.types.indices(), term.port);
            if term.quantifier == Quantifier::All {
                choices.push(vec![self.party(Role::All(scope(&moves)), &moves, None)]);
                continue;
            }

            let picked = |(moves, is_divided): (Moves, bool)| {
                let parameter = case.map_or(is_divided.then_some(picks), |case| case.parameters[picks]);
                self.party(Role::Some(scope(&moves)), &moves, parameter)
            };
            choices.push(self.parts(class, term.port, moves).into_iter().map(picked).collect_vec());
            picks += 1;
        }

        choices
            .into_iter()
            .multi_cartesian_product()
            .map(move |parties| Member { interaction: Some(id), parties })
    }

    fn by_statement(&self, moves: impl Iterator<Item = (TypeId, TransitionId)>) -> Vec<Moves> {
        let statement = |&(ty, id): &(TypeId, TransitionId)| (ty, self.fairness.written(ty, id));
        let statements = moves.sorted_by_key(statement).chunk_by(statement);
        statements.into_iter().map(|(_, moves)| moves.collect()).collect()
    }
}

fn never(parties: Vec<Party>) -> Action {
    Action { strength: Strength::Strong, members: vec![Member { interaction: None, parties }] }
}

/// Merges the actions that have the same key.
fn united(actions: impl IntoIterator<Item = (Option<usize>, Action)>) -> Vec<Action> {
    let mut all = Vec::<Action>::new();
    let mut positions = BTreeMap::new();
    for (key, action) in actions {
        match key.map(|key| *positions.entry(key).or_insert(all.len())).and_then(|at| all.get_mut(at)) {
            Some(union) => {
                union.strength = union.strength.min(action.strength);
                union.members.extend(action.members);
            }
            None => all.push(action),
        }
    }
    all
}
