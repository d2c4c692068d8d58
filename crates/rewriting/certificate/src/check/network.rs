//! Checks a network invariant: it is closed under every rule, and no class of the root allows the error.
//!
//! For each rule, and each choice of classes and initial states for its atoms, some class of the head must accept all
//! that the atoms can do together. By induction on the rewriting tree, every subtree then has a class.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_rewriting_model::component::{StateId, TypeId};
use paramcheck_rewriting_model::error::{Comparison, Count, ErrorFormula};
use paramcheck_rewriting_model::rule::{Atom, Ownership, Predicate, PredicateId, Rule, VariableId};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::Budget;
use rustc_hash::FxHashSet;

use super::premises;
use super::rejection::Rejection;
use crate::data::network::{Action, Behaviors, Class, Observation, State};

/// The meaning of [`Observation::counts`] for one error. Each entry is a count, or `None` for `deadlock`.
pub struct Counts<'a>(Vec<Option<&'a Count>>);

impl<'a> Counts<'a> {
    /// Returns `None` unless the error consists of counts, and of `deadlock` outside of negations.
    pub fn new(error: &'a ErrorFormula) -> Option<Self> {
        let counts = match error {
            ErrorFormula::Deadlock => vec![None],
            ErrorFormula::Count(count) => vec![Some(count)],
            ErrorFormula::Not(inner) => Counts::new(inner).filter(|inner| !inner.has_deadlock())?.0,
            ErrorFormula::And(parts) | ErrorFormula::Or(parts) => {
                parts.iter().map(|part| Some(Counts::new(part)?.0)).collect::<Option<Vec<_>>>()?.concat()
            }
            _ => return None,
        };
        Some(Counts(counts))
    }

    /// Whether the error mentions `deadlock`.
    pub fn has_deadlock(&self) -> bool {
        self.0.contains(&None)
    }

    /// Returns the counts of one component.
    pub fn of(&self, system: &System, component: TypeId, state: StateId) -> Vec<u64> {
        let weight = |count: &Count| {
            count.weights.iter().filter(|it| (it.0, it.1) == (component, state)).map(|it| it.2).sum()
        };
        let is_pending = !system.types[component].states[state].is_final;
        self.0.iter().map(|count| count.map_or(is_pending.into(), weight)).collect()
    }

    /// Returns the counts of a union of disjoint parts.
    pub fn sum<'p>(&self, parts: impl Iterator<Item = &'p Vec<u64>> + Clone) -> Vec<u64> {
        let cap = |count: &Count| match count.comparison {
            Comparison::AtLeast | Comparison::Less => count.bound,
            _ => count.bound.saturating_add(1),
        };
        let total = |at: usize| parts.clone().map(|part| part[at]).fold(0, u64::saturating_add);
        self.0.iter().enumerate().map(|(at, count)| total(at).min(count.map_or(1, cap))).collect()
    }
}

/// Whether an observation of the root satisfies an error for which [`Counts::new`] succeeds.
pub fn is_error(error: &ErrorFormula, observation: &Observation) -> bool {
    fn value(error: &ErrorFormula, counts: &mut dyn Iterator<Item = &u64>, is_stuck: bool) -> bool {
        // Every part is evaluated, so that each atom gets its own count.
        let mut true_among =
            |parts: &[ErrorFormula]| parts.iter().filter(|part| value(part, counts, is_stuck)).count();
        match error {
            ErrorFormula::And(parts) => true_among(parts) == parts.len(),
            ErrorFormula::Or(parts) => true_among(parts) > 0,
            ErrorFormula::Not(inner) => !value(inner, counts, is_stuck),
            ErrorFormula::Count(count) => {
                counts.next().is_some_and(|sum| count.comparison.holds(*sum, count.bound))
            }
            _ => counts.next() != Some(&0) && is_stuck,
        }
    }
    value(error, &mut observation.counts.iter(), observation.ready.is_some())
}

