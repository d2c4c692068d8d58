//! Goes through a world by a [`Script`], and writes down what a [`Scene`] shows of each step. No language is here.

use std::fmt::Display;

use super::{Cell, Change, Frame, RandomSteps, Run, Step, StepAnswer, Value};
use crate::page::{Document, Picture, PictureKind, Refusal};
use crate::picture::{MAX_STEPS, View};
use crate::report::text::plural;
use crate::simulate::World;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Budget;
use paramcheck_text::random::Random;
use paramcheck_text::source::SourceFile;

/// The most steps of a run. Every call takes all of them again.
const MAX_FRAMES: usize = 2_000;
/// The most cells of a state.
pub(in crate::page) const MAX_CELLS: usize = 2_000;
/// The most enabled steps that are listed.
const MAX_LISTED: usize = 200;
/// A step of a trace is looked for among so many enabled ones.
const MAX_SEARCHED: usize = 10_000;
/// JavaScript can't hold every larger number.
const MAX_CHOICE: u64 = (1 << 53) - 1;
/// The text of a value that is still to be chosen.
pub(super) const OPEN: &str = "?";

/// How the states and steps of a world look on the page.
pub(super) trait Scene<W: World> {
    /// What a state consists of.
    fn cells(&self, world: &W) -> Vec<Cell>;
    /// A value for each cell.
    fn values(&self, world: &W) -> Vec<Value>;
    /// A step that is enabled.
    fn step(&self, world: &W, step: &W::Step) -> Step;
    /// Is told of a step just before it is taken.
    fn follow(&mut self, _world: &W, _step: &W::Step) {}
}

impl Value {
    /// A value that has no place in a picture.
    pub(super) fn plain(text: impl Into<String>) -> Self {
        Value { text: text.into(), fill: None, locations: Vec::new() }
    }
}

impl Step {
    /// A step that shows in automata alone.
    pub(super) fn along(edges: Vec<String>, text: String, line: Option<usize>) -> Self {
        Step { text, handles: edges.clone(), keys: edges, line }
    }
}

/// Which steps are to be taken.
pub(super) struct Script<'a> {
    pub trace: Option<&'a Document>,
    pub choices: &'a [usize],
    pub random: RandomSteps,
    pub budget: &'a Budget,
}

/// What came of a script. The run has no pictures, no loop and no trace yet.
pub(super) struct Played<S> {
    pub answer: StepAnswer,
    pub steps: Vec<S>,
    /// Whether steps were taken behind those of the trace, so that what it says of its end is no longer true.
    pub goes_on: bool,
}

impl Script<'_> {
    /// The trace, if there is one, by the reader of its language.
    pub(super) fn read<T>(
        &self,
        read: impl FnOnce(&SourceFile) -> Result<T, Diagnostic>,
    ) -> Result<Option<T>, Refusal> {
        let read = self.trace.map(|trace| read(&SourceFile::new("trace", trace.to_string())));
        // The reader's words are about the command line.
        read.transpose().map_err(|_| no_run("the file does not hold one trace in its language"))
    }

    /// Takes the steps of the trace, which are `given` and known to be possible, and then all others.
    pub(super) fn play<W: World>(
        &self,
        world: &mut W,
        scene: &mut impl Scene<W>,
        given: Vec<W::Step>,
    ) -> Result<Played<W::Step>, Refusal> {
        let (cells, known) = (scene.cells(world), given.len());
        check_size(cells.len(), (known + self.choices.len()).saturating_add(self.random.steps))?;
        let values = scene.values(world);
        let run = Run {
            cells,
            start: values.clone(),
            wrong: world.holding(),
            choices: Some(Vec::new()),
            ..Run::default()
        };
        let mut player = Player { world, scene, budget: self.budget, run, values, steps: Vec::new() };
        for step in given {
            player.take(player.number_of(&step), step)?;
        }
        self.choices.iter().try_for_each(|&choice| player.choose(choice))?;
        player.wander(self.random)?;
        let enabled_count = player.enabled();
        if player.world.is_cut() {
            self.budget.check()?;
            if enabled_count == 0 {
                return Err(Refusal::new("this state has too many steps to list them"));
            }
        }
        let Player { run, steps, .. } = player;
        let enabled = world.steps(MAX_LISTED).iter().map(|step| scene.step(world, step)).collect();
        Ok(Played { answer: StepAnswer { run, enabled, enabled_count }, goes_on: steps.len() > known, steps })
    }
}

