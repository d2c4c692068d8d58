//! The single binary for all integration tests.

#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

// `cfg(test)` is always true here; this attribute lets clippy know that helpers may unwrap.
#[cfg(test)]
mod suite {
    mod agree;
    mod backends;
    mod book;
    mod budgets;
    mod cases;
    mod certificate;
    mod choices;
    mod clauses;
    mod cli;
    mod components;
    mod conformance;
    mod crosscheck;
    mod cubicle;
    mod emulation;
    #[cfg(feature = "mona")]
    mod engines;
    mod equivalence;
    mod evaluate;
    mod examples;
    mod explanation;
    mod explore;
    mod fair;
    mod forged;
    mod forged_live;
    mod formats;
    mod formulas;
    mod instance;
    mod labs;
    mod last_resort;
    mod liveness;
    mod lower;
    mod lsp;
    #[cfg(feature = "mona")]
    mod mona;
    mod mona_program;
    mod naive;
    mod never;
    mod page;
    mod picture;
    mod processes;
    mod protocols;
    mod rcheck;
    mod record;
    mod relations;
    mod replay;
    mod runs;
    mod searches;
    mod shared;
    #[cfg(feature = "mona")]
    mod simplify;
    mod simulate;
    mod summaries;
    mod support;
    mod symbolic;
    mod syntax;
    mod terms;
    mod tidy;
    mod uniform;
    mod unobserved;
    mod verdicts;
}
