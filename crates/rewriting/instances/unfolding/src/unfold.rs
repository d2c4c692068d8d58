//! Unfolds a rewriting tree into its instance: the components, transitions and patterns of all its nodes
//! (Bozga and Iosif's characteristic term, Def. 4, with all variables bound).
//!
//! An interaction yields one net transition for each combination of transitions of the components bound to
//! its variables, and none if a component lacks the port. No function here is recursive, so trees may be as
//! deep as memory allows.

use std::convert::Infallible;

use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_rewriting_rules::rule::{Atom, Interaction, InteractionId, Pattern, RuleId, VariableId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;
use thiserror::Error;

use crate::net::{Component, ComponentId, Move, Net, NetTransition, NetTransitionId, PatternOccurrence};

mod quantified_interaction;
#[cfg(test)]
mod tests;

/// The maximum number of transitions of an instance that is selected by its size.
pub const MAX_TRANSITIONS: usize = 10_000_000;

/// The reason why a [`RewritingTree`] does not belong to a system.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum TreeError {
    /// There is no root.
    #[error("the tree has no nodes")]
    Empty,
    /// The rule does not exist, or its head is not the predicate of the atom that it rewrites.
    #[error("node {0} applies a rule that is not applicable at that position")]
    Rule(usize),
    /// There are more or fewer initial states than instance atoms, or one is not allowed.
    #[error("node {0} gives its components invalid initial states")]
    Initial(usize),
    /// There are more or fewer children than predicate atoms, or one does not come after its parent.
    #[error("node {0} does not have the children that its rule requires")]
    Children(usize),
    /// A node is the child of no node or of several.
    #[error("node {0} is not the child of exactly one node")]
    Parents(usize),
}

/// Checks that an untrusted `tree` is a rewriting tree of `system`.
///
/// # Errors
/// The first invalid node, with the reason.
pub fn check_tree(system: &System, tree: &RewritingTree) -> Result<(), TreeError> {
    if tree.nodes.is_empty() {
        return Err(TreeError::Empty);
    }

    let mut expected = vec![None; tree.nodes.len()];
    expected[0] = Some(system.root);
    for (position, node) in tree.nodes.iter().enumerate() {
        // Children come after their parents, so its parent has claimed this node by now.
        let predicate = expected[position].ok_or(TreeError::Parents(position))?;
        let rule = system.rules.get(node.rule).filter(|rule| rule.head == predicate);
        let rule = rule.ok_or(TreeError::Rule(position))?;
        if node.initial.len() != rule.instance_atoms().count()
            || !rule.instance_atoms().zip(&node.initial).all(|(atom, state)| atom.initial.contains(state))
        {
            return Err(TreeError::Initial(position));
        }

        if node.children.len() != rule.predicate_atoms().count() {
            return Err(TreeError::Children(position));
        }
        for (atom, &child) in rule.predicate_atoms().zip(&node.children) {
            if child <= position || child >= tree.nodes.len() {
                return Err(TreeError::Children(position));
            }
            if expected[child].replace(atom.predicate).is_some() {
                return Err(TreeError::Parents(child));
            }
        }
    }
    Ok(())
}

/// The instance of `tree`, which must be a rewriting tree of `system` ([`check_tree`]; those of
/// `enumerate` and of the engines are).
///
/// Time and memory grow with the number of transitions: for one interaction, the product of the
/// numbers of transitions on its ports. [`unfold_within`] bounds it.
pub fn unfold(system: &System, tree: &RewritingTree) -> Net {
    let step = &mut || Ok::<_, Infallible>(());
    let Ok(net) = Layout::new(system, tree, step).and_then(|layout| layout.net(system, tree, step));
    net
}

/// The reason why an instance was not built.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotUnfolded {
    /// It has too many transitions. A quantified interaction counts once for each component of its regions.
    TooLarge,
    /// The budget is exhausted.
    Stopped(Stop),
}

impl From<Stop> for NotUnfolded {
    fn from(stop: Stop) -> Self {
        NotUnfolded::Stopped(stop)
    }
}

/// As [`unfold`], but `None` if the instance has more than `most` transitions.
pub fn unfold_within(system: &System, tree: &RewritingTree, most: usize) -> Option<Net> {
    try_unfold(system, tree, most, &Budget::unlimited()).ok()
}

/// Like [`unfold`], but with limits.
///
/// # Errors
/// The instance has more than `most` transitions, or the budget is exhausted.
pub fn try_unfold(
    system: &System,
    tree: &RewritingTree,
    most: usize,
    budget: &Budget,
) -> Result<Net, NotUnfolded> {
    let step = &mut budget.pace();
    let layout = Layout::new(system, tree, step)?;
    if most < usize::MAX && layout.transition_count(system, tree, step)? > most {
        return Err(NotUnfolded::TooLarge);
    }
    Ok(layout.net(system, tree, step)?)
}

