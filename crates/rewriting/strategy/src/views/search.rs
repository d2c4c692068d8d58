//! The view of a problem as its instances: bounded searches for a counterexample.

use std::ops::RangeInclusive;

use itertools::Itertools;
use paramcheck_base::index::Idx;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_checker::verifiers::Verifier;
use paramcheck_interface::{Bug, Options, PropertyId, Reason, Unknown};
use paramcheck_rewriting_protocol::model::build::truth;
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::encoded::{Finder, Violated, Wanted};
use paramcheck_rewriting_search::enumeration::Enumeration;
use paramcheck_rewriting_search::fairness::strongest;
use paramcheck_rewriting_search::random::family::Family;
use paramcheck_rewriting_search::random::shrink;
use paramcheck_rewriting_search::safety::not_built;
use paramcheck_rewriting_search::sizes::{
    MAJORITY_COUNT, counts_of, is_within, leaves_room, telling_instances, types_with_thresholds,
};
use paramcheck_rewriting_search::starts::Starts;
use paramcheck_rewriting_search::subject::Invalid;
use paramcheck_rewriting_search::sweep::{Query, Sweep, Unsearched};
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, try_unfold};

use crate::facts::Draft;
use crate::table::MethodId;
use crate::task::{Target, Task};
use crate::tuning::novelty::LEVELS;
use crate::tuning::search::{SHORTENING_PARTS, SHORTENING_WORK};
use crate::turn::Ending;
use crate::views::Problem;
use crate::work::{INSTANCES, metered};
use crate::{Status, Tuning};

/// The budget checks that a search gets besides one for each state. They bound the work that states do not reflect, such
/// as rejected initial values, and steps with very many outcomes.
const LEAST_CHECKS: u64 = 3_000;

/// The work of IC3 that counts as one state, in the unit of the symbolic engines.
const IC3_WORK_PER_STATE: u64 = 100;

/// The result of the search of one instance.
pub(crate) type Searched = Result<Status<(), Violated, ()>, Ending>;

/// The number of steps beyond which such a search would hardly get far enough.
const MAX_SHORTENED_STEPS: usize = 2_000;

/// The allowance of [`Problem::survey`], in states.
const SURVEY_STATES: usize = 1_000;

/// The number of components of each type that most bugs need.
const USUAL_COUNT: usize = 2;

