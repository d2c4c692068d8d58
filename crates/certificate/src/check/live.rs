//! The checker for live properties: does this document prove that every fair run of every instance has it?
//!
//! Runs that end are left to the checker of safety. For the others, rules are cut into junctions of two parts, and
//! each junction is checked once. Whichever of its steps fire forever, the facts of the outline contradict each
//! other, or a ranking falls, or a listed configuration claims only what follows. `docs/internals/certificates.md` explains
//! why that is a proof.
//!
//! Reading order: [`graph`], [`query`], [`outline`], [`steps`], [`cut`], [`claims`], [`read`], [`choose`],
//! [`safety`], [`closure`].
//!
//! Nothing here is shared with the engine, and nothing is searched for.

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

/// Checks that `certificate` proves `live` of every instance of `system`, on all runs that are as fair as
/// `granted`. The certificate may assume less. For what stays possible, `granted` plays no part.
///
/// # Errors
/// A [`Rejection`] that names what fails first. [`Rejection::Stopped`] implies nothing about the certificate: the
/// budget is used up, or the work that any document may cause.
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
        never: Section::Main.read_each("never", &certificate.never, |one| reader.together(one))?,
        preferred: Section::Main
            .read_each("preferred", &certificate.preferred, |one| reader.together(one))?,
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

/// What an accepted certificate proves, as a sentence in the words of the model.
pub fn statement(system: &System, live: &NamedLiveness, granted: &Fairness) -> String {
    let under = match print::fairness(system, granted) {
        _ if live.form.is_possibility() => String::new(),
        declared if declared.is_empty() => ", without fairness".to_owned(),
        declared => format!(", under `{declared}`"),
    };
    format!("`{}` ({}) holds in every instance of {}{under}", live.name, live.text, system.name())
}
