//! The keys by which the web page finds parts of a picture: the words of the attribute `data-key`.
//!
//! Each kind of key has its own prefix, so different pictures of one run share no key. Keys never contain names
//! from the model.

use std::ops::Range;

use itertools::Itertools;

/// The key of a state. Automata and their states are numbered by their positions in the picture.
pub fn state(automaton: usize, state: usize) -> String {
    format!("state-{automaton}-{state}")
}

/// The key of the arrow that stands for all transitions from one state to another.
pub fn edge(automaton: usize, from: usize, to: usize) -> String {
    format!("edge-{automaton}-{from}-{to}")
}

/// The keys of a chart's row. Positions count from 0, keys from 1.
pub(crate) fn steps(positions: Range<usize>) -> String {
    positions.map(|position| format!("step-{}", position + 1)).join(" ")
}
