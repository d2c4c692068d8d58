//! The transition relation of a system: agent actions and stigmergy messages (thesis, Tables 3.7 and 3.8).

use std::cell::Cell;
use std::collections::BTreeSet;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_text::source::Span;

use super::control::{Control, Cut, Edge, TermId};
use super::evaluate::{Choices, Evaluator, Halt, Value};
use super::store::Store;
use crate::syntax::model::{Action, AgentId, Expr, KindId, NameId, Statement, System, Target, TupleId};
use crate::syntax::number::{Fault, Width};

mod message;

pub use paramcheck_temporal::system::Fairness;

/// A variant of the rules for stigmergy messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Semantics {
    /// The published rules, as in Di Stefano's thesis on LAbS.
    #[default]
    Paper,
    /// The rules of SLiVER. An agent whose copy is as new as the sender's does not respond to a confirmation,
    /// and an action does not confirm the variables that it assigns.
    Sliver,
}

/// The scheduling policy, which determines the agents that may act next.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Schedule {
    /// Any enabled agent may act.
    #[default]
    Free,
    /// Agents take turns. The turn waits for an agent's pending messages, and skips an agent that cannot act.
    RoundRobin,
    /// Agents take turns, and no agent is ever skipped.
    StrictTurns,
}

/// The options that select the semantics of a system.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Rules {
    /// The rules for stigmergy messages.
    pub semantics: Semantics,
    /// The scheduling policy.
    pub schedule: Schedule,
    /// The fairness assumption. The steps of an agent are its actions and its messages. It has no effect if
    /// agents take turns.
    pub fairness: Fairness,
    /// Whether all messages are delivered within the step that causes them.
    pub is_sync: bool,
    /// The integer width.
    pub width: Width,
}

/// A global state: a store, and the residual process of each agent.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    /// The variables, pending messages and timestamps.
    pub store: Store,
    /// The residual process of each agent.
    pub terms: Vec<TermId>,
}

/// The label of a step.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Label {
    /// An agent executes an action.
    Act(AgentId),
    /// An agent propagates a tuple.
    Propagate(AgentId, TupleId),
    /// An agent confirms a tuple.
    Confirm(AgentId, TupleId),
}

impl Label {
    /// Returns the agent that acts or sends.
    pub(crate) fn agent(&self) -> AgentId {
        match self {
            Label::Act(agent) | Label::Propagate(agent, _) | Label::Confirm(agent, _) => *agent,
        }
    }
}

/// The result of a step: a successor state or a runtime error.
pub type Outcome = Result<State, Fault>;

/// The maximum total number of values in the successors of one state: 256 MiB.
const MAX_KEPT: usize = 1 << 24;
/// The maximum number of values created for the successors of one state, including discarded outcomes.
const MAX_CREATED: usize = 1 << 28;

/// The maximum number of values that a replay creates for all outcomes together. This takes a few seconds.
const MAX_REPLAYED: u64 = 1 << 30;
/// The cost of one unit of work on terms, in values created. Terms are kept until the end of a replay.
const TERM_COST: u64 = 1 << 9;
/// The number of outcomes tried between two budget checks.
const TRIES_PER_CHECK: u64 = 16;
/// The state size, in values, above which the budget is checked for every outcome and every message.
const MAX_SMALL_SIZE: usize = 1 << 10;

/// A predicate that selects outcomes of a step.
type Wanted<'w> = &'w dyn Fn(&Outcome) -> bool;

/// Computes the successors of states. The memory and work per state are bounded; see [`Stepper::is_cut`].
#[derive(Debug)]
pub struct Stepper<'a> {
    system: &'a System,
    rules: Rules,
    control: Control<'a>,
    /// The maximum number of outcomes to try for one agent in one state.
    max_outcomes: usize,
    /// Whether outcomes were omitted in the current state, and whether they were omitted in an earlier one.
    is_cut: bool,
    was_cut: bool,
    /// The limit that ended a listing. No step is listed afterwards.
    stop: Cell<Option<Stop>>,
    tried: u64,
    /// The number of outcomes tried in this state, which paces the budget checks.
    unchecked: u64,
    /// The number of outcomes that may still be tried in this state, and the number that may still be kept.
    tries_left: usize,
    room_left: usize,
}

