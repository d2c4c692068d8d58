//! Encodes "the component of the variable v at the node x has a property", by the [path automata](crate::paths).
//!
//! Bozga and Iosif quantifies a run from x to the node that creates the component. Here one family of sets describes all runs:
//! L_p contains the nodes from whose p-th parameter the run ends at a component with the *property*, such as having a type
//! or having a given place in a tuple of sets.
//!
//! Each transition becomes a local constraint: the property holds in its source if and only if it holds in its target. A
//! final state tests the component itself. The automata are deterministic, so the sets are a function of the tree and the
//! tuple, and ∃L and ∀L agree. A variable that is no parameter needs no set, since its only move is down to a parameter.
//!
//! Only parameters that are passed to each other are encoded together. They form a [`Closure`].

use std::collections::BTreeMap;
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_base::graph::reachable;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::{StateId, TypeId};
use paramcheck_rewriting_rules::rule::{PredicateId, RuleId, VariableId};

use crate::encoding::Encoder;
use crate::encoding::cast::Group;
use crate::flow::{Case, FiringMove};
use crate::formula::{FormulaId, SetVariable, TermId};
use crate::paths::{Direction, State, Transition};
use crate::tracks::Places;

/// A node, and the position of a component among those that it creates.
pub(super) type Component = (TermId, usize);

/// A property of a component.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) enum Property {
    /// It is of one of these types, ascending.
    IsOf(Vec<TypeId>),
    /// One of these places is its own and in the tuple. Ascending.
    IsIn(Places, Vec<(TypeId, StateId)>),
    /// It is in the group, whose members are of these types, ascending.
    BelongsTo(Group, Vec<TypeId>),
    /// It is this one, which is of one of these types, ascending.
    Is(Component, Vec<TypeId>),
}

impl Property {
    /// The component is of one of the types that `m` moves.
    pub(super) fn is_of(m: &FiringMove) -> Property {
        let mut types: Vec<TypeId> = m.cases.iter().map(|case| case.component).collect();
        types.sort_unstable();
        Property::IsOf(types)
    }

    /// The place that `m` leaves, or enters, is in the tuple.
    pub(super) fn is_in(places: &Places, m: &FiringMove, place: impl Fn(&Case) -> StateId) -> Property {
        let mut wanted: Vec<_> = m.cases.iter().map(|case| (case.component, place(case))).collect();
        wanted.sort_unstable();
        Property::IsIn(places.clone(), wanted)
    }

    /// The types that can have it, ascending.
    fn types(&self) -> Vec<TypeId> {
        match self {
            Property::IsOf(types) | Property::BelongsTo(_, types) | Property::Is(_, types) => types.clone(),
            Property::IsIn(_, places) => {
                let mut types: Vec<TypeId> = places.iter().map(|place| place.0).collect();
                types.dedup();
                types
            }
        }
    }
}

/// Parameters that can be bound to one component of some types, connected by rules that pass it on.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(super) struct Closure {
    /// The parameters, in ascending order.
    members: Vec<Parameter>,
}

/// A parameter of a predicate. The states that track it in the rules of that predicate share one set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Parameter {
    predicate: PredicateId,
    position: usize,
}

/// The sets L of one property and closure, by the position of the parameter.
#[derive(Clone, Debug)]
pub(super) struct Label {
    pub(super) sets: Rc<BTreeMap<usize, SetVariable>>,
    /// The constraints that define the sets.
    pub(super) links: FormulaId,
}

/// The sets that a formula about a node uses, which must be quantified around it.
#[derive(Debug, Default)]
pub(super) struct Needed {
    sets: Vec<SetVariable>,
    links: Vec<FormulaId>,
}

