//! The Petri net of an instance for Graphviz, with one cluster per component or variable.
//!
//! Places are circles, initial tokens are dots, and transitions are boxes. The drawing is readable only for
//! small instances.

use paramcheck_text::dot::Graph;

use super::PetriNet;

/// Writes the net in DOT.
pub fn dot(net: &PetriNet) -> String {
    let heading = format!(
        "{}\nCircles are {}, dots mark the initial states, and boxes are transitions.\n  \
         fdp -Tsvg FILE -o net.svg   (keeps neighbors close; use dot for a layered layout)\n",
        net.heading, net.place_noun
    );
    let mut graph = Graph::directed(&net.name, &heading);
    let fonts = [("fontname", "Helvetica"), ("fontsize", "12")];
    graph.defaults(
        "graph",
        &[&fonts[..], &[("overlap", "false"), ("splines", "true"), ("ranksep", "0.6")]].concat(),
    );
    graph.defaults("node", &[("fontname", "Helvetica"), ("fontsize", "10")]);
    graph.defaults("edge", &[("arrowsize", "0.7")]);

    // The number of each unit's first place.
    let mut first = vec![1];
    for (index, unit) in net.units.iter().enumerate() {
        first.push(first[index] + unit.places.len());
        graph.begin_cluster(
            index + 1,
            &[
                ("label", &unit.name),
                ("tooltip", &unit.origin),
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
        for (position, place) in unit.places.iter().enumerate() {
            let token = if position == unit.initial { "\n●" } else { "" };
            let label = format!("{}{token}", place.label);
            graph.node(format_args!("p{}", first[index] + position), &[("label", &label)]);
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
    for (index, transition) in net.transitions.iter().enumerate() {
        let number = format!("t{}", index + 1);
        graph.node(&number, &[("label", &transition.label), ("tooltip", &transition.origin)]);
        for m in &transition.moves {
            let [from, to] = [m.from, m.to].map(|position| format!("p{}", first[m.unit] + position));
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
