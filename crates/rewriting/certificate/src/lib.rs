//! Certificates of proofs for all sizes, and a checker that does not trust any engine.
//!
//! The [checker](check) takes a model, an error and a certificate ([`data`]). It either accepts the certificate as a
//! proof that no instance reaches the error, or rejects it with a reason. `docs/internals/certificates.md` gives the
//! soundness argument. Liveness properties have their own [format](data::live) and [checker](check::live).
//!
//! This crate does not generate certificates. It depends on the model, but not on the engine or on the engine's table
//! of invariant kinds. Its Cargo dependencies enforce this.
//!
//! ```
//! use paramcheck_rewriting_certificate::check::{Rejection, check};
//! use paramcheck_rewriting_certificate::data::Certificate;
//! use paramcheck_text::limits::Budget;
//!
//! let loaded = paramcheck_rewriting_model::lower::load(
//!     "component Node { states idle, busy; init idle; busy -out-> idle; idle -in-> busy; }
//!      Ring()      <- new x, y . <out(y) in(x)> (Chain(x, y));
//!      Chain(x, y) <- <out(x) in(y)> (Node(x), Node[busy](y));
//!      Chain(x, y) <- new z . <out(x) in(z)> (Node(x), Chain(z, y));
//!      error exclusion = #busy >= 2;",
//! );
//! let system = loaded.system.expect("the model is valid");
//! let error = system.error_named("exclusion").expect("defined above");
//! // Written by `paramcheck --certificate`.
//! let text = include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/exclusion.json"));
//! let mut certificate: Certificate = serde_json::from_str(text)?;
//! assert_eq!(check(&system, &error, &certificate, &Budget::unlimited()), Ok(()));
//!
//! certificate.proof.sets[0].initial = 0;
//! let rejected = check(&system, &error, &certificate, &Budget::unlimited());
//! assert!(matches!(rejected, Err(Rejection::Proof { .. })), "{rejected:?}");
//! # Ok::<(), serde_json::Error>(())
//! ```

pub mod check;
pub mod data;