impl Encoder<'_> {
    /// Returns the parameter that a state tracks, unless its variable is bound by `new`.
    fn parameter(&self, state: State) -> Option<Parameter> {
        let rule = self.rule(state.rule);
        let position = state.variable.index();
        (position < rule.parameter_count).then_some(Parameter { predicate: rule.head, position })
    }

    /// Returns the child to which a state moves down, if it does, and the parameter that it tracks there.
    fn below(&self, state: State) -> Option<(usize, Parameter)> {
        let transition =
            self.paths.transitions(state).first().filter(|first| first.direction == Direction::Down)?;
        Some((transition.child, self.parameter(transition.to)?))
    }

    /// Returns the closure of a parameter for components of these types.
    fn closure(&mut self, start: Parameter, types: &[TypeId]) -> Rc<Closure> {
        if let Some(known) = self.closures.get(&(start, types.to_vec())) {
            return Rc::clone(known);
        }

        // Two parameters are neighbors if a run visits one after the other, possibly with a turn in between.
        let mut edges = Vec::new();
        for rule in self.rules() {
            for variable in self.rule(rule).variables.indices() {
                let state = State { rule, variable };
                let Some(from) = self.parameter(state) else { continue };
                for transition in self.paths.transitions(state) {
                    let turn =
                        if transition.direction == Direction::Up { self.below(transition.to) } else { None };
                    for to in self.parameter(transition.to).into_iter().chain(turn.map(|(_, below)| below)) {
                        edges.extend([(from, to), (to, from)]);
                    }
                }
            }
        }
        edges.retain(|(_, to)| {
            let possible = &self.system.predicates[to.predicate].parameters[to.position].types;
            possible.iter().any(|ty| types.contains(ty))
        });

        let neighbors = edges.into_iter().into_group_map();
        let members = reachable([start], |member| neighbors.get(&member).into_iter().flatten().copied());
        let closure = Rc::new(Closure { members: members.into_iter().sorted().collect() });
        for &member in &closure.members {
            self.closures.insert((member, types.to_vec()), Rc::clone(&closure));
        }
        closure
    }

    /// Returns the sets L of a property for the closure of a parameter.
    fn binding(&mut self, property: &Property, parameter: Parameter) -> Label {
        let closure = self.closure(parameter, &property.types());
        let key = (property.clone(), closure.members[0]);
        if let Some(known) = self.bindings.get(&key) {
            return known.clone();
        }

        let (name, what) = self.property_text(property);
        let mut sets: BTreeMap<usize, SetVariable> = BTreeMap::new();
        for &Parameter { position, .. } in &closure.members {
            sets.entry(position).or_insert_with(|| self.store.new_set(format!("L{}_{name}", position + 1)));
        }
        let links = self.links(property, &closure, &sets);

        let tracked = closure.members.iter().map(|member| self.parameter_name(*member)).collect_vec();
        let comment = format!(
            "The path automata of {}. Li has the nodes whose i-th parameter\nleads to a component that {what}.",
            tracked.join(", ")
        );
        self.define(links, format!("path_{}_to_{name}", tracked[0]), comment);

        let label = Label { sets: Rc::new(sets), links };
        self.bindings.insert(key, label.clone());
        label
    }

    /// Names a parameter as the first rule of its predicate does, as in `Chain.x`.
    fn parameter_name(&self, Parameter { predicate, position }: Parameter) -> String {
        let variable = &self.rule(self.rules_of(predicate)[0]).variables[VariableId::new(position)];
        format!("{}.{}", self.system.predicates[predicate].name, variable.name)
    }

    /// Returns the constraints that define the sets L as a function of the tree.
    fn links(
        &mut self,
        property: &Property,
        closure: &Closure,
        sets: &BTreeMap<usize, SetVariable>,
    ) -> FormulaId {
        // Bozga and Iosif's Υ: a state occurs only at nodes with its rule.
        let mut parts = Vec::new();
        for (&position, &set) in sets {
            let members = closure.members.iter().filter(|member| member.position == position);
            let rules = members.flat_map(|member| self.rules_of(member.predicate)).copied().collect_vec();
            let inside = self.store.member(self.node, set);
            let allowed = self.labeled_any(self.node, rules);
            let formula = self.store.implies(inside, allowed);
            parts.push(self.everywhere(formula));
        }

        // A constraint is stated at the upper node of its edge. Transitions that differ only in the rule of the lower node
        // give the same one.
        for &Parameter { predicate, position } in &closure.members {
            let set = sets[&position];
            for &rule in self.rules_of(predicate) {
                let state = State { rule, variable: VariableId::new(position) };
                if self.paths.is_final(state) {
                    let value = self.accepts(property, state);
                    parts.push(self.link(rule, self.node, set, value));
                }
                for Transition { child, direction, to } in self.paths.transitions(state).to_vec() {
                    let (upper, source) = match direction {
                        Direction::Down => (state, self.node),
                        Direction::Up => (to, self.child(child)),
                    };
                    let value = self.value(property, closure, sets, upper);
                    parts.push(self.link(upper.rule, source, set, value));
                }
            }
        }
        self.store.and(parts)
    }

    /// ∀x. U_r(x) ⇒ (L(τ) ⇔ value)
    fn link(&mut self, rule: RuleId, node: TermId, set: SetVariable, value: FormulaId) -> FormulaId {
        let here = self.labeled(self.node, rule);
        let inside = self.store.member(node, set);
        let same = self.store.iff(inside, value);
        let formula = self.store.implies(here, same);
        self.everywhere(formula)
    }

    /// The run from `state` at x ends at a component with the property. A move down is taken at once.
    fn value(
        &mut self,
        property: &Property,
        closure: &Closure,
        sets: &BTreeMap<usize, SetVariable>,
        state: State,
    ) -> FormulaId {
        let (node, parameter) = match (self.below(state), self.parameter(state)) {
            (Some((child, below)), _) => (self.child(child), below),
            (None, Some(set)) if !self.paths.is_final(state) => (self.node, set),
            (None, _) => return self.accepts(property, state),
        };
        // The components of the other parameters have other types.
        if closure.members.contains(&parameter) {
            self.store.member(node, sets[&parameter.position])
        } else {
            self.store.falsity()
        }
    }

    /// A name and a description of a property.
    fn property_text(&self, property: &Property) -> (String, String) {
        let system = self.system;
        match property {
            Property::Is((_, j), _) => ("met".to_owned(), format!("is number {} of the node given", j + 1)),
            Property::BelongsTo(..) => ("named".to_owned(), "is the one in P".to_owned()),
            Property::IsOf(types) => {
                let names: Vec<&str> =
                    types.iter().map(|&component| system.types[component].name.as_str()).collect();
                (names.join("_"), format!("is a {}", names.join(" or ")))
            }
            Property::IsIn(tuple, places) => {
                let tuple = if *tuple == self.tracks.marking { "X" } else { "Y" };
                let names: Vec<String> =
                    places.iter().map(|&(component, state)| system.state_name(component, state)).collect();
                let place = if names.len() == 1 { "place" } else { "places" };
                (
                    format!("{tuple}_{}", names.join("_")),
                    format!("has its {place} {} in {tuple}", names.join(" or ")),
                )
            }
        }
    }

    /// The component that x creates for a final state has the property.
    fn accepts(&mut self, property: &Property, state: State) -> FormulaId {
        let Some((j, atom)) = self.creator(state.rule, state.variable) else {
            unreachable!("the state is final")
        };
        let component = atom.component;
        match property {
            Property::IsOf(types) if types.contains(&component) => self.store.truth(),
            Property::Is((node, position), _) if *position == j => self.store.equal(self.node, *node),
            Property::IsOf(_) | Property::Is(..) => self.store.falsity(),
            Property::BelongsTo(group, _) => self.is_among(group, j),
            Property::IsIn(places, wanted) => {
                let tracks: Vec<SetVariable> = wanted
                    .iter()
                    .filter(|place| place.0 == component)
                    .filter_map(|place| places.get(j)?.get(place.1.index()).copied())
                    .collect();
                let parts: Vec<FormulaId> =
                    tracks.into_iter().map(|track| self.store.member(self.node, track)).collect();
                self.store.or(parts)
            }
        }
    }

    /// The property of the component bound to `variable` at a node x with rule `rule`; what the formula
    /// needs is added to `needed`.
    pub(super) fn property_of(
        &mut self,
        property: &Property,
        rule: RuleId,
        variable: VariableId,
        needed: &mut Needed,
    ) -> FormulaId {
        let types = &self.rule(rule).variables[variable].types;
        let possible = property.types();
        if !types.iter().any(|component| possible.contains(component)) {
            return self.store.falsity();
        }
        if matches!(property, Property::IsOf(wanted) if types.iter().all(|t| wanted.contains(t))) {
            return self.store.truth();
        }

        let state = State { rule, variable };
        let (node, parameter) = match (self.parameter(state), self.below(state)) {
            // A parameter's own set needs no successor.
            (Some(set), _) if !self.paths.is_final(state) => (self.node, set),
            (_, Some((child, below))) => (self.child(child), below),
            (_, None) => return self.accepts(property, state),
        };
        let label = self.binding(property, parameter);
        needed.add(&label);
        self.store.member(node, label.sets[&parameter.position])
    }

    /// ∃L. RTree ∧ links ∧ `part`. The result is false outside rewriting trees, so use it only where RTree
    /// holds.
    pub(super) fn with_bindings(&mut self, needed: Needed, part: FormulaId) -> FormulaId {
        let rtree = self.rtree();
        let mut parts = vec![rtree];
        parts.extend(needed.links);
        parts.push(part);
        let body = self.store.and(parts);
        self.store.exists_sets(&needed.sets, body)
    }
}

impl Needed {
    fn add(&mut self, label: &Label) {
        for &set in label.sets.values() {
            if !self.sets.contains(&set) {
                self.sets.push(set);
            }
        }
        if !self.links.contains(&label.links) {
            self.links.push(label.links);
        }
    }
}
