//! A safety proof by sets of states, with the system that it is about.

use paramcheck_base::limits::Budget;
use paramcheck_interface::{CheckResult, Failure};
use paramcheck_rewriting_explanation::{Explained, Links, Subject, explain};
use paramcheck_rewriting_rules::error::ErrorFormula;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_strategy::Proved;
use paramcheck_rewriting_strategy::task::Proof;
use paramcheck_rewriting_translation::expansion::Expansion;
use paramcheck_rewriting_unfolding::net::Net;

use crate::evidence::Evidence;
use crate::model::RewritingModel;
use crate::model::instance::{SelectedInstance, not_unfolded};

/// A proof by traps, mutexes or other sets of states.
pub(crate) struct SetProof<'a> {
    model: &'a RewritingModel,
    pub(super) proved: &'a Proved,
    /// The expansion, unless it is the trivial one.
    expansion: Option<&'a Expansion>,
    /// The error condition on the expansion. It excludes the violations of the assumed properties.
    error: ErrorFormula,
}

impl<'a> SetProof<'a> {
    /// Returns the proof of a result, if it is of this kind.
    pub(crate) fn of(model: &'a RewritingModel, result: &'a CheckResult) -> Option<Self> {
        let proof = Evidence::of(result)?.proof.as_ref()?.innermost();
        let Proof::Invariant(proved, expansion) = proof else { return None };
        if proved.clauses.is_some() {
            return None;
        }

        let error = match expansion {
            Some(expansion) => expansion.system.errors.iter().next()?.formula.clone(),
            None => model.net_error(model.find(&result.property.name)?)?.formula,
        };
        Some(SetProof { model, proved, expansion: expansion.as_deref(), error })
    }

    /// Returns the system whose states the invariants count.
    pub(crate) fn subject(&self) -> Subject<'a> {
        self.expansion.map_or(Subject::declared(self.model.shown_system()), Subject::expanded)
    }

    /// Searches for readable invariants. They do not depend on the instance in which they are shown.
    pub(crate) fn explained(&self, budget: &Budget) -> Result<Explained, String> {
        let Proved { certificate: Some(_), invariants, .. } = self.proved else {
            return Err("only `--engine direct` reports invariants".to_owned());
        };
        if invariants.is_empty() {
            return Err("the proof needs no invariant of its own".to_owned());
        }

        let subject = self.subject();
        let links = Links::new(subject.system, &self.model.syntax);
        explain(subject, &links, &self.error, invariants, budget).map_err(|reason| reason.to_string())
    }

    /// Returns the instance of the subject for one of the model's shown system.
    pub(crate) fn lift(&self, shown: &Net, budget: &Budget) -> Result<Net, Failure> {
        let Some(Expansion { system, .. }) = self.expansion else { return Ok(shown.clone()) };
        let tree = Expansion::lift(system, shown.tree());
        Ok(SelectedInstance::unfold(system, tree, budget).map_err(not_unfolded)?.net)
    }

    /// Returns the instance of the model's shown system for one of the subject.
    pub(crate) fn project(&self, net: &Net) -> RewritingTree {
        if self.expansion.is_none() {
            return net.tree().clone();
        }
        Expansion::lift(self.model.shown_system(), &Expansion::project(&self.model.protocol, net.tree()))
    }
}
