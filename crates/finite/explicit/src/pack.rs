//! Packed states: small fields packed into words, and tests of many conditions on a packed state at once.
//!
//! A [`Layout`] gives each field of a state its position. A field has a set of integer values, and stores the *code*
//! of a value: its rank in that set. It takes as many bits as its codes need, none if it has one value. The first
//! field is in the most significant bits of the first word, and no field is divided between words. So packed states
//! are ordered like the lists of their values. The meaning of a field is the caller's: a component of a net, a
//! variable of a program.
//!
//! [`Cubes`] finds out which of many conditions hold ("these fields have these values"; a transition's
//! pre-set, a pattern). The bits of a state are cut into small chunks; per chunk and value, a table has one
//! bit per condition: whether it is compatible with this value. The conjunction over the chunks is the set of
//! conditions that hold, 64 at a time, in some ten instructions.

use std::ops::Range;

use paramcheck_base::bits::ones;
use paramcheck_base::define_index;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::{Budget, Stop};

use crate::novelty::Feature;
use crate::system::{Packed, State};

define_index! {
    /// A field of a state.
    pub struct FieldId;
    /// The code of a field's value, from 0.
    pub struct Value;
}

impl FieldId {
    /// The field `count` positions after this one.
    #[inline]
    #[must_use]
    pub fn offset(self, count: usize) -> FieldId {
        FieldId::new(self.index() + count)
    }
}

/// The bits of a chunk, at most.
const CHUNK_BITS: u32 = 6;

/// The maximum number of bits of a [`Digit`].
const MAX_DIGIT_BITS: u32 = 4;

/// The maximum number of values that are decoded by a table.
const MAX_LISTED: u64 = 1 << 8;

/// The least and the greatest value of a range.
pub type Bounds = (i64, i64);

/// The position of a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Field {
    word: usize,
    shift: u32,
    bits: u32,
    /// The lowest `bits` bits.
    ones: u64,
}

impl Field {
    #[inline]
    fn mask(self) -> u64 {
        self.ones << self.shift
    }

    #[inline]
    fn bits_of(self, value: impl Idx) -> u64 {
        if self.bits == 0 { 0 } else { (value.index() as u64) << self.shift }
    }

    #[inline]
    fn read(self, words: &[u64]) -> u64 {
        words[self.word] >> self.shift & self.ones
    }

    #[inline]
    fn write(self, words: &mut [u64], code: u64) {
        let word = &mut words[self.word];
        *word = *word & !self.mask() | code << self.shift;
    }
}

/// A few consecutive bits of a field, which can index a small table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Digit {
    word: u32,
    shift: u8,
    /// The greatest value, all of whose bits are set.
    ones: u8,
}

impl Digit {
    /// The number of its values.
    pub(crate) fn values(self) -> usize {
        usize::from(self.ones) + 1
    }

    /// Its value in a state.
    #[inline]
    pub(crate) fn read(self, words: &[u64]) -> usize {
        (words[self.word as usize] >> self.shift) as usize & usize::from(self.ones)
    }
}

/// The values of a field.
#[derive(Clone, Debug)]
pub struct ValueSet {
    bounds: Bounds,
    last_code: u64,
    /// Its ranges, if there are several.
    ranges: Box<[Bounds]>,
    /// Its values, if there are several ranges and few values.
    listed: Box<[i64]>,
}

impl ValueSet {
    /// The values from `low` to `high`, inclusive.
    ///
    /// # Panics
    /// If there are none.
    pub fn range((low, high): Bounds) -> Self {
        ValueSet::of_ranges(&[(low, high)])
    }

    /// The union of inclusive ranges.
    ///
    /// # Panics
    /// Unless there is a range, and all are nonempty, disjoint and ascending.
    pub fn of_ranges(ranges: &[Bounds]) -> Self {
        assert!(!ranges.is_empty() && ranges.iter().all(|(low, high)| low <= high), "a field needs a value");
        assert!(ranges.windows(2).all(|pair| pair[0].1 < pair[1].0), "ranges must ascend");
        let gaps = ranges.len() - 1;
        let last_code = ranges.iter().map(|(low, high)| high.abs_diff(*low)).sum::<u64>() + gaps as u64;
        let bounds = (ranges[0].0, ranges[gaps].1);
        let ranges = if gaps == 0 { &[] } else { ranges };
        let listed = if last_code < MAX_LISTED { ranges } else { &[] };
        let listed = listed.iter().flat_map(|(low, high)| *low..=*high).collect();
        ValueSet { bounds, last_code, ranges: ranges.into(), listed }
    }

