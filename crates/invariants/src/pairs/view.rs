//! Views: a few components with their states and their relation.
//!
//! This module defines the meaning of a view in one instance ([`Layout::occurrences`]) and its name in a
//! certificate. It does not decide which views are exclusive.

use itertools::Itertools;

use paramcheck_certificate::data::pairs as data;
use paramcheck_model::component::{StateId, TypeId};
use paramcheck_model::rule::{Atom, InstanceAtom, PredicateId, RuleId, VariableId};
use paramcheck_model::system::System;
use paramcheck_model::tree::RewritingTree;
use paramcheck_text::index::Idx;

/// The components that one instance atom creates. Under [`Relation::Bound`]: those of one type that a
/// variable is bound to, wherever they are created.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Class {
    /// The rule.
    pub rule: RuleId,
    /// Its variable.
    pub variable: VariableId,
    /// The component type.
    pub component: TypeId,
}

impl Class {
    /// The class of an instance atom of `rule`.
    pub fn of(rule: RuleId, atom: &InstanceAtom) -> Self {
        Class { rule, variable: atom.variable, component: atom.component }
    }
}

/// The relation between the components of a view.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Relation {
    /// Each is left of the next, at any distance.
    Ordered,
    /// Like `Ordered`, and all have the same nearest node with a rule of this predicate.
    Within(PredicateId),
    /// Two variables of one node are bound to them.
    Bound,
}

/// One to three different components, each in a state.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct View {
    /// The relation between the components.
    pub relation: Relation,
    /// Their classes and states.
    pub places: Vec<(Class, StateId)>,
}

impl View {
    /// Converts the view to a certificate entry, with `used` set to false.
    pub fn named(&self, system: &System) -> data::View {
        let place = |&(class, state): &(Class, StateId)| {
            let (rule, component) = (&system.rules[class.rule], &system.types[class.component]);
            data::ViewPlace {
                rule: rule.label.clone(),
                variable: rule.variables[class.variable].name.clone(),
                component: component.name.clone(),
                state: component.states[state].name.clone(),
            }
        };
        let relation = match self.relation {
            Relation::Ordered => data::Relation::Ordered,
            Relation::Within(cluster) => data::Relation::Within(system.predicates[cluster].name.clone()),
            Relation::Bound => data::Relation::Bound,
        };
        data::View { relation, places: self.places.iter().map(place).collect(), used: false }
    }

    /// The view that a certificate lists; `None` if `system` lacks one of its names.
    pub fn resolve(system: &System, named: &data::View) -> Option<View> {
        let place = |place: &data::ViewPlace| {
            let (rule, body) = system.rules.enumerate().find(|(_, rule)| rule.label == place.rule)?;
            let (variable, _) = body.variables.enumerate().find(|(_, one)| one.name == place.variable)?;
            let (component, states) =
                system.types.enumerate().find(|(_, one)| one.name == place.component)?;
            Some((Class { rule, variable, component }, states.state_named(&place.state)?))
        };
        let relation = match &named.relation {
            data::Relation::Ordered => Relation::Ordered,
            data::Relation::Within(name) => {
                Relation::Within(system.predicates.enumerate().find(|(_, one)| one.name == *name)?.0)
            }
            data::Relation::Bound => Relation::Bound,
        };
        Some(View { relation, places: named.places.iter().map(place).collect::<Option<_>>()? })
    }
}

/// A component of an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Owner {
    /// The node of the tree that creates it.
    pub node: usize,
    /// Its position among the instance atoms of that node.
    pub atom: usize,
}

/// The positions of the components of one instance.
pub struct Layout<'a> {
    system: &'a System,
    tree: &'a RewritingTree,
    /// The components in document order, each with the variable whose `new` it comes from.
    line: Vec<(Owner, Class, Binder)>,
    /// The binder of each variable at each node.
    binders: Vec<Vec<Binder>>,
    parents: Vec<Option<usize>>,
}

/// A node, and a local variable of its rule.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Binder {
    node: usize,
    variable: VariableId,
}

impl<'a> Layout<'a> {
    /// Expands all rules of `tree`.
    pub fn new(system: &'a System, tree: &'a RewritingTree) -> Self {
        let rule_at = |node: usize| &system.rules[tree.nodes[node].rule];
        let own =
            |node| rule_at(node).variables.indices().map(|variable| Binder { node, variable }).collect();
        let mut binders: Vec<Vec<Binder>> = (0..tree.nodes.len()).map(own).collect();
        let (mut line, mut parents) = (Vec::new(), vec![None; tree.nodes.len()]);
        let mut open = vec![(0, 0, 0)];
        while let Some((node, created, called)) = open.pop() {
            match rule_at(node).atoms.get(created + called) {
                Some(Atom::Instance(atom)) => {
                    let class = Class::of(tree.nodes[node].rule, atom);
                    line.push((Owner { node, atom: created }, class, binders[node][atom.variable.index()]));
                    open.push((node, created + 1, called));
                }
                Some(Atom::Predicate(call)) => {
                    let child = tree.nodes[node].children[called];
                    parents[child] = Some(node);
                    for (parameter, argument) in call.arguments.iter().enumerate() {
                        binders[child][parameter] = binders[node][argument.index()];
                    }
                    open.extend([(node, created, called + 1), (child, 0, 0)]);
                }
                None => {}
            }
        }
        Layout { system, tree, line, binders, parents }
    }

    /// Returns the tuples of components that are related as in `view` and that `may_be` in its states.
    pub fn occurrences<'s>(
        &'s self,
        view: &'s View,
        may_be: impl Fn(Owner, StateId) -> bool,
    ) -> impl Iterator<Item = Vec<Owner>> + 's {
        let fitting = |&(wanted, state): &(Class, StateId)| {
            let is_of = |class: Class| match view.relation {
                Relation::Bound => class.component == wanted.component,
                Relation::Ordered | Relation::Within(_) => class == wanted,
            };
            self.line
                .iter()
                .positions(|&(owner, class, _)| is_of(class) && may_be(owner, state))
                .collect_vec()
        };
        let all = view.places.iter().map(fitting).collect_vec().into_iter().multi_cartesian_product();
        all.filter(|chosen| self.are_related(view, chosen))
            .map(|chosen| chosen.iter().map(|&at| self.line[at].0).collect())
    }

    fn are_related(&self, view: &View, chosen: &[usize]) -> bool {
        let is_ordered = chosen.is_sorted_by(|left, right| left < right);
        match view.relation {
            Relation::Ordered => is_ordered,
            Relation::Within(cluster) => {
                let mut nearest = chosen.iter().map(|&at| self.nearest(self.line[at].0.node, cluster));
                is_ordered && matches!(nearest.all_equal_value(), Ok(Some(_)))
            }
            Relation::Bound => self.tree.nodes.iter().zip(&self.binders).any(|(node, binders)| {
                view.places.iter().zip(chosen).all(|((class, _), &at)| {
                    class.rule == node.rule && binders[class.variable.index()] == self.line[at].2
                })
            }),
        }
    }

    fn nearest(&self, node: usize, predicate: PredicateId) -> Option<usize> {
        std::iter::successors(Some(node), |&node| self.parents[node])
            .find(|&node| self.system.rules[self.tree.nodes[node].rule].head == predicate)
    }
}
