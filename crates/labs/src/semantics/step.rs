//! The steps of a system: agents act, and messages are sent (thesis, Tables 3.7 and 3.8).

use std::cell::Cell;
use std::collections::BTreeSet;

use paramcheck_text::index::Idx;
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_text::source::Span;

use super::control::{Control, Cut, Edge, TermId};
use super::evaluate::{Choices, Evaluator, Halt, Value};
use super::store::Store;
use crate::model::{Action, AgentId, Expr, KindId, NameId, Statement, System, Target, TupleId};
use crate::number::{Fault, Width};

mod message;

pub use paramcheck_temporal::system::Fairness;

/// Which rules for messages a run follows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Semantics {
    /// Those of the papers.
    #[default]
    Paper,
    /// Those of SLiVER: who is as new as the sender of a question does not answer; what an action assigns it
    /// does not confirm.
    Sliver,
}

/// Who acts next.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum Schedule {
    /// Any agent that can.
    #[default]
    Free,
    /// Agents take turns: a turn waits for messages of its agent, and passes an agent that can't act.
    RoundRobin,
    /// Agents take turns, and a turn never passes.
    StrictTurns,
}

/// The rules of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Rules {
    /// The rules for messages.
    pub semantics: Semantics,
    /// Who acts next.
    pub schedule: Schedule,
    /// The fairness assumption. The steps of an agent are its actions and its messages. It has no effect where agents
    /// take turns.
    pub fairness: Fairness,
    /// Whether all messages are delivered within the step that causes them.
    pub is_sync: bool,
    /// How wide numbers are.
    pub width: Width,
}

/// A state: a store, and what each agent has left to do.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct State {
    /// What is known.
    pub store: Store,
    /// Per agent what is left to do.
    pub terms: Vec<TermId>,
}

/// What happens in a step.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Label {
    /// An agent acts.
    Act(AgentId),
    /// An agent propagates a tuple.
    Propagate(AgentId, TupleId),
    /// An agent confirms a tuple.
    Confirm(AgentId, TupleId),
}

impl Label {
    /// Who acts, or sends.
    pub fn agent(&self) -> AgentId {
        match self {
            Label::Act(agent) | Label::Propagate(agent, _) | Label::Confirm(agent, _) => *agent,
        }
    }
}

/// What a step leads to.
pub type Outcome = Result<State, Fault>;

/// The most values that the successors of one state have together: 256 MiB.
const MAX_KEPT: usize = 1 << 24;
/// The most values that are made for them, those of outcomes that are dropped included.
const MAX_MADE: usize = 1 << 28;

/// The number of outcomes that are tried between two checks of the budget.
const TRIES_PER_CHECK: u64 = 16;
/// With more values in a state, the budget is checked for every outcome and every message.
const MAX_SMALL_SIZE: usize = 1 << 10;

/// Which outcome of a step is looked for.
type Wanted<'w> = &'w dyn Fn(&Outcome) -> bool;

/// Makes the steps of a system. Memory and work for one state are bounded; see [`Stepper::is_cut`].
#[derive(Debug)]
pub struct Stepper<'a> {
    system: &'a System,
    rules: Rules,
    control: Control<'a>,
    /// So many outcomes of what an agent can do are tried.
    max_outcomes: usize,
    /// Whether outcomes were left out in the current state, and in an earlier one.
    is_cut: bool,
    was_cut: bool,
    /// The limit that ended a listing. No step is listed afterwards.
    stop: Cell<Option<Stop>>,
    tried: u64,
    /// The outcomes tried in this state since the last check of the budget.
    unchecked: u64,
    /// How many more outcomes may be tried in this state, and how many more kept.
    tries_left: usize,
    room_left: usize,
}

impl<'a> Stepper<'a> {
    /// For runs of a system by these rules.
    pub fn new(system: &'a System, rules: Rules) -> Self {
        Self::limited(system, rules, usize::MAX)
    }

