//! `paramcheck serve`: serves the web page.
//!
//! The HTTP server is in `paramcheck-web-server`. This module embeds the page's files, and spawns
//! `paramcheck api` for each API call.

use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum, ValueHint};
use paramcheck_interface::Failure;
use paramcheck_web_server::{Asset, Handler, Server};

use super::api::ATTACHED;
use crate::cli::command::{Command, Run};
use crate::cli::error::Error;
use crate::cli::options::Limits;
use crate::cli::session::Session;
use crate::cli::{files, gallery};
use crate::page::api::Call;
use crate::page::html::LICENSES;

pub(super) const COMMAND: Command =
    Command::new::<Arguments>("serve", "Edit, check and simulate models in a browser");

static ASSETS: [Asset; 5] = [
    Asset { name: "", media_type: "text/html; charset=utf-8", text: include_str!("../../../web/page.html") },
    Asset {
        name: "page.js",
        media_type: "text/javascript; charset=utf-8",
        text: include_str!("../../../web/dist/page.js"),
    },
    Asset {
        name: "page.css",
        media_type: "text/css; charset=utf-8",
        text: include_str!("../../../web/dist/page.css"),
    },
    Asset { name: "LICENSES.txt", media_type: "text/plain; charset=utf-8", text: LICENSES },
    Asset {
        name: "json.schema.json",
        media_type: "application/json",
        text: include_str!("../../../docs/json.schema.json"),
    },
];

#[derive(Clone, Args)]
#[command(after_help = "\
Prints an address to open in a browser. The server accepts only local connections, and changes a file only \
when you press Save. The limits apply to each request; the defaults are 20 seconds and 1024 MiB.

Examples:
  paramcheck serve                 the examples, by topic
  paramcheck serve ring.rs         one model
  paramcheck serve models          the models in a folder")]
struct Arguments {
    /// A model or a folder of models; by default, the examples
    #[arg(value_name = "FILE|FOLDER", value_hint = ValueHint::AnyPath)]
    root: Option<PathBuf>,
    /// The port to listen on; 0 selects a free port
    #[arg(long, value_name = "N", default_value_t = 0)]
    port: u16,
    #[command(flatten)]
    limits: Limits,
}

impl Arguments {
    /// Returns the child process that handles the API call named `call`, if there is such a call.
    fn handler(&self, program: &Path, call: &str) -> Option<Handler> {
        let streams = Call::from_str(call, false).ok()? == Call::Check;
        let mut command = std::process::Command::new(program);
        command.env(ATTACHED, "1").args(["api", call]);
        command.args(self.limits.arguments()).arg("--").args(&self.root);
        Some(Handler { command, streams })
    }
}

impl Run for Arguments {
    fn run(&self, session: &mut Session) -> Result<(), Error> {
        if self.root.as_deref().is_some_and(files::is_stream) {
            return Err(Error::usage("a pipe or a device cannot be served: name a file or a folder"));
        }
        gallery::load(session.languages, self.root.as_deref())?;
        let server = Server::bind(self.port).map_err(|error| {
            let message = format!("cannot listen on port {}: {}", self.port, files::reason(&error));
            Failure::invalid(message, "without --port, a free port is selected")
        })?;
        session.print(&format!("{}\n", server.address()))?;
        session.note("Open this address in a browser. Press Ctrl-C to stop the server.");
        let arguments = self.clone();
        let served = std::env::current_exe()
            .and_then(|program| server.run(&ASSETS, Box::new(move |call| arguments.handler(&program, call))));
        served.map_err(|error| {
            Failure::invalid(format!("cannot serve: {}", files::reason(&error)), "start the server again")
                .into()
        })
    }
}
