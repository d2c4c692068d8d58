//! The runs that violate a liveness property, and the safety properties that a proof of their absence relies on.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_base::index::{Idx, IndexVec};

use super::action::Party;
use super::numbering::Numbering;
use super::{Fairness, Liveness, Places, Strength};
use crate::component::{ComponentType, PortId, State, StateId, Transition, TransitionId, TypeId};
use crate::error::structure::{self, Order, Relation, Set, StructuralFormula, Subformula};
use crate::error::{Comparison, Count, ErrorFormula, NamedError};
use crate::quantified_interaction::{MAX_QUANTIFIED, Quantified, Quantifier, Region};
use crate::rule::{
    Atom, InstanceAtom, Interaction, InteractionId, Pattern, PatternGroupId, Predicate, PredicateAtom,
    PredicateId, Rule, RuleId, Variable, VariableId,
};
use crate::system::System;

/// The number of assignments of types to the participants of an interaction that are distinguished.
const MAX_TYPINGS: usize = 1_024;

/// The position of the pattern group of an [ending](Violation::ending) that marks the starving component.
pub const STARVES: usize = 1;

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

impl Exclusion {
    /// Whether it contains every state in which the `parties` of a step of `rule` are at one `end` of their transitions.
    pub fn contains(&self, numbering: &Numbering, rule: RuleId, parties: &[Party], end: usize) -> bool {
        let is_in = |party: &Party, places| {
            !party.is_all() && numbering.at(&party.moves, end).is_subset(&numbering.set(places))
        };
        match self {
            Exclusion::Local { rule: other, conditions } if *other == rule => {
                conditions.iter().all(|(variable, places)| {
                    parties.iter().any(|party| party.variable() == Some(*variable) && is_in(party, places))
                })
            }
            Exclusion::Pair { first, second, is_ordered: false } => {
                parties.iter().permutations(2).any(|pair| is_in(pair[0], first) && is_in(pair[1], second))
            }
            _ => false,
        }
    }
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
    /// Whether that is a component of the steps that are not unfair. All steps may lead to it.
    pub ignores_unfair: bool,
}

/// The states that a component may be in, late in a violating run.
pub struct Domain {
    /// Its type.
    pub component: TypeId,
    /// The states.
    pub places: Places,
    /// Whether it is the component that starves.
    pub is_starving: bool,
}

impl Liveness {
    /// Describes the runs that violate the property.
    pub fn violation(&self, system: &System) -> Violation {
        let none = Violation::default();
        let is_exhaustive = self.is_possibility();
        match self.clone() {
            Liveness::Terminates => Violation { is_infinite: true, ..none },
            Liveness::Response { from, to } => Violation { waiting: Some(from), serving: to, ..none },
            Liveness::ResponseBySome { from, to } => Violation { waiting: Some(from), avoided: to, ..none },
            Liveness::Eventually(avoided) => Violation { avoided, is_from_start: true, ..none },
            Liveness::Recurs(avoided) | Liveness::PossibleSome(avoided) => {
                Violation { avoided, is_exhaustive, ..none }
            }
            Liveness::PossibleEach(serving) => {
                let waiting = places(system).filter(|(ty, _)| serving.iter().any(|(other, _)| ty == other));
                Violation { waiting: Some(waiting.collect()), serving, is_exhaustive, ..none }
            }
        }
    }
}

/// Returns all states of all types.
pub fn places(system: &System) -> impl Iterator<Item = (TypeId, StateId)> {
    system.types.enumerate().flat_map(|(id, ty)| ty.states.indices().map(move |state| (id, state)))
}

fn count(
    places: impl IntoIterator<Item = (TypeId, StateId)>,
    comparison: Comparison,
    bound: u64,
) -> ErrorFormula {
    match places.into_iter().sorted().dedup().map(|(ty, state)| (ty, state, 1)).collect_vec() {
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
                formulas.push(ordered_pair(system, [first, second]));
            }
            Exclusion::Pair { first, second, is_ordered: false } => {
                formulas.push(ErrorFormula::And(vec![
                    at_least(&[first], 1),
                    at_least(&[second], 1),
                    at_least(&[first, second], 2),
                ]));
            }
            Exclusion::Alone { own: states, others } => {
                let outside =
                    places(system).filter(|place| others.binary_search(place).is_err()).collect_vec();
                let at_most = |bound| count(outside.iter().copied(), Comparison::AtMost, bound);
                formulas.push(ErrorFormula::And(
                    states.iter().map(|states| at_least(&[states], 1)).chain([at_most(0)]).collect(),
                ));

                let both =
                    states.iter().flatten().copied().filter(|place| outside.contains(place)).collect_vec();
                formulas.extend(
                    (!both.is_empty()).then(|| ErrorFormula::And(vec![at_least(&[&both], 1), at_most(1)])),
                );
            }
        }
    }
    formulas
}

