//! Picture keys, by which the web page finds the elements of a picture. They are stored, separated by spaces,
//! in the attribute `data-key`.
//!
//! Each kind of key has its own prefix, so different pictures of one run share no key. Keys never contain
//! names from the model.

use std::ops::Range;

use itertools::Itertools;

/// The key of the arrows that show the waits in the last state of a trace.
pub const WAITS: &str = "waits";

/// Returns the key of a state. Automata and their states are numbered by their positions in the picture.
pub fn state(automaton: usize, state: usize) -> String {
    format!("state-{automaton}-{state}")
}

/// Returns the key of the arrow that represents all transitions from one state to another.
pub fn edge(automaton: usize, from: usize, to: usize) -> String {
    format!("edge-{automaton}-{from}-{to}")
}

/// Returns the key of the row that shows a variable, given its index in a trace.
pub fn value(variable: usize) -> String {
    format!("value-{variable}")
}

/// Returns the keys of a row in a sequence chart. `positions` count from 0, but keys count from 1.
pub(crate) fn steps(positions: Range<usize>) -> String {
    positions.map(|position| format!("step-{}", position + 1)).join(" ")
}