impl<'a> Stepper<'a> {
    /// Creates a stepper for `system` under `rules`.
    pub fn new(system: &'a System, rules: Rules) -> Self {
        Self::limited(system, rules, usize::MAX)
    }

    /// Like [`Stepper::new`], but tries at most `max_outcomes` outcomes for one agent in one state.
    pub(crate) fn limited(system: &'a System, rules: Rules, max_outcomes: usize) -> Self {
        Stepper {
            system,
            rules,
            control: Control::new(system, &Budget::unlimited()),
            max_outcomes,
            is_cut: false,
            was_cut: false,
            stop: Cell::new(None),
            tried: 0,
            unchecked: 0,
            tries_left: 0,
            room_left: 0,
        }
    }

    /// Makes the stepper stop listing steps when `budget` is exhausted; see [`Stepper::stop`].
    #[must_use]
    pub fn within(mut self, budget: &Budget) -> Self {
        self.set_budget(budget);
        self
    }

    /// Replaces the budget, and forgets that the previous one was exhausted.
    pub(crate) fn set_budget(&mut self, budget: &Budget) {
        self.control.budget = budget.clone();
        self.was_cut |= self.stop.take().is_some();
    }

    /// Returns the system.
    pub fn system(&self) -> &'a System {
        self.system
    }

    /// Returns the semantic options.
    pub fn rules(&self) -> Rules {
        self.rules
    }

    /// Whether outcomes were omitted in any state so far.
    pub fn is_cut(&self) -> bool {
        self.was_cut || self.is_last_cut()
    }

    /// Whether outcomes were omitted from the latest listing. If so, an empty list does not imply a deadlock.
    pub(crate) fn is_last_cut(&self) -> bool {
        self.is_cut || self.stop().is_some()
    }

    /// Returns the limit that ended a listing, if the budget is exhausted. In that case, [`Stepper::is_cut`]
    /// holds.
    pub fn stop(&self) -> Option<Stop> {
        self.stop.get()
    }

    /// Returns the number of outcomes tried in all states so far.
    pub fn tried(&self) -> u64 {
        self.tried
    }

    /// Checks that the latest listing has all outcomes.
    ///
    /// # Errors
    /// The limit that cut it.
    pub fn check_complete(&self) -> Result<(), Stop> {
        if self.is_last_cut() { Err(self.stop().unwrap_or(Stop::Work)) } else { Ok(()) }
    }

    /// Checks the work in all states so far against the limit for a replay.
    ///
    /// # Errors
    /// The limit is exceeded.
    pub(crate) fn check_work(&self) -> Result<(), Stop> {
        let outcomes = self.tried.saturating_mul(self.cost() as u64);
        let terms = self.control.work().saturating_mul(TERM_COST);
        if outcomes.saturating_add(terms) > MAX_REPLAYED { Err(Stop::Work) } else { Ok(()) }
    }

    /// Returns the process terms and their steps.
    pub(crate) fn control(&mut self) -> &mut Control<'a> {
        &mut self.control
    }

    /// Returns the initial state with the values `cells`.
    pub fn initial(&mut self, cells: Vec<Value>) -> State {
        let terms = self.system.agents.iter().map(|kind| self.control.initial(*kind)).collect();
        State { store: Store::new(self.system, cells), terms }
    }

    /// Returns the number of values in a state.
    fn size(&self) -> usize {
        (Store::size(self.system) + self.system.agents.len()).max(1)
    }

    /// Estimates the number of values created for one outcome. Each synchronous message copies the state.
    fn cost(&self) -> usize {
        let sends = self.rules.is_sync && !self.system.tuples.is_empty();
        self.size().saturating_mul(if sends { self.system.agents.len().max(1) } else { 1 })
    }

    /// Resets the work and memory allowance for a new state.
    fn begin(&mut self) {
        self.was_cut |= std::mem::take(&mut self.is_cut);
        self.unchecked = 0;
        (self.tries_left, self.room_left) = (MAX_CREATED / self.cost(), MAX_KEPT / self.size());
    }

    /// Whether the allowance is used up. The caller then omits further outcomes, so the listing is marked as
    /// cut.
    fn is_spent(&mut self) -> bool {
        let is_spent = self.tries_left == 0 || self.room_left == 0 || self.is_out_of_budget();
        self.is_cut |= is_spent;
        is_spent
    }

    /// Whether the budget is exhausted. Called before each outcome.
    fn is_out_of_budget(&mut self) -> bool {
        self.unchecked += 1;
        self.is_stopped(self.unchecked.is_multiple_of(TRIES_PER_CHECK))
    }

    /// Whether the budget is exhausted. For a small system, the budget is checked only if `is_due`.
    fn is_stopped(&self, is_due: bool) -> bool {
        if self.stop().is_none() && (is_due || self.size() > MAX_SMALL_SIZE) {
            self.stop.set(self.control.budget.check().err());
        }
        self.stop().is_some()
    }

    /// Returns the first steps of an agent, or an empty list if the listing is cut.
    pub(super) fn edges(&mut self, state: &State, agent: AgentId) -> Vec<Edge> {
        if self.stop().is_some() {
            return Vec::new();
        }
        self.control.edges(state.terms[agent.index()]).unwrap_or_else(|cut| {
            match cut {
                // Give up on the whole state, since other agents would repeat the work.
                Cut::TooMany => (self.is_cut, self.tries_left) = (true, 0),
                Cut::Stopped(stop) => self.stop.set(Some(stop)),
            }
            Vec::new()
        })
    }

    /// Returns the steps from `state`. The list is complete unless [`Stepper::is_last_cut`] holds afterward.
    pub fn successors(&mut self, state: &State) -> Vec<(Label, Outcome)> {
        self.begin();
        let mut all = Vec::new();
        for agent in self.scheduled(state) {
            let outcomes = self.acts_of(state, agent, None);
            if self.stop().is_some() {
                return all;
            }
            all.extend(outcomes.into_iter().map(|outcome| (Label::Act(agent), outcome)));
        }
        for label in self.messages(state) {
            if self.is_spent() {
                break;
            }
            self.room_left -= 1;
            all.extend(self.sent(state, &label).map(|outcome| (label, outcome)));
        }
        all
    }

    /// Returns outcomes of the step `label` that satisfy `wanted`, at most one per action. No other step is
    /// computed, so this works even if the state has too many successors to list.
    pub fn outcomes(&mut self, state: &State, label: &Label, wanted: Wanted<'_>) -> Vec<Outcome> {
        self.begin();
        match label {
            Label::Act(agent) if self.scheduled(state).contains(agent) => {
                self.acts_of(state, *agent, Some(wanted))
            }
            _ if self.messages(state).contains(label) => {
                self.sent(state, label).into_iter().filter(wanted).collect()
            }
            _ => Vec::new(),
        }
    }

    /// Returns the agents that the schedule allows to act.
    fn scheduled(&mut self, state: &State) -> Vec<AgentId> {
        let agents = self.system.agents.len();
        let order = (0..agents).map(|ahead| AgentId::new((state.store.turn + ahead) % agents));
        match self.rules.schedule {
            Schedule::Free => self.system.agents.indices().collect(),
            Schedule::StrictTurns => order.take(1).collect(),
            Schedule::RoundRobin => order.filter(|agent| self.keeps_turn(state, *agent)).take(1).collect(),
        }
    }

    /// Whether the turn stays with `agent`. An agent is skipped only if it is known to have no step.
    fn keeps_turn(&mut self, state: &State, agent: AgentId) -> bool {
        // If the agent keeps the turn, its outcomes are tried again and counted then.
        let was_cut = std::mem::take(&mut self.is_cut);
        let tried = self.tried;
        let keeps = state.store.is_pending(self.system, agent)
            || !self.acts_of(state, agent, Some(&|_| true)).is_empty()
            || self.is_last_cut();
        self.is_cut |= was_cut;
        if keeps {
            self.tried = tried;
        }
        keeps
    }

    /// Returns the outcomes of an agent's actions. There are none while it has pending messages. With
    /// `wanted`, returns only the first matching outcome of each action.
    fn acts_of(&mut self, state: &State, agent: AgentId, wanted: Option<Wanted<'_>>) -> Vec<Outcome> {
        if state.store.is_pending(self.system, agent) {
            return Vec::new();
        }
        if self.is_cut && self.tries_left == 0 {
            return Vec::new();
        }
        let mut all = Vec::new();
        let mut left = self.max_outcomes;
        for edge in self.edges(state, agent) {
            let mut choices = Choices::default();
            loop {
                if left == 0 || self.is_spent() {
                    self.is_cut = true;
                    return all;
                }
                left -= 1;
                self.tries_left -= 1;
                self.tried += 1;
                let outcome = self.outcome(state, agent, &edge, &mut choices);
                let outcome = outcome.filter(|outcome| wanted.is_none_or(|wanted| wanted(outcome)));
                let is_found = outcome.is_some() && wanted.is_some();
                if let Some(outcome) = outcome.filter(|outcome| all.last() != Some(outcome)) {
                    self.room_left -= 1;
                    all.push(outcome);
                }
                if is_found || !choices.advance() {
                    break;
                }
            }
        }
        all
    }

    /// Returns the outcome of `edge` under `choices`, or `None` if the step is disabled or the budget is
    /// exhausted.
    fn outcome(&self, state: &State, agent: AgentId, edge: &Edge, choices: &mut Choices) -> Option<Outcome> {
        match self.act(state, agent, edge, choices) {
            Ok(Some(store)) => {
                let mut terms = state.terms.clone();
                terms[agent.index()] = edge.next;
                let state = State { store, terms };
                if self.rules.is_sync { self.delivered(state) } else { Some(Ok(state)) }
            }
            Err(Halt::Fault(fault)) => Some(Err(fault)),
            // The step is disabled or calls an external function. Systems with such calls are rejected
            // beforehand.
            Ok(None) | Err(Halt::NoChoice | Halt::Foreign) => None,
        }
    }

    /// Returns the source span of the step from `before` to `after`, which may be a runtime error. This is
    /// the span of the action, or of the guard whose body is skipped. Messages have no span.
    pub(crate) fn step_span(&mut self, before: &State, label: &Label, after: &Outcome) -> Option<Span> {
        let Label::Act(agent) = *label else { return None };
        let mut left = self.max_outcomes;
        for edge in self.control.edges(before.terms[agent.index()]).ok()? {
            let mut choices = Choices::default();
            loop {
                left = left.checked_sub(1)?;
                if self.is_out_of_budget() {
                    return None;
                }
                if self.outcome(before, agent, &edge, &mut choices).as_ref() == Some(after) {
                    let left_out = edge.guards.iter().rev().find(|(_, is_positive)| !is_positive);
                    let action = edge.action.map(|action| self.system.actions[action].span);
                    return action.or(left_out.map(|(guard, _)| self.system.guards[*guard].span));
                }
                if !choices.advance() {
                    break;
                }
            }
        }
        None
    }

    /// Returns the store after `agent` takes `edge`, or `None` if the step is disabled.
    pub(super) fn act(
        &self,
        state: &State,
        agent: AgentId,
        edge: &Edge,
        choices: &mut Choices,
    ) -> Result<Option<Store>, Halt> {
        let system = self.system;
        let mut evaluator = Evaluator::new(system, &state.store.cells, self.rules.width);
        evaluator.first = Some(agent);

        let mut reads: BTreeSet<NameId> = BTreeSet::new();
        for (guard, is_positive) in &edge.guards {
            let guard = &system.guards[*guard];
            if evaluator.is_true(&guard.condition, choices)? != *is_positive {
                return Ok(None);
            }
            reads.extend(&guard.reads);
        }

        let mut store = state.store.clone();
        let mut writes: &[NameId] = &[];
        if let Some(action) = edge.action {
            let action = &system.actions[action];
            if !self.execute(action, agent, &mut store.cells, choices)? {
                return Ok(None);
            }
            reads.extend(&action.reads);
            writes = &action.writes;
        }

        let kind = system.agents[agent];
        for tuple in system.tuples_of(kind, writes.iter().copied()) {
            store.renew(system, agent, tuple);
            store.set_propagates(system, agent, tuple, true);
        }

        if self.rules.semantics == Semantics::Sliver {
            reads.retain(|name| !writes.contains(name));
        }
        for tuple in system.tuples_of(kind, reads) {
            store.set_confirms(system, agent, tuple, true);
        }

        if self.rules.schedule != Schedule::Free {
            store.turn = (agent.index() + 1) % system.agents.len();
        }
        Ok(Some(store))
    }

    /// Executes `action` on `cells`. Returns `false` if it is disabled.
    pub(super) fn execute(
        &self,
        action: &Action,
        agent: AgentId,
        cells: &mut [Value],
        choices: &mut Choices,
    ) -> Result<bool, Halt> {
        let mut locals: Vec<Value> = vec![None; action.locals];
        for statement in &action.statements {
            match statement {
                Statement::Assign(assignments) => {
                    let mut evaluator = Evaluator::new(self.system, cells, self.rules.width);
                    (evaluator.first, evaluator.locals) = (Some(agent), &locals);
                    let mut assigned = Vec::new();
                    for (target, value) in assignments {
                        let Some(place) = self.place(target, agent, &mut evaluator, choices)? else {
                            return Ok(false);
                        };
                        let Some(value) = evaluator.value(value, choices)? else { return Ok(false) };
                        assigned.push((place, value));
                    }

                    for (place, value) in assigned {
                        match place {
                            Assigned::Cell(cell) => {
                                cells[cell] = Some(value);
                                choices.assign(cell, Some(value));
                            }
                            Assigned::Local(local) => locals[local] = Some(value),
                        }
                    }
                }

                Statement::Pick { local, count, kind, condition } => {
                    let mut evaluator = Evaluator::new(self.system, cells, self.rules.width);
                    (evaluator.first, evaluator.locals) = (Some(agent), &locals);
                    let mut candidates =
                        self.candidates(*kind, condition.as_ref(), &mut evaluator, choices)?;
                    if candidates.len() < *count {
                        return Ok(false);
                    }

                    for local in &mut locals[*local..local + count] {
                        let picked = candidates.remove(choices.choose(candidates.len() as u64) as usize);
                        *local = i64::try_from(picked.index()).ok();
                    }
                }
            }
        }
        Ok(true)
    }

    /// Returns the cell or local that `target` refers to, or `None` if an index is undefined.
    fn place(
        &self,
        target: &Target,
        agent: AgentId,
        evaluator: &mut Evaluator,
        choices: &mut Choices,
    ) -> Result<Option<Assigned>, Halt> {
        Ok(match target {
            Target::Environment(at, indices) => {
                let variable = &self.system.environment[*at];
                let flat = evaluator.flat(&variable.extents, indices, choices)?;
                flat.map(|flat| Assigned::Cell(variable.offset + flat))
            }
            Target::Own(name, indices) => {
                let place = &self.system.names[*name].places[self.system.agents[agent]];
                let place = place.as_ref().ok_or(Fault::NoAgent)?;
                let flat = evaluator.flat(&place.extents, indices, choices)?;
                flat.map(|flat| Assigned::Cell(self.system.first_cells[agent] + place.offset + flat))
            }
            Target::Local(at) => Some(Assigned::Local(*at)),
        })
    }

    /// Returns the agents of type `kind` that satisfy `condition`, excluding the acting agent.
    fn candidates(
        &self,
        kind: Option<KindId>,
        condition: Option<&Expr>,
        evaluator: &mut Evaluator,
        choices: &mut Choices,
    ) -> Result<Vec<AgentId>, Halt> {
        let mut candidates = Vec::new();
        for (candidate, actual) in self.system.agents.enumerate() {
            evaluator.second = Some(candidate);
            if evaluator.second != evaluator.first
                && kind.is_none_or(|kind| kind == *actual)
                && condition.map_or(Ok(true), |condition| evaluator.is_true(condition, choices))?
            {
                candidates.push(candidate);
            }
        }
        Ok(candidates)
    }
}

/// The destination of an assignment.
enum Assigned {
    Cell(usize),
    Local(usize),
}
