//! The size of random tests. All switches are read at run time, so changing one rebuilds nothing.
//!
//! A test always tries the same *fixed* cases, on which its thresholds must hold. The long mode adds *fresh* cases,
//! from another seed each day.
//!
//! [`seeds`] selects random cases, and [`every`] samples a list. A test with recorded verifier output samples the corpus
//! with [`is_sampled`] instead, so that a new model does not invalidate its records.

use paramcheck_base::random::Random;

/// A tier of tests, which includes the tiers before it. `CONTRIBUTING.md` says what belongs in each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Tier {
    /// Plain `cargo test`.
    Quick,
    /// The tests with the feature `thorough`, which every change must pass.
    Thorough,
    /// The long mode.
    Nightly,
}

/// Whether `PARAMCHECK_LONG` is set, as in `.ci/nightly`.
pub fn is_long() -> bool {
    std::env::var_os("PARAMCHECK_LONG").is_some()
}

/// The number of random cases to try.
pub fn count(short: u64, long: u64) -> u64 {
    if is_long() { long } else { short }
}

fn number(variable: &str) -> Option<u64> {
    let text = std::env::var(variable).ok()?;
    Some(text.parse().unwrap_or_else(|_| panic!("{variable} must be a number, but is `{text}`")))
}

/// The first seed of a property-based test: `PARAMCHECK_SEED`, or else 1.
pub fn first_seed() -> u64 {
    number("PARAMCHECK_SEED").unwrap_or(1)
}

/// The largest fixed seed.
const MAX_FIXED_SEED: u64 = 100_000;

/// The seeds 1 to `fixed`, and in the long mode `fresh` more, starting at `PARAMCHECK_SEED`.
///
/// `PARAMCHECK_SYSTEMS` sets the number of fresh seeds in either mode. No switch removes a fixed seed.
pub fn seeds(fixed: u64, fresh: u64) -> impl Iterator<Item = u64> + Clone {
    assert!((1..=MAX_FIXED_SEED).contains(&fixed), "a random test needs fixed seeds");

    let first = number("PARAMCHECK_SEED").unwrap_or(MAX_FIXED_SEED + 1);
    let fresh = number("PARAMCHECK_SYSTEMS").unwrap_or(count(0, fresh));
    (1..=fixed).chain(first..first + fresh)
}

/// Whether `seed` is too large to be a fixed seed.
pub fn is_fresh(seed: u64) -> bool {
    seed > MAX_FIXED_SEED
}

/// Every `short`th item, or in the long mode every `long`th. `PARAMCHECK_SEED` selects the first.
pub fn every<T>(short: u64, long: u64, items: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    let step = count(short, long);
    let first = number("PARAMCHECK_SEED").map_or(0, |seed| Random::new(seed).below(step));
    items.into_iter().skip(first as usize).step_by(step as usize)
}

/// Like `assert!`, for the claim that a random test has seen enough cases of each kind to mean something.
///
/// It is checked in every mode, so the fixed cases alone must satisfy it.
#[macro_export]
macro_rules! assert_enough {
    ($is_enough:expr, $($counts:tt)+) => {
        assert!($is_enough, "too few cases to mean much: {}", format_args!($($counts)+))
    };
}
pub use assert_enough;

/// Whether to test the case with this name: a short run takes about one case in `one_in`, a long run all. Adding
/// a case does not change which of the others are taken.
pub fn is_sampled(name: &str, one_in: u64) -> bool {
    is_long() || xxhash_rust::xxh3::xxh3_64(name.as_bytes()).is_multiple_of(one_in)
}
