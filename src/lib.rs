//! paramcheck proves safety and liveness properties of distributed systems, for all sizes at once.
//!
//! [`load`] turns a text into a [`Model`], [`select`] finds its properties, and [`check`] decides them. All of this
//! works for any [`Language`]; the built-in ones are `ALL` of the crate *paramcheck-languages*. [`cli::run`] is the
//! whole command line, for a program that adds a language of its own. For typed access to one language's engines,
//! use the crate *paramcheck-verdict*.
//!
//! # Example
//!
//! ```
//! use std::sync::Arc;
//!
//! use paramcheck::{Budget, Failure, Language, Options, Plan, Settings, SourceFile};
//!
//! /// Prints the verdict on each default property of a model.
//! fn print_verdicts(languages: &[&dyn Language], source: SourceFile) -> Result<(), Failure> {
//!     let budget = Budget::for_duration(std::time::Duration::from_secs(10));
//!     let language = paramcheck::language_of(languages, &source.name, None)?;
//!     let loaded = paramcheck::load(languages, language, Arc::new(source), &Settings::default(), &budget);
//!     loaded.diagnostics.iter().for_each(|diagnostic| eprintln!("{}", diagnostic.message));
//!     let Some(mut model) = loaded.model else { return Ok(()) };
//!
//!     let properties = paramcheck::select(&mut *model, &[]).properties;
//!     for result in paramcheck::check_all(&*model, &properties, &Plan::default(), &Options::default(), &budget)? {
//!         let answer = result?;
//!         println!("{}: {}", answer.property.name, answer.verdict().name());
//!     }
//!     Ok(())
//! }
//! ```

pub mod cli;
pub mod diagnostic;
pub mod page;
mod shell;

pub use paramcheck_driver::{
    CheckEvent, Order, Plan, Request, Selected, check, check_all, language_of, load, select,
};
pub use paramcheck_interface::{
    self as interface, Bug, CheckResult, Decided, Failure, Fairness, Kind, Language, Loaded, Model, Options,
    Property, PropertyId, Schedule, Scope, Selection, Settings, Status, Trace, Unknown, Verdict,
};
pub use paramcheck_text::diagnostic::Diagnostic;
pub use paramcheck_text::limits::{Budget, Stop};
pub use paramcheck_text::source::SourceFile;
