//! The process in which the tests run MONA. For users, that is the program `paramcheck` itself.

use std::process::ExitCode;

use paramcheck_rewriting_wsks::mona::worker::serve;

fn main() -> ExitCode {
    serve(std::io::stdin(), std::io::stdout(), || std::process::exit(0))
}
