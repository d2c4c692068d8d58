//! The integration tests of R-CHECK.

#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

// `cfg(test)` is always true here; this attribute lets clippy know that helpers may unwrap.
#[cfg(test)]
mod suite {
    mod bad;
    mod budgets;
    mod codes;
    mod docs;
    mod emulation;
    mod formats;
    mod random;
    mod recorded;
    mod reference;
    mod searches;
    mod semantics;
    mod support;
}
