//! `paramcheck man`: prints the manual page of the program, followed by a page for each command.

use clap::Args;
use clap_mangen::Man;

use crate::cli::command::{self, Command, Run};
use crate::cli::error::Error;
use crate::cli::session::Session;

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("man", "Print the manual page, as in `paramcheck man | man -l -`")
        .hidden()
        .without_verdict();

#[derive(Args)]
struct Arguments {}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        let mut program = command::definition(session.languages);
        // `build` gives each subcommand its full name.
        program.build();
        let commands = program
            .get_subcommands()
            .filter(|command| command.get_name() != "help" && !command.is_hide_set());
        let mut pages = Vec::new();
        for command in std::iter::once(&program).chain(commands) {
            let title = command.get_display_name().unwrap_or("paramcheck").to_owned();
            let version = env!("CARGO_PKG_VERSION");
            let page = Man::new(command.clone().version(version));
            page.title(title).source(format!("paramcheck {version}")).render(&mut pages)?;
        }
        session.print(&String::from_utf8_lossy(&pages))
    }
}
