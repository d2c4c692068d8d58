//! Independent readers of exported instances.

pub mod nusmv;
pub mod petri;
pub mod spin;
