//! Packed states: rows of 64-bit words.
//!
//! Languages use [`Packed`]. Breadth-first search stores states as `[u64; N]` where they are small, so that comparing,
//! hashing and copying take a few instructions, and as [`Wide`] otherwise.

use smallvec::SmallVec;

/// A packed state. States are ordered lexicographically by their words. The order selects among equally short
/// traces: breadth-first search prefers the greatest states.
pub trait State: Clone + Eq + Ord + Send + Sync {
    /// The difference of two states; for wide states only where they differ.
    type Delta: Clone + std::fmt::Debug + Send + Sync;

    /// The state whose `words` words (at most as many as the type has, if that is fixed) are all zero.
    fn zero(words: usize) -> Self;

    /// The state with these [`words`](State::words).
    #[inline]
    fn from_words(words: &[u64]) -> Self {
        let mut state = Self::zero(words.len());
        state.words_mut().iter_mut().zip(words).for_each(|(target, word)| *target = *word);
        state
    }

    /// Its words.
    fn words(&self) -> &[u64];

    /// Its words, to be changed.
    fn words_mut(&mut self) -> &mut [u64];

    /// The difference that changes the bits given per word.
    fn delta(bits: &[(usize, u64)]) -> Self::Delta;

    /// The state with the bits of `delta` changed.
    fn changed(&self, delta: &Self::Delta) -> Self;

    /// Bytes used beside the value itself.
    fn heap_bytes(&self) -> usize {
        0
    }

    /// A hash of all words, uniform in every bit and the same in every run.
    fn hash(&self) -> u64 {
        hash(self.words())
    }
}

/// The [`State::hash`] of the state with these words.
#[inline]
pub(crate) fn hash(words: &[u64]) -> u64 {
    // Successors differ in few bits, so one round of mixing would leave their hashes correlated.
    mix(words.iter().fold(0x243f_6a88_85a3_08d3, |hash, &word| mix(hash ^ word)))
}

/// One step of hashing: both halves of a product, folded.
#[inline]
fn mix(word: u64) -> u64 {
    let product = u128::from(word) * 0x9e37_79b9_7f4a_7c15;
    (product as u64) ^ ((product >> 64) as u64)
}

impl<const N: usize> State for [u64; N] {
    type Delta = [u64; N];

    fn zero(words: usize) -> Self {
        assert!(words <= N);
        [0; N]
    }

    fn words(&self) -> &[u64] {
        self
    }

    fn words_mut(&mut self) -> &mut [u64] {
        self
    }

    fn delta(bits: &[(usize, u64)]) -> Self {
        let mut delta = [0; N];
        for &(word, bits) in bits {
            delta[word] ^= bits;
        }
        delta
    }

    fn changed(&self, delta: &Self) -> Self {
        let mut state = *self;
        for (word, bits) in state.iter_mut().zip(delta) {
            *word ^= bits;
        }
        state
    }
}

/// A state of any number of words.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Wide(Box<[u64]>);

impl State for Wide {
    type Delta = Box<[(usize, u64)]>;

    fn zero(words: usize) -> Self {
        Wide(vec![0; words].into())
    }

    fn words(&self) -> &[u64] {
        &self.0
    }

    fn words_mut(&mut self) -> &mut [u64] {
        &mut self.0
    }

    fn delta(bits: &[(usize, u64)]) -> Self::Delta {
        bits.into()
    }

    fn changed(&self, delta: &Self::Delta) -> Self {
        let mut state = self.clone();
        for &(word, bits) in delta {
            state.0[word] ^= bits;
        }
        state
    }

    fn heap_bytes(&self) -> usize {
        // The approximate size of the allocation.
        self.0.len() * 8 + 8
    }
}

/// A state of any number of words that is cheap to create if it has at most four.
///
/// This is the state type for a language: its successor function is then compiled once. Searches store only the
/// words, whatever the type.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Packed(SmallVec<[u64; 4]>);

impl Clone for Packed {
    /// Copies the words at once; `SmallVec` would clone them one by one.
    #[inline]
    fn clone(&self) -> Self {
        Packed::from_words(&self.0)
    }
}

impl State for Packed {
    type Delta = <Wide as State>::Delta;

    #[inline]
    fn zero(words: usize) -> Self {
        Packed(SmallVec::from_elem(0, words))
    }

    #[inline]
    fn from_words(words: &[u64]) -> Self {
        // `from_slice` calls `memcpy`, which is slow for a few words.
        let inline = match *words {
            [a] => [a, 0, 0, 0],
            [a, b] => [a, b, 0, 0],
            [a, b, c] => [a, b, c, 0],
            [a, b, c, d] => [a, b, c, d],
            _ => return Packed(SmallVec::from_slice(words)),
        };
        Packed(SmallVec::from_buf_and_len(inline, words.len()))
    }

    #[inline]
    fn words(&self) -> &[u64] {
        &self.0
    }

    #[inline]
    fn words_mut(&mut self) -> &mut [u64] {
        &mut self.0
    }

    fn delta(bits: &[(usize, u64)]) -> Self::Delta {
        bits.into()
    }

    #[inline]
    fn changed(&self, delta: &Self::Delta) -> Self {
        let mut state = Packed::from_words(&self.0);
        for &(word, bits) in delta {
            state.0[word] ^= bits;
        }
        state
    }
}

/// Evaluates an expression with a name for the type of states of this many words:
/// `with_width!(words, S => explore::<S>(…))`. Each width has code of its own.
#[macro_export]
macro_rules! with_width {
    ($words:expr, $state:ident => $body:expr) => {
        match $words {
            1 => {
                type $state = [u64; 1];
                $body
            }
            2 => {
                type $state = [u64; 2];
                $body
            }
            3 | 4 => {
                type $state = [u64; 4];
                $body
            }
            _ => {
                type $state = $crate::state::Wide;
                $body
            }
        }
    };
}
