//! Tests that a modified trace fails its recheck.

use paramcheck_base::limits::Budget;
use paramcheck_explicit::result::Limits;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_successors::nets::system::search::{Reduction, Until, explore_net};
use paramcheck_rewriting_successors::nets::system::trace::Trace;
use paramcheck_rewriting_translation::expansion::load;
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold;

use super::recheck;

const RING: &str = "component Node { states idle, busy; init idle; busy -out-> idle; idle -in-> busy; }
     Ring()      <- new x, y . <out(y) in(x)> (Chain(x, y));
     Chain(x, y) <- <out(x) in(y)> (Node(x), Node[busy](y));
     Chain(x, y) <- new z . <out(x) in(z)> (Node(x), Chain(z, y));
     error moved = #busy == 1;
     error none  = #busy == 0;";

/// An instance, its errors, and a trace of one step to the first.
fn example() -> (System, Net, [NamedError; 2], Trace) {
    let system = load(RING).system.unwrap();
    let [moved, none] = ["moved", "none"].map(|name| system.error_named(name).unwrap());
    let net = unfold(&system, &trees(&system, 3).next().unwrap());
    let start = explore_net(
        &system,
        &net,
        &[&moved.formula],
        Reduction::default(),
        &Limits::new(&Budget::unlimited()),
        Until::Exhausted,
    );
    let mut trace = start.errors[0].trace.clone().unwrap();
    let step = net.step(&trace.markings[0], 0).unwrap();
    let marking = step.after(&trace.markings[0]);
    trace.steps.push(step);
    trace.markings.push(marking);
    (system, net, [moved, none], trace)
}

#[test]
fn traces_are_replayed() {
    let (system, net, [moved, none], trace) = example();
    assert_eq!(recheck(&system, &net, &moved, &trace), Ok(()));
    let rejection = |error, trace: &Trace| recheck(&system, &net, error, trace).unwrap_err().message;
    assert!(rejection(&none, &trace).contains("does not end in the error"));
    let mut twice = trace.clone();
    twice.steps.push(trace.steps[0].clone());
    twice.markings.push(trace.markings[1].clone());
    assert!(rejection(&moved, &twice).contains("does not replay"));
    let mut other = trace;
    other.markings[1] = other.markings[0].clone();
    assert!(rejection(&moved, &other).contains("does not replay"));
}
