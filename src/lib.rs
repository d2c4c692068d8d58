//! A parameterized model checker: proves safety and liveness properties of distributed systems for all sizes.
//!
//! [`load`] parses a source text into a [`Model`], [`select`] finds its properties, and [`check`] checks
//! them. These functions work for any [`Language`]; the built-in languages are in
//! [`languages`]. [`cli::run`] runs the whole command line, for a program that adds its own
//! language. For typed access to the engines of one language, use its `check` crate.
//!
//! # Example
//!
//! ```
//! use std::sync::Arc;
//!
//! use paramcheck::{Budget, Failure, Language, Options, Plan, Settings, SourceFile};
//!
//! /// Prints the verdict for each default property of a model.
//! fn print_verdicts(languages: &[&dyn Language], source: SourceFile) -> Result<(), Failure> {
//!     let budget = Budget::for_duration(std::time::Duration::from_secs(10));
//!     let language = paramcheck::language_of(languages, &source.name, None)?;
//!     let loaded = paramcheck::load(languages, language, Arc::new(source), &Settings::default(), &budget);
//!     loaded.diagnostics.iter().for_each(|diagnostic| eprintln!("{}", diagnostic.message));
//!     let Some(mut model) = loaded.model else { return Ok(()) };
//!
//!     let properties = paramcheck::select(&mut *model, &[]).properties;
//!     for result in paramcheck::check_all(&*model, &properties, &Plan::default(), &Options::default(), &budget)? {
//!         let result = result?;
//!         println!("{}: {}", result.property.name, result.verdict().name());
//!     }
//!     Ok(())
//! }
//! ```

#[cfg(not(target_family = "wasm"))]
pub mod cli;
pub mod diagnostic;
pub mod languages;
pub mod page;
mod shell;

pub use paramcheck_base::limits::{Budget, Stop};
pub use paramcheck_driver::{
    CheckEvent, Order, Plan, Request, Selected, check, check_all, language_of, load, select,
};
pub use paramcheck_interface::{
    self as interface, Bug, CheckResult, Decided, Failure, Fairness, Kind, Language, Loaded, Model, Options,
    Property, PropertyId, Schedule, Scope, Selection, Settings, Status, Trace, Unknown, Verdict,
};
pub use paramcheck_text::diagnostic::Diagnostic;
pub use paramcheck_text::source::SourceFile;
