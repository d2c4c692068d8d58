//! Letters: bit sets of the atoms that hold at a position of a run.

use crate::formula::Atom;

/// The set of atoms that hold. Atom `a` is bit `a % 64` of word `a / 64`.
pub type Letter = Vec<u64>;

/// Returns the number of 64-bit words in a letter over `atoms` atoms.
pub fn words(atoms: usize) -> usize {
    atoms.div_ceil(64)
}

/// Whether `atom` holds in `letter`.
pub fn holds(letter: &[u64], atom: Atom) -> bool {
    letter.get(atom.0 as usize / 64).is_some_and(|word| word >> (atom.0 % 64) & 1 == 1)
}

/// Makes `atom` hold in `letter`.
pub fn set(letter: &mut [u64], atom: Atom) {
    if let Some(word) = letter.get_mut(atom.0 as usize / 64) {
        *word |= 1 << (atom.0 % 64);
    }
}
