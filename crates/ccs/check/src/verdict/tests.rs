//! Tests of verdicts on processes: faults injected into triples and state sets are detected, and large models
//! are decided.

use paramcheck_backends::packed::PackedTriples;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_base::limits::Budget;
use paramcheck_ccs_engine::encode;
use paramcheck_ccs_model::Language::Ccs;
use paramcheck_ccs_model::model::System;
use paramcheck_checker::{Proof, Status};
use paramcheck_explicit::breadth_first::breadth_first;
use paramcheck_explicit::cluster::Cluster;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::Options;
use paramcheck_program::Structure;
use paramcheck_program::triple::{Action, TripleId};

use super::inductive::{Fault, Recheck, Steps};
use super::*;

#[cfg(feature = "cluster")]
mod together;

fn load(text: &str) -> System {
    paramcheck_ccs_model::load(text, Ccs).system.unwrap()
}

/// Milner's scheduler with `cells` cells. Each cell has few states, but the product is large.
fn scheduler(cells: usize) -> String {
    let mut text = String::new();
    for cell in 1..=cells {
        let next = cell % cells + 1;
        text.push_str(&format!(
            "W{cell} = t{cell}.S{cell};\nS{cell} = a{cell}.(b{cell}.'t{next}.W{cell} + 't{next}.R{cell});\n\
             R{cell} = b{cell}.W{cell};\n"
        ));
    }
    let others: Vec<String> = (2..=cells).map(|cell| format!("W{cell}")).collect();
    let tokens: Vec<String> = (1..=cells).map(|cell| format!("t{cell}")).collect();
    text + &format!("system (S1 | {}) \\ {{{}}};\n", others.join(" | "), tokens.join(", "))
}

/// The configuration of a [`ProcessChecker`].
#[derive(Clone)]
pub(super) struct Setup {
    pub(super) schedule: Schedule,
    pub(super) max_states: usize,
    pub(super) max_lts_states: usize,
    pub(super) threads: usize,
    pub(super) memory: Option<u64>,
    pub(super) budget: Budget,
    /// A fault that is injected into the triples.
    pub(super) change: Option<fn(&mut Structure)>,
}

impl Default for Setup {
    fn default() -> Self {
        Setup {
            schedule: Schedule::Any,
            max_states: 1_000_000,
            max_lts_states: MAX_LTS_STATES,
            threads: 1,
            memory: None,
            budget: Budget::unlimited(),
            change: None,
        }
    }
}

pub(super) fn decide(cluster: Option<&dyn Cluster>, text: &str, setup: &Setup) -> Findings {
    let system = load(text);
    let Setup { schedule, max_states, max_lts_states, threads, memory, ref budget, change } = *setup;
    let process = ProcessChecks { name: "text", system: &system, checks: &system.checks };
    let options = Options { max_states: Some(max_states), threads, memory, cluster, ..Options::default() };
    let checker = ProcessChecker { process, schedule, options, max_lts_states, budget };
    let Some(change) = change else { return checker.decide() };
    let mut structure = encode(&system, budget).unwrap();
    change(&mut structure);
    checker.decide_from(Some(&structure))
}

/// The results for the only property of `text` after `change` corrupts its triples, with and without the
/// reference checker.
fn with_fault(text: &str, change: fn(&mut Structure)) -> [Finding<Execution>; 2] {
    [MAX_LTS_STATES, 1].map(|max_lts_states| {
        decide(None, text, &Setup { max_lts_states, change: Some(change), ..Setup::default() })
            .checks
            .remove(0)
    })
}

fn is_rejected(finding: &Finding<Execution>) -> bool {
    finding.status.as_ref().is_err_and(|bug| bug.message.starts_with("the proof is rejected"))
}

/// The triples with the label of the system's action `b`.
fn of_b(structure: &Structure) -> Vec<TripleId> {
    let is_b = |label| structure.labels.get(label).is_some_and(|label| label == "b");
    structure.steps().filter(|(_, triple)| triple.label().is_some_and(is_b)).map(|(id, _)| id).collect()
}

const NEVER_B: &str = "A = a.b.A; B = c.B; system A | B; check never = always !did b;";

#[test]
fn a_wrong_triple_is_found() {
    // The triple does `a` where the process does `b`.
    for verdict in with_fault(NEVER_B, |structure| {
        let a = structure.labels.enumerate().find(|(_, label)| *label == "a").unwrap().0;
        for id in of_b(structure) {
            structure.triples[id].action = Action::Step(a);
            structure.triples[id].parts = vec![a];
        }
    }) {
        assert!(is_rejected(&verdict), "{verdict:?}");
    }
    // The triple loops back to its source, so the agent never reaches `b`.
    for verdict in with_fault(NEVER_B, |structure| {
        let first = structure.steps().find(|(_, triple)| triple.agents == [0]).unwrap().0;
        let start = structure.triples.iter().find(|triple| triple.label().is_none() && triple.agents == [0]);
        let exit = start.unwrap().exit.clone();
        structure.triples[first].exit = exit;
    }) {
        assert!(is_rejected(&verdict), "{verdict:?}");
    }
}

