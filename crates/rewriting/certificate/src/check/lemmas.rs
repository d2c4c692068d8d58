//! Lemmas. Each has a certificate of its own, about the system that results from assuming the earlier ones.

use std::borrow::Cow;

use paramcheck_rewriting_model::error::NamedError;
use paramcheck_rewriting_model::lemma::{Lemma, without_patterns};
use paramcheck_rewriting_model::live::Places;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::Budget;

use super::base::{self, Names};
use super::{Rejection, clauses};
use crate::data::{self, LemmaProof};

/// Returns the meaning of a lemma.
///
/// # Errors
/// It is malformed, or names something that the system does not have.
pub fn resolve(system: &System, lemma: &data::Lemma) -> Result<Lemma, String> {
    let names = Names::of(system);
    let place = |place: &data::Place| {
        let component = names.component(&place.component)?;
        Ok((component, base::state(system, component, &place.state)?))
    };
    let places = |set: &Vec<data::Place>| set.iter().map(place).collect::<Result<Places, String>>();
    let is_sorted = |set: &Places| !set.is_empty() && set.is_sorted_by(|first, second| first < second);
    match &lemma.never.iter().map(places).collect::<Result<Vec<_>, _>>()?[..] {
        [only] if only.len() == 1 => Ok(Lemma::Unreachable(only[0].0, only[0].1)),
        [left, right] if is_sorted(left) && is_sorted(right) => {
            Ok(Lemma::NeverBefore(left.clone(), right.clone()))
        }
        _ => {
            Err("`never` must be one state, or two sets of states in the order of their declarations"
                .to_owned())
        }
    }
}

/// Checks `lemmas`. Returns the system and the error that remain to be proved.
pub(super) fn check<'a>(
    system: &'a System,
    error: &NamedError,
    lemmas: &[data::Lemma],
    budget: &Budget,
) -> Result<(Cow<'a, System>, NamedError), Rejection> {
    // A system contains all its properties, so a copy for each of them would take quadratic time.
    let mut system = Cow::Borrowed(system);
    let mut error = error.clone();
    for (index, written) in lemmas.iter().enumerate() {
        let reject = |problem| Rejection::Lemma { index, problem };
        let lemma = resolve(&system, written).map_err(reject)?;
        let plain = without_patterns(&system);
        let checked = match &written.proof {
            LemmaProof::Sets(own) => super::check(&plain, &lemma.error(&plain), own, budget),
            LemmaProof::Clauses(own) => clauses::check_system(&plain, &lemma.error(&plain), own, budget),
        };
        match checked {
            Err(Rejection::Stopped(stop)) => return Err(Rejection::Stopped(stop)),
            checked => checked.map_err(|reason| reject(reason.to_string()))?,
        }
        lemma.assume(system.to_mut(), &mut error.formula);
    }
    Ok((system, error))
}
