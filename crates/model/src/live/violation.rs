//! The runs that violate a liveness property, and the safety properties that a proof of their absence relies on.

use itertools::Itertools;
use paramcheck_text::graph::reachable;
use paramcheck_text::index::{Idx, IndexVec};

use super::fairness::Subject;
use super::{Fairness, Liveness, Places, Strength};
use crate::component::{ComponentType, PortId, State, StateId, Transition, TypeId};
use crate::error::{Comparison, Count, ErrorFormula, NamedError};
use crate::lemma::{Lemma, without_patterns};
use crate::quantified_interaction::{MAX_QUANTIFIED, Quantified, Quantifier, Region};
use crate::rule::{
    Atom, InstanceAtom, Interaction, InteractionId, Pattern, PatternGroupId, Predicate, PredicateAtom,
    PredicateId, Rule, RuleId, Variable, VariableId,
};
use crate::system::System;

/// The number of assignments of types to the participants of an interaction that are distinguished.
const MAX_TYPINGS: usize = 1_024;

/// A set of global states.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Exclusion {
    /// At some node of the rule, the component of each variable is in one of its states.
    Local {
        /// The rule.
        rule: RuleId,
        /// Distinct variables in ascending order, each with its states.
        conditions: Vec<(VariableId, Places)>,
    },
    /// Some component is in `first`, and another one is in `second`.
    Pair {
        /// The states of one component.
        first: Places,
        /// The states of the other.
        second: Places,
        /// Whether the first is left of the second.
        is_ordered: bool,
    },
    /// Some component is in `own`, and all others are in `others`.
    Alone {
        /// The states of the one component; `None` if there need be none.
        own: Option<Places>,
        /// The states of the others, of all types.
        others: Places,
    },
}

/// A necessary condition for a run to violate a property.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Violation {
    /// The states in which some component begins to starve, if the property is about single components.
    pub waiting: Option<Places>,
    /// The states that this component avoids from then on.
    pub serving: Places,
    /// The states that all components avoid from then on, or from some point on if none starves.
    pub avoided: Places,
    /// The global states that the run avoids in the same way.
    pub forbidden: Vec<Exclusion>,
    /// Whether `avoided` applies from the start.
    pub is_from_start: bool,
    /// Whether the run must be infinite.
    pub is_infinite: bool,
    /// Whether the run stays in a bottom strongly connected component of the state space, and takes all its steps.
    pub is_exhaustive: bool,
}

/// The states that the component of an instance atom may be in, late in a violating run.
pub struct Domain {
    /// The states of any component.
    pub any: Places,
    /// The states of the one that starves.
    pub starving: Places,
}

impl Liveness {
    /// Describes the runs that violate the property.
    pub fn violation(&self, system: &System) -> Violation {
        let (none, is_exhaustive) = (Violation::default(), self.is_possibility());
        match self.clone() {
            Liveness::Terminates => Violation { is_infinite: true, ..none },
            Liveness::Response { from, to } => Violation { waiting: Some(from), serving: to, ..none },
            Liveness::ResponseBySome { from, to } => Violation { waiting: Some(from), avoided: to, ..none },
            Liveness::Eventually(avoided) => Violation { avoided, is_from_start: true, ..none },
            Liveness::Recurs(avoided) | Liveness::PossibleSome(avoided) => {
                Violation { avoided, is_exhaustive, ..none }
            }
            Liveness::PossibleEach(serving) => {
                let waiting = places(system).filter(|(own, _)| serving.iter().any(|(other, _)| own == other));
                Violation { waiting: Some(waiting.collect()), serving, is_exhaustive, ..none }
            }
        }
    }
}

/// Returns all states of all types.
pub fn places(system: &System) -> impl Iterator<Item = (TypeId, StateId)> {
    system.types.enumerate().flat_map(|(id, own)| own.states.indices().map(move |state| (id, state)))
}

