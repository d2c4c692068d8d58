//! Selection of local invariants.
//!
//! Candidates are generated from error markings that nothing excludes yet. A branch-and-bound search then
//! finds the cheapest subset that excludes as much as all candidates together.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use itertools::Itertools;
use paramcheck_rewriting_direct::kind::InvariantKind;
use paramcheck_rewriting_model::system::System;
use paramcheck_text::limits::Budget;

use super::{Case, Chosen, Excluded, share};
use crate::NotExplained;
use crate::grammar::Dropped;
use crate::local::{LocalInvariant, Neighborhood, Scope, ScopeKind, Site, Solver, Sum};
use crate::pattern::Pattern;

/// A set of candidates, with one bit for each.
type Subset = u128;

/// The maximum number of candidates.
const MAX_CANDIDATES: usize = Subset::BITS as usize;
/// The number of markings of each case that are tried even if a candidate excludes them, because they may
/// yield a better one.
const RETRIED: usize = 8;
/// The number of candidates from which no marking is retried.
const ENOUGH_CANDIDATES: usize = 24;
/// The maximum number of markings of one case for which no local invariant is found.
const MAX_FAILURES: usize = 8;
/// The maximum number of branches in the search for the cheapest subset.
const MAX_BRANCHES: usize = 2_000;

/// The state of the search in one scope.
struct Searched {
    neighborhood: Rc<Neighborhood>,
    /// The sites in each case.
    sites: Vec<Vec<Site>>,
    /// The initial markings of these sites.
    starts: BTreeSet<Sum>,
    solvers: BTreeMap<InvariantKind, Solver>,
    found: BTreeSet<(InvariantKind, Vec<i64>)>,
}

impl Searched {
    /// Prepares the search, unless the scope has no site in the cases or is too large.
    fn new(system: &System, scope: &Scope, dropped: &[Dropped], cases: &[Case]) -> Option<Searched> {
        let sites = cases.iter().map(|case| scope.sites(system, &case.net)).collect_vec();
        if sites.iter().all(Vec::is_empty) {
            return None;
        }

        let neighborhood = Rc::new(Neighborhood::new(system, scope, dropped)?);
        let mut starts = BTreeSet::new();
        for (Case { net, .. }, sites) in cases.iter().zip(&sites) {
            starts.extend(sites.iter().map(|site| neighborhood.marked(net, site, &net.initial())));
        }
        Some(Searched { neighborhood, sites, starts, solvers: BTreeMap::new(), found: BTreeSet::new() })
    }

    /// Returns new candidates that exclude the error marking `at` of a case, from the first site that has any.
    fn excluding(
        &mut self,
        system: &System,
        kind: InvariantKind,
        cases: &[Case],
        case: usize,
        at: usize,
    ) -> Vec<Chosen> {
        let Searched { neighborhood, sites, starts, solvers, found } = self;
        let Case { net, errors, .. } = &cases[case];
        let mut candidates = Vec::new();
        for site in &sites[case] {
            let solver = solvers.entry(kind).or_insert_with(|| Solver::new(neighborhood, kind, starts));
            let start = neighborhood.marked(net, site, &net.initial());
            let marked = neighborhood.marked(net, site, &errors[at]);
            for weights in solver.excluding(system, &start, &marked) {
                if found.insert((kind, weights.clone()))
                    && let Some(local) = LocalInvariant::new(system, neighborhood, kind, weights)
                {
                    let evaluated = Chosen::excluding(&local.grammar, cases, &local.family);
                    candidates.push(Chosen { local: Some(Rc::new(local)), ..evaluated });
                }
            }
            if !candidates.is_empty() {
                break;
            }
        }
        candidates
    }
}

