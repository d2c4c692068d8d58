//! The integration tests of LAbS.

#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

// `cfg(test)` is always true here; this attribute lets clippy know that helpers may unwrap.
#[cfg(test)]
mod suite {
    mod backends;
    mod budgets;
    mod emulation;
    mod engine;
    mod labs;
    mod picture;
    mod random;
    mod recorded;
    mod searches;
    mod support;
    mod symbolic;
    mod values;
}
