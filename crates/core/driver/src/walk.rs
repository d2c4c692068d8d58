//! The simulator for every language: a cursor that moves forward and backward along a run.

use std::ops::Range;

use paramcheck_base::index::Idx;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_base::random::Random;
use paramcheck_interface::{
    Bound, Bug, Enabled, End, Event, Failure, Followed, Halt, Log, Mismatch, Model, Property, PropertyId,
    Run, Semantics, Simulator, Start, Step, Stuck, Trace, Truth, Value, Variable, Witness,
};

use crate::replay::{Recorded, describe, end_in, mismatch, record, replay};
use crate::{log, sample};

/// The number of steps between two stored states.
const CHECKPOINT_INTERVAL: usize = 1_024;

/// Calls `with` on the model's simulator, and returns its result.
///
/// # Errors
/// See [`Model::simulate`].
pub fn with_simulator<T: Send>(
    model: &dyn Model,
    budget: &Budget,
    with: impl FnOnce(&mut dyn Simulator) -> T + Send,
) -> Result<T, Failure> {
    let mut with = Some(with);
    let mut result = None;
    model.simulate(budget, &mut |simulator| result = with.take().map(|with| with(simulator)))?;
    result.ok_or_else(|| Bug::new("the model did not provide its simulator exactly once").into())
}

/// The properties that the current state violates. A formula that cannot be evaluated counts as not violated.
///
/// # Errors
/// A limit is reached.
pub fn violated(
    simulator: &mut dyn Simulator,
    properties: &[Property],
    budget: &Budget,
) -> Result<Vec<PropertyId>, Stop> {
    let mut violated = Vec::new();
    for id in (0..properties.len()).map(PropertyId::new) {
        budget.check()?;
        match simulator.violates(id) {
            Ok(true) => violated.push(id),
            Ok(false) | Err(Halt::Fault(_) | Halt::Rejected(_) | Halt::Bug(_)) => {}
            Err(Halt::Stopped(stop)) => return Err(stop),
        }
    }
    Ok(violated)
}

/// A run of the semantics `S` and a position on it. If there are several initial states, the run begins by
/// choosing initial values.
pub struct Walk<S: Semantics> {
    semantics: S,
    variables: Vec<Variable>,
    /// The chosen initial values, each with the index of its variable.
    choices: Vec<(usize, Value)>,
    steps: Vec<S::Step>,
    /// The initial state, then the state after every [`CHECKPOINT_INTERVAL`] steps. Empty until all initial
    /// values are chosen.
    checkpoints: Vec<S::State>,
    /// The end of the run, if a loaded trace or a failed step has determined it.
    end: End,
    /// Whether the run comes from a trace, which may not determine it.
    is_loaded: bool,
    position: usize,
    current: Start<S::State>,
    last: Option<Step>,
    budget: Budget,
}

impl<S: Semantics> Walk<S> {
    /// Creates a walk at position 0. `budget` limits the recomputation of states when the walk moves
    /// backward.
    ///
    /// # Errors
    /// The system has no initial state.
    pub fn new(mut semantics: S, budget: &Budget) -> Result<Self, Halt> {
        let variables = semantics.header().variables;
        let current = semantics.initial(&vec![None; variables.len()])?;
        Ok(Walk {
            semantics,
            variables,
            choices: Vec::new(),
            steps: Vec::new(),
            checkpoints: state_of(&current).into_iter().cloned().collect(),
            end: End::Open,
            is_loaded: false,
            position: 0,
            current,
            last: None,
            budget: budget.clone(),
        })
    }

    fn start_after(&mut self, choices: &[(usize, Value)]) -> Result<Start<S::State>, Halt> {
        let mut chosen = vec![None; self.variables.len()];
        for (variable, value) in choices {
            chosen[*variable] = Some(value.clone());
        }
        self.semantics.initial(&chosen)
    }

    fn choice(&self, variable: usize, value: &Value) -> Event {
        Event { label: format!("initially {} = {value}", self.variables[variable]), ..Event::default() }
    }

    fn choose(&mut self, variable: usize, value: Value) -> Result<(), Halt> {
        let mut choices = self.choices[..self.position].to_vec();
        choices.push((variable, value));
        let start = self.start_after(&choices)?;
        self.checkpoints = state_of(&start).into_iter().cloned().collect();
        (self.choices, self.steps, self.end) = (choices, Vec::new(), End::Open);
        self.go_to(self.position + 1)
    }

