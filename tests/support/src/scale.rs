//! The size of random tests. All switches are read at run time, so changing one rebuilds nothing.
//!
//! The short mode always tries the same cases. The long mode tries several times as many, from another seed each day.

use std::ops::Range;

use paramcheck_text::random::Random;

/// Whether `PARAMCHECK_LONG` is set, as in `.ci/nightly`.
pub fn is_long() -> bool {
    std::env::var_os("PARAMCHECK_LONG").is_some()
}

/// The number of random cases to try.
pub fn count(short: u64, long: u64) -> u64 {
    if is_long() { long } else { short }
}

fn number(variable: &str) -> Option<u64> {
    std::env::var(variable).ok()?.parse().ok()
}

/// The share of its cases that a long test should try: `PARAMCHECK_PERCENT`, or else 100.
fn percent() -> u64 {
    number("PARAMCHECK_PERCENT").unwrap_or(100)
}

/// The first seed of a random test: `PARAMCHECK_SEED`, or else 1.
pub fn first_seed() -> u64 {
    number("PARAMCHECK_SEED").unwrap_or(1)
}

/// The seeds of the random systems to try. `PARAMCHECK_SYSTEMS` overrides their number, and `PARAMCHECK_SEED` the
/// first. `PARAMCHECK_PERCENT` scales the number of the long mode.
pub fn seeds(short: u64, long: u64) -> Range<u64> {
    let first = first_seed();
    let long = (long * percent()).div_ceil(100).max(short);
    first..first + number("PARAMCHECK_SYSTEMS").unwrap_or(count(short, long))
}

/// Every `short`th item, or in the long mode every `long`th. `PARAMCHECK_SEED` selects the first.
pub fn every<T>(short: u64, long: u64, items: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    let step = count(short, long);
    let first = number("PARAMCHECK_SEED").map_or(0, |seed| Random::new(seed).below(step));
    items.into_iter().skip(first as usize).step_by(step as usize)
}

/// `PARAMCHECK_PERCENT` percent of the items in the long mode, and otherwise all. For slow tests over the corpus.
pub fn share<T>(items: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    every(1, 100_u64.div_ceil(percent().max(1)), items)
}

/// Like `assert!`, for the claim that a random test has seen enough cases of each kind to mean something.
///
/// Choose thresholds for the short mode, and enough cases in the long mode to meet them with any seed. Nothing is
/// asserted if `PARAMCHECK_SYSTEMS` or `PARAMCHECK_PERCENT` is set, since they may select few cases.
#[macro_export]
macro_rules! assert_enough {
    ($is_enough:expr, $($counts:tt)+) => {
        if ["PARAMCHECK_SYSTEMS", "PARAMCHECK_PERCENT"].iter().all(|name| std::env::var_os(name).is_none()) {
            assert!($is_enough, "too few cases to mean much: {}", format_args!($($counts)+));
        }
    };
}
pub use assert_enough;

/// The seeds 1 to `fixed`, and in a long run `fresh` more from [`seeds`]. The fixed seeds alone must satisfy a
/// test's lower bounds on counts, which then hold for every `PARAMCHECK_SEED`.
pub fn fixed_and_fresh_seeds(fixed: u64, fresh: u64) -> impl Iterator<Item = u64> {
    (1..=fixed).chain(seeds(0, fresh).filter(move |seed| !(1..=fixed).contains(seed)))
}

/// Whether to test the case with this name: a short run takes about one case in `one_in`, a long run all. Adding
/// a case does not change which of the others are taken.
pub fn is_sampled(name: &str, one_in: u64) -> bool {
    is_long() || xxhash_rust::xxh3::xxh3_64(name.as_bytes()).is_multiple_of(one_in)
}
