//! What `--version` prints.

use std::sync::LazyLock;

/// The version and commit, what is in the program, and under which licence it is.
pub(super) static LONG: LazyLock<String> = LazyLock::new(|| {
    let with = if cfg!(feature = "distributed") { "with" } else { "without" };
    let mona = if cfg!(feature = "mona") {
        "with MONA 1.4-18, which is under the GNU General Public License, version 2 or later:\n\
         so is this program as a whole. Without MONA it is under MIT or Apache-2.0."
    } else {
        "without MONA (see mona/README.md)\nLicence: MIT or Apache-2.0"
    };
    format!(
        "{}\n{with} the feature `distributed` (see docs/distributed.md)\n{mona}",
        env!("PARAMCHECK_BUILD")
    )
});
