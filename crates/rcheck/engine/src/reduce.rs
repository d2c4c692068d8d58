//! Symmetry reduction, for systems with many interchangeable instances.
//!
//! A property is split into [`parts`]. Each part is decided on the *quotient* in which the instances that it
//! does not name are kept sorted ([`symmetry`](crate::symmetry)). A run of the quotient is lifted, so callers
//! see only runs of the system. If this is inconclusive (after a runtime error or an unfair counterexample),
//! the unreduced system is searched.

use paramcheck_explicit::breadth_first::breadth_first;
use paramcheck_explicit::candidate::{is_fair, satisfies, step_letter};
use paramcheck_explicit::lift::lift;
use paramcheck_explicit::ltl::{is_safety, ltl};
use paramcheck_explicit::random::random_run;
use paramcheck_explicit::result::{Incomplete, Limits, Run, SearchResult};
use paramcheck_explicit::stored::Stored;
use paramcheck_explicit::system::{Action, Goal, Packed, State};
use paramcheck_rcheck_model::model::{Formula, InstanceId, Observation};
use paramcheck_temporal::system::Fairness;

use crate::atoms::{Checked, Property};
use crate::engine::{Engine, Space};
use crate::symmetry::Classes;

mod parts;

/// The minimum class size for which quotients are used.
const LEAST_ALIKE: usize = 4;
/// A part that names more instances than this is first tried on random runs, because its automaton may be
/// exponential in their number.
const MAX_NAMED: usize = 3;
/// The number of random runs that are tried.
const RANDOM_RUNS: u64 = 8;
/// The maximum size of the step cache, in bytes. The cache pays off for a large automaton and few states.
const MAX_STORED: usize = 16 << 20;

/// The size of a state space.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// The number of initial states.
    pub initial: usize,
    /// The number of states.
    pub states: usize,
    /// The number of pairs of states with a step from the first to the second.
    pub transitions: usize,
    /// The number of states without a step.
    pub deadlocks: usize,
    /// The number of states with a runtime error.
    pub faults: usize,
}

/// The result of an exhaustive search.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Explored {
    /// The size of the state space, or of its quotient.
    pub counts: Counts,
    /// A shortest run to a state without steps.
    pub deadlock: Option<Run>,
    /// A shortest run to a state with a runtime error.
    pub fault: Option<Run>,
    /// The reason why states are missing.
    pub incomplete: Option<Incomplete>,
}

impl Space<'_> {
    /// Explores all states. The name of the job in `limits` must determine the system.
    pub fn explore(&self, limits: &Limits<'_>) -> Explored {
        let job = limits.job.map(|job| job.part(("states", &self.classes().members)));
        let mut found =
            breadth_first(self, &[Goal::of_dead(|_| true).optional()], &Limits { job, ..*limits });
        let counts = Counts {
            initial: self.engine.initial().len(),
            states: found.states,
            transitions: found.transitions as usize,
            deadlocks: found.dead as usize,
            faults: found.faulty as usize,
        };
        let deadlock = found.goals[0].run.take();
        let fault = found.fault.map(|fault| fault.run);
        Explored { counts, deadlock, fault, incomplete: found.incomplete }
    }

    /// Lifts a run of this quotient. For `is_alike`, see [`lift`].
    fn lift(&self, run: &Run, is_alike: impl FnMut(usize, &Packed, Action) -> bool) -> Option<Run> {
        let mut keys = Vec::new();
        let representative = |mut state: Packed| {
            self.classes().sort(&self.engine.machine, state.words_mut(), &mut keys);
            state
        };
        lift(&self.engine.space(self.budget), run, representative, is_alike)
    }
}

/// Decides properties of one system, up to symmetry.
#[derive(Debug)]
pub struct Reducer<'a> {
    engine: &'a Engine<'a>,
    classes: Classes,
    /// The number of states that the largest exhaustive search has generated.
    pub states: usize,
    /// An upper bound on the number of states in any search.
    pub most_states: usize,
    /// Whether the latest [`check`](Reducer::check) needed a search that cannot be distributed over a
    /// cluster.
    pub is_alone: bool,
}

