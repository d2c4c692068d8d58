//! Validates the export for Z3 on sampled steps.

use paramcheck_base::limits::Budget;
use paramcheck_interface::{CheckResult, CheckedBy, Status};
use paramcheck_rewriting_architecture::Table;
use paramcheck_rewriting_smt::{Export, NotValidated};
use paramcheck_rewriting_strategy::views::smt_properties;

use crate::model::RewritingModel;

/// The number of steps of each instance in which the export is validated.
const STEPS: usize = 12;

/// Evaluates the export in sampled steps, if the model has unbounded types or one of the `results` rests on Z3. Returns
/// whether any step was compared.
///
/// # Errors
/// The export is wrong, as the text explains.
pub(super) fn validate(
    model: &RewritingModel,
    results: &[CheckResult],
    budget: &Budget,
) -> Result<bool, String> {
    let is_by_z3 = |result: &CheckResult| matches!(&result.status, Status::Proved { proof } if proof.checked_by == CheckedBy::OtherVerifier);
    if !model.protocol.has_value_sorts() && !results.iter().any(is_by_z3) {
        return Ok(false);
    }

    let properties = smt_properties(model.subject());
    let subject = model.subject();
    let Ok(table) = Table::new(subject.protocol, &subject.signature(subject.goals), budget) else {
        return Ok(false);
    };
    let Ok(mut export) = Export::new(subject.protocol, &table, &properties, budget) else { return Ok(false) };
    match export.validate(STEPS) {
        Ok(steps) => Ok(steps > 0),
        Err(NotValidated::Incomplete(_)) => Ok(false),
        Err(NotValidated::Mismatch(text)) => Err(text),
    }
}
