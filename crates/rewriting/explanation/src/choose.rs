//! Selection of a few families of invariants that exclude every error marking of some instances.
//!
//! The input is a grammar and a list of instances with their error markings. Symmetric groups and local
//! invariants are the easiest to read, so they come first. For the remaining markings of each instance, this
//! module finds families of the grammar. It then picks greedily those that exclude the most markings over all
//! instances, so it prefers a family that applies to every tree to one that covers only a few. Finally,
//! redundant families are dropped.
//!
//! A marking can also be excluded by a *reason* other than a family: it enables a dead transition, or it
//! violates a lemma. Such reasons are kept or dropped in the same way.

mod exchange;
mod local;
mod split;

use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_rewriting_instance::net::{Marking, Net};
use paramcheck_rewriting_model::system::System;
use paramcheck_rewriting_model::tree::RewritingTree;
use paramcheck_text::limits::Budget;

use crate::family::{Family, Set, breaks, refuting, weight};
use crate::goal::MARKINGS_PER_WORK_UNIT;
use crate::grammar::{Dropped, Grammar, Weights, is_decomposable, is_nothing};
use crate::local::{LocalInvariant, Scope};
use crate::pattern::Pattern;
use crate::{NotExplained, sentence, starts};

/// An instance and its error markings.
#[derive(Clone, Debug)]
pub(crate) struct Case {
    /// The rewriting tree.
    pub tree: RewritingTree,
    /// The net of the instance.
    pub net: Net,
    /// The error markings, reachable or not.
    pub errors: Vec<Marking>,
}

/// For each instance and each of its error markings, whether the marking is excluded.
pub(crate) type Excluded = Vec<Vec<bool>>;

/// A family, and the error markings that it excludes.
#[derive(Clone, Debug)]
pub(crate) struct Chosen {
    /// The family, with productions for every rule that the grammar has productions for.
    pub family: Family,
    /// The local invariant, if the family belongs to its grammar and not to that of the proof.
    pub local: Option<Rc<LocalInvariant>>,
    /// The pattern that describes the family.
    pub pattern: Pattern,
    /// Whether the pattern describes only some of the family's sets.
    pub is_part: bool,
    /// The sets of the family in each instance.
    pub sets: Vec<Vec<Set>>,
    /// Whether `sets` is complete.
    is_all: bool,
    excluded: Excluded,
}

/// The families and other reasons that are needed.
#[derive(Clone, Debug, Default)]
pub(crate) struct Choice {
    /// The families.
    pub families: Vec<Chosen>,
    /// The indices of the other reasons.
    pub reasons: Vec<usize>,
    /// The number of error markings that remain unexcluded. It is 0 unless a size limit was reached.
    pub open: usize,
}

impl Chosen {
    fn new(system: &System, grammar: &Grammar, cases: &[Case], family: Family) -> Chosen {
        let pattern = Pattern::of(system, grammar, &family);
        Chosen { pattern, ..Chosen::excluding(grammar, cases, &family) }
    }

    /// Evaluates `family` on `cases`, without computing its pattern.
    fn excluding(grammar: &Grammar, cases: &[Case], family: &Family) -> Chosen {
        let found = cases.iter().map(|case| family.sets(grammar, &case.tree, &case.net)).collect();
        Chosen::with(grammar, cases, family.clone(), found)
    }

    /// Returns the part of this family that `pattern` describes.
    fn part(&self, system: &System, grammar: &Grammar, cases: &[Case], pattern: Pattern) -> Chosen {
        let kind = grammar.shapes[self.family.root].kind;
        let found = cases.iter().map(|case| {
            let initial = case.net.initial();
            let sets = pattern.sets_in(system, &case.tree, &case.net).into_iter();
            (sets.filter(|set| kind.admits_initial(weight(set, &initial))).collect(), true)
        });
        let found = found.collect();
        Chosen { pattern, is_part: true, ..Chosen::with(grammar, cases, self.family.clone(), found) }
    }

    /// Evaluates a family from its sets. For each case, `found` has the sets and whether their list is
    /// complete.
    fn with(grammar: &Grammar, cases: &[Case], family: Family, found: Vec<(Vec<Set>, bool)>) -> Chosen {
        let kind = grammar.shapes[family.root].kind;
        let is_exact = family.is_exact(grammar);
        let excluded = cases.iter().zip(&found).map(|(case, (sets, is_all))| {
            let initial = case.net.initial();
            let starts: Vec<i64> = sets.iter().map(|set| weight(set, &initial)).collect();
            let refutes = |marking| {
                let breaks =
                    |(set, start): (&Set, &i64)| breaks(kind, is_exact, *start, weight(set, marking));
                sets.iter().zip(&starts).any(breaks)
                    || !is_all && family.refutes(grammar, (&case.tree, &case.net), marking)
            };
            case.errors.iter().map(refutes).collect()
        });
        let excluded: Excluded = excluded.collect();
        let is_all = found.iter().all(|(_, is_all)| *is_all);
        let sets = found.into_iter().map(|(sets, _)| sets).collect();
        let pattern = Pattern { roles: Vec::new() };
        Chosen { family, local: None, pattern, is_part: false, sets, is_all, excluded }
    }

