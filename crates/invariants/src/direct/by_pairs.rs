//! Proofs with lemmas ("pairs"): the query is repeated, each time excluding an exclusive view that occurs in
//! the last potential counterexample.
//!
//! Every place that the [recognizer](super::exclusive) watches may double the number of cells. A view found
//! by [`pairs`](crate::pairs) is therefore used only if it excludes a potential counterexample or adds no
//! cost. Each table is tried alone first, then together with sets.

mod rounds;

use std::collections::BTreeSet;
use std::rc::Rc;

use rustc_hash::FxHashSet;

use paramcheck_certificate::data::Proof;
use paramcheck_certificate::data::pairs::{self, Pairs};
use paramcheck_model::component::StateId;
use paramcheck_model::tree::{RewritingTree, TreeMarking};
use paramcheck_text::limits::Stop;

use super::cases::{Case, PotentialCounterexample};
use super::error::ErrorAutomaton;
use super::exclusive::{Exclusive, slots};
use super::{Direct, Learner, Query, Session};
use crate::firing::InteractionFiring;
use crate::kind::InvariantKind;
use crate::pairs::Precision;
use crate::pairs::view::{Class, Layout, Owner, Relation, View};
use crate::strategy::CheckResult;

/// The number of table lookups that take about as long as one join.
const LOOKUPS_PER_JOIN: u64 = 10;
/// The bounds on the lookups for a table, regardless of the effort allowed for the query.
const MIN_LOOKUPS: u64 = 3_000_000;
const MAX_LOOKUPS: u64 = 100_000_000;
/// The maximum number of joins for a table alone, before sets are added.
const MAX_ALONE: u64 = 100_000;

impl Session<'_, '_> {
    /// See [`Prover::check_with_pairs`](crate::strategy::Prover::check_with_pairs).
    pub(super) fn by_pairs(
        &mut self,
        precision: Precision,
        kinds: &[InvariantKind],
        effort: u64,
        known: Option<&PotentialCounterexample>,
    ) -> Result<CheckResult<Proof>, Stop> {
        let engine = self.learner.engine;
        let effort = effort.min(engine.max_effort);
        let Some(views) = self.table(precision, effort)? else { return Ok(CheckResult::Exhausted) };
        let known =
            known.filter(|(tree, marking)| Selection::new(engine, &views).had_by(tree, marking).is_empty());
        self.for_each_case(|learner, case| {
            match known.filter(|&known| case.potential_counterexample.as_ref() == Some(known)) {
                Some((tree, marking)) => {
                    Ok(CheckResult::PotentialCounterexample(tree.clone(), marking.clone()))
                }
                None => learner.by_views(case, &views, precision, kinds, effort),
            }
        })
    }

    /// Returns the exclusive views, if they can be computed with an effort equivalent to `joins` joins.
    fn table(&mut self, precision: Precision, joins: u64) -> Result<Option<Rc<[View]>>, Stop> {
        if !self.tables.contains_key(&precision) {
            let lookups = lookups(joins);
            let Direct { system, memory, .. } = self.learner.engine;
            let views = memory.table(system, precision, lookups, self.learner.budget)?;
            self.tables.extend(views.map(|views| (precision, views)));
        }
        Ok(self.tables.get(&precision).cloned())
    }
}

/// Converts the effort for a query, in joins, to the effort for a table, in lookups.
fn lookups(joins: u64) -> u64 {
    joins.saturating_mul(LOOKUPS_PER_JOIN).clamp(MIN_LOOKUPS, MAX_LOOKUPS)
}