/// Returns the condition that a component in the first of `sets` is left of one in the second.
fn ordered_pair(system: &System, sets: [&Places; 2]) -> ErrorFormula {
    let variables = (0..2).filter_map(structure::Variable::new).collect_vec();
    let atoms = [
        structure::Atom::In(variables[0], Set::States(sets[0].clone())),
        structure::Atom::In(variables[1], Set::States(sets[1].clone())),
        structure::Atom::Related(variables[0], Relation::Left, variables[1]),
    ];

    let mut subformulas = IndexVec::new();
    let literals = atoms.map(|atom| subformulas.push(Subformula::Literal(atom, true)));
    let mut whole = subformulas.push(Subformula::And(literals.into()));
    let exists = structure::Quantifier { is_universal: false, order: Order::First };
    for variable in variables.into_iter().rev() {
        whole = subformulas.push(Subformula::Quantified(exists, variable, whole));
    }

    let [left, right] =
        sets.map(|set| set.iter().map(|&(ty, state)| system.state_name(ty, state)).join(" or "));
    let text = format!("a component in {left} is left of one in {right}");
    ErrorFormula::Structure(StructuralFormula { subformulas, whole, text }.into())
}

/// Returns `system` without patterns, error conditions and liveness properties.
pub fn bare(system: &System) -> System {
    let mut bare = System {
        pattern_groups: IndexVec::new(),
        errors: IndexVec::new(),
        lives: Vec::new(),
        fairness: Fairness::default(),
        ..system.clone()
    };
    for rule in bare.rules.iter_mut() {
        rule.patterns.clear();
    }
    bare
}

/// Returns the [bare] system with one pattern for each list of variables of a rule. The pattern matches in all states,
/// and its group is the position of the list. So an instance shows the components that the variables are bound to.
pub fn probe<'a>(system: &System, lists: impl Iterator<Item = (RuleId, &'a [VariableId])>) -> System {
    let mut probe = bare(system);
    for (rule, variables) in lists {
        let group = probe.pattern_groups.push(format!("probe {}", probe.pattern_groups.len()));
        let condition = |&variable: &VariableId| {
            let types = &system.rules[rule].variables[variable].types;
            (variable, places(system).filter(|(ty, _)| types.contains(ty)).collect())
        };
        probe.rules[rule]
            .patterns
            .push(Pattern { group, conditions: variables.iter().map(condition).collect() });
    }
    probe
}

/// Returns the safety problem whether some reachable state is in one of `exclusions`.
pub fn excluded(system: &System, exclusions: &[Exclusion]) -> (System, NamedError) {
    let mut system = bare(system);
    let group = system.pattern_groups.push("excluded".to_owned());
    let mut parts = express(&mut system, group, exclusions);
    parts.extend(
        exclusions
            .iter()
            .any(|exclusion| matches!(exclusion, Exclusion::Local { .. }))
            .then_some(ErrorFormula::Pattern(group)),
    );
    let formula = if parts.len() == 1 { parts.swap_remove(0) } else { ErrorFormula::Or(parts) };
    (system, NamedError { name: "excluded".to_owned(), formula })
}

impl Violation {
    /// Returns the fairness of an exhaustive run that takes no step with a `dropped` transition, given the model's
    /// fairness `granted`. The run takes no step that is unfair under the result, and is strongly fair to each other one.
    ///
    /// From a state that cannot reach the goal of `possible`, such a run exists for every choice of `dropped`.
    pub fn exhaustive_fairness(
        &self,
        system: &System,
        granted: &Fairness,
        dropped: &BTreeSet<(TypeId, TransitionId)>,
    ) -> Fairness {
        let mut fairness =
            Fairness { uncertain: dropped.clone(), dropped: dropped.clone(), ..Fairness::finest() };
        if self.ignores_unfair {
            for (id, ty) in system.types.enumerate() {
                let unfair =
                    ty.internal_transitions().filter(|(transition, _)| is_unfair(granted, id, *transition));
                fairness.dropped.extend(unfair.map(|(transition, _)| (id, transition)));
            }
            fairness.unfair_under = Some(granted.clone().into());
        }
        fairness
    }

