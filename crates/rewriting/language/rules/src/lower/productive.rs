//! Finds the productive predicates, which derive a finite tree, and the predicates that are reachable from
//! the root.

use paramcheck_base::graph;
use paramcheck_base::index::{Idx, IndexVec};
use paramcheck_text::diagnostic::Diagnostic;

use super::draft::{Draft, RuleDraft, Target};
use super::names::Report;
use crate::codes::errors;
use crate::rule::{PredicateId, RuleId};

/// The maximum number of rules labeled in one diagnostic.
const SHOWN_RULES: usize = 6;

/// The productive and the reachable predicates.
pub(crate) struct Derivable {
    /// Whether each predicate derives a finite tree.
    pub(crate) is_productive: Predicates,
    /// Whether each predicate is reachable from the root predicate. None is if there is no root.
    pub(crate) is_reachable: Predicates,
}

/// A set of predicates.
pub(crate) type Predicates = IndexVec<PredicateId, bool>;

/// Returns the position and the predicate of each predicate atom in a rule.
pub(crate) fn calls(rule: &RuleDraft) -> impl Iterator<Item = (usize, PredicateId)> {
    rule.atoms.iter().enumerate().filter_map(|(position, atom)| match atom.target {
        Target::Predicate(callee) => Some((position, callee)),
        _ => None,
    })
}

/// Returns the predicates that occur in the rules of `head`.
pub(crate) fn callees(draft: &Draft, head: PredicateId) -> impl Iterator<Item = PredicateId> {
    draft.predicates[head].rules.iter().flat_map(|&rule| calls(&draft.rules[rule])).map(|(_, callee)| callee)
}

/// Returns the predicates that are reachable from `starts` along `next`, including `starts`.
pub(crate) fn reached<I: IntoIterator<Item = PredicateId>>(
    draft: &Draft,
    starts: impl IntoIterator<Item = PredicateId>,
    next: impl Fn(PredicateId) -> I,
) -> Predicates {
    let mut is_reached: Predicates = draft.predicates.iter().map(|_| false).collect();
    let mut waiting = Vec::from_iter(starts);
    while let Some(predicate) = waiting.pop() {
        if !std::mem::replace(&mut is_reached[predicate], true) {
            waiting.extend(next(predicate));
        }
    }
    is_reached
}

/// Finds the productive and the reachable predicates, and reports those that derive no finite tree.
///
/// The strongly connected components of the call graph are checked bottom-up, each under the assumption that
/// those below it are productive. This reports every predicate that is itself at fault, and no others.
pub(super) fn analyze(draft: &Draft, report: &mut Report) -> Derivable {
    let components = strong_components(draft);
    let mut is_fine: Predicates = draft.predicates.iter().map(|_| false).collect();
    for members in &components {
        let faulty = unproductive_members(draft, members, &mut is_fine);
        if !faulty.is_empty() {
            report_unproductive(draft, &faulty, report);
        }
        for &member in members {
            is_fine[member] = true;
        }
    }
    let is_reachable = reached(draft, draft.root, |head| callees(draft, head));
    Derivable { is_productive: truly_productive(draft), is_reachable }
}

/// Marks the productive members in `is_fine`, relying on the existing marks of all other predicates. Returns
/// the unproductive members.
fn unproductive_members(
    draft: &Draft,
    members: &[PredicateId],
    is_fine: &mut Predicates,
) -> Vec<PredicateId> {
    let rules = members.iter().flat_map(|&member| draft.predicates[member].rules.iter().copied());
    saturate(draft, rules, is_fine);
    members.iter().copied().filter(|&member| !is_fine[member]).collect()
}

/// Returns the productive predicates. Unknown atoms count as productive.
fn truly_productive(draft: &Draft) -> Predicates {
    let mut is_productive = draft.predicates.iter().map(|_| false).collect();
    saturate(draft, draft.rules.indices(), &mut is_productive);
    is_productive
}

/// Computes a least fixpoint over `rules`: a predicate is marked once all predicates in one of its rules are
/// marked.
fn saturate(draft: &Draft, rules: impl Iterator<Item = RuleId>, is_marked: &mut Predicates) {
    // `waiting` maps each unmarked predicate to the rules that use it, and `missing` counts the unmarked
    // atoms of each rule.
    let mut waiting: rustc_hash::FxHashMap<PredicateId, Vec<usize>> = Default::default();
    let mut missing: Vec<(PredicateId, usize)> = Vec::new();
    let mut ready = Vec::new();

    for id in rules {
        let rule = &draft.rules[id];
        let mut count = 0;
        for (_, callee) in calls(rule).filter(|&(_, callee)| !is_marked[callee]) {
            waiting.entry(callee).or_default().push(missing.len());
            count += 1;
        }
        missing.push((rule.head, count));
        if count == 0 {
            ready.push(rule.head);
        }
    }

    while let Some(predicate) = ready.pop() {
        if is_marked[predicate] {
            continue;
        }
        is_marked[predicate] = true;
        for rule in waiting.remove(&predicate).unwrap_or_default() {
            let (head, count) = &mut missing[rule];
            *count -= 1;
            if *count == 0 {
                ready.push(*head);
            }
        }
    }
}

/// Reports that these mutually dependent predicates derive no finite tree.
fn report_unproductive(draft: &Draft, faulty: &[PredicateId], report: &mut Report) {
    let Some(&first) = faulty.first() else { return };
    let name = &draft.predicates[first].head.text;
    let rules: Vec<RuleId> =
        faulty.iter().flat_map(|&id| draft.predicates[id].rules.iter().copied()).collect();
    let needed = |id: RuleId| {
        let rule = &draft.rules[id];
        rule.atoms
            .iter()
            .find(|atom| matches!(&atom.target, Target::Predicate(callee) if faulty.contains(callee)))
    };
    let again = if faulty.len() == 1 { " again" } else { ", which has no finite derivation either" };
    let mut labels = rules
        .iter()
        .take(SHOWN_RULES)
        .filter_map(|&id| needed(id))
        .map(|atom| (atom.syntax.span, format!("this rule needs `{}`{again}", atom.syntax.name.text)));
    let (span, text) = labels.next().unwrap_or((draft.predicates[first].head.span, String::new()));
    let mut diagnostic = Diagnostic::new(
        &errors::NO_FINITE_TREE,
        format!("no finite instance can be derived from `{name}`"),
        span,
        text,
    );
    for (span, text) in labels {
        diagnostic = diagnostic.label(span, text);
    }
    report.add(diagnostic.help(format!("add a base case: a rule for `{name}` that ends the recursion")));
}

/// Returns the strongly connected components of the call graph, callees before callers.
fn strong_components(draft: &Draft) -> Vec<Vec<PredicateId>> {
    let callees_of = |head| callees(draft, head).map(|callee| callee.index() as u32).collect();
    let successors: Vec<Vec<u32>> = draft.predicates.indices().map(callees_of).collect();
    let component_of = graph::components(successors.len(), |node| &successors[node]);
    let count = component_of.iter().max().map_or(0, |&last| last as usize + 1);
    let mut components = vec![Vec::new(); count];
    for (predicate, component) in draft.predicates.indices().zip(component_of) {
        components[component as usize].push(predicate);
    }
    components
}