impl<'a> Reducer<'a> {
    /// Creates a reducer that uses symmetry if at least [`LEAST_ALIKE`] instances are interchangeable.
    pub fn new(engine: &'a Engine<'a>) -> Reducer<'a> {
        let pays = engine.alike.members.iter().any(|class| class.len() >= LEAST_ALIKE);
        let classes = if pays { engine.alike.clone() } else { Classes::default() };
        let states = engine.initial().len();
        Reducer { engine, classes, states, most_states: states, is_alone: false }
    }

    /// Decides whether the fair runs satisfy a formula. The name of the job in `limits` must determine the system.
    pub fn check(
        &mut self,
        formula: &Formula,
        observations: &[Observation],
        fairness: Fairness,
        limits: &Limits<'_>,
    ) -> SearchResult {
        self.is_alone = false;
        self.by_parts(formula, observations, fairness, limits).unwrap_or_else(|| {
            let property = &Property::new(self.engine, formula, observations);
            self.search(&Checked { space: self.engine.space(limits.budget), property, fairness }, limits)
        })
    }

    fn search(&mut self, checked: &Checked<'_>, limits: &Limits<'_>) -> SearchResult {
        let Checked { space, property, .. } = checked;
        // A search that is not shared may end differently in each process, so later ones are not shared either.
        let job = limits.job.filter(|_| !self.is_alone);
        let job = job.map(|job| job.part((property.identity(), &space.classes().members)));
        let formula = property.formula();
        let limits = &Limits { job, counts_frontier: true, ..*limits };
        // A cache would make the threads of a safety search take turns. Properties share none, because an atom without
        // a value is a fault of its state, which must not affect other properties.
        let report = if is_safety(formula) {
            ltl(checked, formula, limits)
        } else {
            let room = limits.memory.map_or(MAX_STORED, |memory| MAX_STORED.min(memory / 4));
            ltl(&Stored::new(checked, room), formula, limits)
        };
        self.is_alone |= report.depth.is_none() && report.pairs > 0;
        self.most_states = self.most_states.max(report.states);
        if report.result == SearchResult::Holds {
            self.states = self.states.max(report.states);
        }
        report.result
    }

    /// Decides the formula part by part. Returns `None` if the reduced searches are inconclusive.
    fn by_parts(
        &mut self,
        formula: &Formula,
        observations: &[Observation],
        fairness: Fairness,
        limits: &Limits<'_>,
    ) -> Option<SearchResult> {
        self.classes.members.first()?;
        let space = self.engine.space(limits.budget);
        let mut result = SearchResult::Holds;
        for part in parts::parts(formula, observations, &self.classes) {
            let property = &Property::new(self.engine, &part.formula, observations);
            match self.part(&Checked { space, property, fairness }, &part.named, limits)? {
                SearchResult::Holds => {}
                // Another part may still be violated.
                open @ SearchResult::Unknown(Incomplete::States | Incomplete::Formula) => result = open,
                SearchResult::Fault(_) | SearchResult::Unknown(Incomplete::Steps) => return None,
                result => return Some(result),
            }
        }
        Some(result)
    }

    /// Decides a part that names these instances. Returns `None` if its counterexample is not fair.
    fn part(
        &mut self,
        checked: &Checked<'_>,
        named: &[InstanceId],
        limits: &Limits<'_>,
    ) -> Option<SearchResult> {
        for seed in (1..=RANDOM_RUNS).take_while(|_| named.len() > MAX_NAMED) {
            if let Some(run) = random_run(checked, self.engine.initial().next()?, seed, limits.budget)
                && satisfies(checked, checked.property.formula(), &run) == Some(false)
                && is_fair(checked, &run)
            {
                return Some(SearchResult::Violated(run));
            }
        }
        let quotient = &self.engine.quotient(self.classes.without(named), limits.budget).ok()?;
        // A quotient permutes instances, so it cannot show which one starves. But a property that holds in
        // all runs also holds in the fair runs.
        let space = Space { quotient, ..checked.space };
        let reduced = Checked { space, fairness: Fairness::None, ..*checked };
        let run = match self.search(&reduced, limits) {
            SearchResult::Violated(run) => run,
            result => return Some(result),
        };
        let has_same_letter = |position: usize, from: &Packed, action| {
            let (state, wanted) = &run.positions[position];
            let wanted = wanted.and_then(|wanted| step_letter(&reduced, state, wanted));
            wanted.is_some() && step_letter(checked, from, action) == wanted
        };
        space.lift(&run, has_same_letter).filter(|run| is_fair(checked, run)).map(SearchResult::Violated)
    }

    /// Like [`Space::explore`], but the counts may be those of a quotient.
    pub fn explore(&mut self, limits: &Limits<'_>) -> Explored {
        let whole = self.engine.space(limits.budget);
        let reduced = || {
            self.classes.members.first()?;
            let space =
                Space { quotient: &self.engine.quotient(self.classes.clone(), limits.budget).ok()?, ..whole };
            let mut explored = space.explore(limits);
            for run in explored.deadlock.iter_mut().chain(&mut explored.fault) {
                *run = space.lift(run, |_, _, _| true)?;
            }
            Some(explored)
        };
        let explored = reduced().unwrap_or_else(|| whole.explore(limits));
        self.states = self.states.max(explored.counts.states);
        self.most_states = self.most_states.max(self.states);
        explored
    }
}
