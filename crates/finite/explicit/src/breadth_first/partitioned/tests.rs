//! Compares the distributed search with the single-process search on random graphs, with failures injected at
//! every round.

use std::collections::BTreeMap;
use std::fmt::Debug;
use std::ops::ControlFlow;
use std::sync::Mutex;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;

use itertools::{Itertools, iproduct};

use super::*;
use crate::breadth_first::tests::{Options, explore_on};
use crate::cluster::{self, Cluster, Parcel, Shape, simulate};
use crate::system::{Expanded, Halt, Hints, Wide};
use crate::with_width;

/// A random graph beside some bits that can be set in any order, of which the sleep-set rule leaves one. The node
/// is in the upper half of the last word, the bits are in the first.
struct Graph<S> {
    seed: u64,
    nodes: u64,
    bits: u32,
    width: usize,
    /// A state whose successors are left out.
    cut_at: Option<S>,
    made: AtomicUsize,
}

impl<S: State> Graph<S> {
    fn new(seed: u64, nodes: u64, bits: u32, width: usize) -> Self {
        Graph { seed, nodes, bits, width, cut_at: None, made: 0.into() }
    }

    fn state(&self, node: u64, bits: u64) -> S {
        let mut state = S::zero(self.width);
        state.words_mut()[0] = bits;
        state.words_mut()[self.width - 1] |= (node % self.nodes) << 32;
        state
    }
}

impl<S: State> TransitionSystem for Graph<S> {
    type State = S;
    type Scratch = ();

    fn initial(&self) -> Vec<S> {
        [0, 1, 2, 0].map(|node| self.state(node, 0)).into()
    }

    fn successors(
        &self,
        state: &S,
        last: Option<u32>,
        (): &mut (),
        each: &mut impl FnMut(u32, S) -> ControlFlow<()>,
    ) -> Expanded {
        if self.cut_at.as_ref() == Some(state) {
            return Expanded { enabled: 1, ..Expanded::halted(Halt::TooManySteps) };
        }
        let node = state.words()[self.width - 1] >> 32;
        let bits = state.words()[0] & 0xffff_ffff;
        for bit in (last.unwrap_or(0)..self.bits).filter(|bit| bits >> bit & 1 == 0) {
            self.made.fetch_add(1, Relaxed);
            if each(bit, self.state(node, bits | 1 << bit)).is_break() {
                return Expanded::default();
            }
        }
        let edges = if self.nodes == 1 { 0 } else { ([self.seed, node].hash() % 5) as u32 };
        let _ = (0..edges).try_for_each(|edge| {
            each(self.bits + edge, self.state([self.seed, node, edge.into()].hash(), bits))
        });
        Expanded::complete((self.bits - bits.count_ones() + edges) as usize)
    }

    fn hints(&self) -> Hints {
        Hints { words: self.width, spare_bits: 0, weight: 1 }
    }
}

fn small() -> Graph<[u64; 1]> {
    Graph::new(3, 60, 3, 1)
}

fn goals<S: State>() -> Vec<StateGoal<'static, S>> {
    vec![
        StateGoal::of_dead(|_| true),
        StateGoal::new(|state: &S, _| Some(state.hash() % 41 == 1)),
        StateGoal::new(|state: &S, _| (state.hash() % 53 != 1).then_some(false)),
    ]
}

/// All that a search reports.
#[derive(Clone, Debug, PartialEq)]
struct Report<S> {
    end: End,
    states: usize,
    /// Transitions, dead states, levels.
    counts: (u64, u64, usize),
    goals: Vec<GoalFound<S>>,
    traces: Vec<Option<Vec<Step<S>>>>,
}

fn report<S: State>(graph: &Graph<S>, found: &Exploration<S>) -> Report<S> {
    Report {
        end: found.end,
        states: found.states(),
        counts: (found.transitions, found.dead, found.levels),
        goals: found.goals.clone(),
        traces: (0..found.goals.len()).map(|goal| found.trace_to_goal(graph, goal, 1)).collect(),
    }
}

fn search<S: State>(job: Option<Job<'_>>, graph: &Graph<S>, options: Options) -> Report<S> {
    report(graph, &explore_on(job, graph, &goals(), &options, &Budget::unlimited()))
}

fn plain() -> Report<[u64; 1]> {
    let found = search(None, &small(), Options::default());
    assert!(found.states > 200 && found.traces[..2].iter().all(Option::is_some), "{found:?}");
    found
}

/// The checkpoints of a process, by job, level and worker.
#[derive(Debug, Default)]
struct Store(Mutex<BTreeMap<(u64, usize, usize), Parcel>>);

