//! The checker for one finite system, in any language: the one path from a program to a verdict.
//!
//! A language implements [`Finite`], which translates its model to guarded commands. [`checker`], [`explore`] and
//! [`emit`] then implement the methods of its `Model` that have these names.
//!
//! [`verdict`] has the rules for runtime errors, clusters and random runs. [`commands`] runs the engines on commands,
//! [`verifiers`] on triples, and [`comparison`] on graphs. Each gives a [`Finding`], which [`concrete`] converts to the result
//! that the driver reports. [`counting`] measures state spaces, and [`export`] writes them for other tools.

mod cluster;
pub mod commands;
pub mod comparison;
pub mod concrete;
pub mod counting;
pub mod export;
mod finding;
mod language;
pub mod reference;
pub mod verdict;
pub mod verifiers;

pub use export::emit;
pub use finding::{
    Finding, Proof, Rechecked, Status, incomplete, needs_all_runs, no_value, not_encoded, within_bound,
};
pub use language::{
    Confirmed, Declined, Decoder, Faults, Finite, Integers, Judged, Limits, Probe, Rechecker, Request, Risk,
    Sampler, Searched, Sequential, Size, Space, Translation, rechecker,
};
use paramcheck_interface::{Choice, LanguageOption};
pub use verdict::{checker, explore};

/// The values of `--reduction` for a language with [symmetry](Translation::symmetry).
pub const REDUCTIONS: [Choice; 2] = [
    Choice {
        name: "all",
        help: "Merge states that differ by an exchange of agents or in irrelevant variables (the default)",
    },
    Choice { name: "none", help: "Explore every state" },
];

/// The template `$name`, whose text is the file `$file` in the folder `templates`.
#[macro_export]
macro_rules! template {
    ($name:literal, $file:literal, $help:literal) => {
        paramcheck_interface::Template {
            name: $name,
            help: $help,
            text: include_str!(concat!(env!("CARGO_MANIFEST_DIR"), "/templates/", $file)),
            parameters: &[],
        }
    };
}

/// An option that affects the meaning of a model. Without `values`, it is a flag.
pub const fn option(
    name: &'static str,
    values: &'static [&'static str],
    help: &'static str,
) -> LanguageOption {
    LanguageOption { name, help, values }
}

/// The same fairness assumption for the crate `temporal`.
pub fn temporal_fairness(fairness: paramcheck_interface::Fairness) -> paramcheck_temporal::system::Fairness {
    use paramcheck_temporal::system::Fairness;
    match fairness {
        paramcheck_interface::Fairness::None => Fairness::None,
        paramcheck_interface::Fairness::Weak => Fairness::Weak,
        paramcheck_interface::Fairness::Strong => Fairness::Strong,
    }
}
