//! LAbS systems as programs for other verifiers.
//!
//! A counterexample is accepted only after a replay with the reference semantics has confirmed the violation.
//! A proof is accepted only if the verifier has also excluded runtime errors.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_checker::budget::share;
use paramcheck_checker::verifiers::Verifier;
use paramcheck_checker::{Finding, Status};
use paramcheck_interface::{Bug, Failure, Reason, Unknown};
use paramcheck_labs_engine::Unsupported;
use paramcheck_labs_engine::program::{AgentProgram, AgentRun, Goal, program};
use paramcheck_labs_model::model::{Modality, Property, System};
use paramcheck_labs_model::number::Fault;
use paramcheck_labs_model::semantics::evaluate::Halt;
use paramcheck_labs_model::semantics::explore::{NoSpace, holds_in, initial_values};
use paramcheck_labs_model::semantics::run::{Ending, NoRun, Run, Violation as Claimed, replay_all};
use paramcheck_labs_model::semantics::step::{Fairness, Rules};
use paramcheck_program::expression::terms::FALSE;
use paramcheck_program::program::Program;
use paramcheck_program::query::Condition;
use paramcheck_reference::Schedule;
use paramcheck_text::source::SourceFile;

use super::recheck::{confirm, unroll_lasso};
use super::{DEADLOCK, FaultyRun, NoStart, ReplayedRun, Violation, within_bound};

/// The maximum number of initial states that are listed to rule out a runtime error in an assumption.
const MAX_TESTED: usize = 100_000;

/// The reason why nothing is concluded if there are more.
pub(crate) const UNTESTED_ASSUMPTION: &str =
    "an assumption may cause a runtime error, and there are too many initial states to test";

/// The least work of a turn that takes seconds.
const LONG_TURN: u64 = 1 << 24;

/// A system that is translated to programs.
#[derive(Clone, Copy, Debug)]
pub struct Translation<'a> {
    /// The text of the model.
    pub source: &'a SourceFile,
    /// The system, with its initial values wrapped to the integer width.
    pub system: &'a System,
    /// The semantics.
    pub rules: Rules,
    /// The bound on the length of runs.
    pub max_steps: Option<usize>,
}

/// The results of one verifier.
#[derive(Clone, Debug)]
pub struct Replies {
    /// The result about runtime errors.
    pub fault: Finding<FaultyRun>,
    /// The result for each goal.
    pub properties: Vec<Finding<Violation>>,
}

/// The reason why there is no program.
fn no_program(why: Unsupported) -> Unknown {
    match why {
        Unsupported::Stopped(stop) => stop.into(),
        why => Unknown::new(Reason::Unsupported, why.to_string()),
    }
}

