//! The call `step`, and the page's representation of a run: a trace, pictures that are drawn once, and the
//! picture elements that each step highlights.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_driver::{violated, with_simulator};
use paramcheck_interface::{
    About, Bound, Bug, Enabled, Event, Failure, Halt, Mismatch, Model, Picture, Selection, Simulator, Step,
    Trace, Update,
};
use paramcheck_picture::{ChartStyle, MAX_STEPS, chart, key, palette};
use serde::{Deserialize, Serialize};

use super::subject::{Subject, size_of};
use super::{InstanceChoice, ModelText, at_most};
use crate::languages::Languages;

/// The maximum number of steps in a run. Every call replays all of them.
const MAX_LENGTH: usize = 2_000;
/// The maximum number of variables in a state.
const MAX_VARIABLES: usize = 2_000;
/// The maximum number of enabled steps that are listed.
const MAX_LISTED: u64 = 200;
/// The maximum number of enabled steps for which state changes are previewed.
const MAX_PREVIEWED: u64 = 40;
/// The largest safe integer in JavaScript.
const MAX_CHOICE: u64 = (1 << 53) - 1;
/// The number of the model's pictures that are animated.
const ANIMATED_PICTURES: usize = 2;

/// The request of the call `step`. The simulator replays `trace`, then takes `choices`, then takes `random`
/// steps.
#[derive(Clone, Debug, Default, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct StepRequest {
    /// The model.
    pub model: ModelText,
    /// The instance, unless `trace` determines it.
    #[serde(default)]
    pub instance: InstanceChoice,
    /// A trace to replay. Its settings replace the model's, but must agree with the parameter values that the model has.
    pub trace: Option<Trace>,
    /// The steps to take, as indices into the enabled steps, from 0. Nondeterministic initial values are
    /// chosen first.
    #[serde(default)]
    pub choices: Vec<u64>,
    /// Random steps. They stop early if no step is enabled or a property is newly violated.
    pub random: Option<RandomSteps>,
}

/// A request for random steps.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
#[serde(deny_unknown_fields)]
pub struct RandomSteps {
    /// The maximum number of steps.
    pub steps: usize,
    /// The seed.
    pub seed: u64,
}

/// A run and its possible continuations.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct StepResponse {
    /// The run; absent while an initial value remains to be chosen.
    pub run: Option<Run>,
    /// The choices made after the request's trace, including the random ones.
    pub choices: Vec<u64>,
    /// The labels of the chosen initial values.
    pub chosen: Vec<String>,
    /// The steps enabled in the last state. A long list is truncated.
    pub enabled: Vec<Move>,
    /// The number of enabled steps, capped at 2^53 - 1.
    pub enabled_count: u64,
    /// The number of components, if the run is one of an instance.
    pub size: Option<usize>,
    /// The numbers of components, for those types whose numbers determine the others.
    pub counts: BTreeMap<String, usize>,
    /// The bound of each infinite type. Only the steps within these bounds count as enabled.
    pub bounds: Vec<Bound>,
}

/// An enabled step. If many steps are enabled, their changes are omitted.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Move {
    /// The step.
    #[serde(flatten)]
    pub step: Step,
    /// The keys of the picture elements that the step highlights.
    pub keys: Vec<String>,
    /// The keys of the picture elements that select the step when clicked.
    pub handles: Vec<String>,
    /// Its changes as they are shown.
    pub effects: Vec<Effect>,
}

/// A part of the change of a variable. A set has one for the members that it loses, and one for those that it gains.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Effect {
    /// The index into the trace's variables.
    pub variable: usize,
    /// `=`, `-=` or `+=`.
    pub operator: &'static str,
    /// The new value, or the members.
    pub text: String,
}

fn effects(step: &Step) -> Vec<Effect> {
    let mut effects = Vec::new();
    for change in &step.changes {
        for Update { operator, value } in step.updates(change) {
            effects.push(Effect { variable: change.variable, operator, text: value.to_string() });
        }
    }
    effects
}

/// A trace with animated pictures.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Run {
    /// The trace, as `--trace` writes it.
    pub trace: Trace,
    /// The model's pictures, then the sequence chart, in which step K has the key `step-K`.
    pub pictures: Vec<Picture>,
    /// The boxes that show the value of a variable.
    pub boxes: Vec<PaintedBox>,
    /// One frame for the initial state, and one for each step.
    pub frames: Vec<Frame>,
}

/// The part of a picture that shows a variable: the box of an agent for its control state, or else a row in that box.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct PaintedBox {
    /// The index into the trace's variables.
    pub variable: usize,
    /// The picture key.
    pub key: String,
    /// The picture key of the agent's box.
    pub owner: String,
    /// The color of each value.
    pub fills: BTreeMap<String, &'static str>,
}

