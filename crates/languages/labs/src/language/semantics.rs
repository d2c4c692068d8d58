//! The reference semantics of LAbS, on process terms.

mod evidence;
mod observable;

use std::cell::{OnceCell, RefCell};
use std::ops::Range;
use std::rc::Rc;

use crate::semantics::evaluate::{self, holds_in};
use crate::semantics::initial::initial_values;
use crate::semantics::judge::{Judgment, is_fair, judge};
use crate::semantics::step::{Label, Outcome, State, Stepper};
use crate::syntax::model::{Initial, Modality, Property, System};
use crate::syntax::number::Fault;
pub(super) use evidence::too_long;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_checker::no_value;
use paramcheck_interface::{
    Call, Candidates, Change, Enabled, End, Event, Field, Gaps, Halt, Log, PropertyId, Run, Semantics, Start,
    Step, Trace, Truth, Value, Wanted,
};
use paramcheck_temporal::system as temporal;
use paramcheck_text::source::Span;

use super::pictures::Atlas;
use super::trace::{Recorder, Slot};
use super::{LabsModel, Meaning};

/// The maximum number of outcomes that a replay tries for one agent in one state.
const MAX_OUTCOMES: usize = 1 << 20;
/// The maximum number of outcomes per agent that the simulator offers in a state. Replay tries
/// [`MAX_OUTCOMES`].
const MAX_LISTED: usize = 2_000;
/// The maximum number of initial values that are offered for one variable.
const MAX_OFFERED: u64 = 1 << 16;
/// The maximum number of initial values of a variable that are filtered by the assumptions. Larger sets are
/// offered unfiltered.
const MAX_FILTERED: u64 = 1_000;
/// The maximum number of combinations of initial values that are tried when checking the assumptions.
const MAX_COMBINATIONS: u64 = 100_000;

/// A step with its outcome: the target state or a runtime error.
#[derive(Clone, Debug)]
pub(super) struct Transition {
    pub(super) label: Label,
    pub(super) outcome: Rc<Outcome>,
}

/// The outgoing steps of one state.
struct Successors {
    from: State,
    max_outcomes: usize,
    steps: Vec<Transition>,
    /// Whether the state has more steps than could be listed.
    is_truncated: bool,
}

/// The reference semantics of one model.
pub(super) struct Reference<'a> {
    model: &'a LabsModel,
    recorder: Recorder<'a>,
    stepper: RefCell<Stepper<'a>>,
    /// The latest result of [`Reference::successors`].
    cached: Option<Rc<Successors>>,
    /// The size of the closed set in which the run that was judged last ends.
    closed: Option<usize>,
    /// The runtime error of the failing step, once it is confirmed.
    fault: Option<Fault>,
    /// The step whose runtime error is being confirmed.
    failing_step: Option<Label>,
    atlas: OnceCell<Atlas>,
    budget: Budget,
}

impl<'a> Reference<'a> {
    pub(super) fn new(model: &'a LabsModel, budget: &Budget) -> Self {
        let stepper = RefCell::new(Stepper::limited(&model.system, model.rules, MAX_OUTCOMES).within(budget));
        Reference {
            model,
            recorder: Recorder::new(model),
            stepper,
            cached: None,
            closed: None,
            fault: None,
            failing_step: None,
            atlas: OnceCell::new(),
            budget: budget.clone(),
        }
    }

    /// Whether an initial state may exist: the assumptions are satisfiable, or too expensive to refute.
    pub(super) fn may_start(&self) -> bool {
        self.is_satisfiable(&self.model.system, &self.budget.with_work(MAX_COMBINATIONS))
    }

    fn is_satisfiable(&self, system: &System, budget: &Budget) -> bool {
        // With a limit of zero initial states, the call fails as soon as it finds one.
        initial_values(system, &self.model.rules, 0, budget).is_err()
    }

