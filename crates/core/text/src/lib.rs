//! Source texts, diagnostics, and the support for parsing and printing that all languages share.
//!
//! - Input: [`source`] and [`line`](mod@line) locate positions in a text. [`reading`] has the lexer, tokens
//!   and parser input that all languages share; each language provides a [`Vocabulary`](reading::Vocabulary).
//! - Messages: [`diagnostic`] defines and renders messages with stable codes. [`printable`] makes untrusted
//!   text safe to print.
//! - Output: [`document`] is a pretty printer that keeps comments. [`names`], [`comment`] and [`dot`] help to
//!   generate text in other languages, and [`columns`] aligns tables. [`value`] has the values of traces.
//!
//! This crate defines no language or model. It takes text as strings and returns tokens, diagnostics and
//! rendered messages; it never reads files or prints.
//!
//! # Example
//!
//! ```
//! use paramcheck_text::diagnostic::{Diagnostic, codes::input::NO_SUCH_ERROR, render::render};
//! use paramcheck_text::source::{SourceFile, Span};
//!
//! let file = SourceFile::new("ring.rs", "error two = #busy >= 2;\nerror far = too;");
//! let span = Span::new(36, 39);
//! let diagnostic = Diagnostic::new(&NO_SUCH_ERROR, "there is no error `too`", span, "unknown")
//!     .help("did you mean `two`?");
//!
//! assert_eq!(file.line_column(span.start), (2, 13));
//! let shown = render(&file, &diagnostic);
//! assert!(shown.starts_with("error[E0004]: there is no error `too`\n --> ring.rs:2:13"));
//! assert!(shown.contains("^^^ unknown") && shown.ends_with("= help: did you mean `two`?"));
//! ```

pub mod columns;
pub mod comment;
pub mod counts;
pub mod diagnostic;
pub mod document;
pub mod dot;
pub mod line;
pub mod names;
pub mod nearest;
pub mod printable;
pub mod reading;
pub mod source;
pub mod value;
