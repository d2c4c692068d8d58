//! Output in the DOT language, for layout by Graphviz. Unlike SVG output, it has no size limits.

use paramcheck_text::dot::Graph;

use crate::automata::{Automaton, Transition};

/// The font attribute of nodes and edges.
pub const FONT: (&str, &str) = ("fontname", "Helvetica");

/// The attributes of a rounded, filled box.
pub const BOX: [(&str, &str); 3] = [("shape", "box"), ("style", "rounded,filled"), FONT];

/// Returns a graph with one cluster per automaton. Abbreviated labels are replaced by their meanings from the
/// legend.
pub(crate) fn automata(title: &str, automata: &[Automaton]) -> String {
    let mut graph = Graph::directed(title, "");
    graph.defaults("graph", &[("rankdir", "LR")]);
    graph.defaults("node", &BOX);
    graph.defaults("edge", &[FONT, ("fontsize", "11")]);
    for (number, automaton) in automata.iter().enumerate() {
        let node = |state: usize| format!("t{number}_{state}");
        graph.begin_cluster(number, &[("label", &automaton.name)]);
        for (index, state) in automaton.states.iter().enumerate() {
            let mut attributes = vec![("label", state.name.as_str()), ("fillcolor", automaton.color(index))];
            attributes.extend((state.tooltip != state.name).then_some(("tooltip", state.tooltip.as_str())));
            attributes.extend(state.is_final.then_some(("peripheries", "2")));
            graph.node(node(index), &attributes);
        }
        for &state in &automaton.initial {
            let start = format!("i{number}_{state}");
            graph.node(&start, &[("shape", "point"), ("style", "invis")]);
            graph.edge(start, node(state), &[]);
        }
        for Transition { from, to, label } in &automaton.transitions {
            let entry = automaton.legend.iter().find(|entry| entry.label == *label);
            graph.edge(node(*from), node(*to), &[("label", entry.map_or(label, |entry| &entry.meaning))]);
        }
        if !automaton.notes.is_empty() {
            graph.note(format_args!("n{number}"), &automaton.notes, &[("shape", "plain"), ("style", "")]);
        }
        graph.end_cluster();
    }
    graph.finish()
}
