//! The live properties of a file in the main command: they are answered after its errors.

use std::time::Duration;

use paramcheck::report::live::{Checked, LiveQuestion};
use paramcheck::report::trace::TraceDocument;
use paramcheck::report::{advice, text, why};
use paramcheck_model::live::NamedLive;
use paramcheck_text::limits::Stop;
use paramcheck_verdict::live::{LiveReason, LiveVerdict, decide};
use paramcheck_verdict::{InternalBug, Status};

use super::{Call, Subject};
use crate::cli::{Failure, files};

type Found = Result<LiveVerdict, InternalBug>;

/// After how long time ended the search for an answer, if it did.
fn run_out(found: &Found) -> Option<Duration> {
    let Ok(LiveVerdict { status: Status::Unknown(unknown), elapsed, .. }) = found else { return None };
    (unknown.reason == LiveReason::Stopped(Stop::Time)).then_some(*elapsed)
}

impl Call<'_, '_> {
    /// Answers `lives`, and keeps time for `later` files. Time is shared as among errors.
    pub(super) fn lives(
        &mut self,
        subject: &Subject<'_>,
        lives: &[NamedLive],
        later: usize,
    ) -> Result<(), Failure> {
        let mut waiting = Vec::new();
        for (position, live) in lives.iter().enumerate() {
            let found = self.decide_live(subject, live, self.watch.share(lives.len() - position + later));
            if waiting.is_empty() && run_out(&found).is_none() {
                self.report_live(subject, live, found)?;
            } else {
                waiting.push((live, found));
            }
        }
        let mut open = waiting.iter().filter_map(|(_, found)| run_out(found)).count() + later;
        for (live, mut found) in waiting {
            if let Some(spent) = run_out(&found) {
                if let Some(share) = self.watch.share(open).filter(|share| *share > spent) {
                    found = self.decide_live(subject, live, Some(share));
                }
                open -= 1;
            }
            self.report_live(subject, live, found)?;
        }
        Ok(())
    }

    fn decide_live(&self, subject: &Subject<'_>, live: &NamedLive, share: Option<Duration>) -> Found {
        self.watch.run(&format!("{}: {}", subject.source.name, live.name), |budget| {
            let budget = share.map_or_else(|| budget.clone(), |share| budget.within(share));
            let (fairness, options) =
                (self.arguments.live.fairness.unwrap_or_default(), self.options(budget));
            let found = decide(subject.system, live, fairness, &options);
            found.inspect(|verdict| verdict.status.record(&live.name, &options.budget))
        })
    }

    fn report_live(&mut self, subject: &Subject<'_>, live: &NamedLive, found: Found) -> Result<(), Failure> {
        let Subject { system, source, style, .. } = *subject;
        let Ok(verdict) = found.map_err(|bug| self.session.live_bug(source, live, &bug)) else {
            return Ok(());
        };
        let mut question = LiveQuestion::new(system, &verdict);
        if self.arguments.why.is_some() {
            let title = format!("{}: {}", source.name, live.name);
            question.why =
                self.watch.run(&title, |budget| why::of_live(system, &verdict, subject.shown, &budget));
        }
        self.write_evidence(&verdict, &mut question);
        let trace = self.arguments.trace.as_deref().map(files::name);
        let (file, options) = (self.file_word(source), &self.given_limits());
        let call = advice::Call { file, candidate: None, trace: trace.as_deref(), options };
        advice::live::add(&mut question, system, &call, self.arguments.invariants.is_some());
        self.raise(question.verdict);
        let text = text::live::question(&question, &self.prefix(subject), style);
        self.session.report(&live.name, &text, Checked::Live(Box::new(question)))
    }

    /// Writes the files that are wanted.
    fn write_evidence(&mut self, verdict: &LiveVerdict, question: &mut LiveQuestion) {
        if let Some(path) = &self.arguments.certificate {
            let text = match &verdict.status {
                Status::Proved(proved) => {
                    Some(serde_json::to_string_pretty(&proved.certificate).map(|text| text + "\n"))
                }
                Status::Violated(_) | Status::Unknown(_) => None,
            };
            question.certificate = self.write("certificate", path, text, "the property is not proved");
        }
        if let Some(path) = &self.arguments.trace {
            let text = question.lasso.as_ref().map(TraceDocument::to_text);
            self.write("trace", path, text, "the property is not violated");
        }
    }
}
