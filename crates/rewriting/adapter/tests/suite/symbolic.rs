//! The symbolic engines decide systems that are too large for explicit search.

use std::sync::Arc;

use paramcheck_test_support::corpus;
use paramcheck_test_support::symbolic::{deadlock, method};
use paramcheck_test_support::traces::replay;

use crate::suite::ALL;

const ENGINES: [&str; 4] = ["bdd", "ic3", "random", "compositional"];

#[test]
fn each_engine_finds_the_deadlock_of_many_philosophers() {
    let source = &Arc::new(corpus::read("examples/philosophers/alt-philo-sym.rws"));
    for engine in ENGINES {
        let result = deadlock(ALL, source, 30, &[engine]);
        let trace = result.trace().expect(engine);
        replay(ALL, source, trace);
        let may_be_longer = result.remarks.iter().any(|remark| remark.contains("shorter"));
        assert!(trace.steps.len() == 15 || may_be_longer, "{engine}");
    }
}

#[test]
fn composition_follows_the_rewriting_tree() {
    let source = Arc::new(corpus::read("examples/philosophers/alt-philo-asym.rws"));
    assert!(
        method(&deadlock(ALL, &source, 200, &["compositional"])).starts_with("composition of 200 components")
    );
}
