//! Machine words as sets of bit positions.

/// Returns the positions of the bits that are set in `word`, in ascending order.
///
/// ```
/// # use paramcheck_base::bits::ones;
/// assert_eq!(ones(0b1010 | 1 << 63).collect::<Vec<_>>(), [1, 3, 63]);
/// assert_eq!(ones(0).next(), None);
/// ```
#[inline]
pub fn ones(mut word: u64) -> impl Iterator<Item = usize> + Clone {
    std::iter::from_fn(move || {
        let position = (word != 0).then(|| word.trailing_zeros() as usize)?;
        word &= word - 1;
        Some(position)
    })
}
