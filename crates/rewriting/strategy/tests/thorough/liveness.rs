//! Liveness proofs for all sizes. Compares the engine with the search for fair cycles and with unsound variants of its
//! proof rule, and tests the explanations of proofs.

mod rule;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_rewriting_automata::direct::live::{LivenessOutcome, Problem, decide};
use paramcheck_rewriting_automata::kind::InvariantKind;
use paramcheck_rewriting_automata::strategy::InvariantChoice;
use paramcheck_rewriting_certificate::check::Rejection;
use paramcheck_rewriting_certificate::check::live::check;
use paramcheck_rewriting_certificate::data::live::LivenessCertificate;
use paramcheck_rewriting_rules::live::{Fairness, NamedLiveness, Strength};
use paramcheck_rewriting_test_support::random::live::queries;
use paramcheck_rewriting_test_support::random::{live as random, quantified_interaction};
use paramcheck_rewriting_test_support::{NetModel, case, system};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::corpus;
use paramcheck_test_support::scale::{assert_enough, count, is_long, seeds};
use rule::{Mistake, Rule};

use super::fair::counterexample;
use super::fair::reference::Semantics;

/// The number of joins for a random property.
pub(super) const EFFORT: u64 = 10_000;

/// A proof that the checker has accepted. There is no search for counterexamples, so the engine tries every
/// technique.
pub(super) fn prove(
    system: &NetModel,
    live: &NamedLiveness,
    fairness: &Fairness,
    effort: u64,
    name: &str,
) -> Option<LivenessCertificate> {
    let invariants = &InvariantChoice::only([InvariantKind::TRAP, InvariantKind::MUTEX]);
    let budget = &Budget::unlimited();
    let violation = &live.form.violation(system);
    let problem = Problem {
        system,
        name: &live.name,
        text: &live.text,
        violation,
        fairness,
        invariants,
        reachable: |net, max_states, budget, each| {
            paramcheck_rewriting_successors::nets::system::search::reachable(net, max_states, budget, each)
        },
        effort,
        budget,
    };
    let LivenessOutcome::Proved(certificate) = decide(&problem, &mut |_| false) else { return None };
    let certificate: LivenessCertificate =
        serde_json::from_str(&serde_json::to_string(&certificate).unwrap()).unwrap();
    let checked = check(system, live, fairness, &certificate, budget);
    assert!(matches!(checked, Ok(()) | Err(Rejection::Stopped(_))), "{checked:?}, {name}");
    checked.ok().map(|()| certificate)
}

fn small_nets(system: &NetModel) -> Vec<Net> {
    (1..=5).flat_map(|size| trees(system, size).take(8)).map(|tree| unfold(system, &tree)).collect()
}

fn is_violated(system: &NetModel, net: &Net, live: &NamedLiveness, fairness: &Fairness) -> bool {
    counterexample(system, net, &live.form, fairness).is_some()
}

#[derive(Debug, Default)]
struct Tally {
    violated: usize,
    open: usize,
    proved: usize,
    with_quantifiers: usize,
    with_lemmas: usize,
    with_witness: usize,
}

/// Tests seven properties of each system. Every third system has quantified interactions.
#[test]
fn proofs_and_fair_cycles_agree() {
    let mut tally = Tally::default();
    for seed in seeds(count(30, 500), 750) {
        let is_quantified = seed % 7 < 3;
        let (text, system) =
            if is_quantified { quantified_interaction::system(seed) } else { random::system(seed) };
        let (fairness, lives) = queries(&system, seed);
        let nets = small_nets(&system);
        for live in &lives {
            let name = format!("seed {seed}, {}, {fairness:?}\n{text}", live.text);
            let is_false = nets.iter().any(|net| is_violated(&system, net, live, &fairness));
            match (prove(&system, live, &fairness, EFFORT, &name), is_false) {
                (Some(_), true) => panic!("proved and violated: {name}"),
                (None, true) => tally.violated += 1,
                (None, false) => tally.open += 1,
                (Some(certificate), false) => {
                    tally.proved += 1;
                    tally.with_quantifiers += usize::from(is_quantified);
                    tally.with_lemmas += usize::from(!certificate.lemmas.is_empty());
                    tally.with_witness += usize::from(certificate.witness.is_some());
                }
            }
        }
    }
    assert_enough!(tally.violated > 10 && tally.proved > 2 * tally.open, "{tally:?}");
    assert_enough!(tally.with_quantifiers > 10, "{tally:?}");
    // Few random properties need more than the cycles.
    assert_enough!(!is_long() || tally.with_lemmas > 10 && tally.with_witness >= 2, "{tally:?}");
}