    /// The same, but no more outcomes than these are tried of what an agent can do in a state.
    pub fn limited(system: &'a System, rules: Rules, max_outcomes: usize) -> Self {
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

    /// Makes it stop listing steps when `budget` is exhausted; see [`Stepper::stop`].
    #[must_use]
    pub fn within(mut self, budget: &Budget) -> Self {
        self.set_budget(budget);
        self
    }

    /// Replaces the budget, and forgets that the previous one was exhausted.
    pub fn set_budget(&mut self, budget: &Budget) {
        self.control.budget = budget.clone();
        self.was_cut |= self.stop.take().is_some();
    }

    /// The system.
    pub fn system(&self) -> &'a System {
        self.system
    }

    /// The rules.
    pub fn rules(&self) -> Rules {
        self.rules
    }

    /// Whether outcomes were left out, in any state so far.
    pub fn is_cut(&self) -> bool {
        self.was_cut || self.is_last_cut()
    }

    /// Whether outcomes were left out of the latest listing. If so, an empty list is no deadlock.
    pub fn is_last_cut(&self) -> bool {
        self.is_cut || self.stop().is_some()
    }

    /// Returns the limit that ended a listing, if the budget is exhausted. Then [`Stepper::is_cut`] holds.
    pub fn stop(&self) -> Option<Stop> {
        self.stop.get()
    }

    /// How many outcomes were tried, in all states so far.
    pub fn tried(&self) -> u64 {
        self.tried
    }

    /// Returns the work spent on terms so far; see [`Control::work`].
    pub(super) fn control_work(&self) -> u64 {
        self.control.work()
    }

