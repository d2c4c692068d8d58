//! Fairness assumptions, and the *actions* that they are about, as with WF and SF in TLA+ (Lamport, *Specifying
//! Systems*, section 8.4).
//!
//! An action of an instance is an interaction of one node with all its choices, or an internal transition of one
//! component as it is written, with all its sources. `each` divides an action, and `|` unites several.

use std::collections::BTreeMap;

use itertools::Itertools;

use super::Strength;
use crate::component::{PortId, TransitionId, TypeId};
use crate::quantified_interaction::{Quantifier, Region};
use crate::rule::{InteractionId, RuleId, VariableId};
use crate::system::System;

/// Transitions of component types, in ascending order.
pub type Moves = Vec<(TypeId, TransitionId)>;

/// A part of a model that a declaration can name.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Subject {
    /// A port of a type.
    Port(TypeId, PortId),
    /// An internal transition as it is written, given by its [first transition](Fairness::written).
    Internal(TypeId, TransitionId),
    /// An action of a protocol, by its position.
    Action(usize),
}

/// The way in which a declaration changes the actions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Grouping {
    /// Not at all.
    #[default]
    Unchanged,
    /// `each p`: there is one action for each participant on the port, and for each of its written transitions.
    Each,
    /// `p | q`: the actions in which one component takes part by a member of the union with this number are one.
    Union(usize),
}

/// The declaration that applies to a subject.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Declared {
    /// The strength.
    pub strength: Strength,
    /// The effect on the actions.
    pub grouping: Grouping,
}

/// The origin of an interaction that is one of several *cases* of a protocol's action.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Case {
    /// The [`Subject::Action`] that gives the strength.
    pub action: usize,
    /// The variables of the action's parameters. The cases at one node with the same action and variables are united.
    pub variables: Vec<VariableId>,
    /// For each `some`, the parameter that it picks, if it picks one.
    pub parameters: Vec<Option<usize>>,
}

/// The fairness assumptions, which select the runs to consider. By default, only progress is assumed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Fairness {
    /// The subjects that a `fair` or `unfair` declaration names.
    pub named: BTreeMap<Subject, Declared>,
    /// The declaration of `*`. It applies to an action if none of its subjects is named.
    pub otherwise: Declared,
    /// For each transition of a statement with several sources, the first one of that statement.
    pub statements: BTreeMap<(TypeId, TransitionId), TransitionId>,
    /// In the product of a protocol, the interactions that come from actions.
    pub cases: BTreeMap<(RuleId, InteractionId), Case>,
}

/// The fairness of an interaction at a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Class {
    /// The strength of its actions.
    pub strength: Strength,
    /// The union that it belongs to, with the component that the members have in common.
    pub union: Option<(usize, VariableId)>,
    /// Whether `each *` applies.
    is_divided: bool,
}

/// An action at a node, or several that differ only in the components that they pick as [parameters](Term::parameter).
#[derive(Clone, Debug)]
pub struct Action {
    /// The strength.
    pub strength: Strength,
    /// The ways to fire it.
    pub members: Vec<Member>,
}

/// An interaction or an internal transition, with the transitions that each participant may take.
#[derive(Clone, Debug)]
pub struct Member {
    /// The interaction; `None` for an internal transition.
    pub interaction: Option<InteractionId>,
    /// The named participants.
    pub named: Vec<(VariableId, Moves)>,
    /// The quantified participants, in the interaction's order.
    pub terms: Vec<Term>,
}

/// A quantified participant. It ranges over the components of its region that are not named, and whose type has one of
/// its moves.
#[derive(Clone, Debug)]
pub struct Term {
    /// The quantifier.
    pub quantifier: Quantifier,
    /// The region.
    pub region: Region,
    /// The transitions.
    pub moves: Moves,
    /// If there is one action for each picked component: a number that the corresponding terms of all members share.
    pub parameter: Option<usize>,
}

impl Fairness {
    /// Returns the assumption that every combination of transitions is a strongly fair action.
    pub fn finest() -> Fairness {
        let otherwise = Declared { strength: Strength::Strong, grouping: Grouping::Each };
        Fairness { otherwise, ..Fairness::default() }
    }

    /// Returns the first transition of the statement that defines a transition.
    pub fn written(&self, component: TypeId, transition: TransitionId) -> TransitionId {
        self.statements.get(&(component, transition)).copied().unwrap_or(transition)
    }