#[test]
fn a_dropped_triple_is_found() {
    let drop_b = |structure: &mut Structure| {
        let dropped = of_b(structure);
        assert_eq!(dropped.len(), 1);
        let kept = structure.triples.enumerate().filter(|(id, _)| !dropped.contains(id));
        structure.triples = kept.map(|(_, triple)| triple.clone()).collect::<IndexVec<_, _>>();
    };
    for verdict in with_fault(NEVER_B, drop_b) {
        assert!(is_rejected(&verdict), "{verdict:?}");
    }
    // If the verdict is still correct, it comes from the reference semantics.
    for verdict in with_fault("system a.b.0 | c.0; check never = always !(did c & can c);", drop_b) {
        assert!(matches!(verdict.status.unwrap(), Status::Proved(Proof::Explored)));
    }
}

#[test]
fn a_wrong_packed_step_is_found() {
    let budget = Budget::unlimited();
    let structure = encode(&load("A = a.B + b.A + c.B; B = d.A; system A;"), &budget).unwrap();
    let [b] = of_b(&structure)[..] else { panic!("one triple has the label") };
    let a = structure.steps().next().unwrap();
    let d = structure.steps().last().unwrap();
    let mut misdirected = structure.clone();
    let mut disabled = structure.clone();
    misdirected.triples[b].exit = a.1.exit.clone();
    disabled.triples[b].entry = d.1.entry.clone();
    for (searched, result) in
        [(&structure, Ok(())), (&misdirected, Err(Fault::Steps)), (&disabled, Err(Fault::Steps))]
    {
        let mut system = PackedTriples::new(searched, Schedule::Any, &budget).unwrap();
        system.structure = &structure;
        let reached = breadth_first(&system, &[], &Limits::new(&budget));
        let recheck = |steps| {
            Recheck { job: None, system: &system, never: &[], steps, threads: 1, budget: &budget }
                .of(reached.own_states())
        };
        assert_eq!([Steps::Ignored, Steps::Compared].map(recheck), [Ok(()), result]);
    }
}

#[test]
fn temporal_proofs_are_rechecked_if_states_are_few() {
    let text = scheduler(3) + "check some = eventually did a2; check often = ltl G F did a1; check deadlock;";
    for (max_lts_states, temporal) in [(MAX_LTS_STATES, Proof::Rechecked), (10, Proof::StatesRechecked)] {
        let found = decide(None, &text, &Setup { max_lts_states, ..Setup::default() });
        for (finding, expected) in found.checks.iter().zip([&temporal, &temporal, &Proof::Rechecked]) {
            assert!(matches!(&finding.status, Ok(Status::Proved(proof)) if proof == expected), "{finding:?}");
        }
    }
}

#[test]
fn the_triples_of_a_temporal_proof_are_rechecked_however_many_states_there_are() {
    let text = "A = a.b.A; B = c.B; system A | B; check never = ltl G !did b;";
    for verdict in with_fault(text, |structure| {
        let dropped = of_b(structure);
        let kept = structure.triples.enumerate().filter(|(id, _)| !dropped.contains(id));
        structure.triples = kept.map(|(_, triple)| triple.clone()).collect::<IndexVec<_, _>>();
    }) {
        assert!(is_rejected(&verdict), "{verdict:?}");
    }
}

#[test]
fn a_state_limit_keeps_fair_cycles_and_makes_no_unfair_one_look_fair() {
    let text = "A = a.A; system A | b.b.b.b.c.0; check c = eventually did c; check d = ltl F did c;";
    for schedule in [Schedule::Any, Schedule::WeaklyFair, Schedule::StronglyFair] {
        for max_states in 1..8 {
            for finding in decide(None, text, &Setup { schedule, max_states, ..Setup::default() }).checks {
                match finding.status.unwrap() {
                    Status::Violated(_) => assert_eq!(schedule, Schedule::Any),
                    status => {
                        assert_ne!(schedule, Schedule::Any);
                        assert_eq!(matches!(status, Status::Proved(_)), max_states >= 6, "{max_states}");
                    }
                }
            }
        }
    }
}

#[test]
fn a_cycle_beyond_the_state_limit_is_not_found() {
    let text = "A = a.A; system b.b.b.A; check c = eventually terminated;";
    let with = |max_states| decided(text, Setup { max_states, ..Setup::default() }).0;
    assert!(matches!([3, 4].map(with), [Status::Unknown(_), Status::Violated(_)]));
}

#[test]
fn results_do_not_depend_on_threads() {
    let text = scheduler(8)
        + "check order = always !(did a1 & can a1); check deadlock; check none = always !did b3;";
    let with = |max_lts_states, threads| {
        let found = decide(None, &text, &Setup { max_lts_states, threads, ..Setup::default() });
        let lengths = found.checks.into_iter().map(|checked| length(checked.status.unwrap()));
        (found.explored, lengths.collect::<Vec<_>>())
    };
    let small = with(MAX_LTS_STATES, 1);
    assert!(small.0.incomplete.is_none() && small.0.states > 1_000, "{small:?}");
    assert!(matches!(small.1[..], [None, None, Some(_)]), "{small:?}");
    assert_eq!([with(100, 1), with(100, 2)], [small.clone(), small]);
}

