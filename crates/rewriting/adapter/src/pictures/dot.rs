//! Architectures and rewriting trees in the DOT language.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_picture::dot::{BOX, FONT};
use paramcheck_picture::palette;
use paramcheck_rewriting_rules::quantified_interaction::Quantifier;
use paramcheck_rewriting_rules::quantified_interaction::print::print_interaction;
use paramcheck_rewriting_unfolding::net::ComponentId;
use paramcheck_text::dot::Graph;

use super::architecture::links;
use super::{SHARED, Scene, Valuation, with_state};
use crate::model::words;

/// The architecture, for `neato`, `fdp` or `circo`. A quantified interaction is a diamond.
pub(super) fn architecture(scene: Scene<'_>) -> String {
    let Scene { system, net, marking, .. } = scene;
    let node = |id: ComponentId| format!("c{}", id.index());
    let mut graph = Graph::undirected(system.name(), "");
    graph.defaults("graph", &[("layout", "neato"), ("overlap", "false"), ("splines", "true")]);
    graph.defaults("node", &BOX);
    graph.defaults("edge", &[FONT, ("fontsize", "10"), ("len", "2")]);
    for (id, component) in net.components().enumerate() {
        let state = Some(scene.state_name(id).to_owned()).filter(|state| !state.is_empty());
        let label = [component.name.clone()].into_iter().chain(state).chain(rows(scene, Some(id))).join("\n");
        graph.node(node(id), &[("label", &label), ("fillcolor", palette::state(marking[id].index()))]);
    }
    if let Some(Valuation { instance, pointers, .. }) = scene.valuation {
        if rows(scene, None).next().is_some() {
            let label = format!("{SHARED}\n{}", rows(scene, None).join("\n"));
            graph.node(SHARED, &[("label", &label), ("style", "solid")]);
        }
        for pointer in pointers {
            let from = instance.slots[pointer.slot].owner;
            let name = instance.element_name(pointer.slot);
            let style =
                [("label", &*name), ("style", "dashed"), ("dir", "forward"), ("color", palette::REFERENCE)];
            graph.edge(from.map_or(SHARED.to_owned(), node), node(pointer.target), &style);
        }
        // A link with more than two arguments is a path through them.
        for (name, arguments) in instance.linked() {
            for (&from, &to) in arguments.iter().tuple_windows() {
                graph.edge(node(from), node(to), &[("label", name), ("dir", "forward")]);
            }
        }
    }
    for (number, link) in links(scene).iter().filter(|link| !link.ports.is_empty()).enumerate() {
        let ports = |end: usize| link.ports.iter().map(|ports| ports[end]).join("\n");
        let tooltip = link.descriptions.join("\n");
        if let [first, second] = link.participants[..] {
            let labels = [("taillabel", &*ports(0)), ("headlabel", &ports(1)), ("tooltip", &tooltip)];
            graph.edge(node(first), node(second), &labels);
            continue;
        }
        let junction = format!("i{number}");
        graph.node(&junction, &[("shape", "point"), ("width", "0.1"), ("tooltip", &tooltip)]);
        for (end, &id) in link.participants.iter().enumerate() {
            graph.edge(node(id), &junction, &[("taillabel", &ports(end)), ("len", "1")]);
        }
    }
    for (number, quantified_interaction) in net.quantified_interactions().iter().enumerate() {
        let diamond = format!("k{number}");
        let rule = &system.rules[quantified_interaction.rule];
        let tooltip = print_interaction(system, rule, &rule.interactions[quantified_interaction.interaction]);
        graph.node(&diamond, &[("shape", "diamond"), ("label", &rule.label), ("tooltip", &tooltip)]);
        for (quantifier, port, members) in quantified_interaction.participants(system) {
            let label = words::participant(quantifier, &system.ports[port]);
            let style = match quantifier {
                None => "bold",
                Some(Quantifier::All) => "solid",
                Some(Quantifier::Some) => "dashed",
            };
            for member in members {
                graph.edge(node(member.component), &diamond, &[("taillabel", &label), ("style", style)]);
            }
        }
    }
    graph.finish()
}

/// The unary links and the variables of a component, or the shared variables. A star marks a changed value.
fn rows(scene: Scene<'_>, owner: Option<ComponentId>) -> impl Iterator<Item = String> {
    scene.valuation.into_iter().flat_map(move |valuation @ Valuation { instance, values, changed, .. }| {
        let links = instance.protocol.architecture.links.iter().zip(&instance.links);
        let links = links
            .filter(move |(_, tuples)| tuples.contains(owner.as_slice()))
            .map(|(link, _)| link.name.clone());
        links.chain(valuation.slots(owner).iter().map(|slot| {
            let mark = if changed.contains(slot) { " *" } else { "" };
            format!("{} = {}{mark}", valuation.name(*slot), values[*slot])
        }))
    })
}

pub(super) fn tree(scene: Scene<'_>) -> String {
    let Scene { system, tree, net, .. } = scene;
    let mut graph = Graph::directed(system.name(), "");
    graph.defaults("node", &[("shape", "box"), FONT]);
    graph.defaults("edge", &[("dir", "none")]);
    let mut labels = tree.nodes.iter().map(|node| system.rules[node.rule].label.clone()).collect_vec();
    for (id, component) in net.components().enumerate() {
        labels[component.node] += &format!("\n{}", with_state(&component.name, scene.state_name(id)));
    }
    for (index, (node, label)) in tree.nodes.iter().zip(labels).enumerate() {
        graph.node(format_args!("n{index}"), &[("label", &label)]);
        for child in &node.children {
            graph.edge(format_args!("n{index}"), format_args!("n{child}"), &[]);
        }
    }
    graph.finish()
}
