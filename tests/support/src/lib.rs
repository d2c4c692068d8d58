//! The helpers that all test programs share. This crate depends on no language.

#![allow(clippy::disallowed_methods, clippy::unwrap_used, reason = "this is test code")]

pub mod attempts;
pub mod cache;
pub mod corpus;
pub mod damaged;
pub mod dialogue;
pub mod differential;
pub mod models;
pub mod picture;
pub mod process;
pub mod program;
pub mod random;
mod records;
pub mod scale;
pub mod searches;
pub mod symbolic;
pub mod tools;
pub mod traces;
pub mod upstream;
pub mod verdicts;

use std::path::Path;
use std::sync::Arc;
use std::thread;

use paramcheck_base::limits::Budget;
pub use paramcheck_explicit::cluster::simulate;
use paramcheck_interface::{Language, Model, Settings};
use paramcheck_text::source::SourceFile;

/// The root of the repository.
pub fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).unwrap()
}

/// Runs `work` on a stack of 8 MiB. Unoptimized, the deepest valid model needs more than the stack of a test.
///
/// The program has far more, but a recursion without a limit should still overflow.
pub fn on_a_large_stack<T: Send>(work: impl FnOnce() -> T + Send) -> T {
    let builder = thread::Builder::new().stack_size(8 << 20);
    thread::scope(|scope| builder.spawn_scoped(scope, work).unwrap().join().unwrap())
}

/// The model of a text, in the language that the extension of `name` indicates.
pub fn load(languages: &[&dyn Language], name: &str, text: &str, settings: &Settings) -> Box<dyn Model> {
    let language = paramcheck_driver::language_of(languages, name, None).unwrap();
    let loaded = paramcheck_driver::load(
        languages,
        language,
        Arc::new(SourceFile::new(name, text)),
        settings,
        &Budget::unlimited(),
    );
    loaded.model.unwrap_or_else(|| panic!("{name}: {:?}", loaded.diagnostics))
}
