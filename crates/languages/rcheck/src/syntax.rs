//! The front end of R-CHECK, a language of reconfigurable communicating agents with
//! LTL and LTOL properties.
//!
//! [`parser::parse`] turns source text in either syntax into a syntax tree. [`lower::lower`] turns the tree
//! into a well-typed [`System`](model::System). [`load`] does both.
//! [`semantics`](crate::semantics) implements the published rules directly. It is slow, and serves as the reference against
//! which the engines are checked. [`constraint`] parses the conditions that a user types in the interpreter.
//! [`dialect`] implements the semantics of the published tool's engine.
//! [`roster`] changes the numbers of instances.
//!
//! Sources: the article *Language Support for Verifying Reconfigurable Interacting Systems*, and the grammar
//! of the published tool. `docs/reference/rcheck.md` describes the language and lists where it differs from
//! them.
//!
//! ```
//! use paramcheck_rcheck::semantics::{initial, step};
//! use paramcheck_rcheck::syntax::{load, parser::Options};
//! use paramcheck_base::limits::Budget;
//!
//! let text = "message-structure: N : bool
//!     agent A local: x : bool init: !x repeat: ( on: {!x} *! (true)(N := true)[x := true] )
//!     system = A(one, true)
//!     SPEC F one-x";
//! let system = load(text, Options::default()).system.ok_or("invalid model")?;
//! let initial = initial::initial_states(&system, &Budget::unlimited()).map_err(|_| "too many states")?;
//! let first = initial.iter().next().ok_or("no initial state")?;
//! assert_eq!(step::steps(&system, &first).map(|steps| steps.len()), Ok(1));
//! # Ok::<(), &str>(())
//! ```

pub mod ast;
pub mod codes;
pub(crate) mod constraint;
pub(crate) mod dialect;
pub mod lower;
pub mod model;
pub mod parser;
pub mod roster;
pub mod vocabulary;

/// Parses and lowers `text`. A text with syntax errors is not lowered, because the parts that the parser
/// skipped would cause spurious errors about unknown names.
pub fn load(text: &str, options: parser::Options) -> lower::Lowered {
    roster::Roster::default().load(text, options)
}
