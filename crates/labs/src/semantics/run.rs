//! Runs as evidence, and their replay by the rules: what was found by other means is believed when the rules
//! have gone the same way.
//!
//! In: a [`Run`], stores with the steps between them. Out: the states that the rules come through, or the
//! first step that they do not make. A store may belong to several states, which differ in what is left to
//! do; of these the ways to the last state are kept.

use std::collections::BTreeSet;

use paramcheck_reference::graph::Graph;
use paramcheck_reference::starved;
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::source::Span;

use super::evaluate::Value;
use super::explore::holds_in;
use super::step::{Fairness, Label, Rules, State, Stepper};
use super::store::Store;
use crate::model::{AgentId, System};
use crate::number::Fault;

/// A run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The values in the beginning.
    pub initial: Vec<Value>,
    /// The steps, and the stores after them.
    pub steps: Vec<(Label, Store)>,
}

/// How a run ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ending {
    /// It goes on, or whether it does is of no matter.
    Open,
    /// Nothing can happen any more.
    Stuck,
    /// It comes back to the state before the step of this number, from 0.
    BackTo(usize),
    /// One more step leaves the language.
    Fault(Label, Fault),
}

/// A run that violates a property.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The run.
    pub run: Run,
    /// How it ends.
    pub ending: Ending,
    /// Of what can always still be reached: how many states were searched from the end of the run.
    pub searched: Option<usize>,
}

/// Why a run is none.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoRun {
    /// An assumption does not allow these values in the beginning, or they are no initial values.
    Initial,
    /// The rules do not make the step of this number, from 0.
    Step(usize),
    /// It does not end so.
    Ending,
    /// A step has too many outcomes: whether it is a run is not known.
    TooMuch,
    /// The budget is exhausted: whether it is a run is not known.
    Stopped(Stop),
}

/// The most outcomes of an agent's choices in a state that a replay looks at.
pub const MAX_OUTCOMES: usize = 1 << 20;

/// The most values that are made for all outcomes of a replay together: some seconds of work.
const MAX_MADE: u64 = 1 << 30;

/// The cost of one unit of work on terms, in values created. Terms are kept until the end of a replay.
const TERM_COST: u64 = 1 << 9;

/// A run that the rules have gone through.
#[derive(Debug)]
pub struct Replayed<'a> {
    /// Its states, the initial one first.
    pub states: Vec<State>,
    /// All states that are possible at each position.
    layers: Vec<Vec<Reached>>,
    stepper: Stepper<'a>,
}

/// A state that is possible at some position of a run.
#[derive(Debug)]
struct Reached {
    state: State,
    /// The position of its predecessor in the previous layer.
    parent: usize,
}

/// What lies behind the end of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Behind {
    /// So many states, all of them as wanted, and no step leads out of them.
    Closed(usize),
    /// One that is not as wanted, whichever way the run went.
    Other,
    /// More than could be looked at.
    TooMuch,
}

impl Replayed<'_> {
    /// Where what an agent does in the step of this number, from 0, is written; messages are nowhere.
    pub fn place(&mut self, step: usize, label: &Label) -> Option<Span> {
        let (before, after) = (self.states.get(step)?, self.states.get(step + 1)?);
        self.stepper.place_of(before, label, &Ok(after.clone()))
    }

    /// Where the step of this agent is written that leads out of the language from the end of the run.
    pub fn fault_place(&mut self, label: &Label, fault: Fault) -> Option<Span> {
        self.stepper.place_of(self.states.last()?, label, &Err(fault))
    }

    /// What lies behind the end of the run: a closed set of states as wanted, of at most so many. A run that may
    /// have gone several ways is left to one behind which such a set lies.
    pub fn behind(&mut self, most: usize, budget: &Budget, is_such: impl Fn(&Store) -> bool) -> Behind {
        let ends: Vec<State> =
            self.layers.last().into_iter().flatten().map(|end| end.state.clone()).collect();
        let mut found = Behind::Other;
        let own = self.stepper.control().budget.clone();
        self.stepper.set_budget(budget);
        for (number, end) in ends.into_iter().enumerate() {
            match closed(&mut self.stepper, end, most, budget, &is_such) {
                Behind::Other => {}
                Behind::TooMuch => found = Behind::TooMuch,
                Behind::Closed(states) => {
                    self.states = way(&self.layers, number);
                    found = Behind::Closed(states);
                    break;
                }
            }
        }
        self.stepper.set_budget(&own);
        found
    }
}

/// The set of all states that can be reached from one: closed, if all were looked at.
fn closed(
    stepper: &mut Stepper<'_>,
    from: State,
    most: usize,
    budget: &Budget,
    is_such: impl Fn(&Store) -> bool,
) -> Behind {
    let mut pace = budget.pace();
    let graph = Graph::explore([from], most, |state, each| {
        if !is_such(&state.store) {
            return Err(Behind::Other);
        }
        if stepper.is_cut() || pace().is_err() {
            return Err(Behind::TooMuch);
        }
        for next in stepper.successors(state).into_iter().filter_map(|(_, outcome)| outcome.ok()) {
            each((), next);
        }
        Ok(())
    });
    match graph {
        // With outcomes that were not looked at, others may lie behind.
        Ok(_) if stepper.is_cut() => Behind::TooMuch,
        Ok(graph) => Behind::Closed(graph.states.len()),
        Err(cut) => cut.into_error(Behind::TooMuch),
    }
}

