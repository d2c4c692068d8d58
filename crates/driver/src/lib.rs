//! The algorithms that all languages share, written over the traits of `paramcheck-interface`.
//!
//! A text becomes a model through [`load()`]. [`select()`] finds its properties, and [`check()`] decides them: it is
//! the only path to a verdict, for the command line, the editor and the web page alike. [`replay()`] checks a trace
//! against the reference semantics, [`Walk`] moves along runs, and [`interpreter`] drives it by typed commands.
//! [`text`] prints the results. This crate knows no language, opens no file and prints nothing.

mod check;
mod declaration;
pub mod editor;
pub mod interpreter;
mod load;
mod replay;
mod select;
pub mod text;
mod walk;

pub use check::{ALL_ENGINES, CheckEvent, Order, Plan, check, check_all, result, results, share};
pub use declaration::Declaration;
pub use load::{claims, language_of, load, parse_parameter, require, validate, validate_settings};
pub use replay::{ReplayError, Replayed, prepare, record, replay, replay_on};
pub use select::{Problem, Request, Selected, defaults, property, select};
pub use walk::{Walk, violated, with_simulator};