    /// The initial values of `cell` that may satisfy the assumptions, given the values of the preceding
    /// cells.
    fn offered(&self, before: &[evaluate::Value], cell: usize) -> Vec<Value> {
        let system = &self.model.system;
        let initial = &system.initial[cell];
        let mut values: Vec<_> = (0..initial.count().min(MAX_OFFERED)).map(|at| initial.value(at)).collect();
        if !system.assumptions.is_empty() && initial.count() <= MAX_FILTERED {
            let only = |value: evaluate::Value| {
                value.map_or(Initial::Undefined, |number| Initial::OneOf(vec![number]))
            };
            let mut narrowed = system.clone();
            let budget = self.budget.with_work(MAX_COMBINATIONS);
            narrowed.initial.splice(..cell, before.iter().copied().map(only));
            values.retain(|value| {
                narrowed.initial[cell] = only(*value);
                self.is_satisfiable(&narrowed, &budget)
            });
        }
        values.into_iter().map(|value| Slot::Cell(cell).value(value)).collect()
    }

    fn successors(&mut self, state: &State, max_outcomes: usize) -> Result<Rc<Successors>, Halt> {
        let fits = |cached: &&Rc<Successors>| cached.max_outcomes == max_outcomes && cached.from == *state;
        if let Some(cached) = self.cached.as_ref().filter(fits) {
            return Ok(Rc::clone(cached));
        }
        self.cached = None;
        // A `Control` assigns the term ids, so all steppers must share the same one.
        let mut stepper = Stepper::limited(&self.model.system, self.model.rules, max_outcomes);
        std::mem::swap(stepper.control(), self.stepper.get_mut().control());
        let steps = stepper.successors(state).into_iter();
        std::mem::swap(stepper.control(), self.stepper.get_mut().control());
        stepper.stop().map_or(Ok(()), Err)?;
        let steps = steps.map(|(label, outcome)| Transition { label, outcome: Rc::new(outcome) }).collect();
        let successors =
            Successors { from: state.clone(), max_outcomes, steps, is_truncated: stepper.is_last_cut() };
        Ok(Rc::clone(self.cached.insert(Rc::new(successors))))
    }

    /// The steps of `state` that satisfy `wanted`. Returns an empty list only if there is no such step, and
    /// an error if the list may be empty because of truncation.
    fn steps(
        &mut self,
        state: &State,
        max_outcomes: usize,
        wanted: impl Fn(&Self, &Transition) -> bool,
    ) -> Result<Vec<Transition>, Halt> {
        let successors = self.successors(state, max_outcomes)?;
        let steps: Vec<_> = successors.steps.iter().filter(|step| wanted(self, step)).cloned().collect();
        if steps.is_empty() && successors.is_truncated { Err(Stop::Work.into()) } else { Ok(steps) }
    }

    fn span(&self, from: &State, step: &Transition) -> Option<Span> {
        self.stepper.borrow_mut().step_span(from, &step.label, &step.outcome)
    }

    fn atlas(&self) -> &Atlas {
        self.atlas
            .get_or_init(|| Atlas::new(&self.model.system, self.stepper.borrow_mut().control(), &self.budget))
    }

    fn meaning(&self, property: PropertyId) -> Result<&'a Meaning, Halt> {
        self.model.get(property).map(|(_, meaning)| meaning).map_err(|bug| Halt::Rejected(bug.message))
    }

    fn judge_written(
        &mut self,
        property: &Property,
        run: &Run<State, Transition>,
        budget: &Budget,
    ) -> Result<Truth, Halt> {
        let labels = run.steps.iter().map(|step| Some(&step.label)).chain([None]);
        let mut positions: Vec<_> = states(run).zip(labels).collect();
        let end = match run.end {
            End::Open | End::Fault { .. } => temporal::End::Open,
            End::Deadlock | End::Terminated => temporal::End::Stops,
            End::Loop { from } => {
                positions.pop();
                temporal::End::Loop(from)
            }
        };
        let run = temporal::Run { positions, end };

        let stepper = self.stepper.get_mut();
        let too_expensive = || Truth::Undecided("the property is too expensive to evaluate".to_owned());
        match is_fair(stepper, &run) {
            Ok(true) => {}
            Ok(false) => return Ok(Truth::NotViolated("the cycle is not fair".to_owned())),
            Err(Stop::Work) => return Ok(too_expensive()),
            Err(stop) => return Err(stop.into()),
        }

        let judgment = judge(stepper, property, &run, self.recorder.max_steps, budget);
        if stepper.stop().is_some() {
            // The search for a closed set has used up the budget, but the steps of the run must still be described.
            stepper.set_budget(&Budget::unlimited());
        }
        Ok(match judgment {
            Ok(Judgment::Violated(closed)) => {
                self.closed = closed;
                Truth::Violated
            }
            Ok(Judgment::Nothing(reason)) => Truth::NotViolated(reason.to_owned()),
            Ok(Judgment::TooMuch) => too_expensive(),
            Err(_) => Truth::Undecided(no_value().text),
        })
    }
}

