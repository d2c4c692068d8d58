//! A system in R-CHECK as the world of a walk: the run so far, the steps that the rules allow behind it, and what
//! it shows of each property.

use crate::report::rcheck::document::RcheckTrace;
use crate::report::rcheck::{RcheckFault, RcheckRun, RcheckStep, state_values, value_lines};
use crate::report::simulated::SpecStatus;
use crate::report::text::plural;
use crate::simulate::{Narrated, World};
use paramcheck_rcheck::model::Spec;
use paramcheck_rcheck::semantics::prefix::Truth;
use paramcheck_rcheck::semantics::step::{Halt, State, Step, steps};
use paramcheck_verdict::rcheck::{End, Run, RunStep};

use super::{HELP, Model};

/// The most steps of a walk: each is kept with its states, and properties are evaluated on all of them.
const MAX_KEPT: usize = 10_000;

/// A step, and the state that it leads to.
pub(super) type Move = (RunStep, State);

/// Where a walk stands.
pub(super) struct Instances<'a> {
    pub(super) model: Model<'a>,
    /// The way here. It has a loop just where a loaded run that has one was followed to its end.
    pub(super) run: Run,
    possible: Result<Vec<Step>, Halt>,
    loaded: Option<Run>,
}

impl<'a> Instances<'a> {
    /// The world in an initial state.
    pub(super) fn new(model: Model<'a>, start: State, loaded: Option<Run>) -> Self {
        let run = Run { steps: Vec::new(), last: start, end: End::Open };
        let mut world = Instances { model, run, possible: Ok(Vec::new()), loaded };
        world.arrive();
        world
    }

    fn arrive(&mut self) {
        self.possible = steps(self.model.system, &self.run.last);
        self.run.end = match &self.loaded {
            _ if self.possible.as_ref().is_ok_and(Vec::is_empty) => End::Stops,
            Some(loaded) if loaded.steps == self.run.steps => loaded.end,
            _ => End::Open,
        };
    }

    /// How many steps come before the loop of the loaded run, as long as that is followed.
    pub(super) fn loop_start(&self) -> Option<usize> {
        match self.loaded.as_ref().filter(|loaded| loaded.steps.starts_with(&self.run.steps))?.end {
            End::Loop(begin) => Some(begin),
            End::Stops | End::Open => None,
        }
    }

    /// The error of the model that shows here.
    pub(super) fn fault(&self) -> Option<RcheckFault> {
        let Err(Halt::Fault(fault)) = &self.possible else { return None };
        Some(RcheckFault::new(self.model.system, self.model.source, fault))
    }

    /// What the way here shows of each property.
    pub(super) fn specs(&self) -> Vec<SpecStatus> {
        let system = self.model.system;
        let status = |spec: &Spec| match self.run.truth(system, spec) {
            Ok(Truth::True) => "satisfied",
            Ok(Truth::False) => "violated",
            Ok(Truth::Open) => "open",
            Err(_) => "no-value",
        };
        let all = system.specs.iter();
        all.map(|spec| SpecStatus { check: spec.name(), text: spec.text.clone(), status: status(spec) })
            .collect()
    }
}

impl World for Instances<'_> {
    type Step = Move;
    type Document = RcheckTrace;

    fn enabled(&self) -> usize {
        self.possible.as_ref().map_or(0, Vec::len)
    }

    fn step(&self, number: usize) -> Option<Move> {
        let Step { message, target } = self.possible.as_ref().ok()?.get(number)?.clone();
        Some((RunStep { state: self.run.last.clone(), message }, target))
    }

    fn line(&self, step: &Move) -> String {
        self.shown(step).line()
    }

    fn take(&mut self, (step, target): &Move) {
        self.run.steps.push(step.clone());
        self.run.last.clone_from(target);
        self.arrive();
    }

    fn holding(&self) -> Vec<String> {
        self.specs().into_iter().filter(|spec| spec.status == "violated").map(|spec| spec.check).collect()
    }

    fn document(&self, _: &[Move]) -> RcheckTrace {
        let run = RcheckRun::new(self.model.system, &self.run);
        RcheckTrace { fault: self.fault(), ..RcheckTrace::new(run, self.model.options.as_rcheck) }
    }
}

impl Narrated for Instances<'_> {
    type Shown = RcheckStep;

    fn greeting(&self) -> String {
        self.standing()
    }

    fn help(&self) -> &'static str {
        HELP
    }

    fn wrong(&self) -> &'static str {
        if matches!(self.run.end, End::Loop(_)) { "violated if it goes round for ever" } else { "violated" }
    }

    fn ends_walk(&self) -> &'static str {
        "the walk ends here: the condition holds\n"
    }

    fn shown(&self, (step, target): &Move) -> RcheckStep {
        RcheckStep::new(self.model.system, &step.state, &step.message, target)
    }

    fn take_back(&mut self, (step, _): &Move) {
        self.run.steps.pop();
        self.run.last.clone_from(&step.state);
        self.arrive();
    }

    fn answers(&self) -> String {
        let specs = self.specs();
        let Some(width) = specs.last().map(|spec| spec.check.len()) else {
            return "the model has no SPEC\n".to_owned();
        };
        specs
            .iter()
            .map(|spec| format!("  {:9}  {:width$}  {}\n", spec.status, spec.check, spec.text))
            .collect()
    }

    fn standing(&self) -> String {
        value_lines(&state_values(self.model.system, &self.run.last), 2)
    }

    fn most_steps(&self) -> usize {
        MAX_KEPT
    }

    fn arrival(&self, step: Option<&Move>) -> String {
        let changes = step.map(|step| value_lines(&self.shown(step).changes, 10)).unwrap_or_default();
        let now = self.run.steps.len();
        let note = match (self.fault(), &self.possible, self.run.end) {
            (Some(fault), ..) => format!("error of the model: {}", fault.words()),
            (_, Err(halt), _) => halt.to_string(),
            (.., End::Stops) => "deadlock: `why` says what everybody waits for".to_owned(),
            (.., End::Loop(begin)) => format!(
                "the loop of {} closes: `goto {begin}` is the same state",
                plural(now - begin, "step")
            ),
            _ if self.loop_start() == Some(now) => "the loop begins here".to_owned(),
            _ => return changes,
        };
        format!("{changes}  {note}\n")
    }
}
