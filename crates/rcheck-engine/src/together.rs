//! Searches by several processes: all states here, safety properties in [`safety`].
//!
//! The numbers that an [`Engine`] gives to states mean nothing in another process. So what is searched is a
//! [`Graph`] of packed words, whose actions are positions among the steps of a state. Each worker makes steps by a
//! small engine of its own that soon forgets them. A trace is then followed in the engine that was asked.

use std::marker::PhantomData;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};

use paramcheck_explore::breadth_first::{End, SearchOptions, explore_on};
use paramcheck_explore::cluster::Job;
use paramcheck_explore::legacy::TransitionSystem;
use paramcheck_explore::system::{Goal, State};
use paramcheck_explore::with_width;
use paramcheck_text::limits::Budget;

use super::{Counts, Engine, Explored, Halt, Incomplete, Question, Way};

pub(super) mod safety;

use safety::Monitor;

/// The states of an engine, or their product with a monitor. One type for both: the search is compiled for each.
struct Graph<'g, 'a, S> {
    engine: &'g Engine<'a>,
    monitor: Option<&'g Monitor<'g, 'a>>,
    is_cut: AtomicBool,
    state: PhantomData<fn() -> S>,
}

/// What a worker makes steps with.
#[derive(Default)]
struct Scratch<'a> {
    engine: Option<Engine<'a>>,
    question: Option<Question<'a>>,
    /// States, each with an action that leads there.
    targets: Vec<(u32, u32)>,
}

impl<'g, 'a, S> Graph<'g, 'a, S> {
    fn new(engine: &'g Engine<'a>, monitor: Option<&'g Monitor<'g, 'a>>) -> Self {
        Graph { engine, monitor, is_cut: AtomicBool::new(false), state: PhantomData }
    }
}

impl<'a, S: State> TransitionSystem for Graph<'_, 'a, S> {
    type State = S;
    type Scratch = Scratch<'a>;

    fn initial(&self) -> Vec<S> {
        let states = self.engine.initial().iter().map(|state| self.engine.states.get(*state));
        match self.monitor {
            None => states.map(S::from_words).collect(),
            Some(monitor) => states.flat_map(|words| monitor.initial(words)).collect(),
        }
    }

    fn successors(
        &self,
        state: &S,
        _: Option<u32>,
        scratch: &mut Scratch<'a>,
        each: &mut impl FnMut(u32, S),
    ) -> usize {
        let Scratch { engine, question, targets } = scratch;
        let engine = engine.get_or_insert_with(|| self.engine.forgetful());
        if let Some(monitor) = self.monitor {
            return monitor.successors(state, engine, question, each);
        }
        targets.clear();
        match engine.enter(state.words()).and_then(|state| engine.steps(state)) {
            Ok(steps) => targets.extend(steps.iter().map(|(_, target)| *target).zip(0..)),
            Err(Halt::Fault) => {}
            Err(Halt::TooMany | Halt::Full | Halt::Stopped(_)) => self.is_cut.store(true, Ordering::Relaxed),
        }
        // A transition is a pair of states.
        targets.sort_unstable();
        targets.dedup_by_key(|(target, _)| *target);
        targets.sort_unstable_by_key(|(_, action)| *action);
        targets.iter().for_each(|(target, action)| each(*action, S::from_words(engine.states.get(*target))));
        targets.len()
    }

    fn is_cut(&self) -> bool {
        self.is_cut.load(Ordering::Relaxed)
    }

    fn weight(&self) -> usize {
        self.engine.machine.units.len().pow(2)
    }
}

impl Engine<'_> {
    /// As [`Engine::explore`], together with the other processes of `job` where there is one. The ways are as
    /// short, but may be others.
    pub fn explore_on(
        &mut self,
        job: Option<Job<'_>>,
        max_states: usize,
        memory: Option<usize>,
        budget: &Budget,
    ) -> Explored {
        let Some(job) = job else { return self.explore(max_states, memory, budget) };
        let job = job.part(("states", &self.classes.members));
        let options = SearchOptions { max_states, memory, ..SearchOptions::default() };
        with_width!(self.machine.layout.words(), S => self.explore_as::<S>(job, &options, budget))
    }

    fn explore_as<S: State>(&mut self, job: Job<'_>, options: &SearchOptions, budget: &Budget) -> Explored {
        let graph = Graph::<S>::new(self, None);
        let judge = Mutex::new(self.forgetful());
        let halt = &|state: &S| {
            let mut judge = judge.lock().unwrap_or_else(PoisonError::into_inner);
            judge.enter(state.words()).and_then(|state| judge.steps(state)).err()
        };
        let goals = [None, Some(Halt::Fault), Some(Halt::TooMany)]
            .map(|why| Goal::of_dead(move |state| halt(state) == why));
        let found = explore_on(Some(job), &graph, &goals, options, budget);
        let [deadlocks, faults, too_many] = [0, 1, 2].map(|goal| found.goals[goal].count as usize);
        let traces = [0, 1].map(|goal| found.trace_to_goal(&graph, goal, 1));
        let ways = traces.map(|trace| trace.map(|trace| self.way_along(&trace[0].1, &trace)).transpose());
        let incomplete = match found.end {
            End::Stopped(stop) => Some(Incomplete::Stopped(stop)),
            _ if too_many > 0 => Some(Incomplete::TooMany),
            End::Exhausted if ways.iter().all(Result::is_ok) => None,
            _ => Some(Incomplete::States),
        };
        let [deadlock, fault] = ways.map(Result::unwrap_or_default);
        let (initial, transitions) = (self.initial().len(), found.transitions as usize);
        let counts = Counts { initial, states: found.states(), transitions, deadlocks, faults };
        Explored { counts, deadlock, fault, incomplete }
    }

    /// The way from a state by the actions of a trace; it ends early in a state without steps.
    fn way_along<S: State>(&mut self, first: &S, trace: &[(Option<u32>, S)]) -> Result<Way, Halt> {
        let mut way = Way { steps: Vec::new(), last: self.number(first.words())? };
        for action in trace.iter().filter_map(|(action, _)| *action) {
            let Some(&(executed, target)) = self.steps(way.last)?.get(action as usize) else { break };
            way.steps.push((std::mem::replace(&mut way.last, target), executed));
        }
        Ok(way)
    }
}
