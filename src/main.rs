//! The program: the command line with all built-in languages.

use std::process::ExitCode;

fn main() -> ExitCode {
    // MONA runs in a child process of this same program.
    if let Some(exit) = paramcheck_languages::serve_worker() {
        return exit;
    }
    paramcheck::cli::run(paramcheck_languages::ALL, std::env::args_os().collect()).into()
}