/// Goes through a run by the rules. Its states, the initial one first.
///
/// # Errors
/// It is no run.
pub fn replay(system: &System, rules: Rules, run: &Run, ending: &Ending) -> Result<Vec<State>, NoRun> {
    replay_all(system, rules, run, ending, &Budget::unlimited()).map(|replayed| replayed.states)
}

/// Like [`replay`], but stops when `budget` is exhausted, and returns more than the states.
///
/// # Errors
/// It is no run, or that is not known.
pub fn replay_all<'a>(
    system: &'a System,
    rules: Rules,
    run: &Run,
    ending: &Ending,
    budget: &Budget,
) -> Result<Replayed<'a>, NoRun> {
    let allowed = |(value, initial): (&Value, &crate::model::Initial)| initial.has(*value);
    let assumed = |formula| holds_in(system, formula, &run.initial, &rules) == Ok(true);
    let has_values = run.initial.len() == system.initial.len()
        && run.initial.iter().zip(&system.initial).all(allowed)
        && system.assumptions.iter().all(|one| assumed(&one.formula));
    if !has_values {
        return Err(NoRun::Initial);
    }
    let mut stepper = Stepper::limited(system, rules, MAX_OUTCOMES).within(budget);
    let undecided = |stepper: &Stepper<'_>| stepper.stop().map_or(NoRun::TooMuch, NoRun::Stopped);
    let mut layers: Vec<Vec<Reached>> =
        vec![vec![Reached { state: stepper.initial(run.initial.clone()), parent: 0 }]];
    for (number, (label, store)) in run.steps.iter().enumerate() {
        let mut next: Vec<Reached> = Vec::new();
        for (parent, Reached { state, .. }) in layers[number].iter().enumerate() {
            budget.check().map_err(NoRun::Stopped)?;
            if is_overworked(&stepper) {
                return Err(NoRun::TooMuch);
            }
            for outcome in
                stepper.outcomes(state, label, &|one| one.as_ref().is_ok_and(|one| one.store == *store))
            {
                if let Ok(state) = outcome
                    && !next.iter().any(|known| known.state == state)
                {
                    next.push(Reached { state, parent });
                }
            }
        }
        if next.is_empty() {
            return Err(if stepper.is_cut() { undecided(&stepper) } else { NoRun::Step(number) });
        }
        layers.push(next);
    }
    let ways = layers[run.steps.len()].len();
    let mut all = (0..ways).map(|end| way(&layers, end));
    let labels: Vec<&Label> = run.steps.iter().map(|(label, _)| label).collect();
    let found = all.find(|states| ends_so(&mut stepper, rules.fairness, states, &labels, ending));
    match found {
        Some(states) => Ok(Replayed { states, layers, stepper }),
        None if is_overworked(&stepper) || stepper.is_cut() => Err(undecided(&stepper)),
        None => Err(NoRun::Ending),
    }
}

/// Whether a replay has taken all the work that it may.
fn is_overworked(stepper: &Stepper<'_>) -> bool {
    let outcomes = stepper.tried().saturating_mul(stepper.cost() as u64);
    outcomes.saturating_add(stepper.control_work().saturating_mul(TERM_COST)) > MAX_MADE
}

/// The states on the way to one of the last.
fn way(layers: &[Vec<Reached>], end: usize) -> Vec<State> {
    let (mut at, mut states) = (end, Vec::new());
    for layer in layers.iter().rev() {
        states.push(layer[at].state.clone());
        at = layer[at].parent;
    }
    states.reverse();
    states
}

/// Whether the run through these states, by these steps, ends so, as far as that is known.
fn ends_so(
    stepper: &mut Stepper<'_>,
    fairness: Fairness,
    states: &[State],
    labels: &[&Label],
    ending: &Ending,
) -> bool {
    let Some(last) = states.last() else { return false };
    match ending {
        Ending::Open => true,
        Ending::Stuck => stepper.successors(last).is_empty() && !stepper.is_cut(),
        Ending::BackTo(step) => {
            *step + 1 < states.len()
                && states[*step] == *last
                && is_fair(stepper, fairness, &states[*step..], &labels[*step..])
        }
        Ending::Fault(label, fault) => !stepper.outcomes(last, label, &|one| *one == Err(*fault)).is_empty(),
    }
}

/// Whether going round through these states by these steps forever is fair; the last state is the first again.
fn is_fair(stepper: &mut Stepper<'_>, fairness: Fairness, states: &[State], labels: &[&Label]) -> bool {
    if fairness == Fairness::None {
        return true;
    }
    let mut able: Vec<BTreeSet<AgentId>> = Vec::new();
    for state in &states[..labels.len()] {
        able.push(stepper.successors(state).iter().map(|(label, _)| label.agent()).collect());
        // Who can do what was not looked at is not known to rest.
        if stepper.is_cut() || is_overworked(stepper) {
            return false;
        }
    }
    starved(fairness, &able, &labels.iter().map(|label| label.agent()).collect()).is_none()
}

/// The cells that differ between two stores, with their values in the second.
pub fn changes(before: &Store, after: &Store) -> Vec<(usize, Value)> {
    let both = before.cells.iter().zip(&after.cells).enumerate();
    both.filter(|(_, (before, after))| before != after).map(|(cell, (_, after))| (cell, *after)).collect()
}
