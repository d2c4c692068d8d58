//! The answers of other verifiers about systems in R-CHECK, as part of a result.

use paramcheck_rcheck::model::System;
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::Status;
use paramcheck_verdict::rcheck::{self as verdict, NoAnswer, Proof};

use super::RcheckResult;
use crate::report::Answer;
use crate::report::backends::BackendResult;

impl RcheckResult {
    /// This program's result beside those of other verifiers; if it is unknown, that of the first who has an answer.
    pub(super) fn compared(mut self, system: &System, source: &SourceFile, answer: &verdict::Answer) -> Self {
        let Some(first) = answer.others.first() else { return self };
        let is_asked = !matches!(answer.status, Status::Unknown(NoAnswer::NotAsked));
        let native = is_asked.then(|| BackendResult {
            backend: "native".to_owned(),
            verdict: self.verdict,
            steps: self.run.as_ref().map(|run| run.steps.len()),
            time_ms: self.time_ms,
            memory_bytes: None,
            reason: self.reason.clone(),
        });
        let knows = answer.others.iter().find(|one| !matches!(one.status, Status::Unknown(_)));
        if self.verdict == Answer::Unknown
            && let Some(other) = knows.or((!is_asked).then_some(first))
        {
            let status = match &other.status {
                Status::Proved(_) => Status::Proved(Proof::Searched),
                Status::Violated(violation) => Status::Violated(violation.clone()),
                Status::Unknown(_) => answer.status.clone(),
            };
            let theirs = verdict::Answer::new(status, other.elapsed, None);
            self = RcheckResult::new(system, source, (self.check, self.index, self.text), &theirs);
            self.reason = BackendResult::new(other).reason;
            self.backend = Some(other.verifier.clone());
        }
        self.backends = native.into_iter().chain(answer.others.iter().map(BackendResult::new)).collect();
        self
    }
}
