//! From a property of a rewriting system to a checked proof, a replayed counterexample, or the reasons why there is
//! neither. The crate `check` words these results.
//!
//! For all sizes, [`schedule::solve`] lets the `methods` take turns on a [`Problem`](problem::Problem). A method asks
//! the problem for a view, such as its instances, a system without variables or a theory, and never for the kind of
//! model. Its outcome goes into a [`Task`](task::Task). `docs/internals/strategy.md` describes the design.
//!
//! | layer | modules |
//! | --- | --- |
//! | the loop | [`schedule`], and `work` for its unit |
//! | the methods | `methods`, [`counters`] for their equations, and [`remarks`] for facts that change no verdict |
//! | their input and output | [`subject`], [`problem`], [`task`], [`Tuning`] |
//! | many instances | [`instances`], which also serves fixed sizes |
//! | one engine, and the recheck of its evidence | `systems`, [`live`], [`protocol`], [`net`] |
//!
//! This crate reads no file and starts no process. Other verifiers run on the host that the caller provides.

pub mod counters;
pub mod instances;
pub mod live;
mod methods;
mod net;
pub mod problem;
pub mod protocol;
mod recheck;
pub mod remarks;
pub mod schedule;
pub mod subject;
mod systems;
pub mod task;
mod tuning;
mod verdict;
mod work;

pub use paramcheck_rewriting_automata::strategy::InvariantChoice;
pub use paramcheck_rewriting_successors::nets::system::Reach;
pub use paramcheck_rewriting_successors::nets::system::trace::{ReachedError, Trace};
pub use recheck::recheck;
pub(crate) use systems::decider::Decider;
pub use systems::mona_program::MonaProgram;
pub use systems::reconcile::{EngineResults, reconcile};
pub use tuning::{EngineChoice, INVARIANTS, MonaSetup, Tuning, parse_invariants};
pub use verdict::{ClauseProof, Explored, PotentialCounterexample, Proved, Status, Unresolved, Vacuous};
