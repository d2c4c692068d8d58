//! From a property of a rewriting system to a checked proof, a replayed counterexample, or the reasons why there is
//! neither. The crate `adapter` reports these results.
//!
//! Take `paramcheck examples/ring.rs -p two_tokens`. In its first turn, the method `sets` finds a mutex invariant, and the
//! certificate checker accepts it. That settles the property. Had `sets` run out of work, it would have paused, and the other
//! provers and the search for a counterexample would have had their turns. The next round gives each of them more work.
//!
//! For all sizes, [`schedule::solve`] lets the `methods` take turns on a [`Problem`](views::Problem), as the [`table`] says.
//! A method asks the problem for a view, such as its instances, a system without variables or a theory, and never for the
//! kind of model. It reads the [`Facts`](facts::Facts) so far, and reports further ones. `docs/internals/strategy.md`
//! describes the design.
//!
//! | layer, from the top | modules |
//! | --- | --- |
//! | the loop | [`schedule`], and [`remarks`] for searches that change no verdict |
//! | stored proofs | [`repair`], which recomputes their refutations |
//! | what runs when | [`table`] |
//! | the methods | [`methods`]: one module each, with its prover and the check of its evidence; `turn` is their interface |
//! | the forms of a model that they share | [`views`], and [`derivation`] for the edits of a model |
//! | what they tell each other | [`facts`], with a [`task`] for each property |
//! | input and output | [`Tuning`], [`Status`], and `work` for the unit of effort |
//!
//! This crate reads no file and starts no process. Other verifiers run on the host that the caller provides.

pub mod derivation;
mod explorer;
pub mod facts;
pub mod methods;
pub mod remarks;
pub mod repair;
pub mod schedule;
pub mod table;
pub mod task;
mod tuning;
mod turn;
mod verdict;
pub mod views;
mod work;

pub use methods::mona::program::MonaProgram;
pub use methods::mona::reconcile::{EngineResults, reconcile};
pub use paramcheck_rewriting_automata::strategy::InvariantChoice;
pub use paramcheck_rewriting_successors::nets::system::Reach;
pub use paramcheck_rewriting_successors::nets::system::trace::{ReachedError, Trace};
pub use tuning::{EngineChoice, INVARIANTS, MonaSetup, Tuning, parse_invariants};
pub use verdict::{ClauseProof, Explored, PotentialCounterexample, Proved, Status, Unresolved, Vacuous};
