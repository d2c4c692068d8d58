//! Inductive invariants for all instances of a system: their kinds, the engine that finds them, and the proof
//! strategy.
//!
//! Take a token ring, with the error `#busy >= 2`. Exactly one node starts in `busy`, and each step takes one node out of that state
//! and puts another into it. So the `busy` states of all nodes are a *mutex*, in every ring, and no ring reaches the error. The code
//! at the end of this comment finds that proof.
//!
//! The input is a system, an error condition and an [`InvariantChoice`](strategy::InvariantChoice). The output is a
//! proof with its certificate, or a potential counterexample: a smallest error marking that no invariant excludes.
//!
//! - [`kind`]: the kinds of structural invariants.
//! - [`direct`]: the engine. [`direct::live`] proves liveness properties.
//! - [`mod@strategy`]: the table of attempts that every engine follows.
//! - [`outcome`], [`record`]: the results of an engine.
//! - [`summary`]: the contribution of a subtree to quantified interactions.
//!
//! Crate `strategy` checks whether a potential counterexample is reachable. Crate `certificate` checks certificates,
//! with its own definition of the kinds.
//!
//! ```
//! use paramcheck_rewriting_automata::direct::{Direct, Outcome};
//! use paramcheck_rewriting_automata::kind::InvariantKind;
//! use paramcheck_rewriting_automata::outcome::NoExplorer;
//! use paramcheck_rewriting_automata::strategy::InvariantChoice;
//! use paramcheck_base::limits::Budget;
//!
//! let loaded = paramcheck_rewriting_translation::expansion::load(
//!     "component Node { states idle, busy; init idle; busy -out-> idle; idle -in-> busy; }
//!      Ring()      <- new x, y . <out(y) in(x)> (Chain(x, y));
//!      Chain(x, y) <- <out(x) in(y)> (Node(x), Node[busy](y));
//!      Chain(x, y) <- new z . <out(x) in(z)> (Node(x), Chain(z, y));
//!      error exclusion = #busy >= 2;",
//! );
//! let system = loaded.system.expect("the model is valid");
//! let error = system.error_named("exclusion").expect("defined above");
//! let choice = InvariantChoice::default();
//! let outcome = Direct::new(&system).decide(&error, &choice, &mut NoExplorer, &Budget::unlimited());
//! let Outcome::Proved { invariants, evidence, .. } = outcome else { panic!("it is safe") };
//! assert_eq!(invariants, [InvariantKind::MUTEX]);
//! assert_eq!(evidence.error, "exclusion");
//! ```

pub mod direct;
mod intern;
pub mod kind;
pub mod outcome;
pub mod record;
pub mod strategy;
#[cfg(feature = "thorough")]
pub mod subsets;
pub mod summary;
pub mod tuning;
