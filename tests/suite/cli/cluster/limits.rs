//! All processes report a limit that any one of them reaches, in every language and in every round.

use std::sync::atomic::{AtomicIsize, Ordering};
use std::time::Duration;

use itertools::iproduct;
use paramcheck_base::cluster::{Checkpoints, Cluster, Parcel, Shape, Stamp};
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_distributed::{Dataflow, Identity, Meeting};
use paramcheck_interface::{CheckResult, Options, Reason};
use paramcheck_test_support::scale;
use paramcheck_test_support::verdicts::reason;

use super::agents::{decide, load};
use super::{Hosts, checked, wait};

/// This violation takes several searches: one up to symmetry, then one for a shortest counterexample.
const LABS: &str = "system { spawn = A: 2 }
agent A { interface = x: 0; y: 0
    Behavior = x < 1 -> x, y <- x + 1, y + 1; Behavior }
check { Low = always forall A a, x of a < 1
    Equal = always forall A a, x of a = y of a }";

const RCHECK: &str = "agent A local: x : 0..1 init: x = 0 repeat: {true} *! (false)()[x := 1]
system = A(a, true) || A(b, true) || A(c, true) || A(d, true)
SPEC G a-x = 0;
SPEC G (a-x = 1 -> X a-x = 1);";

const MODELS: [(&str, [&str; 2]); 2] = [(LABS, ["Low", "Equal"]), (RCHECK, ["SPEC 1", "SPEC 2"])];
const RIGHT: [&str; 2] = ["violated", "proved"];

fn word(result: &CheckResult) -> &'static str {
    if reason(result) == Some(Reason::MemoryLimit) { "memory-limit" } else { result.verdict().name() }
}

fn results(
    (text, names): (&str, [&str; 2]),
    cluster: &dyn Cluster,
    memory: Option<u64>,
) -> Vec<&'static str> {
    let options = Options { memory, cluster: Some(cluster), ..Options::default() };
    decide(&*load(text), &names, &options).iter().map(word).collect()
}

/// Runs `work` in three threads that act as processes.
fn in_three<T: Send>(work: impl Fn(usize, Dataflow) -> T + Sync) -> [T; 3] {
    let hosts = paramcheck_distributed::Hosts::parse(&Hosts::new(3).addresses.join("\n")).unwrap();
    let work = &work;
    let patience = Duration::from_secs(600);
    std::thread::scope(|scope| {
        let start = |process| {
            let meeting = Meeting {
                hosts: hosts.clone(),
                process,
                workers: 1,
                identity: Identity::default(),
                patience,
            };
            scope.spawn(move || work(process, meeting.join(Ok(None), |_| {}).unwrap()))
        };
        [0, 1, 2].map(start).map(|thread| thread.join().unwrap())
    })
}

/// A cluster whose process 1 runs out of memory after the given number of rounds.
#[derive(Debug)]
struct Filling(Dataflow, AtomicIsize);

impl Cluster for Filling {
    fn shape(&self) -> Shape {
        self.0.shape()
    }

    fn exchange(
        &self,
        stamp: Stamp,
        parcels: Vec<Vec<Parcel>>,
        budget: &Budget,
    ) -> Result<Vec<Vec<Parcel>>, Stop> {
        let got = self.0.exchange(stamp, parcels, budget);
        if self.1.fetch_sub(1, Ordering::Relaxed) == 1 && self.shape().process == 1 {
            budget.switch.stop(Stop::Memory);
        }
        got
    }

    fn checkpoints(&self) -> Option<&dyn Checkpoints> {
        None
    }
}

#[test]
fn a_limit_after_any_round_is_named_by_all() {
    let mut breaks = 0;
    for model in MODELS {
        let whole = Dataflow::local(1);
        assert_eq!(results(model, &whole, None), RIGHT);
        for rounds in 1..whole.summary().rounds as isize {
            let all = in_three(|_, dataflow| {
                let cluster = Filling(dataflow, rounds.into());
                (results(model, &cluster, None), cluster.0.summary().abort_reason)
            });
            for (found, abort_reason) in &all {
                let is_right =
                    found.iter().zip(RIGHT).all(|(one, right)| [right, "memory-limit"].contains(one));
                let is_named =
                    abort_reason.iter().all(|why| why == "process 1: the memory limit was reached");
                assert!(is_right && is_named, "after {rounds} rounds: {all:?}");
                breaks += usize::from(abort_reason.is_some());
            }
        }
    }
    assert!(breaks > 0);
}

#[test]
fn a_limit_before_the_first_round_is_named_by_all() {
    let labs = "examples/labs/robots.labs";
    let rcheck = "examples/rcheck/lock.rcp";
    let calls = [
        &["check", labs][..],
        &["explore", labs],
        &["check", rcheck],
        &["explore", rcheck],
        &["check", "examples/ring.rs", "--size", "4"],
        &["explore", "examples/ring.rs", "--size", "4"],
    ];
    // These limits are reached immediately on any machine.
    let limits = [["--time-limit", "0.000001"], ["--memory-limit", "14"]];
    for (call, limit) in scale::every(5, 1, iproduct!(calls, limits)) {
        let hosts = Hosts::new(2);
        let call = [call, &["--json"]].concat();
        for run in wait([hosts.start(&call, 0), hosts.start(&[&call[..], &limit].concat(), 1)]) {
            let run = checked(&call, run);
            let printed = format!("{}{}", run.output, run.errors).replace(" limit", "-limit");
            let is_named = printed.contains(&limit[0][2..]) && !printed.contains("lost-process");
            assert!(run.code == 3 && is_named, "{call:?} {limit:?}: {run:#?}");
        }
    }
}

#[test]
fn workers_share_the_memory_limit() {
    for model in MODELS {
        let with = |workers, bytes| results(model, &Dataflow::local(workers), Some(bytes));
        let enough = (0..30).map(|bits| 1 << bits).find(|&bytes| with(1, bytes) == RIGHT).unwrap();
        // With few states, the distribution over the workers is uneven.
        assert!(with(16, enough).contains(&"memory-limit"));
        assert_eq!(with(16, 16 * enough), RIGHT);
        let all = in_three(|process, cluster| results(model, &cluster, (process == 1).then_some(1)));
        assert_eq!(all, [["memory-limit"; 2]; 3]);
    }
}

#[test]
fn a_fault_in_the_level_that_does_not_fit_is_found() {
    // Expanding the first level takes many rounds, and one of its states causes a runtime error.
    let system = load(
        "system { spawn = A: 1 }
        agent A { interface = x: 0..2000; y: 0  Behavior = y <- [0..100] + 1 / x }
        check { P = always y of 0 + x of 0 != 5000 }",
    );
    let cluster = Dataflow::local(2);
    let budget = Budget::unlimited();
    let options = Options { max_states: Some(2100), cluster: Some(&cluster), ..Options::default() };
    let mut details = Vec::new();
    system.explore(&options, &budget, &mut |space| details = space.details).unwrap();
    assert!(details.iter().any(|detail| detail.key == "runtime-error"), "{details:?}");
    for names in [&["P", "fault"][..], &["fault"]] {
        assert!(decide(&*system, names, &options).last().unwrap().trace().is_some(), "{names:?}");
    }
}
