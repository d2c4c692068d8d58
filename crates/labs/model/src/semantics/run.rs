//! Runs as evidence, and their replay. A run that an engine found is trusted only after the reference
//! semantics has reproduced it.
//!
//! The input is a [`Run`]: a sequence of stores and step labels. The output is the corresponding states, or
//! the first step that is impossible. Several states can have the same store and differ only in their
//! residual processes, so the replay keeps every path that matches the run.

use std::collections::BTreeSet;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_reference::graph::Graph;
use paramcheck_reference::starved;
use paramcheck_text::source::Span;

use super::evaluate::Value;
use super::explore::holds_in;
use super::step::{Fairness, Label, Rules, State, Stepper};
use super::store::Store;
use crate::model::{AgentId, System};
use crate::number::Fault;

/// A finite run, recorded as stores and step labels.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// The initial values of the cells.
    pub initial: Vec<Value>,
    /// The steps, each with the store after it.
    pub steps: Vec<(Label, Store)>,
}

/// The way a run ends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Ending {
    /// The run may continue, or its continuation is irrelevant.
    Open,
    /// The last state has no successors.
    Stuck,
    /// The run is a lasso: it returns to the state before the step with this zero-based index.
    BackTo(usize),
    /// The next step causes a runtime error.
    Fault(Label, Fault),
}

/// A counterexample.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The run.
    pub run: Run,
    /// The way the run ends.
    pub ending: Ending,
    /// For `fairly` and `fairly_inf`, the number of states that were searched from the end of the run.
    pub searched: Option<usize>,
}

/// The reason why a replay failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NoRun {
    /// The first store is not initial, or violates an assumption.
    Initial,
    /// The step with this zero-based index is impossible.
    Step(usize),
    /// The run does not end as claimed.
    Ending,
    /// A step has too many outcomes, so the validity of the run is unknown.
    TooMuch,
    /// The budget is exhausted, so the validity of the run is unknown.
    Stopped(Stop),
}

/// The maximum number of outcomes that a replay tries for one agent in one state.
pub const MAX_OUTCOMES: usize = 1 << 20;

/// The maximum number of values that a replay creates for all outcomes together. This takes a few seconds.
const MAX_CREATED: u64 = 1 << 30;

/// The cost of one unit of work on terms, in values created. Terms are kept until the end of a replay.
const TERM_COST: u64 = 1 << 9;

/// A run that has been replayed successfully.
#[derive(Debug)]
pub struct Replayed<'a> {
    /// The states of the run, starting with the initial state.
    pub states: Vec<State>,
    /// All states that match the run, for each position.
    layers: Vec<Vec<Reached>>,
    stepper: Stepper<'a>,
}

/// A state that matches the run at some position.
#[derive(Debug)]
struct Reached {
    state: State,
    /// The index of its predecessor in the previous layer.
    parent: usize,
}

/// The result of searching the states that are reachable from the end of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Closure {
    /// The reachable states form a closed set of this size, and all satisfy the predicate.
    Closed(usize),
    /// On every path that matches the run, a state that violates the predicate is reachable.
    Other,
    /// The search reached a limit.
    TooMuch,
}

impl Replayed<'_> {
    /// Returns the source span of the action in the step with the zero-based index `step`. Messages have no
    /// span.
    pub fn step_span(&mut self, step: usize, label: &Label) -> Option<Span> {
        let before = self.states.get(step)?;
        let after = self.states.get(step + 1)?;
        self.stepper.step_span(before, label, &Ok(after.clone()))
    }

    /// Whether the run can end in a deadlock. If several paths match it, `states` is set to one that does.
    pub fn ends_in_deadlock(&mut self) -> bool {
        let Replayed { layers, stepper, .. } = self;
        let found = layers.last().into_iter().flatten().position(|Reached { state, .. }| {
            !state.terms.iter().all(|term| stepper.control().is_done(*term))
                && stepper.successors(state).is_empty()
                && !stepper.is_last_cut()
        });
        found.inspect(|end| self.states = path_to(&self.layers, *end)).is_some()
    }

    /// Returns the source span of the step `label` that causes `fault` at the end of the run.
    pub fn fault_span(&mut self, label: &Label, fault: Fault) -> Option<Span> {
        self.stepper.step_span(self.states.last()?, label, &Err(fault))
    }

    /// Checks that at most `limit` states are reachable from the end of the run, and that all satisfy
    /// `predicate`. If several paths match the run, `states` is set to a path for which this holds.
    pub fn closure(&mut self, limit: usize, budget: &Budget, predicate: impl Fn(&Store) -> bool) -> Closure {
        let ends: Vec<State> =
            self.layers.last().into_iter().flatten().map(|end| end.state.clone()).collect();
        let mut found = Closure::Other;
        let own = self.stepper.control().budget.clone();
        self.stepper.set_budget(budget);
        for (number, end) in ends.into_iter().enumerate() {
            match closed(&mut self.stepper, end, limit, budget, &predicate) {
                Closure::Other => {}
                Closure::TooMuch => found = Closure::TooMuch,
                Closure::Closed(states) => {
                    self.states = path_to(&self.layers, number);
                    found = Closure::Closed(states);
                    break;
                }
            }
        }
        self.stepper.set_budget(&own);
        found
    }
}

