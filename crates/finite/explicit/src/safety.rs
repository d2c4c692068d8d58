//! Safety properties: a shortest run after which a monitor has accepted, whatever follows.
//!
//! This is breadth-first search in the product, so it runs on several threads and on a cluster. Fairness does not
//! matter, because every finite run can be continued fairly (Kupferman and Vardi, *Model checking of safety
//! properties*, FMSD 19, 2001).

use std::ops::ControlFlow;

use paramcheck_base::limits::Stop;
use paramcheck_temporal::system::End;
use rustc_hash::FxHashSet;

use crate::breadth_first::{Reached, Source, VIOLATION, Worker, search};
use crate::distinct::distinct;
use crate::novelty::Feature;
use crate::product::{Cursor, Product};
use crate::result::{Fault, Incomplete, Limits, Report, Run, SearchResult};
use crate::system::{Action, Expanded, Hints, Packed, State, StateGoal};

/// The action by which a dead state repeats.
const REPEAT: Action = Action::MAX;

/// Searches for a shortest run to a pair in which the monitor [`is_violated`](crate::monitor::Monitor::is_violated).
pub fn bad_prefix(product: &Product<'_>, limits: &Limits<'_>) -> Report {
    let mut report = bad_prefix_of_pairs(product, limits);
    if let SearchResult::Violated(run) = &mut report.result {
        *run = product.project(run);
    }
    report
}

/// Like [`bad_prefix`], but a counterexample is a run of the product.
pub(crate) fn bad_prefix_of_pairs(product: &Product<'_>, limits: &Limits<'_>) -> Report {
    let goals = vec![StateGoal::of_halt(|halt| halt == VIOLATION)];
    let mut reached = match limits.depth {
        Some(_) => search(&FreeRepeats(product), goals, limits),
        None => search(product, goals, limits),
    };
    if limits.depth.is_some()
        && let Some(run) = reached.goals[0].run.as_mut()
    {
        let last = run.positions[run.positions.len() - 1].0.words();
        if product.cursor().successors(last, None, &mut |_, _| ControlFlow::Continue(())).halt
            != Some(VIOLATION)
        {
            run.end = End::Stops;
        }
    }

    let pairs = reached.states;
    let mut states = reached.states;
    let is_preferred = limits.prefers_faults && reached.fault.is_some();
    let incomplete = reached.incomplete.filter(|reason| !is_preferred || *reason != Incomplete::States);
    let result = match (reached.goals[0].run.take(), incomplete, reached.fault.take()) {
        (Some(run), ..) => SearchResult::Violated(without_repeats(run)),
        (None, Some(incomplete), _) => SearchResult::Unknown(incomplete),
        (None, None, Some(fault)) => SearchResult::Fault(Fault {
            run: Run { end: End::Open, ..product.project(&without_repeats(fault.run)) },
            ..fault
        }),
        (None, None, None) if product.monitor.is_history() => SearchResult::Holds,
        (None, None, None) => match count_states(product, &reached, limits) {
            Ok(count) => {
                states = count;
                SearchResult::Holds
            }
            Err(stop) => SearchResult::Unknown(stop.into()),
        },
    };
    Report { result, states, pairs, depth: Some(reached.depth) }
}

fn without_repeats(mut run: Run) -> Run {
    for (_, action) in &mut run.positions {
        action.take_if(|action| *action == REPEAT);
    }
    run
}

/// The number of the system's states in the pairs and frontiers of all processes.
fn count_states(product: &Product<'_>, reached: &Reached, limits: &Limits<'_>) -> Result<usize, Stop> {
    let frontier = product.take_frontier();
    let contribution =
        vec![u64::from(!frontier.is_empty() || reached.own_states().any(|pair| product.has_history(pair)))];
    let all = match limits.job {
        Some(job) => job.part("history").gather(Ok(contribution), limits.budget)?.concat(),
        None => contribution,
    };
    if !all.contains(&1) {
        return Ok(reached.states);
    }
    distinct(
        limits.job.map(|job| job.part("states")),
        reached.own_states().map(|pair| product.state(pair)).chain(frontier),
        limits.budget,
    )
}

/// A product, or its cursor, that follows all repetitions of a dead state at once. They are not steps, so a bound on
/// the depth must not count them.
struct FreeRepeats<T>(T);

impl Source for FreeRepeats<&Product<'_>> {
    fn initial(&self) -> Vec<Packed> {
        Source::initial(self.0)
    }

    fn hints(&self) -> Hints {
        self.0.hints
    }

    fn worker(&self) -> Box<dyn Worker + Send + '_> {
        Box::new(FreeRepeats(self.0.cursor()))
    }

    fn features(&self, pair: &[u64], features: &mut Vec<Feature>) {
        self.0.pair_features(pair, features);
    }
}

impl Worker for FreeRepeats<Cursor<'_>> {
    fn successors(
        &mut self,
        from: &[u64],
        last: Option<Action>,
        each: &mut (dyn FnMut(Action, &[u64]) -> ControlFlow<()> + '_),
    ) -> Expanded {
        let mut open = Vec::new();
        let expanded = self.0.successors(from, last, &mut |action, pair| {
            open.extend((action == REPEAT).then(|| Packed::from_words(pair)));
            each(action, pair)
        });

        let mut seen = FxHashSet::default();
        while let Some(pair) = open.pop() {
            let mut follow = |action, target: &[u64]| {
                open.extend((action == REPEAT).then(|| Packed::from_words(target)));
                ControlFlow::Continue(())
            };
            if seen.insert(pair.clone())
                && self.0.successors(pair.words(), None, &mut follow).halt == Some(VIOLATION)
            {
                return Expanded::halted(VIOLATION);
            }
        }
        expanded
    }
}

impl Source for Product<'_> {
    fn initial(&self) -> Vec<Packed> {
        let mut pairs = Vec::new();
        let mut cursor = self.cursor();
        self.initial_pairs(|pair| pairs.push(Packed::from_words(pair)));
        if self.monitor.is_history() {
            for pair in &mut pairs {
                cursor.arrive(pair.words_mut());
            }
        }
        pairs
    }

    fn hints(&self) -> Hints {
        self.hints
    }

    fn worker(&self) -> Box<dyn Worker + Send + '_> {
        Box::new(self.cursor())
    }

    fn features(&self, pair: &[u64], features: &mut Vec<Feature>) {
        self.pair_features(pair, features);
    }
}

impl Worker for Cursor<'_> {
    fn is_violation(&mut self, pair: &[u64]) -> bool {
        self.enter(pair) && self.is_violated(pair)
    }

    fn successors(
        &mut self,
        from: &[u64],
        _: Option<Action>,
        each: &mut (dyn FnMut(Action, &[u64]) -> ControlFlow<()> + '_),
    ) -> Expanded {
        if self.enter(from) {
            if self.is_violated(from) {
                return Expanded::halted(VIOLATION);
            }
            self.expand(from);
            if self.product.monitor.is_history() {
                self.arrive_at_targets();
            }
        }
        let edges = &self.edges;
        let _ = edges
            .list
            .iter()
            .enumerate()
            .try_for_each(|(at, edge)| each(edge.action.unwrap_or(REPEAT), edges.target(at)));
        Expanded { enabled: edges.list.len(), halt: edges.halt, extra_work: 0 }
    }
}
