//! R-CHECK on packed states: the steps of a system, its state space, and its LTOL properties as what the crate
//! `temporal` decides.
//!
//! [`Engine`] makes the steps of a state, of which each has a number; [`Engine::explore`] goes through all
//! states breadth first. A [`Question`] is a formula whose atoms are conditions on states, labels and
//! observations; with the engine it is a [`Checked`], which `temporal` searches. The rules as they are written
//! are in `paramcheck_rcheck::semantics`: what is found here is held against them by the crate `verdict`. A
//! [`Reducer`] searches up to symmetry, and together with other processes.
//!
//! For others: [`triples`] prints the structure automata, [`sequential`] makes the program of one question for all
//! writers and back ends, and [`smv`] writes a system with all its properties in NuSMV's own LTL.

mod atoms;
mod code;
mod engine;
mod explore;
mod layout;
mod machine;
mod observed;
mod pool;
mod reduce;
pub mod sequential;
pub mod smv;
mod successors;
mod symmetry;
mod together;
pub mod triples;
mod values;

pub use atoms::{Checked, Question};
pub use engine::{Engine, Halt, Step};
pub use explore::{Counts, Explored, Incomplete, Way};
pub use paramcheck_rcheck::semantics::initial::Unfit;
pub use reduce::Reducer;
