//! The size of random tests. All switches are read at run time, so changing one rebuilds nothing.

use std::ops::Range;

/// Whether `PARAMCHECK_LONG` is set, as in `.ci/nightly`.
pub(crate) fn is_long() -> bool {
    std::env::var_os("PARAMCHECK_LONG").is_some()
}

/// The number of random cases to try.
pub(crate) fn count(short: u64, long: u64) -> u64 {
    if is_long() { long } else { short }
}

/// The seeds of the random systems to try. `PARAMCHECK_SYSTEMS` overrides their number, and `PARAMCHECK_SEED` the
/// first.
pub(crate) fn seeds(short: u64, long: u64) -> Range<u64> {
    let number = |name: &str| std::env::var(name).ok().and_then(|text| text.parse::<u64>().ok());
    let first = number("PARAMCHECK_SEED").unwrap_or(1);
    first..first + number("PARAMCHECK_SYSTEMS").unwrap_or(count(short, long))
}