    /// Computes the state after `count` steps, starting from the nearest known state before it.
    fn state_after(&mut self, count: usize) -> Result<S::State, Halt> {
        let checkpoint = (count / CHECKPOINT_INTERVAL).min(self.checkpoints.len().saturating_sub(1));
        let mut done = checkpoint * CHECKPOINT_INTERVAL;
        let mut state = self.checkpoints.get(checkpoint).ok_or_else(initial_values_missing)?;
        if let (Some(taken), Start::State(current)) =
            (self.position.checked_sub(self.choices.len()), &self.current)
            && (done..=count).contains(&taken)
        {
            (done, state) = (taken, current);
        }
        let mut state = state.clone();
        for position in done..count {
            self.budget.check()?;
            state = self.semantics.apply(&state, &self.steps[position])?;
            self.keep(position + 1, &state);
        }
        Ok(state)
    }

    fn keep(&mut self, count: usize, state: &S::State) {
        if count == self.checkpoints.len() * CHECKPOINT_INTERVAL {
            self.checkpoints.push(state.clone());
        }
    }

    /// Makes `to` the current state. It is the state after `count` steps, and `from` is its predecessor.
    fn arrive(&mut self, count: usize, from: &S::State, to: S::State) {
        self.last = Some(describe(&self.semantics, from, &self.steps[count - 1], &to));
        self.keep(count, &to);
        (self.current, self.position) = (Start::State(to), self.choices.len() + count);
    }

    /// Replaces the recorded run, and moves to its end.
    fn replace(&mut self, Run { initial, steps, end }: Run<S::State, S::Step>) -> Result<(), Halt> {
        (self.choices, self.steps, self.end) = (Vec::new(), steps, end);
        (self.checkpoints, self.current, self.position) = (vec![initial.clone()], Start::State(initial), 0);
        self.go_to(self.steps.len())
    }

    fn nth(&mut self, number: u64) -> Result<S::Step, Halt> {
        let enabled = self.semantics.enabled(state_of(&self.current)?, number..number.saturating_add(1))?;
        enabled.steps.into_iter().next().ok_or_else(|| no_such_step(number))
    }

    fn run(&mut self) -> Result<Run<S::State, S::Step>, Halt> {
        state_of(&self.current)?;
        let initial = self.checkpoints.first().ok_or_else(initial_values_missing)?.clone();
        Ok(Run {
            initial,
            steps: self.steps[..self.position - self.choices.len()].to_vec(),
            end: self.end()?,
        })
    }
}

fn state_of<State>(start: &Start<State>) -> Result<&State, Halt> {
    match start {
        Start::State(state) => Ok(state),
        Start::Open { .. } => Err(initial_values_missing()),
    }
}

fn initial_values_missing() -> Halt {
    Halt::Rejected("choose the initial values first".to_owned())
}

fn no_such_step(number: u64) -> Halt {
    Halt::Rejected(format!("no enabled step has the number {}", number.saturating_add(1)))
}

impl<S: Semantics> Simulator for Walk<S> {
    fn header(&self) -> Trace {
        self.semantics.header()
    }

    fn bounds(&self) -> Vec<Bound> {
        self.semantics.bounds()
    }

    fn variables(&self) -> &[Variable] {
        &self.variables
    }

    fn values(&self) -> Option<Vec<Value>> {
        state_of(&self.current).ok().map(|state| self.semantics.values(state))
    }

    fn locations(&self) -> Vec<String> {
        state_of(&self.current).map_or_else(|_| Vec::new(), |state| self.semantics.locations(state))
    }

    fn position(&self) -> usize {
        self.position
    }

    fn length(&self) -> usize {
        self.choices.len() + self.steps.len()
    }

    fn choices(&self) -> usize {
        self.choices.len()
    }

    fn last(&self) -> Option<Step> {
        self.last.clone()
    }

    fn enabled(&mut self, range: Range<u64>) -> Result<Enabled<Event>, Halt> {
        match &self.current {
            Start::Open { variable, values } => {
                let Enabled { count, steps } = Enabled::slice(values, range);
                Ok(Enabled {
                    count,
                    steps: steps.into_iter().map(|value| self.choice(*variable, value)).collect(),
                })
            }
            Start::State(state) => {
                let Enabled { count, steps } = self.semantics.enabled(state, range)?;
                Ok(Enabled {
                    count,
                    steps: steps.iter().map(|step| self.semantics.event(state, step)).collect(),
                })
            }
        }
    }

    fn take(&mut self, number: u64) -> Result<(), Halt> {
        if let Start::Open { variable, values } = &self.current {
            let value = usize::try_from(number).ok().and_then(|number| values.get(number));
            return self.choose(*variable, value.ok_or_else(|| no_such_step(number))?.clone());
        }
        let step = self.nth(number)?;
        let from = state_of(&self.current)?.clone();
        let taken = self.position - self.choices.len();
        let next = self.semantics.apply(&from, &step);
        self.is_loaded = false;
        self.steps.truncate(taken);
        self.checkpoints.truncate(taken / CHECKPOINT_INTERVAL + 1);
        self.end = match &next {
            Err(Halt::Fault(message)) => End::Fault { message: message.clone() },
            _ => End::Open,
        };
        let next = next?;
        self.steps.push(step);
        self.arrive(taken + 1, &from, next);
        Ok(())
    }

