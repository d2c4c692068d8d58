//! The view of a problem as its instances: bounded searches for a counterexample.

use std::ops::RangeInclusive;

use itertools::Itertools;
use paramcheck_base::index::IndexVec;
use paramcheck_base::limits::Budget;
use paramcheck_checker::verdict::simulation::simulate;
use paramcheck_checker::verifiers::Verifier;
use paramcheck_interface::{Bug, Failure, Options, Reason, Unknown};
use paramcheck_rewriting_protocol::instance::Representation;
use paramcheck_rewriting_protocol::model::build::truth;
use paramcheck_rewriting_protocol::property::{Goal, Violation};
use paramcheck_rewriting_protocol::temporal::Assumption;
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, try_unfold};

use crate::fairness::strongest;
use crate::instances::encoded::{Finder, Violated, Wanted};
use crate::instances::enumeration::Enumeration;
use crate::instances::ground;
use crate::instances::interned::InternedSpace;
use crate::instances::safety::not_built;
use crate::instances::sizes::{counts_of, is_within, leaves_room, telling_instances};
use crate::instances::starts::Starts;
use crate::instances::sweep::{Query, Sweep, Unsearched};
use crate::subject::Invalid;
use crate::task::{Ending, Task};
use crate::views::Problem;
use crate::work::{INSTANCES, metered};
use crate::{Status, Tuning};

/// The budget checks that a search gets besides one for each state. They bound the work that states do not reflect, such
/// as rejected initial values, and steps with very many outcomes.
const LEAST_CHECKS: u64 = 3_000;

/// An engine for one instance. All but the first are only for safety properties.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Probe {
    Exhaustive,
    RandomRuns,
    Ic3,
}

/// The work of random runs and of IC3 that counts as one state, in the unit of the symbolic engines.
const RANDOM_WORK_PER_STATE: u64 = 4;
const IC3_WORK_PER_STATE: u64 = 100;

/// The length and the maximum number of the random runs of an interned instance.
const WALK_STEPS: usize = 100;
const MAX_WALKS: u64 = 100;

/// The result of the search of one instance.
pub(crate) type Searched = Result<Status<(), Violated, ()>, Ending>;

/// The default work limit of each search for a smaller counterexample, in states.
const SHORTENING_STATES: usize = 50_000;

/// The default work of the first of them, which goes in order of size. That is about a turn of `search`.
const SHORTENING_WORK: u64 = 1_500;

/// The allowance of [`Problem::survey`], in states.
const SURVEY_STATES: usize = 1_000;

/// The number of components of each type that most bugs need.
pub(crate) const USUAL_COUNT: usize = 2;