    /// The grammar of the family, given that of the proof.
    pub(crate) fn grammar<'a>(&'a self, of_proof: &'a Grammar) -> &'a Grammar {
        self.local.as_ref().map_or(of_proof, |local| &local.grammar)
    }

    /// The cost of checking the sets against the error markings, in work units of the budget.
    fn work(&self) -> u64 {
        let held = self.sets.iter().zip(&self.excluded).map(|(sets, markings)| sets.len() * markings.len());
        u64::try_from(held.sum::<usize>() / MARKINGS_PER_WORK_UNIT).unwrap_or(u64::MAX)
    }

    /// The number of instances in which the family has a non-empty set.
    fn occurrences(&self) -> usize {
        self.sets.iter().filter(|sets| !sets.iter().flatten().all(is_nothing)).count()
    }

    /// Whether the family excludes an error marking of the case with this index.
    pub(crate) fn excludes_some(&self, case: usize) -> bool {
        self.excluded.get(case).is_some_and(|markings| markings.contains(&true))
    }
}

impl Choice {
    /// Returns whether this choice excludes all error markings of `case`, which need not be a case that it
    /// was made for. For each other reason, `others` flags the markings that the reason excludes.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn covers(
        &self,
        system: &System,
        grammar: &Grammar,
        case: &Case,
        others: &[&[bool]],
        budget: &Budget,
    ) -> Result<bool, NotExplained> {
        let case = std::slice::from_ref(case);
        let is_left = |at: &usize| others.iter().all(|excluded| excluded.get(*at) != Some(&true));
        let mut left: Vec<usize> = (0..case[0].errors.len()).filter(is_left).collect();
        for chosen in &self.families {
            if left.is_empty() {
                break;
            }
            let own = match chosen.is_part {
                true => chosen.part(system, grammar, case, chosen.pattern.clone()),
                false => Chosen::excluding(chosen.grammar(grammar), case, &chosen.family),
            };
            budget.spend(own.work())?;
            left.retain(|at| !own.excluded[0][*at]);
        }
        Ok(left.is_empty())
    }
}

/// Whether a node's rule, and the children at which the set continues, determine the places of the set at
/// that node.
fn is_clear(pattern: &Pattern) -> bool {
    pattern.roles.iter().all(|role| {
        let mut known = BTreeMap::new();
        role.variants.iter().all(|variant| {
            let continues: Vec<bool> = variant.below.iter().map(Option::is_some).collect();
            *known.entry((&variant.rule, continues)).or_insert(&variant.places) == &variant.places
        })
    })
}

/// Merges two families if their union is hardly longer to describe than either. For example, one may continue
/// at the first child of a node and the other at the second.
fn unite(system: &System, grammar: &Grammar, cases: &[Case], families: &mut Vec<Chosen>) {
    let places = |family: &Family| -> BTreeSet<&Weights> {
        let all = family.productions.iter().flat_map(|id| &grammar.productions[*id].places);
        all.filter(|weights| weights.iter().any(|weight| *weight != 0)).collect()
    };
    'again: loop {
        for first in 0..families.len() {
            for other in first + 1..families.len() {
                let mine = &families[first].family;
                let theirs = &families[other].family;
                if mine.root != theirs.root || places(mine) != places(theirs) {
                    continue;
                }
                let productions = mine.productions.union(&theirs.productions).copied().collect();
                let both = Family { root: mine.root, productions };
                let pattern = Pattern::of(system, grammar, &both);
                let [(nodes, variants), mine, theirs] =
                    [&pattern, &families[first].pattern, &families[other].pattern].map(Pattern::size);
                if is_clear(&pattern) && nodes <= mine.0.max(theirs.0) && variants <= mine.1.max(theirs.1) + 1
                {
                    families[first] = Chosen::new(system, grammar, cases, both);
                    families.remove(other);
                    continue 'again;
                }
            }
        }
        return;
    }
}

/// The maximum number of candidate families. It is exceeded only for a marking that no candidate excludes.
const MAX_CANDIDATES: usize = 48;

/// The fixed-point representation of a share of 100%.
const WHOLE: usize = 1_000_000;

