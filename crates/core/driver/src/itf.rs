//! The Informal Trace Format (ITF) of Apalache and Quint, as Apalache's ADR-015 specifies it.
//!
//! [`write()`] turns a trace into a document with one state for each step. As in Quint's model-based testing, a state also has
//! the action that has led to it, and its arguments:
//!
//! ```json
//! {"#meta": {"index": 1}, "mbt::actionTaken": "send", "mbt::nondetPicks": {"c": {"tag": "Some", "value": "Client#1"}},
//!  "net": {"#set": [{"tag": "request", "value": {"client": "Client#1"}}]}, "Client": {"#map": [["Client#1", {"done": false}]]}}
//! ```
//!
//! A log is a list of such states, which may be incomplete, and may have plain JSON values. [`read()`] accepts a whole
//! document, or one state after another. The module `layout` relates the nested state to the flat variables of a trace.

pub(crate) mod layout;
mod read;
mod write;

pub use read::{LogFile, is_log, read};
pub use write::write;

/// The key of the action in a state.
const ACTION: &str = "mbt::actionTaken";
/// The key of its arguments.
const PICKS: &str = "mbt::nondetPicks";
/// The key of the comments on a document or a state.
const META: &str = "#meta";