    fn go_to(&mut self, position: usize) -> Result<(), Halt> {
        if position > self.length() {
            return Err(Halt::Rejected(format!(
                "there is no step {position}: the run ends at step {}",
                self.length()
            )));
        }
        if let Some(count @ 1..) = position.checked_sub(self.choices.len()) {
            let from = self.state_after(count - 1)?;
            let to = self.semantics.apply(&from, &self.steps[count - 1])?;
            self.arrive(count, &from, to);
            return Ok(());
        }
        let choices = self.choices[..position].to_vec();
        self.current = match self.checkpoints.first() {
            Some(initial) if position == self.choices.len() => Start::State(initial.clone()),
            _ => self.start_after(&choices)?,
        };
        let event = choices.last().map(|(variable, value)| self.choice(*variable, value));
        (self.last, self.position) = (event.map(|event| Step { event, ..Step::default() }), position);
        Ok(())
    }

    fn load(&mut self, trace: &Trace, budget: &Budget) -> Result<(), Mismatch> {
        let run = replay(&mut self.semantics, trace, budget)?;
        self.is_loaded = true;
        self.replace(run).map_err(|halt| mismatch(0, halt))
    }

    fn draw(&mut self, steps: usize, random: &mut Random, budget: &Budget) -> Result<(), Halt> {
        let run = sample::random_run(&mut self.semantics, self.variables.len(), steps, random, budget)?;
        self.is_loaded = false;
        self.replace(run)
    }

    fn follow(&mut self, log: &Log, kept: usize, budget: &Budget) -> Result<Followed, Halt> {
        log::search::follow(&mut self.semantics, &self.variables, log, kept, budget)
    }

    fn save(&mut self, property: Option<&Property>, budget: &Budget) -> Result<Trace, Halt> {
        let run = self.run()?;
        record(&mut self.semantics, &run, property, budget)
    }

    fn violates(&mut self, property: PropertyId) -> Result<bool, Halt> {
        state_of(&self.current).map_or(Ok(false), |state| self.semantics.violates(property, state))
    }

    fn caveat(&self) -> Option<String> {
        self.semantics.caveat()
    }

    fn note_on_choice(&self) -> Option<String> {
        let Start::Open { variable, .. } = self.current else { return None };
        self.semantics.note_on_choice(variable)
    }

    fn judge(&mut self, property: PropertyId, budget: &Budget) -> Result<Truth, Halt> {
        let run = self.run()?;
        let truth = self.semantics.judge(property, &run, budget)?;
        if !self.is_loaded || !matches!(truth, Truth::NotViolated(_)) {
            return Ok(truth);
        }

        // Another run with the same trace may be the counterexample.
        let trace = &record(&mut self.semantics, &run, None, budget)?;
        match (Recorded { trace, violated: Some(property), budget }).find(&mut self.semantics) {
            Ok(_) => Ok(Truth::Violated),
            Err(Mismatch::Invalid { .. }) => Ok(truth),
            Err(Mismatch::Stopped(stop)) => Err(stop.into()),
        }
    }

    fn has_witnesses(
        &mut self,
        property: PropertyId,
        witnesses: &[Witness],
        budget: &Budget,
    ) -> Result<bool, Halt> {
        let run = self.run()?;
        self.semantics.has_witnesses(property, &run, witnesses, budget)
    }

    fn end(&mut self) -> Result<End, Halt> {
        if self.position == self.length() && self.end != End::Open {
            return Ok(self.end.clone());
        }
        state_of(&self.current).map_or(Ok(End::Open), |state| end_in(&mut self.semantics, state))
    }

    fn stuck(&mut self) -> Result<Option<Stuck>, Halt> {
        let end = self.end()?;
        Ok(self.semantics.stuck(state_of(&self.current)?, &end, None))
    }

    fn satisfies(&mut self, condition: &str, number: u64) -> Result<bool, Halt> {
        if let Start::Open { .. } = self.current {
            let choices = self.enabled(number..number.saturating_add(1))?.steps;
            return Ok(choices.iter().any(|choice| choice.label.contains(condition)));
        }
        let step = self.nth(number)?;
        self.semantics.satisfies(condition, state_of(&self.current)?, &step)
    }

    fn why_disabled(&mut self, pattern: &str) -> Result<String, Halt> {
        self.semantics.why_disabled(pattern, state_of(&self.current)?)
    }
}
