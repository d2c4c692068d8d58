//! `paramcheck lsp`: runs the language server on standard input and output.
//!
//! For the properties of a document, the server spawns `paramcheck api check`.

use std::io::{self, BufReader};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use clap::Args;
use paramcheck_language_server::{Configuration, DEFAULT_TIME_LIMIT, Ending, JobKind, serve};

use super::api::ATTACHED;
use super::explain::glossary;
use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::exit::Exit;
use crate::cli::options::Limits;
use crate::cli::session::Session;
use crate::cli::supervisor::memory;

pub(super) const COMMAND: Command = Command::new::<Server>("lsp", "Run the language server for an editor");

/// The memory limit of the server's own process, in bytes.
static MEMORY_LIMIT: OnceLock<Option<u64>> = OnceLock::new();

/// Returns the number of bytes that the server may still use for documents and results.
fn memory_left() -> Option<u64> {
    let data = memory::resident().saturating_sub(memory::mapped());
    Some((*MEMORY_LIMIT.get()?)?.saturating_sub(data))
}

#[derive(Args)]
#[command(
    after_help = "The default time limit is 5 s for each property. Properties that are checked together share up to six times that.\nSee docs/guides/editors.md."
)]
struct Server {
    #[command(flatten)]
    limits: Limits,
    /// Has no effect; many editors pass it
    #[arg(long, hide = true)]
    stdio: bool,
}

impl Run for Server {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        let limits = self.limits;
        let program = std::env::current_exe().unwrap_or_else(|_| "paramcheck".into());
        // The server itself has no time limit, and stays below its memory limit by declining work.
        let memory_limit = *MEMORY_LIMIT.get_or_init(|| limits.memory_bytes().or_else(memory::default_limit));
        let job_command = move |kind: JobKind, time_limit: Duration| {
            let bytes = if kind == JobKind::Trial { memory_left().or(memory_limit) } else { memory_limit };
            let mebibytes = bytes.map(|bytes| (bytes >> 20).max(1));
            let limits = Limits { time_limit: Some(time_limit), memory_limit: mebibytes };
            let call = match kind {
                JobKind::Trial => "analyze",
                JobKind::Check => "check",
            };

            let mut command = std::process::Command::new(&program);
            command.env(ATTACHED, "1").args(["api", call]).args(limits.arguments());
            command
        };
        let configuration = Configuration {
            languages: session.languages,
            job_command: Arc::new(job_command),
            time_limit: limits.time_limit.unwrap_or(DEFAULT_TIME_LIMIT),
            memory_left: || memory_left().unwrap_or(u64::MAX),
            glossary: glossary::define,
        };
        let ending = serve(BufReader::new(io::stdin()), io::stdout(), configuration).map_err(|reason| {
            session.console.problem(&format!("the session with the editor failed: {reason}"));
            Error::Reported
        })?;
        if ending == Ending::Abrupt {
            session.console.problem("the editor sent `exit` before `shutdown`");
            session.raise(Exit::Violated);
        }
        Ok(())
    }
}
