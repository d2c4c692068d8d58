//! A verdict about a live property beside what the search for fair cycles found.

use super::{Asked, Compared, Engine, Reached, agreement_text, agreement_word};
use crate::report::live::LiveQuestion;
use paramcheck_model::live::NamedLive;
use paramcheck_model::system::System;
use paramcheck_nets::instance::term::print_term;
use paramcheck_verdict::crosscheck::Agreement;
use paramcheck_verdict::crosscheck::live::{LiveContradiction, LiveObservation};
use paramcheck_verdict::live::{LiveVerdict, LiveViolated};
use paramcheck_verdict::{EngineName, InternalBug, Status};

impl Compared {
    /// A live property that has a verdict.
    pub fn of_live(
        system: &System,
        verdict: &LiveVerdict,
        seen: &LiveObservation,
        outcome: Result<Agreement, LiveContradiction>,
    ) -> Self {
        let question = LiveQuestion::new(system, verdict);
        let relation = match &outcome {
            Ok(agreement) => agreement_word(agreement),
            Err(LiveContradiction::ProvedButViolated(_)) => "proved-but-reached",
            Err(LiveContradiction::ViolatedButHolds(_)) => "violated-but-unreached",
            Err(LiveContradiction::ExploredButViolated(_)) => "explored-but-reached",
        };
        let mut text = outcome
            .map_or_else(|wrong| wrong.to_string(), |one| agreement_text(&one, ["violate", "violates"]));
        text.extend(question.fairness.map(|fairness| format!(", {}", fairness.phrase())));
        let reached = |LiveViolated { tree, lasso, .. }: &LiveViolated| Reached {
            size: tree.size(),
            steps: lasso.trace.steps.len(),
            term: print_term(system, tree),
        };
        Compared {
            verdict: Some(question.verdict),
            instance: if let Status::Violated(violated) = &verdict.status {
                Some(reached(violated))
            } else {
                None
            },
            engines: vec![Engine { engine: EngineName::Direct.to_string(), verdict: question.verdict }],
            smallest: seen.smallest.as_ref().map(reached),
            unreached_up_to: seen.holds_up_to,
            agrees: outcome.is_ok(),
            relation,
            text,
            time_ms: question.time_ms,
            ..Compared::blank(Asked::Live(question.live), question.formula)
        }
    }

    /// A live property whose verdict is withheld, since evidence was refused.
    pub fn live_bug(live: &NamedLive, bug: &InternalBug) -> Self {
        Compared {
            text: bug.to_string(),
            ..Compared::blank(Asked::Live(live.name.clone()), live.text.clone())
        }
    }
}
