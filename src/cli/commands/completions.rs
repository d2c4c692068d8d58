//! `paramcheck completions`: prints a completion script for a shell.

use clap::Args;

use crate::cli::command::{self, Command, Run};
use crate::cli::error::Error;
use crate::cli::session::Session;

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("completions", "Print a completion script for a shell")
        .hidden()
        .without_verdict();

#[derive(Args)]
struct Arguments {
    /// The shell
    #[arg(value_name = "SHELL", ignore_case = true)]
    shell: clap_complete::Shell,
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        // The generator panics on a closed stream, so let it write to memory.
        let mut script = Vec::new();
        clap_complete::generate(
            self.shell,
            &mut command::definition(session.languages),
            "paramcheck",
            &mut script,
        );
        session.print(&String::from_utf8_lossy(&script))
    }
}
