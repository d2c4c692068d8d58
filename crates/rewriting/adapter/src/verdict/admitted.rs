//! Shows that every instance has an initial state, if the assumptions allow so few that all can be tried.
//!
//! With `assume #Node <= 3`, three identifiers suffice. The verdict then needs no exception.

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_search::enumeration::Enumeration;
use paramcheck_rewriting_search::sizes::largest_admitted;
use paramcheck_rewriting_search::starts::Starts;

use crate::model::RewritingModel;

/// The maximum size of the instances, and the work for all of them.
const MAX_SIZE: usize = 32;
const MAX_WORK: u64 = 20_000;

/// Whether the assumptions allow finitely many instances, and each of them has an initial state.
pub(super) fn all_instances_start(model: &RewritingModel, budget: &Budget) -> bool {
    // Otherwise, an instance with an initial state may lack one for other values of the parameters, or with exact numbers.
    let protocol = &model.protocol;
    let is_exact = model.free_parameters().next().is_none()
        && !protocol.numbers.are_approximated()
        && !protocol.has_value_sorts();
    let Some(largest) = largest_admitted(protocol, MAX_SIZE) else { return false };
    if !is_exact {
        return false;
    }

    let budget = &budget.with_work(MAX_WORK);
    let subject = model.subject();
    let mut instances = Enumeration::new(subject.architecture(), 0..=largest, subject.signature([]));
    let mut starts = Starts::default();
    loop {
        match instances.next(budget) {
            Ok(None) => return starts.vacuous.is_empty() && starts.pinned.is_empty(),
            Ok(Some(net)) if starts.probe(subject, &net, budget).is_ok() => {}
            Ok(Some(_)) | Err(_) => return false,
        }
    }
}