pub(super) fn check(
    system: &System,
    error: &ErrorFormula,
    claims: &[Behaviors],
    budget: &Budget,
) -> Result<(), Rejection> {
    premises::check(system)?;
    let counts = Counts::new(error).filter(|_| !system.has_quantified_interactions());
    let counts =
        &counts.ok_or(Rejection::Unsupported { what: "network invariants for this model and error" })?;

    // Each predicate has well-formed automata.
    let names = system.predicates.iter().map(|predicate| &predicate.name);
    require(names.eq(claims.iter().map(|claim| &claim.predicate)), || {
        "it lists other predicates".to_owned()
    })?;
    for (claim, predicate) in claims.iter().zip(system.predicates.iter()) {
        let is_valid = is_well_formed(claim, predicate, counts.0.len());
        require(is_valid, || format!("the automata of `{}` are malformed", predicate.name))?;
    }

    // For each choice of classes and initial states in a rule, one class of its head accepts the body.
    let of = |predicate: PredicateId| &claims[predicate.index()];
    for rule in premises::occurring_rules(system).into_iter().map(|id| &system.rules[id]) {
        let choices = rule.atoms.iter().map(|atom| match atom {
            Atom::Instance(instance) => {
                instance.initial.iter().map(|state| (None, state.index())).collect_vec()
            }
            Atom::Predicate(call) => {
                of(call.predicate).classes.iter().map(|class| (Some(class), 0)).collect()
            }
        });
        for choice in choices.multi_cartesian_product() {
            let (classes, initial): (Vec<_>, Vec<_>) = choice.into_iter().unzip();
            let body = Body::new(system, rule, claims, classes, counts)?;
            let accepts = of(rule.head).classes.iter().map(|class| body.is_within(&initial, class, budget));
            require(accepts.process_results(|mut all| all.contains(&true))?, || {
                format!("it is not closed under {}", rule.label)
            })?;
        }
    }

    // So every instance has a class of the root.
    let mut observations = of(system.root).classes.iter().flatten().flat_map(|state| &state.observations);
    require(!observations.any(|it| is_error(error, it)), || "it allows the error".to_owned())
}

/// Whether the automata of `claim` are deterministic, act on the parameters of `predicate`, and observe this many `counts`.
fn is_well_formed(claim: &Behaviors, predicate: &Predicate, counts: usize) -> bool {
    for class in &claim.classes {
        for State { steps, observations } in class {
            for (action, next) in steps {
                let is_known =
                    claim.offered.contains(action) || acts_on(action, predicate, Ownership::Borrowed);
                if !is_known || *next >= class.len() {
                    return false;
                }
            }

            let is_deterministic = steps.iter().map(|(action, _)| action).all_unique();
            if !is_deterministic || observations.iter().any(|observation| observation.counts.len() != counts)
            {
                return false;
            }
        }
    }

    claim.classes.iter().all(|class| !class.is_empty())
        && claim.offered.iter().all(|action| acts_on(action, predicate, Ownership::Owned))
}

/// Whether `action` lists at least one parameter, in ascending order, and each has this `ownership`.
fn acts_on(action: &Action, predicate: &Predicate, ownership: Ownership) -> bool {
    let fits =
        |at: usize| predicate.parameters.get(at).is_some_and(|parameter| parameter.ownership == ownership);
    !action.is_empty()
        && action.is_sorted_by(|one, next| one.0 < next.0)
        && action.iter().all(|(at, _)| fits(*at))
}

fn require(condition: bool, problem: impl FnOnce() -> String) -> Result<(), Rejection> {
    if condition { Ok(()) } else { Err(Rejection::Network(problem())) }
}

/// A kind of step of a rule's body.
struct Joint {
    /// The action of each atom that takes part. For a component, it is one port, or none for an internal transition.
    parts: BTreeMap<usize, Action>,
    /// The action of the head, which is empty for a hidden step.
    action: Action,
}

/// The atoms of a rule, with a class for each predicate atom. A state has one number for each atom.
struct Body<'a> {
    system: &'a System,
    rule: &'a Rule,
    classes: Vec<Option<&'a Class>>,
    counts: &'a Counts<'a>,
    joints: Vec<Joint>,
}

impl<'a> Body<'a> {
    fn new(
        system: &'a System,
        rule: &'a Rule,
        claims: &[Behaviors],
        classes: Vec<Option<&'a Class>>,
        counts: &'a Counts<'a>,
    ) -> Result<Self, Rejection> {
        let mut joints = Vec::new();
        // Assigns each port to the atom that creates its component, or else to the head.
        let mut add = |ports: Vec<(VariableId, &String)>, mut joint: Joint| {
            for (variable, port) in ports {
                let Some(atom) = system.creator(rule, variable) else {
                    joint.action.push((variable.index(), port.clone()));
                    continue;
                };
                let positions = rule.atoms[atom].variables().iter().positions(|own| *own == variable);
                joint.parts.entry(atom).or_default().extend(positions.map(|at| (at, port.clone())));
            }
            joint.parts.values_mut().chain([&mut joint.action]).for_each(|action| action.sort());
            joints.push(joint);
        };
        let from = |atom, action| Joint { parts: BTreeMap::from([(atom, action)]), action: Vec::new() };
        for interaction in rule.interactions.iter() {
            let ports =
                interaction.participants.iter().map(|(port, variable)| (*variable, &system.ports[*port]));
            add(ports.collect(), Joint { parts: BTreeMap::new(), action: Vec::new() });
        }
        for action in &claims[rule.head.index()].offered {
            let ports = action.iter().map(|(at, port)| (VariableId::new(*at), port));
            add(ports.collect(), Joint { parts: BTreeMap::new(), action: action.clone() });
        }
        let mut demands = FxHashSet::default();
        for (position, (atom, class)) in rule.atoms.iter().zip(&classes).enumerate() {
            let (Atom::Predicate(call), Some(class)) = (atom, class) else {
                add(Vec::new(), from(position, Vec::new()));
                continue;
            };
            let actions = class.iter().flat_map(|state| &state.steps).map(|(action, _)| action);
            for action in
                actions.filter(|action| !claims[call.predicate.index()].offered.contains(action)).unique()
            {
                add(
                    action.iter().map(|(at, port)| (call.arguments[*at], port)).collect(),
                    from(position, action.clone()),
                );
                demands.insert((position, action));
            }
        }
        for (position, action) in joints.iter().flat_map(|joint| &joint.parts) {
            if let Atom::Predicate(call) = &rule.atoms[*position] {
                let is_listed = demands.contains(&(*position, action))
                    || claims[call.predicate.index()].offered.contains(action);
                require(is_listed, || format!("{} uses an action that is not offered", rule.label))?;
            }
        }
        Ok(Body { system, rule, classes, counts, joints })
    }