    /// Returns the possible domains of the component of a variable, given that no reachable state is in one of
    /// `exclusions`. They are restricted only if an instance atom of the rule creates the component.
    pub fn domains(
        &self,
        system: &System,
        exclusions: &[Exclusion],
        rule: RuleId,
        variable: VariableId,
    ) -> Vec<Domain> {
        let Some(atom) = system.rules[rule].instance_atoms().find(|atom| atom.variable == variable) else {
            let whole = |&component: &TypeId| {
                let places = places(system).filter(|(ty, _)| *ty == component).collect();
                Domain { component, places, is_starving: false }
            };
            return system.rules[rule].variables[variable].types.iter().map(whole).collect();
        };

        // An exclusion about this variable alone lists states that its component never has.
        let mut never = Vec::new();
        for exclusion in exclusions {
            if let Exclusion::Local { rule: other, conditions } = exclusion
                && *other == rule
                && let [(only, places)] = &conditions[..]
                && *only == variable
            {
                never.push(places);
            }
        }

        let ty = &system.types[atom.component];
        let is_in = |places: &Places, state: StateId| places.binary_search(&(atom.component, state)).is_ok();
        let reach = |start: Vec<StateId>, avoided: &[&Places]| {
            let is_open = |state: &StateId| !never.iter().chain(avoided).any(|places| is_in(places, *state));
            let successors = |state| ty.transitions_from(state).map(|(_, next)| next.to).filter(is_open);
            reachable(start.into_iter().filter(is_open), successors).into_iter().sorted().collect_vec()
        };

        let reached = reach(atom.initial.clone(), &[]);
        let waiting = reached
            .iter()
            .copied()
            .filter(|state| self.waiting.as_ref().is_some_and(|waiting| is_in(waiting, *state)));
        let starving = reach(waiting.collect(), &[&self.serving, &self.avoided]);
        let any = reach(if self.is_from_start { atom.initial.clone() } else { reached }, &[&self.avoided]);

        let domain = |states: Vec<StateId>, is_starving| {
            let places = states.into_iter().map(|state| (atom.component, state)).collect();
            Domain { component: atom.component, places, is_starving }
        };
        vec![domain(starving, true), domain(any, false)]
    }

    /// Returns the safety problem whether a finite run ends in a violation: only unfair actions are enabled, and the
    /// components are in their domains. The system may have a new root with one more component, above the original
    /// root.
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

        let mut unfair = Vec::new();
        let mut needs_deadlock = false;
        let uncertain = fairness
            .uncertain
            .iter()
            .filter_map(|&(ty, transition)| system.types[ty].transitions[transition].port);
        let uncertain: BTreeSet<PortId> = uncertain.collect();

