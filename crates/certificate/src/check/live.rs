//! The checker for live properties: does this document prove that every fair run of every instance has it?
//!
//! Runs that end are left to the checker of [`safety`]. For the others the document is [`read`], rules are [`cut`]
//! into junctions of two parts, and each is gone over once ([`closure`]): whichever of its [`steps`] go on firing
//! ([`choose`]), the [`facts`] contradict each other, or a ranking falls, or a listed configuration has no other
//! facts and [`claims`] than follow. `docs/certificate-live.md` says why that is a proof.
//!
//! Nothing here is shared with the engine, and nothing is searched for.

mod choose;
mod claims;
mod closure;
mod cut;
mod facts;
mod graph;
mod read;
mod safety;
mod steps;

use std::cell::Cell;

use self::graph::Graph;
use self::read::{Reader, Together};
use super::rejection::{Fault, Rejection, Section};
use super::resolve::Names;
use super::{FORMAT, compare, premises};
use crate::data::VERSION;
use crate::data::live::{LiveCertificate, Precision};
use paramcheck_model::component::TypeId;
use paramcheck_model::live::{Fairness, Live, NamedLive, print};
use paramcheck_model::rule::RuleId;
use paramcheck_model::system::System;
use paramcheck_text::index::IndexVec;
use paramcheck_text::limits::{Budget, Stop};

/// How much work a document may cause, in comparisons. A short one can ask for exponentially much.
const MAX_WORK: usize = 2_000_000_000;

/// How many slots, claims and the like one collection may hold.
const MAX_HELD: usize = 1 << 22;

/// How much work is done between two looks at the budget.
const WORK_PER_CHECK: usize = 1 << 14;

/// Checks that `certificate` proves `live` of every instance of `system`, on all runs that are as fair as
/// `granted`. The certificate may assume less. For what stays possible, `granted` plays no part.
///
/// # Errors
/// A [`Rejection`] that names what fails first. [`Rejection::Stopped`] implies nothing about the certificate: the
/// budget is used up, or the work that any document may cause.
pub fn check(
    system: &System,
    live: &NamedLive,
    granted: &Fairness,
    certificate: &LiveCertificate,
    budget: &Budget,
) -> Result<(), Rejection> {
    budget.check()?;
    compare([
        ("format", certificate.format.clone(), FORMAT.to_owned()),
        ("version", certificate.version.to_string(), VERSION.to_string()),
        ("system", certificate.system.clone(), system.name().to_owned()),
        ("live property", certificate.live.clone(), live.name.clone()),
        ("definition", certificate.property.clone(), live.text.clone()),
    ])?;
    if system.has_collectives() {
        return Err(Rejection::Unsupported { what: "live properties of systems with `all` or `some`" });
    }
    premises::check(system)?;
    let graphs = system.types.iter().map(Graph::of).collect::<Result<_, _>>()?;
    let reader = Reader { system, names: Names::of(system), graphs: &graphs };
    let question = Question {
        system,
        form: &live.form,
        rules: premises::occurring_rules(system),
        graphs: &graphs,
        fairness: reader.fairness(&live.form, certificate.fairness.as_ref())?,
        precision: certificate.precision,
        never: read::each("never", &certificate.never, |one| reader.together(one))?,
        preferred: read::each("preferred", &certificate.preferred, |one| reader.together(one))?,
        budget,
        work: Cell::new(0),
    };
    if !live.form.is_possibility() {
        steps::check_fairness(&question, granted)?;
    }
    let grammar = cut::Grammar::of(&question, &reader.names, &certificate.cuts)?;
    closure::check(&question, &grammar, &reader.listed(&grammar, certificate)?)?;
    safety::check_never(&question, certificate.never_proof.as_ref())?;
    safety::check_ending(&question, certificate.ending.as_ref())
}

/// What an accepted certificate proves, as a sentence in the words of the model.
pub fn statement(system: &System, live: &NamedLive, granted: &Fairness) -> String {
    let under = match print::fairness(system, granted) {
        _ if live.form.is_possibility() => String::new(),
        declared if declared.is_empty() => ", without fairness".to_owned(),
        declared => format!(", under `{declared}`"),
    };
    format!("`{}` ({}) holds in every instance of {}{under}", live.name, live.text, system.name())
}

/// What is to be proved, and by which means.
struct Question<'a> {
    system: &'a System,
    form: &'a Live,
    /// Those that occur in some tree.
    rules: Vec<RuleId>,
    graphs: &'a IndexVec<TypeId, Graph>,
    /// What the proof assumes.
    fairness: Fairness,
    precision: Precision,
    never: Vec<Together>,
    preferred: Vec<Together>,
    budget: &'a Budget,
    work: Cell<usize>,
}

impl Question<'_> {
    /// Whether a run that violates the property has a component that waits in vain.
    fn has_waiter(&self) -> bool {
        matches!(self.form, Live::Response { .. } | Live::PossibleEach(_))
    }

    /// Counts work, and looks at the budget now and then.
    fn spend(&self, work: usize) -> Result<(), Rejection> {
        let after = self.work.get().saturating_add(work).saturating_add(1);
        if self.work.replace(after) / WORK_PER_CHECK != after / WORK_PER_CHECK {
            self.budget.check()?;
        }
        if after > MAX_WORK { Err(Stop::Work.into()) } else { Ok(()) }
    }
}

/// Gives up if so many items of this size are too much to keep.
fn hold(count: usize, size: usize) -> Result<(), Rejection> {
    if count.saturating_mul(size + 1) > MAX_HELD { Err(Stop::Work.into()) } else { Ok(()) }
}

fn malformed(item: impl Into<String>, problem: impl Into<String>) -> Rejection {
    let fault = Box::new(Fault::Malformed { item: item.into(), problem: problem.into() });
    Rejection::Proof { section: Section::Main, fault }
}