impl<'s> Problem<'s> {
    /// Returns the search for a counterexample to `task`, under the fairness levels that are not refuted yet.
    pub(crate) fn query(&self, task: &Task<'_>) -> Query<'s> {
        let mut query = Query::with_all_levels(self.subject, task.id);
        while let [Assumption::PerAction(weakest), _, ..] = &query.assumptions[..]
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
        budget: &Budget,
    ) -> Result<(), Invalid> {
        // With one thread, the work ends at the same point on every machine.
        let sweep = self.sweep(1);
        let states = states.min(self.tuning.sweep_states());
        let seen = &mut self.seen.borrow_mut();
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
        budget: &Budget,
    ) -> Result<(), Invalid> {
        let signature = self.subject.signature(queries.iter().map(|query| query.goal));
        let instances = Enumeration::new(self.subject.architecture(), sizes, signature);
        self.search(instances.with_initial_values(), queries, states, budget)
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
        query: &mut Query<'_>,
        states: usize,
        budget: &Budget,
    ) -> Result<(), Invalid> {
        let system = self.subject.architecture();
        let Ok(net) = &try_unfold(system, tree, MAX_TRANSITIONS, budget) else {
            query.gap = Some(Unsearched { why: Unknown::state_limit(states), size: tree.size() });
            return Ok(());
        };
        self.search(Enumeration::one(system, net), std::slice::from_mut(query), states, budget)
    }

    /// Like [`Problem::search_tree`], with a choice of the engine.
    pub(crate) fn search_instance(
        &self,
        tree: &RewritingTree,
        mut query: Query<'s>,
        states: usize,
        probe: Probe,
        budget: &Budget,
    ) -> Searched {
        let (engine, work_per_state) = match probe {
            Probe::RandomRuns => ("random", RANDOM_WORK_PER_STATE),
            Probe::Ic3 => ("ic3", IC3_WORK_PER_STATE),
            Probe::Exhaustive => {
                self.search_tree(tree, &mut query, states, budget)?;
                return Ok(match query.result {
                    Some(violated) => Status::Violated(violated?),
                    None if query.is_open() => Status::Proved(()),
                    None => Status::Unknown(()),
                });
            }
        };

        let system = self.subject.architecture();
        let Ok(net) = &try_unfold(system, tree, MAX_TRANSITIONS, budget) else {
            return Ok(Status::Unknown(()));
        };

        let states = states.min(self.tuning.sweep_states()) as u64;
        let is_flat = matches!(Representation::of(self.subject.protocol, net), Representation::Flat)
            && self.seen.borrow().grounding_failure(self.subject, net).is_none();
        if probe == Probe::RandomRuns && self.subject.can_intern() && !is_flat {
            return metered(budget, INSTANCES, |budget| self.walk(net, query.goal, states, budget));
        }

        let options =
            Options { max_work: Some(states.saturating_mul(work_per_state)), ..self.sweep(1).options };
        let verifier = Verifier::new(engine, &options).map_err(Bug::new)?;
        metered(budget, INSTANCES, |budget| self.search_symbolically(net, &query, &verifier, budget))
    }

    /// Takes random runs of an interned instance, with up to this number of `steps` in all.
    fn walk(&self, net: &Net, goal: &Goal, steps: u64, budget: &Budget) -> Searched {
        let instance = self.subject.represented(net, Some(Representation::interned()), budget);
        let (Goal::Safety(violation), Ok(instance)) = (goal, &instance) else {
            return Ok(Status::Unknown(()));
        };
        let mut space = InternedSpace { instance, tasks: IndexVec::new(), budget };
        let id = space.tasks.push(ground::Task::Safety(violation.clone()));

        let options = Options {
            simulate: Some(steps.div_ceil(WALK_STEPS as u64).min(MAX_WALKS)),
            max_steps: Some(WALK_STEPS),
            ..self.sweep(1).options
        };
        let finding = simulate(&space, &[id], None, &options, budget)
            .map_err(|why| Bug::new(Failure::from(why)))?
            .remove(0);
        Ok(match finding.status? {
            Status::Violated(found) => Status::Violated(Violated { finder: Finder::Heuristic, ..found }),
            Status::Proved(_) | Status::Unknown(_) => Status::Unknown(()),
        })
    }

    fn search_symbolically(
        &self,
        net: &Net,
        query: &Query<'s>,
        verifier: &Verifier<'_>,
        budget: &Budget,
    ) -> Searched {
        let Goal::Safety(violation) = query.goal else { return Ok(Status::Unknown(())) };
        if self.seen.borrow().grounding_failure(self.subject, net).is_some() {
            return Ok(Status::Unknown(()));
        }
        let encoded = match self.subject.encode_steps(net, violation, budget) {
            Ok(encoded) => encoded,
            Err(reason) => {
                self.seen.borrow_mut().record_failure(self.subject, net, &not_built(reason));
                return Ok(Status::Unknown(()));
            }
        };

        let wanted = Wanted { property: query.property, violation };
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

    /// Returns the instance that the user should check next, by sizes per type.
    pub fn next_instance(&self, task: &Task<'_>) -> Option<RewritingTree> {
        let protocol = self.subject.protocol;
        let explored = task.explored.up_to_size / protocol.architecture.types.len().max(1);
        let counts = [USUAL_COUNT, USUAL_COUNT + 1, explored + 1].into_iter();
        let system = &protocol.architecture;
        let raised = |tree| {
            let bounds = system.beyond_constants(system.bounds(&tree));
            system.with_initial_values(&system.rebounded(&tree, &bounds))
        };
        let is_below = |tree: &RewritingTree, cleared: &RewritingTree| {
            system.strip_bounds(tree) == system.strip_bounds(cleared)
                && is_within(&system.bounds(tree), &system.bounds(cleared))
        };

        let mut trees = counts.flat_map(|count| telling_instances(protocol, count)).unique().collect_vec();
        // Some actions need two components of a type, which the least instance lacks.
        if trees.len() > 1 && !self.has_enabled_all_actions(&trees[0]) {
            trees.remove(0);
        }
        trees.into_iter().map(raised).find(|tree| {
            !task.is_cleared(tree) && !task.cleared.iter().any(|cleared| is_below(tree, cleared))
        })
    }

    /// Whether the searches have seen each action enabled with no more components than `tree` has, whatever the bounds.
    fn has_enabled_all_actions(&self, tree: &RewritingTree) -> bool {
        let system = self.subject.architecture();
        let types = system.types.len() - system.bounded.len();
        let limits = counts_of(system, tree);
        let seen = self.seen.borrow();
        self.subject.protocol.actions.enumerate().all(|(id, action)| {
            action.is_switched_off()
                || seen.enabling_sizes(id).any(|counts| is_within(&counts[..types], &limits[..types]))
        })
    }

    /// Returns the best counterexample within reach, which may be the one that was `found`.
    pub(crate) fn shortened(
        &self,
        task: &Task<'_>,
        found: Violated,
        budget: &Budget,
    ) -> Result<Violated, Ending> {
        let smaller = self.smaller_counterexample(task, found.net.tree(), budget)?;
        Ok(smaller.unwrap_or_else(|| found.beyond(*self.unexplored(task).start())))
    }

    /// Searches for a counterexample in fewer components than `tree`, or else for a shortest one in that instance.
    pub(crate) fn smaller_counterexample(
        &self,
        task: &Task<'_>,
        tree: &RewritingTree,
        budget: &Budget,
    ) -> Result<Option<Violated>, Ending> {
        // The verdict is known, so this has an allowance of its own.
        let budget = &budget.with_work(u64::MAX);
        let states = self.tuning.sweep_states.unwrap_or(SHORTENING_STATES);
        let work = if self.tuning.sweep_states.is_some() { u64::MAX } else { SHORTENING_WORK };

        let mut queries = [self.query(task)];
        let sizes = *self.unexplored(task).start()..=tree.size();
        budget.bounded(work, |budget| self.search_sizes(sizes, &mut queries, states, budget))?;
        let [Query { result: None, gap, .. }] = queries else {
            return Ok(queries[0].result.take().transpose()?);
        };

        // Without a gap, the bounds of `tree` are too large to count toward its size.
        let first_open = gap.map_or(0, |gap| gap.size);
        let smaller = self.instances_below(task, tree, first_open);
        for other in &smaller {
            let share = states / 5 / smaller.len();
            for probe in [Probe::Exhaustive, Probe::RandomRuns, Probe::Ic3] {
                match self.search_instance(other, self.query(task), share, probe, budget)? {
                    Status::Violated(violated) => return Ok(Some(violated.beyond(first_open))),
                    Status::Proved(()) => break,
                    Status::Unknown(()) => {}
                }
            }
        }

        let mut query = self.query(task);
        self.search_tree(tree, &mut query, states, budget)?;
        Ok(query.result.transpose()?.map(|violated| violated.beyond(first_open)))
    }

    /// Returns the telling instances whose size is at least `least`, but less than that of `tree`. They have their own
    /// bounds, or those of `tree`.
    fn instances_below(&self, task: &Task<'_>, tree: &RewritingTree, least: usize) -> Vec<RewritingTree> {
        let system = self.subject.architecture();
        let mut trees = self.telling_instances(task);
        if !system.bounded.is_empty() {
            for other in (1..=USUAL_COUNT).flat_map(|count| telling_instances(self.subject.protocol, count)) {
                trees.push(system.rebounded(&other, &system.bounds(tree)));
            }
        }

        trees.retain(|other| (least..tree.size()).contains(&other.size()));
        trees.into_iter().unique().collect()
    }

    /// Searches the smallest instances for no property, unless a method has done so. This finds an initial state, and
    /// the runtime errors in `init`.
    pub(crate) fn survey(&self, budget: &Budget) -> Result<(), Invalid> {
        if !self.has_sought_start.get() && self.subject.trivial.is_none() {
            let never = Goal::Safety(Violation::Condition(truth(false)));
            let instances =
                Enumeration::new(self.subject.architecture(), self.sizes(), self.subject.signature([]));
            self.search(
                instances,
                &mut [Query::new(&self.subject.properties[0], &never)],
                SURVEY_STATES,
                budget,
            )?;
        }
        self.seek_start(budget);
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
    pub(crate) fn seek_start(&self, budget: &Budget) {
        let starts = &mut self.seen.borrow_mut().starts;
        if !self.has_sought_start.replace(true) && !starts.has_start(self.subject.protocol) {
            starts.find(self.subject, self.sizes(), budget);
        }
    }

    /// Whether the search for an initial state has succeeded.
    pub(crate) fn has_found_start(&self) -> bool {
        self.has_sought_start.get() && !self.lacks_start()
    }

    /// Whether the search for an initial state has failed, so that a proof does not count yet.
    pub fn lacks_start(&self) -> bool {
        self.has_sought_start.get() && !self.seen.borrow().starts.has_start(self.subject.protocol)
    }
}
