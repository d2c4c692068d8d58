//! Sets `PARAMCHECK_BUILD` to the version, and `PARAMCHECK_PROFILE` to `debug` or `release`.
//!
//! In a release build, the commit and its date follow the version.
//! Nothing is fetched. Outside a Git checkout, such as in a package or an unpacked
//! archive, the value is only the version.

use std::path::Path;
use std::process::Command;

fn main() {
    println!("cargo:rerun-if-changed=build.rs");
    // The examples are embedded in the binary, and cargo would not otherwise notice a new one.
    println!("cargo:rerun-if-changed=examples");
    let version = std::env::var("CARGO_PKG_VERSION").unwrap_or_default();
    let profile = std::env::var("PROFILE").unwrap_or_default();
    println!("cargo:rustc-env=PARAMCHECK_PROFILE={profile}");
    // Otherwise every commit would recompile the program and its tests.
    let commit = if profile == "release" { commit() } else { None };
    let build = match commit {
        Some(commit) => format!("{version} ({commit})"),
        None => version,
    };
    println!("cargo:rustc-env=PARAMCHECK_BUILD={build}");
}

/// Returns the abbreviated hash and the date of the current commit.
fn commit() -> Option<String> {
    // If the sources were unpacked inside another repository, its commit does not describe them.
    let root = git(&["rev-parse", "--show-toplevel"])?;
    if Path::new(&root).canonicalize().ok()? != Path::new(".").canonicalize().ok()? {
        return None;
    }
    // Every commit and checkout appends to this log, even in a worktree, where `.git` is a file.
    println!("cargo:rerun-if-changed={}", git(&["rev-parse", "--git-path", "logs/HEAD"])?);
    git(&["log", "-1", "--format=%h %cs"])
}

/// Runs Git and returns its output, or `None` if Git is missing or fails.
fn git(arguments: &[&str]) -> Option<String> {
    let output = Command::new("git").args(arguments).output().ok()?;
    let text = String::from_utf8(output.stdout).ok()?.trim().to_owned();
    (output.status.success() && !text.is_empty()).then_some(text)
}