struct Player<'a, W: World, S> {
    world: &'a mut W,
    scene: &'a mut S,
    budget: &'a Budget,
    run: Run,
    /// Those at the end of the run.
    values: Vec<Value>,
    steps: Vec<W::Step>,
}

impl<W: World, S: Scene<W>> Player<'_, W, S> {
    fn enabled(&self) -> usize {
        (self.world.enabled() as u64).min(MAX_CHOICE) as usize
    }

    /// The choice that takes a step, if all before it have one.
    fn number_of(&self, step: &W::Step) -> Option<usize> {
        self.run.choices.as_ref()?;
        let among = |most| self.world.steps(most).iter().position(|other| other == step);
        among(MAX_LISTED).or_else(|| among(MAX_SEARCHED))
    }

    fn choose(&mut self, choice: usize) -> Result<(), Refusal> {
        let step = self.world.step(choice).ok_or_else(|| {
            let (number, enabled) = (self.steps.len() + 1, plural(self.enabled(), "enabled step"));
            Refusal::new(format!(
                "step {number} is not possible: there is no choice {choice} among {enabled}"
            ))
            .help("if the model has changed, begin again")
        })?;
        self.take(Some(choice), step)
    }

    fn wrong(&self) -> &[String] {
        self.run.frames.last().map_or(&self.run.wrong, |frame| &frame.wrong)
    }

    fn wander(&mut self, RandomSteps { steps, seed }: RandomSteps) -> Result<(), Refusal> {
        let mut random = Random::new(seed);
        for _ in 0..steps {
            let (before, enabled @ 1..) = (self.wrong().to_vec(), self.enabled()) else { break };
            self.choose(random.below(enabled as u64) as usize)?;
            if self.wrong().iter().any(|name| !before.contains(name)) {
                break;
            }
        }
        Ok(())
    }

    fn take(&mut self, choice: Option<usize>, step: W::Step) -> Result<(), Refusal> {
        self.budget.check()?;
        match (&mut self.run.choices, choice) {
            (Some(choices), Some(choice)) => choices.push(choice),
            (choices, _) => *choices = None,
        }
        let shown = self.scene.step(self.world, &step);
        self.scene.follow(self.world, &step);
        self.world.take(&step);
        self.steps.push(step);
        let before = std::mem::replace(&mut self.values, self.scene.values(self.world));
        let changed = self.values.iter().enumerate().filter(|&(cell, value)| before[cell] != *value);
        let changes = changed.map(|(cell, value)| Change { cell, value: value.clone() }).collect();
        self.run.frames.push(Frame { step: shown, changes, wrong: self.world.holding() });
        Ok(())
    }
}

/// Refuses a run of too many cells or steps.
pub(super) fn check_size(cells: usize, steps: usize) -> Result<(), Refusal> {
    if cells > MAX_CELLS {
        let message = format!("the page shows no run of more than {MAX_CELLS} components and variables");
        return Err(Refusal::new(message).help("try a smaller system"));
    }
    if steps > MAX_FRAMES {
        let message = format!("the page shows no run of more than {MAX_FRAMES} steps");
        return Err(Refusal::new(message).help("take fewer steps, or begin again"));
    }
    Ok(())
}

/// That a trace does not fit the model.
pub(super) fn no_run(why: impl Display) -> Refusal {
    Refusal::new(format!("this is no run of the model: {why}"))
        .help("a trace fits only the model that it was made from")
}

/// The view of a chart of so many steps. The first ones have `chosen` initial values; `loop_from` counts behind them.
pub(super) fn view(steps: usize, chosen: usize, loop_from: Option<usize>) -> View {
    View { is_played: true, chosen, loop_from, ..View::plain(steps - chosen <= MAX_STEPS) }
}

/// The chart of a run.
pub(super) fn chart(drawn: Result<String, impl Display>) -> Picture {
    Picture::new(PictureKind::Chart, "Sequence chart", drawn)
}
