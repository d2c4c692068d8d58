//! One question about a system of one size, asked alone and with the usual options: for an editor and for the page.
//!
//! A system, a question and a budget come in. Out go the reports that `verify --check` makes, and their [`Words`].
//! One thread works: the others are for whoever is typing.

use std::slice::from_ref;

use paramcheck_labs::model::{Property, System as LabsSystem};
use paramcheck_labs::semantics::step::Rules;
use paramcheck_process::model::{Check, System as ProcessSystem};
use paramcheck_process::semantics::check::Schedule;
use paramcheck_process::show;
use paramcheck_rcheck::model::{Spec, System as RcheckSystem};
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::limits::Budget;
use paramcheck_text::source::{SourceFile, Span};
use paramcheck_verdict::process::{ProcessChecks, ProcessProof};
use paramcheck_verdict::{self as verdict, Status};

use super::labs::{LabsReport, LabsResult};
use super::processes::{CheckResult, RunReport, Verification};
use super::rcheck::{RcheckReport, RcheckResult};
use super::text::{self, Detail, Style, plural};
use super::{Answer, Reason};

/// How an answer is printed that stands alone.
pub const STYLE: Style = Style { color: false, detail: Detail::Normal, full: false, name_width: 0 };

/// Why a question has no verdict.
#[derive(Clone, Debug)]
pub enum NoVerdict {
    /// The system can't be started.
    NoStart(Diagnostic),
    /// Evidence did not pass its check.
    Bug(String),
}

impl NoVerdict {
    fn unanswered() -> Self {
        NoVerdict::Bug("the question was not answered".to_owned())
    }
}

/// An answer in words.
#[derive(Clone, Debug)]
pub struct Words {
    /// The verdict.
    pub verdict: Answer,
    /// What follows it in a line: `after 5 steps`.
    pub summary: String,
    /// The whole answer.
    pub text: String,
    /// Wall-clock time in milliseconds.
    pub time_ms: f64,
}

/// The answer to a check of a process.
#[derive(Clone, Debug)]
pub struct OfProcess {
    /// What was explored.
    pub report: Verification,
    /// The answer.
    pub result: CheckResult,
    /// Whether it is proved from triples, which were then held against the rules.
    pub is_rechecked: bool,
}

/// The answer to a property in LAbS.
#[derive(Clone, Debug)]
pub struct OfLabs {
    /// What was explored.
    pub report: LabsReport,
    /// The answer.
    pub result: LabsResult,
    /// Where the steps of its run are written.
    pub places: Vec<Option<Span>>,
    /// A run that leaves the language, if one was met.
    pub fault: Option<LabsResult>,
}

/// The answer to a property in R-CHECK.
#[derive(Clone, Debug)]
pub struct OfRcheck {
    /// What was explored.
    pub report: RcheckReport,
    /// The answer.
    pub result: RcheckResult,
    /// A run to an error of the model, if one was met and was not the question.
    pub fault: Option<RcheckResult>,
}

/// Answers a check of the process in the file `name`.
///
/// # Errors
/// Evidence did not pass its check.
pub fn process(
    name: &str,
    system: &ProcessSystem,
    check: &Check,
    schedule: Schedule,
    budget: &Budget,
) -> Result<OfProcess, NoVerdict> {
    let options = verdict::process::Options { schedule, budget: budget.clone(), ..Default::default() };
    let subject = ProcessChecks { name, system, checks: from_ref(check) };
    let decision = verdict::process::decide(&subject, true, &[], &options);
    let found = decision.verdicts.first().ok_or_else(NoVerdict::unanswered)?;
    if let Some(bug) = &found.bug {
        return Err(NoVerdict::Bug(bug.to_string()));
    }
    let mut result =
        CheckResult::new(&show::goal(system, &check.goal), found).ok_or_else(NoVerdict::unanswered)?;
    result.remark_never_offered(system, &found.never_offered);
    let status = found.answer().map(|answer| &answer.status);
    if let Some(Status::Violated(run)) = status {
        result.run = Some(RunReport::new(system, &decision.agents, run));
    }
    let is_rechecked = matches!(status, Some(Status::Proved(ProcessProof::Rechecked)));
    Ok(OfProcess { report: Verification::new("native", schedule, &decision), result, is_rechecked })
}