    #[inline]
    fn decode(&self, mut code: u64) -> i64 {
        if self.ranges.is_empty() {
            return self.bounds.0.wrapping_add_unsigned(code);
        }
        if let Some(value) = self.listed.get(code as usize) {
            return *value;
        }
        for (low, high) in &self.ranges {
            if code <= high.abs_diff(*low) {
                return low.wrapping_add_unsigned(code);
            }
            code -= high.abs_diff(*low) + 1;
        }
        unreachable!("a field holds only the codes of its values")
    }

    #[inline]
    fn encode(&self, value: i64) -> Option<u64> {
        if self.ranges.is_empty() {
            // Values below the first wrap around to codes beyond the last.
            let code = value.wrapping_sub(self.bounds.0) as u64;
            return (code <= self.last_code).then_some(code);
        }
        let mut before = 0;
        for (low, high) in &self.ranges {
            if value <= *high {
                return (*low <= value).then(|| before + value.abs_diff(*low));
            }
            before += high.abs_diff(*low) + 1;
        }
        None
    }
}

/// The positions and the values of the fields of a state.
///
/// There are two interfaces. [`get`](Layout::get) and [`set`](Layout::set) work on codes. [`value`](Layout::value)
/// and [`set_value`](Layout::set_value) work on values. The index of a field is its position in the slice that
/// [`unpack_values`](Layout::unpack_values) fills.
#[derive(Clone, Debug)]
pub struct Layout {
    fields: IndexVec<FieldId, Field>,
    values: IndexVec<FieldId, ValueSet>,
    /// The fields that have more than one value.
    varying: Vec<FieldId>,
    words: usize,
    spare_bits: u32,
    chunks: Vec<Chunk>,
}

/// A range of bits within a word.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Chunk {
    word: usize,
    shift: u32,
    bits: u32,
}

impl Chunk {
    fn mask(self) -> u64 {
        ((1 << self.bits) - 1) << self.shift
    }
}

impl Layout {
    /// The layout for fields with these numbers of values, each from 0.
    pub fn of_counts(counts: impl IntoIterator<Item = usize>) -> Layout {
        Layout::new(counts.into_iter().map(|count| ValueSet::range((0, count.saturating_sub(1) as i64))))
    }

    /// The layout for fields with these values.
    pub fn new(values: impl IntoIterator<Item = ValueSet>) -> Layout {
        let values: IndexVec<FieldId, ValueSet> = values.into_iter().collect();
        let mut fields = IndexVec::new();
        let mut chunks: Vec<Chunk> = Vec::new();
        let mut word = 0;
        let mut free = u64::BITS;

        for set in &values {
            let bits = u64::BITS - set.last_code.leading_zeros();
            if bits > free {
                word += 1;
                free = u64::BITS;
            }
            free -= bits;
            let (shift, ones) = if bits == 0 { (0, 0) } else { (free, u64::MAX >> (u64::BITS - bits)) };
            fields.push(Field { word, shift, bits, ones });

            // Chunks end where fields do, except within one that is larger than a chunk.
            match chunks.last_mut() {
                Some(last) if last.word == word && last.bits + bits <= CHUNK_BITS => {
                    last.bits += bits;
                    last.shift = free;
                }
                _ => {
                    let mut left = bits;
                    while left > 0 {
                        let some = left.min(CHUNK_BITS);
                        left -= some;
                        chunks.push(Chunk { word, shift: free + left, bits: some });
                    }
                }
            }
        }

        let varying = values.indices().filter(|field| values[*field].last_code > 0).collect();
        Layout { fields, values, varying, words: word + 1, spare_bits: free, chunks }
    }

    /// The number of low bits of the last word that no field uses.
    pub fn spare_bits(&self) -> u32 {
        self.spare_bits
    }

    /// The words of a packed state.
    pub fn words(&self) -> usize {
        self.words
    }

    /// The bits that are used.
    pub fn bits(&self) -> u32 {
        self.fields.iter().map(|field| field.bits).sum()
    }

    /// The fields, ascending.
    pub fn fields(&self) -> impl Iterator<Item = FieldId> + use<> {
        self.fields.indices()
    }

