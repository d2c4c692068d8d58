//! Tests of clusters under round-robin and at their resource limits.

use std::sync::atomic::{AtomicUsize, Ordering};

use paramcheck_base::limits::Stop;
use paramcheck_ccs_engine::query::demand_of;
use paramcheck_explicit::cluster::{
    Checkpoints, Job, Parcel, Shape, Stamp, simulate, {self},
};
use paramcheck_explicit::system::{Packed, State, TransitionSystem};
use paramcheck_program::evolution::Evolution;
use paramcheck_program::query::{Condition, Demand};
use paramcheck_reference::graph::Graph;

use super::*;

/// Four states, or eight if the turn is included.
const TWO_TURNS_EACH: &str = "P = a.P + b.Q; Q = c.Q + d.P; system P | P; check deadlock;";

fn in_turn(max_states: usize) -> Setup {
    Setup { schedule: Schedule::RoundRobin, max_states, max_lts_states: 1, ..Setup::default() }
}

/// The number of states in the proof of the only property, or the reason why it is unknown.
fn proved(cluster: Option<&dyn Cluster>, text: &str, options: &Setup) -> Result<usize, Unknown> {
    let found = decide(cluster, text, options);
    match found.checks[0].status.clone().unwrap() {
        Status::Proved(_) => {
            assert!(cluster.is_none() || !found.checks[0].is_alone);
            Ok(found.explored.states)
        }
        Status::Unknown(why) => Err(why),
        Status::Violated(run) => panic!("{run:?}"),
    }
}

#[test]
fn turns_do_not_count_where_only_they_are_too_many() {
    for (limit, right) in [(8, Ok(8)), (7, Ok(4)), (4, Ok(4)), (3, Err(Unknown::state_limit(3)))] {
        assert_eq!(proved(None, TWO_TURNS_EACH, &in_turn(limit)), right);
        let found = simulate(2, 2, |cluster| proved(Some(cluster), TWO_TURNS_EACH, &in_turn(limit)));
        assert_eq!(found, vec![right; 2]);
    }
}

#[test]
fn a_dropped_turn_is_found() {
    let budget = Budget::unlimited();
    let structure = paramcheck_ccs_engine::encode(&load(TWO_TURNS_EACH), &budget).unwrap();
    let system = &PackedTriples::new(&structure, Schedule::RoundRobin, &budget).unwrap();
    let found = breadth_first(system, &[], &Limits::new(&budget));
    let all: Vec<_> = found.own_states().collect();
    let check = |set: &[&[u64]], never: &[&Condition]| {
        Recheck { job: None, system, never, steps: Steps::Ignored, threads: 1, budget: &budget }
            .of(set.iter().copied())
    };
    let can = |name| {
        Condition::Can(vec![structure.labels.enumerate().find(|(_, label)| *label == name).unwrap().0])
    };
    // Without a schedule, both actions could be enabled together.
    assert_eq!((all.len(), check(&all, &[&Condition::And(vec![can("a"), can("c")])])), (8, Ok(())));
    assert_eq!(check(&all, &[&can("c")]), Err(Fault::Bad));
    for dropped in 0..all.len() {
        assert!(check(&[&all[..dropped], &all[dropped + 1..]].concat(), &[]).is_err());
    }
}

#[test]
fn wrong_triples_prove_nothing_in_turn() {
    let change = |structure: &mut Structure| {
        let a = structure.labels.enumerate().find(|(_, label)| *label == "a").unwrap().0;
        of_b(structure).into_iter().for_each(|id| structure.triples[id].action = Action::Step(a));
    };
    for max_lts_states in [1, MAX_LTS_STATES] {
        simulate(2, 1, |cluster| {
            let found = decide(
                Some(cluster),
                NEVER_B,
                &Setup { max_lts_states, change: Some(change), ..in_turn(100) },
            );
            assert!(is_rejected(&found.checks[0]));
        });
    }
}

#[test]
fn where_an_agent_is_too_large_to_compare_the_rules_take_turns() {
    let text = "P = c.P; system (((a.0) ^ 12; P) |[a]| a.0) | (b.0) ^ 12; check far = always !can c;";
    let found = simulate(1, 2, |cluster| decide(Some(cluster), text, &in_turn(500)));
    let status = found[0].checks[0].status.as_ref().unwrap();
    assert!(matches!(status, Status::Proved(Proof::Explored)), "{status:?}");
}

#[test]
fn too_little_memory_in_one_process_ends_all() {
    for schedule in [Schedule::Any, Schedule::RoundRobin] {
        let found = simulate(2, 2, |cluster| {
            let memory = (cluster.shape().process == 1).then_some(16);
            proved(Some(cluster), TWO_TURNS_EACH, &Setup { schedule, memory, ..Setup::default() })
        });
        assert_eq!(found, vec![Err(Stop::Memory.into()); 2]);
    }
}

/// A cluster in which process 1 times out after the given number of rounds.
#[derive(Debug)]
struct TimingOut<'a>(&'a dyn Cluster, AtomicUsize);

