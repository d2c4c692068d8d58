//! Bounded and random runs of an interned instance, for the shared checker. The reference semantics takes the steps.

use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Budget;
use paramcheck_base::limits::Stop;
use paramcheck_base::random::Random;
use paramcheck_checker::{
    Declined, Finding, Judged, Proof, Risk, Sampler, Searched, Size, Space, needs_all_runs,
};
use paramcheck_explicit::ltl::is_safety;
use paramcheck_explicit::result::Limits;
use paramcheck_interface::{Bug, PropertyId, Reason, Truth, Unknown};
use paramcheck_rewriting_protocol::instance::{Instance, Representation, State};
use paramcheck_rewriting_protocol::semantics::{self, Interpreter, Selection};
use paramcheck_rewriting_protocol::temporal::{Demand, Obligation, numbered_atoms};
use paramcheck_rewriting_successors::interpreted::Interpreted;
use paramcheck_rewriting_successors::nets::system::search::Reduction;

use super::bounds::is_doubtful;
use super::encoded::{Run, Violated};
use super::ground::Task;
use super::safety::{Counterexample, Violation, is_crowded, no_system, renumbered, search, violates};
use super::temporal::{Lasso, Refutation, check, judge};
use crate::Status;

/// The number of attempts to draw an initial state.
const START_DRAWS: usize = 100;

/// The work for testing whether a bound may hide a step, in budget checks. Beyond it, the answer is yes.
const OPEN_WORK: u64 = 10;

/// An interned instance, with some properties.
pub struct InternedSpace<'a> {
    /// The instance.
    pub instance: &'a Instance<'a>,
    /// The properties.
    pub tasks: IndexVec<PropertyId, Task>,
    /// The limits of random runs.
    pub budget: &'a Budget,
}

impl InternedSpace<'_> {
    fn system(&self, limits: &Limits<'_>) -> Result<Interpreted, Unknown> {
        let system = Interpreted::new(self.instance, limits.max_states, limits.budget);
        system.map_err(|reason| no_system(reason, limits.max_states).unwrap_or_else(initial_fault))
    }

    /// Whether a finite prefix of a run can violate a property.
    fn is_about_prefixes(&self, property: PropertyId) -> bool {
        match &self.tasks[property] {
            Task::Safety(_) => true,
            Task::Temporal(Obligation { demand: Demand::Formula(formula), .. }, _) => {
                is_safety(&numbered_atoms(formula).0)
            }
            Task::Temporal(..) => false,
        }
    }
}

fn initial_fault() -> Unknown {
    Unknown::new(Reason::RuntimeError, "an `init` condition causes a runtime error")
}

impl Space<Violated> for InternedSpace<'_> {
    fn risk(&self) -> Risk {
        if self.instance.protocol.can_fault() { Risk::Any } else { Risk::None }
    }

    fn is_shared(&self, _: PropertyId) -> bool {
        false
    }

    fn search(&self, property: PropertyId, limits: &Limits<'_>) -> Result<Searched<Violated>, Declined> {
        let instance = self.instance;
        let system = &self.system(limits)?;
        let status = match &self.tasks[property] {
            _ if !self.is_about_prefixes(property) => return Err(needs_all_runs().into()),
            Task::Safety(violation) => search(instance, system, &[violation], Reduction::None, limits)
                .found
                .remove(0)?
                .try_map(|run| Ok(Run::Steps(run)))?,
            Task::Temporal(obligation, assumption) => {
                check(instance, system, std::slice::from_ref(obligation), assumption, limits)
                    .status?
                    .try_map(|run| Ok(Run::Lasso(run)))?
            }
        };
        let finding = match status {
            Status::Proved(()) => Finding::new(Ok(Status::Proved(Proof::Explored))),
            Status::Violated(run) => Finding::violated(Violated::new(instance, run)),
            Status::Unknown(why) => Finding::unknown(why),
        };
        Ok(Searched { finding, fault: None })
    }

    fn count(&self, limits: &Limits<'_>) -> Result<Size, Declined> {
        let all = search(self.instance, &self.system(limits)?, &[], Reduction::None, limits);
        Ok(Size {
            states: all.states as u64,
            transitions: all.transitions,
            deadlocks: Some(all.deadlocks),
            incomplete: all.incomplete,
            details: Vec::new(),
        })
    }

    fn sampler(
        &self,
        properties: &[PropertyId],
        steps: usize,
        seed: u64,
    ) -> Result<Box<dyn Sampler<Violated> + '_>, Declined> {
        let properties = properties.iter().copied().filter(|id| self.is_about_prefixes(*id)).collect();
        Ok(Box::new(Walks { space: self, properties, steps, seed }))
    }
}

