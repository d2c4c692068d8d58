//! Tests of the search for fair cycles: comparison with a fixpoint computation and NuSMV on random instances,
//! resource limits, invalid lassos, and false verdicts that `crosscheck` must detect.

mod nusmv;
pub(super) mod reference;

use paramcheck_explicit::result::Incomplete;
use paramcheck_rewriting_check::verdict::crosscheck::{Plan, Seen, compare_liveness};
use paramcheck_rewriting_check::verdict::live::{LivenessVerdict, decide};
use paramcheck_rewriting_check::verdict::{Status, Tuning};
use paramcheck_rewriting_engine::nets::system::fair::{Lasso, Outcome, Rejection, StateSpace, check, search};
use paramcheck_rewriting_engine::nets::system::trace::Trace;
use paramcheck_rewriting_instance::enumerate::trees;
use paramcheck_rewriting_instance::net::Net;
use paramcheck_rewriting_instance::unfold::unfold;
use paramcheck_rewriting_model::live::{Fairness, Liveness, NamedLiveness, Strength};
use paramcheck_rewriting_model::system::System;
use paramcheck_test_support::scale::{assert_enough, seeds};
use paramcheck_text::limits::{Budget, Stop};

use super::support::random::Random;
use super::support::{case, random, system};

/// A random instance with liveness properties.
struct Case {
    text: String,
    system: System,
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

    fn check(&self, live: &Liveness, fairness: &Fairness, lasso: &Lasso) -> Result<(), Rejection> {
        check(&self.system, &self.net, live, fairness, lasso, usize::MAX, &Budget::unlimited())
    }

    /// Runs the search, and asserts that any lasso passes the recheck.
    fn search(&self, live: &Liveness, fairness: &Fairness, max_states: usize) -> Outcome {
        let outcome = search(&self.system, &self.net, live, fairness, max_states, &Budget::unlimited());
        if let Outcome::Violated(lasso) = &outcome {
            assert_eq!(self.check(live, fairness, lasso), Ok(()), "{live:?}, {}", self.text);
        }
        outcome
    }

    fn holds(&self, live: &Liveness, fairness: &Fairness) -> bool {
        self.search(live, fairness, usize::MAX) == Outcome::Holds
    }
}

#[test]
fn search_and_reference_agree() {
    // Indexed by the number of fairness levels under which a property holds.
    let mut counts = [0; 4];
    for case in seeds(120, 1_500).filter_map(Case::new) {
        for NamedLiveness { form, .. } in &case.lives {
            let fairness_levels = [Strength::Progress, Strength::Weak, Strength::Strong]
                .map(|most| case.fairness.at_most(most));
            let holding = fairness_levels.iter().filter(|fairness| {
                let holds = reference::Semantics::new(&case.system, &case.listed, fairness).holds(form);
                assert_eq!(case.holds(form, fairness), holds, "{form:?} under {fairness:?}, {}", case.text);
                let cut = case.search(form, fairness, 4);
                assert!(
                    cut == Outcome::Unknown(Incomplete::States) || (cut == Outcome::Holds) == holds,
                    "{form:?}, {}",
                    case.text
                );
                holds
            });
            counts[holding.count()] += 1;
        }
    }
    assert_enough!(counts.iter().all(|&count| count >= 3), "{counts:?}");
}

/// A random run with random claims about it. If it has a cycle, the cycle is closed.
fn random_lasso(net: &Net, random: &mut Random) -> Lasso {
    let mut steps = Vec::new();
    let mut markings = vec![net.initial()];
    for at in 0..random.below(10) {
        let Some(step) = net.step(&markings[at], random.below(net.step_count(&markings[at]).max(1))) else {
            break;
        };
        markings.push(step.after(&markings[at]));
        steps.push(step);
    }
    let loop_from = (0..steps.len()).find(|&at| markings[at] == markings[steps.len()] && random.chance(70));
    let component = net.components().indices().nth(random.below(2 * net.components().len()));
    Lasso {
        loop_from,
        component,
        waits_from: random.below(steps.len() + 2),
        trace: Trace { steps, markings },
    }
}

#[test]
fn search_and_check_agree_on_random_walks() {
    let mut accepted = 0;
    let mut rejections = std::collections::HashSet::new();
    let mut random = Random::new(1);
    for case in seeds(300, 2000).filter_map(Case::new) {
        let lassos: Vec<Lasso> = (0..40).map(|_| random_lasso(&case.net, &mut random)).collect();
        for NamedLiveness { form, .. } in &case.lives {
            let holds = case.holds(form, &case.fairness);
            for lasso in &lassos {
                match case.check(form, &case.fairness, lasso) {
                    Ok(()) if holds => panic!("{lasso:?} is accepted against {form:?}, {}", case.text),
                    Ok(()) => accepted += 1,
                    Err(rejection) => rejections.extend([std::mem::discriminant(&rejection)]),
                }
            }
        }
    }
    // Every kind of rejection occurs, except invalid steps, an open cycle and the two limits.
    assert_enough!(accepted > 100 && rejections.len() == 8, "{accepted}, {rejections:?}");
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
    let mut space = StateSpace::new(&system, &net, 1 << 13);
    let near = space.search(&Liveness::Terminates, fairness, &budget);
    assert!(matches!(near, Outcome::Violated(_)) && space.states() < 1 << 13);
    assert_eq!(space.search(lit, fairness, &budget.with_work(3)), Outcome::Unknown(Stop::Work.into()));
    assert_eq!((space.search(lit, fairness, &budget), space.states()), (Outcome::Holds, 1 << 13));
    assert_eq!(space.search(&Liveness::Terminates, fairness, &budget), near);
    assert_eq!(search(&system, &net, lit, fairness, 100, &budget), Outcome::Unknown(Incomplete::States));
}

#[test]
fn false_verdicts_are_contradicted() {
    let system = case("liveness/root-lock.rws");
    let live = system.live_named("settles").unwrap();
    let verdict = |choice| decide(&system, &live, choice, &Tuning::default()).unwrap();
    let plan = Plan { max_size: 3, max_states: 10_000, threads: 1 };
    let compared =
        |verdict: &LivenessVerdict| compare_liveness(&system, verdict, &plan, &Budget::unlimited());

    let mut proved = verdict(None);
    assert_eq!(compared(&proved), Ok(Seen { holds_up_to: 3, smallest: None }));
    if let Status::Proved(proof) = &mut proved.status {
        proof.fairness = proof.fairness.at_most(Strength::Progress);
    }
    assert!(compared(&proved).unwrap_err().message.ends_with("finds a counterexample of size 3"));

    let violated = verdict(Some(paramcheck_interface::Fairness::None));
    assert!(matches!(compared(&violated), Ok(Seen { smallest: Some((3, _)), .. })));
    let forged = LivenessVerdict { choice: Some(paramcheck_interface::Fairness::Strong), ..violated };
    assert!(compared(&forged).unwrap_err().message.ends_with("finds no such counterexample"));
}