    /// What is left to do, and the steps of it.
    pub fn control(&mut self) -> &mut Control<'a> {
        &mut self.control
    }

    /// The state in which a run with these values begins.
    pub fn initial(&mut self, cells: Vec<Value>) -> State {
        let terms = self.system.agents.iter().map(|kind| self.control.initial(*kind)).collect();
        State { store: Store::new(self.system, cells), terms }
    }

    /// How many values a state has.
    fn size(&self) -> usize {
        (Store::size(self.system) + self.system.agents.len()).max(1)
    }

    /// How many values are made for an outcome, about: each message that is sent within it copies the state.
    pub(super) fn cost(&self) -> usize {
        let sends = self.rules.is_sync && !self.system.tuples.is_empty();
        self.size().saturating_mul(if sends { self.system.agents.len().max(1) } else { 1 })
    }

    /// Grants the work and the memory for one state.
    fn begin(&mut self) {
        self.was_cut |= std::mem::take(&mut self.is_cut);
        self.unchecked = 0;
        (self.tries_left, self.room_left) = (MAX_MADE / self.cost(), MAX_KEPT / self.size());
    }

    /// Whether they are used up; asked where more is wanted, which is left out then.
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

    /// Whether the budget is exhausted. For a small system it is checked only if that `is_due`.
    fn is_stopped(&self, is_due: bool) -> bool {
        if self.stop().is_none() && (is_due || self.size() > MAX_SMALL_SIZE) {
            self.stop.set(self.control.budget.check().err());
        }
        self.stop().is_some()
    }

    /// Returns the first steps of an agent; none, if they are cut.
    fn edges(&mut self, state: &State, agent: AgentId) -> Vec<Edge> {
        if self.stop().is_some() {
            return Vec::new();
        }
        self.control.edges(state.terms[agent.index()]).unwrap_or_else(|cut| {
            match cut {
                // Other agents would repeat the work.
                Cut::TooMany => (self.is_cut, self.tries_left) = (true, 0),
                Cut::Stopped(stop) => self.stop.set(Some(stop)),
            }
            Vec::new()
        })
    }

    /// All steps of a state, unless [`Stepper::is_last_cut`] holds afterwards.
    pub fn successors(&mut self, state: &State) -> Vec<(Label, Outcome)> {
        self.begin();
        let mut all = Vec::new();
        for agent in self.scheduled(state) {
            let outcomes = self.acts_of(state, agent, None);
            if self.stop().is_some() {
                return all;
            }
            all.extend(outcomes.into_iter().map(|one| (Label::Act(agent), one)));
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

    /// Outcomes of one step that are as wanted: the first of each action that has any. No other step is made, so this
    /// can be had where all successors are too many.
    pub(super) fn outcomes(&mut self, state: &State, label: &Label, wanted: Wanted<'_>) -> Vec<Outcome> {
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

    /// The agents whom the schedule lets act.
    fn scheduled(&mut self, state: &State) -> Vec<AgentId> {
        let agents = self.system.agents.len();
        let order = (0..agents).map(|ahead| AgentId::new((state.store.turn + ahead) % agents));
        match self.rules.schedule {
            Schedule::Free => self.system.agents.indices().collect(),
            Schedule::StrictTurns => order.take(1).collect(),
            Schedule::RoundRobin => order.filter(|agent| self.keeps_turn(state, *agent)).take(1).collect(),
        }
    }

    /// Whether a turn stays with an agent: it passes only one that is known to have nothing to do.
    fn keeps_turn(&mut self, state: &State, agent: AgentId) -> bool {
        // What is tried here is tried again, and counted then.
        let (was_cut, tried) = (std::mem::take(&mut self.is_cut), self.tried);
        let keeps = state.store.is_pending(self.system, agent)
            || !self.acts_of(state, agent, Some(&|_| true)).is_empty()
            || self.is_last_cut();
        self.is_cut |= was_cut;
        if keeps {
            self.tried = tried;
        }
        keeps
    }

    /// What an agent can do: nothing, while it has messages to send. All of it, or per action the first outcome
    /// that is wanted.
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
                let outcome = outcome.filter(|one| wanted.is_none_or(|wanted| wanted(one)));
                let is_found = outcome.is_some() && wanted.is_some();
                if let Some(outcome) = outcome.filter(|one| all.last() != Some(one)) {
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

    /// What an action leads to with these choices, if it is possible and the budget is not exhausted.
    fn outcome(&self, state: &State, agent: AgentId, edge: &Edge, choices: &mut Choices) -> Option<Outcome> {
        match self.act(state, agent, edge, choices) {
            Ok(Some(store)) => {
                let mut terms = state.terms.clone();
                terms[agent.index()] = edge.next;
                let state = State { store, terms };
                if self.rules.is_sync { self.delivered(state) } else { Some(Ok(state)) }
            }
            Err(Halt::Fault(fault)) => Some(Err(fault)),
            // Not possible, or a function that is not here; the latter is refused beforehand.
            Ok(None) | Err(Halt::NoChoice | Halt::Foreign) => None,
        }
    }

    /// Where in the source what an agent does from one state to the next is written, or where what leads out
    /// of the language is: the action, or the guard that leaves one out. Messages have no place.
    pub fn place_of(&mut self, before: &State, label: &Label, after: &Outcome) -> Option<Span> {
        let Label::Act(agent) = *label else { return None };
        let mut left = self.max_outcomes;
        for edge in self.control.edges(before.terms[agent.index()]).ok()? {
            let mut choices = Choices::default();
            loop {
                left = left.checked_sub(1).filter(|_| !self.is_out_of_budget())?;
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

    /// The store after a step, if it is possible.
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

    /// Carries out an action; whether it is possible.
    fn execute(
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

    /// Where a value goes; nowhere, if an index is undefined.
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

    /// The agents of a kind that satisfy a condition, other than the one that acts.
    fn candidates(
        &self,
        kind: Option<KindId>,
        condition: Option<&Expr>,
        evaluator: &mut Evaluator,
        choices: &mut Choices,
    ) -> Result<Vec<AgentId>, Halt> {
        let mut candidates = Vec::new();
        for (candidate, own) in self.system.agents.enumerate() {
            evaluator.second = Some(candidate);
            if evaluator.second != evaluator.first
                && kind.is_none_or(|kind| kind == *own)
                && condition.map_or(Ok(true), |condition| evaluator.is_true(condition, choices))?
            {
                candidates.push(candidate);
            }
        }
        Ok(candidates)
    }
}

/// Where a value goes.
enum Assigned {
    Cell(usize),
    Local(usize),
}
