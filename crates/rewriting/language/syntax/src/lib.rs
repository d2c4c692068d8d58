//! The syntax of rewriting systems: vocabulary, parser, syntax tree and printer.
//!
//! [`parse`] is total: every text yields a tree of the items that could be parsed, along with diagnostics.
//! [`print`](print()) produces canonical text that parses to the same tree, and [`format`](format()) also
//! preserves the comments of a text. Names are plain strings here, and are resolved by `rules::lower`.

pub mod ast;
pub mod codes;
mod foreign;
pub mod parser;
pub mod print;
pub mod vocabulary;

pub use parser::{Parsed, parse, parse_live_definition};
pub use print::{format, print};