/// A process with checkpoints that may fail in a given round.
#[derive(Debug)]
struct Process<'a> {
    cluster: &'a dyn Cluster,
    store: &'a Store,
    fault: Option<(usize, Stop)>,
    stamps: Mutex<Vec<Stamp>>,
    searches: Mutex<Vec<u64>>,
}

impl<'a> Process<'a> {
    fn new(cluster: &'a dyn Cluster, stores: &'a [Store; 3]) -> Self {
        Process {
            cluster,
            store: &stores[cluster.shape().process],
            fault: None,
            stamps: Mutex::default(),
            searches: Mutex::default(),
        }
    }

    fn rounds(&self) -> usize {
        self.stamps.lock().unwrap().len()
    }
}

impl Cluster for Process<'_> {
    fn shape(&self) -> Shape {
        self.cluster.shape()
    }

    fn exchange(
        &self,
        stamp: Stamp,
        parcels: Vec<Vec<Parcel>>,
        budget: &Budget,
    ) -> Result<Vec<Vec<Parcel>>, Stop> {
        let fault = self.fault.filter(|(round, _)| self.rounds() >= *round);
        if let Some((round, Stop::Lost)) = fault
            && self.rounds() > round
        {
            return Err(Stop::Lost);
        }
        self.stamps.lock().unwrap().push(stamp);
        let got = self.cluster.exchange(stamp, parcels, budget);
        match fault {
            // It fails after sending, so the others advance one more round and may save one more level.
            Some((_, Stop::Lost)) => return Err(Stop::Lost),
            Some((_, stop)) => budget.switch.stop(stop),
            None => {}
        }
        got
    }

    fn checkpoints(&self) -> Option<&dyn Checkpoints> {
        Some(self)
    }
}

impl Checkpoints for Process<'_> {
    fn register(&self, job: u64) -> usize {
        let mut searches = self.searches.lock().unwrap();
        let earlier = searches.iter().filter(|other| **other == job).count();
        searches.push(job);
        earlier
    }

    fn levels(&self, job: u64) -> usize {
        let kept = self.store.0.lock().unwrap();
        let is_kept =
            |level: &usize| (0..self.shape().workers).all(|worker| kept.contains_key(&(job, *level, worker)));
        (0..kept.len()).take_while(is_kept).count()
    }

    fn save(
        &self,
        job: u64,
        level: usize,
        worker: usize,
        words: &mut dyn Iterator<Item = &[u64]>,
    ) -> Result<(), Stop> {
        self.store.0.lock().unwrap().insert((job, level, worker), words.flatten().copied().collect());
        Ok(())
    }

    fn load(&self, job: u64, level: usize, worker: usize) -> Result<Vec<u64>, Stop> {
        self.store.0.lock().unwrap().get(&(job, level, worker)).cloned().ok_or(Stop::Lost)
    }
}

/// Searches the small graph with three processes from `stores`. Returns the report and the number of rounds.
fn resumed(stores: &[Store; 3], options: Options) -> (Report<[u64; 1]>, usize) {
    let all = simulate(3, 2, |cluster| {
        let process = Process::new(cluster, stores);
        (search(Some(Job::of(&process)), &small(), options), process.rounds())
    });
    all.into_iter().all_equal_value().unwrap()
}

fn assert_same<S: State + Debug>(graph: &Graph<S>, depth: Option<usize>, processes: usize, workers: usize) {
    let find = |job: Option<Job<'_>>| {
        explore_on(job, graph, &goals(), &Options { depth, ..Options::default() }, &Budget::unlimited())
    };
    let alone = find(None);
    let stores = Default::default();
    // The second time from the checkpoints of the first.
    for _ in 0..2 {
        let all =
            simulate(processes, workers, |cluster| find(Some(Job::of(&Process::new(cluster, &stores)))));
        all.iter()
            .for_each(|found| assert_eq!(report(graph, found), report(graph, &alone), "{}", graph.seed));
        assert!(all.iter().flat_map(Exploration::own_states).sorted().eq(alone.own_states().sorted()));
    }
}

#[test]
fn all_shapes_and_widths_find_what_one_machine_finds() {
    for (seed, (processes, workers, width, nodes)) in
        (0..).zip(iproduct!(1..=3, 1..=3, [1, 2, 3, 7], [3, 200]))
    {
        let bits = seed as u32 % 5;
        with_width!(width, S => assert_same(&Graph::<S>::new(seed, nodes, bits, width), None, processes, workers));
    }
}

