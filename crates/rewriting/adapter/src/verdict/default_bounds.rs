//! Tells whether a search has bounds that the user has not chosen, and whether they hide a step.
//!
//! With `--size 1`, a `nat` ranges up to 3. The step `x += 2` is then missing from the state with `x == 2`. The
//! lowering provides the condition for such states, and [`hidden_step`] lets the user's engine check that none is
//! reachable.

use paramcheck_interface::{
    Bounds, CheckResult, Failure, Inclusion, Kind, Property, Reason, Selection, Status, Unknown,
};
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_unfolding::term::WITH;

use super::Request;
use crate::further::{self, Answer, Methods};

/// The name of the error condition that the bounds may hide a step. No property can have it.
const OPEN: &str = "a step beyond the bounds";

/// Whether `selection` leaves the bound of some type of `system` to its default.
pub(crate) fn is_used(system: &System, selection: &Selection) -> bool {
    match selection {
        _ if system.bounded.is_empty() => false,
        Selection::Bounded { bounds: Bounds::All(_), .. } => false,
        Selection::Bounded { bounds: Bounds::PerType(given), instances } => {
            given.len() < system.bounded.len()
                && instances.as_ref().is_none_or(|inner| is_used(system, inner))
        }
        Selection::Tree(term) => !term.contains(WITH),
        _ => true,
    }
}

/// Returns the reason why the bounds may hide a step of the selected instances; `None` if the engine proves that they do not.
pub(super) fn hidden_step(request: Request<'_>) -> Result<Option<Unknown>, Failure> {
    let Some(open) = request.model.protocol.value_sorts.open.clone() else { return Ok(None) };
    let mut model = request.model.clone();
    let property = Property::new(OPEN.to_owned(), Kind::Error, OPEN.to_owned(), Inclusion::OnRequest);
    let id = model.add(property, Goal::Safety(Violation::Condition(open)));

    let methods = Methods::Engine(request.engine, *request.options);
    let finding = further::check(&model, &[id], methods, request.budget)?.remove(0);
    if let Some(CheckResult { status: Status::Unknown { unknown }, .. }) = finding.result {
        return Ok(Some(unknown.quoted("it is unknown whether runs exceed them (", ")")));
    }
    Ok((finding.answer != Answer::Holds).then(|| Unknown::new(Reason::Bounded, "runs may exceed them")))
}