/// Returns the initial state of a run, and the state after each step.
fn states(run: &Run<State, Transition>) -> impl Iterator<Item = &State> {
    std::iter::once(&run.initial).chain(run.steps.iter().map_while(|step| (*step.outcome).as_ref().ok()))
}

impl Semantics for Reference<'_> {
    type State = State;
    type Step = Transition;

    fn header(&self) -> Trace {
        self.recorder.header()
    }

    fn set_max_steps(&mut self, max_steps: Option<usize>) -> Result<(), Halt> {
        self.recorder.max_steps = max_steps;
        Ok(())
    }

    fn values(&self, state: &State) -> Vec<Value> {
        self.recorder.values(&state.store)
    }

    fn changes(&self, from: &State, to: &State) -> Vec<Change> {
        self.recorder.changes(&from.store, &to.store).collect()
    }

    fn event(&self, from: &State, step: &Transition) -> Event {
        let to = (*step.outcome).as_ref().unwrap_or(from);
        let mut event = self.recorder.event(&step.label, self.span(from, step), &from.store, &to.store);
        if let (Label::Act(agent), Ok(_)) = (&step.label, &*step.outcome) {
            let [before, after] = [from, to].map(|state| state.terms[agent.index()]);
            event.keys.extend(self.atlas().edge(self.model.system.agents[*agent], before, after, event.span));
            event.handles.clone_from(&event.keys);
        }
        event
    }

    fn call(&self, from: &State, step: &Transition) -> Call {
        self.recorder.call(&step.label, self.span(from, step))
    }

    fn locations(&self, state: &State) -> Vec<String> {
        self.atlas().locations(&self.model.system, state)
    }

    fn initial(&mut self, chosen: &[Option<Value>]) -> Result<Start<State>, Halt> {
        let LabsModel { system, rules, .. } = self.model;
        let mut cells = Vec::with_capacity(system.initial.len());
        for (variable, (slot, chosen)) in self.recorder.slots.iter().zip(chosen).enumerate() {
            let Slot::Cell(cell) = *slot else { continue };
            let initial = &system.initial[cell];
            cells.push(match chosen {
                _ if initial.count() == 1 => initial.value(0),
                None => return Ok(Start::Open { variable, values: self.offered(&cells, cell) }),
                Some(Value::Int(value)) if initial.has(Some(*value)) => Some(*value),
                Some(value) => {
                    let name = system.cell_name(cell).1;
                    return Err(Halt::Rejected(format!("`{value}` is not an initial value of `{name}`")));
                }
            });
        }
        match system
            .assumptions
            .iter()
            .find(|assumption| holds_in(system, &assumption.formula, &cells, rules) != Ok(true))
        {
            Some(violated) => {
                Err(Halt::Rejected(format!("the initial values violate the assumption `{}`", violated.name)))
            }
            None => Ok(Start::State(self.stepper.get_mut().initial(cells))),
        }
    }

    fn enabled(&mut self, state: &State, range: Range<u64>) -> Result<Enabled<Transition>, Halt> {
        Ok(Enabled::slice(self.steps(state, MAX_LISTED, |_, _| true)?, range))
    }

    fn apply(&mut self, state: &State, step: &Transition) -> Result<State, Halt> {
        let fault = |fault| Halt::Fault(self.model.step_fault(fault, &step.label, self.span(state, step)));
        Outcome::clone(&step.outcome).map_err(fault)
    }

    /// Selects steps by their effect, because computing a step's event is expensive if its action has many
    /// outcomes.
    fn matching(&mut self, state: &State, wanted: &Step) -> Result<Vec<Transition>, Halt> {
        self.steps(state, MAX_OUTCOMES, |this, step| {
            let has_effect = |to: &State| {
                this.recorder.changes(&state.store, &to.store).eq(wanted.changes.iter().cloned())
            };
            (*step.outcome).as_ref().is_ok_and(has_effect)
        })
    }

    fn begin_log(&mut self, _: &Log, chosen: &[Option<Value>]) -> Gaps {
        let system = &self.model.system;
        let open = self.recorder.slots.iter().zip(chosen).find_map(|(slot, chosen)| match (*slot, chosen) {
            (Slot::Cell(cell), None) if system.initial[cell].count() > MAX_OFFERED => Some(cell),
            _ => None,
        });
        let open_choice = open.map(|cell| format!("the initial value of `{}`", system.cell_name(cell).1));
        Gaps { open_choice, ..Gaps::default() }
    }

    /// Selects steps by their agent and their effect, because computing the call of each outcome is expensive.
    fn candidates(&mut self, state: &State, wanted: Wanted<'_>) -> Result<Candidates<Transition>, Halt> {
        let successors = self.successors(state, MAX_OUTCOMES)?;
        let system = &self.model.system;
        let agent = Field::find(wanted.arguments, "agent");
        let mut steps = successors.steps.clone();
        steps.retain(|step| agent.is_none_or(|name| name.prints_as(&system.agent_name(step.label.agent()))));

        // If no step has the effect, the others show the difference.
        let has_effect = |step: &Transition| {
            (*step.outcome).as_ref().is_ok_and(|to| self.recorder.has(&to.store, wanted.values))
        };
        if steps.len() > MAX_LISTED && steps.iter().any(has_effect) {
            steps.retain(has_effect);
        }
        let open_choice = successors.is_truncated.then(|| "an action with too many outcomes".to_owned());
        Ok(Candidates { steps, gaps: Gaps { open_choice, ..Gaps::default() } })
    }

    fn is_terminated(&self, state: &State) -> bool {
        state.terms.iter().all(|term| self.stepper.borrow_mut().control().is_done(*term))
    }

    fn has_fault(&mut self, state: &State, message: &str) -> Result<bool, Halt> {
        let mut failing = self.steps(state, MAX_OUTCOMES, |_, step| step.outcome.is_err())?;
        failing.dedup_by(|step, other| (&step.label, &step.outcome) == (&other.label, &other.outcome));
        Ok(failing.iter().any(|step| self.apply(state, step) == Err(Halt::Fault(message.to_owned()))))
    }

    fn violates(&mut self, property: PropertyId, state: &State) -> Result<bool, Halt> {
        Ok(match self.meaning(property)? {
            Meaning::Deadlock => self.enabled(state, 0..0)?.count == 0 && !self.is_terminated(state),
            Meaning::Written(written) if written.modality == Modality::Always => {
                holds_in(&self.model.system, &written.formula, &state.store.cells, &self.model.rules)
                    == Ok(false)
            }
            Meaning::Fault | Meaning::Written(_) => false,
        })
    }

    fn judge(
        &mut self,
        property: PropertyId,
        run: &Run<State, Transition>,
        budget: &Budget,
    ) -> Result<Truth, Halt> {
        Ok(match (self.meaning(property)?, &run.end) {
            (Meaning::Written(written), _) => self.judge_written(written, run, budget)?,
            (Meaning::Fault, End::Fault { .. }) | (Meaning::Deadlock, End::Deadlock) => Truth::Violated,
            (Meaning::Fault, _) => Truth::NotViolated("the run does not end in a runtime error".to_owned()),
            (Meaning::Deadlock, _) => Truth::NotViolated("the run does not end in a deadlock".to_owned()),
        })
    }
}
