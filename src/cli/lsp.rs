//! `paramcheck lsp`: the language server, on standard input and output.
//!
//! For each property, the server starts this program again as the hidden command `lsp-job`, which checks the
//! property under the supervisor and prints the result.

use std::io::{self, BufReader};
use std::sync::Arc;
use std::time::Duration;

use clap::Args;
use paramcheck_language_server::{Configuration, DEFAULT_TIME_LIMIT, Job, Reply, serve};

use super::command::{Command, Run};
use super::error::Error;
use super::explain::glossary;
use super::options::Limits;
use super::session::Session;
use super::{api, supervisor};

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
        let limits = self.limits;
        let program = std::env::current_exe().unwrap_or_else(|_| "paramcheck".into());
        let job_command = move |time_limit: Duration| {
            let mut command = std::process::Command::new(&program);
            command.arg(JOB.name).args(Limits { time_limit: Some(time_limit), ..limits }.arguments());
            command
        };
        let configuration = Configuration {
            languages: session.languages,
            job_command: Arc::new(job_command),
            time_limit: limits.time_limit.unwrap_or(DEFAULT_TIME_LIMIT),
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
        supervisor::on_overrun(|stop| {
            api::print(&Reply::Failed(stop.to_string()));
            Ok(stop.into())
        });
        supervisor::enforce(self.limits)?;
        let job = api::read().ok().and_then(|line| serde_json::from_str::<Job>(&line).ok());
        let job = job.ok_or(Error::usage("expected a job from `paramcheck lsp` on standard input"))?;
        api::end_with_input();
        supervisor::handle_signals();
        api::print_last(&job.run(session.languages, &supervisor::budget()));
        Ok(())
    }
}