impl Translation<'_> {
    /// The program for one goal.
    ///
    /// # Errors
    /// The system or the goal cannot be translated, or a limit is reached.
    pub fn program(&self, goal: Goal<'_>, budget: &Budget) -> Result<AgentProgram, Unknown> {
        let is_about_runs = matches!(goal, Goal::Property(property)
            if matches!(property.modality, Modality::Eventually { .. } | Modality::Ltl(_) | Modality::Scope { .. }));
        if is_about_runs && self.rules.fairness != Fairness::None {
            let text = "only `explicit` checks this property under --fairness";
            return Err(Unknown::new(Reason::Unsupported, text));
        }
        program(self.system, &self.source.text, self.rules, goal, self.max_steps, budget).map_err(no_program)
    }

    /// Converts `program` to the form that the code generators and back ends expect. The schedule is already
    /// encoded in its variables.
    pub fn sequential<'p>(&'p self, program: &'p AgentProgram) -> Program<'p> {
        let AgentProgram { structure, query, .. } = program;
        Program { model: &self.source.name, structure, query, schedule: Schedule::Any }
    }

    /// Runs a verifier, first on runtime errors and then on each goal.
    ///
    /// If `max_work` is that of a long turn of the default strategy, the goals come first. A verifier that can decide
    /// none of them then leaves the runtime errors to the engine that does.
    ///
    /// # Errors
    /// There is no initial state, so that a verifier would prove anything.
    pub fn run_verifier(
        &self,
        verifier: &Verifier<'_>,
        goals: &[super::Goal<'_>],
        max_work: Option<u64>,
        budget: &Budget,
    ) -> Result<Replies, NoStart> {
        if let Err(stop) = self.find_start(budget)? {
            return Ok(Replies {
                fault: Finding::unknown(stop),
                properties: vec![Finding::unknown(stop); goals.len()],
            });
        }

        let mut early = Vec::new();
        if max_work >= Some(LONG_TURN) && !goals.is_empty() {
            for (position, goal) in goals.iter().enumerate() {
                early.push(self.run_goal(verifier, *goal, &share(budget, goals.len() - position)));
            }
            if early.iter().all(is_beyond_verifier) {
                let unknown = Unknown::new(
                    Reason::Inconclusive,
                    "no runtime error was searched for; use `-p fault` alone",
                );
                return Ok(Replies { fault: Finding::unknown(unknown), properties: early });
            }
        }

        let mut fault = self.run(verifier, Goal::Fault, budget, |run| Ok(self.fault(run, budget)?));
        if fault.is_proved() && !self.has_safe_assumptions(budget)? {
            fault = Finding::unknown(Unknown::new(Reason::Inconclusive, UNTESTED_ASSUMPTION));
        }
        let formulas: Vec<_> = goals.iter().map(|goal| self.formula_fault(verifier, *goal, budget)).collect();
        if fault.violation().is_none()
            && let Some(found) = formulas.iter().find(|finding| finding.violation().is_some())
        {
            fault = found.clone();
        }

        let mut properties = Vec::new();
        for (position, &goal) in goals.iter().enumerate() {
            let budget = &share(budget, goals.len() - position);
            let finding = match early.get(position) {
                _ if formulas[position].violation().is_some() => Finding::unknown(Unknown::runtime_error()),
                Some(finding) => finding.clone(),
                None => self.run_goal(verifier, goal, budget),
            };
            let name = match goal {
                super::Goal::Property(property) => &*property.name,
                super::Goal::Deadlock => DEADLOCK,
            };
            let finding = finding.unless_faulty(&fault).unless_faulty(&formulas[position]);
            properties.push(self.bounded(finding).recorded(name, budget));
        }
        Ok(Replies { fault: self.bounded(fault), properties })
    }

    /// Runs a verifier on one goal, regardless of runtime errors.
    fn run_goal(
        &self,
        verifier: &Verifier<'_>,
        goal: super::Goal<'_>,
        budget: &Budget,
    ) -> Finding<Violation> {
        match goal {
            super::Goal::Property(property) => self
                .run(verifier, Goal::Property(property), budget, |run| self.violation(property, run, budget)),
            super::Goal::Deadlock => {
                self.run(verifier, Goal::Deadlock, budget, |run| self.deadlock(&run.run, budget))
            }
        }
    }

    /// Checks that there is an initial state. The inner error is the limit that has left this open.
    pub(crate) fn find_start(&self, budget: &Budget) -> Result<Result<(), Stop>, NoStart> {
        match initial_values(self.system, &self.rules, 1, budget) {
            Ok(values) if values.is_empty() => Err(NoStart::NoInitialState),
            Ok(_) | Err(NoSpace::TooMany) => Ok(Ok(())),
            Err(NoSpace::Fault(fault)) => Err(NoStart::Assumption(fault)),
            Err(NoSpace::Foreign) => unreachable!("a loaded system calls no C function"),
            Err(NoSpace::Stopped(stop)) => Ok(Err(stop)),
        }
    }

    /// Whether no assumption causes a runtime error. A program omits the initial values for which one does.
    pub(crate) fn has_safe_assumptions(&self, budget: &Budget) -> Result<bool, NoStart> {
        let is_safe = |program: AgentProgram| !program.may_fault_initially;
        if self.system.assumptions.is_empty() || self.program(Goal::Fault, budget).is_ok_and(is_safe) {
            return Ok(true);
        }
        match initial_values(self.system, &self.rules, MAX_TESTED, budget) {
            Err(NoSpace::Fault(fault)) => Err(NoStart::Assumption(fault)),
            listed => Ok(listed.is_ok()),
        }
    }

    /// Searches for a state in which a formula of `goal` causes a runtime error.
    fn formula_fault(
        &self,
        verifier: &Verifier<'_>,
        goal: super::Goal<'_>,
        budget: &Budget,
    ) -> Finding<FaultyRun> {
        let super::Goal::Property(property) = goal else { return verifier.proved() };
        self.run(verifier, Goal::Formulas(property), budget, |AgentRun { run, .. }| {
            let last = run.steps.last().map_or(&run.initial, |(_, store)| &store.cells);
            let halt = property.formulas().find_map(|it| holds_in(self.system, it, last, &self.rules).err());
            let Some(Halt::Fault(fault)) = halt else {
                return Err(Bug::new("no formula causes a runtime error in its last state").into());
            };
            let found = FaultyRun::of_formula(self.system, self.rules, &run, property, fault, budget);
            Ok(found.ok_or_else(|| Bug::new("the run to a runtime error does not replay"))?)
        })
    }

    fn run<V>(
        &self,
        verifier: &Verifier<'_>,
        goal: Goal<'_>,
        budget: &Budget,
        confirm: impl FnOnce(AgentRun) -> Result<V, Failure>,
    ) -> Finding<V> {
        let is_trivial = |program: &AgentProgram| match goal {
            Goal::Fault => !program.may_fault,
            Goal::Formulas(_) => *program.query.demand.condition() == Condition::Holds(FALSE),
            Goal::Property(_) | Goal::Deadlock => false,
        };
        let program = match self.program(goal, budget) {
            Ok(program) if is_trivial(&program) => return verifier.proved(),
            Ok(program) => program,
            Err(why) => return Finding::unknown(why),
        };
        verifier.decide(&self.sequential(&program), budget, |replayed| {
            let run = program.run(self.system, replayed);
            confirm(run.ok_or_else(|| Bug::new("its steps are not steps of the system"))?)
        })
    }

    /// Withdraws a proof that covers bounded runs only.
    fn bounded<V>(&self, finding: Finding<V>) -> Finding<V> {
        let Some(max_steps) = self.max_steps.filter(|_| finding.is_proved()) else { return finding };
        Finding { status: Ok(Status::Unknown(within_bound(max_steps))), ..finding }
    }

    /// Confirms a runtime error. The program does not report the kind of error, so each kind is tried.
    fn fault(&self, claimed: AgentRun, budget: &Budget) -> Result<FaultyRun, Bug> {
        let label = claimed.fault.ok_or_else(|| Bug::new("it does not end in a runtime error"))?;
        let replay =
            |fault| FaultyRun::of_step(self.system, self.rules, &claimed.run, label.clone(), fault, budget);
        Fault::ALL
            .into_iter()
            .find_map(|fault| replay(fault).ok())
            .ok_or_else(|| Bug::new("its last step causes no runtime error"))
    }

    /// Confirms a run to a deadlock.
    fn deadlock(&self, run: &Run, budget: &Budget) -> Result<Violation, Failure> {
        let mut replayed =
            match replay_all(self.system, self.rules, run, &Ending::Stuck, &budget.for_evidence()) {
                Ok(replayed) => replayed,
                Err(NoRun::Stopped(stop)) => return Err(stop.into()),
                Err(NoRun::TooMuch) => return Err(Stop::Work.into()),
                Err(why) => {
                    return Err(Bug::new(format!("the run to a deadlock does not replay: {why:?}")).into());
                }
            };
        if !replayed.ends_in_deadlock() {
            return Err(Bug::new("every agent has terminated").into());
        }
        Ok(Violation { run: ReplayedRun::new(run, replayed, Ending::Stuck), closed: None })
    }

    /// Confirms a counterexample.
    fn violation(
        &self,
        property: &Property,
        claimed: AgentRun,
        budget: &Budget,
    ) -> Result<Violation, Failure> {
        let Translation { system, rules, max_steps, .. } = *self;
        if claimed.fault.is_some() {
            return Err(Bug::new("it ends in a runtime error").into());
        }
        // The search for runtime errors in the formulas may have ended without a result.
        let fails =
            |cells: &Vec<_>| property.formulas().any(|it| holds_in(system, it, cells, &rules).is_err());
        if fails(&claimed.run.initial) || claimed.run.steps.iter().any(|(_, store)| fails(&store.cells)) {
            return Err(Failure::unsupported(
                "a formula of the property causes a runtime error",
                "use `--engine explicit`",
            ));
        }
        let ending_in = |(run, ending)| {
            confirm(
                system,
                rules,
                property,
                &Claimed { run, ending, searched: None },
                max_steps,
                budget,
                budget,
            )
        };
        if let Some(start) = claimed.loop_start {
            return ending_in(unroll_lasso(system, rules, claimed.run, start, budget));
        }
        let may_stop = matches!(
            property.modality,
            Modality::Eventually { .. } | Modality::Scope { .. } | Modality::Ltl(_)
        );
        match ending_in((claimed.run.clone(), Ending::Open)) {
            Err(Failure::Bug(_)) if may_stop => ending_in((claimed.run, Ending::Stuck)),
            found => found,
        }
    }
}

/// Whether the verifier does not support the goal, or has reached its work limit.
fn is_beyond_verifier(finding: &Finding<Violation>) -> bool {
    matches!(
        finding.status,
        Ok(Status::Unknown(Unknown { reason: Reason::WorkLimit | Reason::Unsupported, .. }))
    )
}
