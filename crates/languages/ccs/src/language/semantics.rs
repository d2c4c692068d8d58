//! The reference semantics of processes. A trace has one variable per agent, whose value is the agent's
//! remaining process. Under round-robin scheduling, one more variable holds the turn.

use std::cell::{OnceCell, RefCell};
use std::hash::{Hash, Hasher};
use std::ops::Range;

use itertools::Itertools;
use paramcheck_base::limits::Budget;
use paramcheck_checker::concrete::truth;
use paramcheck_driver::Guided;
use paramcheck_driver::recheck::{Claim, Letters, Observable};
use paramcheck_driver::schedule::Method;
use paramcheck_interface::{
    Call, Enabled, Event, Field, Form, Halt, Options, Participant, Property, PropertyId, Run, Semantics,
    Start, Trace, Truth, Value, Variable,
};
use paramcheck_reference::Schedule;
use paramcheck_temporal::system::Fairness;

use super::judge;
use super::model::{ProcessModel, Requirement};
use super::pictures::Atlas;
use super::positions::Positions;
use crate::semantics::atoms::{Atoms, holds};
use crate::semantics::behavior::BehaviorId;
use crate::semantics::explore::{after, take_turn, with_interpreter};
use crate::semantics::network;
use crate::semantics::network::Interpreter;
use crate::syntax::model::{Goal, LabelId};
use crate::syntax::show;

/// The approximate length in bytes at which the text of a process is truncated.
const MAX_SHOWN: usize = 100;

/// The reference semantics of one model.
pub(super) struct Rules<'a, 'b> {
    pub(super) model: &'a ProcessModel,
    interpreter: RefCell<&'a mut Interpreter<'b>>,
    atlas: OnceCell<Atlas>,
    positions: OnceCell<Positions<'a>>,
}

/// A state of the whole system.
#[derive(Clone)]
pub(super) struct State {
    behaviors: Vec<BehaviorId>,
    /// Under round-robin, the first agent that is offered the turn.
    turn: Option<u32>,
    /// The label of the previous step, for `did`. It does not affect which steps are enabled, so comparisons ignore it.
    last: Option<LabelId>,
}

impl PartialEq for State {
    fn eq(&self, other: &Self) -> bool {
        (&self.behaviors, self.turn) == (&other.behaviors, other.turn)
    }
}

impl Eq for State {}

impl Hash for State {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        (&self.behaviors, self.turn).hash(hasher);
    }
}

/// A step, with the turn that follows it.
#[derive(Clone, PartialEq)]
pub(super) struct Move {
    pub(super) step: network::Step,
    turn: Option<u32>,
}

/// An engine's description of a step.
#[derive(Clone, Debug)]
pub(super) struct Clue {
    pub(super) label: LabelId,
    /// The participants, in ascending order.
    pub(super) agents: Vec<u32>,
}

impl Move {
    pub(super) fn agents(&self) -> impl Iterator<Item = u32> {
        self.step.changes.iter().map(|(agent, _)| *agent)
    }
}

impl<'a, 'b> Rules<'a, 'b> {
    pub(super) fn new(model: &'a ProcessModel, interpreter: &'a mut Interpreter<'b>) -> Self {
        Rules {
            model,
            interpreter: RefCell::new(interpreter),
            atlas: OnceCell::new(),
            positions: OnceCell::new(),
        }
    }

    /// Returns the initial state.
    pub(super) fn start(&mut self) -> State {
        let turn = (self.model.schedule == Schedule::RoundRobin).then_some(0);
        State { behaviors: self.interpreter.get_mut().initial(), turn, last: None }
    }

    /// Returns the goal of a property of runs.
    fn goal(&self, property: PropertyId) -> &'a Goal {
        match &self.model.requirements[property] {
            Requirement::Check(check) => &check.goal,
            Requirement::Comparison(_) | Requirement::Satisfaction(_) | Requirement::Unchecked(_) => {
                unreachable!("it has its own systems")
            }
        }
    }

    fn atlas(&self) -> &Atlas {
        self.atlas.get_or_init(|| Atlas::new(&self.model.system, &mut self.interpreter.borrow_mut()))
    }

    /// The steps that the schedule allows, in no particular order.
    pub(super) fn moves(&mut self, state: &State) -> Result<Vec<Move>, Halt> {
        let mut steps = self.interpreter.get_mut().steps(&state.behaviors)?;
        let turn = state.turn.and_then(|turn| take_turn(&mut steps, turn, state.behaviors.len()));
        Ok(steps.into_iter().map(|step| Move { step, turn }).collect())
    }

    fn show(&self, behavior: BehaviorId) -> String {
        self.interpreter.borrow().show(behavior, MAX_SHOWN)
    }
}

