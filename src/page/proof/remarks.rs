//! What a proof rests on beside sets of places, and whether it was checked again: explanations and reports as sentences.

use itertools::Itertools;

use paramcheck_explanation::Explanation;
use paramcheck_explanation::live::LiveExplanation;

use super::sets::{MAX_FAMILIES, families, number};
use super::{Argument, ProofSet};
use crate::report::Remark;
use crate::report::alone::{OfLabs, OfProcess, OfRcheck};
use crate::report::live::LiveQuestion;
use crate::report::text::plural;
use crate::report::why::Why;

/// How a proof for every size is checked.
pub(super) const CERTIFIED: &str =
    "The certificate is for every size. It was accepted by a checker that shares no code with the search.";
const RECHECKED: &str = "It was checked again by the plain rules of the language, and they agree.";
const NOT_RECHECKED: &str =
    "It was not checked again: that would be too much work for the plain rules of the language.";

/// No list has more sentences.
const MAX_LISTED: usize = 12;
/// No argument about a live property has more.
const MAX_ARGUMENT: usize = 30;

/// That there is a proof, but not in words.
pub(super) fn unexplained(why: &str) -> String {
    format!("the proof is in the certificate, and was not put into words: {why}")
}

/// The first `most` sentences, and how many are left out.
fn first(most: usize, sentences: impl Iterator<Item = String>) -> Vec<String> {
    let mut all = sentences.collect_vec();
    if all.len() > most + 1 {
        let more = all.split_off(most).len();
        all.push(format!("the proof has {more} more of this kind"));
    }
    all
}

/// What is said of a proof that an error is not reached, beside the sets that are `shown`.
pub(super) fn of_sets(explanation: &Explanation, shown: &[ProofSet]) -> Vec<String> {
    let Explanation { reason, never_fires, facts, instead, .. } = explanation;
    let mut all = Vec::new();
    let reasons = [reason].into_iter().chain(never_fires.iter().map(|never| &never.reason));
    let pairs = reasons.flat_map(|reason| &reason.exclusive).unique_by(|pair| &pair.says).collect_vec();
    if let Some(pair) = pairs.first() {
        all.push(format!(
            "the proof rests on states that exclude each other. Each fact below holds because {}",
            pair.because
        ));
        let said = pairs.iter().map(|pair| &pair.says).chain(facts.iter().filter(|_| facts.len() > 1));
        all.extend(first(MAX_LISTED, said.unique().cloned()));
    }
    let families = families(explanation);
    let never = never_fires.iter().map(|never| {
        let sets = never.reason.sets.iter().filter_map(|set| number(&families, set));
        let by = sets.map(|number| format!("set {number}")).join(", ");
        let by = if by.is_empty() { by } else { format!(" (see {by})") };
        format!("in {}, {} never happens{by}", never.rule, never.text)
    });
    all.extend(first(MAX_LISTED, never));
    if let Some((head, cases)) = reason.contradiction.split_first() {
        all.push(format!("{head} {}", cases.join("; ")));
    }
    for ((family, set), number) in families.iter().zip(shown).zip(1..) {
        let elsewhere = family.elsewhere.as_ref().filter(|_| set.members.is_empty());
        all.extend(
            elsewhere
                .map(|one| format!("set {number} is there for other instances, such as {}", one.instance)),
        );
    }
    if families.len() > MAX_FAMILIES {
        all.push(format!("of {} sets the first {MAX_FAMILIES} are shown", families.len()));
    }
    if !explanation.missing_rules.is_empty() {
        all.push(format!(
            "instances that use {} may need further sets",
            explanation.missing_rules.join(" or ")
        ));
    }
    all.extend(instead.iter().map(|kinds| {
        format!("this proof, by {kinds}, is easier to follow than the one in the certificate, which was found first")
    }));
    all
}

/// What is said of the proof of a live property.
pub(super) fn of_live(report: &LiveQuestion) -> Vec<String> {
    let mut all = Vec::from_iter(report.fairness.map(|fairness| format!("it holds {}", fairness.phrase())));
    let failures = report.rungs.iter();
    all.extend(
        failures
            .map(|(rung, &size)| format!("{} it fails, with {}", rung.phrase(), plural(size, "component"))),
    );
    all.extend(report.remarks.iter().map(|remark| remark.text.clone()));
    match &report.why {
        Some(Why::Explained(explanation)) => all.extend(live_argument(explanation)),
        Some(Why::Unexplained { unexplained: why }) => all.push(unexplained(why)),
        None => {}
    }
    all
}

fn live_argument(explanation: &LiveExplanation) -> Vec<String> {
    let LiveExplanation { ending, never, rankings, subtrees, instance, argument, is_whole } = explanation;
    let mut all = Vec::from_iter(ending.clone());
    let lists = [
        ("in no instance are these places marked, or marked together", never),
        ("some weights are sums over several components", rankings),
        ("no fair run that violates it goes on for ever. In such a run, whatever the size", subtrees),
    ];
    for (lead, items) in lists.into_iter().filter(|(_, items)| !items.is_empty()) {
        all.push(format!("{lead}: {}", first(MAX_LISTED, items.iter().cloned()).join("; ")));
    }
    let Some(instance) = instance else {
        all.push("the instance is too large to spell the argument out in it".to_owned());
        return all;
    };
    all.push(format!("in {instance} the argument goes like this:"));
    all.extend(first(
        MAX_ARGUMENT,
        argument.iter().map(|one| format!("{}{}", "– ".repeat(one.depth), one.text)),
    ));
    all.extend(
        (!is_whole).then(|| "some cases are not put into words; the certificate has them all".to_owned()),
    );
    all
}

/// The proof of a check of a process.
pub(super) fn of_process(one: &OfProcess) -> Argument<'static> {
    let checked = match one.is_rechecked {
        true => RECHECKED,
        false => {
            "It was not checked again: the states were found by the plain rules of the language themselves."
        }
    };
    of_one_size(searched(one.report.states.unwrap_or(0)), &one.result.remarks, checked)
}

/// The proof of a property in LAbS.
pub(super) fn of_labs(one: &OfLabs) -> Argument<'static> {
    let ground = match one.is_by_values() {
        true => "each variable keeps to a set of values that no step leaves, and the property is true of all of them".to_owned(),
        false if one.result.symmetry => searched(one.report.states) + ". States in which only agents are exchanged count as one",
        false => searched(one.report.states),
    };
    of_one_size(ground, &[], if one.result.rechecked == Some(true) { RECHECKED } else { NOT_RECHECKED })
}

/// The proof of a property in R-CHECK, or that there is no fault.
pub(super) fn of_rcheck(OfRcheck { report, result, .. }: &OfRcheck) -> Argument<'static> {
    if result.index.is_none() {
        let ground = "in no reachable state does a step give a variable a value outside its type".to_owned();
        return of_one_size(ground, &[], "It was not checked again; the cross-check does that.");
    }
    let checked = if result.rechecked == Some(true) { RECHECKED } else { NOT_RECHECKED };
    of_one_size(searched(report.states), &result.remarks, checked)
}

fn searched(states: usize) -> String {
    format!("a search that covers every run met {}, and no violation", plural(states, "state"))
}

fn of_one_size(ground: String, remarks: &[Remark], checked: &'static str) -> Argument<'static> {
    let scope = "the proof is about this one system: it says nothing of one with more agents".to_owned();
    let remarks = remarks.iter().map(|remark| remark.text.clone());
    Argument::Words([ground].into_iter().chain(remarks).chain([scope]).collect(), checked)
}