    /// The bits that a field takes.
    pub fn bits_of(&self, field: impl Idx) -> u32 {
        self.fields[FieldId::new(field.index())].bits
    }

    /// The value of a field.
    pub fn get(&self, state: &impl State, field: impl Idx) -> Value {
        Value::new(self.fields[FieldId::new(field.index())].read(state.words()) as usize)
    }

    /// Gives a field another value.
    pub fn set(&self, state: &mut impl State, field: impl Idx, to: impl Idx) {
        let field = self.fields[FieldId::new(field.index())];
        if let Some(word) = state.words_mut().get_mut(field.word) {
            *word = (*word & !field.mask()) | field.bits_of(to);
        }
    }

    /// The bits in which two values of a field differ: word and bits.
    pub fn difference<V: Idx>(&self, field: impl Idx, from: V, to: V) -> (usize, u64) {
        let field = self.fields[FieldId::new(field.index())];
        (field.word, field.bits_of(from) ^ field.bits_of(to))
    }
}

impl Layout {
    /// The number of fields.
    pub fn field_count(&self) -> usize {
        self.values.len()
    }

    /// The least and the greatest value of a field.
    pub fn bounds(&self, field: FieldId) -> Bounds {
        self.values[field].bounds
    }

    /// The value of a field.
    #[inline(always)]
    pub fn value(&self, words: &[u64], field: FieldId) -> i64 {
        self.values[field].decode(self.fields[field].read(words))
    }

    /// Sets a field. Returns `false`, and changes nothing, if `value` is not one of its values.
    #[inline]
    #[must_use]
    pub fn set_value(&self, words: &mut [u64], field: FieldId, value: i64) -> bool {
        let Some(code) = self.values[field].encode(value) else { return false };
        self.fields[field].write(words, code);
        true
    }

    /// The state whose first fields have these values, if they all fit. Further fields have their least values.
    pub fn pack_values(&self, values: &[i64]) -> Option<Packed> {
        let mut state = Packed::zero(self.words);
        let words = state.words_mut();
        let set = |(field, value): (usize, &i64)| self.set_value(words, FieldId::new(field), *value);
        values.iter().enumerate().all(set).then_some(state)
    }

    /// Fills `values` with the values of all fields. It must be empty, or hold those of another state of this
    /// layout: fields with only one value are then skipped.
    #[inline]
    pub fn unpack_values(&self, words: &[u64], values: &mut Vec<i64>) {
        if values.is_empty() {
            values.extend(self.values.iter().map(|set| set.bounds.0));
        }
        for field in &self.varying {
            values[field.index()] = self.value(words, *field);
        }
    }

    /// Appends the features of a state. A field with two values counts as a Boolean.
    pub fn features(&self, words: &[u64], features: &mut Vec<Feature>) {
        for id in &self.varying {
            let field = self.fields[*id];
            match field.read(words) {
                value if field.bits > 1 => features.push(Feature::Value { slot: id.index(), value }),
                0 => {}
                _ => features.push(Feature::member(id.index(), &[])),
            }
        }
    }

    /// The digits that make up a field, the most significant first.
    pub(crate) fn digits(&self, field: FieldId) -> impl Iterator<Item = Digit> + use<> {
        let Field { word, shift, bits, .. } = self.fields[field];
        (0..bits).step_by(MAX_DIGIT_BITS as usize).rev().map(move |offset| {
            let width = MAX_DIGIT_BITS.min(bits - offset);
            Digit { word: word as u32, shift: (shift + offset) as u8, ones: (1 << width) - 1 }
        })
    }

    /// Sets all bits of a field in `mask`, which has the words of a state.
    pub(crate) fn mark(&self, mask: &mut [u64], field: FieldId) {
        let field = self.fields[field];
        mask[field.word] |= field.mask();
    }

    #[inline]
    fn consecutive(&self, fields: Range<FieldId>) -> &[Field] {
        &self.fields.as_slice()[fields.start.index()..fields.end.index()]
    }

    /// The number of bits of consecutive fields.
    pub fn width(&self, fields: Range<FieldId>) -> u32 {
        self.consecutive(fields).iter().map(|field| field.bits).sum()
    }

    /// The concatenated codes of consecutive fields, whose [`width`](Layout::width) must be at most 128.
    #[inline]
    pub fn codes(&self, words: &[u64], fields: Range<FieldId>) -> u128 {
        let append = |codes: u128, field: &Field| codes << field.bits | u128::from(field.read(words));
        self.consecutive(fields).iter().fold(0, append)
    }

