//! The keys by which a script finds the parts of a picture: the words of the attribute `data-key`.
//!
//! Who draws and who points both get them here. Each kind has its own first word, so the architecture, the automata
//! and the chart of one run share no key. No name of the model is in a key.

use itertools::Itertools;

use paramcheck_model::rule::InteractionId;
use paramcheck_nets::instance::net::ComponentId;
use paramcheck_text::index::Idx;

/// The box of a component. In a tree, the node that creates it has this key too.
pub(crate) fn component(id: ComponentId) -> String {
    format!("component-{}", id.index())
}

/// The line of all interactions of these participants.
pub(crate) fn interaction(participants: impl Iterator<Item = ComponentId>) -> String {
    format!("interaction-{}", participants.map(Idx::index).sorted().join("-"))
}

/// The row of a collective at a node of the tree.
pub(crate) fn collective(node: usize, interaction: InteractionId) -> String {
    format!("collective-{node}-{}", interaction.index())
}

/// A state of an automaton; both by their positions in the picture.
pub(crate) fn state(automaton: usize, state: usize) -> String {
    format!("state-{automaton}-{state}")
}

/// The arrow of all transitions from one state to another.
pub(crate) fn edge(automaton: usize, from: usize, to: usize) -> String {
    format!("edge-{automaton}-{from}-{to}")
}

/// The row of a chart for these steps, which count from 0. Their keys count from 1.
pub(super) fn steps(positions: std::ops::Range<usize>) -> String {
    positions.map(|position| format!("step-{}", position + 1)).join(" ")
}

/// A node of a rewriting tree.
pub(super) fn node(position: usize) -> String {
    format!("node-{position}")
}
