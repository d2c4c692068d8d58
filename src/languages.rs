//! The built-in languages.

use paramcheck_interface::Language;

/// The languages that a program supports. The first is the default for files with an unknown extension.
pub type Languages = &'static [&'static dyn Language];

/// All built-in languages.
pub static ALL: Languages = &[
    &paramcheck_rewriting_adapter::Rewriting,
    &paramcheck_ccs::CCS,
    &paramcheck_ccs::CHOREOGRAPHY,
    &paramcheck_labs::Labs,
    &paramcheck_rcheck::Rcheck { rewriting: Some(&paramcheck_rewriting_adapter::Generated) },
    &paramcheck_rewriting_adapter::Cubicle,
];

/// The picture of a whole state space. It is drawn only on request, and a property may select the processes in it.
pub(crate) const TRANSITION_GRAPH: &str = "lts";
