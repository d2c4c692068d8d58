//! Unfolds the quantified interactions of a rewriting tree, turning regions into lists of components.
//!
//! In document order, the components that an atom creates form an interval. So does every region except `in`,
//! which is a union of intervals.

use std::ops::Range;

use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::PortId;
use paramcheck_rewriting_rules::quantified_interaction::{Quantified, Region, Side};
use paramcheck_rewriting_rules::rule::{Atom, InteractionId};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::RewritingTree;

use super::Layout;
use crate::net::{ComponentId, Move};
use crate::quantified_interaction::{Covered, Menu, QuantifiedInteraction};

/// The quantified interactions in preorder of the tree, except those in which a named component lacks its
/// port. Also returns the document order, if it was needed.
pub(super) fn quantified_interactions<E>(
    system: &System,
    tree: &RewritingTree,
    layout: &Layout,
    step: &mut impl FnMut() -> Result<(), E>,
) -> Result<(Vec<QuantifiedInteraction>, Vec<ComponentId>), E> {
    let mut document = None;
    let mut quantified_interactions = Vec::new();
    for &node in &layout.preorder {
        let interactions = system.rules[tree.nodes[node].rule].interactions.enumerate();
        for (interaction, _) in interactions.filter(|(_, interaction)| interaction.is_quantified()) {
            step()?;
            let document = document.get_or_insert_with(|| Document::new(system, tree, layout));
            quantified_interactions.extend(document.quantified_interaction(node, interaction));
        }
    }
    Ok((quantified_interactions, document.map_or_else(Vec::new, |document| document.order)))
}

/// The total number of components that quantified interactions name or have in their regions, saturating.
/// Each is weighted by half the number of subsets of the `some` participants (at least 1), which reflects the
/// work of numbering the choices.
pub(super) fn size<E>(
    system: &System,
    tree: &RewritingTree,
    layout: &Layout,
    step: &mut impl FnMut() -> Result<(), E>,
) -> Result<usize, E> {
    let mut document = None;
    let mut size: usize = 0;
    for (position, node) in tree.nodes.iter().enumerate() {
        for interaction in
            system.rules[node.rule].interactions.iter().filter(|interaction| interaction.is_quantified())
        {
            step()?;
            let document = document.get_or_insert_with(|| Document::new(system, tree, layout));
            let regions =
                interaction.quantified.iter().flat_map(|term| document.region(position, &term.region));
            let covered: usize = regions.map(|interval| interval.len()).sum();
            size = size.saturating_add(
                (interaction.participants.len() + covered) << interaction.picked().count().saturating_sub(1),
            );
        }
    }
    Ok(size)
}

/// The components from left to right.
pub(super) fn document_order(system: &System, tree: &RewritingTree, layout: &Layout) -> Vec<ComponentId> {
    Document::new(system, tree, layout).order
}

/// An instance with all its rules written out.
struct Document<'a> {
    system: &'a System,
    tree: &'a RewritingTree,
    layout: &'a Layout,
    /// The components in document order.
    order: Vec<ComponentId>,
    /// For each node, the start of each of its atoms in `order`, followed by the end of the last.
    borders: Vec<Vec<usize>>,
    parents: Vec<Option<usize>>,
}

impl<'a> Document<'a> {
    fn new(system: &'a System, tree: &'a RewritingTree, layout: &'a Layout) -> Self {
        let mut order = Vec::new();
        let mut borders = vec![Vec::new(); tree.nodes.len()];
        let mut parents = vec![None; tree.nodes.len()];
        // A node, and how many of its instance atoms and predicate atoms are written out.
        let mut open = vec![(0, 0, 0)];
        while let Some((node, instances, calls)) = open.pop() {
            borders[node].push(order.len());
            match system.rules[tree.nodes[node].rule].atoms.get(instances + calls) {
                Some(Atom::Instance(_)) => {
                    order.push(ComponentId::new(layout.first_of_node[node] + instances));
                    open.push((node, instances + 1, calls));
                }
                Some(Atom::Predicate(_)) => {
                    let child = tree.nodes[node].children[calls];
                    parents[child] = Some(node);
                    open.extend([(node, instances, calls + 1), (child, 0, 0)]);
                }
                None => {}
            }
        }
        Document { system, tree, layout, order, borders, parents }
    }

    fn quantified_interaction(
        &self,
        node: usize,
        interaction: InteractionId,
    ) -> Option<QuantifiedInteraction> {
        let rule = self.tree.nodes[node].rule;
        let definition = &self.system.rules[rule].interactions[interaction];
        let named = definition.participants.iter();
        let named = named.map(|&(port, variable)| self.menu(self.layout.component(node, variable)?, port));
        let named: Vec<Menu> = named.collect::<Option<_>>()?;
        let quantified = definition.quantified.iter().map(|term| self.covered(node, term, &named)).collect();
        Some(QuantifiedInteraction { node, rule, interaction, named, quantified })
    }

    fn covered(&self, node: usize, quantified: &Quantified, named: &[Menu]) -> Covered {
        let region = self.region(node, &quantified.region).into_iter().flatten().map(|at| self.order[at]);
        let others = region.filter(|&component| named.iter().all(|menu| menu.component != component));
        let mut members: Vec<Menu> =
            others.filter_map(|component| self.menu(component, quantified.port)).collect();
        members.sort_by_key(|menu| menu.component);
        Covered { quantifier: quantified.quantifier, members }
    }

    fn region(&self, node: usize, region: &Region) -> Vec<Range<usize>> {
        let borders = &self.borders[node];
        let (side, within) = match region {
            Region::In(atoms) => return atoms.iter().map(|&atom| borders[atom]..borders[atom + 1]).collect(),
            Region::Around { side, within } => (*side, *within),
        };
        let mut above = std::iter::successors(Some(node), |&node| self.parents[node]);
        let head = |node: usize| self.system.rules[self.tree.nodes[node].rule].head;
        let top = &self.borders[within.and_then(|end| above.find(|&node| head(node) == end)).unwrap_or(0)];
        let first = top[0];
        let end = top[top.len() - 1];
        vec![match side {
            None => first..end,
            Some((Side::Left, of)) => first..borders[of],
            Some((Side::Right, of)) => borders[of + 1]..end,
        }]
    }

    fn menu(&self, component: ComponentId, port: PortId) -> Option<Menu> {
        let on_port =
            self.system.types[self.layout.components[component].component_type].transitions_on(port);
        let moves =
            on_port.map(|(transition, local)| Move { component, transition, from: local.from, to: local.to });
        let moves: Vec<Move> = moves.collect();
        (!moves.is_empty()).then_some(Menu { component, moves })
    }
}
