//! The answers about the live properties of a rewriting system, under the fairness that it has.

use paramcheck::report::live::LiveQuestion;
use paramcheck_invariants::kind::InvariantKind;
use paramcheck_model::live::NamedLive;
use paramcheck_model::system::System;
use paramcheck_text::source::SourceFile;
use paramcheck_verdict::Status;
use paramcheck_verdict::live::{FairnessChoice, LiveReason, LiveUnknown, decide};

use super::{Answered, Decider, TestSession};

impl Decider<'_> {
    /// `None` after a bug, which is reported.
    pub(super) fn of_live(
        &self,
        source: &SourceFile,
        system: &System,
        live: &NamedLive,
        session: &mut TestSession<'_>,
    ) -> Option<Answered> {
        let title = format!("{}: {}", source.name, live.name);
        let found = self
            .watch
            .run(&title, |budget| decide(system, live, FairnessChoice::Weakest, &self.options(budget)));
        let verdict = found.map_err(|bug| session.live_bug(source, live, &bug)).ok()?;
        let question = LiveQuestion::new(system, &verdict);
        let mut kinds = question.invariants;
        kinds.retain(|kind| kind.parse::<InvariantKind>().is_ok());
        kinds.sort();
        Some(Answered {
            schedule: None,
            name: question.live,
            verdict: question.verdict,
            size: question.lasso.as_ref().map(|lasso| lasso.instance.size),
            steps: question.lasso.as_ref().map(|lasso| lasso.trace.len()),
            kinds,
            is_live: true,
            fairness: question.fairness.and_then(|fairness| fairness.needed),
            is_cut_off: matches!(
                verdict.status,
                Status::Unknown(LiveUnknown { reason: LiveReason::Stopped(_), .. })
            ),
            elapsed: verdict.elapsed,
        })
    }
}
