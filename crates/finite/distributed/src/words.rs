//! The little-endian encoding of 64-bit words, for sockets and files.

/// The size of a word in bytes.
pub(crate) const WORD: usize = size_of::<u64>();
/// The number of bytes converted at a time, small enough to stay in the cache.
pub(crate) const BLOCK: usize = 1 << 16;

pub(crate) fn append(bytes: &mut Vec<u8>, words: &[u64]) {
    bytes.extend(words.iter().flat_map(|word| word.to_le_bytes()));
}

/// The whole words in `bytes`.
pub(crate) fn of(bytes: &[u8]) -> impl Iterator<Item = u64> {
    bytes.as_chunks().0.iter().map(|word| u64::from_le_bytes(*word))
}