fn count(
    places: impl IntoIterator<Item = (TypeId, StateId)>,
    comparison: Comparison,
    bound: u64,
) -> ErrorFormula {
    match places.into_iter().sorted().dedup().map(|(own, state)| (own, state, 1)).collect_vec() {
        weights if !weights.is_empty() => ErrorFormula::Count(Count { weights, comparison, bound }),
        _ if comparison.holds(0, bound) => ErrorFormula::And(Vec::new()),
        _ => ErrorFormula::Or(Vec::new()),
    }
}

/// Adds the patterns of `exclusions` to a group of `system`, and returns the formulas of the others.
fn express(system: &mut System, group: PatternGroupId, exclusions: &[Exclusion]) -> Vec<ErrorFormula> {
    let at_least = |places: &[&Places], bound| {
        count(places.iter().copied().flatten().copied(), Comparison::AtLeast, bound)
    };
    let mut formulas = Vec::new();
    for exclusion in exclusions {
        match exclusion {
            Exclusion::Local { rule, conditions } => {
                system.rules[*rule].patterns.push(Pattern { group, conditions: conditions.clone() });
            }
            Exclusion::Pair { first, second, is_ordered: true } => {
                formulas.push(Lemma::NeverBefore(first.clone(), second.clone()).error(system).formula);
            }
            Exclusion::Pair { first, second, is_ordered: false } => {
                formulas.push(ErrorFormula::And(vec![
                    at_least(&[first], 1),
                    at_least(&[second], 1),
                    at_least(&[first, second], 2),
                ]));
            }
            Exclusion::Alone { own, others } => {
                let outside =
                    places(system).filter(|place| others.binary_search(place).is_err()).collect_vec();
                let at_most = |bound| count(outside.iter().copied(), Comparison::AtMost, bound);
                formulas.push(ErrorFormula::And(
                    own.iter().map(|own| at_least(&[own], 1)).chain([at_most(0)]).collect(),
                ));
                let both =
                    own.iter().flatten().copied().filter(|place| outside.contains(place)).collect_vec();
                formulas.extend(
                    (!both.is_empty()).then(|| ErrorFormula::And(vec![at_least(&[&both], 1), at_most(1)])),
                );
            }
        }
    }
    formulas
}

/// Returns `system` without patterns, error conditions and liveness properties.
pub fn bare(system: &System) -> System {
    let (pattern_groups, lives) = (IndexVec::new(), Vec::new());
    System { pattern_groups, lives, fairness: Fairness::default(), ..without_patterns(system) }
}

/// Returns the safety problem whether some reachable state is in one of `exclusions`.
pub fn excluded(system: &System, exclusions: &[Exclusion]) -> (System, NamedError) {
    let mut system = bare(system);
    let group = system.pattern_groups.push("excluded".to_owned());
    let mut parts = express(&mut system, group, exclusions);
    parts.extend(
        exclusions
            .iter()
            .any(|own| matches!(own, Exclusion::Local { .. }))
            .then_some(ErrorFormula::Pattern(group)),
    );
    let formula = if parts.len() == 1 { parts.swap_remove(0) } else { ErrorFormula::Or(parts) };
    (system, NamedError { name: "excluded".to_owned(), formula })
}

impl Violation {
    /// Returns the domain of an instance atom of `rule`, given that no reachable state is in one of `exclusions`.
    pub fn domain(
        &self,
        system: &System,
        exclusions: &[Exclusion],
        rule: RuleId,
        atom: &InstanceAtom,
    ) -> Domain {
        let never = exclusions.iter().filter_map(|exclusion| match exclusion {
            Exclusion::Local { rule: own, conditions } if *own == rule && conditions.len() == 1 => {
                Some(&conditions[0].1).filter(|_| conditions[0].0 == atom.variable)
            }
            _ => None,
        });
        let (never, own) = (never.collect_vec(), &system.types[atom.component]);
        let is_in = |places: &Places, state: StateId| places.binary_search(&(atom.component, state)).is_ok();
        let reach = |start: Vec<StateId>, avoided: &[&Places]| {
            let is_open = |state: &StateId| !never.iter().chain(avoided).any(|places| is_in(places, *state));
            let successors = |state| own.transitions_from(state).map(|(_, next)| next.to).filter(is_open);
            reachable(start.into_iter().filter(is_open), successors).into_iter().sorted().collect_vec()
        };
        let reached = reach(atom.initial.clone(), &[]);
        let waiting = reached
            .iter()
            .copied()
            .filter(|state| self.waiting.as_ref().is_some_and(|all| is_in(all, *state)));
        let starving = reach(waiting.collect(), &[&self.serving, &self.avoided]);
        let any = reach(if self.is_from_start { atom.initial.clone() } else { reached }, &[&self.avoided]);
        let [any, starving] =
            [any, starving].map(|states| states.into_iter().map(|state| (atom.component, state)).collect());
        Domain { any, starving }
    }

