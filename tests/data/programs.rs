//! The toy language's program, `paramcheck-certify` and the children that misbehave, always built from the current sources.
//!
//! Before a test, cargo rebuilds only the binaries of the test's own package. So these programs are compiled into this
//! one, which acts as one of them if its file has that name.

use std::env::consts::EXE_SUFFIX;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::LazyLock;
use std::{env, fs};

use crate::common::program::folder;

pub(super) static CERTIFY: LazyLock<PathBuf> = LazyLock::new(|| link_as("paramcheck-certify"));
pub(super) static TOY: LazyLock<PathBuf> = LazyLock::new(|| link_as("toy"));
pub(super) static SOLVER: LazyLock<PathBuf> = LazyLock::new(|| link_as("z3"));
pub(super) static FAILING_WORKERS: LazyLock<PathBuf> = LazyLock::new(|| link_as("failing-workers"));

/// Returns the `main` of the program under whose name this one was started, if any.
pub(crate) fn requested() -> Option<fn() -> ExitCode> {
    match env::current_exe().unwrap().file_stem()?.to_str()? {
        "paramcheck-certify" => Some(paramcheck_rewriting_certificate::program::main),
        "toy" => Some(crate::toy::main),
        "z3" => Some(super::children::solver),
        "failing-workers" => Some(super::children::failing_workers),
        _ => None,
    }
}

fn link_as(name: &str) -> PathBuf {
    let link = folder(&format!("program-{name}")).join(format!("{name}{EXE_SUFFIX}"));
    duplicate(&env::current_exe().unwrap(), &link);
    link
}

/// Gives a program a second path.
pub(super) fn duplicate(program: &Path, path: &Path) {
    // On Windows, the next run may be unable to delete a link to a running program. On Unix, a copy cannot be started
    // while a child of another test still holds it open for writing.
    if cfg!(windows) {
        fs::copy(program, path).unwrap();
    } else {
        fs::hard_link(program, path).unwrap();
    }
}
