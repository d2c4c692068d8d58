//! Fairness assumptions, and the *actions* that they are about, as with WF and SF in TLA+ (Lamport, *Specifying
//! Systems*, section 8.4).
//!
//! An action of an instance is an interaction of one node with all its choices, or an internal transition of one
//! component as it is written, with all its sources. `each` divides an action, and `|` unites several.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;

use super::Strength;
use crate::component::{PortId, TransitionId, TypeId};
use crate::rule::{InteractionId, RuleId, VariableId};
use crate::system::System;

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
    /// `each p`: there is one action for each participant on the port, and for each of its written transitions. For a
    /// [`Subject::Action`], there is one for each value of its parameters of unbounded types. That does not imply the same
    /// fairness for the whole action.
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
    /// In the expansion of a protocol, the interactions that come from actions.
    pub cases: BTreeMap<(RuleId, InteractionId), Case>,
    /// In an expansion that omits some variables, the transitions on ports that some of their values disable. They may
    /// fire, but they do not make an action count as enabled.
    pub uncertain: BTreeSet<(TypeId, TransitionId)>,
    /// In a proof of `possible`, the transitions that make a step unfair if a named or picked participant takes them.
    pub dropped: BTreeSet<(TypeId, TransitionId)>,
    /// In such a proof, other assumptions whose unfair interactions are unfair here too.
    pub unfair_under: Option<Box<Fairness>>,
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

impl Fairness {
    /// Returns the fairness that applies if the user asks for `choice` instead of the declared strengths. Actions that are
    /// declared `unfair` stay so.
    #[must_use]
    pub fn granted(&self, choice: Option<Strength>) -> Fairness {
        match choice {
            None => self.clone(),
            Some(Strength::Unfair | Strength::Progress) => self.at_most(Strength::Progress),
            Some(strength @ (Strength::Weak | Strength::Strong)) => self.throughout(strength),
        }
    }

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

    /// Returns the strength of an internal transition.
    pub fn of_internal(&self, component: TypeId, transition: TransitionId) -> Strength {
        if self.dropped.contains(&(component, transition)) {
            return Strength::Unfair;
        }
        self.of([Subject::Internal(component, self.written(component, transition))])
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
        let mut class = self.own_class(system, (rule, id), &type_of);
        if let Some(other) = &self.unfair_under
            && other.own_class(system, (rule, id), &type_of).strength == Strength::Unfair
        {
            class.strength = Strength::Unfair;
        }
        class
    }

    /// Like [`Fairness::class`], but ignores [`Fairness::unfair_under`].
    fn own_class(
        &self,
        system: &System,
        (rule, id): (RuleId, InteractionId),
        type_of: &dyn Fn(VariableId) -> TypeId,
    ) -> Class {
        let interaction = &system.rules[rule].interactions[id];
        let named = interaction
            .participants
            .iter()
            .map(|&(port, variable)| (Subject::Port(type_of(variable), port), variable));
        let quantified =
            interaction.quantified.iter().cartesian_product(system.types.indices().collect_vec());
        let quantified = quantified.map(|(term, component)| Subject::Port(component, term.port));
        let declared = match self.cases.get(&(rule, id)) {
            Some(case) => Some(self.of([Subject::Action(case.action)])),
            None => self.declared(named.clone().map(|(subject, _)| subject).chain(quantified)),
        };
        Class {
            strength: declared.unwrap_or(self.otherwise.strength),
            union: named.clone().find_map(|(subject, variable)| Some((self.union_of(subject)?, variable))),
            is_divided: declared.is_none() && self.otherwise.grouping == Grouping::Each,
        }
    }

    /// Whether a named or picked participant of this type, on this port, divides the actions of a class.
    pub fn divides(&self, class: Class, component: TypeId, port: PortId) -> bool {
        class.is_divided
            || self
                .named
                .get(&Subject::Port(component, port))
                .is_some_and(|declared| declared.grouping == Grouping::Each)
    }

    /// Returns these assumptions capped at the fairness level `most`.
    #[must_use]
    pub fn at_most(&self, most: Strength) -> Fairness {
        self.map(|strength| strength.min(most))
    }

    /// Returns these assumptions with the strength `uniform` for every action that is not unfair.
    #[must_use]
    pub fn throughout(&self, uniform: Strength) -> Fairness {
        self.map(|strength| if strength == Strength::Unfair { strength } else { uniform })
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
}
