//! Whether the regions of quantified participants make sense among the rules.
//!
//! Drafts come in, diagnostics go out. [`check`] keeps the promises of `model::collective`; [`warn`] finds
//! regions in which nobody ever is. Both search the graph of predicates, `check` once per predicate
//! behind `within`, `warn` within a bound.

use std::collections::BTreeMap;

use itertools::Itertools;
use rustc_hash::{FxHashMap, FxHashSet};

use super::draft::{AtomDraft, Draft, InteractionDraft, QuantifiedDraft, RegionDraft, RuleDraft, Target};
use super::names::Report;
use super::productive::{Derivable, Predicates, callees, calls, reached};
use crate::component::PortId;
use crate::quantified_interaction::{Beyond, Quantified, Quantifier, Region};
use crate::rule::PredicateId;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::diagnostic::codes::model::{errors, warnings};
use paramcheck_text::index::IndexVec;
use paramcheck_text::source::Span;

/// After so many atoms were looked at for a warning, every region counts as having somebody.
const MAX_VISITS: usize = 5_000_000;

/// Reports sides of components that are created elsewhere, rules outside of their `within`, and `all` that
/// overlap; each place once, however often its link is used.
pub(super) fn check(draft: &Draft, report: &mut Report) {
    let mut outside: FxHashMap<PredicateId, Predicates> = FxHashMap::default();
    let mut reported = FxHashSet::default();
    for rule in &draft.rules {
        for interaction in &rule.interactions {
            for (position, one) in interaction.quantified.iter().enumerate() {
                let mut earlier = interaction.quantified[..position].iter();
                let mistake = created_elsewhere(rule, one)
                    .or_else(|| not_within(draft, rule, one, &mut outside))
                    .or_else(|| earlier.find_map(|first| covered_twice(draft, rule, first, one)));
                let Some(mistake) = mistake.filter(|_| reported.insert(one.span)) else { continue };
                report.add(match one.link_use {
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
    let message = format!("`{} of {name}`, but this rule does not create `{name}`", side.word());
    let label = format!("where `{name}` stands is not known here");
    let help = "move the interaction to the rule that has the atom of this component";
    Some(Diagnostic::new(&errors::CREATED_ELSEWHERE, message, quantified.span, label).help(help))
}

/// `outside` keeps, per predicate of a `within`, which predicates occur without it above them.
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
    let message = format!("`{head}` can be used outside of `{within}`");
    let label = format!("then there is no `{within}` around this");
    let help = format!("use `{head}` only below `{within}`, or leave out `within {within}`");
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
        [Region::Around { side: one, .. }, Region::Around { side: other, .. }] => {
            one.zip(*other).is_none_or(|((one, _), (other, _))| one == other)
        }
        _ => false,
    };
    if !meet_around && !(0..rule.atoms.len()).any(|atom| regions.iter().all(|region| region.covers(atom))) {
        return None;
    }
    let components = &draft.components;
    let has_both = |&id: &_| components.offers(id, first.port) && components.offers(id, second.port);
    let name = &components.types[components.types.indices().find(has_both)?].name;
    let message = format!("a `{name}` could take part twice, by two `all`");
    let diagnostic = Diagnostic::new(&errors::COVERED_TWICE, message, second.span, "and by this one");
    Some(
        diagnostic
            .label(first.span, "by this one")
            .help("say both with one port, or give them regions that are apart"),
    )
}

/// Warns of quantified participants that cover nobody in any instance, wherever their link is used.
pub(super) fn warn(draft: &Draft, derivable: &Derivable, report: &mut Report) {
    let rules = draft.rules.iter().filter(|rule| derivable.is_reachable[rule.head]).collect_vec();
    let size: usize = rules.iter().map(|rule| rule.atoms.len()).sum();
    let mut searches = 0..MAX_VISITS / size.max(1);
    // Per place the participant, as long as nobody was found for it.
    let mut empty: BTreeMap<Span, Option<&QuantifiedDraft>> = BTreeMap::new();
    for rule in &rules {
        for interaction in &rule.interactions {
            for one in &interaction.quantified {
                let covers = |placed| may_cover(draft, &rules, rule, interaction, &placed);
                let entry = empty.entry(one.span).or_insert(Some(one));
                entry.take_if(|_| searches.next().is_none() || rule.place(one).is_none_or(covers));
            }
        }
    }
    for one in empty.into_values().flatten() {
        let port = &draft.components.ports[one.port];
        let message = format!("`{} {port}` covers nobody", one.quantifier.word());
        let label = format!("nobody else with the port `{port}` is ever there");
        report.add(Diagnostic::new(&warnings::COVERS_NOBODY, message, one.span, label).help(
            match one.quantifier {
                Quantifier::All => "it demands nothing: leave it out, or change its region",
                Quantifier::Some => "the interaction never fires: leave it out, or change the region",
            },
        ));
    }
}

/// False only if no instance has a component for `quantified`. `rules` are those that occur.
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

/// The atoms that a region can gain above a node of `head`.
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
        // From an atom between these two, the region gains nothing more.
        let from = calls(rule).filter(|&(_, callee)| is_passed[callee]).minmax().into_option();
        let Some(((first, _), (last, _))) = from else { continue };
        let is_gained = |&atom: &usize| beyond.covers(atom, first) || beyond.covers(atom, last);
        atoms.extend((0..rule.atoms.len()).filter(is_gained).map(|atom| &rule.atoms[atom]));
    }
    atoms
}

/// Whether one of the atoms can create a component with the port, itself or below.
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
