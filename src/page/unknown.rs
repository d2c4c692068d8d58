//! The evidence of an open question: the candidate beside the nearest reachable marking, or a limit; and advice.
//!
//! The advice is that of the command line, but for what the page shows anyway, and without options in its sentences.

use serde::Serialize;

use paramcheck_model::system::System;
use paramcheck_nets::instance::term::print_term;
use paramcheck_text::limits::Budget;
use paramcheck_verdict::advice::{Nearest, advise};
use paramcheck_verdict::live::{LiveUnknown, LiveVerdict};
use paramcheck_verdict::{self as verdict, Status, Verdict};

use super::common::sentence;
use super::decided::{Decided, options};
use super::{Evidence, Picture, PictureKind, drawing};
use crate::picture::{self, View};
use crate::report::advice::{self, Call};
use crate::report::live::LiveQuestion;
use crate::report::text::plural;
use crate::report::{Explored, Question, Reason, build};

/// The work for an early candidate, in looks at the budget. The nearest marking is searched first.
const MAX_EARLY_WORK: u64 = 200;

const MORE_TIME: &str = "give it more time, or try a simpler model: it may show the same";
const MORE_MEMORY: &str = "give it more memory, or try a simpler model: it may show the same";

/// A marking in the error that no invariant excludes.
#[derive(Clone, Debug, Serialize)]
pub struct Candidate {
    /// Its instance.
    pub instance: String,
    /// The marking. In both pictures the components that differ are pointed out.
    pub picture: Picture,
    /// The reachable marking that looks most like it.
    pub nearest: Option<Picture>,
    /// Where the two differ.
    pub differences: Vec<Difference>,
}

/// A component that is in different states.
#[derive(Clone, Debug, Serialize)]
pub struct Difference {
    /// Its name.
    pub component: String,
    /// Its state in the candidate.
    pub candidate: String,
    /// Its state in the reachable marking.
    pub reachable: String,
}

/// Something that is known of an open question, or can be done about it.
#[derive(Clone, Debug, Serialize)]
pub struct Advice {
    /// In words.
    pub text: String,
    /// The command that does it, or the text to put into the model.
    pub command: Option<String>,
}

impl Advice {
    fn new(text: &str) -> Self {
        Advice { text: sentence(text), command: None }
    }
}

/// What is known of an error of the system in `file` that is open.
pub(super) fn of_error(file: &str, system: &System, verdict: &Verdict, budget: &Budget) -> Evidence {
    let mut report = build::question(system, verdict);
    let mut shown = None;
    if let Status::Unknown(unknown) = &verdict.status {
        let found = advise(system, &verdict.error, unknown, &options(budget));
        advice::add(&mut report, system, unknown, &found, &call(file));
        shown = unknown.candidate.as_ref().map(|one| candidate(system, one, found.nearest.as_ref(), &report));
    }
    Evidence::Unknown {
        candidate: shown,
        pictures: Vec::new(),
        advice: worded(report.advice, report.explored),
    }
}

/// The candidate of an open error, at once: advice may take many times as long as the verdict.
pub(super) fn early_candidate(decided: &Decided<'_>, budget: &Budget) -> Option<Candidate> {
    let Decided::Error(system, verdict) = decided else { return None };
    let Status::Unknown(verdict::Unknown { candidate: Some(_), .. }) = verdict.status else { return None };
    match of_error("", system, verdict, &budget.with_work(MAX_EARLY_WORK)) {
        Evidence::Unknown { candidate, .. } => candidate,
        _ => None,
    }
}

/// As [`of_error`], for a live property.
pub(super) fn of_live(file: &str, system: &System, verdict: &LiveVerdict) -> Evidence {
    let mut report = LiveQuestion::new(system, verdict);
    advice::live::add(&mut report, system, &call(file), false);
    let mut pictures = Vec::new();
    if let Status::Unknown(LiveUnknown { limit: Some(limit), .. }) = &verdict.status {
        let drawn = picture::limit(system, &verdict.live, limit, false);
        pictures.push(Picture::new(PictureKind::Limit, "What no proof excludes", drawn));
    }
    Evidence::Unknown { candidate: None, pictures, advice: worded(report.advice, report.explored) }
}

/// What can be done about a system of one size; a fault comes with its line.
pub(super) fn of_one_size(reason: Option<&Reason>, fault: Option<(&str, Option<usize>)>) -> Advice {
    if let Some((what, line)) = fault {
        let place = line.map(|line| format!(" in line {line}")).unwrap_or_default();
        return Advice::new(&format!("mend the fault{place} first: {what}"));
    }
    Advice::new(match reason.map(|reason| reason.code) {
        Some("time-limit") => MORE_TIME,
        Some("memory-limit") => MORE_MEMORY,
        Some("formula-too-large") => "ask about the parts of the formula one by one",
        Some("no-value" | "fault") => {
            "see that nothing is divided by 0, and that variables keep to their ranges"
        }
        _ => "try fewer agents or fewer values: a smaller system may show the same",
    })
}

fn call(file: &str) -> Call<'_> {
    Call { file, candidate: None, trace: None, options: "" }
}

fn worded(all: Vec<advice::Advice>, explored: Option<Explored>) -> Vec<Advice> {
    let advice = all.into_iter().filter_map(|one| {
        let text = match one.code {
            "draw" | "step" | "run-to-the-end" => return None,
            "more-time" => MORE_TIME,
            "more-memory" => MORE_MEMORY,
            "other-question" => "ask about counts, local patterns or `deadlock` instead",
            _ => &one.text,
        };
        Some(Advice { text: sentence(text), command: one.model.or(one.command) })
    });
    let known = explored.filter(|explored| explored.instances > 0).map(|explored| {
        let size = plural(explored.up_to_size, "component");
        Advice::new(&format!("if small systems are all you need: none of up to {size} has a violation"))
    });
    advice.chain(known).collect()
}

fn candidate(
    system: &System,
    found: &verdict::Candidate,
    nearest: Option<&Nearest>,
    report: &Question,
) -> Candidate {
    let drawn = |title: &str, marking| {
        let marked = nearest.iter().flat_map(|nearest| nearest.differing.iter().copied()).collect();
        let view = View { marked, ..View::default() };
        Picture::new(
            PictureKind::Architecture,
            title,
            drawing::architecture(system, (&found.tree, &found.net), marking, view),
        )
    };
    let differences = report.nearest.iter().flat_map(|nearest| &nearest.differences).cloned();
    Candidate {
        instance: print_term(system, &found.tree),
        picture: drawn("The candidate: an error that no invariant excludes", &found.marking),
        nearest: nearest.map(|nearest| match nearest.is_of_all {
            true => drawn("The nearest reachable marking", &nearest.marking),
            false => drawn("The nearest reachable marking that was found", &nearest.marking),
        }),
        differences: differences
            .map(|one| Difference {
                component: one.component,
                candidate: one.candidate,
                reachable: one.reached,
            })
            .collect(),
    }
}
