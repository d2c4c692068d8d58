//! The world of a process or a choreography: a behaviour per agent, and the steps that the schedule allows.
//!
//! Where the budget of the interpreter ends, nothing is enabled: who walks looks at the budget before believing that.

use std::cell::RefCell;

use super::World;
use super::retrace::Ways;
use crate::report::run::{RunOfDocument, RunParticipant, RunStep};
use paramcheck_process::model::{Formula, Goal, LabelId, System};
use paramcheck_process::semantics::behaviour::BehaviourId;
use paramcheck_process::semantics::check::Schedule;
use paramcheck_process::semantics::explore::{after, take_turn};
use paramcheck_process::semantics::network::{Interpreter, Step};
use paramcheck_process::show;

/// The longest text of a process, in bytes, as in the runs of `verify`.
const MAX_SHOWN: usize = 100;

/// A behaviour per agent, and whose turn it is if they take turns.
type State = (Vec<BehaviourId>, Option<u32>);

/// A state of a process.
pub(crate) struct Processes<'a, 'b> {
    system: &'a System,
    pub interpreter: RefCell<&'a mut Interpreter<'b>>,
    /// The names of the agents.
    pub names: Vec<String>,
    state: State,
    /// The label of the step that led here.
    last: Option<LabelId>,
    enabled: Vec<Step>,
    /// Whose turn it is behind any of these.
    next_turn: Option<u32>,
}

fn agents(step: &Step) -> impl Iterator<Item = usize> {
    step.changes.iter().map(|change| change.0 as usize)
}

impl<'a, 'b> Processes<'a, 'b> {
    /// The initial state of `system`, which `interpreter` executes.
    pub(crate) fn new(system: &'a System, interpreter: &'a mut Interpreter<'b>, schedule: Schedule) -> Self {
        let mut world = Processes {
            system,
            names: interpreter.agent_names(),
            state: (interpreter.initial(), (schedule == Schedule::RoundRobin).then_some(0)),
            interpreter: RefCell::new(interpreter),
            last: None,
            enabled: Vec::new(),
            next_turn: None,
        };
        (world.enabled, world.next_turn) = world.allowed(&world.state);
        world
    }

    /// What each agent has left to do.
    pub(crate) fn behaviours(&self) -> &[BehaviourId] {
        &self.state.0
    }

    /// A behaviour as it would be written.
    pub(crate) fn show(&self, behaviour: BehaviourId) -> String {
        self.interpreter.borrow().show(behaviour, MAX_SHOWN)
    }

    /// The steps of a run that begins here.
    ///
    /// # Errors
    /// Where it leaves the rules.
    pub(crate) fn steps_of(&self, run: &RunOfDocument) -> Result<Vec<Step>, String> {
        if run.initial != self.document(&[]).initial {
            return Err("it begins with other agents".to_owned());
        }
        let mut ways = Ways::new(self.state.clone(), run.loop_start);
        for (number, wanted) in (1..).zip(&run.steps) {
            let goes_on = ways.advance(|state| {
                let (steps, turn) = self.allowed(state);
                let fitting = steps.iter().filter(|step| self.written(step) == *wanted);
                fitting.map(|step| (step.clone(), (after(&state.0, step), turn))).collect()
            });
            if !goes_on {
                return Err(format!("step {number}: `{}` is not possible there", wanted.what()));
            }
        }
        let way = ways.finish(|state| run.end.as_ref().is_none_or(|end| end == self.end(state)));
        way.map(|(steps, _)| steps).ok_or_else(|| "it does not end as it says".to_owned())
    }

    /// The steps that are allowed in a state, and whose turn it is behind them.
    fn allowed(&self, (behaviours, turn): &State) -> (Vec<Step>, Option<u32>) {
        let mut steps = self.interpreter.borrow_mut().steps(behaviours).unwrap_or_default();
        let next_turn = turn.and_then(|turn| take_turn(&mut steps, turn, behaviours.len()));
        // The numbers of behaviours depend on what was looked at before. The numbers of steps must not.
        let texts = |step: &Step| step.changes.iter().map(|change| self.show(change.1)).collect::<Vec<_>>();
        steps.sort_by(|one, other| {
            let order =
                agents(one).cmp(agents(other)).then((one.label, one.via).cmp(&(other.label, other.via)));
            order.then_with(|| texts(one).cmp(&texts(other)))
        });
        (steps, next_turn)
    }

    fn end(&self, state: &State) -> &'static str {
        if self.is_terminated(state) {
            "terminated"
        } else if self.allowed(state).0.is_empty() {
            "stuck"
        } else {
            "open"
        }
    }

    fn is_terminated(&self, state: &State) -> bool {
        self.interpreter.borrow().is_terminated(&state.0)
    }

    fn written(&self, step: &Step) -> RunStep {
        let participants = step.changes.iter().map(|&(agent, behaviour)| RunParticipant {
            agent: self.names[agent as usize].clone(),
            process: self.show(behaviour),
        });
        let name = |label| show::label(self.system, label);
        RunStep { label: name(step.label), via: step.via.map(name), participants: participants.collect() }
    }

    fn holds(&self, formula: &Formula) -> bool {
        let can = |labels: &[LabelId]| self.enabled.iter().any(|step| labels.contains(&step.label));
        formula.holds(self.last, self.is_terminated(&self.state), &can)
    }
}

impl World for Processes<'_, '_> {
    type Step = Step;
    type Document = RunOfDocument;

    fn enabled(&self) -> usize {
        self.enabled.len()
    }

    fn step(&self, number: usize) -> Option<Step> {
        self.enabled.get(number).cloned()
    }

    fn line(&self, step: &Step) -> String {
        let step = self.written(step);
        let changes = step.participants.iter().map(|one| format!("{} becomes {}", one.agent, one.process));
        format!("{}: {}", step.what(), itertools::join(changes, ", "))
    }

    fn take(&mut self, step: &Step) {
        self.state = (after(&self.state.0, step), self.next_turn);
        self.last = Some(step.label);
        (self.enabled, self.next_turn) = self.allowed(&self.state);
    }

    fn holding(&self) -> Vec<String> {
        let violated = self.system.checks.iter().filter(|check| match &check.goal {
            Goal::NoDeadlock => self.enabled.is_empty() && !self.is_terminated(&self.state),
            Goal::Always(formula) => !self.holds(formula),
            Goal::Eventually(_) | Goal::Ltl(_) => false,
        });
        violated.map(|check| check.name.clone()).collect()
    }

    fn document(&self, steps: &[Step]) -> RunOfDocument {
        let initial = self.interpreter.borrow().initial();
        RunOfDocument {
            initial: initial.into_iter().map(|behaviour| self.show(behaviour)).collect(),
            steps: steps.iter().map(|step| self.written(step)).collect(),
            loop_start: None,
            end: Some(self.end(&self.state).to_owned()),
        }
    }
}