impl<'e> Learner<'e, '_> {
    /// Tries to prove a case of the error, assuming that none of these exclusive views occurs.
    fn by_views(
        &mut self,
        case: &mut Case<'e>,
        views: &[View],
        precision: Precision,
        kinds: &[InvariantKind],
        effort: u64,
    ) -> Result<CheckResult<Proof>, Stop> {
        let (engine, query) = (self.engine, &mut case.query);
        let mut selection = Selection::new(engine, views);
        let alone = if kinds.is_empty() { effort } else { effort.min(MAX_ALONE) };
        let mut result = self.refine(None, query, &mut selection, &[], alone)?;
        if !kinds.is_empty() && !matches!(result, CheckResult::Proved(_)) {
            selection = Selection::new(engine, views);
            result = self.refine(None, query, &mut selection, kinds, effort)?;
        }
        if matches!(result, CheckResult::Proved(_)) && !selection.used.is_empty() {
            let named = views.iter().enumerate().map(|(at, view)| pairs::View {
                used: selection.used.contains(&at),
                ..view.named(engine.system)
            });
            case.pairs =
                Some(Pairs { bystanders: precision == Precision::Bystanders, exclusive: named.collect() });
        }
        // Later queries do not use the views.
        self.known.exclusive = Rc::default();
        case.is_stale = true;
        Ok(result)
    }

    /// Adds views until there is a proof, or a potential counterexample that contains no view. All rounds
    /// share `effort`.
    fn refine<'q>(
        &mut self,
        suspect: Option<&'q InteractionFiring>,
        query: &mut Query<'q>,
        selection: &mut Selection<'_>,
        kinds: &[InvariantKind],
        effort: u64,
    ) -> Result<CheckResult<Proof>, Stop>
    where
        'e: 'q,
    {
        let Direct { system, places, grammar, .. } = self.engine;
        let end = self.spent.saturating_add(effort);
        loop {
            self.known.exclusive =
                Rc::new(Exclusive::new(system, places, grammar, selection.views, &selection.used));
            *query = self.query(suspect, query.frame.take_error());
            match self.settle(query, kinds, end - self.spent)? {
                CheckResult::Proved(proof) => {
                    return Ok(CheckResult::Proved(self.minimize_kinds(query, kinds, proof)));
                }
                CheckResult::PotentialCounterexample(tree, marking)
                    if selection.exclude(&tree, &marking, &query.frame.error) => {}
                open => return Ok(open),
            }
        }
    }
}

/// The subset of the exclusive views that is in use.
struct Selection<'a> {
    engine: &'a Direct<'a>,
    views: &'a [View],
    used: BTreeSet<usize>,
    /// The places that cells track for these views.
    watched: FxHashSet<(Relation, (Class, StateId))>,
}

impl<'a> Selection<'a> {
    fn new(engine: &'a Direct<'a>, views: &'a [View]) -> Self {
        Selection { engine, views, used: BTreeSet::new(), watched: FxHashSet::default() }
    }

    /// Returns the positions of the unused views in `marking` that the recognizer can detect.
    fn had_by(&self, tree: &RewritingTree, marking: &TreeMarking) -> Vec<usize> {
        let layout = Layout::new(self.engine.system, tree);
        let is_in = |owner: Owner, state| marking[owner.node][owner.atom] == state;
        let is_had = |view| layout.occurrences(view, is_in).next().is_some() && self.is_detectable(view);
        (0..self.views.len()).filter(|at| !self.used.contains(at) && is_had(&self.views[*at])).collect()
    }

    /// Whether the recognizer can detect a view. Two variables of a rule need not occur together in any join.
    fn is_detectable(&self, view: &View) -> bool {
        let mut productions = self.engine.grammar.productions.iter();
        view.relation != Relation::Bound || productions.any(|production| slots(production, view).is_some())
    }

    /// Returns the additional places that cells would have to track for a view.
    fn unwatched(&self, view: &View) -> Vec<(Class, StateId)> {
        if view.relation == Relation::Bound || view.places.len() == 1 {
            return Vec::new();
        }
        view.places.iter().copied().filter(|&place| !self.watched.contains(&(view.relation, place))).collect()
    }

    /// Selects the cheapest view that occurs in a marking, and all views that then add no cost. Returns
    /// `false` if no view occurs.
    fn exclude(&mut self, tree: &RewritingTree, marking: &TreeMarking, error: &ErrorAutomaton) -> bool {
        // States that the error counts are tracked anyway, and probably occur in all potential
        // counterexamples.
        let cost = |&at: &usize| {
            let new = self.unwatched(&self.views[at]);
            let foreign = new.iter().filter(|(class, state)| !error.counts(class.component, *state)).count();
            (foreign, self.views[at].places.len(), new.len())
        };
        let Some(best) = self.had_by(tree, marking).into_iter().min_by_key(cost) else { return false };
        let chosen = &self.views[best];
        self.watched.extend(self.unwatched(chosen).into_iter().map(|place| (chosen.relation, place)));
        for (at, view) in self.views.iter().enumerate() {
            let is_free = match view.relation {
                Relation::Bound => chosen.relation == Relation::Bound && self.is_detectable(view),
                _ => view.places.len() < 3 && self.unwatched(view).is_empty(),
            };
            if is_free || at == best {
                self.used.insert(at);
            }
        }
        true
    }
}
