//! The checker for liveness certificates: verifies that every fair run of every instance satisfies the
//! property.
//!
//! Finite runs are delegated to the safety checker. For infinite runs, rules are cut into *junctions* of at
//! most two parts, and each junction is checked once. For every choice of the steps that fire infinitely
//! often, one of three things must hold: the facts of the outline are contradictory, a ranking decreases, or
//! a listed configuration with valid claims covers the result. `docs/internals/certificates.md` explains why
//! this is a proof.
//!
//! Reading order: [`graph`], [`query`], [`outline`], [`steps`], [`cut`], [`claims`], [`read`], [`choose`],
//! [`safety`], [`closure`].
//!
//! This module shares no code with the engine and does not search for proofs.

mod choose;
mod claims;
mod closure;
mod cut;
mod graph;
mod outline;
mod query;
mod read;
mod safety;
mod steps;

use std::cell::Cell;

use self::graph::Graph;
use self::query::Query;
use self::read::Reader;
use super::base::Names;
use super::rejection::{Rejection, Section};
use super::{FORMAT, compare, premises};
use crate::data::VERSION;
use crate::data::live::LivenessCertificate;
use paramcheck_model::live::{Fairness, NamedLiveness, print};
use paramcheck_model::system::System;
use paramcheck_text::limits::Budget;

/// Checks that `certificate` proves `live` for every instance of `system`, under the fairness assumption
/// `granted`. The certificate may assume weaker fairness. For `possible` properties, `granted` is ignored.
///
/// # Errors
/// A [`Rejection`] that names the first failure. [`Rejection::Stopped`] implies nothing about the
/// certificate: the budget or the checker's own work limit is exhausted.
pub fn check(
    system: &System,
    live: &NamedLiveness,
    granted: &Fairness,
    certificate: &LivenessCertificate,
    budget: &Budget,
) -> Result<(), Rejection> {
    budget.check()?;
    compare([
        ("format", certificate.format.clone(), FORMAT.to_owned()),
        ("version", certificate.version.to_string(), VERSION.to_string()),
        ("system", certificate.system.clone(), system.name().to_owned()),
        ("liveness property", certificate.live.clone(), live.name.clone()),
        ("definition", certificate.property.clone(), live.text.clone()),
    ])?;
    if system.has_quantified_interactions() {
        return Err(Rejection::Unsupported { what: "liveness properties of systems with `all` or `some`" });
    }
    premises::check(system)?;
    let graphs = system.types.iter().map(Graph::of).collect::<Result<_, _>>()?;
    let reader = Reader { system, names: Names::of(system), graphs: &graphs };
    let query = Query {
        system,
        form: &live.form,
        rules: premises::occurring_rules(system),
        graphs: &graphs,
        fairness: reader.fairness(&live.form, certificate.fairness.as_ref())?,
        precision: certificate.precision,
        never: Section::Main.read_each("never", &certificate.never, |entry| reader.together(entry))?,
        preferred: Section::Main
            .read_each("preferred", &certificate.preferred, |entry| reader.together(entry))?,
        budget,
        work: Cell::new(0),
    };
    if !live.form.is_possibility() {
        steps::check_fairness(&query, granted)?;
    }
    let grammar = cut::Grammar::of(&query, &reader.names, &certificate.cuts)?;
    closure::check(&query, &grammar, &reader.listed(&grammar, certificate)?)?;
    safety::check_never(&query, certificate.never_proof.as_ref())?;
    safety::check_ending(&query, certificate.ending.as_ref())
}

/// Describes the claim that an accepted certificate proves, in the model's own terms.
pub fn statement(system: &System, live: &NamedLiveness, granted: &Fairness) -> String {
    let under = match print::fairness(system, granted) {
        _ if live.form.is_possibility() => String::new(),
        declared if declared.is_empty() => ", without fairness".to_owned(),
        declared => format!(", under `{declared}`"),
    };
    format!("`{}` ({}) holds in every instance of {}{under}", live.name, live.text, system.name())
}