/// Returns, for each node of `tree`, the components that are bound to the variables of its rule.
pub fn bound_components(system: &System, tree: &RewritingTree) -> Vec<IndexVec<VariableId, ComponentId>> {
    Bindings::new(system, tree).variables
}

/// The data from which the relations between the components of an instance are computed.
pub(super) struct Bindings {
    /// The nodes.
    pub(super) preorder: Vec<usize>,
    /// The components from left to right.
    pub(super) document_order: Vec<ComponentId>,
    /// For each node, the components bound to the variables of its rule.
    pub(super) variables: Vec<IndexVec<VariableId, ComponentId>>,
}

impl Bindings {
    pub(super) fn new(system: &System, tree: &RewritingTree) -> Bindings {
        let Ok(layout) = Layout::new(system, tree, &mut || Ok::<_, Infallible>(()));
        // Every variable has an owner, so every slot is filled.
        let bound = |slots: &IndexVec<VariableId, SlotId>| {
            slots.iter().filter_map(|&slot| layout.filled[slot]).collect()
        };
        Bindings {
            variables: layout.slots.iter().map(bound).collect(),
            document_order: quantified_interaction::document_order(system, tree, &layout),
            preorder: layout.preorder,
        }
    }

    /// The interactions at a node of `net` whose named participants all have their ports.
    pub(super) fn interactions<'a>(
        &self,
        system: &'a System,
        net: &Net,
        node: usize,
    ) -> impl Iterator<Item = &'a Interaction> {
        system.rules[net.tree().nodes[node].rule].interactions.iter().filter(move |interaction| {
            interaction.participants.iter().all(|&(port, variable)| {
                let component = &net.components()[self.variables[node][variable]];
                system.types[component.component_type].transitions_on(port).next().is_some()
            })
        })
    }
}

define_index! {
    /// A slot of a [`Layout`].
    struct SlotId;
}

/// The binding of each node's variables to components.
///
/// A variable's *slot* is created by `new`, passed down as an argument, and filled by the instance atom that
/// owns it. Owned and borrowed parameters thus need no distinction.
struct Layout {
    preorder: Vec<usize>,
    components: IndexVec<ComponentId, Component>,
    first_of_node: Vec<usize>,
    /// For each node, the slots of its rule's variables.
    slots: Vec<IndexVec<VariableId, SlotId>>,
    /// For each slot, its component.
    filled: IndexVec<SlotId, Option<ComponentId>>,
}

impl Layout {
    /// Here and below, `step` is called periodically and may abort the work.
    fn new<E>(
        system: &System,
        tree: &RewritingTree,
        step: &mut impl FnMut() -> Result<(), E>,
    ) -> Result<Layout, E> {
        let count = tree.nodes.len();
        let mut layout = Layout {
            preorder: Vec::with_capacity(count),
            components: IndexVec::new(),
            first_of_node: vec![0; count],
            slots: vec![IndexVec::new(); count],
            filled: IndexVec::new(),
        };

        let mut numbers = vec![0_usize; system.types.len()];
        let mut open = if count == 0 { Vec::new() } else { vec![0] };
        while let Some(position) = open.pop() {
            step()?;
            let node = &tree.nodes[position];
            let rule = &system.rules[node.rule];
            layout.preorder.push(position);
            layout.first_of_node[position] = layout.components.len();

            // The parent has supplied the slots of the parameters.
            let mut slots = std::mem::take(&mut layout.slots[position]);
            while slots.len() < rule.variables.len() {
                slots.push(layout.filled.push(None));
            }

            let mut atoms = 0;
            let mut calls = 0;
            for atom in &rule.atoms {
                match atom {
                    Atom::Instance(instance) => {
                        let number = &mut numbers[instance.component.index()];
                        *number += 1;
                        let component_type = &system.types[instance.component];
                        let component = layout.components.push(Component {
                            component_type: instance.component,
                            initial: node.initial[atoms],
                            state_count: component_type.states.len(),
                            name: format!("{}#{number}", component_type.name),
                            node: position,
                            atom: atoms,
                        });
                        layout.filled[slots[instance.variable]] = Some(component);
                        atoms += 1;
                    }
                    Atom::Predicate(call) => {
                        layout.slots[node.children[calls]] =
                            call.arguments.iter().map(|&argument| slots[argument]).collect();
                        calls += 1;
                    }
                }
            }

            layout.slots[position] = slots;
            open.extend(node.children.iter().rev());
        }
        Ok(layout)
    }

    fn component(&self, node: usize, variable: VariableId) -> Option<ComponentId> {
        self.filled[self.slots[node][variable]]
    }

