//! The tests of the whole program: the command line, the editor, the web API and the documents.
//!
//! The corpus and the transcripts are run by `data.rs`.

#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]
#![cfg_attr(
    not(all(feature = "thorough", target_os = "linux")),
    allow(dead_code, unused_imports, reason = "the tiers and systems share their helpers")
)]

#[cfg(test)]
mod common;

// `cfg(test)` is always true here; this attribute lets clippy know that helpers may unwrap.
#[cfg(test)]
mod suite {
    mod book;
    #[cfg(feature = "thorough")]
    mod cache;
    mod cli;
    mod conformance;
    #[cfg(feature = "thorough")]
    mod cubicle;
    #[cfg(feature = "thorough")]
    mod differential;
    mod examples;
    mod excerpts;
    mod itf;
    mod library;
    #[cfg(feature = "thorough")]
    mod logs;
    mod lsp;
    mod page;
    #[cfg(feature = "thorough")]
    mod record;
    #[cfg(feature = "thorough")]
    mod replication;
    mod tidy;
    #[cfg(feature = "thorough")]
    mod turns;
}
