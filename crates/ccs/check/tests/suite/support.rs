//! The languages under test, and models that several tests share.

/// The languages under test.
pub(super) static ALL: &[&dyn paramcheck_interface::Language] =
    &[&paramcheck_ccs_check::CCS, &paramcheck_ccs_check::CHOREOGRAPHY];

/// Processes with one or two agents that can take at most one step.
pub(super) const BARREN: [&str; 7] =
    ["0", "a.0 \\ {a}", "a.0 \\ {a} | 0", "0 | 0", "(0 | 0); 0", "(a.0 | b.0) \\ {a, b}", "tau.0"];

/// A model with the given process and several properties.
pub(super) fn barren(system: &str) -> String {
    format!(
        "system {system}; check stops = deadlock; check ends = eventually terminated; check leaves = eventually \
         !terminated; check is_over = always terminated; check goes_on = always !terminated;"
    )
}
