//! The process in which the tests run MONA. For users, that is the program `paramcheck` itself.

use std::process::ExitCode;

fn main() -> ExitCode {
    let arguments: Vec<_> = std::env::args_os().collect();
    paramcheck_rewriting_check::mona_worker(&arguments).unwrap_or(ExitCode::FAILURE)
}