    /// Returns the safety problem whether a finite run ends in a violation: only unfair actions are enabled, and the
    /// components are in their domains. Its first pattern group is `excused`, and its second marks the starving
    /// component. The system may have a new root with one more component, above the original root.
    pub fn ending(
        &self,
        system: &System,
        fairness: &Fairness,
        exclusions: &[Exclusion],
    ) -> (System, NamedError) {
        let mut derived = bare(system);
        let [excused, starves] =
            ["excused", "starves"].map(|name| derived.pattern_groups.push(name.to_owned()));
        let mut parts = express(&mut derived, excused, &self.forbidden)
            .into_iter()
            .map(ErrorFormula::negated)
            .collect_vec();
        let (mut unfair, mut needs_deadlock) = (Vec::new(), false);
        for (id, rule) in
            system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable)
        {
            let mut mark = |group, conditions: Vec<(VariableId, Places)>| {
                if conditions.iter().all(|(_, places)| !places.is_empty()) {
                    derived.rules[id].patterns.push(Pattern { group, conditions });
                }
            };
            for (own, interaction) in rule.interactions.enumerate() {
                let (typings, is_all) = fair_typings(system, fairness, (id, own));
                unfair.extend((!is_all).then_some((id, own)));
                needs_deadlock |= is_all && interaction.is_quantified();
                for types in typings.into_iter().filter(|_| !interaction.is_quantified()) {
                    let ready = |(&(port, variable), ty): (&(PortId, VariableId), TypeId)| {
                        (
                            variable,
                            system.types[ty]
                                .transitions_on(port)
                                .map(|(_, own)| (ty, own.from))
                                .sorted()
                                .dedup()
                                .collect(),
                        )
                    };
                    mark(excused, interaction.participants.iter().zip(types).map(ready).collect());
                }
            }
            for atom in rule.instance_atoms() {
                let (ty, Domain { any, starving }) =
                    (atom.component, self.domain(system, exclusions, id, atom));
                let internal =
                    system.types[ty].internal_transitions().filter(|(own, _)| !is_unfair(fairness, ty, *own));
                let outside = system.types[ty]
                    .states
                    .indices()
                    .filter(|state| any.binary_search(&(ty, *state)).is_err());
                let states = internal.map(|(_, own)| own.from).chain(outside).sorted().dedup();
                mark(excused, vec![(atom.variable, states.map(|state| (ty, state)).collect())]);
                mark(starves, vec![(atom.variable, starving)]);
            }
        }
        parts.push(ErrorFormula::Pattern(excused).negated());
        parts.extend(self.waiting.as_ref().map(|_| ErrorFormula::Pattern(starves)));
        // No pattern can say that a quantified interaction is enabled.
        let has_room = |&(rule, own): &(RuleId, InteractionId)| {
            system.rules[rule].interactions[own].quantified.len() < MAX_QUANTIFIED
        };
        if needs_deadlock && unfair.iter().all(has_room) {
            derived
                .types
                .iter_mut()
                .flat_map(|own| own.states.iter_mut())
                .for_each(|state| state.is_final = false);
            add_switch(&mut derived, fairness, unfair);
            parts.push(ErrorFormula::Deadlock);
        }
        (derived, NamedError { name: "ending".to_owned(), formula: ErrorFormula::And(parts) })
    }
}

