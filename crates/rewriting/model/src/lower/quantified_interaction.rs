//! Checks the regions of quantified participants against the rules.
//!
//! The input is the drafts, and the output is diagnostics. [`check`] establishes the invariants of
//! `model::quantified_interaction`, and [`warn`] finds regions that are always empty. Both search the call
//! graph of the predicates: `check` once for each predicate used after `within`, and `warn` up to a work
//! limit.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::index::IndexVec;
use paramcheck_text::source::Span;
use rustc_hash::{FxHashMap, FxHashSet};

use super::draft::{AtomDraft, Draft, InteractionDraft, QuantifiedDraft, RegionDraft, RuleDraft, Target};
use super::names::Report;
use super::productive::{Derivable, Predicates, callees, calls, reached};
use crate::codes::{errors, warnings};
use crate::component::PortId;
use crate::quantified_interaction::{Beyond, Quantified, Quantifier, Region};
use crate::rule::PredicateId;

/// The maximum number of atoms to visit for warnings. After that, every region is assumed to be nonempty.
const MAX_VISITS: usize = 5_000_000;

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
                let Some(mistake) = mistake.filter(|_| reported.insert(participant.span)) else { continue };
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
    let search = || reached(draft, draft.root, |head| callees(draft, head).filter(move |_| head != within));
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

/// Warns about quantified participants that match no component in any instance. A participant in a link is
/// reported only if this holds for every use of the link.
pub(super) fn warn(draft: &Draft, derivable: &Derivable, report: &mut Report) {
    let rules = draft.rules.iter().filter(|rule| derivable.is_reachable[rule.head]).collect_vec();
    let size: usize = rules.iter().map(|rule| rule.atoms.len()).sum();
    let mut searches = 0..MAX_VISITS / size.max(1);
    // Maps each span to its participant, or to `None` once a matching component has been found.
    let mut empty: BTreeMap<Span, Option<&QuantifiedDraft>> = BTreeMap::new();
    for rule in &rules {
        for interaction in &rule.interactions {
            for participant in &interaction.quantified {
                let covers = |placed| may_cover(draft, &rules, rule, interaction, &placed);
                let entry = empty.entry(participant.span).or_insert(Some(participant));
                entry.take_if(|_| searches.next().is_none() || rule.place(participant).is_none_or(covers));
            }
        }
    }
    for participant in empty.into_values().flatten() {
        let port = &draft.components.ports[participant.port];
        let message = format!("`{} {port}` never matches a component", participant.quantifier.word());
        let label = format!("this region never has another component with port `{port}`");
        report.add(Diagnostic::new(&warnings::EMPTY_REGION, message, participant.span, label).help(
            match participant.quantifier {
                Quantifier::All => "this `all` has no effect; remove it or change its region",
                Quantifier::Some => "the interaction can never fire; remove it or change the region",
            },
        ));
    }
}

/// Whether some instance may have a component that matches `quantified`. Only the result `false` is exact.
/// `rules` are the reachable rules.
fn may_cover(
    draft: &Draft,
    rules: &[&RuleDraft],
    rule: &RuleDraft,
    interaction: &InteractionDraft,
    quantified: &Quantified,
) -> bool {
    let is_named = |atom: &AtomDraft| {
        matches!(atom.target, Target::Instance(..))
            && interaction.participants.iter().any(|part| atom.arguments == [part.variable])
    };
    let own = rule.atoms.iter().enumerate();
    let own = own.filter(|&(position, atom)| quantified.region.covers(position) && !is_named(atom));
    let mut atoms = own.map(|(_, atom)| atom).collect_vec();
    if let Some(beyond) = quantified.region.beyond(rule.head) {
        atoms.extend(atoms_beyond(draft, rules, rule.head, beyond));
    }
    has_port(draft, &atoms, quantified.port)
}

/// Returns the atoms that a region can include above a node of `head`.
fn atoms_beyond<'r, 'a>(
    draft: &Draft,
    rules: &[&'r RuleDraft<'a>],
    head: PredicateId,
    beyond: Beyond,
) -> Vec<&'r AtomDraft<'a>> {
    let mut callers: IndexVec<PredicateId, Vec<PredicateId>> =
        draft.predicates.iter().map(|_| Vec::new()).collect();
    for rule in rules.iter().filter(|rule| beyond.above(rule.head).is_some()) {
        for (_, callee) in calls(rule) {
            callers[callee].push(rule.head);
        }
    }
    let is_passed = reached(draft, [head], |callee| callers[callee].iter().copied());
    let mut atoms = Vec::new();
    for rule in rules {
        // The atoms between the first and the last add nothing further to the region.
        let from = calls(rule).filter(|&(_, callee)| is_passed[callee]).minmax().into_option();
        let Some(((first, _), (last, _))) = from else { continue };
        let is_gained = |&atom: &usize| beyond.covers(atom, first) || beyond.covers(atom, last);
        atoms.extend((0..rule.atoms.len()).filter(is_gained).map(|atom| &rule.atoms[atom]));
    }
    atoms
}

/// Whether one of the atoms can create a component with `port`, directly or in its subtree.
fn has_port(draft: &Draft, atoms: &[&AtomDraft], port: PortId) -> bool {
    let starts = atoms.iter().filter_map(|atom| match atom.target {
        Target::Predicate(callee) => Some(callee),
        _ => None,
    });
    let is_below = reached(draft, starts, |head| callees(draft, head));
    let below = draft.rules.iter().filter(|rule| is_below[rule.head]).flat_map(|rule| &rule.atoms);
    let offers = |atom: &AtomDraft| matches!(atom.target, Target::Instance(id, _) if draft.components.offers(id, port));
    atoms.iter().copied().chain(below).any(offers)
}
