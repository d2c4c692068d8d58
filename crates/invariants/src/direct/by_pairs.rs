//! Proofs by pairs: the question is put again and again, each time without an exclusive view of the last candidate.
//!
//! Every place that the [recognizer](super::exclusive) watches may double the number of cells, so of the views
//! that [`pairs`](crate::pairs) finds only those are used that a candidate asks for, and those that cost nothing
//! more. Each table is tried alone first, then with sets.

mod rounds;

use std::collections::BTreeSet;
use std::rc::Rc;

use rustc_hash::FxHashSet;

use paramcheck_certificate::data::Proof;
use paramcheck_certificate::data::pairs::{self, Pairs};
use paramcheck_model::component::StateId;
use paramcheck_model::tree::{RewritingTree, TreeMarking};
use paramcheck_text::limits::Stop;

use super::cases::{Candidate, Case};
use super::error::ErrorAutomaton;
use super::exclusive::{Exclusive, slots};
use super::{Direct, Learner, Query, Session};
use crate::firing::InteractionFiring;
use crate::kind::InvariantKind;
use crate::pairs::Precision;
use crate::pairs::view::{Class, Layout, Owner, Relation, View};
use crate::strategy::CheckResult;

/// How many looks at a table take about as long as a join.
const LOOKS_PER_JOIN: u64 = 10;
/// The effort for a table, however little or much is given to the question.
const MIN_LOOKS: u64 = 3_000_000;
const MAX_LOOKS: u64 = 100_000_000;
/// How many joins a table may take alone, if there are sets to try it with.
const MAX_ALONE: u64 = 100_000;

impl Session<'_, '_> {
    /// See [`Prover::ask_with_pairs`](crate::strategy::Prover::ask_with_pairs).
    pub(super) fn by_pairs(
        &mut self,
        precision: Precision,
        kinds: &[InvariantKind],
        effort: u64,
        known: Option<&Candidate>,
    ) -> Result<CheckResult<Proof>, Stop> {
        let engine = self.learner.engine;
        let effort = effort.min(engine.max_effort);
        let Some(views) = self.table(precision, effort)? else { return Ok(CheckResult::Exhausted) };
        let known =
            known.filter(|(tree, marking)| Selection::new(engine, &views).had_by(tree, marking).is_empty());
        self.for_each_case(|learner, case| {
            match known.filter(|&known| case.candidate.as_ref() == Some(known)) {
                Some((tree, marking)) => Ok(CheckResult::Candidate(tree.clone(), marking.clone())),
                None => learner.by_views(case, &views, precision, kinds, effort),
            }
        })
    }

    /// The exclusive views, if they are found with an effort like that of so many joins.
    fn table(&mut self, precision: Precision, joins: u64) -> Result<Option<Rc<[View]>>, Stop> {
        if !self.tables.contains_key(&precision) {
            let looks = looks(joins);
            let Direct { system, memory, .. } = self.learner.engine;
            let views = memory.table(system, precision, looks, self.learner.budget)?;
            self.tables.extend(views.map(|views| (precision, views)));
        }
        Ok(self.tables.get(&precision).cloned())
    }
}

/// The effort for a table, where a question has so many joins.
fn looks(joins: u64) -> u64 {
    joins.saturating_mul(LOOKS_PER_JOIN).clamp(MIN_LOOKS, MAX_LOOKS)
}

impl<'e> Learner<'e, '_> {
    /// Tries to prove a case of the error for the markings without these exclusive views.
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
        // Later questions do without pairs.
        self.known.exclusive = Rc::default();
        case.is_stale = true;
        Ok(result)
    }

    /// Uses more views until there is a proof, or a candidate that has none. All rounds share the effort.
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
                CheckResult::Candidate(tree, marking)
                    if selection.exclude(&tree, &marking, &query.frame.error) => {}
                open => return Ok(open),
            }
        }
    }
}

/// Which of the exclusive views are used.
struct Selection<'a> {
    engine: &'a Direct<'a>,
    views: &'a [View],
    used: BTreeSet<usize>,
    /// The places that cells remember for them.
    watched: FxHashSet<(Relation, (Class, StateId))>,
}

impl<'a> Selection<'a> {
    fn new(engine: &'a Direct<'a>, views: &'a [View]) -> Self {
        Selection { engine, views, used: BTreeSet::new(), watched: FxHashSet::default() }
    }

    /// The positions of the views that a marking has, and that could be used as well.
    fn had_by(&self, tree: &RewritingTree, marking: &TreeMarking) -> Vec<usize> {
        let layout = Layout::new(self.engine.system, tree);
        let is_in = |owner: Owner, state| marking[owner.node][owner.atom] == state;
        let is_had = |view| layout.occurrences(view, is_in).next().is_some() && self.is_in_sight(view);
        (0..self.views.len()).filter(|at| !self.used.contains(at) && is_had(&self.views[*at])).collect()
    }

    /// Whether the recognizer can see a view: two variables of a rule need not meet in any join.
    fn is_in_sight(&self, view: &View) -> bool {
        let mut productions = self.engine.grammar.productions.iter();
        view.relation != Relation::Bound || productions.any(|production| slots(production, view).is_some())
    }

    /// The places that cells would have to remember for a view, and do not yet.
    fn unwatched(&self, view: &View) -> Vec<(Class, StateId)> {
        if view.relation == Relation::Bound || view.places.len() == 1 {
            return Vec::new();
        }
        view.places.iter().copied().filter(|&place| !self.watched.contains(&(view.relation, place))).collect()
    }

    /// Uses the cheapest view that a marking has, and all that are free then; false if it has none.
    fn exclude(&mut self, tree: &RewritingTree, marking: &TreeMarking, error: &ErrorAutomaton) -> bool {
        // What the error counts is remembered anyway, and is likely to be what all candidates have.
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
                Relation::Bound => chosen.relation == Relation::Bound && self.is_in_sight(view),
                _ => view.places.len() < 3 && self.unwatched(view).is_empty(),
            };
            if is_free || at == best {
                self.used.insert(at);
            }
        }
        true
    }
}