#[test]
fn a_search_ends_at_its_goals_with_the_same_counts_and_traces() {
    let options = Options { stops_at_goals: true, ..Options::default() };
    for (range, end) in [(0..2, End::Reached), (1..2, End::Reached), (2..3, End::Undecided)] {
        let find = |job: Option<Job<'_>>| {
            report(
                &small(),
                &explore_on(job, &small(), &goals()[range.clone()], &options, &Budget::unlimited()),
            )
        };
        assert_eq!(find(None).end, end);
        assert_eq!(simulate(2, 2, |cluster| find(Some(Job::of(cluster)))), vec![find(None); 2]);
    }
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn large_levels_take_several_rounds_and_shards_and_keep_the_sleep_set_rule() {
    let graph = Graph::<[u64; 1]>::new(0, 1, 20, 1);
    let stores = Default::default();
    let find = |max_states, stores| {
        let all = simulate(2, 1, |cluster| {
            let process = Process::new(cluster, stores);
            let options = Options { max_states, ..Options::default() };
            let found = explore_on(Some(Job::of(&process)), &graph, &[], &options, &Budget::unlimited());
            assert!(process.stamps.lock().unwrap().windows(2).any(|pair| pair[0] == pair[1]));
            assert!(found.share.as_ref().unwrap().partitions[0].shard_count() > 1);
            (found.end, found.states(), found.transitions, found.dead, found.levels)
        });
        all.into_iter().all_equal_value().unwrap()
    };
    assert_eq!(find(700_000, &stores).0, End::StateLimit);
    assert!(graph.made.load(Relaxed) < 1 << 20, "each state is made once");
    assert_eq!(find(5_000_000_000, &stores), (End::Exhausted, 1 << 20, 20 << 19, 1, 21));
}

#[test]
fn a_search_that_ends_at_any_round_is_resumed_to_the_same_result() {
    let plain = plain();
    let options = Options::default();
    let (_, rounds) = resumed(&Default::default(), options);
    for (round, stop) in iproduct!(0..rounds, [Stop::Time, Stop::Lost]) {
        let stores = Default::default();
        let all = simulate(3, 2, |cluster| {
            let fault = (cluster.shape().process == round % 3).then_some((round, stop));
            search(Some(Job::of(&Process { fault, ..Process::new(cluster, &stores) })), &small(), options)
        });
        assert!(stop == Stop::Lost || all.iter().all_equal());
        for found in all.iter().filter(|found| round < 2 * plain.counts.2 || **found != plain) {
            assert_eq!(found.end, End::Stopped(stop), "{round}");
            for (goal, trace, right) in itertools::izip!(&found.goals, &found.traces, &plain.traces) {
                assert_eq!(goal.count > 0, trace.is_some());
                assert!(trace.is_none() || trace.as_ref().map(Vec::len) == right.as_ref().map(Vec::len));
            }
        }
        let (found, again) = resumed(&stores, options);
        assert_eq!(found, plain, "{round} {stop}");
        assert!(round < 8 || again < rounds, "it does not begin anew");
    }
}

#[test]
fn the_limit_of_states_is_exact_and_may_be_raised() {
    let plain = plain();
    let stores = Default::default();
    let within = |max_states| resumed(&stores, Options { max_states, ..Options::default() }).0;
    for max_states in [0, 1, 100, plain.states - 1, 50] {
        let found = within(max_states);
        assert_eq!((found.end, found.states), (End::StateLimit, max_states));
    }
    assert_eq!(within(plain.states), plain);
}

#[test]
fn levels_that_were_kept_change_no_result_within_a_lower_limit() {
    let stores = Default::default();
    let states = resumed(&stores, Options::default()).0.states;
    for max_states in (0..12).chain((12..states).step_by(states / 10)) {
        let options = Options { max_states, ..Options::default() };
        assert_eq!(resumed(&stores, options).0, resumed(&Default::default(), options).0, "{max_states}");
    }
}

#[test]
#[cfg_attr(not(feature = "thorough"), ignore = "thorough")]
fn within_any_limit_of_states_all_shapes_reach_what_one_machine_reaches() {
    let mut in_the_last_level = 0;
    for (seed, stops_at_goals) in iproduct!(0..6, [false, true]) {
        let graph = Graph::<[u64; 1]>::new(seed, 60, seed as u32 % 3, 1);
        let find = |job: Option<Job<'_>>, max_states| {
            let options = Options { max_states, stops_at_goals, ..Options::default() };
            report(&graph, &explore_on(job, &graph, &goals()[..2], &options, &Budget::unlimited()))
        };
        let whole = find(None, usize::MAX);
        for max_states in 1..whole.states.min(70) {
            let all = [(1, 1), (3, 2)].into_iter().flat_map(|(processes, workers)| {
                simulate(processes, workers, |cluster| find(Some(Job::of(cluster)), max_states))
            });
            let alone = find(None, max_states);
            let shared = { all }.all_equal_value().unwrap();
            assert_eq!((shared.states, shared.counts.2), (alone.states, alone.counts.2));
            assert_eq!(shared.counts.1, shared.goals[0].count, "a witness is counted once");
            let is_over = stops_at_goals && shared.traces.iter().all(Option::is_some);
            assert_eq!(shared.end, if is_over { End::Reached } else { End::StateLimit });
            for (one, trace, right) in itertools::izip!(&alone.traces, &shared.traces, &whole.traces) {
                assert!(trace == right || one.is_none() && trace.is_none(), "{seed} {max_states}");
                in_the_last_level += usize::from(one.as_ref().map(Vec::len) == Some(alone.counts.2));
            }
        }
    }
    assert!(in_the_last_level > 10);
}

