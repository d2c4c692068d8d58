//! Cubes: the letters that a transition reads, given by the atoms that must hold and those that must not.

use paramcheck_temporal::formula::Atom;

/// A conjunction of literals.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct Cube(Vec<Part>);

/// The literals of a cube that fall into one word of the letter. Never empty.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Part {
    word: u32,
    /// The atoms that occur.
    mask: u64,
    /// The atoms that occur positively.
    value: u64,
}

impl Cube {
    /// The empty conjunction, which every letter satisfies.
    pub fn all() -> Cube {
        Cube::default()
    }

    /// One literal.
    pub fn literal(atom: Atom, holds: bool) -> Cube {
        let mask = 1 << (atom.0 % 64);
        Cube(vec![Part { word: atom.0 / 64, mask, value: if holds { mask } else { 0 } }])
    }

    /// Whether `letter` satisfies the cube.
    #[inline]
    pub fn has(&self, letter: &[u64]) -> bool {
        self.0.iter().all(|part| letter[part.word as usize] & part.mask == part.value)
    }

    /// The conjunction of two cubes, or `None` if it is unsatisfiable.
    pub fn and(&self, other: &Cube) -> Option<Cube> {
        let mut all = Vec::with_capacity(self.0.len() + other.0.len());
        let mut left = self.0.iter().peekable();
        let mut right = other.0.iter().peekable();
        loop {
            match (left.peek(), right.peek()) {
                (Some(one), Some(two)) if one.word == two.word => {
                    if (one.value ^ two.value) & one.mask & two.mask != 0 {
                        return None;
                    }
                    let mask = one.mask | two.mask;
                    let value = one.value | two.value;
                    all.push(Part { word: one.word, mask, value });
                    left.next();
                    right.next();
                }
                (Some(one), Some(two)) if one.word > two.word => all.extend(right.next()),
                (Some(_), _) => all.extend(left.next()),
                (None, Some(_)) => all.extend(right.next()),
                (None, None) => return Some(Cube(all)),
            }
        }
    }

    /// Whether `self` implies `other`, that is, contains all its literals.
    pub fn implies(&self, other: &Cube) -> bool {
        let mut parts = self.0.iter();
        other.0.iter().all(|wanted| {
            parts.by_ref().find(|part| part.word >= wanted.word).is_some_and(|part| {
                part.word == wanted.word
                    && part.mask & wanted.mask == wanted.mask
                    && part.value & wanted.mask == wanted.value
            })
        })
    }

    /// Whether it names an atom of this set.
    pub(crate) fn names_any(&self, atoms: &[u64]) -> bool {
        self.0.iter().any(|part| part.mask & atoms[part.word as usize] != 0)
    }

    /// Whether `letter` satisfies the cube regardless of the values of the atoms in `open`.
    pub(crate) fn has_without(&self, letter: &[u64], open: &[u64]) -> bool {
        !self.names_any(open) && self.has(letter)
    }

    /// Whether every letter satisfies the cube.
    pub(crate) fn is_all(&self) -> bool {
        self.0.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use paramcheck_temporal::letter::set;

    use super::{Atom, Cube};

    #[test]
    fn cubes_are_conjunctions_of_literals() {
        let literals =
            [(0, true), (63, false), (64, true), (200, false)].map(|(atom, sign)| (Atom(atom), sign));
        let mut cube = Cube::all();
        for (atom, sign) in literals {
            let next = cube.and(&Cube::literal(atom, sign)).unwrap();
            assert!(next.implies(&cube) && !cube.implies(&next) && next.implies(&next));
            assert_eq!(Cube::literal(atom, sign).and(&cube), Some(next.clone()));
            assert_eq!(next.and(&Cube::literal(atom, !sign)), None);
            assert!(next.implies(&Cube::literal(atom, sign)));
            cube = next;
        }
        let mut letter = vec![0; 4];
        assert!(!cube.has(&letter) && Cube::all().has(&letter));
        set(&mut letter, Atom(0));
        set(&mut letter, Atom(64));
        set(&mut letter, Atom(100));
        assert!(cube.has(&letter));
        set(&mut letter, Atom(200));
        assert!(!cube.has(&letter));
        assert!(cube.names_any(&[0, 1, 0, 0]) && !cube.names_any(&[2, 2, 2, 2]));
    }
}
