//! A parameterized model checker: proves safety and liveness properties of distributed systems for all sizes.
//!
//! A [`Check`] takes the text of a model, and returns a [`Report`] or an [`Error`].
//!
//! ```
//! use paramcheck::{Check, Verdict};
//!
//! let text = std::fs::read_to_string("examples/ring.rs")?;
//! let report = Check::new("ring.rws", text).property("deadlock").run()?;
//! assert_eq!(report.verdict(), Verdict::Proved);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! The book's page *The Rust library* has more examples. With the feature `mona`, see [`mona_worker`]. To add a language,
//! implement the traits of [`interface`], and pass it to [`cli::run`].
//!
//! The crates named `paramcheck-…` are internal. Except for what this crate exports, any release may change them.

#[cfg(not(target_family = "wasm"))]
pub mod cli;
#[doc(hidden)]
pub mod diagnostic;
pub mod languages;
mod library;
#[doc(hidden)]
pub mod page;
mod shell;

pub use library::{Check, CheckResult, Diagnostic, Error, Report, Trace, default_options};
pub use paramcheck_base::limits::{Budget, Stop};
pub use paramcheck_interface::{
    self as interface, Bounds, Bug, Fairness, Options, Schedule, Selection, Settings, Verdict,
};
pub use paramcheck_rewriting_adapter::mona_worker;

#[cfg(doctest)]
#[doc = include_str!("../docs/guides/library.md")]
mod guide {}
