//! Merging states that no rule distinguishes: the engine proves the same properties, and the checker rejects
//! unsound merges.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::Direct;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::outcome::{NoExplorer, Outcome};
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_certificate::check::check;
use paramcheck_rewriting_certificate::data::{Certificate, UNOBSERVED};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support::{case, random, system};
use paramcheck_test_support::scale;
use paramcheck_test_support::scale::assert_enough;

const KINDS: [InvariantKind; 2] = [InvariantKind::TRAP, InvariantKind::MUTEX];

fn merges(certificate: &Certificate) -> bool {
    certificate.proof.configurations.iter().flat_map(|one| &one.places).any(|place| place.state == UNOBSERVED)
}

fn proof(engine: &Direct<'_>, system: &System, error: &str) -> Certificate {
    let error = system.error_named(error).unwrap();
    let outcome = engine.decide(&error, &InvariantChoice::only(KINDS), &mut NoExplorer, &Budget::unlimited());
    let Outcome::Proved { evidence: certificate, .. } = outcome else { panic!("{outcome:?}") };
    assert!(is_accepted(system, &certificate));
    *certificate
}

fn is_accepted(system: &System, certificate: &Certificate) -> bool {
    check(system, &system.error_named(&certificate.error).unwrap(), certificate, &Budget::unlimited()).is_ok()
}

#[test]
fn merging_preserves_verdicts_and_counterexample_sizes() {
    let mut merged = 0;
    let mut candidates = 0;
    let structural = scale::seeds(20, 20).map(|seed| {
        let (text, system) = random::structure::system(seed);
        (seed, text, system)
    });
    for (seed, text, system) in random::mixed(scale::seeds(100, 100)).chain(structural) {
        for error in &system.errors {
            let [plain, coarse] = [false, true].map(|merges| {
                let engine = Direct::new(&system).with_effort(20_000).merging_states(merges);
                engine.decide(error, &InvariantChoice::only(KINDS), &mut NoExplorer, &Budget::unlimited())
            });
            let place = format!("seed {seed}, {}\n{text}", error.name);
            match (plain, coarse) {
                (Outcome::Proved { .. } | Outcome::Unsettled, Outcome::Proved { evidence, .. }) => {
                    assert!(is_accepted(&system, &evidence), "{place}");
                    merged += usize::from(merges(&evidence));
                }
                (
                    Outcome::PotentialCounterexample { tree, .. },
                    Outcome::PotentialCounterexample { tree: other, .. },
                ) => {
                    assert_eq!(tree.size(), other.size(), "{place}");
                    candidates += 1;
                }
                (Outcome::Unsettled | Outcome::Unsupported(_), _)
                | (_, Outcome::Unsettled | Outcome::Unsupported(_)) => {}
                different => panic!("{different:?}, {place}"),
            }
        }
    }
    assert_enough!(merged >= 10 && candidates >= 10, "{merged}, {candidates}");
}

#[test]
fn a_proof_about_counts_does_not_grow_with_the_states() {
    let configurations = |states: usize| {
        let list = |item: fn(usize) -> String| (1..states).map(item).collect::<String>();
        let system = system(&format!(
            "component Node {{ states idle, s0{}; init idle; idle -in-> s0; {} s{} -out-> idle; }}
             Ring() <- new x, y . <out(y) in(x)> (Chain(x, y));
             Chain(x, y) <- <out(x) in(y)> (Node(x), Node[s0](y)) | new z . <out(x) in(z)> (Node(x), Chain(z, y));
             error two = #s0{} >= 2;",
            list(|i| format!(", s{i}")),
            list(|i| format!("s{} -> s{i};", i - 1)),
            states - 1,
            list(|i| format!(" + #s{i}")),
        ));
        proof(&Direct::new(&system), &system, "two").proof.configurations.len()
    };
    assert_eq!(configurations(128), configurations(16));
}

#[test]
fn states_that_a_pattern_or_deadlock_looks_at_are_not_covered() {
    let system = case("table1/alt-philo-asym.rws");
    let engine = Direct::new(&system).merging_states(true);
    for error in ["forbidden", "deadlock"] {
        let mut certificate = proof(&engine, &system, error);
        assert_eq!(merges(&certificate), error == "forbidden");
        let places = certificate.proof.configurations.iter_mut().flat_map(|one| &mut one.places);
        places.for_each(|place| place.state = UNOBSERVED.to_owned());
        assert!(!is_accepted(&system, &certificate), "{error}");
    }
}

#[test]
fn a_deadlock_is_not_hidden_behind_a_state_that_can_move() {
    let model = |back: &str| {
        system(&format!(
            "component A {{ states a, b; init a; a -go-> b; {back} }}
             S() <- new x . <go(x)> (P(x)); P(x) <- A(x);"
        ))
    };
    let live = model("b -go-> a;");
    let stuck = model("");
    let mut certificate = proof(&Direct::new(&live), &live, "deadlock");
    certificate.proof.configurations.iter_mut().for_each(|one| one.places[0].state = UNOBSERVED.to_owned());
    assert!(!is_accepted(&stuck, &certificate));
}