    /// Gives consecutive fields the [`codes`](Layout::codes) of others with the same values. Zero gives any number
    /// of fields their least values.
    #[inline]
    pub fn set_codes(&self, words: &mut [u64], fields: Range<FieldId>, mut codes: u128) {
        for field in self.consecutive(fields).iter().rev() {
            field.write(words, codes as u64 & field.ones);
            codes >>= field.bits;
        }
    }
}

/// Fields, and the values that they may have.
pub type Condition = Vec<(FieldId, Vec<Value>)>;

/// A set of conditions on states, compiled to be tested at once. See the module documentation.
#[derive(Clone, Debug, Default)]
pub struct Cubes {
    groups: Vec<Group>,
    /// The chunks that the groups read.
    lookups: Vec<Lookup>,
    /// For each lookup and each value of its bits, the compatible conditions of its group. Bits beyond the
    /// chunk are ignored; tables of uniform size can be indexed without a branch.
    tables: Vec<Table>,
}

/// 64 conditions, fewer in the last group.
#[derive(Clone, Debug)]
struct Group {
    all: u64,
    lookups: Range<usize>,
}

#[derive(Clone, Copy, Debug)]
struct Lookup {
    word: usize,
    shift: u32,
}

/// A set of conditions for each value of a chunk.
type Table = [u64; 1 << CHUNK_BITS];

impl Cubes {
    /// Compiles conditions that allow a set of values per field. Returns `None` if a condition allows several
    /// values of a field that is wider than a chunk.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn new(layout: &Layout, conditions: &[Condition], budget: &Budget) -> Result<Option<Cubes>, Stop> {
        let is_possible = |(field, values): &(FieldId, Vec<Value>)| {
            values.len() == 1 || layout.fields[*field].bits <= CHUNK_BITS
        };
        let are_possible = conditions.iter().flatten().all(is_possible);
        if !are_possible {
            return Ok(None);
        }
        Self::build(layout, conditions, |(field, values)| (*field, values.as_slice()), budget).map(Some)
    }

    /// Compiles conditions that allow one value per field.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub fn of_values(
        layout: &Layout,
        conditions: &[Vec<(FieldId, Value)>],
        budget: &Budget,
    ) -> Result<Cubes, Stop> {
        Self::build(layout, conditions, |(field, value)| (*field, std::slice::from_ref(value)), budget)
    }

    fn build<C>(
        layout: &Layout,
        conditions: &[Vec<C>],
        parts: impl Fn(&C) -> (FieldId, &[Value]),
        budget: &Budget,
    ) -> Result<Cubes, Stop> {
        let mut cubes = Cubes::default();
        // The table of each chunk in the current group, if it has one.
        let mut tables: Vec<Option<Box<Table>>> = vec![None; layout.chunks.len()];

        for group in conditions.chunks(64) {
            budget.check()?;
            let all = u64::MAX >> (64 - group.len());
            for (bit, condition) in group.iter().enumerate() {
                for (field, values) in condition.iter().map(&parts) {
                    let field = layout.fields[field];
                    if field.bits == 0 {
                        // It has its only value.
                        continue;
                    }
                    for number in layout.chunks_of(field) {
                        let chunk = layout.chunks[number];
                        // The bits of the field that lie in this chunk.
                        let mask = field.mask() & chunk.mask();
                        let seen = |value: u64| (value & mask) >> chunk.shift;
                        let allowed = values
                            .iter()
                            .fold(0_u64, |allowed, &value| allowed | 1 << seen(field.bits_of(value)));
                        let mask = seen(mask);
                        let table = tables[number].get_or_insert_with(|| Box::new([all; 1 << CHUNK_BITS]));
                        for (value, row) in table.iter_mut().enumerate() {
                            let is_allowed = allowed >> (value as u64 & mask) & 1;
                            *row &= !((is_allowed ^ 1) << bit);
                        }
                    }
                }
            }

            let first = cubes.lookups.len();
            for (chunk, table) in layout.chunks.iter().zip(&mut tables) {
                if let Some(table) = table.take() {
                    cubes.lookups.push(Lookup { word: chunk.word, shift: chunk.shift });
                    cubes.tables.push(*table);
                }
            }
            cubes.groups.push(Group { all, lookups: first..cubes.lookups.len() });
        }
        Ok(cubes)
    }

    /// The number of groups of conditions.
    #[inline]
    pub fn groups(&self) -> usize {
        self.groups.len()
    }

    /// The conditions of a group of 64 that hold in `state`, as a bit mask.
    #[inline]
    pub fn holding_in<S: State>(&self, group: usize, state: &S) -> u64 {
        let group = &self.groups[group];
        let words = state.words();
        let mut holding = group.all;
        let lookups = &self.lookups[group.lookups.clone()];
        let tables = &self.tables[group.lookups.clone()];
        for (lookup, table) in lookups.iter().zip(tables) {
            holding &= table[(words[lookup.word] >> lookup.shift) as usize % table.len()];
        }
        holding
    }

    /// Calls `each` with the number of every condition that holds, ascending.
    #[inline]
    pub fn holding<S: State>(&self, state: &S, mut each: impl FnMut(usize)) {
        for number in 0..self.groups.len() {
            for bit in ones(self.holding_in(number, state)) {
                each(number * 64 + bit);
            }
        }
    }

    /// Whether some condition holds.
    pub fn any_holds<S: State>(&self, state: &S) -> bool {
        (0..self.groups.len()).any(|group| self.holding_in(group, state) != 0)
    }
}