/// The strategy tries the lower fairness levels first, but `certify` grants the declared strengths.
#[test]
fn a_proof_at_a_lower_level_is_accepted_under_the_declared_fairness() {
    let mut accepted = 0;
    for seed in seeds(count(15, 200), 300) {
        let (text, system) = random::system(seed);
        let (declared, lives) = queries(&system, seed);
        for (live, level) in lives.iter().cartesian_product([Strength::Progress, Strength::Weak]) {
            let name = format!("seed {seed}, {}, {level:?}, {declared:?}\n{text}", live.text);
            if let Some(certificate) = prove(&system, live, &declared.at_most(level), EFFORT, &name) {
                assert_eq!(
                    check(&system, live, &declared, &certificate, &Budget::unlimited()),
                    Ok(()),
                    "{name}"
                );
                accepted += 1;
            }
        }
    }
    assert_enough!(accepted > 30, "{accepted}");
}

#[test]
fn proofs_and_fair_cycles_agree_on_past_failures() {
    for model in corpus::regressions("liveness") {
        let system = system(&model.text);
        let nets = small_nets(&system);
        let mut proofs = 0;
        for live in system.lives.iter() {
            let name = format!("{}: {}", model.name, live.name);
            if prove(&system, live, &system.fairness, EFFORT, &name).is_some() {
                assert!(!nets.iter().any(|net| is_violated(&system, net, live, &system.fairness)), "{name}");
                proofs += 1;
            }
        }
        assert!(proofs > 0, "{}", model.name);
    }
}

#[test]
fn the_models_of_new_users_are_proved() {
    let cases = [
        ("rankings/weak-guard.rws", "done"),
        ("rankings/rwlock.rws", "writerServed"),
        ("rankings/merging.rws", "ends"),
    ];
    for (file, name) in cases {
        let system = case(file);
        assert!(
            prove(&system, &system.live_named(name).unwrap(), &system.fairness, u64::MAX, file).is_some(),
            "{file}"
        );
    }
}

/// Several requirements apply to one parameter, and the checker applies them in another order than the engine.
#[test]
fn the_order_of_requirements_does_not_matter() {
    let system = system(
        "component P { states a, b, c; init a; b -p-> c; b -q-> c; c -q-> c; c -r-> a; a -> b; }
         link l(x, y) = <some q all p + r(x) q(y)>; system ring P, many P by l; live moves = a ~> b;",
    );
    prove(&system, &system.lives[0], &system.fairness, 100 * EFFORT, "ring");
}

#[test]
fn a_type_may_have_hundreds_of_states() {
    let states = (1..300).map(|state| format!("s{state}")).join(", ");
    let steps = (2..300).map(|state| format!("s{} -> s{state};", state - 1)).join(" ");
    let system = system(&format!(
        "component Node {{ states idle, {states}; init idle; idle -in-> s1; {steps} s299 -out-> idle; }}
         Ring() <- new x, z . <out(z) in(x)> Chain(x, z);
         Chain(x, z) <- <out(x) in(z)> (Node(x), Node[s1](z)) | new y . <out(x) in(y)> (Node(x), Chain(y, z));
         live served = idle ~> s1;"
    ));
    assert!(prove(&system, &system.lives[0], &system.fairness, u64::MAX, "ring").is_some());
}

/// Returns the false properties of a random net that a variant of the rule proves, and asserts that the engine does not.
fn false_proofs(seed: u64, mistake: Option<Mistake>) -> usize {
    let (text, system) = random::net(seed);
    let (fairness, lives) = queries(&system, seed);
    let net = small_nets(&system).remove(0);
    let semantics = &Semantics::new(&system, &net, &fairness);
    let rule = Rule { semantics, mistake };
    let wrong = lives.iter().filter(|live| {
        is_violated(&system, &net, live, &fairness)
            && semantics.holds_unless(&live.form, &|region| rule.has_limit(region))
    });
    wrong
        .inspect(|live| {
            assert!(prove(&system, live, &fairness, EFFORT, &text).is_none(), "{mistake:?}: {text}")
        })
        .count()
}

#[test]
fn the_naive_rule_proves_nothing_false() {
    seeds(60, 60).for_each(|seed| assert_eq!(false_proofs(seed, None), 0, "seed {seed}"));
}

/// Each unsound variant proves a false property of some random net. The engine does not.
#[test]
fn planted_mistakes_are_caught() {
    let mistakes = [
        Mistake::FairnessPerStep,
        Mistake::WeakIsStrong,
        Mistake::ProgressIsWeak,
        Mistake::BlockerIsNeverReady,
        Mistake::StrongOnTheProduct,
        Mistake::OneWitnessForAll,
        Mistake::AllLabelsAreUsed,
        Mistake::StepIgnoredInClosedSets,
        Mistake::ReadyInSomeValuation,
    ];
    for mistake in mistakes {
        let seed = (1..20_000).find(|seed| false_proofs(*seed, Some(mistake)) > 0);
        assert!(seed.is_some(), "{mistake:?}");
    }
}