    /// Returns the strength of an action with these subjects. It is unfair if one of them is unfair, and otherwise has
    /// the strongest fairness declared for any of them. Returns `None` if `*` applies.
    fn declared(&self, subjects: impl IntoIterator<Item = Subject>) -> Option<Strength> {
        let named = subjects.into_iter().filter_map(|subject| Some(self.named.get(&subject)?.strength));
        named.reduce(
            |one, other| if one.min(other) == Strength::Unfair { Strength::Unfair } else { one.max(other) },
        )
    }

    /// Returns the strength of an action with these subjects.
    pub fn of(&self, subjects: impl IntoIterator<Item = Subject>) -> Strength {
        self.declared(subjects).unwrap_or(self.otherwise.strength)
    }

    /// Returns the union that a subject belongs to.
    pub fn union_of(&self, subject: Subject) -> Option<usize> {
        if let Grouping::Union(union) = self.named.get(&subject)?.grouping { Some(union) } else { None }
    }

    /// Returns the class of an interaction whose variables have these types. The ports of its quantified participants
    /// count for all types, even if the region is empty.
    pub fn class(
        &self,
        system: &System,
        (rule, id): (RuleId, InteractionId),
        type_of: impl Fn(VariableId) -> TypeId,
    ) -> Class {
        let interaction = &system.rules[rule].interactions[id];
        let named =
            interaction.participants.iter().map(|&(port, own)| (Subject::Port(type_of(own), port), own));
        let quantified =
            interaction.quantified.iter().cartesian_product(system.types.indices().collect_vec());
        let quantified = quantified.map(|(term, component)| Subject::Port(component, term.port));
        let declared = match self.cases.get(&(rule, id)) {
            Some(case) => Some(self.of([Subject::Action(case.action)])),
            None => self.declared(named.clone().map(|(subject, _)| subject).chain(quantified)),
        };
        Class {
            strength: declared.unwrap_or(self.otherwise.strength),
            union: named.clone().find_map(|(subject, own)| Some((self.union_of(subject)?, own))),
            is_divided: declared.is_none() && self.otherwise.grouping == Grouping::Each,
        }
    }

    /// Whether a named or picked participant of this type, on this port, divides the actions of a class.
    pub fn divides(&self, class: Class, component: TypeId, port: PortId) -> bool {
        class.is_divided
            || self
                .named
                .get(&Subject::Port(component, port))
                .is_some_and(|own| own.grouping == Grouping::Each)
    }

    /// Returns these assumptions capped at the fairness level `most`.
    #[must_use]
    pub fn at_most(&self, most: Strength) -> Fairness {
        self.map(|strength| strength.min(most))
    }

    /// Returns these assumptions with the strength `all` for every action that is not unfair.
    #[must_use]
    pub fn throughout(&self, all: Strength) -> Fairness {
        self.map(|strength| if strength == Strength::Unfair { strength } else { all })
    }

    /// Returns the strengths of the named subjects, and then that of `*`.
    pub fn strengths(&self) -> impl Iterator<Item = Strength> {
        self.named.values().chain([&self.otherwise]).map(|declared| declared.strength)
    }

    /// Changes each of the [strengths](Fairness::strengths), in their order. The actions stay the same.
    #[must_use]
    pub fn map(&self, mut change: impl FnMut(Strength) -> Strength) -> Fairness {
        let mut changed = self.clone();
        for declared in changed.named.values_mut().chain([&mut changed.otherwise]) {
            declared.strength = change(declared.strength);
        }
        changed
    }

    /// Partitions the interactions of a rule so that each action lies within one part, whatever the types are.
    pub fn groups(&self, system: &System, id: RuleId) -> Vec<Vec<InteractionId>> {
        let rule = &system.rules[id];
        let key = |&own: &InteractionId| {
            let mut named = rule.interactions[own].participants.iter();
            let united = named.find(|&&(port, variable)| {
                rule.variables[variable]
                    .types
                    .iter()
                    .any(|ty| self.union_of(Subject::Port(*ty, port)).is_some())
            });
            match (self.cases.get(&(id, own)), united) {
                (Some(case), _) => (Some(case.action), case.variables.clone(), None),
                (None, Some(&(_, variable))) => (None, vec![variable], None),
                (None, None) => (None, Vec::new(), Some(own)),
            }
        };
        rule.interactions.indices().into_group_map_by(key).into_values().sorted().collect()
    }

