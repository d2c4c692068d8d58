//! Concrete instances of a rewriting system: the marked, 1-safe Petri nets that rewriting trees denote
//! (Bozga and Iosif, sections 2.1 and 2.2).
//!
//! [`unfold`] builds a [`net::Net`] from a rewriting tree. [`enumerate`] lists trees by size, [`term`] prints
//! and parses them, and [`path`] names the position of a component in a tree. [`census`] counts the
//! instances of each size. [`marking`] evaluates error formulas in markings. A
//! [`quantified_interaction`] uses `all` or `some`, and its transitions are its [`choices`]. [`structure`]
//! defines the relations between components that error formulas can use. Reachability is left to
//! the crate `successors`.

pub mod action;
pub mod census;
pub mod choices;
pub mod enumerate;
pub mod marking;
pub mod net;
pub mod path;
pub mod quantified_interaction;
pub mod structure;
pub mod term;
pub mod unfold;

#[cfg(test)]
pub(crate) mod tests;