    /// Returns the states that an atom can reach by an action.
    fn targets(&self, atom: usize, state: usize, action: &Action) -> Vec<usize> {
        let Atom::Instance(instance) = &self.rule.atoms[atom] else {
            let steps = self.classes[atom].iter().flat_map(|class| &class[state].steps);
            return steps.filter(|(own, _)| own == action).map(|(_, next)| *next).collect();
        };
        let all =
            self.system.types[instance.component].transitions_from(StateId::new(state)).map(|(_, it)| it);
        let port = action.first().map(|(_, port)| port);
        all.filter(|it| it.port.map(|own| &self.system.ports[own]) == port).map(|it| it.to.index()).collect()
    }

    /// Returns the possible observations of the body in a state.
    fn observations(&self, state: &[usize]) -> impl Iterator<Item = Observation> {
        let of_atom = |(atom, own): (usize, &Atom)| match own {
            Atom::Instance(instance) => {
                let counts = self.counts.of(self.system, instance.component, StateId::new(state[atom]));
                let actions = self.joints.iter().filter_map(|joint| joint.parts.get(&atom));
                let ready = actions.filter(|action| !self.targets(atom, state[atom], action).is_empty());
                vec![Observation { counts, ready: Some(ready.cloned().collect()) }]
            }
            Atom::Predicate(_) => {
                self.classes[atom].iter().flat_map(|class| class[state[atom]].observations.clone()).collect()
            }
        };
        self.rule.atoms.iter().enumerate().map(of_atom).multi_cartesian_product().map(|parts| {
            let is_ready =
                |(atom, action): (&usize, &Action)| parts[*atom].ready.iter().flatten().contains(action);
            let enabled = self.joints.iter().filter(|joint| joint.parts.iter().all(is_ready));
            let ready: BTreeSet<_> = enabled.map(|joint| joint.action.clone()).collect();
            let is_stable = self.counts.has_deadlock()
                && parts.iter().all(|part| part.ready.is_some())
                && !ready.contains(&Vec::new());
            let counts = self.counts.sum(parts.iter().map(|part| &part.counts));
            Observation { counts, ready: is_stable.then(|| ready.into_iter().collect()) }
        })
    }

    /// Whether `class` accepts every sequence of actions from `initial`, and lists every observation after it.
    fn is_within(&self, initial: &[usize], class: &Class, budget: &Budget) -> Result<bool, Rejection> {
        let mut seen = FxHashSet::default();
        let mut open = vec![(initial.to_vec(), 0)];
        while let Some((state, at)) = open.pop() {
            if !seen.insert((state.clone(), at)) {
                continue;
            }
            let State { steps, observations } = &class[at];
            for found in self.observations(&state) {
                budget.check().map_err(Rejection::Stopped)?;
                // To claim fewer enabled actions is to allow more deadlocks.
                let covers = |claimed: &Observation| match (&found.ready, &claimed.ready) {
                    (Some(found), Some(claimed)) => claimed.iter().all(|action| found.contains(action)),
                    (found, _) => found.is_none(),
                };
                if !observations.iter().any(|claimed| claimed.counts == found.counts && covers(claimed)) {
                    return Ok(false);
                }
            }
            for Joint { parts, action } in &self.joints {
                let targets = |(atom, &now): (usize, &usize)| {
                    parts.get(&atom).map_or(vec![now], |own| self.targets(atom, now, own))
                };
                for next in state.iter().enumerate().map(targets).multi_cartesian_product() {
                    budget.check().map_err(Rejection::Stopped)?;
                    match steps.iter().find(|(own, _)| own == action) {
                        _ if action.is_empty() => open.push((next, at)),
                        Some((_, target)) => open.push((next, *target)),
                        None => return Ok(false),
                    }
                }
            }
        }
        Ok(true)
    }
}
