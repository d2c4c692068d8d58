//! Text to syntax tree and back: vocabulary, parser, abstract syntax, printer.
//!
//! [`parse`] is total: any text gives a tree of what could be read plus diagnostics. [`print`](print()) gives
//! canonical text whose tree is the same, [`format`](format()) keeps the comments of a text. Names are plain
//! text here; what they mean is found out by `model::lower`.

pub mod ast;
mod foreign;
pub mod parser;
pub mod print;
pub mod vocabulary;

pub use parser::{Parsed, parse, parse_error_definition, parse_live_definition};
pub use print::{format, print};