/// Answers a property of a system that calls no function of C.
///
/// # Errors
/// The system has no initial state, or evidence did not pass its check.
pub fn labs(
    source: &SourceFile,
    system: &LabsSystem,
    property: &Property,
    rules: Rules,
    budget: &Budget,
) -> Result<OfLabs, NoVerdict> {
    let options = verdict::labs::Options { budget: budget.clone(), ..Default::default() };
    let decision = verdict::labs::decide(system, from_ref(property), rules, &options)
        .map_err(|reason| NoVerdict::NoStart(super::labs::input::no_start(source, system, reason)))?;
    let found = decision.answers.first().ok_or_else(NoVerdict::unanswered)?;
    if let Some(bug) = &found.bug {
        return Err(NoVerdict::Bug(bug.clone()));
    }
    Ok(OfLabs {
        report: LabsReport::new(system, rules, None, &decision),
        result: LabsResult::new(system, source, property.text(&source.text), found),
        places: match &found.status {
            Status::Violated(violation) => violation.run.places.clone(),
            Status::Proved(_) | Status::Unknown(_) => Vec::new(),
        },
        fault: decision.fault.as_ref().map(|fault| LabsResult::of_fault(system, source, fault)),
    })
}

/// Answers a property, without fairness; where none is given, whether an assignment leaves its range.
///
/// # Errors
/// The system has no initial state, or evidence did not pass its check.
pub fn rcheck(
    source: &SourceFile,
    system: &RcheckSystem,
    spec: Option<&Spec>,
    budget: &Budget,
) -> Result<OfRcheck, NoVerdict> {
    let system = RcheckSystem { specs: Vec::from_iter(spec.cloned()), ..system.clone() };
    let options = verdict::rcheck::Options { budget: budget.clone(), ..Default::default() };
    let decision = verdict::rcheck::decide(&system, &options)
        .map_err(|reason| NoVerdict::NoStart(super::rcheck::no_start(reason)))?;
    let results = RcheckResult::all(&system, source, &decision).into_iter();
    let mut results = results.map(|(result, bug)| bug.map_or(Ok(result), |bug| Err(NoVerdict::Bug(bug))));
    Ok(OfRcheck {
        report: RcheckReport::new(&system, options.fairness, false, &decision),
        result: results.next().ok_or_else(NoVerdict::unanswered)??,
        fault: results.next().transpose()?,
    })
}

impl OfProcess {
    /// The answer in words.
    pub fn words(&self) -> Words {
        let OfProcess { report, result, .. } = self;
        let run = result.run.as_ref().map(|run| (run.steps.len(), run.loop_start));
        let proof =
            format!("{}, {}", text::order(report.schedule), plural(report.states.unwrap_or(0), "state"));
        Words {
            verdict: result.verdict,
            summary: summary(result.reason.as_ref(), run, proof),
            text: report.result(result, &STYLE).trim_start().to_owned(),
            time_ms: report.time_ms + result.time_ms,
        }
    }
}

impl OfLabs {
    /// Whether it is proved by the values that variables may have, without a search.
    pub fn is_by_values(&self) -> bool {
        self.result.proof == Some("values")
    }

    /// The answer in words, and then the fault.
    pub fn words(&self) -> Words {
        let OfLabs { report, result, fault, .. } = self;
        let run = result.run.as_ref().map(|run| (run.steps.len(), run.loop_start));
        let by = if self.is_by_values() { "by values".to_owned() } else { plural(report.states, "state") };
        let lines: String = [result].into_iter().chain(fault).map(|one| report.result(one, &STYLE)).collect();
        Words {
            verdict: result.verdict,
            summary: summary(result.reason.as_ref(), run, format!("{}, {by}", text::order(report.schedule))),
            text: lines.trim_start().to_owned(),
            time_ms: report.time_ms + result.time_ms,
        }
    }
}

impl OfRcheck {
    /// The answer in words, and then the fault.
    pub fn words(&self) -> Words {
        let OfRcheck { report, result, fault } = self;
        let run = result.run.as_ref().map(|run| (run.steps.len(), run.loop_start));
        let but = if result.remarks.is_empty() { "" } else { ", but vacuously" };
        let lines: String = [result].into_iter().chain(fault).map(|one| report.result(one, &STYLE)).collect();
        Words {
            verdict: result.verdict,
            summary: summary(result.reason.as_ref(), run, format!("{}{but}", text::order(report.schedule))),
            text: lines.trim_start().to_owned(),
            time_ms: result.time_ms,
        }
    }
}

/// Why there is no answer; or how many steps a run has, and where its loop starts; or else what is said of a proof.
fn summary(reason: Option<&Reason>, run: Option<(usize, Option<usize>)>, proof: String) -> String {
    match (reason, run) {
        (Some(reason), _) => reason.text.clone(),
        (None, Some((0, None))) => "at the start".to_owned(),
        (None, Some((steps, None))) => format!("after {}", plural(steps, "step")),
        (None, Some((steps, loop_start))) => text::length(steps, loop_start),
        (None, None) => proof,
    }
}
