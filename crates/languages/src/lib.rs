//! The modeling languages, each behind the traits of `paramcheck-interface`.
//!
//! There is one folder per language, and the folders do not import each other. Each connects its parser, its
//! engines and `paramcheck-verdict` to the interface. A new language is one folder and one entry in [`ALL`].

mod labs;

mod process;

mod rcheck;

mod rewriting;

use paramcheck_interface::Language;

/// All languages. The first is the default for a file whose extension no language claims.
pub static ALL: &[&dyn Language] =
    &[&rewriting::Rewriting, &process::CCS, &process::CHOREOGRAPHY, &labs::Labs, &rcheck::Rcheck];