    /// Returns the internal actions of a component.
    pub fn internal_actions(&self, system: &System, variable: VariableId, component: TypeId) -> Vec<Action> {
        let moves = system.types[component].internal_transitions().map(|(id, _)| (component, id));
        let actions = self.by_statement(moves).into_iter().map(|moves| {
            let subject = Subject::Internal(component, self.written(component, moves[0].1));
            let member = Member { interaction: None, named: vec![(variable, moves)], terms: Vec::new() };
            (self.union_of(subject), Action { strength: self.of([subject]), members: vec![member] })
        });
        united(actions)
    }

    /// Returns the actions of one of the [groups](Fairness::groups) of a rule, at a node whose variables have these
    /// types, or `None` if there are more than `most`.
    pub fn actions(
        &self,
        system: &System,
        (rule, group): (RuleId, &[InteractionId]),
        type_of: &dyn Fn(VariableId) -> TypeId,
        most: usize,
    ) -> Option<Vec<Action>> {
        let mut actions = Vec::new();
        for &id in group {
            let (class, case) = (self.class(system, (rule, id), type_of), self.cases.get(&(rule, id)));
            let key = case.map(|case| case.action).or(class.union.map(|(union, _)| union));
            for member in self.members(system, (rule, id), class, type_of) {
                actions.push((key, Action { strength: class.strength, members: vec![member] }));
                (actions.len() <= most).then_some(())?;
            }
        }
        Some(united(actions.into_iter()))
    }

    /// Divides an interaction as `each` requires. There is no result if a named or picked participant lacks its port.
    fn members(
        &self,
        system: &System,
        (rule, id): (RuleId, InteractionId),
        class: Class,
        type_of: &dyn Fn(VariableId) -> TypeId,
    ) -> impl Iterator<Item = Member> {
        let (interaction, case) = (&system.rules[rule].interactions[id], self.cases.get(&(rule, id)));
        let on = |component: TypeId, port| {
            system.types[component].transitions_on(port).map(move |(id, _)| (component, id))
        };
        // Each part says whether it is divided.
        let parts = |types: Vec<TypeId>, port| {
            let (divided, whole): (Vec<_>, Vec<_>) = types
                .into_iter()
                .flat_map(|ty| on(ty, port))
                .partition(|(ty, _)| self.divides(class, *ty, port));
            let whole = Some((whole, false)).filter(|(moves, _)| !moves.is_empty());
            whole
                .into_iter()
                .chain(self.by_statement(divided.into_iter()).into_iter().map(|moves| (moves, true)))
                .collect_vec()
        };
        let named =
            interaction.participants.iter().map(|&(port, variable)| parts(vec![type_of(variable)], port));
        let terms = interaction.quantified.iter().map(|term| match term.quantifier {
            Quantifier::Some => parts(system.types.indices().collect(), term.port),
            Quantifier::All => {
                vec![(system.types.indices().flat_map(|ty| on(ty, term.port)).collect(), false)]
            }
        });
        named.chain(terms).collect_vec().into_iter().multi_cartesian_product().map(move |chosen| {
            let (mut chosen, mut picks) = (chosen.into_iter(), 0..);
            let named = interaction
                .participants
                .iter()
                .zip(&mut chosen)
                .map(|(&(_, own), (moves, _))| (own, moves))
                .collect();
            let terms = interaction.quantified.iter().zip(chosen).map(|(term, (moves, is_divided))| {
                let pick = (term.quantifier == Quantifier::Some).then(|| picks.next()).flatten();
                let parameter = pick.and_then(|pick: usize| {
                    case.map_or(is_divided.then_some(pick), |case| case.parameters[pick])
                });
                Term { quantifier: term.quantifier, region: term.region.clone(), moves, parameter }
            });
            Member { interaction: Some(id), named, terms: terms.collect() }
        })
    }

    fn by_statement(&self, moves: impl Iterator<Item = (TypeId, TransitionId)>) -> Vec<Moves> {
        let statements = moves.chunk_by(|&(component, id)| (component, self.written(component, id)));
        statements.into_iter().map(|(_, own)| own.collect()).collect()
    }
}

/// Merges the actions that have the same key.
fn united(actions: impl Iterator<Item = (Option<usize>, Action)>) -> Vec<Action> {
    let (mut all, mut positions) = (Vec::<Action>::new(), BTreeMap::new());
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
