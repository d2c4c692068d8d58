//! Textbook algorithms on stored graphs, which recheck the results of the fast searches.

pub mod bisimulation;
mod incomplete;
pub mod lts;
mod schedule;

pub use incomplete::{Incomplete, MAX_PROCESSES};
pub use lts::{LabelId, Lts};
pub use schedule::Schedule;
