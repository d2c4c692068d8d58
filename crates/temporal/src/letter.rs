//! Letters: the sets of atoms that hold at the positions of a run, as bits.

use crate::formula::Atom;

/// Which atoms hold: atom `a` is bit `a % 64` of word `a / 64`.
pub type Letter = Vec<u64>;

/// How many words the letters over so many atoms have.
pub fn words(atoms: usize) -> usize {
    atoms.div_ceil(64)
}

/// Whether an atom holds in a letter.
pub fn holds(letter: &[u64], atom: Atom) -> bool {
    letter.get(atom.0 as usize / 64).is_some_and(|word| word >> (atom.0 % 64) & 1 == 1)
}

/// Has an atom hold in a letter.
pub fn set(letter: &mut [u64], atom: Atom) {
    if let Some(word) = letter.get_mut(atom.0 as usize / 64) {
        *word |= 1 << (atom.0 % 64);
    }
}
