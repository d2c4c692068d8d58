//! The front end of LAbS, a language of agents with attributes, a shared environment
//! and virtual stigmergies.
//!
//! [`parser::parse`] turns source text into a syntax tree. [`lower::lower`] turns the tree and the parameter
//! values into a well-formed [`System`](model::System). [`load`] does both.
//! [`semantics`](crate::semantics) implements the published operational rules
//! directly on process terms. It is slow, and serves as the reference against which the engines are checked.
//!
//! Sources: Di Stefano's thesis on LAbS, chapter 3; the ATLAS paper (ISoLA 2021); the journal article on
//! sequential emulation, section 4. `docs/reference/labs.md` describes the language and lists where it
//! differs from them.

use std::collections::BTreeMap;

use paramcheck_text::diagnostic::Diagnostic;

pub mod ast;
pub mod codes;
pub mod lower;
pub mod model;
pub mod number;
pub mod parser;
mod print;
pub mod vocabulary;

/// Parameter values, keyed by name without the leading `_`.
pub type Parameters = BTreeMap<String, i64>;

/// Parses and lowers `text`. A text with syntax errors is not lowered, because the parts that the parser
/// skipped would cause spurious errors about unknown names.
pub fn load(text: &str, parameters: &Parameters) -> lower::Lowered {
    let parsed = parser::parse(text);
    if parsed.diagnostics.iter().any(Diagnostic::is_error) {
        return lower::Lowered { system: None, diagnostics: parsed.diagnostics };
    }
    let mut lowered = lower::lower(&parsed.file, parameters);
    lowered.diagnostics.splice(0..0, parsed.diagnostics);
    lowered
}