impl Semantics for Rules<'_, '_> {
    type State = State;
    type Step = Move;

    fn header(&self) -> Trace {
        header(self.model)
    }

    fn values(&self, state: &State) -> Vec<Value> {
        let processes = state.behaviors.iter().map(|behavior| self.show(*behavior));
        let turn = state.turn.map(|agent| self.model.agents[agent as usize].clone());
        processes.chain(turn).map(Value::Text).collect()
    }

    fn event(&self, from: &State, step: &Move) -> Event {
        let keys = self.atlas().edges(
            &self.model.system,
            &mut self.interpreter.borrow_mut(),
            &from.behaviors,
            &step.step,
        );
        let model = self.model;
        let event = event(model, step.step.label, step.step.via, step.agents());
        let positions =
            self.positions.get_or_init(|| Positions::new(&model.source.text, model.text.language));
        let span = event.participants.first().and_then(|participant| positions.of(participant));
        Event { handles: keys.clone(), keys, span, ..event }
    }

    /// The arguments are the `agents` and, for a `tau` that results from a synchronization, the action `on` which they agree.
    fn call(&self, _: &State, step: &Move) -> Call {
        let name = |label| show::label(&self.model.system, label);
        let agents = step.agents().map(|agent| Value::Text(self.model.agents[agent as usize].clone()));
        let mut arguments = vec![Field::new("agents", Value::Set(agents.collect()))];
        arguments.extend(step.step.via.map(|via| Field::new("on", Value::Text(name(via)))));
        Call { action: name(step.step.label), arguments }
    }

    fn locations(&self, state: &State) -> Vec<String> {
        self.atlas().locations(&mut self.interpreter.borrow_mut(), &state.behaviors)
    }

    fn initial(&mut self, _: &[Option<Value>]) -> Result<Start<State>, Halt> {
        Ok(Start::State(self.start()))
    }

    fn enabled(&mut self, state: &State, range: Range<u64>) -> Result<Enabled<Move>, Halt> {
        let mut moves = self.moves(state)?;
        // Behavior ids depend on the order of earlier exploration, but the numbering of steps must not. So
        // sort by text.
        let texts =
            |enabled: &Move| enabled.step.changes.iter().map(|change| self.show(change.1)).collect_vec();
        let labels = |enabled: &Move| (enabled.step.label, enabled.step.via);
        moves.sort_by(|left, right| {
            let order = left.agents().cmp(right.agents()).then(labels(left).cmp(&labels(right)));
            order.then_with(|| texts(left).cmp(&texts(right)))
        });
        Ok(Enabled::slice(moves, range))
    }

    fn apply(&mut self, state: &State, Move { step, turn }: &Move) -> Result<State, Halt> {
        Ok(State { behaviors: after(&state.behaviors, step), turn: *turn, last: Some(step.label) })
    }

    fn is_terminated(&self, state: &State) -> bool {
        self.interpreter.borrow().is_terminated(&state.behaviors)
    }

    fn violates(&mut self, property: PropertyId, state: &State) -> Result<bool, Halt> {
        let Requirement::Check(check) = &self.model.requirements[property] else { return Ok(false) };
        Ok(match &check.goal {
            Goal::NoDeadlock => self.moves(state)?.is_empty() && !self.is_terminated(state),
            Goal::Always(formula) => {
                let moves = self.moves(state)?;
                let can =
                    |labels: &[LabelId]| moves.iter().any(|enabled| labels.contains(&enabled.step.label));
                !holds(formula, state.last, self.is_terminated(state), &can)
            }
            Goal::Eventually(_) | Goal::Ltl(_) => false,
        })
    }

    fn judge(
        &mut self,
        property: PropertyId,
        run: &Run<State, Move>,
        budget: &Budget,
    ) -> Result<Truth, Halt> {
        match &self.model.requirements[property] {
            Requirement::Check(check) => judge::judge(self, &check.goal, run, budget),
            Requirement::Unchecked(reason) => Ok(Truth::Undecided(reason.clone())),
            Requirement::Satisfaction(satisfaction) => Ok(truth(super::comparison::of_formula(
                satisfaction,
                Some(Method::Explicit),
                &Options::default(),
                budget,
            ))),
            Requirement::Comparison(comparison) => Ok(truth(super::comparison::of_processes(
                comparison,
                Some(Method::Compositional),
                &Options::default(),
                budget,
            ))),
        }
    }
}

