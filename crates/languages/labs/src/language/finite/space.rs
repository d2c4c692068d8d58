//! The explicit searches of a LAbS system, and its proofs by value analysis.

use std::cell::OnceCell;

use paramcheck_base::limits::Budget;
use paramcheck_checker::{
    Declined, Finding, Limits, Proof, Risk, Sampler, Searched, Size, Space, Status, incomplete, no_value,
    within_bound,
};
use paramcheck_interface::{Detail, Options, PropertyId, Unknown};
use paramcheck_text::counts::plural;

use super::sampler::Walks;
use super::{always_true, detail, fault, with_failing_step};
use crate::language::trace::fault_name;
use crate::language::{LabsModel, Meaning};
use crate::program::engine::{Engine, Outcome, is_reachability};
use crate::program::reduce::Reductions;
use crate::semantics::domain::Domain;
use crate::semantics::inductive::implies;
use crate::syntax::model::{Expr, Modality};

/// The searches of one call.
pub(super) struct Searches<'a> {
    model: &'a LabsModel,
    engine: Engine<'a>,
    reductions: Reductions,
    max_steps: Option<usize>,
    budget: Budget,
    risk: OnceCell<Risk>,
}

impl<'a> Searches<'a> {
    pub(super) fn new(
        model: &'a LabsModel,
        options: &Options<'_>,
        budget: &Budget,
    ) -> Result<Self, Declined> {
        Ok(Searches {
            model,
            engine: Engine::new(&model.system, model.rules, budget)
                .map_err(|reason| model.declined(reason))?,
            reductions: if options.reduction == Some("none") { Reductions::None } else { Reductions::All },
            max_steps: options.max_steps,
            budget: budget.clone(),
            risk: OnceCell::new(),
        })
    }

    /// Whether the untrusted values of the cells are an inductive invariant that implies `formula` and excludes runtime errors.
    fn is_implied(&self, formula: &Expr) -> bool {
        implies(&self.model.system, self.model.rules, self.sets(), formula, &self.budget).is_ok()
    }

    /// Returns the values of each cell, according to the engine's analysis.
    fn sets(&self) -> Vec<Domain> {
        self.engine
            .values()
            .iter()
            .map(|set| Domain::new(set.intervals().iter().copied(), set.is_undefined))
            .collect()
    }
}

impl Space for Searches<'_> {
    fn risk(&self) -> Risk {
        *self.risk.get_or_init(
            || {
                if self.is_implied(&always_true().formula) { Risk::None } else { Risk::Any }
            },
        )
    }

    fn is_shared(&self, id: PropertyId) -> bool {
        self.model.written(id).is_none_or(|written| is_reachability(written, self.max_steps))
    }

    fn search(&self, id: PropertyId, limits: &Limits<'_>) -> Result<Searched, Declined> {
        let Searches { model, ref engine, reductions, .. } = *self;
        let outcome = match model.get(id)?.1 {
            Meaning::Fault => engine.decide(
                &always_true(),
                reductions,
                &Limits { depth: with_failing_step(limits.depth), ..*limits },
            ),
            Meaning::Deadlock => engine.deadlock(reductions, limits),
            Meaning::Written(written) => {
                if written.modality == Modality::Always && self.is_implied(&written.formula) {
                    self.risk.get_or_init(|| Risk::None);
                    return Ok(Searched {
                        finding: Finding::new(Ok(Status::Proved(Proof::Values))),
                        fault: None,
                    });
                }
                engine.decide(written, reductions, limits)
            }
        };

        let mut finding = match outcome.map_err(|reason| model.declined(reason))? {
            Outcome::Holds(states) => {
                Finding { states: states as usize, ..Finding::new(Ok(Status::Proved(Proof::Explored))) }
            }
            Outcome::Within(_) => Finding::unknown(within_bound()),
            Outcome::Unknown(reason) => Finding::unknown(incomplete(reason, limits.max_states)),
            Outcome::Violated(evidence) => model.confirm(id, evidence, limits.depth, limits.budget)?,
            Outcome::Fault(error, evidence) if evidence.fault.is_none() => {
                let remark = format!("{} after {}", fault_name(error), plural(evidence.len(), "step"));
                Finding { remarks: vec![remark], ..Finding::unknown(no_value()) }
            }
            Outcome::Fault(_, evidence) => {
                let found = model.confirm(fault(), evidence, limits.depth, limits.budget)?;
                return Ok(Searched {
                    finding: Finding::unknown(Unknown::runtime_error()),
                    fault: Some(found),
                });
            }
        };

        // The other searches stop where the property is settled.
        let modality = model.written(id).map(|written| &written.modality);
        let covers_all_states = matches!(modality, None | Some(Modality::Always | Modality::FairlyInfinite));
        let fault = (finding.is_proved() && covers_all_states).then(|| finding.clone());

        // The engine counts the states only for a proof.
        if finding.is_proved() {
            let states = finding.states;
            finding.details.push(Detail::verbose("states", plural(states, "state")).with_value(states));
        }
        Ok(Searched { finding, fault })
    }

    fn count(&self, limits: &Limits<'_>) -> Result<Size, Declined> {
        let counts = self.engine.explore(None, limits).map_err(|reason| self.model.declined(reason))?;
        let mut details = vec![
            detail("initial-states", counts.initial),
            detail("stores", counts.stores),
            detail("stuck-stores", counts.stuck_stores),
        ];
        if let Some(fault) = counts.fault {
            details.push(Detail::new(
                "runtime-error",
                format!("{}; `check -p fault` shows a trace", fault_name(fault)),
            ));
        }

        Ok(Size {
            states: counts.states,
            transitions: counts.transitions,
            deadlocks: None,
            incomplete: counts.incomplete.map(|reason| incomplete(reason, limits.max_states)),
            details,
        })
    }

    fn sampler(
        &self,
        properties: &[PropertyId],
        steps: usize,
        seed: u64,
    ) -> Result<Box<dyn Sampler + '_>, Declined> {
        Ok(Box::new(Walks::new(self.model, &self.engine, properties, steps, seed, &self.budget)?))
    }
}
