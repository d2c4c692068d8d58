//! Searches for a network invariant (Wolper and Lovinfosse, CAV 1989; Kurshan and McMillan, PODC 1989).
//!
//! The input is a rewriting system and an error. Each rule is applied to the known behaviors of its atoms: they are
//! composed, hidden, determinized and minimized. If no new behavior appears, the behaviors are a certificate for all
//! sizes. [`paramcheck_rewriting_certificate::data::network`] defines them.

use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;
use paramcheck_equivalence::product::{Component, Part, Product, Vector, arranged};
use paramcheck_equivalence::refine::minimize;
use paramcheck_equivalence::{Error, Meter, Size};
use paramcheck_reference::bisimulation::Bisimulation;
use paramcheck_reference::graph::Numbering;
use paramcheck_reference::lts::{TAU, Transition};
use paramcheck_reference::traces::{after, closure};
use paramcheck_reference::{LabelId, Lts};
use paramcheck_rewriting_certificate::check::network::{Counts, is_error};
use paramcheck_rewriting_certificate::data::network::{Action, Behaviors, Class, Observation, State};
use paramcheck_rewriting_model::error::ErrorFormula;
use paramcheck_rewriting_model::rule::{Atom, InstanceAtom, PredicateId, Rule, VariableId};
use paramcheck_rewriting_model::system::System;
use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};
use rustc_hash::FxHashSet;

/// The work for one search, in transitions. Behaviors that converge at all do so early.
const MAX_WORK: u64 = 400_000;

/// The work that each application of a rule costs in addition.
const WORK_PER_APPLICATION: usize = 100;

/// Returns a network invariant that excludes `error`, or `None` if the search gives up or reaches the error.
///
/// # Errors
/// The budget is exhausted, or a minimization is rejected.
pub fn search(
    system: &System,
    error: &ErrorFormula,
    budget: &Budget,
) -> Result<Option<Vec<Behaviors>>, Error> {
    let Some(counts) = Counts::new(error).filter(|_| !system.has_quantified_interactions()) else {
        return Ok(None);
    };
    let claims =
        system.predicates.iter().map(|it| Behaviors { predicate: it.name.clone(), ..Behaviors::default() });
    let meter = Meter { work: MAX_WORK, ..Meter::new(usize::MAX, budget) };
    // The empty action is hidden, and so has the label `tau`. The first color is that of a state without observation.
    let actions = Numbering::from_iter([Vec::new()]);
    let colors = Numbering::from_iter([None]);
    let mut search = Search { system, counts, claims: claims.collect(), actions, colors, meter };
    match search.run(error) {
        Err(Error::Stopped(Stop::Work) | Error::Unsupported(_)) => Ok(None),
        is_safe => Ok(is_safe?.then_some(search.claims)),
    }
}

struct Search<'a> {
    system: &'a System,
    counts: Counts<'a>,
    claims: Vec<Behaviors>,
    actions: Numbering<Action>,
    colors: Numbering<Option<Vec<u64>>>,
    meter: Meter<'a>,
}