/// The length of a counterexample; absent for a proof.
fn length(status: Status<Proof, Execution, Unknown>) -> Option<usize> {
    match status {
        Status::Violated(run) => Some(run.steps.len()),
        Status::Proved(_) => None,
        Status::Unknown(reason) => panic!("{reason:?}"),
    }
}

/// Round-robin may reach few states even if the unscheduled system has too many.
#[test]
fn turns_are_taken_while_exploring() {
    let text = include_str!("../../../../../tests/cases/ccs/searches/round-robin-once.ccs");
    let with = |text: &str, max_states, max_lts_states| {
        let schedule = Schedule::RoundRobin;
        decided(text, Setup { max_states, max_lts_states, schedule, ..Setup::default() })
    };
    let (verdict, transitions) = with(text, 1_000, 500);
    let Status::Violated(run) = &verdict else { panic!("{verdict:?}") };
    assert_eq!((run.steps.len(), transitions), (20, 20));
    let stays = text.replace("always !did a19", "always (!terminated | did a19)");
    let (verdict, _) = with(&stays, 1_000, 1_000);
    assert!(matches!(verdict, Status::Proved(Proof::Rechecked)), "{verdict:?}");
    let (verdict, _) = with(&stays, 20, 20);
    assert!(matches!(verdict, Status::Unknown(_)), "{verdict:?}");
}

/// Verdicts under round-robin do not depend on how the states are found.
#[test]
fn round_robin_has_one_result_however_states_are_found() {
    let mut kinds = [0, 0];
    for goal in
        ["always !did b3", "always (!can a1 | !did a1)", "eventually did a4", "eventually (did b2 & did a1)"]
    {
        let text = scheduler(5) + &format!("check goal = {goal};\n");
        let ways = [(MAX_LTS_STATES, 1_000_000), (1, 1_000_000), (1, 330), (330, 330)];
        let found = ways.map(|(max_lts_states, max_states)| {
            let schedule = Schedule::RoundRobin;
            let options = Setup { max_states, max_lts_states, schedule, ..Setup::default() };
            length(decided(&text, options).0)
        });
        assert!(found.iter().all(|result| *result == found[0]), "{goal}: {found:?}");
        kinds[usize::from(found[0].is_some())] += 1;
    }
    assert!(kinds.iter().all(|count| *count > 0), "{kinds:?}");
}

/// Agents are compared one by one, so a system with many states is compared quickly.
#[test]
fn triples_are_compared_agent_by_agent() {
    let budget = Budget::unlimited();
    let system = load(&scheduler(60));
    let process = ProcessChecks { name: "scheduler", system: &system, checks: &system.checks };
    let mut structure = encode(&system, &budget).unwrap();
    assert_eq!(process.is_faithful(&structure, 10, &budget), Ok(true));
    assert_eq!(process.is_faithful(&structure, 2, &budget), Ok(false), "too few to compare");
    let last = TripleId::new(structure.triples.len() - 1);
    structure.triples[last].agents.clear();
    assert_eq!(process.is_faithful(&structure, 10, &budget), Ok(false), "no shape to compare");
}

/// The verdict on the only property of `text`, and the number of transitions explored.
fn decided(text: &str, setup: Setup) -> (Status<Proof, Execution, Unknown>, usize) {
    let mut found = decide(None, text, &setup);
    (found.checks.remove(0).status.unwrap(), found.explored.transitions)
}

#[test]
fn an_agent_alone_may_be_larger_than_the_whole() {
    // The first agent alone has 2^24 states, the whole has 301.
    let text = "P = c.P; system ((a.0) ^ 24; P) |[a]| (a.a.0); check far = always !(can c & can a);";
    let (verdict, _) = decided(text, Setup::default());
    assert!(matches!(verdict, Status::Proved(Proof::Explored)), "{verdict:?}");
}

#[test]
fn a_limit_on_states_limits_work() {
    // The initial state has thousands of successors, and so does each of them.
    let text = "P = a.b.P; Q = 'a.c.Q; system P ^ 128 | Q; check deadlock;";
    let options = Setup { max_states: 20_001, ..Setup::default() };
    let (verdict, transitions) = decided(text, options);
    assert!(matches!(verdict, Status::Unknown(_)), "{verdict:?}");
    assert!(transitions < 2_000_000, "{transitions}");
}

#[test]
fn a_recheck_by_the_rules_may_need_more_states() {
    // The reference semantics distinguishes `0` from `0 \\ {c}`.
    let text = "system b.0 + (a.0) \\ {c}; check deadlock;";
    let options = Setup { max_states: 2, ..Setup::default() };
    let (verdict, _) = decided(text, options);
    assert!(matches!(verdict, Status::Proved(_)), "{verdict:?}");
}
