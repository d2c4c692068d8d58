//! LAbS systems as sequential programs, and the way from their counterexamples back to the system.

use paramcheck_base::limits::Budget;
use paramcheck_checker::{
    Confirmed, Declined, Decoder, Faults, Finding, Request, Sequential, needs_all_runs, no_value,
};
use paramcheck_interface::{Bug, PropertyId, Reason, Unknown};
use paramcheck_program::Structure;
use paramcheck_program::replay::Replayed;
use paramcheck_reference::Schedule;

use super::{commands, fault, with_failing_step};
use crate::language::load::NoStart;
use crate::language::{LabsModel, Meaning};
use crate::program::Unsupported;
use crate::program::emulation::{AgentProgram, Goal, with_faults};
use crate::semantics::initial::{NoValues, initial_values};
use crate::semantics::step::Fairness;
use crate::syntax::model::{Modality, Property, Within};

/// The maximum number of initial states that are listed to rule out a runtime error in an assumption.
const MAX_TESTED: usize = 100_000;

/// The program that a counterexample comes from.
struct Origin<'a> {
    model: &'a LabsModel,
    program: AgentProgram,
    property: PropertyId,
    /// Whether the program searches for a runtime error in the formulas of the property.
    is_about_formulas: bool,
    max_steps: Option<usize>,
}

/// Builds the program for a property. In it, a formula that causes a runtime error counts as false.
pub(super) fn of_property<'a>(
    model: &'a LabsModel,
    request: Request<'_>,
    budget: &Budget,
) -> Result<Sequential<'a>, Declined> {
    let Request { max_steps, .. } = request;
    let property = request.property.unwrap_or_else(fault);
    model.find_start(budget)?;
    let goal = match model.get(property)?.1 {
        Meaning::Fault => Goal::Fault,
        Meaning::Deadlock => Goal::Deadlock,
        Meaning::Written(written) if needs_automaton(model, written, max_steps) => {
            return paramcheck_checker::commands::program(
                commands::translate(model, property, request.faults, budget)?,
                request,
                budget,
            );
        }
        Meaning::Written(written) => Goal::Property(written),
    };

    let bound = if property == fault() { with_failing_step(max_steps) } else { max_steps };
    // The program for runtime errors already fails on them.
    let faults = if property == fault() { Faults::Separate } else { request.faults };
    let program = model.triples(goal, bound, faults, budget)?;
    if property == fault() {
        model.check_assumptions(&program, budget)?;
    }
    Ok(Origin { model, program, property, is_about_formulas: false, max_steps }.sequential())
}

/// Builds the program that reaches a runtime error in a formula of a property.
pub(super) fn of_formulas<'a>(
    model: &'a LabsModel,
    request: Request<'_>,
    budget: &Budget,
) -> Result<Option<Sequential<'a>>, Declined> {
    let Request { max_steps, .. } = request;
    let property = request.property.unwrap_or_else(fault);
    let Some(written) = model.written(property) else { return Ok(None) };
    model.find_start(budget)?;
    let program = model.triples(Goal::Formulas(written), max_steps, Faults::Separate, budget)?;
    Ok(Some(Origin { model, program, property, is_about_formulas: true, max_steps }.sequential()))
}

/// Whether a property is beyond the queries of Di Stefano et al.'s programs. Fairness excludes no bounded run.
fn needs_automaton(model: &LabsModel, property: &Property, max_steps: Option<usize>) -> bool {
    match property.modality {
        Modality::Ltl(_) => true,
        Modality::Scope { is_open: true, within: Within::ThereIs, .. } => max_steps.is_none(),
        Modality::Eventually { .. } => max_steps.is_none() && model.rules.fairness != Fairness::None,
        Modality::Always | Modality::Scope { .. } | Modality::Fairly | Modality::FairlyInfinite => false,
    }
}

impl<'a> Origin<'a> {
    fn sequential(self) -> Sequential<'a> {
        // The variables of the program encode the schedule.
        Sequential {
            structure: self.program.structure.clone(),
            query: self.program.query.clone(),
            schedule: Schedule::Any,
            decoder: Box::new(self),
        }
    }
}

impl Decoder for Origin<'_> {
    fn confirm(&self, _: &Structure, run: &Replayed, budget: &Budget) -> Confirmed {
        if self.is_about_formulas {
            return Ok(Finding::unknown(no_value()));
        }

        let Origin { model, property, max_steps, .. } = *self;
        let evidence = self
            .program
            .run(&model.system, run)
            .ok_or_else(|| Bug::new("its steps are not steps of the system"))?;
        model.confirm(property, evidence, max_steps, budget)
    }
}

impl LabsModel {
    /// Builds the triples for a goal.
    pub(super) fn triples(
        &self,
        goal: Goal<'_>,
        max_steps: Option<usize>,
        faults: Faults,
        budget: &Budget,
    ) -> Result<AgentProgram, Declined> {
        with_faults(&self.system, &self.source.text, self.rules, goal, max_steps, faults, budget).map_err(
            |reason| match reason {
                Unsupported::Stopped(stop) => stop.into(),
                Unsupported::Unbounded => needs_all_runs().into(),
                reason => Declined::unsupported(reason),
            },
        )
    }

    /// Rejects a model that a check rejects for its initial states. Another tool would prove anything about it.
    pub(in crate::language) fn check_start(&self, budget: &Budget) -> Result<(), Declined> {
        self.find_start(budget)?;
        if self.system.assumptions.is_empty() {
            return Ok(());
        }
        match self.triples(Goal::Fault, None, Faults::Separate, budget) {
            Ok(program) => self.check_assumptions(&program, budget),
            Err(_) => self.test_assumptions(budget),
        }
    }

    /// Checks that there is an initial state.
    fn find_start(&self, budget: &Budget) -> Result<(), Declined> {
        self.list_start(1, budget).map(drop)
    }

    /// Checks that no assumption causes a runtime error. A program omits the initial values for which one does.
    fn check_assumptions(&self, program: &AgentProgram, budget: &Budget) -> Result<(), Declined> {
        if program.may_fault_initially { self.test_assumptions(budget) } else { Ok(()) }
    }

    fn test_assumptions(&self, budget: &Budget) -> Result<(), Declined> {
        if self.list_start(MAX_TESTED, budget)? {
            return Ok(());
        }
        let text = "an assumption may cause a runtime error, and there are too many initial states to test";
        Err(Unknown::new(Reason::Inconclusive, text).into())
    }

    /// Lists at most `max` initial states, and returns whether these are all.
    fn list_start(&self, max: usize, budget: &Budget) -> Result<bool, Declined> {
        match initial_values(&self.system, &self.rules, max, budget) {
            Ok(values) if values.is_empty() => Err(self.cannot_start(NoStart::NoInitialState)),
            Ok(_) => Ok(true),
            Err(NoValues::TooMany) => Ok(false),
            Err(NoValues::Fault(fault)) => Err(self.cannot_start(NoStart::Assumption(fault))),
            Err(NoValues::Stopped(stop)) => Err(stop.into()),
            Err(NoValues::Foreign) => unreachable!("a loaded system calls no C function"),
        }
    }
}