/// Selects local invariants of these `kinds` against the error markings that `reasons` do not exclude. The
/// result is in the order of `scopes`. The transitions in `dropped` need not preserve them.
///
/// # Errors
/// The budget is exhausted.
pub(super) fn choose(
    system: &System,
    scopes: &[Scope],
    dropped: &[Dropped],
    kinds: &BTreeSet<InvariantKind>,
    cases: &[Case],
    reasons: &[Excluded],
    budget: &Budget,
) -> Result<Vec<Chosen>, NotExplained> {
    let mut open = Vec::new();
    for (case, Case { errors, .. }) in cases.iter().enumerate() {
        let is_open = |at: &usize| !reasons.iter().any(|excluded| excluded[case][*at]);
        open.push((0..errors.len()).filter(is_open).collect_vec());
    }
    let mut candidates = candidates(system, scopes, dropped, kinds, cases, &open, budget)?;
    candidates.sort_by_cached_key(|chosen| Reverse(share(&chosen.excluded, |_, _| true)));
    candidates.truncate(MAX_CANDIDATES);

    // For each marking, one of the candidates that exclude it is needed.
    let mut needs = BTreeSet::new();
    for (case, markings) in open.iter().enumerate() {
        for &at in markings {
            let excluding = candidates.iter().positions(|chosen| chosen.excluded[case][at]);
            needs.insert(excluding.map(|index| 1 << index).sum::<Subset>());
        }
    }
    needs.remove(&0);
    let needs = needs.into_iter().sorted_by_key(|need| need.count_ones()).collect_vec();
    let costs = candidates.iter().map(cost).collect();
    let mut cover = Cover { costs, best: Subset::MAX, best_cost: usize::MAX, branches: 0 };
    cover.search(&needs, 0, 0);

    let mut selected = Vec::new();
    for scope in scopes {
        for (index, chosen) in candidates.iter().enumerate() {
            if let Some(local) = &chosen.local
                && cover.best & (1 << index) != 0
                && (local.scope().kind, &local.scope().name) == (scope.kind, &scope.name)
            {
                let pattern = Pattern::of(system, &local.grammar, &local.family);
                selected.push(Chosen { pattern, ..chosen.clone() });
            }
        }
    }
    Ok(selected)
}

/// Generates candidates from the `open` markings of each case, starting with the largest case.
fn candidates(
    system: &System,
    scopes: &[Scope],
    dropped: &[Dropped],
    kinds: &BTreeSet<InvariantKind>,
    cases: &[Case],
    open: &[Vec<usize>],
    budget: &Budget,
) -> Result<Vec<Chosen>, NotExplained> {
    let mut searches = Vec::new();
    for scope in scopes {
        budget.check()?;
        searches.extend(Searched::new(system, scope, dropped, cases));
    }

    let mut candidates: Vec<Chosen> = Vec::new();
    for case in (0..cases.len()).sorted_by_key(|case| Reverse(cases[*case].tree.size())) {
        let mut failures = 0;
        for (nth, at) in scattered(&open[case]).enumerate() {
            if failures == MAX_FAILURES || candidates.len() >= MAX_CANDIDATES {
                break;
            }
            let is_excluded = |candidates: &[Chosen]| candidates.iter().any(|own| own.excluded[case][at]);
            let is_retried = nth < RETRIED && candidates.len() < ENOUGH_CANDIDATES;
            if !is_retried && is_excluded(&candidates) {
                continue;
            }

            for searched in &mut searches {
                if searched.neighborhood.scope.kind >= ScopeKind::Rule && is_excluded(&candidates) {
                    break;
                }
                for &kind in kinds {
                    budget.check()?;
                    let found = searched.excluding(system, kind, cases, case, at);
                    budget.spend(found.iter().map(Chosen::work).sum())?;
                    candidates.extend(found);
                }
            }
            failures += usize::from(!is_excluded(&candidates));
        }
    }
    Ok(candidates)
}

/// Permutes a list of markings, in which neighbors are similar, so that every prefix is a varied sample.
fn scattered(markings: &[usize]) -> impl Iterator<Item = usize> {
    /// A prime that exceeds the number of markings.
    const STRIDE: u64 = 2_654_435_761;
    let count = markings.len() as u64;
    (0..count).map(move |nth| markings[(nth * STRIDE % count) as usize])
}

/// The cost of a candidate to the reader. A link is easier to look up than a rule, and fewer components are
/// easier to follow.
fn cost(chosen: &Chosen) -> usize {
    let Some(local) = &chosen.local else { unreachable!("every candidate is local") };
    let slots = local.neighborhood.slots.iter();
    let mentioned = slots.filter(|slot| slot.counts(&local.weights));
    let base = if local.scope().kind >= ScopeKind::Rule { 30 } else { 20 };
    base + mentioned.map(|slot| slot.parameter).dedup().count()
}

/// A search for the cheapest hitting set.
struct Cover {
    costs: Vec<usize>,
    best: Subset,
    best_cost: usize,
    branches: usize,
}

impl Cover {
    /// Tries the extensions of `chosen`, whose cost is `cost`, that intersect each of `needs`.
    fn search(&mut self, needs: &[Subset], chosen: Subset, cost: usize) {
        let Some(first) = needs.iter().position(|need| need & chosen == 0) else {
            self.best = chosen;
            self.best_cost = cost;
            return;
        };
        for index in (0..self.costs.len()).filter(|index| needs[first] & (1 << index) != 0) {
            let cost = cost + self.costs[index];
            if cost < self.best_cost && self.branches < MAX_BRANCHES {
                self.branches += 1;
                self.search(&needs[first + 1..], chosen | (1 << index), cost);
            }
        }
    }
}
