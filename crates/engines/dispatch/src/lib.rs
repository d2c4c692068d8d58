//! Runs the engines on one finite system, in any language.
//!
//! A language passes transition triples to [`verifiers`], or graphs to [`comparison`], and gets a [`Finding`] for each
//! property. [`concrete`] converts it to the result that the driver reports. [`counting`] measures state spaces, and
//! [`export`] writes them for other tools.

pub mod budget;
pub mod comparison;
pub mod concrete;
pub mod counting;
pub mod export;
mod finding;
pub mod verifiers;

pub use finding::{Finding, Proof, Rechecked, Status, not_encoded};
use paramcheck_interface::LanguageOption;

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
