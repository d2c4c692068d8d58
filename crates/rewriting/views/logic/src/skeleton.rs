//! Reduces the claim that no instance starts in a cube to a safety property for the direct engine.
//!
//! The *skeleton* of a theory has the rules of the architecture, but no behavior. Each of its types has one state, and
//! stands for the components of one type that are in the same unary relations. Each larger relation is an interaction
//! on ports of its own. [`Skeleton::error`] holds in every instance that starts in the cube, and possibly in others.
//! `sets` does the same for an induction along links.

mod sets;

use std::collections::BTreeMap;
use std::sync::Arc;

use itertools::Itertools;
use paramcheck_base::index::{Idx, IndexVec};
use rustc_hash::FxHashMap;

use crate::cube::{Cube, position};
use crate::formula::{self, FALSE, Mask, NONE, TRUE, Values};
use crate::theory::{FieldId, Meaning, Range, SortId, Theory};
use paramcheck_rewriting_rules::component::{ComponentType, PortId, State, StateId, Transition, TypeId};
use paramcheck_rewriting_rules::error::structure::{
    Atom, Order, Quantifier, Relation, Set, StructuralFormula, Subformula, SubformulaId, Variable,
};
use paramcheck_rewriting_rules::error::{ErrorFormula, NamedError};
use paramcheck_rewriting_rules::rule::{self, Interaction, RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;

/// The skeleton of a theory.
#[derive(Clone, Debug)]
pub struct Skeleton {
    /// The system. It has the same rewriting trees as the architecture.
    pub system: System,
    /// For each type of the system, the type of the architecture and the unary relations that it stands for.
    classes: IndexVec<TypeId, (TypeId, Vec<FieldId>)>,
    /// The unary relations that are applied only by the rule that creates the component.
    local: Vec<FieldId>,
    /// The ports of each relation with several arguments.
    ports: BTreeMap<FieldId, Vec<PortId>>,
}

impl Skeleton {
    /// Builds the skeleton. It does not depend on the witness variables of `theory`.
    pub fn new(theory: &Theory) -> Skeleton {
        let original = &*theory.architecture;

        // A relation is local if it is unary, and the rule that creates a component decides it.
        let relations = theory.fields.enumerate().filter_map(|(id, field)| match &field.meaning {
            Meaning::Bound(uses) => Some((id, field.arguments.len(), uses)),
            _ => None,
        });
        let is_created = |(rule, variables): &(RuleId, Vec<VariableId>)| {
            original.rules[*rule].instance_atoms().any(|atom| variables[..] == [atom.variable])
        };
        let (local, others): (Vec<_>, Vec<_>) = relations.partition(|(.., uses)| uses.iter().all(is_created));

        // Only the atoms of the rules remain. Each gets a class: its type, and the local relations that hold of it.
        let mut system = System {
            types: IndexVec::new(),
            ports: IndexVec::new(),
            pattern_groups: IndexVec::new(),
            errors: IndexVec::new(),
            lives: Vec::new(),
            fairness: Default::default(),
            ..original.clone()
        };
        let mut classes: IndexVec<TypeId, _> = IndexVec::new();
        for (id, rule) in original.rules.indices().zip(system.rules.iter_mut()) {
            rule.interactions = IndexVec::new();
            rule.patterns = Vec::new();
            for atom in &mut rule.atoms {
                let rule::Atom::Instance(atom) = atom else { continue };
                let relations = local.iter().filter(|(.., uses)| uses.contains(&(id, vec![atom.variable])));
                let class = (atom.component, relations.map(|(field, ..)| *field).collect_vec());
                let known = classes.iter().position(|known| *known == class).map(TypeId::new);
                atom.component = known.unwrap_or_else(|| classes.push(class));
                atom.initial = vec![StateId::new(0)];
            }
        }

        // A relation among several components becomes an interaction, with one port for each argument.
        let mut ports = BTreeMap::new();
        for (field, arity, uses) in others.into_iter().filter(|(_, arity, _)| *arity > 1) {
            let link_ports =
                (0..arity).map(|_| system.ports.push(format!("p{}", system.ports.len()))).collect_vec();
            for (rule, variables) in uses {
                let participants = link_ports.iter().copied().zip(variables.iter().copied()).collect();
                system.rules[*rule].interactions.push(Interaction {
                    participants,
                    quantified: Vec::new(),
                    link: None,
                });
            }
            ports.insert(field, link_ports);
        }

        // Each class becomes a type with one state, in which every port is enabled.
        let only = StateId::new(0);
        for (id, (original_type, _)) in classes.enumerate() {
            let loops =
                system.ports.indices().map(|port| Transition { from: only, port: Some(port), to: only });
            system.types.push(ComponentType {
                name: format!("{}_{}", original.types[*original_type].name, id.index()),
                states: [State { name: "start".to_owned(), is_final: true }].into_iter().collect(),
                initial: vec![only],
                transitions: loops.collect(),
            });
        }

        // Wherever a type was allowed, all its classes are.
        let variables = system
            .rules
            .iter_mut()
            .flat_map(|rule| rule.variables.iter_mut().map(|variable| &mut variable.types));
        let parameters = system
            .predicates
            .iter_mut()
            .flat_map(|predicate| &mut predicate.parameters)
            .map(|parameter| &mut parameter.types);
        for types in variables.chain(parameters) {
            *types = classes.indices().filter(|class| types.contains(&classes[*class].0)).collect();
        }
        Skeleton { system, classes, local: local.into_iter().map(|(field, ..)| field).collect(), ports }
    }

    /// Returns an error condition of [`Skeleton::system`] that holds in every instance with an initial state in `cube`.
    pub fn error(&self, theory: &Theory, cube: &Cube) -> NamedError {
        let mut builder = Builder::new(self, theory);
        let whole = builder.cube(cube, &[], 0, true);
        builder.finish("start", whole)
    }
}

/// A structural formula under construction. Each method that takes `truth` returns a formula that holds in an instance
/// if its argument has this value in some initial state.
struct Builder<'a> {
    skeleton: &'a Skeleton,
    theory: &'a Theory,
    all: IndexVec<SubformulaId, Subformula>,
    known: FxHashMap<Subformula, SubformulaId>,
}

