//! The symbolic engines agree with explicit search, and decide systems that are too large for it.

use std::sync::Arc;

use paramcheck_test_support::scale::seeds;
use paramcheck_test_support::symbolic::{Confirmed, deadlock, method};
use paramcheck_text::source::SourceFile;

use crate::suite::support::ALL;

#[test]
fn the_engines_agree_on_random_processes() {
    Confirmed::on_random(ALL, "random.ccs", true, seeds(25, 500), |seed| {
        let system = super::processes::triples::random(4 * seed).1;
        system + "check deadlock; check safe = always !(did tau & can 'b); check live = eventually did a;"
    });
}

#[test]
fn the_engines_agree_on_random_choreographies() {
    Confirmed::on_random(ALL, "random.chor", true, seeds(25, 500), |seed| {
        let system = super::processes::triples::random(4 * seed + 3).1;
        system + "check deadlock; check safe = always !did a; check live = eventually did a;"
    });
}

/// Milner's scheduler with n cells has 3n·2ⁿ⁻¹ states.
#[test]
fn diagrams_take_over_when_explicit_search_does_not_finish() {
    let scheduler = |count: usize| {
        let text = super::equivalence::models::scheduler(count);
        deadlock(ALL, &Arc::new(SourceFile::new("scheduler.ccs", text)), 0, &[])
    };
    assert_eq!(method(&scheduler(3)), "36 states");
    assert_eq!(method(&scheduler(24)), "decision diagram of 603,979,776 states");
    assert_eq!(method(&scheduler(100)), "decision diagram of 1.90e32 states");
}
