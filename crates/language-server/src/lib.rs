//! Models in an editor: a server of the language server protocol.
//!
//! [`serve`] talks with one editor until it says `exit`. Documents come in as they are typed; diagnostics,
//! what names mean and where they stand, completions, formatted text and verdicts go out. Each document is
//! read once per version, into an `analysis` with an `index` of its names; every feature is a file that reads
//! these. All languages are served: rewriting systems, CCS, choreographies,
//! agents of LAbS and R-CHECK.
//!
//! Nothing is decided here. Each property is a [`Job`] for a child process, whose command the caller provides, and
//! its [`Answer`] is shown above the property. A process can be killed at the next edit or at a limit, and its
//! crash does not affect the server. No file is opened: the editor has them.
//!
//! # Example
//!
//! ```
//! use paramcheck_language_server::{Settings, serve};
//!
//! let job = |_time_limit| std::process::Command::new("my-checker");
//! let message = |text: &str| format!("Content-Length: {}\r\n\r\n{text}", text.len());
//! let input = message(r#"{"jsonrpc":"2.0","id":1,"method":"shutdown"}"#)
//!     + &message(r#"{"jsonrpc":"2.0","method":"exit"}"#);
//! let ended = serve(std::io::Cursor::new(input), std::io::sink(), job, Settings::default());
//! assert_eq!(ended, Ok(()));
//! ```

mod analysis;
mod answer;
mod completion;
mod diagnostics;
mod document;
mod format;
mod hover;
mod index;
mod job;
mod lenses;
mod navigation;
mod places;
mod positions;
mod rename;
mod server;
mod symbols;
mod transport;
mod words;
mod worker;

pub use answer::{Answer, Place, Step, Subject};
pub use job::Job;
pub use server::{Settings, serve};