#[test]
fn bounded_runs_reach_the_levels_up_to_the_bound() {
    let whole = explore_on(None, &small(), &[], &Options::default(), &Budget::unlimited());
    for depth in 0..whole.levels + 1 {
        let graph = small();
        let max_states = (0..=depth).map(|level| whole.visited.level_len(level)).sum();
        let found = search(None, &graph, Options { max_states, depth: Some(depth), ..Options::default() });
        assert_eq!((found.end, found.states), (End::Exhausted, max_states));
        let near = plain().traces.into_iter().map(|trace| trace.filter(|trace| trace.len() <= depth + 1));
        assert!(near.eq(found.traces));
        assert_same(&graph, Some(depth), 2, 2);
    }
}

#[test]
fn full_memory_in_one_process_ends_all() {
    let plain = plain();
    let mut levels = Vec::new();
    for bytes in (0..8_000).step_by(200) {
        let stores = Default::default();
        let all = simulate(3, 2, |cluster| {
            let options =
                Options { memory: (cluster.shape().process == 1).then_some(bytes), ..Options::default() };
            search(Some(Job::of(&Process::new(cluster, &stores))), &small(), options)
        });
        let found = all.into_iter().all_equal_value().unwrap();
        if found != plain {
            assert_eq!(found.end, End::Stopped(Stop::Memory));
            levels.push(found.counts.2);
        }
        assert_eq!(resumed(&stores, Options::default()).0, plain);
    }
    assert!(levels.iter().unique().count() > 2, "{levels:?}");
}

#[test]
fn successors_left_out_in_one_process_end_all_and_are_not_kept() {
    let plain = plain();
    let options = Options::default();
    for (_, state) in plain.traces[0].clone().unwrap() {
        let stores = Default::default();
        let all = simulate(3, 2, |cluster| {
            search(
                Some(Job::of(&Process::new(cluster, &stores))),
                &Graph { cut_at: Some(state), ..small() },
                options,
            )
            .end
        });
        assert_eq!(all, [End::StateLimit; 3]);
        assert_eq!(resumed(&stores, options).0, plain);
    }
}

#[test]
fn different_jobs_get_no_result_and_end_what_follows() {
    let all = simulate(3, 1, |cluster| {
        let job = Job::of(cluster).part(cluster.shape().process == 2);
        let budget = Budget::unlimited();
        (explore_on(Some(job), &small(), &goals(), &Options::default(), &budget).end, budget.check())
    });
    assert_eq!(all, [(End::Stopped(Stop::Lost), Err(Stop::Lost)); 3]);
}

#[test]
fn a_withdrawing_process_reports_its_reason() {
    simulate(3, 2, |cluster| {
        let job = Job::of(cluster);
        let options = Options::default();
        match cluster.shape().process {
            1 => job.withdraw(Stop::Memory, &Budget::unlimited()),
            _ => assert_eq!(search(Some(job.part(1)), &small(), options).end, End::Stopped(Stop::Memory)),
        }
        assert_eq!(search(Some(job.part(2)), &small(), options), plain());
    });
}

#[test]
fn dealt_states_come_to_their_owners_once() {
    let state = |number: u64| Wide::from_words(&[number; 100]);
    let all = simulate(3, 2, |cluster| {
        let shape = cluster.shape();
        let mut got = Vec::new();
        let own = [0..0, 0..10, 10..6_000][shape.process].clone();
        Job::of(cluster).deal(own.map(state), |state| got.push(state), &Budget::unlimited()).unwrap();
        assert!(got.iter().all(|state| cluster::owner(shape, state) / shape.workers == shape.process));
        got
    });
    assert!(all.into_iter().flatten().sorted().eq((0..6_000).map(state)));
}

#[test]
fn a_run_never_resumes_from_its_own_checkpoints() {
    let stores = Default::default();
    simulate(3, 2, |cluster| {
        let process = Process::new(cluster, &stores);
        search(Some(Job::of(&process)), &small(), Options::default());
        let rounds = process.rounds();

        search(Some(Job::of(&process)), &small(), Options::default());
        assert_eq!(process.rounds(), 2 * rounds);
    });
}
