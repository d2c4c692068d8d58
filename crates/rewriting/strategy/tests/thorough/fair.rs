//! Tests of the search for fair cycles: comparison with a fixpoint computation and NuSMV on random instances,
//! resource limits, and invalid lassos.

mod nusmv;
pub(super) mod reference;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Truth, Unknown};
use paramcheck_rewriting_protocol::semantics::Interpreter;
use paramcheck_rewriting_rules::live::{Fairness, Liveness, NamedLiveness, Strength};
use paramcheck_rewriting_search::safety::{Counterexample, no_system};
use paramcheck_rewriting_search::temporal::{Lasso, Refutation, check, judge};
use paramcheck_rewriting_strategy::Status;
use paramcheck_rewriting_successors::system::ProtocolSystem;
use paramcheck_rewriting_test_support::{NetModel, random, system, with_instance};
use paramcheck_rewriting_unfolding::enumerate::trees;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::unfold;
use paramcheck_test_support::random::Random;
use paramcheck_test_support::scale::{assert_enough, seeds};

fn search(
    system: &NetModel,
    net: &Net,
    live: &Liveness,
    fairness: &Fairness,
    limits: &Limits<'_>,
) -> Status<(), Refutation, Unknown> {
    with_instance(system, net, fairness, |instance| {
        let system = match ProtocolSystem::new(instance, limits.max_states, limits.budget) {
            Ok(system) => system,
            Err(reason) => return Status::Unknown(no_system(reason).expect("a limit")),
        };
        let assumption = instance.protocol.fairness.clone();
        check(instance, &system, &instance.obligations(live), &assumption, limits)
            .status
            .expect("the lasso passes its recheck")
    })
}

/// Searches an instance without limits.
pub(super) fn counterexample(
    system: &NetModel,
    net: &Net,
    live: &Liveness,
    fairness: &Fairness,
) -> Option<Lasso> {
    match search(system, net, live, fairness, &Limits::new(&Budget::unlimited())) {
        Status::Proved(()) => None,
        Status::Violated(refutation) => Some(refutation.lasso),
        Status::Unknown(why) => panic!("{live:?}: {why:?}"),
    }
}

/// A random instance with liveness properties.
struct Case {
    text: String,
    system: NetModel,
    net: Net,
    /// The same net, with quantified interactions expanded.
    listed: Net,
    fairness: Fairness,
    lives: Vec<NamedLiveness>,
}

impl Case {
    /// Generates a case. Every fifth case has quantified interactions.
    fn new(seed: u64) -> Option<Case> {
        let (text, system) = if seed.is_multiple_of(5) {
            random::quantified_interaction::system(seed)
        } else {
            random::live::system(seed)
        };
        let net = unfold(&system, &(1..=4).rev().find_map(|size| trees(&system, size).next())?);
        let listed = net.expanded(60).ok()?.into_owned();
        let (fairness, lives) = random::live::queries(&system, seed);
        Some(Case {
            text: format!("seed {seed}, {fairness:?}\n{text}"),
            system,
            net,
            listed,
            fairness,
            lives,
        })
    }

    fn holds(&self, live: &Liveness, fairness: &Fairness) -> bool {
        counterexample(&self.system, &self.net, live, fairness).is_none()
    }
}

#[test]
fn search_and_reference_agree() {
    // Indexed by the number of fairness levels under which a property holds.
    let mut counts = [0; 4];
    for case in seeds(120, 120).filter_map(Case::new) {
        for NamedLiveness { form, .. } in &case.lives {
            let fairness_levels = [Strength::Progress, Strength::Weak, Strength::Strong]
                .map(|most| case.fairness.at_most(most));
            let holding = fairness_levels.iter().filter(|fairness| {
                let holds = reference::Semantics::new(&case.system, &case.listed, fairness).holds(form);
                assert_eq!(case.holds(form, fairness), holds, "{form:?} under {fairness:?}, {}", case.text);
                let budget = Budget::unlimited();
                match search(
                    &case.system,
                    &case.net,
                    form,
                    fairness,
                    &Limits { max_states: 4, ..Limits::new(&budget) },
                ) {
                    Status::Unknown(why) => assert_eq!(why, Unknown::state_limit(4)),
                    cut => assert_eq!(matches!(cut, Status::Proved(())), holds, "{form:?}, {}", case.text),
                }
                holds
            });
            counts[holding.count()] += 1;
        }
    }
    assert_enough!(counts.iter().all(|&count| count >= 3), "{counts:?}");
}

/// A random run. If it has a cycle, the cycle is closed.
fn random_lasso(interpreter: &Interpreter<'_>, random: &mut Random) -> Lasso {
    let mut run = Counterexample { initial: interpreter.partial(), steps: Vec::new() };
    for _ in 0..random.below(10) {
        let mut steps = interpreter.steps(run.last(), &interpreter.known(run.last())).unwrap();
        if steps.is_empty() {
            break;
        }
        run.steps.push(steps.swap_remove(random.below(steps.len())));
    }
    let loop_from =
        run.states().take(run.steps.len()).position(|state| state == run.last() && random.chance(70));
    Lasso { run, loop_from }
}

#[test]
fn search_and_check_agree_on_random_walks() {
    let mut accepted = 0;
    let mut rejected = 0;
    let mut random = Random::new(1);
    let budget = Budget::unlimited();
    for case in seeds(100, 100).filter_map(Case::new) {
        with_instance(&case.system, &case.net, &case.fairness, |instance| {
            let interpreter = Interpreter::new(instance, &budget);
            let assumption = instance.protocol.fairness.clone();
            let lassos: Vec<Lasso> = (0..20).map(|_| random_lasso(&interpreter, &mut random)).collect();
            for NamedLiveness { form, .. } in &case.lives {
                let holds = case.holds(form, &case.fairness);
                let obligations = instance.obligations(form);
                for (obligation, lasso) in itertools::iproduct!(&obligations, &lassos) {
                    match judge(&interpreter, lasso, obligation, &assumption).unwrap() {
                        Truth::Violated if holds => {
                            panic!("{lasso:?} is accepted against {form:?}, {}", case.text)
                        }
                        Truth::Violated => accepted += 1,
                        _ => rejected += 1,
                    }
                }
            }
        });
    }
    assert_enough!(accepted > 100 && rejected > 100, "{accepted}, {rejected}");
}

#[test]
fn large_instances_are_searched_as_far_as_needed() {
    let system = system(
        "component Cell { states off, on; init off; off -> on; on -> off; }
         Row() <- new x . (Cell(x), Row()) | new x . (Cell(x));
         live lit = true ~> some on;",
    );
    let net = unfold(&system, &trees(&system, 13).next().unwrap());
    let lit = &system.lives[0].form;
    let fairness = &system.fairness;
    let budget = Budget::unlimited();
    let few = Limits { max_states: 1_000, ..Limits::new(&budget) };
    let search = |live, limits: &Limits<'_>| search(&system, &net, live, fairness, limits);
    assert!(matches!(search(&Liveness::Terminates, &few), Status::Violated(_)));
    assert!(matches!(search(lit, &few), Status::Unknown(why) if why == Unknown::state_limit(1_000)));
    assert!(
        matches!(search(lit, &Limits::new(&budget.with_work(3))), Status::Unknown(why) if why == Stop::Work.into())
    );
    assert!(matches!(search(lit, &Limits::new(&budget)), Status::Proved(())));
}
