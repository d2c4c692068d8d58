//! The events in which an engine sends its results. It sends the result of each property once.
//!
//! Take a check of `mutex` and `served` for all sizes, in a model that may have runtime errors. The provers are done
//! with `mutex` first:
//!
//! | event | effect |
//! | --- | --- |
//! | `Result(mutex)`, `Show(mutex)` | none yet, since the proof needs `fault` |
//! | `Fault` | `mutex` is concluded, and shown |
//! | `Interim(served)` | the user sees why `served` is still open |
//! | `Warnings`, `Result(served)` | `served` is concluded, and carries the warnings |

use paramcheck_base::limits::Budget;
use paramcheck_interface::{Bug, CheckResult, Failure, PropertyId};
use paramcheck_text::diagnostic::Diagnostic;

use super::conclusion::Provisional;

/// The reason why an engine is asked.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// The user sees the results, and their warnings.
    Report,
    /// Only the verdicts matter.
    Premise,
}

/// A message from an engine.
pub(crate) enum Event {
    /// The diagnosis of a property that is still open. It is an unknown result with a [`CheckResult::stop`].
    Interim(PropertyId, CheckResult),
    /// The result for one of the given properties.
    Result(PropertyId, Result<Provisional, Bug>),
    /// The outcome of `fault`, as a premise for the proofs. An engine sends it in place of a result that comes later or
    /// never.
    Fault(Provisional),
    /// The search goes on for other properties, so the verdict on this result should be shown as soon as it is known.
    Show(PropertyId),
    /// The warnings about the model as a whole. They belong to every result that has not been shown.
    Warnings(Vec<Diagnostic>),
}

/// The receiver of the events of an engine.
pub(crate) type Events<'a> = &'a mut dyn FnMut(Event);

/// A method that searches for proofs and counterexamples.
pub(crate) trait Engine {
    /// Sends one [`Event::Result`] for each of the `properties`, in any order.
    ///
    /// # Errors
    /// The model cannot be checked at all.
    fn decide(
        &self,
        properties: &[PropertyId],
        purpose: Purpose,
        budget: &Budget,
        send: Events<'_>,
    ) -> Result<(), Failure>;

    /// Whether [`Engine::decide`] sends [`Event::Fault`] if a proof needs it.
    fn includes_fault(&self) -> bool {
        false
    }

    /// Decides one property that the user has not asked for.
    fn decide_premise(&self, id: PropertyId, budget: &Budget) -> Result<Provisional, Failure> {
        let mut found = None;
        self.decide(&[id], Purpose::Premise, budget, &mut |event| {
            if let Event::Result(_, result) = event {
                found = Some(result);
            }
        })?;
        Ok(found.ok_or_else(|| Bug::new("the property has no result"))??)
    }
}
