//! Rewriting systems: from source text to a [`System`](system::System) that is well-formed by construction.
//!
//! The crate `syntax` parses text into a syntax tree. [`lower`] checks a tree,
//! resolves every name to an id, and reports all mistakes. The resulting system consists of component types
//! ([`component`]), predicates and rewriting rules ([`rule`]), [`error`] conditions and liveness properties.
//! This crate also defines LTL properties of an instance ([`property`]), and rewriting trees ([`tree`]),
//! which describe how an instance is derived. The source text is not used after lowering.
//!
//! Instances and their state spaces are in the crate `engine`, invariants in `direct`, and verdicts in
//! `strategy`. The language follows Bozga and Iosif, *Specification and Safety Verification of Parametric
//! Hierarchical Distributed Systems*, FACS 2021, section 2, and is described in `docs/reference/language.md`.
//!
//! The input is a string, and the output is a system and a list of diagnostics. This crate prints nothing.
//!
//! # Example
//!
//! ```
//! use paramcheck_rewriting_model::error::print::print_formula;
//! use paramcheck_rewriting_model::lower::load;
//!
//! let text = "component Node { states idle, busy; init idle; busy -out-> idle; idle -in-> busy; }
//!      Ring()      <- new x, y . <out(y) in(x)> (Chain(x, y));
//!      Chain(x, y) <- <out(x) in(y)> (Node(x), Node[busy](y));
//!      Chain(x, y) <- new z . <out(x) in(z)> (Node(x), Chain(z, y));
//!      error two_tokens = #busy >= 2;";
//! let system = load(text).system.expect("the model is valid");
//! assert_eq!((system.name(), system.rules.len(), system.kappa()), ("Ring", 3, 1));
//! let two_tokens = system.error_named("two_tokens").expect("defined above");
//! assert_eq!(print_formula(&system, &two_tokens.formula), "#Node.busy >= 2");
//!
//! // An invalid model yields diagnostics and no system.
//! let broken = load(&text.replace("Node(x), Chain", "Nod(x), Chain"));
//! assert!(broken.system.is_none());
//! assert_eq!(broken.diagnostics[0].code.id, "E0202");
//! ```

/// The file extensions of rewriting systems. The first is preferred because editors do not mistake it for
/// Rust. The second will remain supported.
pub const EXTENSIONS: [&str; 2] = ["rws", "rs"];

pub mod bounds;
pub mod codes;
pub mod component;
pub mod error;
pub mod linear;
pub mod lint;
pub mod live;
pub mod lower;
pub mod property;
pub mod quantified_interaction;
pub mod rule;
pub mod statistics;
pub mod system;
pub mod tree;
