//! The checker for liveness certificates: verifies that every fair run of every instance satisfies the property.
//!
//! Finite runs and lemmas are delegated to the safety checker. For infinite runs, rules are cut into *junctions* of at
//! most two parts, and each junction is checked once. For every choice of the steps that fire infinitely often, either
//! some component cannot satisfy the demands on it, or a listed configuration with valid claims covers the result.
//! `docs/internals/liveness.md` explains why this is a proof.
//!
//! Reading order: [`query`], [`demands`], [`outline`], [`cut`], [`conditions`], [`claims`], [`read`], [`choose`],
//! [`closure`].
//!
//! This module does not depend on the engine, and does not search for proofs.

mod choose;
mod claims;
mod closure;
mod conditions;
mod cut;
mod demands;
mod outline;
mod query;
mod read;

use paramcheck_base::limits::Budget;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::live::marking::Marked;
use paramcheck_rewriting_rules::live::violation::{Violation, excluded};
use paramcheck_rewriting_rules::live::{Fairness, NamedLiveness};
use paramcheck_rewriting_rules::system::System;

use self::query::malformed;
use self::read::Reader;
use super::rejection::Rejection;
use super::{compare, premises};
use crate::data::Certificate;
use crate::data::live::LivenessCertificate;

/// A liveness property of a system.
pub struct LivenessClaim<'a> {
    /// The system.
    pub system: &'a System,
    /// The name of the property.
    pub name: &'a str,
    /// Its definition, printed.
    pub text: &'a str,
    /// The runs that violate it.
    pub violation: &'a Violation,
    /// The fairness that the runs have. A certificate may assume less.
    pub granted: &'a Fairness,
}

/// Checks that `certificate` proves `live` for every instance of `system`, under the fairness assumption
/// `granted`. For `possible` properties, `granted` is ignored.
///
/// # Errors
/// As for [`check_claim`].
pub fn check(
    system: &System,
    live: &NamedLiveness,
    granted: &Fairness,
    certificate: &LivenessCertificate,
    budget: &Budget,
) -> Result<(), Rejection> {
    let violation = &live.form.violation(system);
    check_claim(
        &LivenessClaim { system, name: &live.name, text: &live.text, violation, granted },
        certificate,
        budget,
    )
}

/// Checks that `certificate` proves that no fair run of any instance is a violation.
///
/// # Errors
/// A [`Rejection`] that names the first failure. [`Rejection::Stopped`] implies nothing about the
/// certificate: the budget or the checker's own work limit is exhausted.
pub fn check_claim(
    claim: &LivenessClaim<'_>,
    certificate: &LivenessCertificate,
    budget: &Budget,
) -> Result<(), Rejection> {
    if !certificate.marked {
        return check_as_given(claim, certificate, budget);
    }

    let Some(Marked { system, violation, fairness }) =
        &Marked::new(claim.system, claim.violation, claim.granted)
    else {
        return Err(malformed("marked", "only a proof of `possible` for each component may mark one"));
    };
    check_as_given(&LivenessClaim { system, violation, granted: fairness, ..*claim }, certificate, budget)
}

/// Like [`check_claim`], for the system that the certificate is about.
fn check_as_given(
    claim: &LivenessClaim<'_>,
    certificate: &LivenessCertificate,
    budget: &Budget,
) -> Result<(), Rejection> {
    let LivenessClaim { system, violation, .. } = *claim;
    budget.check()?;
    compare([
        ("system", certificate.system.clone(), system.name().to_owned()),
        ("liveness property", certificate.live.clone(), claim.name.to_owned()),
        ("definition", certificate.property.clone(), claim.text.to_owned()),
    ])?;
    premises::check(system)?;
    let reader = Reader::new(system, certificate)?;
    let query = reader.query(claim, budget)?;
    let grammar = cut::Grammar::of(&query, &reader.names, &certificate.cuts)?;
    closure::check(&query, &grammar, reader.listed(&query, &grammar)?)?;
    for (exclusion, lemma) in query.lemmas.iter().zip(&certificate.lemmas) {
        check_safety("lemmas", &excluded(system, std::slice::from_ref(exclusion)), &lemma.proof, budget)?;
    }
    // An accepted certificate contains no unchecked proof.
    match (&certificate.ending, violation.is_infinite) {
        (None, true) => Ok(()),
        (Some(proof), false) => {
            check_safety("ending", &violation.ending(system, &query.fairness, &query.lemmas), proof, budget)
        }
        _ => Err(malformed("ending", "it must be absent for `terminates` and present otherwise")),
    }
}

fn check_safety(
    field: &'static str,
    (system, error): &(System, NamedError),
    proof: &Certificate,
    budget: &Budget,
) -> Result<(), Rejection> {
    super::check(system, error, proof, budget).map_err(|reason| match reason {
        Rejection::Stopped(_) => reason,
        _ => Rejection::Safety { field, reason: Box::new(reason) },
    })
}