fn is_unfair(fairness: &Fairness, component: TypeId, internal: crate::component::TransitionId) -> bool {
    fairness.of([Subject::Internal(component, fairness.written(component, internal))]) == Strength::Unfair
}

/// Returns types for the named participants of an interaction with which it is not unfair, and whether these are all.
fn fair_typings(
    system: &System,
    fairness: &Fairness,
    (id, own): (RuleId, InteractionId),
) -> (Vec<Vec<TypeId>>, bool) {
    let (rule, named) = (&system.rules[id], &system.rules[id].interactions[own].participants);
    let types = named.iter().map(|&(port, variable)| {
        rule.variables[variable]
            .types
            .iter()
            .copied()
            .filter(move |ty| system.types[*ty].transitions_on(port).next().is_some())
    });
    let mut typings = types.multi_cartesian_product().take(MAX_TYPINGS).collect_vec();
    let count = typings.len();
    typings.retain(|types| {
        let type_of = |variable| types[named.iter().take_while(|(_, other)| *other != variable).count()];
        fairness.class(system, (id, own), type_of).strength != Strength::Unfair
    });
    let is_all = typings.len() == count && count < MAX_TYPINGS;
    (typings, is_all)
}

/// Adds a component that can disable the unfair actions forever. The deadlocks are then the states of the original
/// system in which only unfair actions are enabled.
fn add_switch(system: &mut System, fairness: &Fairness, mut unfair: Vec<(RuleId, InteractionId)>) {
    let lazy = system.ports.push("(unfair)".to_owned());
    for (id, component) in system.types.indices().collect_vec().into_iter().zip(system.types.iter_mut()) {
        let port =
            |own, transition: &Transition| transition.port.or(is_unfair(fairness, id, own).then_some(lazy));
        component.transitions = component
            .transitions
            .enumerate()
            .map(|(own, it)| Transition { port: port(own, it), ..it.clone() })
            .collect();
    }
    for (id, rule) in system.rules.indices().collect_vec().into_iter().zip(system.rules.iter_mut()) {
        let atoms = rule
            .instance_atoms()
            .filter(|atom| system.types[atom.component].transitions_on(lazy).next().is_some());
        for variable in atoms.map(|atom| atom.variable).collect_vec() {
            unfair.push((
                id,
                rule.interactions
                    .push(Interaction { participants: vec![(lazy, variable)], quantified: Vec::new() }),
            ));
        }
    }
    if unfair.is_empty() {
        return;
    }
    let (port, [on, off]) = (system.ports.push("(on)".to_owned()), [0, 1].map(StateId::new));
    for (rule, own) in unfair {
        let region = Region::Around { side: None, within: None };
        system.rules[rule].interactions[own].quantified.push(Quantified {
            quantifier: Quantifier::All,
            port,
            region,
        });
    }
    let component = system.types.push(ComponentType {
        name: "(Switch)".to_owned(),
        states: ["on", "off"]
            .into_iter()
            .map(|name| State { name: name.to_owned(), is_final: false })
            .collect(),
        initial: vec![on],
        transitions: [(Some(port), on), (None, off)]
            .into_iter()
            .map(|(port, to)| Transition { from: on, port, to })
            .collect(),
    });
    let (name, variable) = (format!("({})", system.name()), VariableId::new(0));
    let rule = system.rules.push(Rule {
        head: PredicateId::new(system.predicates.len()),
        label: format!("{name}.1"),
        parameter_count: 0,
        variables: [Variable { name: "switch".to_owned(), types: vec![component] }].into_iter().collect(),
        atoms: vec![
            Atom::Instance(InstanceAtom { component, initial: vec![on], variable }),
            Atom::Predicate(PredicateAtom { predicate: system.root, arguments: Vec::new() }),
        ],
        interactions: IndexVec::new(),
        patterns: Vec::new(),
    });
    system.root = system.predicates.push(Predicate {
        name,
        parameters: Vec::new(),
        rules: vec![rule],
        is_reachable: true,
    });
}
