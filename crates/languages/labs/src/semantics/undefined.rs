//! Finds undefined values that affect a verdict.
//!
//! An undefined value disables a step and falsifies a property without causing a runtime error. The first can make a
//! proof vacuous, and the second can make a counterexample look wrong. Nothing here changes a verdict.

use std::collections::BTreeMap;

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_text::source::Span;
use rustc_hash::FxHashSet;

use super::control::Edge;
use super::evaluate::{Choices, Evaluator, UndefinedVariable};
use super::initial::first_initial_values;
use super::step::{Rules, State, Stepper};
use super::store::Store;
use crate::syntax::model::{AgentId, Initial, Modality, Property, System};

/// The maximum work of [`blocked_step`], in checks of the budget.
const MAX_WORK: usize = 5_000;
/// The maximum product of that work and the number of values in a state.
const MAX_VALUES: usize = 1 << 20;
/// The maximum number of initial states from which [`blocked_step`] searches.
const MAX_INITIAL: usize = 32;

/// A condition of a property that is undefined in a state of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct UndefinedCondition {
    /// The number of steps that lead to the state.
    pub steps: usize,
    /// An undefined variable that the condition reads.
    pub variable: UndefinedVariable,
    /// Whether a `count` in the condition is undefined.
    pub is_count: bool,
}

/// Returns the last point of the counterexample `stores` at which a condition of `property` is undefined.
pub(crate) fn undefined_condition(
    system: &System,
    rules: Rules,
    property: &Property,
    stores: &[&Store],
) -> Option<UndefinedCondition> {
    let conditions: Vec<(_, &[AgentId])> = match &property.modality {
        Modality::Ltl(temporal) => temporal.atoms().collect(),
        _ => property.formulas().map(|formula| (formula, &[][..])).collect(),
    };
    // With the other modalities, the formula fails in the last state.
    let relevant =
        if matches!(property.modality, Modality::Ltl(_) | Modality::Scope { .. }) { stores.len() } else { 1 };
    for (steps, store) in stores.iter().enumerate().rev().take(relevant) {
        for (condition, bound) in &conditions {
            let mut evaluator = Evaluator::new(system, &store.cells, rules.width);
            evaluator.bound = bound.to_vec();
            let mut choices = Choices::default();
            if evaluator.value(condition, &mut choices) == Ok(None)
                && let Some(variable) = choices.undefined
            {
                return Some(UndefinedCondition { steps, variable, is_count: choices.has_undefined_count });
            }
        }
    }
    None
}

/// A guard or an action that an undefined value has disabled whenever a search reached it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct BlockedStep {
    /// The position of the guard or action.
    pub span: Span,
    /// An undefined variable that it reads.
    pub variable: UndefinedVariable,
    /// Whether the search has visited all reachable states.
    pub is_exhaustive: bool,
}

/// Searches a bounded number of states, and returns the first blocked step in the model's text.
pub(crate) fn blocked_step(system: &System, rules: Rules, budget: &Budget) -> Option<BlockedStep> {
    if system.kinds.len() == 1 && !system.initial.contains(&Initial::Undefined) {
        return None;
    }
    let system = system.fitted(rules.width).ok()?;
    let work = MAX_WORK.min(MAX_VALUES / Store::size(&system).max(1));
    let budget = budget.with_work(work as u64);
    let stepper = Stepper::new(&system, rules).within(&budget);
    let mut search = Search { stepper, budget, blockers: BTreeMap::new() };
    let is_exhaustive = search.run().is_ok();
    search
        .blockers
        .into_iter()
        .find_map(|(span, blocker)| Some(BlockedStep { span, variable: blocker?, is_exhaustive }))
}

struct Search<'a> {
    stepper: Stepper<'a>,
    budget: Budget,
    /// The guards and actions that were reached. One that was blocked every time has the variable that did so first.
    blockers: BTreeMap<Span, Option<UndefinedVariable>>,
}

impl Search<'_> {
    /// Visits the reachable states. Fails if it omits any.
    fn run(&mut self) -> Result<(), Stop> {
        let system = self.stepper.system();
        let initial = first_initial_values(system, &self.stepper.rules(), MAX_INITIAL, &self.budget)
            .map_err(|_| Stop::Work)?;
        let has_all_initial = initial.len() < MAX_INITIAL;
        let mut open: Vec<State> = initial.into_iter().map(|cells| self.stepper.initial(cells)).collect();
        let mut seen: FxHashSet<State> = open.iter().cloned().collect();
        let mut random = Random::new(0);
        while let Some(state) = open.pop() {
            for agent in system.agents.indices().filter(|agent| !state.store.is_pending(system, *agent)) {
                for edge in self.stepper.edges(&state, agent) {
                    self.examine(&state, agent, &edge)?;
                }
            }
            let mut successors = self.stepper.successors(&state);
            // A depth-first search in random order lets every agent advance within few states.
            successors.sort_by_cached_key(|_| random.number());
            for next in successors.into_iter().filter_map(|(_, outcome)| outcome.ok()) {
                self.budget.check()?;
                if seen.insert(next.clone()) {
                    open.push(next);
                }
            }
        }
        if has_all_initial && !self.stepper.is_cut() { Ok(()) } else { Err(Stop::Work) }
    }

    /// Tries `edge` with every combination of choices.
    fn examine(&mut self, state: &State, agent: AgentId, edge: &Edge) -> Result<(), Stop> {
        let mut choices = Choices::default();
        loop {
            self.budget.check()?;
            self.attempt(state, agent, edge, &mut choices);
            if !choices.advance() {
                return Ok(());
            }
        }
    }

    fn attempt(&mut self, state: &State, agent: AgentId, edge: &Edge, choices: &mut Choices) {
        let system = self.stepper.system();
        let mut evaluator = Evaluator::new(system, &state.store.cells, self.stepper.rules().width);
        evaluator.first = Some(agent);
        for &(guard, is_positive) in &edge.guards {
            let guard = &system.guards[guard];
            let value = evaluator.value(&guard.condition, choices);
            let undefined = choices.undefined.take();
            self.record(guard.span, if value == Ok(None) { undefined } else { None });
            if value.map(|value| value.is_some_and(|value| value != 0)) != Ok(is_positive) {
                return;
            }
        }
        if let Some(action) = edge.action.map(|action| &system.actions[action]) {
            let is_disabled =
                self.stepper.execute(action, agent, &mut state.store.cells.clone(), choices) == Ok(false);
            self.record(action.span, if is_disabled { choices.undefined } else { None });
        }
    }

    fn record(&mut self, span: Span, blocker: Option<UndefinedVariable>) {
        let first = self.blockers.entry(span).or_insert(blocker);
        *first = blocker.and(*first);
    }
}
