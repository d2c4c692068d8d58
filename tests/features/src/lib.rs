//! An empty crate that lets `cargo test -p CRATE` reuse the build of `cargo test`.
//!
//! Cargo resolves features for the selected packages only. If a dependency loses a feature, it is compiled again, with
//! every crate above it. So every crate has this one as a dev-dependency, and its manifest enables the features that
//! would differ. Programs that are released do not depend on it. `.ci/run` checks that the list is complete.