/// The random runs of one call. Each step draws an enabled action, and then its arguments.
struct Walks<'a> {
    space: &'a InternedSpace<'a>,
    properties: Vec<PropertyId>,
    steps: usize,
    seed: u64,
}

/// A random run.
struct Walk<'a> {
    /// The instance, with tables for this run alone.
    instance: Instance<'a>,
    run: Counterexample,
    /// Whether a step with a runtime error was drawn in the last state.
    is_faulty: bool,
}

impl<'a> Walks<'a> {
    fn walk(&self, number: u64) -> Result<Walk<'a>, Declined> {
        let mut instance = self.space.instance.clone();
        instance.representation = Representation::interned();

        // Hashing keeps the runs of neighboring seeds apart.
        let random = Random::new(Random::new(self.seed).number() ^ number);
        let interpreter =
            &Interpreter::new(&instance, self.space.budget).selecting(Selection::Random(random.into()));
        let mut run = Counterexample { initial: start(interpreter)?, steps: Vec::new() };
        let mut is_faulty = false;
        while !is_faulty
            && run.steps.len() < self.steps
            && let Some(step) = interpreter.first_step(run.last(), &|_| true)?
        {
            is_faulty = step.target.is_err();
            run.steps.extend((!is_faulty).then_some(step));
            if is_crowded(&interpreter.known(run.last())) {
                run = renumbered(interpreter, run);
            }
        }
        Ok(Walk { instance, run, is_faulty })
    }

    /// Returns a prefix of a run that violates a property.
    fn violation(&self, walk: &Walk<'_>, property: PropertyId) -> Result<Option<Run>, Stop> {
        let interpreter = &Interpreter::new(&walk.instance, self.space.budget);
        let prefix = |length: usize| {
            renumbered(
                interpreter,
                Counterexample {
                    initial: walk.run.initial.clone(),
                    steps: walk.run.steps[..length].to_vec(),
                },
            )
        };
        match &self.space.tasks[property] {
            Task::Safety(Violation::Fault) => {
                Ok(walk.is_faulty.then(|| Run::Steps(prefix(walk.run.steps.len()))))
            }
            Task::Safety(violation) => {
                for (length, state) in walk.run.states().enumerate() {
                    if violates(interpreter, violation, state)?
                        && !is_doubtful(interpreter, violation, state)?
                    {
                        return Ok(Some(Run::Steps(prefix(length))));
                    }
                }
                Ok(None)
            }
            Task::Temporal(obligation, assumption) => {
                let lasso = Lasso { run: prefix(walk.run.steps.len()), loop_from: None };
                let is_violated = judge(interpreter, &lasso, obligation, assumption)? == Truth::Violated;
                let last = lasso.run.last();
                let stops = is_violated
                    && interpreter.first_step(last, &|_| true)?.is_none()
                    && !interpreter.is_open(last)?;
                Ok(is_violated.then_some(Run::Lasso(Refutation {
                    lasso,
                    component: obligation.component,
                    stops,
                })))
            }
        }
    }
}

fn start(interpreter: &Interpreter<'_>) -> Result<State, Declined> {
    for _ in 0..START_DRAWS {
        match interpreter.first_initial_state() {
            Ok(Some(state)) => return Ok(state),
            Ok(None) => {}
            Err(semantics::Halt::Stopped(stop)) => return Err(stop.into()),
            Err(_) => return Err(initial_fault().into()),
        }
    }
    Err(Declined::unsupported("random choices have found no initial state"))
}

impl Sampler<Violated> for Walks<'_> {
    fn rejection(&self, property: PropertyId) -> Option<Unknown> {
        (!self.space.is_about_prefixes(property)).then(needs_all_runs)
    }

    fn judge(&self, number: u64) -> Result<Judged, Declined> {
        let walk = self.walk(number)?;
        let mut violated = Vec::new();
        for &property in &self.properties {
            violated.extend(self.violation(&walk, property)?.map(|_| property));
        }

        let is_open = |state| {
            Interpreter::new(&walk.instance, &self.space.budget.with_work(OPEN_WORK)).is_open(state)
                != Ok(false)
        };
        let is_cut = walk.run.states().take(self.steps).any(is_open);
        Ok(Judged {
            steps: walk.run.steps.len() as u64,
            violated,
            undecided: Vec::new(),
            is_faulty: walk.is_faulty,
            is_cut,
        })
    }

    fn confirm(&self, number: u64, property: PropertyId) -> Result<Finding<Violated>, Declined> {
        let walk = self.walk(number)?;
        let run =
            self.violation(&walk, property)?.ok_or_else(|| Bug::new("a random run could not be repeated"))?;
        Ok(Finding::violated(Violated::new(&walk.instance, run)))
    }
}
