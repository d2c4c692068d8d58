//! What shows a verdict: a run, a proof, or what is known of an open question.
//!
//! Here is which it is. Runs are made by [`run`], proofs by [`proof`](mod@super::proof), the rest by [`unknown`].

use serde::Serialize;

use paramcheck_text::limits::Budget;
use paramcheck_verdict::Status;

use super::common::document;
use super::decided::Decided;
use super::proof::Argument;
use super::{
    Advice, Candidate, Document, Picture, PictureKind, Proof, Refusal, Run, Selection, Subject, run, unknown,
};
use crate::report::build;
use crate::report::document::Document as Call;
use crate::report::labs::LabsResult;
use crate::report::labs::document::{FORMAT, LabsTrace, RulesOfRun, VERSION};
use crate::report::live::LiveQuestion;
use crate::report::rcheck::document::RcheckTrace;
use crate::report::trace::TraceDocument;

/// What shows a verdict.
#[derive(Clone, Debug, Serialize)]
#[serde(tag = "verdict", rename_all = "lowercase")]
pub enum Evidence {
    /// It is violated.
    Violated {
        /// By this run; `None` where it is too large to be shown.
        run: Option<Run>,
    },
    /// It is proved.
    Proved {
        /// The proof in a small instance; `None` where the budget ended first.
        proof: Option<Proof>,
        /// The text of the certificate, for a rewriting system.
        certificate: Option<String>,
        /// Whether and how the proof was checked again, in a sentence.
        checked: String,
    },
    /// It is open.
    Unknown {
        /// A marking in the error that no invariant excludes.
        candidate: Option<Candidate>,
        /// The limit of a live property, or the chart of a run to a fault.
        pictures: Vec<Picture>,
        /// What can be done.
        advice: Vec<Advice>,
    },
}

/// The evidence for a verdict about `subject`.
pub(super) fn of(subject: &Subject, decided: &Decided<'_>, budget: &Budget) -> Result<Evidence, Refusal> {
    if let Some(argument) = Argument::new(decided, budget) {
        return Ok(Evidence::Proved {
            proof: argument.shown(&Selection::default(), budget).ok(),
            certificate: certificate(decided).transpose().map_err(Refusal::bug)?.map(|text| text + "\n"),
            checked: argument.checked().to_owned(),
        });
    }
    if let Decided::Error(_, verdict) = decided
        && let Status::Violated(violated) = &verdict.status
        && violated.net.components().len() > run::MAX_CELLS
    {
        return Ok(Evidence::Violated { run: None });
    }
    let shown = |trace: Document| run::of_trace(subject, &trace, budget).ok();
    if let Some(trace) = trace(subject, decided) {
        return Ok(Evidence::Violated { run: shown(trace?) });
    }
    let file = &subject.source().name;
    let (reason, fault, trace) = match decided {
        Decided::Error(system, verdict) => return Ok(unknown::of_error(file, system, verdict, budget)),
        Decided::Live(system, verdict) => return Ok(unknown::of_live(file, system, verdict)),
        Decided::Process(one) => (&one.result.reason, None, None),
        Decided::Labs(one) => {
            let fault = one.fault.as_ref().and_then(|result| result.fault.as_ref());
            let trace = one.fault.as_ref().and_then(|result| labs_trace(subject, result));
            (&one.result.reason, fault.map(|fault| (fault.text.as_str(), fault.line)), trace)
        }
        Decided::Rcheck(one) => {
            let fault = one.fault.as_ref().and_then(|result| result.fault.as_ref());
            let trace = one.fault.as_ref().and_then(|result| RcheckTrace::of(&one.report, result));
            (
                &one.result.reason,
                fault.map(|fault| (fault.text.as_str(), Some(fault.line))),
                trace.as_ref().map(document),
            )
        }
    };
    let pictures = trace.transpose()?.and_then(shown).into_iter().flat_map(|run| run.pictures);
    let pictures = pictures.filter(|picture| picture.kind == PictureKind::Chart).collect();
    Ok(Evidence::Unknown {
        candidate: None,
        pictures,
        advice: vec![unknown::of_one_size(reason.as_ref(), fault)],
    })
}

/// The certificate of a proof for every size.
fn certificate(decided: &Decided<'_>) -> Option<serde_json::Result<String>> {
    match decided {
        Decided::Error(_, verdict) => {
            let Status::Proved(proved) = &verdict.status else { return None };
            proved.certificate.as_ref().map(serde_json::to_string_pretty)
        }
        Decided::Live(_, verdict) => {
            let Status::Proved(proved) = &verdict.status else { return None };
            Some(serde_json::to_string_pretty(&proved.certificate))
        }
        Decided::Process(_) | Decided::Labs(_) | Decided::Rcheck(_) => None,
    }
}

/// The file that the command line writes of a violation; `None` for another verdict.
fn trace(subject: &Subject, decided: &Decided<'_>) -> Option<Result<Document, Refusal>> {
    match decided {
        Decided::Error(system, verdict) => {
            let Status::Violated(_) = verdict.status else { return None };
            TraceDocument::of(system.name(), &build::question(system, verdict)).as_ref().map(document)
        }
        Decided::Live(system, verdict) => LiveQuestion::new(system, verdict).lasso.as_ref().map(document),
        Decided::Process(one) => one.result.run.is_some().then(|| {
            document(&Call::of_file(
                "verify",
                &subject.source().name,
                subject.name(),
                &one.report,
                [&one.result],
            ))
        }),
        Decided::Labs(one) => labs_trace(subject, &one.result),
        Decided::Rcheck(one) => RcheckTrace::of(&one.report, &one.result).as_ref().map(document),
    }
}

fn labs_trace(subject: &Subject, result: &LabsResult) -> Option<Result<Document, Refusal>> {
    let Subject::Labs { system, rules, .. } = subject else { return None };
    Some(document(&LabsTrace {
        format: FORMAT.to_owned(),
        version: VERSION,
        system: subject.name(),
        rules: RulesOfRun::new(*rules, &system.parameters),
        check: Some(result.check.clone()),
        formula: Some(result.formula.clone()),
        run: result.run.clone()?,
        fault: result.fault.clone(),
    }))
}