impl Search<'_> {
    /// Computes the fixpoint. Returns whether it excludes the error.
    fn run(&mut self, error: &ErrorFormula) -> Result<bool, Error> {
        let system = self.system;
        let mut applied = FxHashSet::default();
        'again: loop {
            let known = applied.len();
            for (id, rule) in
                system.rules.enumerate().filter(|(_, rule)| system.predicates[rule.head].is_reachable)
            {
                let choices = rule.atoms.iter().map(|atom| match atom {
                    Atom::Instance(instance) => 0..instance.initial.len(),
                    Atom::Predicate(call) => 0..self.claims[call.predicate.index()].classes.len(),
                });
                for choice in
                    choices.multi_cartesian_product().filter(|choice| applied.insert((id, choice.clone())))
                {
                    let Some(class) = self.apply(rule, &choice)? else {
                        self.claims.iter_mut().for_each(|claim| claim.classes.clear());
                        applied.clear();
                        continue 'again;
                    };
                    let mut observations = class.iter().flat_map(|state| &state.observations);
                    if rule.head == system.root && observations.any(|it| is_error(error, it)) {
                        return Ok(false);
                    }
                    let classes = &mut self.claims[rule.head.index()].classes;
                    classes.extend((!classes.contains(&class)).then_some(class));
                }
            }
            if applied.len() == known {
                return Ok(true);
            }
        }
    }

    fn label(&mut self, mut action: Action) -> LabelId {
        action.sort();
        LabelId::new(self.actions.insert_full(action).0)
    }

    fn color(&mut self, counts: Vec<u64>) -> u32 {
        self.colors.insert_full(Some(counts)).0 as u32
    }

    /// Returns the behavior of a rule for a `choice` of an initial state or a class for each atom. Returns `None` if a
    /// predicate must offer more actions, which makes its classes obsolete.
    fn apply(&mut self, rule: &Rule, choice: &[usize]) -> Result<Option<Class>, Error> {
        self.meter.spend(WORK_PER_APPLICATION, Size::default())?;
        let offers = |claims: &[Behaviors]| claims.iter().map(|claim| claim.offered.len()).sum::<usize>();
        let system = self.system;
        let before = offers(&self.claims);
        let mut components = Vec::new();
        let mut vectors = Vec::new();
        for (position, (atom, &chosen)) in (0..).zip(rule.atoms.iter().zip(choice)) {
            let call = match atom {
                Atom::Predicate(call) => call,
                Atom::Instance(instance) => {
                    components.push(self.component(instance, chosen));
                    continue;
                }
            };
            let subtree = self.subtree(call.predicate, chosen);
            let offered = self.claims[call.predicate.index()].offered.clone();
            for label in
                subtree.lts.all_transitions().iter().map(|step| step.label).filter(|it| *it != TAU).unique()
            {
                let action = self.actions[label.index()].clone();
                if !offered.contains(&action) {
                    let mut vector =
                        self.vector(rule, action.into_iter().map(|(at, port)| (call.arguments[at], port)));
                    vector.parts.push(Part { component: position, label });
                    vectors.push(vector);
                }
            }
            components.push(subtree);
        }
        for interaction in rule.interactions.iter() {
            let ports = interaction
                .participants
                .iter()
                .map(|(port, variable)| (*variable, system.ports[*port].clone()));
            vectors.push(self.vector(rule, ports));
        }
        for action in self.claims[rule.head.index()].offered.clone() {
            let vector =
                self.vector(rule, action.iter().map(|(at, port)| (VariableId::new(*at), port.clone())));
            vectors.push(Vector { result: self.label(action), ..vector });
        }
        if offers(&self.claims) != before {
            return Ok(None);
        }
        let operands = components.iter().collect_vec();
        let product = Product::new(&operands, &arranged(&operands, vectors), &mut self.meter)?;
        let observations =
            (0..product.lts.states() as u32).map(|state| self.observation(&components, &product, state));
        self.normalize(&product.lts, &observations.collect_vec()).map(Some)
    }

    /// Returns the vector in which these ports are taken together. Those of borrowed components form its result.
    fn vector(&mut self, rule: &Rule, ports: impl Iterator<Item = (VariableId, String)>) -> Vector {
        let mut by_atom = BTreeMap::<usize, Action>::new();
        let mut borrowed = Vec::new();
        for (variable, port) in ports {
            let atom = self.system.creator(rule, variable);
            match atom.and_then(|atom| {
                Some((atom, rule.atoms[atom].variables().iter().position(|it| *it == variable)?))
            }) {
                Some((atom, position)) => by_atom.entry(atom).or_default().push((position, port)),
                None => borrowed.push((variable.index(), port)),
            }
        }
        let parts = by_atom.into_iter().map(|(atom, mut action)| {
            action.sort();
            if let Atom::Predicate(call) = &rule.atoms[atom] {
                let offered = &mut self.claims[call.predicate.index()].offered;
                offered.extend((!offered.contains(&action)).then(|| action.clone()));
            }
            Part { component: atom as u32, label: self.label(action) }
        });
        Vector { parts: parts.collect(), result: self.label(borrowed) }
    }

    fn component(&mut self, instance: &InstanceAtom, chosen: usize) -> Component {
        let system = self.system;
        let own = &self.system.types[instance.component];
        let mut component =
            Component { initial: vec![instance.initial[chosen].index() as u32], ..Component::default() };
        for state in own.states.indices() {
            let steps = own.transitions_from(state).map(|(_, step)| {
                let action = step.port.iter().map(|port| (0, system.ports[*port].clone())).collect();
                Transition::new(self.label(action), step.to.index() as u32)
            });
            component.lts.push(false, steps);
            component.colors.push(self.color(self.counts.of(system, instance.component, state)));
        }
        component
    }

    /// Returns a system with the behavior of a class. Each state has a hidden step to each of its observations.
    fn subtree(&mut self, predicate: PredicateId, chosen: usize) -> Component {
        let class = self.claims[predicate.index()].classes[chosen].clone();
        let mut component =
            Component { initial: vec![0], colors: vec![0; class.len()], ..Component::default() };
        let mut observed = Vec::new();
        for State { steps, observations } in &class {
            let mut all = steps
                .iter()
                .map(|(action, next)| Transition::new(self.label(action.clone()), *next as u32))
                .collect_vec();
            for Observation { counts, ready } in observations {
                let hidden = Transition::new(TAU, component.colors.len() as u32);
                let is_ready =
                    |step: &&Transition| ready.iter().flatten().contains(&self.actions[step.label.index()]);
                observed.push(
                    all.iter()
                        .filter(is_ready)
                        .copied()
                        .chain(ready.is_none().then_some(hidden))
                        .collect_vec(),
                );
                component.colors.push(self.color(counts.clone()));
                all.push(hidden);
            }
            component.lts.push(false, all);
        }
        for steps in observed {
            component.lts.push(false, steps);
        }
        component
    }

    /// Returns the observation in a state of a product, if each operand has one.
    fn observation(&self, components: &[Component], product: &Product, state: u32) -> Option<Observation> {
        let colors =
            product.tuple(state).into_iter().zip(components).map(|(at, own)| own.colors[at as usize]);
        let parts: Vec<_> =
            colors.map(|color| self.colors[color as usize].as_ref()).collect::<Option<_>>()?;
        let labels = || product.lts.transitions(state).iter().map(|step| step.label).dedup();
        let is_stable = self.counts.has_deadlock() && !labels().contains(&TAU);
        let ready =
            is_stable.then(|| labels().map(|label| self.actions[label.index()].clone()).sorted().collect());
        Some(Observation { counts: self.counts.sum(parts.into_iter()), ready })
    }

    /// Returns the minimal deterministic automaton. Equal behaviors get equal automata, since states are numbered
    /// breadth first.
    fn normalize(&mut self, lts: &Lts, observations: &[Option<Observation>]) -> Result<Class, Error> {
        let mut sets = Numbering::from_iter([closure(lts, [0], true)]);
        let mut automaton = Lts::default();
        let mut lists = Numbering::default();
        let mut colors = Vec::new();
        while let Some(set) = sets.get_index(automaton.states()).cloned() {
            let all = set.iter().flat_map(|state| lts.transitions(*state));
            let labels: BTreeSet<_> =
                all.clone().map(|step| step.label).filter(|label| *label != TAU).collect();
            self.meter.spend((set.len() + all.count()) * (1 + labels.len()) / 4, Size::default())?;
            let next =
                |label| Transition::new(label, sets.insert_full(after(lts, &set, label, true)).0 as u32);
            automaton.push(false, labels.into_iter().map(next));
            let found: BTreeSet<_> =
                set.iter().filter_map(|state| observations[*state as usize].as_ref()).collect();
            let is_needed =
                |one: &&&Observation| !found.iter().any(|other| other != *one && allows(other, one));
            colors.push(
                lists.insert_full(found.iter().filter(is_needed).map(|it| (*it).clone()).collect_vec()).0
                    as u32,
            );
        }
        let minimal = minimize(&automaton, &colors, Bisimulation::Strong, self.meter.budget)?;
        let states =
            minimal.blocks.iter().zip(colors).unique_by(|(block, _)| **block).map(|(block, color)| {
                let steps = minimal.lts.transitions(*block).iter();
                let steps =
                    steps.map(|step| (self.actions[step.label.index()].clone(), step.target as usize));
                State { steps: steps.collect(), observations: lists[color as usize].clone() }
            });
        Ok(states.collect())
    }
}

/// Whether every error that `other` contributes to is also possible with `one`.
fn allows(one: &Observation, other: &Observation) -> bool {
    let has_fewer =
        |ready: &Vec<Action>| one.ready.as_ref().is_some_and(|own| own.iter().all(|it| ready.contains(it)));
    one.counts == other.counts && other.ready.as_ref().is_none_or(has_fewer)
}
