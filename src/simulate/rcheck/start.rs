//! A system in R-CHECK whose first steps choose the initial state: a step for each variable that is still open.
//!
//! Instances begin independently of each other, so their combinations are never listed.

use itertools::Itertools;

use super::Model;
use super::world::{Instances, Move};
use crate::report::rcheck::document::RcheckTrace;
use crate::simulate::World;
use paramcheck_rcheck::model::InstanceId;
use paramcheck_rcheck::semantics::initial::{Initial, MAX_INITIAL, initial_values};
use paramcheck_rcheck::semantics::step::State;
use paramcheck_text::index::{Idx, IndexVec};
use paramcheck_text::limits::Budget;
use paramcheck_verdict::rcheck::{End, Run};

/// A step.
#[derive(Clone, PartialEq)]
pub(crate) enum Choice {
    /// A variable of an instance, by its position, begins with this value.
    Value(InstanceId, usize, i64),
    /// A message is sent.
    Message(Box<Move>),
}

/// Where a walk stands.
pub(crate) struct FromStart<'a> {
    model: Model<'a>,
    /// Per instance the initial values that are still possible; never none.
    left: IndexVec<InstanceId, Vec<Vec<i64>>>,
    /// The values for the next variable that is open.
    offered: Vec<Choice>,
    /// There, once nothing is open.
    started: Option<Instances<'a>>,
}

/// The first variable in which these values differ.
fn open(values: &[Vec<i64>]) -> Option<usize> {
    (0..values.first()?.len()).find(|&local| !values.iter().map(|one| one[local]).all_equal())
}

impl<'a> FromStart<'a> {
    /// The world before anything is chosen.
    ///
    /// # Errors
    /// Why there are no initial values to choose from.
    pub(crate) fn new(model: Model<'a>, budget: &Budget) -> Result<Self, String> {
        let mut left = IndexVec::new();
        for (id, instance) in model.system.instances.enumerate() {
            budget.check().map_err(|stop| stop.to_string())?;
            match initial_values(model.system, id, usize::MAX, MAX_INITIAL) {
                Initial::Values(values) if !values.is_empty() => left.push(values),
                Initial::TooMany => return Err(format!("`{}` has too many initial states", instance.name)),
                _ => return Err(format!("`{}` has no initial state", instance.name)),
            };
        }
        let mut world = FromStart { model, left, offered: Vec::new(), started: None };
        world.offer();
        Ok(world)
    }

    fn offer(&mut self) {
        if let Some((id, local)) = self.left.enumerate().find_map(|(id, values)| Some((id, open(values)?))) {
            let values = self.left[id].iter().map(|one| one[local]).sorted().dedup();
            self.offered = values.map(|value| Choice::Value(id, local, value)).collect();
        } else {
            let locals = self.left.iter().flatten().cloned().collect();
            let start = State { locations: vec![0; self.left.len()], locals };
            self.started = Some(Instances::new(self.model, start, None));
        }
    }

    /// The way from the initial state, once that is chosen.
    pub(crate) fn run(&self) -> Option<&Run> {
        self.started.as_ref().map(|world| &world.run)
    }

    /// The value of a variable, unless it is open.
    pub(crate) fn value(&self, id: InstanceId, local: usize) -> Option<i64> {
        match self.run() {
            Some(run) => Some(run.last.locals[id.index()][local]),
            None => self.left[id].iter().map(|one| one[local]).all_equal_value().ok(),
        }
    }

    /// The steps of a run that was replayed, where nothing is chosen yet.
    pub(crate) fn steps_of(&self, run: &Run) -> Vec<Choice> {
        let start = run.states().next().unwrap_or(&run.last);
        let mut steps = Vec::new();
        for ((id, values), wanted) in self.left.enumerate().zip(&start.locals) {
            let mut values = values.clone();
            while let Some(local) = open(&values) {
                values.retain(|one| one[local] == wanted[local]);
                steps.push(Choice::Value(id, local, wanted[local]));
            }
        }
        let moves = run.steps.iter().cloned().zip(run.states().skip(1).cloned());
        steps.extend(moves.map(Box::new).map(Choice::Message));
        steps
    }
}

impl World for FromStart<'_> {
    type Step = Choice;
    type Document = Option<RcheckTrace>;

    fn enabled(&self) -> usize {
        self.started.as_ref().map_or(self.offered.len(), World::enabled)
    }

    fn step(&self, number: usize) -> Option<Choice> {
        match &self.started {
            Some(world) => world.step(number).map(Box::new).map(Choice::Message),
            None => self.offered.get(number).cloned(),
        }
    }

    fn line(&self, step: &Choice) -> String {
        let system = self.model.system;
        match step {
            Choice::Message(step) => self.started.iter().map(|world| world.line(step)).collect(),
            &Choice::Value(id, local, value) => {
                let (who, local) = (&system.instances[id].name, &system.agent_of(id).locals[local]);
                format!("{who} begins with {} = {}", local.name, system.show(local.ty, value))
            }
        }
    }

    fn take(&mut self, step: &Choice) {
        match step {
            Choice::Message(step) => self.started.iter_mut().for_each(|world| world.take(step)),
            &Choice::Value(id, local, value) => {
                self.left[id].retain(|one| one[local] == value);
                self.offer();
            }
        }
    }

    fn holding(&self) -> Vec<String> {
        let Some(world) = &self.started else { return Vec::new() };
        let mut names = world.holding();
        names.extend((world.run.end == End::Stops).then(|| "deadlock".to_owned()));
        names.extend(world.fault().map(|_| "fault".to_owned()));
        names
    }

    fn document(&self, _: &[Choice]) -> Option<RcheckTrace> {
        self.started.as_ref().map(|world| world.document(&[]))
    }
}
