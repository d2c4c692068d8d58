//! The processes of a simulated cluster reach the same results, also when one of them has to stop.

use std::sync::atomic::{AtomicUsize, Ordering};

use paramcheck_base::limits::Stop;
use paramcheck_explicit::cluster::{Checkpoints, Cluster, Parcel, Shape, Stamp, simulate};

use super::*;

const TWO_TURNS_EACH: &str = "P = a.P + b.Q; Q = c.Q + d.P; system P | P; check deadlock;";
const OF_ALL_KINDS: &str =
    "check order = always !(did a1 & can a1); check deadlock; check none = always !did b3;
    check some = eventually did a2; check idle = always !(did a2 & can t1) & !(did a1 & can a1);";

fn on(cluster: &dyn Cluster) -> Options<'_> {
    Options { cluster: Some(cluster), ..Options::default() }
}

#[test]
fn too_little_memory_in_one_process_ends_all() {
    for settings in [Settings::default(), in_turn()] {
        let found = simulate(2, 2, |cluster| {
            let memory = (cluster.shape().process == 1).then_some(16);
            decide(TWO_TURNS_EACH, &settings, &Options { memory, ..on(cluster) }, &Budget::unlimited())[0]
                .stop()
        });
        assert_eq!(found, [Some(Stop::Memory); 2]);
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

#[test]
fn a_limit_after_any_round_is_named_by_the_others() {
    let is_proved = |rounds: &usize| {
        let found = simulate(2, 1, |cluster| {
            let cluster = TimingOut(cluster, AtomicUsize::new(*rounds));
            decide(TWO_TURNS_EACH, &in_turn(), &on(&cluster), &Budget::unlimited()).remove(0)
        });
        for result in &found {
            assert!(
                result.verdict() == Verdict::Proved || result.stop() == Some(Stop::Time),
                "{rounds}: {result:?}"
            );
        }
        found[1].verdict() == Verdict::Proved
    };
    assert!((1..200).find(is_proved) > Some(5));
}

#[test]
fn several_processes_decide_as_one_does() {
    let text = scheduler(5) + OF_ALL_KINDS;
    for settings in [Settings::default(), in_turn()] {
        let results = |options: Options<'_>| {
            let found = decide(&text, &settings, &options, &Budget::unlimited());
            let alone = found
                .iter()
                .positions(|result| result.details.iter().any(|detail| detail.key == "not-distributed"));
            assert!(alone.eq(options.cluster.map(|_| 3)));
            assert_eq!(found[4].remarks.len(), 1);
            found.into_iter().map(|result| result.status).collect_vec()
        };
        assert_eq!(simulate(3, 2, |cluster| results(on(cluster))), vec![results(Options::default()); 3]);
    }
}

#[test]
fn nothing_is_decided_once_a_process_has_ended() {
    let text = scheduler(3) + OF_ALL_KINDS;
    for stop in [Stop::Lost, Stop::Memory] {
        simulate(2, 1, |cluster| {
            let budget = Budget::unlimited();
            match (cluster.shape().process, stop) {
                (0, _) => {}
                (_, Stop::Lost) => return,
                _ => budget.switch.stop(stop),
            }
            for result in decide(&text, &Settings::default(), &on(cluster), &budget) {
                assert_eq!(result.stop(), Some(stop));
            }
        });
    }
}
