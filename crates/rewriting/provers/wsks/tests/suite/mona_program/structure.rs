//! Runs the stand-alone `mona` on the formulas of structural error conditions. Tests the cases with known
//! results, and compares random errors with their definition, for every marking of small instances.

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_rewriting_rules::component::StateId;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support as support;
use paramcheck_rewriting_test_support::random;
use paramcheck_rewriting_unfolding::marking::{Marking, evaluate};
use paramcheck_rewriting_unfolding::net::{Component, Net};
use paramcheck_rewriting_wsks::encoding::Encoder;
use paramcheck_rewriting_wsks::normalize::normalize;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{count, is_sampled, seeds};

use super::quantified_interactions::Instance;
use super::{decide, expectations, kinds};

#[test]
#[ignore = "runs the program mona"]
fn traps_and_mutexes_prove_what_they_should() {
    let mut decided = 0;
    for (file, system, error, expected) in expectations("structure") {
        // Rotate through the kinds of invariants.
        let names = ["trap", "mutex", "trap+mutex"][decided % 3];
        let suffices = expected.notes["alone"][names] == true;
        if error != "deadlock" && is_sampled(&error, 6) {
            assert_eq!(
                !decide(&file, &system, &error, &kinds(names)),
                suffices,
                "{file}: {error} by {names}"
            );
            decided += 1;
        }
    }
    assert!(decided > count(3, 60) as usize, "{decided}");
}

/// Converts a bit set of places to a marking, if it is one.
fn marking(net: &Net, places: u32) -> Option<Marking> {
    let state = |(id, one): (_, &Component)| {
        let states = (0..one.state_count).map(StateId::new);
        states.filter(|&state| places >> net.place(id, state).index() & 1 == 1).exactly_one().ok()
    };
    net.components().enumerate().map(state).collect()
}

/// Compares the errors of a system on one instance. Returns the number of comparisons that `mona` finished.
fn compare(text: &str, system: &System, seed: u64) -> usize {
    let normal = normalize(system);
    let Some(instance) = Instance::of(system, &normal, &mut Random::new(seed)) else { return 0 };
    let net = &instance.net;
    let results = system.errors.iter().filter_map(|error| {
        let encoder = &mut Encoder::new(&normal).unwrap();
        let tuple = encoder.tracks.marking.clone();
        let mark = encoder.mark();
        let formula = encoder.error(&error.formula).unwrap();
        let holds = |places| {
            marking(net, places).is_some_and(|one| evaluate(system, net, &error.formula, &one).unwrap())
        };
        let agrees = instance.agrees(encoder, (&tuple, mark), formula, &holds);
        assert_ne!(agrees, Some(false), "seed {seed}, {}:\n{text}", error.name);
        agrees
    });
    results.count()
}

#[test]
#[ignore = "runs the program mona"]
fn formulas_agree_with_the_definition() {
    let mut compared = 0;
    for seed in seeds(3, 3) {
        let (text, system) = random::structure::system(seed);
        compared += compare(&text, &system, seed);
    }
    assert!(compared > 4, "{compared}");
}

#[test]
#[ignore = "runs the program mona"]
fn relations_stay_what_they_were_where_rules_are_split() {
    // A `Mute` lacks the port, so its interactions vanish.
    let text = "component Node { states a, b; init a; a -p-> b; b -q-> a; }
         component Mute { states a, b; init a; a -q-> b; }
         Main() <- new x, m . (Leaf(x), Mute(m), Leaf(m), Node(x), Deep(x));
         Deep(h) <- new y . <q(y) q(h)> (Leaf(y), Node(y));
         Leaf(h) <- new y . <q(y) p(h)> Node(y);
         error left = some a left of some b;
         error above = some a above some b;
         error within = some a within Deep some b;
         error meets = some b meets some b;
         error ports = wsks { ex1 x, y: x in a & y in b & x.p meets y };
         error created = wsks { b = Main };";
    assert_eq!(compare(text, &support::system(text), 0), 6);
}