/// The highlights of one state of a run.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(inline))]
pub struct Frame {
    /// The picture keys of the step that led to this state.
    pub keys: Vec<String>,
    /// The changes of that step as they are shown.
    pub effects: Vec<Effect>,
    /// The source line of that step, from 1.
    pub line: Option<usize>,
    /// The picture keys of the agents' current locations.
    pub locations: Vec<String>,
    /// The names of the properties that the state violates.
    pub violated: Vec<String>,
}

/// Simulates the steps of a request.
///
/// # Errors
/// The model has errors, a step is not enabled, the run is too large, or a limit is reached.
pub fn step(languages: Languages, request: &StepRequest, budget: &Budget) -> Result<StepResponse, Failure> {
    let StepRequest { trace, choices, .. } = request;
    let mut text = request.model.clone();
    let random = request.random.unwrap_or_default();
    let given = trace.as_ref().map_or(0, |trace| trace.steps.len()) + choices.len();
    at_most(MAX_LENGTH, given.saturating_add(random.steps), "steps")?;
    if let Some(Trace { settings, .. }) = trace {
        for (name, value) in &text.settings.parameters {
            match settings.parameters.get(name) {
                Some(own) if own == value => {}
                Some(own) => {
                    return Err(other_settings(&format!("has {name}={own}, not {name}={value}"), name));
                }
                None => return Err(other_settings(&format!("has no value for `{name}`"), name)),
            }
        }
        if let Some(name) = text.settings.replicated.difference(&settings.replicated).next() {
            return Err(other_settings(&format!("does not have {name}=any"), name));
        }
        text.settings = settings.clone();
    }
    let subject = Subject::read(languages, &text, budget)?;
    let selection =
        trace.as_ref().map_or_else(|| request.instance.selection(), |trace| Ok(instance_of(trace)))?;
    subject.play(&selection, budget, |player| {
        if let Some(trace) = trace {
            player.load(trace, not_a_run)?;
        }
        for &choice in choices {
            player.take(choice)?;
        }
        player.take_random_steps(random)?;
        player.finish(trace.as_ref())
    })
}

pub(super) fn instance_of(trace: &Trace) -> Selection {
    trace.instance.clone().map_or(Selection::Typical, Selection::Tree)
}

fn other_settings(problem: &str, name: &str) -> Failure {
    Failure::invalid(
        format!("the trace is not a run of this model: it {problem}"),
        format!("clear the field of `{name}`"),
    )
}

fn not_a_run(reason: &str) -> Failure {
    Failure::invalid(format!("the trace is not a run of this model: {reason}"), "is it from another model?")
}

impl Subject {
    /// Converts a counterexample from the driver into a run.
    pub(super) fn counterexample(&self, trace: &Trace, budget: &Budget) -> Result<Option<Run>, Failure> {
        at_most(MAX_LENGTH, trace.steps.len(), "steps")?;
        at_most(MAX_VARIABLES, trace.variables.len(), "variables")?;
        self.play(&instance_of(trace), budget, |player| {
            player.load(trace, |reason| {
                Bug::new(format!("a counterexample does not replay: {reason}")).into()
            })?;
            player.run(Some(trace))
        })
    }

    fn play<T: Send>(
        &self,
        selection: &Selection,
        budget: &Budget,
        with: impl FnOnce(&mut Player<'_>) -> Result<T, Failure> + Send,
    ) -> Result<T, Failure> {
        self.with_system(selection, budget, |system| {
            with_simulator(system, budget, |simulator| {
                at_most(MAX_VARIABLES, simulator.variables().len(), "variables")?;
                with(&mut Player { subject: self, system, simulator, budget, choices: Vec::new() })
            })?
        })
    }
}

struct Player<'a> {
    subject: &'a Subject,
    system: &'a dyn Model,
    simulator: &'a mut dyn Simulator,
    budget: &'a Budget,
    /// The choices made so far.
    choices: Vec<u64>,
}

/// Replaces a runtime error in the model with `value`. The end of the trace reports the error.
fn on_fault<T>(result: Result<T, Halt>, value: T) -> Result<T, Failure> {
    match result {
        Err(Halt::Fault(_)) => Ok(value),
        other => Ok(other?),
    }
}

