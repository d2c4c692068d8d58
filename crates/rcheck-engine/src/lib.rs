//! R-CHECK on packed states, for the searches of the crate `explore`.
//!
//! An [`Engine`] is a compiled system, and its [`Space`] is a transition system. A [`Property`] is an LTOL formula
//! whose atoms are conditions on states, labels and observations; with a space it forms a [`Checked`], which is a
//! labeled system. A [`Reducer`] searches up to symmetry. The crate `verdict` checks all results against the
//! reference semantics in `paramcheck_rcheck::semantics`.
//!
//! For others: [`triples`] prints the structure automata, [`program`] makes the program of one question for all
//! writers and back ends, and [`smv`] writes a system with all its properties in NuSMV's own LTL.

mod atoms;
mod code;
mod engine;
mod machine;
mod observed;
pub mod program;
mod reduce;
pub mod smv;
mod successors;
mod symmetry;
pub mod triples;
mod values;

pub use atoms::{Checked, NO_VALUE, Property};
pub use engine::{Engine, Space, Trace};
pub use paramcheck_rcheck::semantics::initial::NoStart;
pub use reduce::{Counts, Explored, Reducer};
pub use successors::RUNTIME_ERROR;
