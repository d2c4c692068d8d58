//! Runs for the page: pictures that are drawn once, and what each step changes in them.
//!
//! In: a trace, or the numbers of steps that somebody chose. Out: a [`Run`]. What a step is, the worlds of
//! [`simulate`](crate::simulate) say. [`play`] goes through any of them; a module for each language says how its
//! states and steps look, and draws.

mod labs;
mod play;
mod process;
mod rcheck;
mod rewriting;

use serde::{Deserialize, Serialize};

pub(super) use self::play::MAX_CELLS;
use super::{Document, Model, Picture, Refusal, Selection, Subject, drawing};
use paramcheck_text::limits::Budget;
use play::Script;

/// A row of the table of a state: a component, or a variable or the location of an agent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Cell {
    /// Whose it is: `Phil#1`.
    pub owner: String,
    /// The variable; `None` for the state or location.
    pub variable: Option<String>,
    /// The owner's box in the architecture.
    pub key: Option<String>,
}

/// What is in a cell.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Value {
    /// As it is written; `?` before it is chosen.
    pub text: String,
    /// The colour of the state.
    pub fill: Option<String>,
    /// The keys in the automata at which the owner stands.
    pub locations: Vec<String>,
}

/// A step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Step {
    /// Who does what.
    pub text: String,
    /// What it lights: the interaction and its participants, edges of automata.
    pub keys: Vec<String>,
    /// Where a click chooses it.
    pub handles: Vec<String>,
    /// Where it stands in the model, from 1.
    pub line: Option<usize>,
}

/// A cell gets another value.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Change {
    /// An index of [`Run::cells`].
    pub cell: usize,
    /// The new value.
    pub value: Value,
}

/// A step and where it leads. In a chart, step K (from 1) has the key `step-K`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Frame {
    /// The step.
    pub step: Step,
    /// What is different after it.
    pub changes: Vec<Change>,
    /// The names of the errors that hold after it, or of the properties that are violated.
    pub wrong: Vec<String>,
}

/// A run. It names no key of a picture that is missing.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Run {
    /// The rewriting tree, for a rewriting system.
    pub instance: Option<String>,
    /// The architecture at the start, if there is one; the automata; the chart.
    pub pictures: Vec<Picture>,
    /// What a state consists of.
    pub cells: Vec<Cell>,
    /// One for each cell.
    pub start: Vec<Value>,
    /// What holds at the start and should not.
    pub wrong: Vec<String>,
    /// The steps. The first ones choose initial values, where agents have several.
    pub frames: Vec<Frame>,
    /// Of a lasso: the last step leads back to where this many steps led.
    pub loop_start: Option<usize>,
    /// The keys of the components that make the error true at the end, or of the one that waits in vain.
    pub culprits: Vec<String>,
    /// The [`StepRequest::choices`] that take these steps; `None` where the simulator does not offer them.
    pub choices: Option<Vec<usize>>,
    /// The run as a file; `None` while initial values are to be chosen.
    pub trace: Option<Document>,
}

/// Steps that are chosen at random. They end early where nothing is enabled, or something new is wrong.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RandomSteps {
    /// How many at most.
    pub steps: usize,
    /// The same seed gives the same steps.
    pub seed: u64,
}

/// The steps of `trace`, then `choices`, then `random` ones.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StepRequest {
    /// The model.
    pub model: Model,
    /// Of a rewriting system: the instance. A trace has its own.
    #[serde(default)]
    pub instance: Selection,
    /// Each is an index of the steps that are enabled then.
    #[serde(default)]
    pub choices: Vec<usize>,
    /// A run as a file.
    pub trace: Option<Document>,
    /// More steps.
    pub random: Option<RandomSteps>,
}

/// A run, and how it can go on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct StepAnswer {
    /// The run.
    pub run: Run,
    /// The first of the steps that are enabled at its end.
    pub enabled: Vec<Step>,
    /// How many are enabled, as far as JavaScript counts.
    pub enabled_count: usize,
}

/// Takes the steps of a request.
///
/// # Errors
/// The model has errors, a step is not possible, the run is too large to be shown, or a limit was reached.
pub fn step(request: &StepRequest, budget: &Budget) -> Result<StepAnswer, Refusal> {
    let StepRequest { model, instance, choices, trace, random } = request;
    let script = Script { trace: trace.as_ref(), choices, random: random.unwrap_or_default(), budget };
    answer(&Subject::read(model)?, instance, &script)
}

/// The run of a trace as `--trace` writes it; of a process, of a result of `verify`. Its steps and its loop are
/// checked. Whether it violates what it names is left to who found it.
///
/// # Errors
/// It is no run of the subject, it is too large to be shown, or a limit was reached.
pub fn of_trace(subject: &Subject, trace: &Document, budget: &Budget) -> Result<Run, Refusal> {
    let script = Script { trace: Some(trace), choices: &[], random: RandomSteps::default(), budget };
    Ok(answer(subject, &Selection::default(), &script)?.run)
}

fn answer(subject: &Subject, instance: &Selection, script: &Script<'_>) -> Result<StepAnswer, Refusal> {
    let automata = || drawing::automata(subject, script.budget);
    let answer = match subject {
        Subject::Rewriting { source, system } => {
            rewriting::answer(source, system, instance, automata(), script)
        }
        Subject::Process { system, schedule, .. } => process::answer(system, *schedule, script),
        Subject::Labs { source, system, rules } => labs::answer(source, system, *rules, automata(), script),
        Subject::Rcheck { source, system } => rcheck::answer(source, system, automata(), script),
    };
    // A world whose budget has ended may look stuck.
    script.budget.check()?;
    answer
}