impl Player<'_> {
    fn load(&mut self, trace: &Trace, invalid: fn(&str) -> Failure) -> Result<(), Failure> {
        self.simulator.load(trace, self.budget).map_err(|mismatch| match mismatch {
            Mismatch::Invalid { message, .. } => invalid(&message),
            Mismatch::Stopped(stop) => stop.into(),
        })
    }

    fn enabled(&mut self, listed: u64) -> Result<Enabled<Event>, Failure> {
        let Enabled { count, steps } = on_fault(self.simulator.enabled(0..listed), Enabled::slice([], 0..0))?;
        Ok(Enabled { count: count.min(MAX_CHOICE), steps })
    }

    /// Takes a step. Returns false if the step causes a runtime error and so has no successor state.
    fn take(&mut self, choice: u64) -> Result<bool, Failure> {
        self.budget.check()?;
        let is_taken = on_fault(self.simulator.take(choice).map(|()| true), false)?;
        self.choices.extend(is_taken.then_some(choice));
        Ok(is_taken)
    }

    fn violated(&mut self) -> Result<Vec<String>, Failure> {
        let properties = self.system.properties();
        let ids = violated(self.simulator, properties, self.budget)?;
        Ok(ids.into_iter().map(|id| properties[id.index()].name.clone()).collect())
    }

    fn take_random_steps(&mut self, RandomSteps { steps, seed }: RandomSteps) -> Result<(), Failure> {
        let mut random = Random::new(seed);
        for _ in 0..steps {
            let (before, count @ 1..) = (self.violated()?, self.enabled(0)?.count) else { break };
            if !self.take(random.below(count))? || self.violated()?.iter().any(|name| !before.contains(name))
            {
                break;
            }
        }
        Ok(())
    }

    fn finish(&mut self, loaded: Option<&Trace>) -> Result<StepResponse, Failure> {
        let mut chosen = Vec::new();
        for position in 1..=self.simulator.choices() {
            self.simulator.go_to(position)?;
            chosen.extend(self.simulator.last().map(|step| step.event.label));
        }
        let end = self.simulator.length();
        self.simulator.go_to(end)?;
        let run = self.run(loaded)?;
        let Enabled { count, steps } = self.enabled(MAX_LISTED)?;
        let mut enabled = Vec::new();
        for (choice, event) in (0..).zip(steps) {
            let mut step = Step { event, ..Step::default() };
            if run.is_some()
                && count <= MAX_PREVIEWED
                && on_fault(self.simulator.take(choice).map(|()| true), false)?
            {
                step = self.simulator.last().unwrap_or(step);
                self.simulator.go_to(end)?;
            }
            let keys = step.event.keys.clone();
            let handles = step.event.handles.clone();
            enabled.push(Move { effects: effects(&step), step, keys, handles });
        }

        Ok(StepResponse {
            run,
            choices: self.choices.clone(),
            chosen,
            enabled,
            enabled_count: count,
            size: size_of(self.system),
            counts: BTreeMap::from_iter(self.system.independent_counts(self.budget)),
            bounds: self.system.summary().scope.bounds,
        })
    }

    /// Builds the whole run. The simulator must be in the last state. `loaded` is the replayed trace, if
    /// there is one.
    fn run(&mut self, loaded: Option<&Trace>) -> Result<Option<Run>, Failure> {
        if self.simulator.values().is_none() {
            return Ok(None);
        }

        // After further steps, the run is not the loaded counterexample. But its stuck agents are still stuck.
        let is_continued = !self.choices.is_empty();
        let loaded = loaded.filter(|trace| !is_continued || trace.stuck.is_some());
        let mut trace = self.simulator.save(loaded.and_then(|trace| trace.property.as_ref()), self.budget)?;
        if is_continued {
            trace.property = None;
        } else if let Some(loaded) = loaded {
            trace.witnesses.clone_from(&loaded.witnesses);
        }

        let start = self.simulator.choices();
        let mut frames = Vec::new();
        for (position, step) in (start..).zip([None].into_iter().chain(trace.steps.iter().map(Some))) {
            let event = step.map(|step| &step.event);
            self.budget.check()?;
            self.simulator.go_to(position)?;
            frames.push(Frame {
                keys: event.map(|event| event.keys.clone()).unwrap_or_default(),
                effects: step.map(effects).unwrap_or_default(),
                line: event
                    .and_then(|event| event.span)
                    .map(|span| self.subject.source.line_column(span.start).0),
                locations: self.simulator.locations().into_iter().unique().collect(),
                violated: self.violated()?,
            });
        }
        let boxes = trace.variables.iter().enumerate().filter_map(|(variable, declared)| {
            let owner = declared.key.clone()?;
            let key = if declared.name.is_some() { key::value(variable) } else { owner.clone() };
            let fills = declared
                .colors
                .iter()
                .enumerate()
                .map(|(index, value)| (value.clone(), palette::state(index)));
            Some(PaintedBox { variable, key, owner, fills: fills.collect() })
        });
        let about = About { is_animated: true, trace: Some(&trace), ..About::default() };
        let pictures = self.subject.pictures(self.system, about, self.budget).take(ANIMATED_PICTURES);
        let style = ChartStyle { is_full: trace.steps.len() <= MAX_STEPS, is_animated: true };
        let pictures =
            pictures.chain([Picture::new("chart", "Sequence chart", chart(&trace, &style))]).collect();
        Ok(Some(Run { pictures, boxes: boxes.collect(), frames, trace }))
    }
}
