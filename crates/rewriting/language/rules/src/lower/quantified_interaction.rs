//! Checks the regions of quantified participants against the rules.
//!
//! The input is the drafts, and the output is diagnostics. [`check`] establishes the invariants of
//! `rules::quantified_interaction`. It searches the call graph of the predicates once for each predicate used
//! after `within`.

use paramcheck_text::diagnostic::Diagnostic;
use rustc_hash::{FxHashMap, FxHashSet};

use super::draft::{AtomDraft, Draft, QuantifiedDraft, RegionDraft, RuleDraft, Target};
use super::names::Report;
use super::productive::{Predicates, callees, reached};
use crate::codes::errors;
use crate::quantified_interaction::{Quantifier, Region};
use crate::rule::PredicateId;

/// Reports a `left of` or `right of` whose component is created elsewhere, a rule that can be used outside
/// its `within` predicate, and overlapping `all` participants. Each span is reported once, even if its link
/// is used several times.
pub(super) fn check(draft: &Draft, report: &mut Report) {
    let mut outside: FxHashMap<PredicateId, Predicates> = FxHashMap::default();
    let mut reported = FxHashSet::default();
    for rule in &draft.rules {
        for interaction in &rule.interactions {
            for (position, participant) in interaction.quantified.iter().enumerate() {
                let mut earlier = interaction.quantified[..position].iter();
                let mistake = created_elsewhere(rule, participant)
                    .or_else(|| not_within(draft, rule, participant, &mut outside))
                    .or_else(|| earlier.find_map(|first| covered_twice(draft, rule, first, participant)));
                let Some(mistake) = mistake else { continue };
                if !reported.insert(participant.span) {
                    continue;
                }
                report.add(match participant.link_use {
                    Some(span) => mistake.label(span, "the link is used here"),
                    None => mistake,
                });
            }
        }
    }
}

fn created_elsewhere(rule: &RuleDraft, quantified: &QuantifiedDraft) -> Option<Diagnostic> {
    let RegionDraft::Around { side: Some((side, variable)), .. } = quantified.region else { return None };
    let is_unclear = |atom: &AtomDraft| atom.is_broken || matches!(atom.target, Target::Unknown);
    if rule.place(quantified).is_some() || rule.atoms.iter().any(is_unclear) {
        return None;
    }
    let name = &rule.variables[variable].name.text;
    let message = format!("`{} of {name}` is used in a rule that does not create `{name}`", side.word());
    let label = format!("the position of `{name}` is not known here");
    let help = "move the interaction to the rule that creates this component";
    Some(Diagnostic::new(&errors::CREATED_ELSEWHERE, message, quantified.span, label).help(help))
}

/// Checks that the rule is used only below its `within` predicate. For each such predicate, `outside` caches
/// the predicates that can occur without it as an ancestor.
fn not_within(
    draft: &Draft,
    rule: &RuleDraft,
    quantified: &QuantifiedDraft,
    outside: &mut FxHashMap<PredicateId, Predicates>,
) -> Option<Diagnostic> {
    let RegionDraft::Around { within: Some(within), .. } = quantified.region else { return None };
    if within == rule.head {
        return None;
    }
    let next = |head| if head == within { Vec::new() } else { callees(draft, head).collect() };
    let search = || reached(draft, draft.root, next);
    if !outside.entry(within).or_insert_with(search)[rule.head] {
        return None;
    }
    let [head, within] = [rule.head, within].map(|id| &draft.predicates[id].head.text);
    let message = format!("`{head}` can be used outside `{within}`");
    let label = format!("may have no enclosing `{within}`");
    let help = format!("use `{head}` only below `{within}`, or remove `within {within}`");
    Some(Diagnostic::new(&errors::NOT_WITHIN, message, quantified.span, label).help(help))
}

fn covered_twice(
    draft: &Draft,
    rule: &RuleDraft,
    first: &QuantifiedDraft,
    second: &QuantifiedDraft,
) -> Option<Diagnostic> {
    if [first.quantifier, second.quantifier] != [Quantifier::All; 2] {
        return None;
    }

    let regions = [rule.place(first)?.region, rule.place(second)?.region];
    let meet_around = match &regions {
        [Region::Around { side, .. }, Region::Around { side: other, .. }] => {
            side.zip(*other).is_none_or(|((side, _), (other, _))| side == other)
        }
        _ => false,
    };
    if !meet_around && !(0..rule.atoms.len()).any(|atom| regions.iter().all(|region| region.covers(atom))) {
        return None;
    }

    let components = &draft.components;
    let has_both = |&id: &_| components.offers(id, first.port) && components.offers(id, second.port);
    let name = &components.types[components.types.indices().find(has_both)?].name;
    let message = format!("a `{name}` could be matched by two `all` participants");
    let diagnostic = Diagnostic::new(&errors::COVERED_TWICE, message, second.span, "also matched here");
    Some(
        diagnostic
            .label(first.span, "first matched here")
            .help("combine the two into one port, or give them disjoint regions"),
    )
}