fn variable(level: usize) -> Variable {
    Variable::new(level).expect("cubes and abstractions bind fewer variables")
}

impl<'a> Builder<'a> {
    fn new(skeleton: &'a Skeleton, theory: &'a Theory) -> Self {
        Builder { skeleton, theory, all: IndexVec::new(), known: FxHashMap::default() }
    }

    fn finish(self, name: &str, whole: SubformulaId) -> NamedError {
        let formula = StructuralFormula { subformulas: self.all, whole, text: name.to_owned() };
        NamedError { name: name.to_owned(), formula: ErrorFormula::Structure(Arc::new(formula)) }
    }

    fn add(&mut self, subformula: Subformula) -> SubformulaId {
        *self.known.entry(subformula).or_insert_with_key(|new| self.all.push(new.clone()))
    }

    fn literal(&mut self, atom: Atom, truth: bool) -> SubformulaId {
        self.add(Subformula::Literal(atom, truth))
    }

    fn junction(&mut self, is_all: bool, mut parts: Vec<SubformulaId>) -> SubformulaId {
        let join = if is_all { Subformula::And } else { Subformula::Or };
        parts.retain(|part| self.all[*part] != join(Vec::new()));
        if let [only] = parts[..] { only } else { self.add(join(parts)) }
    }

    fn constant(&mut self, truth: bool) -> SubformulaId {
        self.junction(truth, Vec::new())
    }

    fn quantified(
        &mut self,
        is_universal: bool,
        order: Order,
        bound: Variable,
        body: SubformulaId,
    ) -> SubformulaId {
        self.add(Subformula::Quantified(Quantifier { is_universal, order }, bound, body))
    }

    /// Says whether `x` is in one of the classes that satisfy `test`.
    fn member(
        &mut self,
        x: Variable,
        truth: bool,
        test: impl Fn(TypeId, &[FieldId]) -> bool,
    ) -> SubformulaId {
        let classes = self.skeleton.classes.enumerate().filter(|(_, (ty, relations))| test(*ty, relations));
        match classes.map(|(class, _)| (class, StateId::new(0))).collect_vec() {
            states if states.is_empty() => self.constant(!truth),
            states if states.len() == self.skeleton.classes.len() => self.constant(truth),
            states => self.literal(Atom::In(x, Set::States(states)), truth),
        }
    }

    /// Translates a cube whose first elements are `first`, where `level` variables are in scope.
    fn cube(&mut self, cube: &Cube, first: &[Option<Variable>], level: usize, truth: bool) -> SubformulaId {
        let theory = self.theory;
        let rest = &cube.sorts[first.len()..];
        // Values are not represented, which could only make a negation stronger.
        if !truth && !rest.iter().all(|sort| theory.is_component(*sort)) {
            return self.constant(true);
        }
        let mut elements = first.to_vec();
        let mut bound = Vec::new();
        let mut parts = Vec::new();
        for &sort in rest {
            let component = theory.is_component(sort).then(|| variable(level + bound.len()));
            if let Some(x) = component {
                parts.push(self.member(x, truth, |ty, _| SortId::new(ty.index()) == sort));
                for (y, _) in elements.iter().zip(&cube.sorts).filter(|(_, other)| **other == sort) {
                    parts.extend(y.map(|y| self.literal(Atom::Same(y, x), !truth)));
                }
            }
            bound.extend(component);
            elements.push(component);
        }
        for (atom, values) in &cube.literals {
            let values = Values { is_complement: values.is_complement == truth, ..values.clone() };
            parts.push(self.test(atom, &values, &elements, level + bound.len()));
        }
        let body = self.junction(truth, parts);
        bound.into_iter().rfold(body, |body, x| self.quantified(!truth, Order::First, x, body))
    }

