//! The modeling languages, as implementations of the traits of `paramcheck-interface`.
//!
//! Each language has its own folder, which connects its parser, its engines and `paramcheck-verdict` to the
//! interface. The folders do not import each other; code that their checkers share is in the modules
//! `concrete` and `counting`. To add a language, add a folder and an entry in [`ALL`].

/// The template `$name`, whose text is the file `$file` in the folder `templates`.
macro_rules! template {
    ($name:literal, $file:literal, $help:literal) => {
        paramcheck_interface::Template {
            name: $name,
            help: $help,
            text: include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/templates/", $file)),
            parameters: &[],
        }
    };
}

mod aut;
mod concrete;
mod counting;
mod labs;
mod process;
mod rcheck;
mod rewriting;

use paramcheck_interface::{Language, LanguageOption};

/// Runs MONA's worker and returns its exit code, if the command-line `arguments` request it. Otherwise
/// returns `None`.
///
/// The engine `mona` starts the current executable as its worker process, so `main` must call this function
/// first.
#[cfg(feature = "mona")]
pub fn mona_worker(arguments: &[std::ffi::OsString]) -> Option<std::process::ExitCode> {
    use paramcheck_wsks::mona::{WORKER_ARGUMENT, worker};
    let is_worker = arguments.get(1).is_some_and(|first| first == WORKER_ARGUMENT);
    is_worker.then(|| worker::serve(std::io::stdin(), std::io::stdout(), || std::process::exit(0)))
}

/// An option that affects the meaning of a model. Without `values`, it is a flag.
const fn option(name: &'static str, values: &'static [&'static str], help: &'static str) -> LanguageOption {
    LanguageOption { name, help, values, is_for_formatting: false }
}

/// All languages. The first is the default for files with an unknown extension.
pub static ALL: &[&dyn Language] = &[
    &rewriting::Rewriting,
    &process::CCS,
    &process::CHOREOGRAPHY,
    &labs::Labs,
    &rcheck::Rcheck,
    &rewriting::Cubicle,
    &aut::Aldebaran,
];
