//! Certificates of proofs for all sizes, and a checker that does not trust any engine.
//!
//! [`certify`] takes a model and the text of a certificate ([`data::document`]). It returns the [`Claim`] that the
//! certificate proves, or rejects it with a reason. It calls the [checker](check) for each kind of proof, and checks the
//! [`premise`] about initial states. `docs/internals/certificates.md` gives the soundness argument.
//!
//! This crate does not generate certificates. It depends on the model, but not on the engine or on the engine's table
//! of invariant kinds. Its Cargo dependencies enforce this.
//!
//! ```
//! use paramcheck_rewriting_certificate::check::{Rejection, check};
//! use paramcheck_rewriting_certificate::data::document::{AnyProof, Document};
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
//! // Written by `paramcheck --certificate`.
//! let text = include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/forgeries/exclusion.json"));
//! let document: Document = serde_json::from_str(text)?;
//! let Some(AnyProof::Sets(mut certificate)) = document.proof else { panic!("a proof by a mutex") };
//! assert_eq!(check(&system, &error, &certificate, &Budget::unlimited()), Ok(()));
//!
//! certificate.proof.sets[0].initial = 0;
//! let rejected = check(&system, &error, &certificate, &Budget::unlimited());
//! assert!(matches!(rejected, Err(Rejection::Proof { .. })), "{rejected:?}");
//! # Ok::<(), serde_json::Error>(())
//! ```

pub mod check;
mod claim;
mod clause_proofs;
pub mod data;
pub mod generalization;
pub mod premise;
pub mod program;
pub mod relaxation;

pub use claim::{Claim, NoClaim, Subject, certify, claimed_property, read_document, visit_clause_proofs};
pub use clause_proofs::ClauseProofs;
