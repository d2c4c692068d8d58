//! The checker rejects certificates that claim too little or too much about quantified interactions.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_certificate::check::rejection::Fault;
use paramcheck_rewriting_certificate::check::{Rejection, check};
use paramcheck_rewriting_certificate::data::{Certificate, Values};
use paramcheck_rewriting_rules::component::Transition;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_test_support as support;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, every};

use super::{is_reached, proof};

fn by_traps(system: &System, error: &str) -> Certificate {
    proof(system, error, &InvariantChoice::only([InvariantKind::TRAP])).expect("traps prove it")
}

fn checked(system: &System, certificate: &Certificate) -> Result<(), Rejection> {
    check(
        system,
        &system.error_named(&certificate.error).expect("it is defined"),
        certificate,
        &Budget::unlimited(),
    )
}

#[track_caller]
fn assert_not_closed(system: &System, certificate: &Certificate) {
    let result = checked(system, certificate);
    assert!(
        matches!(&result, Err(Rejection::Proof { fault, .. }) if matches!(**fault, Fault::NotClosed { .. })),
        "{result:?}"
    );
}

/// The lists of values of all sets and configurations.
fn lists(certificate: &mut Certificate) -> Vec<&mut Vec<Values>> {
    let sets = certificate.proof.sets.iter_mut().flat_map(|set| [&mut set.interior, &mut set.pending]);
    let errors = certificate.proof.configurations.iter_mut().map(|one| &mut one.error);
    sets.chain(errors.flat_map(|error| [&mut error.interior, &mut error.pending])).collect()
}

#[test]
fn values_may_not_be_left_out() {
    for (model, error) in
        [("mutex-guard", "critical"), ("burns", "critical"), ("mesi", "stale"), ("clusters", "twodirty")]
    {
        let system = support::case(&format!("quantified/{model}.rws"));
        let honest = by_traps(&system, error);
        let mut forged = honest.clone();
        forged.proof.sets.iter_mut().for_each(|set| set.pending.clear());
        assert_not_closed(&system, &forged);
        let mut forged = honest;
        forged.proof.sets.iter_mut().flat_map(|set| &mut set.interior).for_each(|one| drop(one.values.pop()));
        assert_not_closed(&system, &forged);
    }
}

#[test]
fn all_excludes_named_participants() {
    let text = "component Hub { states on, never; init on; guard serve: on; guard calm: never; }
        component User { states idle, used; init idle; idle -use-> used; guard calm: idle; }
        System() <- new h . (Hub(h), Users(h));
        Users(h) <- new x . <use(x) NAMED all calm + serve(h)> User(x);
        error one = #used >= 1;";
    // Unless the hub is named, it blocks the interaction forever.
    let blocked = support::system(&text.replace("NAMED", ""));
    let mut forged =
        proof(&blocked, "one", &InvariantChoice::only([InvariantKind::SIPHON])).expect("a proof");
    forged.proof.sets.iter_mut().flat_map(|set| &mut set.pending).for_each(|one| one.named = vec![0]);
    assert_not_closed(&support::system(&text.replace("NAMED", "serve(h)")), &forged);
}

#[test]
fn no_component_is_picked_twice() {
    let text = "component P { states on; init on; guard go: on; guard here: on; }
        System() <- new x . <go(x) some here in Rest some here in Rest> (P(x), Rest());";
    let of_two =
        by_traps(&support::system(&format!("{text} Rest() <- new y, z . (P(y), P(z));")), "deadlock");
    assert_not_closed(&support::system(&format!("{text} Rest() <- new y . P(y);")), &of_two);
}

/// Mutants in which one more state has a port, or one transition is removed.
fn variants(system: &System) -> Vec<System> {
    let mut variants = Vec::new();
    for (id, component) in system.types.enumerate() {
        for one in &component.transitions {
            let more = component.states.indices().map(|from| Transition { from, to: from, port: one.port });
            let more = more.filter(|new| component.transitions.iter().all(|old| old != new)).take(2);
            let more = more.map(|new| component.transitions.iter().cloned().chain([new]).collect());
            for transitions in
                more.chain([component.transitions.iter().filter(|old| *old != one).cloned().collect()])
            {
                let mut variant = system.clone();
                variant.types[id].transitions = transitions;
                variants.push(variant);
            }
        }
    }
    variants
}

fn mutate(certificate: &mut Certificate, random: &mut Random) {
    for list in lists(certificate).into_iter().filter(|list| !list.is_empty()) {
        let at = random.below(list.len());
        match random.below(12) {
            0 => {
                list.remove(at);
            }
            1 => {
                list[at].values.pop();
            }
            2 => list[at].values[0][0] ^= 1,
            3 => list[at].values[0][1] ^= 1,
            4 if random.chance(10) => list[at].values[0][1] = [i64::MIN, -1, i64::MAX][random.below(3)],
            _ => {}
        }
    }
}

#[test]
fn no_mutation_proves_a_broken_system() {
    let mut rejected = 0;
    let mut random = Random::new(1);
    for (model, error, entry) in every(5, 1, support::expected("quantified")) {
        let system = support::case(&model);
        if entry.notes["alone"]["trap"] != true || system.types.iter().any(|one| one.states.len() > 4) {
            continue;
        }
        let honest = by_traps(&system, &error);
        let error = system.error_named(&error).expect("it is defined");
        for variant in variants(&system).into_iter().filter(|variant| is_reached(variant, &error)).take(4) {
            assert!(checked(&variant, &honest).is_err(), "{model} {}", error.name);
            for _ in 0..10 {
                let mut forged = honest.clone();
                mutate(&mut forged, &mut random);
                assert!(checked(&variant, &forged).is_err(), "{model} {}", error.name);
                rejected += 1;
            }
        }
    }
    assert_enough!(rejected >= 100, "{rejected}");
}
