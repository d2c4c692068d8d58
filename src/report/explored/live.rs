//! What `paramcheck explore` finds about a live property, in all instances together.

use serde::Serialize;

use crate::report::lasso;
use crate::report::live::FairnessReport;
use crate::report::text::{self, Style, plural};
use crate::report::trace::TraceDocument;
use paramcheck_model::live::NamedLive;
use paramcheck_model::system::System;
use paramcheck_nets::explore::Reach;
use paramcheck_nets::explore::fair::Outcome;
use paramcheck_nets::explore::sweep::ExploredInstance;
use paramcheck_verdict::live::FairnessChoice;

/// What is known of a live property.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct LiveReport {
    /// Its name.
    pub live: String,
    /// Its definition.
    pub formula: String,
    /// Whether a violation is reached: `violated`, `holds` or `not-decided`.
    #[serde(serialize_with = "serialize_verdict")]
    pub verdict: Reach,
    /// Which runs count; `None` for `possible`.
    pub fairness: Option<FairnessReport>,
    /// How many instances violate it.
    pub instances: usize,
    /// In how many it is not decided.
    pub undecided: usize,
    /// The violation in the first instance that has one.
    pub lasso: Option<TraceDocument>,
}

fn word(violation: Reach) -> &'static str {
    match violation {
        Reach::Reached => "violated",
        Reach::Unreached => "holds",
        Reach::Undecided => "not-decided",
    }
}

fn serialize_verdict<S: serde::Serializer>(violation: &Reach, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(word(*violation))
}

impl LiveReport {
    /// Nothing explored yet.
    pub fn new(system: &System, live: &NamedLive, choice: FairnessChoice) -> Self {
        LiveReport {
            live: live.name.clone(),
            formula: live.text.clone(),
            verdict: Reach::Unreached,
            fairness: FairnessReport::new(system, live, choice),
            instances: 0,
            undecided: 0,
            lasso: None,
        }
    }

    /// Adds what was found about `live` in an instance.
    pub fn add(&mut self, system: &System, live: &NamedLive, instance: &ExploredInstance, outcome: &Outcome) {
        match outcome {
            Outcome::Holds => {}
            Outcome::Violated(found) => {
                self.verdict = Reach::Reached;
                self.instances += 1;
                let asked = self.fairness.map_or("", |fairness| fairness.asked);
                let document =
                    || lasso::document(system, live, asked, (&instance.tree, &instance.net), found);
                self.lasso.get_or_insert_with(document);
            }
            Outcome::StateLimit | Outcome::Stopped(_) => {
                self.verdict = self.verdict.max(Reach::Undecided);
                self.undecided += 1;
            }
        }
    }

    /// Its lines for a person, the name in a column of this `width`.
    pub(super) fn lines(&self, width: usize, is_quiet: bool, style: &Style) -> String {
        let count = if self.lasso.is_some() { self.instances } else { self.undecided };
        let facts = [
            (count > 0).then(|| format!("in {}", plural(count, "instance"))),
            self.fairness.map(|fairness| fairness.phrase().to_owned()),
            self.lasso
                .as_ref()
                .map(|lasso| format!("first by {}", text::length(lasso.trace.len(), lasso.loop_from()))),
        ];
        let (verdict, facts) =
            (style.reach_as(self.verdict, word(self.verdict)), itertools::join(facts.iter().flatten(), ", "));
        let line = format!("  {verdict}  {:<width$}  {facts}", self.live);
        let steps = self
            .lasso
            .as_ref()
            .filter(|_| !is_quiet)
            .map(|lasso| text::trace(lasso, lasso.trace.len(), style));
        format!("{}\n{}", line.trim_end(), steps.unwrap_or_default())
    }
}