    fn net<E>(
        self,
        system: &System,
        tree: &RewritingTree,
        step: &mut impl FnMut() -> Result<(), E>,
    ) -> Result<Net, E> {
        let mut transitions = IndexVec::new();
        let mut patterns = Vec::new();
        for &node in &self.preorder {
            step()?;
            let rule_id = tree.nodes[node].rule;
            let rule = &system.rules[rule_id];
            for interaction in
                rule.interactions.indices().filter(|&id| !rule.interactions[id].is_quantified())
            {
                self.add_interaction(system, node, rule_id, interaction, &mut transitions, step)?;
            }
            self.add_internal(system, node, rule_id, &mut transitions);
            patterns.extend(rule.patterns.iter().filter_map(|pattern| self.occurrence(node, pattern)));
        }
        let (quantified_interactions, order) =
            quantified_interaction::quantified_interactions(system, tree, &self, step)?;
        Ok(Net::new(self.components, transitions, patterns, self.first_of_node)
            .with_quantified_interactions(quantified_interactions, order)
            .with_tree(tree))
    }

    /// The number of transitions, saturating. A quantified interaction counts once for each component that it
    /// lists.
    fn transition_count<E>(
        &self,
        system: &System,
        tree: &RewritingTree,
        step: &mut impl FnMut() -> Result<(), E>,
    ) -> Result<usize, E> {
        let component_type =
            |component: ComponentId| &system.types[self.components[component].component_type];
        let mut count = quantified_interaction::size(system, tree, self, step)?;
        for &node in &self.preorder {
            step()?;
            let interactions = system.rules[tree.nodes[node].rule].interactions.iter();
            for interaction in interactions.filter(|interaction| !interaction.is_quantified()) {
                let choices = interaction.participants.iter().map(|&(port, variable)| {
                    self.component(node, variable)
                        .map_or(0, |c| component_type(c).transitions_on(port).count())
                });
                count = count.saturating_add(choices.fold(1, usize::saturating_mul));
            }
        }
        let internal = self.components.indices().map(|c| component_type(c).internal_transitions().count());
        Ok(internal.fold(count, usize::saturating_add))
    }

    /// A pattern at a node, unless it cannot occur there.
    fn occurrence(&self, node: usize, pattern: &Pattern) -> Option<PatternOccurrence> {
        let conditions = pattern.conditions.iter().map(|(variable, places)| {
            let component = self.component(node, *variable)?;
            let component_type = self.components[component].component_type;
            let places = places.iter().filter(|place| place.0 == component_type);
            let states: Vec<_> = places.map(|place| place.1).collect();
            (!states.is_empty()).then_some((component, states))
        });
        let conditions = conditions.collect::<Option<Vec<_>>>()?;
        Some(PatternOccurrence { group: pattern.group, node, conditions })
    }

    /// Adds the transitions of one interaction at one node.
    fn add_interaction<E>(
        &self,
        system: &System,
        node: usize,
        rule: RuleId,
        interaction: InteractionId,
        transitions: &mut IndexVec<NetTransitionId, NetTransition>,
        step: &mut impl FnMut() -> Result<(), E>,
    ) -> Result<(), E> {
        let mut combinations: Vec<Vec<Move>> = vec![Vec::new()];
        for &(port, variable) in &system.rules[rule].interactions[interaction].participants {
            let Some(component) = self.component(node, variable) else { return Ok(()) };
            let component_type = &system.types[self.components[component].component_type];
            let mut longer = Vec::new();
            for moves in &combinations {
                step()?;
                longer.extend(component_type.transitions_on(port).map(|(transition, local)| {
                    let mut moves = moves.clone();
                    moves.push(Move { component, transition, from: local.from, to: local.to });
                    moves
                }));
            }
            combinations = longer;
        }

        for moves in combinations {
            // No component takes part, so nothing can happen.
            if !moves.is_empty() {
                transitions.push(NetTransition { node, rule, interaction: Some(interaction), moves });
            }
        }
        Ok(())
    }

    /// Adds the internal transitions of the components created at one node.
    fn add_internal(
        &self,
        system: &System,
        node: usize,
        rule: RuleId,
        transitions: &mut IndexVec<NetTransitionId, NetTransition>,
    ) {
        let first = self.first_of_node[node];
        let created =
            self.components.as_slice()[first..].iter().take_while(|component| component.node == node);
        for (position, component) in created.enumerate() {
            let id = ComponentId::new(first + position);
            for (transition, local) in system.types[component.component_type].internal_transitions() {
                let moves = vec![Move { component: id, transition, from: local.from, to: local.to }];
                transitions.push(NetTransition { node, rule, interaction: None, moves });
            }
        }
    }
}
