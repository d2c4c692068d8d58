//! The modeling languages, each behind the traits of `paramcheck-interface`.
//!
//! There is one folder per language, and the folders do not import each other. Each connects its parser, its
//! engines and `paramcheck-verdict` to the interface. A new language is one folder and one entry in [`ALL`].
//! The module `concrete` has what their checkers share.

/// The template `$name`, whose text is the file `$file` in the folder `templates`.
macro_rules! template {
    ($name:literal, $file:literal, $help:literal) => {
        paramcheck_interface::Template {
            name: $name,
            help: $help,
            text: include_str!(concat!("../../../templates/", $file)),
            parameters: &[],
        }
    };
}

mod concrete;
mod labs;
mod process;
mod rcheck;
mod rewriting;

use paramcheck_interface::{Language, LanguageOption};

/// Runs MONA's worker process, if the program was started with these `arguments` for that purpose. The engine `mona`
/// starts the current executable again, so `main` must call this first.
#[cfg(feature = "mona")]
pub fn mona_worker(arguments: &[std::ffi::OsString]) -> Option<std::process::ExitCode> {
    use paramcheck_wsks::mona::{WORKER_ARGUMENT, worker};
    let is_worker = arguments.get(1).is_some_and(|first| first == WORKER_ARGUMENT);
    is_worker.then(|| worker::serve(std::io::stdin(), std::io::stdout(), || std::process::exit(0)))
}

/// An option that affects the meaning of a model; a flag if it has no `values`.
const fn option(name: &'static str, values: &'static [&'static str], help: &'static str) -> LanguageOption {
    LanguageOption { name, help, values, is_for_formatting: false }
}

/// All languages. The first is the default for a file whose extension no language claims.
pub static ALL: &[&dyn Language] =
    &[&rewriting::Rewriting, &process::CCS, &process::CHOREOGRAPHY, &labs::Labs, &rcheck::Rcheck];
