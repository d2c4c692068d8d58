//! The integration tests of CCS and choreographies.

#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

// `cfg(test)` is always true here; this attribute lets clippy know that helpers may unwrap.
#[cfg(test)]
mod suite {
    mod backends;
    mod equivalence;
    mod limits;
    mod picture;
    mod processes;
    mod program;
    mod recorded;
    mod searches;
    mod support;
    mod symbolic;
    mod texts;
}
