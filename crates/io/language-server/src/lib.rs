//! A language server for all modeling languages.
//!
//! [`serve`] speaks the language server protocol with one editor. Each version of a document is analyzed once, by
//! its [`Language`]. Diagnostics come from loading the model. Outline, hover,
//! navigation and renaming come from its [`Index`](paramcheck_interface::editor::Index).
//!
//! Child processes check the properties, and each result is shown above its declaration. The
//! child can be killed at the next edit or at a limit, and its crash does not affect the server. The server opens
//! no file.
//!
//! # Example
//!
//! ```
//! use paramcheck_language_server::{Configuration, DEFAULT_TIME_LIMIT, Ending, serve};
//!
//! let configuration = Configuration {
//!     languages: &[],
//!     job_command: std::sync::Arc::new(|_kind, _time_limit| std::process::Command::new("my-checker")),
//!     time_limit: DEFAULT_TIME_LIMIT,
//!     memory_left: || u64::MAX,
//!     glossary: |_term| None,
//! };
//! let message = |text: &str| format!("Content-Length: {}\r\n\r\n{text}", text.len());
//! let input = message(r#"{"jsonrpc":"2.0","id":1,"method":"initialize","params":{"capabilities":{}}}"#)
//!     + &message(r#"{"jsonrpc":"2.0","id":2,"method":"shutdown"}"#)
//!     + &message(r#"{"jsonrpc":"2.0","method":"exit"}"#);
//! assert_eq!(serve(std::io::Cursor::new(input), std::io::sink(), configuration), Ok(Ending::Orderly));
//! ```

mod analysis;
mod diagnostics;
mod document;
mod hover;
mod incoming;
mod job;
mod lenses;
mod messages;
mod navigation;
mod outgoing;
mod positions;
mod rename;
mod server;
mod worker;

use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

pub use analysis::analyze_and_format;
pub use job::JobKind;
use paramcheck_interface::Language;
pub use server::{Ending, serve};

/// The default value of [`Configuration::time_limit`].
pub const DEFAULT_TIME_LIMIT: Duration = Duration::from_secs(5);

/// The languages, limits and callbacks that the server needs.
#[derive(Clone)]
pub struct Configuration {
    /// The languages to serve.
    pub languages: &'static [&'static dyn Language],
    /// Builds the command of a child process that runs `paramcheck api check` within the given time limit.
    pub job_command: Arc<dyn Fn(JobKind, Duration) -> Command + Send + Sync>,
    /// The time limit for one property. Those of one child process share their time, and it is killed a second later.
    pub time_limit: Duration,
    /// Returns the number of bytes that the server's own process may still use. At 0, the server accepts no
    /// further documents.
    pub memory_left: fn() -> u64,
    /// Looks up the definition of a term, which is shown when the user hovers over the term in a comment.
    pub glossary: fn(&str) -> Option<String>,
}