    /// Returns a formula that holds if the value of `atom` is in `values` in some initial state.
    fn test(
        &mut self,
        atom: &formula::Atom,
        values: &Values,
        elements: &[Option<Variable>],
        level: usize,
    ) -> SubformulaId {
        let field = &self.theory.fields[atom.field];
        let arguments = atom.arguments.iter().map(|name| elements[position(*name)]).collect_vec();
        let mask = match field.range {
            Range::Finite(_) => values.bits() & field.range.all(),
            // The other bits stand for the elements.
            Range::Reference { .. } => values.bits() & NONE | !NONE,
        };
        let truth = mask == TRUE;
        let components = arguments.iter().copied().collect::<Option<Vec<_>>>();

        match (&field.meaning, components.as_deref()) {
            (Meaning::Variable { initial, overrides }, Some(&[x, ..])) if !overrides.is_empty() => {
                let local = &self.skeleton.local;
                let is_exact = overrides.iter().all(|(relation, _)| local.contains(relation));
                let possible = |relations: &[FieldId]| -> Mask {
                    let applicable = overrides.iter().filter(|(relation, _)| relations.contains(relation));
                    applicable
                        .map(|(_, mask)| *mask)
                        .reduce(|first, second| first | second)
                        .unwrap_or(*initial)
                };
                self.member(x, true, |_, relations| !is_exact || possible(relations) & mask != 0)
            }
            (Meaning::Variable { initial, overrides }, _) => {
                let possible = overrides.iter().fold(*initial, |union, (_, more)| union | more);
                self.constant(possible & mask != 0)
            }
            _ if mask != TRUE && mask != FALSE => self.constant(mask != 0),
            (Meaning::Witness(cubes), _) if !truth && atom.arguments.iter().all_unique() => {
                let parts = cubes.iter().map(|cube| self.cube(cube, &arguments, level, false)).collect();
                self.junction(true, parts)
            }
            (Meaning::Tree(relation), Some(&[x, y])) => self.literal(Atom::Related(x, *relation, y), truth),
            (Meaning::CreatedBy(head), Some(&[x])) => self.literal(Atom::In(x, Set::CreatedBy(*head)), truth),
            (Meaning::Bound(_), Some(variables)) => self.bound(atom.field, variables, truth),
            (Meaning::Closure(link), Some(&[x, y])) => self.closure(*link, [x, y], level, truth),
            _ => self.constant(true),
        }
    }

    /// Translates a [`Meaning::Bound`] relation. The result is exact for a binary one, and for one with a key.
    fn bound(&mut self, field: FieldId, arguments: &[Variable], truth: bool) -> SubformulaId {
        match (self.skeleton.ports.get(&field), arguments) {
            (None, &[x, ..]) if self.skeleton.local.contains(&field) => {
                self.member(x, truth, |_, relations| relations.contains(&field))
            }
            (Some(ports), _) if truth || ports.len() == 2 || self.has_key(field) => {
                let pairs = arguments.iter().zip(ports).array_combinations();
                let meets =
                    pairs.map(|[(x, p), (y, q)]| Atom::Related(*x, Relation::Meets(Some(*p), Some(*q)), *y));
                let parts = meets.map(|atom| self.literal(atom, truth)).collect();
                self.junction(truth, parts)
            }
            _ => self.constant(true),
        }
    }

    /// Whether no two tuples of a relation agree at some position, because the rule of each creates the component
    /// there. Components that meet pairwise then belong to one tuple.
    fn has_key(&self, field: FieldId) -> bool {
        let declared = &self.theory.fields[field];
        let Meaning::Bound(uses) = &declared.meaning else { unreachable!("the relation has ports") };
        let rules = &self.theory.architecture.rules;
        let is_key = |position: usize| {
            let mut keys = uses.iter().map(|(rule, variables)| (*rule, variables[position]));
            keys.clone().all_unique()
                && keys.all(|(rule, key)| rules[rule].instance_atoms().any(|atom| atom.variable == key))
        };
        uses.iter().all(|(_, variables)| variables.iter().all_unique())
            && (0..declared.arguments.len()).any(is_key)
    }

    /// Translates a transitive closure: every set that contains the successors of x and of its own members contains y.
    fn closure(&mut self, link: FieldId, [x, y]: [Variable; 2], level: usize, truth: bool) -> SubformulaId {
        let [set, u, v] = [level, level + 1, level + 2].map(variable);
        let member = |element| Atom::In(element, Set::Variable(set));
        let inside = vec![self.literal(Atom::Same(u, x), truth), self.literal(member(u), truth)];
        let leaves = vec![
            self.junction(!truth, inside),
            self.bound(link, &[u, v], truth),
            self.literal(member(v), !truth),
        ];
        let leaves = self.junction(truth, leaves);
        let leaves = [v, u]
            .into_iter()
            .fold(leaves, |body, variable| self.quantified(!truth, Order::First, variable, body));
        let body = vec![self.literal(member(y), truth), leaves];
        let body = self.junction(!truth, body);
        self.quantified(truth, Order::Second, set, body)
    }
}
