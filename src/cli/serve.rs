//! `paramcheck serve`: the page in a browser.
//!
//! HTTP is the crate `web-server`'s. Here are the files of the page, and who answers a call: this program again,
//! as `paramcheck api`.

use std::path::PathBuf;
use std::process::Command;

use clap::ValueEnum;

use paramcheck_web_server::{Answerer, Asset, Server, Site};

use super::args::page::{Call, ServeArguments};
use super::console::Console;
use super::exit::Exit;
use super::report::html::LICENCES;
use super::{Failure, files, gallery};

static ASSETS: [Asset; 5] = [
    Asset { name: "", media_type: "text/html; charset=utf-8", text: include_str!("../../web/page.html") },
    Asset {
        name: "page.js",
        media_type: "text/javascript; charset=utf-8",
        text: include_str!("../../web/dist/page.js"),
    },
    Asset {
        name: "page.css",
        media_type: "text/css; charset=utf-8",
        text: include_str!("../../web/dist/page.css"),
    },
    Asset { name: "LICENSES.txt", media_type: "text/plain; charset=utf-8", text: LICENCES },
    Asset {
        name: "api.schema.json",
        media_type: "application/json",
        text: include_str!("../../docs/api.schema.json"),
    },
];

struct Page {
    program: PathBuf,
    arguments: ServeArguments,
}

impl Site for Page {
    fn assets(&self) -> &[Asset] {
        &ASSETS
    }

    fn answerer(&self, call: &str) -> Option<Answerer> {
        let streams = Call::from_str(call, false).ok()? == Call::Ask;
        let ServeArguments { root, limits, .. } = &self.arguments;
        let mut command = Command::new(&self.program);
        command.args(["api", call, "--attached"]);
        command.arg(format!("--time-limit={}", limits.time_limit.as_secs_f64()));
        command.arg(format!("--memory-limit={}", limits.memory_limit));
        if let Some(root) = root {
            // In one word, for a name may look like an option.
            let mut option = std::ffi::OsString::from("--root=");
            option.push(root);
            command.arg(option);
        }
        Some(Answerer { command, streams })
    }
}

/// Runs the command.
pub(super) fn run(arguments: ServeArguments, console: &mut Console) -> Result<Exit, Failure> {
    if arguments
        .root
        .as_deref()
        .is_some_and(|root| files::is_stdin(root) || root.exists() && !root.is_dir() && !root.is_file())
    {
        console.problem("a pipe or a device can't be served: name a file or a folder");
        return Ok(Exit::InputError);
    }
    if console.accept(gallery::of(arguments.root.as_deref())).is_none() {
        return Ok(Exit::InputError);
    }
    let server = match Server::bind(arguments.port) {
        Ok(server) => server,
        Err(error) => {
            console.problem(&format!("cannot listen on port {}: {}", arguments.port, files::reason(&error)));
            console.note("  = help: leave out --port, and a free one is taken");
            return Ok(Exit::InputError);
        }
    };
    console.print(&format!("{}\n", server.address()))?;
    console.note("Open this address in a browser. Ctrl-C ends the server.");
    match std::env::current_exe().and_then(|program| server.run(Page { program, arguments })) {
        Ok(()) => Ok(Exit::AllProved),
        Err(error) => {
            console.problem(&format!("cannot serve: {}", files::reason(&error)));
            Ok(Exit::InputError)
        }
    }
}
