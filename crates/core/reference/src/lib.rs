//! Textbook algorithms on stored graphs, which recheck the results of the fast searches.
//!
//! This crate knows no language, and it cannot import the fast searches, so that a bug in one does not hide a bug in
//! the other. It prefers simplicity to speed.
//!
//! - [`graph`], [`tree`]: breadth-first search, shortest paths and closed sets.
//! - [`alphabet`], [`kripke`]: atoms, and graphs that are labeled with them.
//! - [`ltl`]: LTL model checking under weak and strong fairness.
//! - [`lts`], [`relation`]: labeled transition systems, and the relations between them.
//! - [`bisimulation`], [`traces`], [`modal`]: the evidence that such a relation holds or fails.
//! - [`product`]: the definition of parallel composition.
//!
//! # Example
//!
//! A traffic light may stay red forever, unless changing it is a fair unit:
//!
//! ```
//! use paramcheck_reference::alphabet::Alphabet;
//! use paramcheck_reference::kripke::{Extent, Kripke, Step};
//! use paramcheck_reference::ltl::lasso;
//! use paramcheck_temporal::formula::{Atom, Formula};
//! use paramcheck_temporal::system::{Fairness, Kind};
//! use paramcheck_base::limits::Budget;
//!
//! let turns_green = |fairness| {
//!     let mut light = Kripke::new(Alphabet::new(&[Kind::State]), 1, vec![fairness]);
//!     let step = |target, units| Step { target, letter: vec![0], units };
//!     light.add_state(vec![0], [step(0, vec![]), step(1, vec![0])], Extent::Complete);
//!     light.add_state(vec![1], [step(0, vec![0])], Extent::Complete);
//!     let report = lasso(&light, &Formula::Atom(Atom(0)).finally(), &Budget::unlimited());
//!     report.map(|report| report.counterexample.is_none())
//! };
//! assert_eq!([Fairness::None, Fairness::Weak].map(turns_green), [Ok(false), Ok(true)]);
//! ```

pub mod alphabet;
pub mod bisimulation;
mod fair;
pub mod graph;
mod incomplete;
pub mod kripke;
pub mod ltl;
pub mod lts;
pub mod modal;
pub mod product;
pub mod relation;
mod schedule;
mod tableau;
pub mod traces;
pub mod tree;

pub use incomplete::{Incomplete, MAX_PROCESSES, Meter};
pub use lts::{LabelId, Lts};
pub use schedule::{Schedule, starved};
