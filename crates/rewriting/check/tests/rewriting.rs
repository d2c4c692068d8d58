//! The integration tests of rewriting systems.

#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

// `cfg(test)` is always true here; this attribute lets clippy know that helpers may unwrap.
#[cfg(test)]
mod suite {
    mod agree;
    mod backends;
    mod budgets;
    mod cases;
    mod certificate;
    mod choices;
    mod components;
    mod crosscheck;
    #[cfg(feature = "mona")]
    mod engines;
    mod evaluate;
    mod explanation;
    mod explore;
    mod fair;
    mod forged;
    mod forged_live;
    mod formats;
    mod formulas;
    mod instance;
    mod interpreter;
    mod last_resort;
    mod liveness;
    mod lower;
    #[cfg(feature = "mona")]
    mod mona;
    mod mona_program;
    mod naive;
    mod never;
    mod paths;
    mod picture;
    mod program;
    mod protocols;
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
    mod uniform;
    mod unobserved;
    mod verdicts;
}
