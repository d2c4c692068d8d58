//! Warns about quantified participants whose regions are always empty, by a bounded search of the call graph.

use std::collections::BTreeMap;

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_text::diagnostic::Diagnostic;
use paramcheck_text::source::Span;

use crate::codes::warnings;
use crate::component::PortId;
use crate::lower::draft::{AtomDraft, Draft, InteractionDraft, QuantifiedDraft, RuleDraft, Target};
use crate::lower::productive::{Derivable, callees, calls, reached};
use crate::quantified_interaction::{Beyond, Quantified, Quantifier};
use crate::rule::PredicateId;

/// The maximum number of atoms to visit for warnings. After that, every region is assumed to be nonempty.
const MAX_VISITS: usize = 5_000_000;

/// Warns about quantified participants that match no component in any instance. A participant in a link is
/// reported only if this holds for every use of the link.
pub(super) fn warn(draft: &Draft, derivable: &Derivable, report: &mut Vec<Diagnostic>) {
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
                if entry.is_some()
                    && (searches.next().is_none() || rule.place(participant).is_none_or(covers))
                {
                    *entry = None;
                }
            }
        }
    }
    for participant in empty.into_values().flatten() {
        let port = &draft.components.ports[participant.port];
        let message = format!("`{} {port}` never matches a component", participant.quantifier.word());
        let label = format!("this region never has another component with port `{port}`");
        report.push(Diagnostic::new(&warnings::EMPTY_REGION, message, participant.span, label).help(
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
    let numbered = rule.atoms.iter().enumerate();
    let covered = numbered.filter(|&(position, atom)| quantified.region.covers(position) && !is_named(atom));
    let mut atoms = covered.map(|(_, atom)| atom).collect_vec();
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
    let offers =
        |atom: &AtomDraft| matches!(atom.target, Target::Instance(id) if draft.components.offers(id, port));
    atoms.iter().copied().chain(below).any(offers)
}
