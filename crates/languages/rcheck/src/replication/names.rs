//! Chooses distinct identifiers that rewriting systems accept.

use std::collections::BTreeSet;

/// The words that have a meaning somewhere in a rewriting system, and the fixed names of the translation.
const RESERVED: &str = "above action all always and any assert assume below bool by component const count critical \
    deadlock def each else error eventually exists fair false fault final for forall forbid guard if in init invariant \
    left let line link live many new none not nu of or ordered other param possibly right ring self set some star state \
    states strong system terminates then tree true type unfair var weak when with within wsks \
    System Location g j out_of_range pc s";

/// The identifiers in use.
#[derive(Clone, Debug)]
pub(crate) struct Names(BTreeSet<String>);

impl Names {
    pub(crate) fn new() -> Self {
        Names(RESERVED.split_whitespace().map(str::to_owned).collect())
    }

    /// Returns a new identifier that resembles `wanted`. It has no prime, since those are for `let`.
    pub(crate) fn take(&mut self, wanted: &str) -> String {
        let mut stem = wanted.replace(|letter: char| !letter.is_ascii_alphanumeric(), "_");
        if !stem.starts_with(|letter: char| letter.is_ascii_alphabetic()) {
            stem.insert(0, 'x');
        }
        let mut name = stem.clone();
        for number in 2.. {
            if self.0.insert(name.clone()) {
                break;
            }
            name = format!("{stem}_{number}");
        }
        name
    }
}
