//! R-CHECK on packed states, for the searches of the crate `explicit`.
//!
//! An [`Engine`] is a compiled system, and its [`Space`] is a transition system. A [`Property`] is an LTOL
//! formula whose atoms are state conditions, labels and observations. A space and a property together form a
//! labeled system, [`Checked`]. A [`Reducer`] searches up to symmetry. The crate `check` checks all results
//! against the reference semantics in `paramcheck_rcheck_model::semantics`.
//!
//! There are two kinds of output: [`program`] translates a system and one property for all writers and back
//! ends, and [`smv`] writes a system with all its properties in NuSMV's LTL.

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
mod values;

pub use atoms::{Checked, NO_VALUE, Property};
pub use engine::{Engine, Space, Trace};
pub use paramcheck_rcheck_model::semantics::initial::NoStart;
pub use reduce::{Counts, Explored, Reducer};
pub use successors::RUNTIME_ERROR;
