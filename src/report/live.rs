//! The answer about a live property for every size, as plain data: a verdict comes in, ids become names.
//!
//! The field names are keys of the JSON document (`docs/json.md`). The lines for a person are in
//! [`text::live`](super::text::live).

pub mod limit;

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use super::advice::Advice;
use super::text::plural;
use super::trace::TraceDocument;
use super::why::Why;
use super::{Answer, Explored, Instance, ProofSize, Question, Reason, Remark, build, lasso, names};
use limit::LimitReport;
use paramcheck_certificate::data::live::{LiveCertificate, RANK};
use paramcheck_explanation::live::LiveExplanation;
use paramcheck_invariants::strategy::InvariantChoice;
use paramcheck_model::live::{NamedLive, Strength};
use paramcheck_model::system::System;
use paramcheck_nets::instance::unfold::unfold;
use paramcheck_verdict::Status;
use paramcheck_verdict::live::{
    FairnessChoice, LiveProved, LiveReason, LiveVerdict, MoreFairness, strongest,
};

/// A result of checking.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(untagged)]
pub enum Checked {
    /// About an error.
    Error(Box<Question>),
    /// About a live property.
    Live(Box<LiveQuestion>),
}

/// A live property with its answer and evidence.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct LiveQuestion {
    /// Always `live`.
    pub kind: &'static str,
    /// The property's name.
    pub live: String,
    /// Its definition.
    pub formula: String,
    /// The answer.
    pub verdict: Answer,
    /// Which runs it is about; `None` for `possible`.
    pub fairness: Option<FairnessReport>,
    /// The rungs on which a violation was found, each with the size of the smallest.
    pub rungs: BTreeMap<Rung, usize>,
    /// The kinds of invariants in the proof, cheapest first, then `pairs` and `ranking` where it has such.
    pub invariants: Vec<String>,
    /// The system's smallest instance.
    pub smallest_instance: Instance,
    /// The instance of `lasso` or `limit`.
    pub instance: Option<Instance>,
    /// The run that violates the property; `None` unless violated.
    pub lasso: Option<TraceDocument>,
    /// What could not be excluded; `None` unless unknown, and where none was found.
    pub limit: Option<LimitReport>,
    /// That the proof is vacuous, and what more or less fairness would do.
    pub remarks: Vec<Remark>,
    /// Wall-clock time in milliseconds.
    pub time_ms: f64,
    /// Why there is no answer; `None` unless unknown.
    pub reason: Option<Reason>,
    /// The instances that have the property; `None` unless unknown.
    pub explored: Option<Explored>,
    /// What can be done next.
    pub advice: Vec<Advice>,
    /// How large the proof is, its proofs of safety included; `None` unless proved.
    pub proof: Option<ProofSize>,
    /// Where the certificate was written, if it was.
    pub certificate: Option<String>,
    /// Why it is proved, if that was asked.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub why: Option<Why<LiveExplanation>>,
}

/// Which runs an answer is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct FairnessReport {
    /// The word behind `--fairness`.
    pub asked: &'static str,
    /// The most that this grants to a transition.
    pub granted: Rung,
    /// The least rung with a proof; `None` unless proved.
    pub needed: Option<Rung>,
}

impl FairnessReport {
    /// Which runs `choice` means for `live`, before there is an answer; `None` where fairness plays no part.
    pub fn new(system: &System, live: &NamedLive, choice: FairnessChoice) -> Option<Self> {
        let granted = strongest(&choice.of(&system.fairness)).into();
        (!live.form.is_possibility()).then_some(FairnessReport {
            asked: choice.word(),
            granted,
            needed: None,
        })
    }

    /// The rung that the answer is about, as a part of a sentence.
    pub fn phrase(self) -> &'static str {
        self.needed.unwrap_or(self.granted).phrase()
    }
}

/// A fairness, called by its strongest word.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Rung {
    /// Progress alone.
    None,
    /// Some transitions are weakly fair.
    Weak,
    /// Some are strongly fair.
    Strong,
}

impl From<Strength> for Rung {
    fn from(strength: Strength) -> Self {
        match strength {
            Strength::Unfair | Strength::Progress => Rung::None,
            Strength::Weak => Rung::Weak,
            Strength::Strong => Rung::Strong,
        }
    }
}

impl Rung {
    /// Its word in documents.
    pub fn word(self) -> &'static str {
        match self {
            Rung::None => "none",
            Rung::Weak => "weak",
            Rung::Strong => "strong",
        }
    }

    /// As a part of a sentence.
    pub fn phrase(self) -> &'static str {
        match self {
            Rung::None => "without fairness",
            Rung::Weak => "under weak fairness",
            Rung::Strong => "under strong fairness",
        }
    }
}

