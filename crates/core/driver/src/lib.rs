//! The algorithms that all languages share, written against the traits of `paramcheck-interface`.
//!
//! [`load()`] turns source text into a model, [`select()`] finds its properties, and [`check()`] decides
//! them. The command line, the editor and the web page all get their verdicts this way. [`replay()`] checks a
//! trace against the reference semantics, [`Walk`] steps through runs, and [`interpreter`] controls a walk
//! with typed commands. [`text`] formats the results. The counterexamples of engines go through
//! [`confirm()`], and their small proofs through [`recheck`].
//!
//! Three parts connect a model to its implementation: [`Sampling`] draws runs for tests, [`LogCheck`] searches for a run that
//! matches a log, and [`itf`] is the format of both.
//!
//! This crate depends on no particular language and performs no I/O.

mod certify;
mod check;
pub mod codes;
mod confirm;
mod declaration;
pub mod editor;
pub mod interpreter;
pub mod itf;
mod load;
mod log;
pub mod recheck;
mod replay;
mod sample;
pub mod schedule;
mod select;
pub mod text;
mod walk;

pub use certify::{Certification, certify};
pub use check::{
    ALL_ENGINES, BRIEF_NOVELTY_SWITCH, CheckEvent, Order, Plan, check, check_all, check_one, check_truth,
    check_with_defaults, has_no_initial_step, share,
};
pub use confirm::{Confirmed, Ending, Guided, Outline, RuntimeError, confirm};
pub use declaration::Declaration;
pub use load::{language_of, load, matches_extension, parse_parameter, require, validate, validate_settings};
pub use log::{LogCheck, LogOutcome};
pub use replay::{ReplayError, Replayed, prepare, record, replay, replay_on};
pub use sample::{Sampled, Sampling};
pub use select::{Problem, Request, Selected, defaults, property, select};
pub use walk::{Walk, violated, with_simulator};
