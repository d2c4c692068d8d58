//! Architectures and rewriting trees in the DOT language.

use itertools::Itertools;
use paramcheck_model::quantified_interaction::Quantifier;
use paramcheck_model::quantified_interaction::print::print_interaction;
use paramcheck_nets::instance::net::ComponentId;
use paramcheck_picture::dot::{BOX, FONT};
use paramcheck_picture::palette;
use paramcheck_text::dot::Graph;
use paramcheck_text::index::Idx;

use super::Scene;
use super::architecture::links;
use crate::rewriting::words;

/// The architecture, for `neato`, `fdp` or `circo`. A quantified interaction is a diamond.
pub(super) fn architecture(scene: Scene<'_>) -> String {
    let Scene { system, net, marking, .. } = scene;
    let node = |id: ComponentId| format!("c{}", id.index());
    let mut graph = Graph::undirected(system.name(), "");
    graph.defaults("graph", &[("layout", "neato"), ("overlap", "false"), ("splines", "true")]);
    graph.defaults("node", &BOX);
    graph.defaults("edge", &[FONT, ("fontsize", "10"), ("len", "2")]);
    for (id, component) in net.components().enumerate() {
        let label = format!("{}\n{}", component.name, scene.state_name(id));
        graph.node(node(id), &[("label", &label), ("fillcolor", palette::state(marking[id].index()))]);
    }
    for (number, link) in links(scene).iter().enumerate() {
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
        let (diamond, rule) = (format!("k{number}"), &system.rules[quantified_interaction.rule]);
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

pub(super) fn tree(scene: Scene<'_>) -> String {
    let Scene { system, tree, net, .. } = scene;
    let mut graph = Graph::directed(system.name(), "");
    graph.defaults("node", &[("shape", "box"), FONT]);
    graph.defaults("edge", &[("dir", "none")]);
    let mut labels = tree.nodes.iter().map(|node| system.rules[node.rule].label.clone()).collect_vec();
    for (id, component) in net.components().enumerate() {
        let state = &scene.type_of(id).states[component.initial].name;
        labels[component.node] += &format!("\n{}: {state}", component.name);
    }
    for (index, (node, label)) in tree.nodes.iter().zip(labels).enumerate() {
        graph.node(format_args!("n{index}"), &[("label", &label)]);
        for child in &node.children {
            graph.edge(format_args!("n{index}"), format_args!("n{child}"), &[]);
        }
    }
    graph.finish()
}