impl LiveQuestion {
    /// The report of `verdict`, an answer about `system`.
    pub fn new(system: &System, verdict: &LiveVerdict) -> Self {
        let LiveVerdict { live, choice, status, rungs, smallest, elapsed } = verdict;
        let mut question = LiveQuestion {
            kind: "live",
            live: live.name.clone(),
            formula: live.text.clone(),
            verdict: Answer::Unknown,
            fairness: FairnessReport::new(system, live, *choice),
            rungs: rungs.iter().filter_map(|&(rung, size)| Some((rung.into(), size?))).collect(),
            invariants: Vec::new(),
            smallest_instance: names::instance(system, smallest, &unfold(system, smallest)),
            instance: None,
            lasso: None,
            limit: None,
            remarks: Vec::new(),
            time_ms: elapsed.as_secs_f64() * 1000.0,
            reason: None,
            explored: None,
            advice: Vec::new(),
            proof: None,
            certificate: None,
            why: None,
        };
        match status {
            Status::Proved(proved) => question.prove(proved, rungs),
            Status::Violated(violated) => {
                let lasso = lasso::document(
                    system,
                    live,
                    choice.word(),
                    (&violated.tree, &violated.net),
                    &violated.lasso,
                );
                question.verdict = Answer::Violated;
                question.instance = Some(lasso.instance.clone());
                question.lasso = Some(lasso);
                question.remarks.extend(violated.more.map(more_fairness));
            }
            Status::Unknown(unknown) => {
                let paramcheck_verdict::Explored { up_to_size, instances, states } = unknown.explored;
                question.explored = Some(Explored { up_to_size, instances, states });
                question.reason = Some(reason(&unknown.reason));
                if let Some(limit) = &unknown.limit {
                    let net = unfold(system, &limit.tree);
                    question.instance = Some(names::instance(system, &limit.tree, &net));
                    question.limit = Some(LimitReport::new(system, &net, limit));
                }
            }
        }
        question
    }

    fn prove(&mut self, proved: &LiveProved, below: &[(Strength, Option<usize>)]) {
        self.verdict = Answer::Proved;
        self.invariants = means(&proved.certificate);
        self.proof = Some(proof_size(&proved.certificate));
        if let Some(fairness) = &mut self.fairness {
            fairness.needed = Some(strongest(&proved.fairness).into());
        }
        if proved.is_vacuous {
            let text = "vacuous: in no instance is anybody ever in a state left of `~>`".to_owned();
            self.remarks.push(Remark { code: "vacuous", text });
        }
        if let Some(&(rung, None)) = below.last() {
            let text = format!(
                "less may do: {} a short try found neither proof nor violation",
                Rung::from(rung).phrase()
            );
            self.remarks.push(Remark { code: "less-fairness-open", text });
        }
    }
}

/// What a proof rests on, beside what holds of every limit.
fn means(certificate: &LiveCertificate) -> Vec<String> {
    let safety = || certificate.never_proof.iter().chain(&certificate.ending);
    let proofs = safety().flat_map(|one| one.proofs());
    let words = proofs.flat_map(|proof| &proof.sets).map(|set| set.kind.as_str());
    let words: BTreeSet<&str> = words.chain(certificate.sets.iter().map(|set| set.kind.as_str())).collect();
    let kinds = InvariantChoice::only(words.iter().filter_map(|word| word.parse().ok()));
    let mut means = build::kinds(&kinds.kinds());
    let has_pairs = safety().any(|one| !one.exclusive.is_empty() || one.tables().next().is_some());
    means.extend(has_pairs.then(|| "pairs".to_owned()));
    means.extend(words.contains(RANK).then(|| "ranking".to_owned()));
    means
}

fn proof_size(certificate: &LiveCertificate) -> ProofSize {
    let LiveCertificate { never_proof, ending, sets, configurations, .. } = certificate;
    let mut size = ProofSize { configurations: configurations.len(), sets: sets.len(), parts: 0 };
    for safety in never_proof.iter().chain(ending).map(build::proof_size) {
        size.configurations += safety.configurations;
        size.sets += safety.sets;
        size.parts += safety.parts;
    }
    size
}

fn more_fairness(more: MoreFairness) -> Remark {
    match more {
        MoreFairness::MayHelp(strength) => {
            let word = Rung::from(strength).word();
            let text = format!(
                "more fairness may help: this instance has the property if all that is not `unfair` is {word}ly \
                 fair; try `--fairness {word}`"
            );
            Remark { code: "more-fairness-may-help", text }
        }
        MoreFairness::InVain(size) => {
            let size = plural(size, "component");
            let text = format!("no `fair` line helps: it fails even with `--fairness strong` ({size})");
            Remark { code: "no-fairness-helps", text }
        }
    }
}

fn reason(reason: &LiveReason) -> Reason {
    let (code, text) = match reason {
        LiveReason::Stopped(stop) => return build::reason(&paramcheck_verdict::Reason::Stopped(*stop)),
        LiveReason::Spurious => (
            "spurious",
            "no invariant or ranking excludes that a run goes on as in the limit below, but its instance has the \
             property",
        ),
        LiveReason::TooLarge => (
            "candidate-too-large",
            "no invariant or ranking excludes that a run goes on as in the limit below, and its instance has more \
             states than may be visited",
        ),
        LiveReason::Effort => {
            ("too-many-limits", "runs may go on for ever in more ways than the engine follows")
        }
        LiveReason::Unsupported(why) => ("unsupported", why.as_str()),
    };
    Reason { code, text: text.to_owned(), at: None }
}
