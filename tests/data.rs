//! The tests that are data: one test for each case of the corpus, page with console blocks, and annotated file.
//!
//! The files are found at run time, so adding one compiles nothing. The tests that need the toy language,
//! `paramcheck-certify` or a child that misbehaves are here too, because this program can act as each of them.

#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

#[cfg(test)]
mod common;
mod toy;

use std::process::ExitCode;

fn main() -> ExitCode {
    if let Some(program) = data::programs::requested() {
        return program();
    }

    // The pages take longest, so they start first.
    data::harness::run([
        // The commands of a page are written for a POSIX shell.
        #[cfg(unix)]
        ("transcripts", data::transcripts::tests()),
        ("certificates", data::certificates::tests()),
        ("repair", data::repair::tests()),
        ("stored", data::stored::tests()),
        ("children", data::children::tests()),
        ("commands", data::commands::tests()),
        ("outputs", data::outputs::tests()),
        ("diagnostics", data::diagnostics::tests()),
        ("codes", data::codes::tests()),
        ("verdicts", data::verdicts::tests()),
        ("corpus", data::corpus::tests()),
        ("lemmas", data::lemmas::tests()),
        ("needed", data::needed::tests()),
    ])
}

// `cfg(test)` is always true here; this attribute lets clippy know that helpers may unwrap.
#[cfg(test)]
mod data {
    pub(crate) mod certificates;
    pub(crate) mod children;
    pub(crate) mod codes;
    pub(crate) mod commands;
    pub(crate) mod corpus;
    pub(crate) mod diagnostics;
    pub(crate) mod harness;
    pub(crate) mod lemmas;
    pub(crate) mod needed;
    pub(crate) mod outputs;
    pub(crate) mod programs;
    pub(crate) mod repair;
    pub(crate) mod stored;
    #[cfg(unix)]
    pub(crate) mod transcripts;
    pub(crate) mod variants;
    pub(crate) mod verdicts;
    pub(crate) mod work;
}