/// Explores the states reachable from `from`, and checks that all satisfy `predicate`.
fn closed(
    stepper: &mut Stepper<'_>,
    from: State,
    limit: usize,
    budget: &Budget,
    predicate: impl Fn(&Store) -> bool,
) -> Closure {
    let mut pace = budget.pace();
    let graph = Graph::explore([from], limit, |state, each| {
        if !predicate(&state.store) {
            return Err(Closure::Other);
        }
        if stepper.is_cut() || pace().is_err() {
            return Err(Closure::TooMuch);
        }
        for next in stepper.successors(state).into_iter().filter_map(|(_, outcome)| outcome.ok()) {
            each((), next);
        }
        Ok(())
    });
    match graph {
        // The omitted outcomes may lead to further states.
        Ok(_) if stepper.is_cut() => Closure::TooMuch,
        Ok(graph) => Closure::Closed(graph.states.len()),
        Err(cut) => cut.into_error(Closure::TooMuch),
    }
}

/// Replays `run` on the reference semantics. Returns its states, starting with the initial state.
///
/// # Errors
/// The run is invalid, or too expensive to replay.
pub fn replay(system: &System, rules: Rules, run: &Run, ending: &Ending) -> Result<Vec<State>, NoRun> {
    replay_all(system, rules, run, ending, &Budget::unlimited()).map(|replayed| replayed.states)
}

/// Like [`replay`], but stops when `budget` is exhausted, and returns a [`Replayed`] for further analysis.
///
/// # Errors
/// The run is invalid, or a limit is reached.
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
        && system.assumptions.iter().all(|assumption| assumed(&assumption.formula));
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
            if exceeds_work_limit(&stepper) {
                return Err(NoRun::TooMuch);
            }
            for outcome in stepper.outcomes(state, label, &|next_state| {
                next_state.as_ref().is_ok_and(|next_state| next_state.store == *store)
            }) {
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
    let paths = layers[run.steps.len()].len();
    let mut all = (0..paths).map(|end| path_to(&layers, end));
    let labels: Vec<&Label> = run.steps.iter().map(|(label, _)| label).collect();
    let found = all.find(|states| ends_as_claimed(&mut stepper, rules.fairness, states, &labels, ending));
    match found {
        Some(states) => Ok(Replayed { states, layers, stepper }),
        None if exceeds_work_limit(&stepper) || stepper.is_cut() => Err(undecided(&stepper)),
        None => Err(NoRun::Ending),
    }
}

/// Whether a replay has exceeded its work limit.
fn exceeds_work_limit(stepper: &Stepper<'_>) -> bool {
    let outcomes = stepper.tried().saturating_mul(stepper.cost() as u64);
    outcomes.saturating_add(stepper.control_work().saturating_mul(TERM_COST)) > MAX_CREATED
}

/// Returns the path to the state with index `end` in the last layer.
fn path_to(layers: &[Vec<Reached>], end: usize) -> Vec<State> {
    let mut at = end;
    let mut states = Vec::new();
    for layer in layers.iter().rev() {
        states.push(layer[at].state.clone());
        at = layer[at].parent;
    }
    states.reverse();
    states
}

/// Whether the run with these `states` and `labels` is known to end as `ending` claims.
fn ends_as_claimed(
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
        Ending::Fault(label, fault) => {
            !stepper.outcomes(last, label, &|outcome| *outcome == Err(*fault)).is_empty()
        }
    }
}

/// Whether repeating a cycle forever is fair. The last of `states` equals the first.
fn is_fair(stepper: &mut Stepper<'_>, fairness: Fairness, states: &[State], labels: &[&Label]) -> bool {
    if fairness == Fairness::None {
        return true;
    }
    let mut enabled: Vec<BTreeSet<AgentId>> = Vec::new();
    for state in &states[..labels.len()] {
        enabled.push(stepper.successors(state).iter().map(|(label, _)| label.agent()).collect());
        // If outcomes were omitted, an agent that seems disabled may be enabled.
        if stepper.is_cut() || exceeds_work_limit(stepper) {
            return false;
        }
    }
    starved(fairness, &enabled, &labels.iter().map(|label| label.agent()).collect()).is_none()
}

/// Returns the cells that differ between two stores, with their values in `after`.
pub fn changes(before: &Store, after: &Store) -> Vec<(usize, Value)> {
    let both = before.cells.iter().zip(&after.cells).enumerate();
    both.filter(|(_, (before, after))| before != after).map(|(cell, (_, after))| (cell, *after)).collect()
}
