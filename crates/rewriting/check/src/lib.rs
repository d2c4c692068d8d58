//! Model checking of rewriting systems.
//!
//! The crate `strategy` runs the engines on a property and checks their evidence. `language` implements the traits of
//! `paramcheck-interface` on top of it, and converts verdicts to results, traces and pictures.

mod language;

pub use language::{Cubicle, Generated, Rewriting};

/// Runs MONA's worker and returns its exit code, if the command-line `arguments` request it. Otherwise
/// returns `None`.
///
/// The engine `mona` starts the current executable as its worker process, so `main` must call this function
/// first.
#[cfg(feature = "mona")]
pub fn mona_worker(arguments: &[std::ffi::OsString]) -> Option<std::process::ExitCode> {
    use paramcheck_rewriting_wsks::mona::{WORKER_ARGUMENT, worker};
    let is_worker = arguments.get(1).is_some_and(|first| first == WORKER_ARGUMENT);
    is_worker.then(|| worker::serve(std::io::stdin(), std::io::stdout(), || std::process::exit(0)))
}