impl Cluster for TimingOut<'_> {
    fn shape(&self) -> Shape {
        self.0.shape()
    }

    fn exchange(
        &self,
        stamp: Stamp,
        parcels: Vec<Vec<Parcel>>,
        budget: &Budget,
    ) -> Result<Vec<Vec<Parcel>>, Stop> {
        if self.1.fetch_sub(1, Ordering::Relaxed) == 1 && self.shape().process == 1 {
            budget.switch.stop(Stop::Time);
        }
        self.0.exchange(stamp, parcels, budget)
    }

    fn checkpoints(&self) -> Option<&dyn Checkpoints> {
        None
    }
}

/// Three searches and a recheck.
#[test]
fn a_limit_after_any_round_is_named_by_the_others() {
    let is_proved = |rounds: &usize| {
        let found = simulate(2, 1, |cluster| {
            proved(Some(&TimingOut(cluster, AtomicUsize::new(*rounds))), TWO_TURNS_EACH, &in_turn(4))
        });
        assert!(
            found.iter().all(|result| [Ok(4), Err(Stop::Time.into())].contains(result)),
            "{rounds}: {found:?}"
        );
        found[1].is_ok()
    };
    assert!((1..200).find(is_proved) > Some(20));
}

#[test]
fn a_dropped_state_is_found() {
    let budget = Budget::unlimited();
    let system = load(&(scheduler(4) + "check one = always !(did a1 & can a1);"));
    let structure = encode(&system, &budget).unwrap();
    let Some(Demand::Never(condition)) = demand_of(&system.checks[0].goal) else { panic!("it is one") };
    let never: Condition = condition;

    let packed = PackedTriples::new(&structure, Schedule::Any, &budget).unwrap();
    assert_eq!(packed.packing.words(), 1);
    let evolution = Evolution::new(&structure);
    let all = Graph::of(evolution.initial(), |state| evolution.successors(state)).states;
    let all: Vec<[u64; 1]> = all.iter().map(|state| packed.packing.pack(state, None)).collect();
    assert_eq!(packed.initial(), [Packed::from_words(&all[0])]);
    let check = |all: &[&[u64; 1]], never: &[&Condition], threads| {
        let recheck =
            |job| Recheck { job, system: &packed, never, steps: Steps::Compared, threads, budget: &budget };
        let alone = recheck(None).of(all.iter().map(|state| state.words()));
        let together = simulate(3, 1, |cluster| {
            let shape = cluster.shape();
            let job = Some(Job::of(cluster));
            let own = all.iter().filter(|state| cluster::owner(shape, **state) == shape.process);
            Recheck { job, ..recheck(None) }.of(own.map(|state| state.words()))
        });
        assert_eq!(together, [alone; 3]);
        alone
    };
    for threads in [1, 3] {
        let all: Vec<&[u64; 1]> = all.iter().collect();
        assert_eq!(check(&all, &[&never], threads), Ok(()));
        assert_eq!(check(&all[1..], &[], threads), Err(Fault::Initial));
        for dropped in 1..all.len() {
            let part: Vec<&[u64; 1]> = [&all[..dropped], &all[dropped + 1..]].concat();
            assert_eq!(check(&part, &[], threads), Err(Fault::Open), "{dropped}");
        }
        let stuck = Condition::Not(Box::new(Condition::Stuck));
        assert_eq!(check(&all, &[&stuck], threads), Err(Fault::Bad));
    }
}

const OF_ALL_KINDS: &str =
    "check order = always !(did a1 & can a1); check deadlock; check none = always !did b3;
    check some = eventually did a2; check idle = always !(did a2 & can t1);";

#[test]
fn several_processes_decide_as_one_does() {
    let text = scheduler(5) + OF_ALL_KINDS;
    for max_lts_states in [10, MAX_LTS_STATES] {
        let results = |cluster: Option<&dyn Cluster>| {
            let found = decide(cluster, &text, &Setup { max_lts_states, ..Setup::default() });
            let alone: Vec<bool> = found.checks.iter().map(|checked| checked.is_alone).collect();
            assert!(cluster.is_none() || alone == [false, false, false, true, false]);
            assert_eq!(found.never_offered[4].len(), 1);
            let verdicts =
                found.checks.iter().map(|result| result.status.as_ref().unwrap()).zip(&found.never_offered);
            let Explored { states, transitions, .. } = found.explored;
            format!("{states} {transitions} {:?}", verdicts.collect::<Vec<_>>())
        };
        assert_eq!(simulate(3, 2, |cluster| results(Some(cluster))), vec![results(None); 3]);
    }
}

#[test]
fn nothing_is_decided_once_a_process_has_ended() {
    let text = scheduler(3) + OF_ALL_KINDS;
    for stop in [Stop::Lost, Stop::Memory] {
        simulate(2, 1, |cluster| {
            let setup = Setup::default();
            match (cluster.shape().process, stop) {
                (0, _) => {}
                (_, Stop::Lost) => return,
                _ => setup.budget.switch.stop(stop),
            }
            for Finding { status, .. } in decide(Some(cluster), &text, &setup).checks {
                assert!(matches!(&status, Ok(Status::Unknown(why)) if *why == stop.into()), "{status:?}");
            }
        });
    }
}
