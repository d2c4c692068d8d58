//! The tests of the whole program: the command line, the editor, the web API and the documents.

#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

// `cfg(test)` is always true here; this attribute lets clippy know that helpers may unwrap.
#[cfg(test)]
mod suite {
    mod book;
    mod cli;
    mod conformance;
    mod cubicle;
    mod examples;
    mod lsp;
    mod page;
    mod record;
    mod replication;
    mod support;
    mod tidy;
}
