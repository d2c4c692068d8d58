//! Proposes counts that no guard mentions. Any definition is sound, so these are only heuristics.
//!
//! A quorum that has caused a decision may be gone later, or may still be forming. So invariants are often about a
//! slightly different set than the guard counts: without one of its conjuncts or disjuncts, or with the components that
//! can still join it.

use itertools::Itertools;
use paramcheck_rewriting_logic::cube::element;
use paramcheck_rewriting_logic::formula::Formula;
use paramcheck_rewriting_logic::theory::{FieldId, SortId, Theory};
use paramcheck_rewriting_logic::threshold::{Count, Threshold};

use crate::witnesses::names;

/// The maximum number of new threshold variables.
const MAX_DERIVED: usize = 12;

fn conjuncts(formula: &Formula) -> &[Formula] {
    if let Formula::And(parts) = formula { parts } else { std::slice::from_ref(formula) }
}

/// Returns the conditions under which a step may change `condition` for its last element. Its elements have `sorts`.
fn chances(theory: &Theory, condition: &Formula, sorts: &[SortId]) -> Vec<Formula> {
    let mut all = Vec::new();
    for step in theory.steps.iter().filter(|step| theory.affects(step, condition)) {
        let mut unused = step.parameters.clone();
        let mut take = |sort| Some(unused.remove(unused.iter().position(|(_, other)| *other == sort)?).0);
        // The counted component is usually the first parameter of its type.
        let Some(mut chosen) = sorts.iter().rev().map(|sort| take(*sort)).collect::<Option<Vec<_>>>() else {
            continue;
        };
        let counted = chosen[0];
        chosen.reverse();
        let is_about_it = |part: &&Formula| {
            let names = names(part);
            names.contains(&counted)
                && unused.iter().all(|(name, _)| !names.contains(name))
                && !theory.has_threshold(part)
        };
        let chance = Formula::all(conjuncts(&step.guard).iter().filter(is_about_it).cloned());
        all.push(theory.normalized(&chance, &chosen));
    }
    all
}

/// Defines threshold variables that resemble those of the model. Returns the new ones.
pub(super) fn derive(theory: &mut Theory, given: &[FieldId]) -> Vec<FieldId> {
    let mut derived = Vec::new();
    for &field in given {
        let threshold = theory.threshold(field).clone();
        let [Count { weight, condition }] = &threshold.counts[..] else { continue };
        let anchors = theory.fields[field].arguments.iter().flatten().copied().collect_vec();
        let sorts = [&anchors[..], &[threshold.sort]].concat();
        let free = (0..sorts.len()).map(element).collect_vec();
        let parts = if let Formula::And(parts) | Formula::Or(parts) = condition { &parts[..] } else { &[] };
        let is_all = matches!(condition, Formula::And(_));
        let mut variants = (0..parts.len())
            .map(|at| Formula::junction(is_all, [&parts[..at], &parts[at + 1..]].concat()))
            .collect_vec();
        variants
            .push(Formula::any([condition.clone()].into_iter().chain(chances(theory, condition, &sorts))));
        for condition in
            variants.iter().filter(|variant| free.iter().all(|name| names(variant).contains(name)))
        {
            let counts = vec![Count { weight: *weight, condition: theory.normalized(condition, &free) }];
            derived.push(theory.define_threshold(&anchors, Threshold { counts, ..threshold.clone() }));
        }
    }
    derived.into_iter().filter(|field| !given.contains(field)).unique().take(MAX_DERIVED).collect()
}
