//! SVG drawing that is independent of any modeling language.
//!
//! [`chart()`] draws a trace as a sequence chart, and [`automata`] draws labeled transition systems. The other
//! modules are the toolkit for these two and for the pictures of individual languages: [`layout`] positions boxes,
//! [`labels`] positions small texts, and [`canvas`] writes the document. Parts that the web page highlights have a
//! [`key`].
//!
//! Nothing is random and no font is read, so a picture is the same on every run. A picture that would not be
//! legible is rejected with [`TooLarge`].

pub mod automata;
pub mod canvas;
mod chart;
pub mod dot;
pub mod font;
pub mod geometry;
pub mod key;
pub mod labels;
pub mod layout;
pub mod palette;

use std::fmt;

pub use chart::{ChartStyle, chart, violation};
use paramcheck_interface::Failure;
use paramcheck_text::diagnostic::codes::input::UNDRAWABLE;

/// The maximum number of states in the picture of one automaton.
pub const MAX_STATES: usize = 60;
/// The maximum number of boxes in the picture of an architecture.
pub const MAX_COMPONENTS: usize = 100;
/// The maximum number of steps in a sequence chart that omits none.
pub const MAX_STEPS: usize = 300;
/// The maximum number of lifelines in a sequence chart.
pub(crate) const MAX_LIFELINES: usize = 60;

/// A bound on the size of a picture.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bound {
    /// A plural noun for the items that are counted.
    pub things: &'static str,
    /// The maximum number of items.
    pub max: usize,
    /// Advice for a user whose picture exceeds the bound.
    pub help: &'static str,
}

impl Bound {
    /// Checks a count against the bound.
    ///
    /// # Errors
    /// `found` exceeds the bound.
    pub fn check(self, found: usize) -> Result<(), TooLarge> {
        if found > self.max { Err(TooLarge { bound: self, found }) } else { Ok(()) }
    }
}

/// The error for a picture that would be too large to read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TooLarge {
    /// The bound that the picture exceeds.
    pub bound: Bound,
    /// The actual count.
    pub found: usize,
}

impl fmt::Display for TooLarge {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let TooLarge { bound: Bound { things, max, .. }, found } = self;
        write!(formatter, "there are {found} {things}, and a picture of more than {max} would not be legible")
    }
}

impl std::error::Error for TooLarge {}

impl From<TooLarge> for Failure {
    fn from(too_large: TooLarge) -> Self {
        undrawable(too_large.to_string(), too_large.bound.help)
    }
}

/// Creates the error for a picture that cannot be drawn.
pub fn undrawable(message: impl Into<String>, help: impl Into<String>) -> Failure {
    Failure::input(&UNDRAWABLE, message, help)
}
