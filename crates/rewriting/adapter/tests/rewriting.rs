//! The tests of rewriting systems that go through `Language` and `Model`.

#![allow(clippy::disallowed_methods, reason = "tests write their own fixtures")]

// `cfg(test)` is always true here; this attribute lets clippy know that helpers may unwrap.
#[cfg(test)]
mod suite {
    mod budgets;
    mod crosscheck;
    mod hints;
    mod picture;
    mod protocols;
    mod replay;
    mod simulate;
    mod symbolic;
    mod waits;

    /// The languages under test.
    static ALL: &[&dyn paramcheck_interface::Language] =
        &[&paramcheck_rewriting_adapter::Rewriting, &paramcheck_rewriting_adapter::Cubicle];
}
