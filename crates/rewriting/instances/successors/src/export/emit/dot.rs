//! The Petri net of an instance for Graphviz, with one cluster per component.
//!
//! Places are circles, initial tokens are dots, and transitions are boxes. The drawing is readable only for
//! small instances.

use paramcheck_base::index::Idx;
use paramcheck_rewriting_unfolding::net::NetTransitionId;
use paramcheck_text::dot::Graph;

use crate::export::emit::{ExportedInstance, NotEmitted};

/// Writes the net in DOT.
///
/// # Errors
/// The quantified interactions have too many choices.
pub fn dot(instance: &ExportedInstance<'_>) -> Result<String, NotEmitted> {
    let net = instance.expanded()?;
    Ok(write(&ExportedInstance { net: &net, ..*instance }))
}

fn write(instance: &ExportedInstance<'_>) -> String {
    let ExportedInstance { system, net, .. } = *instance;
    let preorder = instance.preorder();
    let heading = instance.heading()
        + "\nCircles are component states, dots mark the initial states, and boxes are transitions.\n  \
         fdp -Tsvg FILE -o net.svg   (keeps neighbors close; use dot for a layered layout)\n";

    let mut graph = Graph::directed(system.name(), &heading);
    let fonts = [("fontname", "Helvetica"), ("fontsize", "12")];
    graph.defaults(
        "graph",
        &[&fonts[..], &[("overlap", "false"), ("splines", "true"), ("ranksep", "0.6")]].concat(),
    );
    graph.defaults("node", &[("fontname", "Helvetica"), ("fontsize", "10")]);
    graph.defaults("edge", &[("arrowsize", "0.7")]);

    for (id, component) in net.components().enumerate() {
        let origin = instance.component_origin(component, &preorder);
        graph.begin_cluster(
            id.index() + 1,
            &[
                ("label", &component.name),
                ("tooltip", &origin),
                ("style", "rounded,filled"),
                ("color", "gray60"),
                ("fillcolor", "gray95"),
            ],
        );
        graph.defaults(
            "node",
            &[
                ("shape", "circle"),
                ("width", "0.45"),
                ("margin", "0.02"),
                ("fontsize", "9"),
                ("style", "filled"),
                ("fillcolor", "white"),
            ],
        );

        for (state, definition) in system.types[component.component_type].states.enumerate() {
            let token = if state == component.initial { "\n●" } else { "" };
            let label = format!("{}{token}", definition.name);
            graph.node(format_args!("p{}", net.place(id, state).index() + 1), &[("label", &label)]);
        }
        graph.end_cluster();
    }

    graph.defaults(
        "node",
        &[
            ("shape", "box"),
            ("height", "0.25"),
            ("margin", "0.08,0.03"),
            ("style", "filled"),
            ("fillcolor", "lightblue"),
        ],
    );

    for (id, transition) in net.transitions().enumerate() {
        let number = format!("t{}", id.index() + 1);
        let label = label(instance, id);
        let origin = instance.origin(id, &preorder);
        graph.node(&number, &[("label", &label), ("tooltip", &origin)]);

        for m in &transition.moves {
            let [from, to] =
                [m.from, m.to].map(|state| format!("p{}", net.place(m.component, state).index() + 1));
            if from == to {
                graph.edge(from, &number, &[("dir", "both")]);
            } else {
                graph.edge(from, &number, &[]);
                graph.edge(&number, to, &[]);
            }
        }
    }

    graph.finish()
}

/// Lists the ports of a transition; the edges show their components. Internal transitions have no ports.
fn label(instance: &ExportedInstance<'_>, transition: NetTransitionId) -> String {
    let ExportedInstance { system, net, .. } = *instance;
    let ports = net.transitions()[transition].moves.iter().filter_map(|m| {
        let component_type = &system.types[net.components()[m.component].component_type];
        Some(system.ports[component_type.transitions[m.transition].port?].as_str())
    });
    itertools::join(ports, " ")
}
