//! The language under test, and its random systems.

pub(super) mod random;

/// The languages under test.
pub(super) static ALL: &[&dyn paramcheck_interface::Language] =
    &[&paramcheck_rcheck_check::Rcheck { rewriting: None }];
