//! A LAbS system as the checker sees it.
//!
//! LAbS has its own successor function ([`space`], [`sampler`]), because the interpreter of commands is too slow for
//! stigmergies with many copies. It also has the triples of Di Stefano et al. ([`programs`]). These are read as [`commands`] for
//! the properties that need an automaton.

mod commands;
mod programs;
mod sampler;
mod space;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::counting::Counted;
use paramcheck_checker::{
    Declined, Faults, Finding, Finite, Integers, Limits, Rechecker, Request, Sequential, Space, Translation,
    needs_all_runs, rechecker, reference, verifiers,
};
use paramcheck_interface::{Bug, Choice, Detail, Failure, Options, PropertyId, Trace};
use paramcheck_program::program::Program;
use paramcheck_reference::Schedule;
use paramcheck_text::counts::decimal;
use paramcheck_text::source::Span;

use super::load::NoStart;
use super::semantics::Reference;
use super::{LabsModel, overflow, undefined};
use crate::program::Unsupported;
use crate::program::emulation::{AgentProgram, Goal};
use crate::syntax::model::{Expr, Modality, Property};

/// The values of [`Options::reduction`].
pub(super) const REDUCTIONS: [Choice; 2] = [
    Choice { name: "all", help: "Treat messages that have no effect as already sent (the default)" },
    Choice { name: "none", help: "Explore every state" },
];

impl Finite for LabsModel {
    fn name(&self) -> &str {
        &self.source.name
    }

    fn fault(&self) -> Option<PropertyId> {
        Some(fault())
    }

    fn translate(&self, _: Integers, budget: &Budget) -> Result<Box<dyn Translation + '_>, Declined> {
        commands::translate(self, fault(), Faults::Separate, budget)
    }

    fn space(&self, options: &Options<'_>, budget: &Budget) -> Result<Box<dyn Space + '_>, Declined> {
        Ok(Box::new(space::Searches::new(self, options, budget)?))
    }

    fn program(&self, request: Request<'_>, budget: &Budget) -> Result<Sequential<'_>, Declined> {
        programs::of_property(self, request, budget)
    }

    fn formula_faults(
        &self,
        request: Request<'_>,
        budget: &Budget,
    ) -> Result<Option<Sequential<'_>>, Declined> {
        programs::of_formulas(self, request, budget)
    }

    fn count(&self, options: &Options<'_>, budget: &Budget) -> Result<Counted, Failure> {
        // `always false` is violated in exactly those states of the program that are states of the system.
        let everywhere = Property { formula: Expr::Number(0), ..always_true() };
        let AgentProgram { structure, query, .. } =
            &self.triples(Goal::Property(&everywhere), None, Faults::Separate, budget)?;
        let program = Program { model: self.name(), structure, query, schedule: Schedule::Any };
        let counts =
            verifiers::count(&program, &structure.variables.indices().collect_vec(), options, budget)?;

        let details =
            vec![detail("initial-states", counts.initial), detail("stores", counts.matching.observed)];
        Ok(Counted { states: counts.matching.all.to_string(), deadlocks: None, details })
    }

    fn by_reference(
        &self,
        properties: &[PropertyId],
        limits: &Limits<'_>,
    ) -> Result<Vec<Finding<Trace>>, Declined> {
        Ok(reference::search(&mut Reference::new(self, limits.budget), self, properties, limits)?)
    }

    fn rechecker(&self) -> Rechecker<'_> {
        let mut recheck = None;
        Box::new(move |id, budget| {
            recheck.get_or_insert_with(|| rechecker(Reference::new(self, budget)))(id, budget)
        })
    }

    fn annotate(&self, _: PropertyId, finding: &mut Finding<Trace>, budget: &Budget) {
        if finding.is_proved() {
            undefined::annotate_proof(self, finding, budget);
        }
        if finding.holds_unless_faulty {
            finding.remarks.extend(overflow::remark(self, &budget.for_evidence()));
        }
    }
}

impl LabsModel {
    /// The result for a system or a property that the engine rejects.
    fn declined(&self, reason: Unsupported) -> Declined {
        match reason {
            Unsupported::NoInitialState => self.cannot_start(NoStart::NoInitialState),
            Unsupported::Assumption(fault) => self.cannot_start(NoStart::Assumption(fault)),
            Unsupported::NotFound(tries) => self.cannot_start(NoStart::NotFound(tries)),
            Unsupported::Stopped(stop) => stop.into(),
            Unsupported::NoRoom => Bug::new(reason).into(),
            Unsupported::Unbounded => needs_all_runs().into(),
            Unsupported::Formula => Declined::unsupported(
                "the formula is too large: its quantifiers range over too many combinations of agents",
            ),
            _ => Declined::unsupported("the system is too large to be explored"),
        }
    }

    fn cannot_start(&self, reason: NoStart) -> Declined {
        Declined::Failed(self.no_start(reason).into())
    }
}

/// The property about runtime errors, which is the first of every model.
fn fault() -> PropertyId {
    PropertyId::new(0)
}

/// The invariant `always true`. Only a runtime error prevents its proof.
fn always_true() -> Property {
    let span = Span::default();
    Property {
        name: String::new(),
        modality: Modality::Always,
        formula: Expr::Number(1),
        span,
        body_span: span,
    }
}

/// A count. Its value in JSON is a number if it fits 64 bits, and otherwise a decimal string.
fn detail(key: &'static str, count: impl ToString) -> Detail {
    let digits = count.to_string();
    let detail = Detail::new(key, decimal(&digits));
    match digits.parse::<u64>() {
        Ok(count) => detail.with_value(count),
        Err(_) => detail.with_value(digits),
    }
}

/// Returns the bound of a search for runtime errors. The engines take the failing step, but its trace does not count it.
fn with_failing_step(max_steps: Option<usize>) -> Option<usize> {
    max_steps.map(|steps| steps.saturating_add(1))
}
