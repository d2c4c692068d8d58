//! One question of any subject, decided as the command line decides it when it is asked alone.
//!
//! A subject and the position of a question come in. Out goes what evidence is made of, and the [`Answer`] in words.
//! Evidence that does not pass its check is a [`Refusal`], never a verdict.

use serde::Serialize;

use paramcheck_model::system::System;
use paramcheck_text::limits::{Budget, Stop};
use paramcheck_verdict::live::{self, FairnessChoice, LiveVerdict};
use paramcheck_verdict::{Options, Verdict as ErrorVerdict};

use super::common::result;
use super::{Document, Refusal, Subject, Verdict, question};
use crate::report::alone::{self, NoVerdict, OfLabs, OfProcess, OfRcheck, STYLE, Words};
use crate::report::live::LiveQuestion;
use crate::report::{build, text};

/// The verdict about a question.
#[derive(Clone, Debug, Serialize)]
pub struct Answer {
    /// The question.
    pub id: String,
    /// The verdict.
    pub verdict: Verdict,
    /// One line: `for every size, by trap`.
    pub summary: String,
    /// What the command line prints, but for its advice.
    pub text: String,
    /// Wall-clock time in milliseconds.
    pub time_ms: f64,
    /// As in `--json`; an empty object if that would exceed 1 MiB.
    pub result: Document,
}

impl Answer {
    /// The verdict *unknown* on the property `id`, whose search was ended from outside by `stop`.
    pub fn stopped(id: &str, stop: Stop) -> Self {
        let (verdict, summary) = (Verdict::Unknown, text::summary_of_reason(stop.word()).to_owned());
        let reason = serde_json::json!({ "code": stop.word(), "text": stop.to_string(), "at": null });
        let result = serde_json::json!({ "verdict": verdict, "reason": reason });
        let text = format!("{}  {id}  {summary}\n", STYLE.verdict(verdict));
        Answer { id: id.to_owned(), verdict, summary, text, time_ms: 0.0, result }
    }
}

/// A question that was decided.
pub(super) enum Decided<'a> {
    Error(&'a System, Box<ErrorVerdict>),
    Live(&'a System, Box<LiveVerdict>),
    Process(Box<OfProcess>),
    Labs(Box<OfLabs>),
    Rcheck(Box<OfRcheck>),
}

/// The options of a call that gives none.
pub(super) fn options(budget: &Budget) -> Options {
    Options { budget: budget.clone(), ..Options::default() }
}

impl<'a> Decided<'a> {
    /// Decides the question that stands at `position` in [`question::all`].
    pub(super) fn new(subject: &'a Subject, position: usize, budget: &Budget) -> Result<Self, Refusal> {
        Ok(match subject {
            Subject::Rewriting { system, .. } => match question::errors(system).nth(position) {
                Some(error) => {
                    let verdict = paramcheck_verdict::decide(system, &error, &options(budget));
                    Decided::Error(system, verdict.map_err(Refusal::bug)?.into())
                }
                None => {
                    let live = &system.lives[position - 1 - system.errors.len()];
                    let verdict = live::decide(system, live, FairnessChoice::default(), &options(budget));
                    Decided::Live(system, verdict.map_err(Refusal::bug)?.into())
                }
            },
            Subject::Process { source, system, schedule } => {
                let check = &system.checks[position];
                Decided::Process(alone::process(&source.name, system, check, *schedule, budget)?.into())
            }
            Subject::Labs { source, system, rules } => Decided::Labs(
                alone::labs(source, system, &system.properties[position], *rules, budget)?.into(),
            ),
            Subject::Rcheck { source, system } => {
                Decided::Rcheck(alone::rcheck(source, system, system.specs.get(position), budget)?.into())
            }
        })
    }

    /// The verdict in words.
    pub(super) fn answer(&self, id: &str) -> Result<Answer, Refusal> {
        let (Words { verdict, summary, text, time_ms }, result) = match self {
            Decided::Error(system, verdict) => {
                let report = build::question(system, verdict);
                let (summary, text) = (text::summary(&report), text::question(&report, "", &STYLE));
                (Words { verdict: report.verdict, summary, text, time_ms: report.time_ms }, result(&report)?)
            }
            Decided::Live(system, verdict) => {
                let report = LiveQuestion::new(system, verdict);
                let (summary, text) =
                    (text::live::summary(&report), text::live::question(&report, "", &STYLE));
                (Words { verdict: report.verdict, summary, text, time_ms: report.time_ms }, result(&report)?)
            }
            Decided::Process(one) => (one.words(), result(&one.result)?),
            Decided::Labs(one) => (one.words(), result(&one.result)?),
            Decided::Rcheck(one) => (one.words(), result(&one.result)?),
        };
        Ok(Answer { id: id.to_owned(), verdict, summary, text, time_ms, result })
    }
}

impl From<NoVerdict> for Refusal {
    fn from(reason: NoVerdict) -> Self {
        match reason {
            NoVerdict::NoStart(diagnostic) => diagnostic.into(),
            NoVerdict::Bug(what) => Refusal::bug(what),
        }
    }
}
