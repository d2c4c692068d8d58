//! Model checking of CCS and choreographies.
//!
//! [`verdict`] runs the engines on a property and checks their evidence. `language` implements the traits of
//! `paramcheck-interface` on top of it, and converts verdicts to results, traces and pictures.
//!
//! # Example
//!
//! ```
//! use paramcheck_interface::Options;
//! use paramcheck_reference::Schedule;
//! use paramcheck_ccs_model::{Language, load};
//! use paramcheck_base::limits::Budget;
//! use paramcheck_checker::Status;
//! use paramcheck_ccs_check::verdict::{ProcessChecker, ProcessChecks};
//!
//! let text = "A = a.b.A; system A | A; check order = always !(did b & can b); check ends = deadlock;";
//! let system = load(text, Language::Ccs).system.expect("the model is valid");
//! let process = ProcessChecks { name: "two", system: &system, checks: &system.checks };
//! let found = ProcessChecker::new(process, Schedule::Any, &Options::default(), &Budget::unlimited()).decide();
//! let status = |check: usize| found.checks[check].status.as_ref().ok();
//! // After a, a, b, a second `b` is enabled.
//! assert!(matches!(status(0), Some(Status::Violated(run)) if run.steps.len() == 3));
//! // There is no deadlock.
//! assert!(matches!(status(1), Some(Status::Proved(_))));
//! ```

mod language;
pub mod verdict;

pub use language::{CCS, CHOREOGRAPHY};
