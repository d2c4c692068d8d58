//! The call `crosscheck`: compares every verdict with an independent method.
//!
//! For a parameterized model, the method is exhaustive exploration and sequential emulation of small instances. For
//! a single system, it is the reference semantics of the language. A disagreement is a bug in paramcheck.

use paramcheck_base::limits::Budget;
use paramcheck_driver::{self as driver, ReplayError};
use paramcheck_interface::{CheckResult, CheckedBy, Comparison, Crosscheck, Failure, Options, Status, Truth};
use paramcheck_picture::MAX_COMPONENTS;
use serde::Deserialize;

use super::subject::Subject;
use super::{ModelText, at_most};
use crate::languages::Languages;
use crate::library::default_options;

/// The default of [`CrosscheckRequest::max_size`].
const DEFAULT_MAX_SIZE: usize = 8;

/// The request of the call `crosscheck`.
#[derive(Clone, Debug, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct CrosscheckRequest {
    /// The model.
    pub model: ModelText,
    /// The size of the largest instances to explore. The smallest instances are always explored.
    pub max_size: Option<usize>,
}

/// Checks the default properties, and compares the verdicts with an independent method.
///
/// # Errors
/// The model has errors, the size is too large, or evidence fails its recheck.
pub fn crosscheck(
    languages: Languages,
    request: &CrosscheckRequest,
    budget: &Budget,
) -> Result<Crosscheck, Failure> {
    at_most(MAX_COMPONENTS, request.max_size.unwrap_or(0), "sizes")?;
    let subject = Subject::read(languages, &request.model, budget)?;
    // A hard property must leave time for the comparison.
    let model = &*subject.model;
    let half = driver::share(budget, 2);
    let results = driver::check_with_defaults(model, &driver::defaults(model), &default_options(), &half)?;
    subject.compare(&results, request.max_size, &default_options(), budget)
}

impl Subject {
    pub(super) fn compare(
        &self,
        results: &[CheckResult],
        max_size: Option<usize>,
        options: &Options<'_>,
        budget: &Budget,
    ) -> Result<Crosscheck, Failure> {
        let Some(family) = self.model.family() else {
            let comparisons = results.iter().map(|result| self.compare_with_reference(result, budget));
            return Ok(Crosscheck { comparisons: comparisons.collect(), ..Crosscheck::default() });
        };
        let smallest = self.sizes(budget)?.first().copied().unwrap_or(usize::MAX);
        at_most(MAX_COMPONENTS, smallest, "components")?;
        Ok(family.crosscheck(
            results,
            max_size.unwrap_or(DEFAULT_MAX_SIZE).max(smallest),
            &[],
            options,
            budget,
        ))
    }

    fn compare_with_reference(&self, result: &CheckResult, budget: &Budget) -> Comparison {
        let (agrees, text) = match &result.status {
            Status::Proved { proof } if proof.checked_by == CheckedBy::ReferenceSemantics => {
                (Some(true), "the reference semantics confirms the proof".to_owned())
            }
            Status::Proved { .. } => {
                (None, "the proof was not rechecked by an independent method".to_owned())
            }
            Status::Unknown { .. } => (None, "there is no verdict to compare".to_owned()),
            Status::Violated { trace } => {
                match driver::replay_on(&*self.model, trace, budget).map(|replayed| replayed.truth) {
                    Ok(Some(Truth::Violated) | None) => {
                        (Some(true), "the reference semantics confirms the counterexample".to_owned())
                    }
                    Ok(Some(Truth::Undecided(reason))) => (None, reason),
                    Err(ReplayError::Failed(Failure::Stopped(stop))) => (None, stop.to_string()),
                    Ok(Some(Truth::NotViolated(message))) | Err(ReplayError::Invalid { message, .. }) => {
                        (Some(false), message)
                    }
                    Err(ReplayError::Failed(failure)) => (Some(false), failure.to_string()),
                }
            }
        };
        Comparison { agrees, provers: Vec::new(), ..Comparison::new(result, Vec::new(), Vec::new(), text) }
    }
}
