//! What `paramcheck certify` and `paramcheck replay` find out about evidence. The field names are keys of their
//! JSON documents (`docs/json.md`).

use serde::Serialize;

use crate::report::candidate::CandidateDocument;
use crate::report::labs::document::LabsTrace;
use crate::report::rcheck::document::RcheckTrace;
use crate::report::trace::TraceDocument;
use paramcheck_certificate::check::{self, Rejection};
use paramcheck_certificate::data::Certificate;
use paramcheck_certificate::data::live::LiveCertificate;
use paramcheck_model::error::NamedError;
use paramcheck_model::error::print::print_formula;
use paramcheck_model::live::{Fairness, NamedLive, print};
use paramcheck_model::system::System;
use paramcheck_text::limits::Budget;

/// Whether a certificate proves what it claims.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Certified {
    /// What it is to prove.
    #[serde(flatten)]
    pub about: Claimed,
    /// `accepted` or `refused`.
    pub verdict: &'static str,
    /// The certificate's file.
    pub certificate: String,
    /// What is wrong with it; `None` where it is accepted.
    pub refusal: Option<String>,
}

/// What a certificate is to prove, in the words of the model.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum Claimed {
    /// That an error is not reached.
    Error {
        /// The error's name.
        error: String,
        /// Its definition, the names of other errors replaced by what they mean.
        formula: String,
    },
    /// A live property.
    Live {
        /// Its name.
        live: String,
        /// Its definition.
        formula: String,
        /// The declarations of fairness that are granted; `None` for what stays possible.
        fairness: Option<String>,
    },
}

/// What a certificate is to prove, and what the checker says: what is proved, in a sentence, or why nothing is.
pub type Judged = (Claimed, Result<String, Rejection>);

/// Has a certificate checked as a proof that `error` is not reached.
pub fn judge_error(system: &System, error: NamedError, certificate: &Certificate, budget: &Budget) -> Judged {
    let formula = print_formula(system, &error.formula);
    let outcome = check::check(system, &error, certificate, budget)
        .map(|()| format!("no instance of {} reaches `{}` ({formula})", system.name(), error.name));
    (Claimed::Error { error: error.name, formula }, outcome)
}

/// Has a certificate checked as a proof of `property` under the fairness that is `granted`.
pub fn judge_live(
    system: &System,
    property: NamedLive,
    granted: &Fairness,
    certificate: &LiveCertificate,
    budget: &Budget,
) -> Judged {
    let outcome = check::live::check(system, &property, granted, certificate, budget)
        .map(|()| check::live::statement(system, &property, granted));
    let fairness = (!property.form.is_possibility()).then(|| print::fairness(system, granted));
    let about = Claimed::Live { live: property.name, formula: property.text, fairness };
    (about, outcome)
}

/// Whether a trace is one of the model, or a candidate fits it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ReplayReport {
    /// The error's name; `None` where the trace was not made to reach one.
    pub error: Option<String>,
    /// Its definition in the model.
    pub formula: Option<String>,
    /// `replays`, `fails`, or `not-decided` where it replays and whether its end is in the error is too much
    /// work to decide. Of a candidate: `fits`, `fails` or `not-decided`.
    pub verdict: &'static str,
    /// How many of its steps replay.
    pub steps: usize,
    /// What is wrong with it; `None` where it replays.
    pub refusal: Option<String>,
    /// The trace as it was read; `None` where a candidate was.
    pub trace: Option<TraceDocument>,
    /// The candidate as it was read; `None` where a trace was.
    pub candidate: Option<CandidateDocument>,
}

/// Whether a run is one of a system of agents.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct LabsReplayReport {
    /// The property that it violates, or `fault`; `None` where it was not made to violate one.
    pub check: Option<String>,
    /// What that demands.
    pub formula: Option<String>,
    /// `replays`, `fails`, or `not-decided` where it replays and whether it violates the property is too much
    /// work to decide.
    pub verdict: &'static str,
    /// How many of its steps replay.
    pub steps: usize,
    /// What is wrong with it; `None` where it replays.
    pub refusal: Option<String>,
    /// The run as it was read.
    pub trace: LabsTrace,
}

/// Whether a run is one of a system in R-CHECK.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct RcheckReplayReport {
    /// What it is to violate: `SPEC 3`, `deadlock`, `fault`; `None` for a walk.
    pub check: Option<String>,
    /// `replays` or `fails`.
    pub verdict: &'static str,
    /// How many of its steps replay.
    pub steps: usize,
    /// What is wrong with it; `None` where it replays.
    pub refusal: Option<String>,
    /// The run as it was read.
    pub trace: RcheckTrace,
}