/// Sums, over all cases, the share of error markings that are excluded and satisfy `counts`. Every instance
/// thus has the same influence, however many markings it has.
fn share(excluded: &Excluded, counts: impl Fn(usize, usize) -> bool) -> usize {
    let of_case = |(case, markings): (usize, &Vec<bool>)| {
        let all = markings.iter().enumerate();
        let new = all.filter(|(position, is_excluded)| **is_excluded && counts(case, *position)).count();
        new * WHOLE / markings.len().max(1)
    };
    excluded.iter().enumerate().map(of_case).sum()
}

/// The maximum length of the node definitions of a family, in bytes. Beyond it, a less general family is
/// preferred.
const MAX_LENGTH: usize = 360;

/// Returns a family that excludes `marking`, generalized as far as its productions allow.
pub(crate) fn one_family(
    system: &System,
    grammar: &Grammar,
    (tree, net, marking): (&RewritingTree, &Net, &Marking),
    is_allowed: impl Fn(usize) -> bool,
) -> Option<Family> {
    let narrow = refuting(grammar, tree, net, marking, is_allowed)?;
    let mut complete = narrow.clone();
    complete.complete(grammar, system);
    let mut wide = complete.clone();
    if !starts::is_everywhere(system, grammar, &wide) {
        wide.vary(grammar, system);
        wide.complete(grammar, system);
        wide.add_paths(grammar);
        wide.generalize(grammar);
    } else if is_decomposable(grammar.shapes[wide.root].kind) {
        // Prefer a statement about every node to one about the first node.
        wide.add_paths(grammar);
    }
    // Take the most general family that has a short description.
    let mut best: Option<(usize, Family)> = None;
    for mut family in [wide, complete, narrow] {
        family.trim(grammar);
        let pattern = Pattern::of(system, grammar, &family);
        let length = sentence::length(system, &pattern);
        if length <= MAX_LENGTH {
            return Some(family);
        }
        if best.as_ref().is_none_or(|(known, _)| length < *known) {
            best = Some((length, family));
        }
    }
    best.map(|(_, family)| family)
}

/// Returns candidate families that exclude the error markings of each case, and the number of markings that
/// no family excludes. The largest cases come first, because their derivations use the most productions.
fn candidates(
    system: &System,
    grammar: &Grammar,
    cases: &[Case],
    reasons: &[Excluded],
    budget: &Budget,
) -> Result<(Vec<Chosen>, usize), NotExplained> {
    let mut candidates: Vec<Chosen> = Vec::new();
    let mut open = 0;
    let mut order: Vec<usize> = (0..cases.len()).collect();
    order.sort_by_key(|case| (std::cmp::Reverse(cases[*case].net.components().len()), *case));
    for case in order {
        let instance = &cases[case];
        // Ignore the candidates from larger cases, so that this case may yield a simpler one.
        let mut own: Vec<usize> = Vec::new();
        for (position, marking) in instance.errors.iter().enumerate() {
            let excludes = |chosen: &Chosen| chosen.excluded[case][position];
            if reasons.iter().any(|excluded| excluded[case][position])
                || own.iter().any(|at| excludes(&candidates[*at]))
                || candidates.len() >= MAX_CANDIDATES && candidates.iter().any(excludes)
            {
                continue;
            }
            budget.check()?;
            let place = (&instance.tree, &instance.net, marking);
            let Some(family) = one_family(system, grammar, place, |_| true) else {
                open += 1;
                continue;
            };
            let known = candidates.iter().position(|chosen| chosen.family == family);
            let at = known.unwrap_or(candidates.len());
            if known.is_none() {
                let new = Chosen::new(system, grammar, cases, family);
                budget.spend(new.work())?;
                candidates.push(new);
            }
            // If a family has too many derivations, only some of them are examined.
            open += usize::from(!candidates[at].excluded[case][position]);
            own.push(at);
        }
    }
    Ok((candidates, open))
}

/// Picks candidates greedily. The score of a candidate is the share of the remaining markings that it
/// excludes, times the number of cases in which it has places.
fn pick(cases: &[Case], reasons: &[Excluded], mut candidates: Vec<Chosen>) -> Vec<Chosen> {
    let is_left = |case: usize, position: usize| !reasons.iter().any(|excluded| excluded[case][position]);
    let mut left: Excluded = (cases.iter().enumerate())
        .map(|(case, instance)| (0..instance.errors.len()).map(|position| is_left(case, position)).collect())
        .collect();
    let mut picked = Vec::new();
    loop {
        let gain = |at: usize| {
            let new = share(&candidates[at].excluded, |case, position| left[case][position]);
            new.saturating_mul(candidates[at].occurrences())
        };
        // Break ties by the shortest description.
        let best = (0..candidates.len())
            .map(|at| (gain(at), std::cmp::Reverse((candidates[at].pattern.size(), at))))
            .max();
        let Some((_, std::cmp::Reverse((_, best)))) = best.filter(|(gain, _)| *gain > 0) else {
            return picked;
        };
        let best_one = candidates.remove(best);
        for (left, excluded) in left.iter_mut().zip(&best_one.excluded) {
            left.iter_mut().zip(excluded).for_each(|(left, is_excluded)| *left &= !is_excluded);
        }
        picked.push(best_one);
    }
}

