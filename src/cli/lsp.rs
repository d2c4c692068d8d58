//! `paramcheck lsp`: the language server, on standard input and output.
//!
//! For each property, the server starts this program again as the hidden command `lsp-job`, which checks the
//! property under the supervisor and prints the result.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::sync::Arc;
use std::time::Duration;

use clap::Args;
use paramcheck_language_server::{Configuration, DEFAULT_TIME_LIMIT, Job, Reply, serve};

use super::command::{Command, Run};
use super::error::Error;
use super::exit::Exit;
use super::explain::glossary;
use super::options::Limits;
use super::session::Session;
use super::{files, supervisor};

pub(super) const COMMAND: Command = Command::new::<Server>("lsp", "Run the language server for an editor");
pub(super) const JOB: Command =
    Command::new::<Child>("lsp-job", "Run one job of the language server").hidden();

#[derive(Args)]
#[command(
    after_help = "The limits apply to each property; the default time limit is 5 s. See docs/editors.md."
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
        let Limits { time_limit, memory_limit } = self.limits;
        let program = std::env::current_exe().unwrap_or_else(|_| "paramcheck".into());
        let job_command = move |time_limit: Duration| {
            let mut command = std::process::Command::new(&program);
            command.arg(JOB.name).arg(format!("--time-limit={}", time_limit.as_secs_f64()));
            command.args(memory_limit.map(|mebibytes| format!("--memory-limit={mebibytes}")));
            command
        };
        let configuration = Configuration {
            languages: session.languages,
            job_command: Arc::new(job_command),
            time_limit: time_limit.unwrap_or(DEFAULT_TIME_LIMIT),
            glossary: glossary::define,
        };
        serve(BufReader::new(io::stdin()), io::stdout(), configuration).map_err(|reason| {
            session.console.problem(&format!("the session with the editor has failed: {reason}"));
            Error::Reported
        })
    }
}

#[derive(Args)]
struct Child {
    #[command(flatten)]
    limits: Limits,
}

impl Run for Child {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        supervisor::on_overrun(|stop| print(&Reply::Failed(stop.to_string())).map(|()| stop.into()));
        supervisor::enforce(self.limits)?;
        let mut line = String::new();
        let read = io::stdin().lock().take(files::MODEL_BYTES).read_line(&mut line);
        let job = read.ok().and_then(|_| serde_json::from_str::<Job>(&line).ok());
        let job =
            job.ok_or_else(|| Error::usage("expected a job from `paramcheck lsp` on standard input"))?;
        // The server closes the input when it ends, even if it is killed.
        std::thread::spawn(|| {
            let _ = io::copy(&mut io::stdin(), &mut io::sink());
            std::process::exit(Exit::Interrupted.code().into())
        });
        supervisor::handle_signals();
        let reply = job.run(session.languages, &supervisor::budget());
        let _atomically = io::stdout().lock();
        supervisor::finished(Exit::Success);
        Ok(print(&reply)?)
    }
}

fn print(reply: &Reply) -> io::Result<()> {
    let mut output = io::stdout().lock();
    writeln!(output, "{}", serde_json::to_string(reply)?)?;
    output.flush()
}
