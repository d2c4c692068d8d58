//! The symbolic engines decide systems that are too large for explicit search.

use std::sync::Arc;

use paramcheck_test_support::symbolic::{deadlock, method};
use paramcheck_text::source::SourceFile;

use crate::suite::support::ALL;

/// Milner's scheduler with n cells has 3n·2ⁿ⁻¹ states.
#[test]
fn diagrams_take_over_when_explicit_search_does_not_finish() {
    let scheduler = |count: usize| {
        let text = paramcheck_test_support::models::scalable::scheduler(count);
        deadlock(ALL, &Arc::new(SourceFile::new("scheduler.ccs", text)), 0, &[])
    };
    assert_eq!(method(&scheduler(3)), "36 states");
    assert_eq!(method(&scheduler(24)), "decision diagram of 603,979,776 states");
    assert_eq!(method(&scheduler(100)), "decision diagram of 1.90e32 states");
}
