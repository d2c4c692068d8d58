//! Equivalences and preorders between two processes.

use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_checker::comparison::{Error, Size, decide, meter, minimized, unknown};
use paramcheck_checker::concrete::to_result;
use paramcheck_checker::{Finding, Proof, Status, needs_all_runs, not_encoded, reference};
use paramcheck_driver::schedule::Method;
use paramcheck_interface::{
    Checker, Decided, Extent, Failure, Options, PropertyId, Reason, Scope, Settings, Unknown,
};
use paramcheck_reference::Incomplete;

use super::model::{ProcessModel, Requirement};
use super::semantics::empty_trace;
use crate::program::encode;
use crate::semantics::explore::explore;
use crate::syntax::model::{Comparison, Satisfaction, System};

/// An engine that also decides the properties that are not about runs.
pub(super) struct Comparing<'a> {
    pub(super) model: &'a ProcessModel,
    /// The engine, if it is a built-in one.
    pub(super) method: Option<Method>,
    pub(super) options: Options<'a>,
    /// The checker of all other properties.
    pub(super) of_runs: Box<dyn Checker + 'a>,
}

impl Checker for Comparing<'_> {
    fn decide(&mut self, ids: &[PropertyId], budget: &Budget) -> Result<Vec<Decided>, Failure> {
        let Comparing { model, method, ref options, .. } = *self;
        // Such a property is alone in its group.
        let &[id] = ids else { return self.of_runs.decide(ids, budget) };
        let finding = match &model.requirements[id] {
            Requirement::Check(_) => return self.of_runs.decide(ids, budget),
            Requirement::Unchecked(reason) => Finding::unsupported(reason),
            _ if options.max_steps.is_some() || options.simulate.is_some() => {
                Finding::unknown(needs_all_runs())
            }
            Requirement::Comparison(comparison) => of_processes(comparison, method, options, budget),
            Requirement::Satisfaction(satisfaction) => of_formula(satisfaction, method, options, budget),
        };

        let property = &model.properties[id.index()];
        let scope = Scope::new(Extent::System, &Settings::default());
        Ok(vec![to_result(finding, property, scope, budget, |()| Ok(empty_trace(model, property, budget)))])
    }
}

/// Compares two processes, whose graphs are built by `engine`. It is absent for another verifier.
pub(super) fn of_processes(
    comparison: &Comparison,
    engine: Option<Method>,
    options: &Options<'_>,
    budget: &Budget,
) -> Finding<()> {
    let Comparison { sides, texts, relation, .. } = comparison;
    let meter = &mut meter(options.max_states, options.max_work, budget);
    let mut graph = |system: &System| match engine {
        Some(Method::Explicit) => {
            let lts = explore(system, meter.max_states, budget).lts;
            meter.largest = meter.largest.max(Size::of(&lts));
            match lts.incomplete {
                None => Ok(lts),
                Some(Incomplete::States(_)) => Err(unknown(Error::States, meter)),
                Some(Incomplete::Stopped(stop)) => Err(unknown(stop.into(), meter)),
                Some(other) => Err(Ok(reference::unknown(other))),
            }
        }
        Some(Method::Compositional) => {
            let structure = encode(system, budget).map_err(|why| Ok(not_encoded(why)))?;
            minimized(&structure, *relation, meter).map_err(|error| unknown(error, meter))
        }
        _ => Err(Ok(Unknown::new(
            Reason::Unsupported,
            "only `explicit` and `compositional` compare processes",
        ))),
    };
    match graph(&sides[0]).and_then(|left| Ok([left, graph(&sides[1])?])) {
        Ok(graphs) => decide(graphs.each_ref(), texts, *relation, meter),
        Err(why) => Finding::new(why.map(Status::Unknown)),
    }
}

/// Evaluates a Hennessy-Milner formula by its definition, on the graph of the reference semantics.
pub(super) fn of_formula(
    satisfaction: &Satisfaction,
    engine: Option<Method>,
    options: &Options<'_>,
    budget: &Budget,
) -> Finding<()> {
    if engine != Some(Method::Explicit) {
        return Finding::unsupported("only `explicit` checks Hennessy-Milner formulas");
    }
    let lts = explore(&satisfaction.process, meter(options.max_states, None, budget).max_states, budget).lts;
    if let Some(why) = lts.incomplete {
        return Finding::unknown(reference::unknown(why));
    }
    let status = match satisfaction.formula.values(&lts, budget) {
        Ok(values) if values[0] => Status::Proved(Proof::Explored),
        Ok(_) => Status::Violated(()),
        Err(stop) => Status::Unknown(stop.into()),
    };
    Finding { states: lts.states(), ..Finding::new(Ok(status)) }
}