impl Layout {
    /// The chunks that overlap `field`.
    fn chunks_of(&self, field: Field) -> impl Iterator<Item = usize> + '_ {
        // Chunks come in the order of their bits, the most significant first.
        let before = |chunk: &Chunk| (chunk.word, u32::MAX - chunk.shift);
        let top = (field.word, u32::MAX - (field.shift + field.bits - 1));
        let first = self.chunks.partition_point(|chunk| before(chunk) < top);
        (first..self.chunks.len())
            .take_while(move |&number| self.chunks[number].mask() & field.mask() != 0)
            .filter(move |&number| self.chunks[number].word == field.word)
    }
}

#[cfg(test)]
mod tests {
    use super::{FieldId, Idx, Layout, State, ValueSet};

    #[test]
    fn a_field_takes_exactly_its_values() {
        let sets: [&[(i64, i64)]; 8] = [
            &[(5, 5)],
            &[(-3, 7)],
            &[(i64::MIN, i64::MAX)],
            &[(7, 7)],
            &[(i64::MIN, i64::MIN), (0, 2), (9, 9)],
            &[(i64::MIN, i64::MIN), (-400, 400), (1000, i64::MAX)],
            &[(0, i64::MAX)],
            &[(0, 2)],
        ];
        let layout = Layout::new(sets.map(ValueSet::of_ranges));
        assert_eq!((layout.words(), layout.spare_bits()), (6, 62));
        let mut expected: Vec<i64> = sets.iter().map(|ranges| ranges[ranges.len() - 1].1).collect();
        let mut state = layout.pack_values(&expected).unwrap();
        let mut values = Vec::new();
        for (field, ranges) in sets.iter().enumerate() {
            let ends = ranges.iter().flat_map(|(low, high)| [*low, *high]);
            for value in ends.flat_map(|end| [end.wrapping_sub(1), end, end.wrapping_add(1)]) {
                let fits = ranges.iter().any(|(low, high)| (*low..=*high).contains(&value));
                assert_eq!(layout.set_value(state.words_mut(), FieldId::new(field), value), fits);
                if fits {
                    expected[field] = value;
                }
                layout.unpack_values(state.words(), &mut values);
                assert_eq!(values, expected);
            }
        }
    }

    #[test]
    fn codes_move_between_fields_across_words() {
        let agent = [(0, 2), (4, 4), (-1, 1 << 40)];
        let layout = Layout::new(agent.into_iter().chain(agent).map(ValueSet::range));
        let mut state = layout.pack_values(&[2, 4, 1 << 40, 1, 4, -1]).unwrap();
        let codes = layout.codes(state.words(), FieldId::new(0)..FieldId::new(3));
        layout.set_codes(state.words_mut(), FieldId::new(3)..FieldId::new(6), codes);
        layout.set_codes(state.words_mut(), FieldId::new(0)..FieldId::new(3), 0);
        assert_eq!(Some(state), layout.pack_values(&[0, 4, -1, 2, 4, 1 << 40]));
    }
}
