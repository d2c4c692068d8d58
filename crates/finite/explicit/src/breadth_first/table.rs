//! A hash table that maps hashes to positions in a list of states. It does not access the states itself.
//!
//! An entry has 32 bits: 8 of the state's hash and 24 for its position. Sixteen entries form a *line*, the
//! size of a cache line. A state goes into the first line with room, starting from the line that its hash
//! selects. A line fills from the front and is searched at once, without a branch per entry. So the table can
//! be nearly full, and a lookup almost always reads a single cache line.

#[cfg(test)]
mod tests;

/// The greatest position that an entry can hold.
pub(super) const MAX_ENTRIES: usize = (1 << 24) - 1;
/// The number of entries per line.
const WIDTH: usize = 16;

/// A state's hash. Separate bits select the shard, the line and the tag.
#[derive(Clone, Copy)]
pub(super) struct Hash(pub(super) u64);

impl Hash {
    #[inline]
    pub(super) fn shard(self, shard_bits: u32) -> usize {
        (self.0 & ((1 << shard_bits) - 1)) as usize
    }

    #[inline]
    fn line(self, lines: usize) -> usize {
        (((self.0 >> 32) * lines as u64) >> 32) as usize
    }

    /// The tag is never 0, which denotes a free entry.
    #[inline]
    fn tag(self) -> u64 {
        (self.0 >> 10 & 0xff).max(1)
    }
}

/// Sixteen entries, each 8 bits of a hash and 24 of a position.
#[derive(Clone, Copy, Debug)]
#[repr(align(64))]
struct Line {
    /// A byte each, eight in a word.
    tags: [u64; 2],
    low: [u16; WIDTH],
    high: [u8; WIDTH],
}

impl Line {
    const EMPTY: Line = Line { tags: [0; 2], low: [0; WIDTH], high: [0; WIDTH] };

    /// A bit mask of the entries with this tag, decoded by [`entry_of`].
    #[inline]
    fn with_tag(&self, tag: u64) -> u64 {
        const ONES: u64 = 0x0101_0101_0101_0101;
        let [low, high] = self.tags.map(|tags| {
            // Sets the top bit of each zero byte. A byte 1 above a zero byte is a harmless false positive.
            let difference = tags ^ (tag * ONES);
            difference.wrapping_sub(ONES) & !difference & (ONES << 7)
        });
        low >> 7 | high >> 3
    }

    #[inline]
    fn position(&self, entry: usize) -> usize {
        usize::from(self.low[entry % WIDTH]) | usize::from(self.high[entry % WIDTH]) << 16
    }

    #[inline]
    fn set(&mut self, entry: usize, tag: u64, position: usize) {
        self.tags[entry / 8 % 2] |= tag << (entry % 8 * 8);
        self.low[entry % WIDTH] = position as u16;
        self.high[entry % WIDTH] = (position >> 16) as u8;
    }
}

/// The first entry of those that [`Line::with_tag`] found.
#[inline]
fn entry_of(found: u64) -> usize {
    let bit = found.trailing_zeros() as usize;
    bit / 8 + (bit & 4) * 2
}

/// The table. There is at least one line, and always one that is not full.
#[derive(Clone, Debug)]
pub(super) struct Table {
    lines: Vec<Line>,
    /// The number of entries in each line.
    used: Vec<u8>,
}

impl Table {
    /// An empty table.
    pub(super) fn new(lines: usize) -> Self {
        let lines = lines.max(1);
        Table { lines: vec![Line::EMPTY; lines], used: vec![0; lines] }
    }

    /// The maximum number of entries.
    #[inline]
    pub(super) fn most(&self) -> usize {
        self.lines.len() * WIDTH / 8 * 7
    }

    pub(super) fn bytes(&self) -> usize {
        bytes_of(self.lines.len())
    }

    /// Prefetches the line for `hash`. The result is meaningless.
    #[inline]
    pub(super) fn touch(&self, hash: Hash) -> u64 {
        self.lines[hash.line(self.lines.len())].tags[0]
    }

    /// Returns a position with this hash that satisfies `is_match`, or else the line in which to insert.
    #[inline]
    pub(super) fn find(&self, hash: Hash, is_match: impl Fn(usize) -> bool) -> Result<usize, usize> {
        let mut number = hash.line(self.lines.len());
        loop {
            let line = &self.lines[number];
            let used = usize::from(self.used[number]);
            let mut found = line.with_tag(hash.tag());
            while found != 0 {
                let position = line.position(entry_of(found));
                if is_match(position) {
                    return Ok(position);
                }
                found &= found - 1;
            }
            if used < WIDTH {
                return Err(number);
            }
            number = self.after(number);
        }
    }

    /// The line in which to insert a new state with this hash.
    #[inline]
    pub(super) fn free_line(&self, hash: Hash) -> usize {
        let mut number = hash.line(self.lines.len());
        while usize::from(self.used[number]) >= WIDTH {
            number = self.after(number);
        }
        number
    }

    #[inline]
    fn after(&self, line: usize) -> usize {
        if line + 1 == self.lines.len() { 0 } else { line + 1 }
    }

    /// Adds a position, in a line that [`find`](Self::find) or [`free_line`](Self::free_line) gave.
    #[inline]
    pub(super) fn put(&mut self, line: usize, hash: Hash, position: usize) {
        let used = &mut self.used[line];
        self.lines[line].set(usize::from(*used), hash.tag(), position);
        *used += 1;
    }
}

/// The bytes of a table with `lines` lines.
pub(super) fn bytes_of(lines: usize) -> usize {
    lines * (size_of::<Line>() + 1)
}

/// The lines of a table for `states` states, and a third more.
pub(super) fn lines_for(states: usize) -> usize {
    states * 3 / 31 + 1
}

/// The number of lines for `states` states, with headroom that grows from none to a third as `part` goes from
/// 0 to `parts`.
pub(super) fn lines_between(states: usize, part: usize, parts: usize) -> usize {
    states / 14 + states * part / (42 * parts) + 1
}