impl Guided for Rules<'_, '_> {
    type Clue = Clue;

    fn follow(&mut self, state: &State, clue: &Clue) -> Result<Vec<Move>, Halt> {
        let mut moves = self.moves(state)?;
        moves.retain(|enabled| {
            enabled.step.label == clue.label && enabled.agents().eq(clue.agents.iter().copied())
        });
        Ok(moves)
    }
}

impl Observable for Rules<'_, '_> {
    fn initial_states(&mut self, _: usize, _: &Budget) -> Result<Vec<State>, Halt> {
        Ok(vec![self.start()])
    }

    fn all_steps(&mut self, state: &State, _: usize) -> Result<Vec<Move>, Halt> {
        self.moves(state)
    }

    fn fairness(&self) -> Vec<Fairness> {
        vec![self.model.schedule.fairness(); self.model.agents.len()]
    }

    fn units(&self, step: &Move) -> Vec<usize> {
        step.agents().map(|agent| agent as usize).collect()
    }

    fn claim(&self, property: PropertyId) -> Claim {
        let goal = self.goal(property);
        let (Goal::Always(formula) | Goal::Eventually(formula) | Goal::Ltl(formula)) = goal else {
            return Claim::NoDeadlock;
        };
        let Atoms { formula, alphabet, .. } = Atoms::new(formula);
        let formula = match goal {
            Goal::Always(_) => formula.globally(),
            Goal::Eventually(_) => formula.finally(),
            Goal::Ltl(_) | Goal::NoDeadlock => formula,
        };
        Claim::Ltl(formula, alphabet)
    }

    fn letters(&mut self, property: PropertyId, state: &State, steps: &[&Move]) -> Result<Letters, Halt> {
        let (Goal::Always(formula) | Goal::Eventually(formula) | Goal::Ltl(formula)) = self.goal(property)
        else {
            unreachable!("deadlock has no atoms")
        };
        let atoms = Atoms::new(formula);
        let can = |labels: &[LabelId]| {
            steps.iter().any(|enabled| labels.binary_search(&enabled.step.label).is_ok())
        };
        Ok(Letters {
            state: atoms.state_letter(self.is_terminated(state), can),
            steps: steps.iter().map(|enabled| atoms.step_letter(enabled.step.label)).collect(),
        })
    }
}

fn header(model: &ProcessModel) -> Trace {
    let agents = model.agents.iter().map(|agent| Variable { agent: agent.clone(), ..Variable::default() });
    let turn = Variable { name: Some("turn".to_owned()), internal: true, ..Variable::default() };
    let variables = agents.chain((model.schedule == Schedule::RoundRobin).then_some(turn));
    Trace::new(model.info.name, model.settings.clone(), variables.collect())
}

/// The event of a step. For a `tau` that results from a synchronization, `via` is the synchronized action.
fn event(
    model: &ProcessModel,
    label: LabelId,
    via: Option<LabelId>,
    agents: impl Iterator<Item = u32>,
) -> Event {
    let name = |label| show::label(&model.system, label);
    let action = via.map_or_else(|| name(label), |via| format!("{} ({})", name(label), name(via)));
    let participant = |agent: u32| Participant {
        agent: model.agents[agent as usize].clone(),
        action: name(via.unwrap_or(label)),
    };
    let participants = agents.map(participant).collect_vec();
    Event {
        label: format!("{}: {action}", participants.iter().map(|participant| &participant.agent).join(", ")),
        form: if participants.len() == 1 { Form::Local } else { Form::Rendezvous },
        participants,
        ..Event::default()
    }
}

/// The trace of a failed comparison, which has no steps.
pub(super) fn empty_trace(model: &ProcessModel, property: &Property, budget: &Budget) -> Trace {
    let initial = with_interpreter(&model.system, &budget.for_evidence(), |interpreter| {
        let mut rules = Rules::new(model, interpreter);
        let start = rules.start();
        rules.values(&start)
    });
    // The system may be too large to start, although the compared processes are not.
    Trace { property: Some(property.clone()), initial: initial.unwrap_or_default(), ..header(model) }
}
