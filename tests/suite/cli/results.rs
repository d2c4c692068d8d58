//! The version, optional features and colors. `tests/transcripts/all-sizes.md` has the verdicts.

use super::{MUX, run};

#[test]
fn version() {
    let first = format!("paramcheck {}\n", env!("CARGO_PKG_VERSION"));
    assert_eq!(run(&["-V"]).output_of(0), first);
    let long = run(&["--version"]).output_of(0);
    // A commit hash may follow the version.
    assert!(long.starts_with(first.trim_end()), "{long}");
    let is_gpl = long.contains("with MONA") && long.contains("GNU General Public License");
    let is_free = long.contains("without MONA") && long.contains("MIT or Apache-2.0");
    assert_eq!((is_gpl, is_free), (cfg!(feature = "mona"), !cfg!(feature = "mona")), "{long}");
}

#[test]
fn workers_need_their_feature() {
    let has_it = cfg!(feature = "distributed");
    assert_eq!(run(&["--version"]).output.contains("with the feature `distributed`"), has_it);
    let run = run(&["explore", "examples/ring.rs", "--size", "3", "--workers", "2"]);
    assert_eq!((run.code == 0, !run.errors.contains("--features distributed")), (has_it, has_it), "{run:?}");
}

#[test]
fn colors_where_wanted() {
    let output = |color: &str| run(&["-q", MUX, "--error", "lost", "--color", color]).output_of(0);
    assert!(output("always").trim_start().starts_with("\x1b[1;32mproved"));
    assert!(!output("never").contains('\x1b'));
    assert_eq!(output("auto"), output("never"));
    assert!(run(&["--color", "always", "no-such-file.rs"]).errors_of(2).contains('\x1b'));
    assert!(run(&["--color", "always", "--help"]).output_of(0).contains('\x1b'));
}
