//! The executable: the command line with all built-in languages.

use std::process::ExitCode;

fn main() -> ExitCode {
    let arguments: Vec<_> = std::env::args_os().collect();
    // MONA runs in a child process of this same program.
    #[cfg(feature = "mona")]
    if let Some(exit) = paramcheck_languages::mona_worker(&arguments) {
        return exit;
    }
    paramcheck::cli::run(paramcheck_languages::ALL, arguments).into()
}
