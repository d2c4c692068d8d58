//! The symbolic engines agree with explicit search, and decide systems that are too large for it.

use std::sync::Arc;

use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::seeds;
use paramcheck_test_support::symbolic::{Confirmed, deadlock, method};
use paramcheck_test_support::traces::replay;

use super::support::random;
use super::support::random::protocol;
use super::support::random::protocol::Fragment;
use crate::suite::support::ALL;

const ENGINES: [&str; 4] = ["bdd", "ic3", "random", "compositional"];

#[test]
fn the_engines_agree_on_random_instances() {
    Confirmed::on_random(ALL, "random.rws", false, seeds(25, 500), |seed| random::structure::system(seed).0);
}

#[test]
fn the_engines_agree_on_random_protocols() {
    Confirmed::on_random(ALL, "random.rws", false, seeds(25, 100), |seed| {
        protocol::text(seed, Fragment::Finite)
    });
}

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