/// Selects families, and some of `reasons`, that together exclude all error markings of `cases`. Local
/// invariants have one of `scopes`, and a kind that occurs in `grammar`. They rely on the dead transitions in
/// `dropped` only where necessary.
///
/// # Errors
/// The budget is exhausted.
pub(crate) fn choose(
    system: &System,
    scopes: &[Scope],
    dropped: &[Dropped],
    grammar: &Grammar,
    cases: &[Case],
    reasons: &[Excluded],
    budget: &Budget,
) -> Result<Choice, NotExplained> {
    let groups = grammar.symmetric_groups.iter();
    let mut preferred: Vec<_> =
        groups.map(|(_, family)| Chosen::new(system, grammar, cases, family.clone())).collect();
    let mut all = reasons.to_vec();
    all.extend(preferred.iter().map(|chosen| chosen.excluded.clone()));

    let kinds = grammar.shapes.iter().map(|shape| shape.kind).collect();
    for assumed in [&[], dropped].into_iter().dedup() {
        for chosen in local::choose(system, scopes, assumed, &kinds, cases, &all, budget)? {
            all.push(chosen.excluded.clone());
            preferred.push(chosen);
        }
    }

    let mut choice = by_rule_and_node(system, grammar, cases, &all, budget)?;
    let needed = choice.reasons.extract_if(.., |at| *at >= reasons.len());
    choice.families.splice(0..0, needed.map(|at| preferred[at - reasons.len()].clone()));
    Ok(choice)
}

/// Like [`choose`], but only with families of `grammar`. Those that exclude the most markings in the most
/// instances come first.
///
/// # Errors
/// The budget is exhausted.
fn by_rule_and_node(
    system: &System,
    grammar: &Grammar,
    cases: &[Case],
    reasons: &[Excluded],
    budget: &Budget,
) -> Result<Choice, NotExplained> {
    let (candidates, open) = candidates(system, grammar, cases, reasons, budget)?;
    let mut families = pick(cases, reasons, candidates);
    let needed = keep_needed(cases, &mut families, reasons, &(0..reasons.len()).collect::<Vec<_>>());
    let beside: Vec<&Excluded> = needed.iter().map(|at| &reasons[*at]).collect();
    exchange::exchange(system, grammar, cases, &mut families, &beside, budget)?;
    let count = families.len();
    unite(system, grammar, cases, &mut families);
    let is_united = families.len() < count;
    let is_split = split::split_families(system, grammar, cases, &mut families);
    let reasons = match is_united || is_split {
        false => needed,
        true => keep_needed(cases, &mut families, reasons, &needed),
    };
    Ok(Choice { families, reasons, open })
}

/// Drops the redundant families, and the redundant reasons among those at `positions`. Returns the positions
/// of the remaining reasons.
fn keep_needed(
    cases: &[Case],
    families: &mut Vec<Chosen>,
    reasons: &[Excluded],
    positions: &[usize],
) -> Vec<usize> {
    let others = positions.iter().filter_map(|at| reasons.get(*at));
    let everything: Vec<&Excluded> = families.iter().map(|chosen| &chosen.excluded).chain(others).collect();
    // Drop the weakest first, but drop other reasons before families, because they need a proof of their own.
    let occurrences: Vec<usize> = families.iter().map(Chosen::occurrences).collect();
    let total = |at: usize| {
        share(everything[at], |_, _| true).saturating_mul(occurrences.get(at).copied().unwrap_or(1))
    };
    let mut order: Vec<usize> = (0..everything.len()).collect();
    order.sort_by_key(|&at| (at < families.len(), total(at), at));
    let kept = exchange::needed(cases, &everything, &order);
    let needed = (0..positions.len()).filter(|at| kept[families.len() + at]);
    let needed = needed.map(|at| positions[at]).collect();
    retain_marked(families, &kept);
    needed
}

/// Keeps the items whose flag in `kept` is set.
fn retain_marked<T>(items: &mut Vec<T>, kept: &[bool]) {
    let mut kept = kept.iter();
    items.retain(|_| kept.next() == Some(&true));
}