impl<'s> Problem<'s> {
    /// Returns the search for a counterexample to `task`, under the fairness levels that are not refuted yet.
    pub(crate) fn query(&self, task: &Task<'_>) -> Query<'s> {
        let mut query = Query::with_all_levels(self.subject, task.id);
        while let [weakest, _, ..] = &query.assumptions[..]
            && task.refuted_levels.contains_key(&strongest(weakest))
        {
            query.assumptions.remove(0);
        }
        query
    }

    /// Searches `instances`, at the cost of at most this many `states`.
    fn search(
        &self,
        instances: Enumeration<'_>,
        queries: &mut [Query<'_>],
        states: usize,
        draft: &mut Draft<'_>,
        budget: &Budget,
    ) -> Result<(), Invalid> {
        // With one thread, the work ends at the same point on every machine.
        let sweep = self.sweep(1);
        let states = states.min(self.tuning.sweep_states());
        let seen = draft.observations();
        metered(budget, INSTANCES, |budget| {
            let checks = LEAST_CHECKS.saturating_add(states as u64);
            budget.bounded(checks, |budget| sweep.pass(instances, Some(states), queries, seen, budget))
        })?;

        for gap in queries.iter_mut().filter_map(|query| query.gap.as_mut()) {
            if gap.why.reason == Reason::WorkLimit && budget.work.left() > 0 {
                gap.why = Unknown::state_limit(states);
            }
        }
        Ok(())
    }

    /// Returns the settings of a search with this many `threads`.
    pub(crate) fn sweep(&self, threads: usize) -> Sweep<'s> {
        let Tuning { sweep_states, memory, reduction, seed, .. } = self.tuning;
        let reduction = reduction.as_deref();
        let options = Options {
            max_states: *sweep_states,
            memory: *memory,
            reduction,
            seed: *seed,
            threads,
            ..Options::default()
        };
        Sweep { subject: self.subject, options, is_selected: false }
    }

    /// Searches the instances whose number of components is in `sizes`.
    pub(crate) fn search_sizes(
        &self,
        sizes: RangeInclusive<usize>,
        queries: &mut [Query<'_>],
        states: usize,
        draft: &mut Draft<'_>,
        budget: &Budget,
    ) -> Result<(), Invalid> {
        let signature = self.subject.signature(queries.iter().map(|query| query.goal));
        let instances = Enumeration::new(self.subject.architecture(), sizes, signature);
        self.search(instances.with_initial_values(), queries, states, draft, budget)
    }

    /// Returns the totals that the search for `task` has not covered yet.
    pub(crate) fn unexplored(&self, task: &Task<'_>) -> RangeInclusive<usize> {
        let (first, last) = self.sizes().into_inner();
        first.max(task.explored.up_to_size + 1)..=last
    }

    /// Searches one instance exhaustively, at the cost of at most this many `states`.
    pub(crate) fn search_tree(
        &self,
        tree: &RewritingTree,
        queries: &mut [Query<'_>],
        states: usize,
        draft: &mut Draft<'_>,
        budget: &Budget,
    ) -> Result<(), Invalid> {
        let system = self.subject.architecture();
        let Ok(net) = &try_unfold(system, tree, MAX_TRANSITIONS, budget) else {
            for query in queries {
                query.gap = Some(Unsearched { why: Unknown::state_limit(states), size: tree.size() });
            }
            return Ok(());
        };
        self.search(Enumeration::one(system, net), queries, states, draft, budget)
    }

    /// Like [`Problem::search_tree`], for one property.
    pub(crate) fn search_instance(
        &self,
        tree: &RewritingTree,
        mut query: Query<'s>,
        states: usize,
        draft: &mut Draft<'_>,
        budget: &Budget,
    ) -> Searched {
        self.search_tree(tree, std::slice::from_mut(&mut query), states, draft, budget)?;
        Ok(match query.result {
            Some(violated) => Status::Violated(violated?),
            None if query.is_open() => Status::Proved(()),
            None => Status::Unknown(()),
        })
    }

    /// Decides a safety property in one instance with IC3, at the cost of at most this many `states`.
    pub(crate) fn run_ic3(
        &self,
        tree: &RewritingTree,
        target: Target<'_>,
        states: usize,
        draft: &mut Draft<'_>,
        budget: &Budget,
    ) -> Searched {
        let Ok(net) = &try_unfold(self.subject.architecture(), tree, MAX_TRANSITIONS, budget) else {
            return Ok(Status::Unknown(()));
        };
        if draft.seen().grounding_failure(self.subject, net).is_some() {
            return Ok(Status::Unknown(()));
        }

        let max_work = Some((states as u64).saturating_mul(IC3_WORK_PER_STATE));
        let options = Options { max_work, ..self.sweep(1).options };
        let verifier = Verifier::new("ic3", &options).map_err(Bug::new)?;
        let wanted = Wanted { property: target.property, violation: target.violation() };
        metered(budget, INSTANCES, |budget| self.search_symbolically(net, wanted, &verifier, draft, budget))
    }

    fn search_symbolically(
        &self,
        net: &Net,
        wanted: Wanted<'_>,
        verifier: &Verifier<'_>,
        draft: &mut Draft<'_>,
        budget: &Budget,
    ) -> Searched {
        let encoded = match self.subject.encode_steps(net, wanted.violation, budget) {
            Ok(encoded) => encoded,
            Err(reason) => {
                draft.observations().record_failure(self.subject, net, &not_built(reason));
                return Ok(Status::Unknown(()));
            }
        };

        Ok(
            match encoded.run_verifier(verifier, self.subject.architecture().name(), wanted, budget).status? {
                Status::Proved(_) if !encoded.may_fault_initially(budget) => Status::Proved(()),
                Status::Violated(found) => Status::Violated(Violated { finder: Finder::Heuristic, ..found }),
                Status::Proved(_) | Status::Unknown(_) => Status::Unknown(()),
            },
        )
    }

    /// Returns the instances in which bugs tend to show first, unless they are known to have none.
    pub(crate) fn telling_instances(&self, task: &Task<'_>) -> Vec<RewritingTree> {
        let mut trees = telling_instances(self.subject.protocol, USUAL_COUNT);
        for tree in &mut trees {
            *tree = self.subject.architecture().with_initial_values(tree);
        }
        trees.retain(|tree| !task.is_cleared(tree));
        trees
    }

    /// Returns the instance that the user should check next: the first of those for deep bugs that no search has finished.
    /// It prefers one with at least [`MAJORITY_COUNT`] components of each type whose number a step or an assumption reads.
    pub fn next_instance(&self, task: &Task<'_>) -> Option<RewritingTree> {
        let system = self.subject.architecture();
        let is_below = |tree: &RewritingTree, cleared: &RewritingTree| {
            system.strip_bounds(tree) == system.strip_bounds(cleared)
                && is_within(&system.bounds(tree), &system.bounds(cleared))
        };
        let is_open = |tree: &RewritingTree| {
            !task.is_cleared(tree) && !task.cleared.iter().any(|cleared| is_below(tree, cleared))
        };

        let family = Family::new(self.subject)?;
        let random = &mut Random::new(self.tuning.seed);
        let counted = types_with_thresholds(self.subject.protocol);
        let mut first = None;
        // No search gets to the last level, so a model that grows always has an open instance.
        for tree in (0..LEVELS).chain([2 * LEVELS]).flat_map(|level| family.telling(level as usize, random)) {
            let bounds = system.capped(system.beyond_constants(system.bounds(&tree)));
            let tree = system.rebounded(&tree, &bounds);
            if is_open(&tree) {
                let counts = counts_of(system, &tree);
                if counted.iter().all(|ty| counts[ty.index()] >= MAJORITY_COUNT) {
                    return Some(tree);
                }
                first.get_or_insert(tree);
            }
        }
        first
    }

    /// Returns the smallest counterexample within reach, which may be the one that was `found`.
    ///
    /// After shrinking, exhaustive searches look for a smallest instance and a shortest run. Their work is in proportion to the
    /// work that has found the counterexample.
    pub(crate) fn shrunk(
        &self,
        id: PropertyId,
        found: Violated,
        draft: &mut Draft<'_>,
        budget: &Budget,
    ) -> Result<Violated, Ending> {
        let task = draft.task(id);
        let query = self.query(task);
        let mut best = shrink::shrunk(self.subject, task.goal, found, budget);
        let mut first_open = *self.unexplored(task).start();
        if best.run.length() > MAX_SHORTENED_STEPS || self.tuning.skips(MethodId::SmallInstances.own_name()) {
            return Ok(best.beyond(first_open));
        }

        // The verdict is known, so these searches have an allowance of their own.
        let [least, most] = SHORTENING_WORK;
        let proportional = (draft.task(id).work() / SHORTENING_PARTS).clamp(least, most);
        let work = if self.tuning.sweep_states.is_some() { u64::MAX } else { proportional };
        let size = best.net.tree().size();
        if self.sizes().contains(&size) {
            let mut queries = [query.clone()];
            self.search_sizes(first_open..=size, &mut queries, usize::MAX, draft, &budget.with_work(work))?;

            let [Query { result, gap, .. }] = queries;
            if let Some(smallest) = result {
                return Ok(smallest?);
            }
            first_open = gap.map_or(size, |gap| gap.size);
        }

        if !best.finder.is_exhaustive()
            && let Status::Violated(shortest) =
                self.search_instance(best.net.tree(), query, usize::MAX, draft, &budget.with_work(work))?
        {
            best = shortest;
        }
        Ok(best.beyond(first_open))
    }

    /// Searches the smallest instances for no property, unless a method has done so. This finds an initial state, and
    /// the runtime errors in `init`.
    pub(crate) fn survey(&self, draft: &mut Draft<'_>, budget: &Budget) -> Result<(), Invalid> {
        if !draft.seen().starts.is_sought && self.subject.trivial.is_none() {
            let never = Goal::Safety(Violation::Condition(truth(false)));
            let instances =
                Enumeration::new(self.subject.architecture(), self.sizes(), self.subject.signature([]));
            self.search(
                instances,
                &mut [Query::new(&self.subject.properties[0], &never)],
                SURVEY_STATES,
                draft,
                budget,
            )?;
        }
        self.seek_start(draft, budget);
        Ok(())
    }

    /// Returns the largest instance that has an initial state but no counterexample, beyond the search in order of size.
    pub fn largest_cleared<'t>(&self, task: &'t Task<'_>, budget: &Budget) -> Option<&'t RewritingTree> {
        let budget = &budget.for_evidence();
        let beyond = task.cleared.iter().filter(|tree| tree.size() > task.explored.up_to_size);
        let system = self.subject.architecture();
        for tree in beyond.sorted_by_key(|tree| (system.strip_bounds(tree).size(), tree.size())).rev() {
            if !leaves_room(system, &counts_of(system, tree)) {
                continue;
            }

            let net = try_unfold(system, tree, MAX_TRANSITIONS, budget).ok()?;
            let mut starts = Starts::default();
            if starts.probe(self.subject, &net, budget).is_ok() && starts.smallest_nonvacuous.is_some() {
                return Some(tree);
            }
        }
        None
    }

    /// Asks the SAT solver for an initial state, unless one is known. Only the first call has an effect.
    pub(crate) fn seek_start(&self, draft: &mut Draft<'_>, budget: &Budget) {
        if draft.seen().starts.is_sought {
            return;
        }
        let starts = &mut draft.observations().starts;
        starts.is_sought = true;
        if !starts.has_start(self.subject.protocol) {
            starts.find(self.subject, self.sizes(), budget);
        }
    }
}