        for (id, rule) in
            system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable)
        {
            let mut mark = |group, conditions: Vec<(VariableId, Places)>| {
                if conditions.iter().all(|(_, places)| !places.is_empty()) {
                    derived.rules[id].patterns.push(Pattern { group, conditions });
                }
            };

            for (interaction_id, interaction) in rule.interactions.enumerate() {
                let (typings, is_all) = fair_typings(system, fairness, (id, interaction_id));
                let named = interaction.participants.iter().map(|(port, _)| *port);
                let mut ports = named.chain(interaction.quantified.iter().map(|term| term.port));
                let is_fair = is_all && !ports.any(|port| uncertain.contains(&port));
                unfair.extend((!is_fair).then_some((id, interaction_id)));
                needs_deadlock |= is_fair && interaction.is_quantified();
                if interaction.is_quantified() {
                    continue;
                }
                for types in typings {
                    let ready = |(&(port, variable), ty): (&(PortId, VariableId), TypeId)| {
                        let transitions = system.types[ty].transitions_on(port);
                        let certain = transitions
                            .filter(|(transition, _)| !fairness.uncertain.contains(&(ty, *transition)));
                        (
                            variable,
                            certain.map(|(_, transition)| (ty, transition.from)).sorted().dedup().collect(),
                        )
                    };
                    mark(excused, interaction.participants.iter().zip(types).map(ready).collect());
                }
            }

            for atom in rule.instance_atoms() {
                for Domain { component: ty, places: inside, is_starving } in
                    self.domains(system, exclusions, id, atom.variable)
                {
                    if is_starving {
                        mark(starves, vec![(atom.variable, inside)]);
                        continue;
                    }
                    let internal = system.types[ty].internal_transitions();
                    let fair = internal.filter(|(transition, _)| !is_unfair(fairness, ty, *transition));
                    let outside =
                        places(system).filter(|place| place.0 == ty && inside.binary_search(place).is_err());
                    let states =
                        fair.map(|(_, transition)| (ty, transition.from)).chain(outside).sorted().dedup();
                    mark(excused, vec![(atom.variable, states.collect())]);
                }
            }
        }

        parts.push(ErrorFormula::Pattern(excused).negated());
        parts.extend(self.waiting.as_ref().map(|_| ErrorFormula::Pattern(starves)));

        // No pattern can say that a quantified interaction is enabled.
        let has_room = |&(rule, interaction): &(RuleId, InteractionId)| {
            system.rules[rule].interactions[interaction].quantified.len() < MAX_QUANTIFIED
        };
        if needs_deadlock && unfair.iter().all(has_room) {
            derived
                .types
                .iter_mut()
                .flat_map(|ty| ty.states.iter_mut())
                .for_each(|state| state.is_final = false);
            add_switch(&mut derived, fairness, unfair);
            parts.push(ErrorFormula::Deadlock);
        }
        (derived, NamedError { name: "ending".to_owned(), formula: ErrorFormula::And(parts) })
    }
}

fn is_unfair(fairness: &Fairness, component: TypeId, internal: TransitionId) -> bool {
    fairness.of_internal(component, internal) == Strength::Unfair
}

/// Returns types for the named participants of an interaction with which it is not unfair, and whether these are all.
fn fair_typings(
    system: &System,
    fairness: &Fairness,
    (id, interaction): (RuleId, InteractionId),
) -> (Vec<Vec<TypeId>>, bool) {
    let rule = &system.rules[id];
    let named = &system.rules[id].interactions[interaction].participants;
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
        let type_of = |variable| types[rule.interactions[interaction].position_of(variable)];
        fairness.class(system, (id, interaction), type_of).strength != Strength::Unfair
    });
    let is_all = typings.len() == count && count < MAX_TYPINGS;
    (typings, is_all)
}

/// Adds a component that can disable the unfair actions forever. The deadlocks are then the states of the original
/// system in which only unfair actions are enabled.
fn add_switch(system: &mut System, fairness: &Fairness, mut unfair: Vec<(RuleId, InteractionId)>) {
    let lazy = system.ports.push("(unfair)".to_owned());
    for (id, component) in system.types.indices().collect_vec().into_iter().zip(system.types.iter_mut()) {
        let port = |transition_id, transition: &Transition| {
            transition.port.or(is_unfair(fairness, id, transition_id).then_some(lazy))
        };
        component.transitions = component
            .transitions
            .enumerate()
            .map(|(transition_id, transition)| Transition {
                port: port(transition_id, transition),
                ..transition.clone()
            })
            .collect();
    }

    // The unfair internal transitions now have a port, so each needs an interaction.
    for (id, rule) in system.rules.indices().collect_vec().into_iter().zip(system.rules.iter_mut()) {
        let atoms = rule
            .instance_atoms()
            .filter(|atom| system.types[atom.component].transitions_on(lazy).next().is_some());
        for variable in atoms.map(|atom| atom.variable).collect_vec() {
            unfair.push((
                id,
                rule.interactions.push(Interaction {
                    participants: vec![(lazy, variable)],
                    quantified: Vec::new(),
                    link: None,
                }),
            ));
        }
    }
    if unfair.is_empty() {
        return;
    }

    // Every unfair interaction requires the switch to be on.
    let port = system.ports.push("(on)".to_owned());
    let [on, off] = [0, 1].map(StateId::new);
    for (rule, interaction) in unfair {
        let region = Region::Around { side: None, within: None };
        system.rules[rule].interactions[interaction].quantified.push(Quantified {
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

    // A new root creates the switch beside the original root.
    let name = format!("({})", system.name());
    let variable = VariableId::new(0);
    let rule = system.rules.push(Rule {
        head: PredicateId::new(system.predicates.len()),
        links: Vec::new(),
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
