//! Searches small instances by novelty, for the bugs that need one exact scenario of many steps.
//!
//! It is not known which instance has the bug: a majority needs three servers, but two make a smaller search. So all searches
//! are kept, and the one that has had the least work goes on. The instances come in [levels](Family::telling) of growing size,
//! and a higher level gets less work.

use itertools::Itertools;
use log::debug;
use paramcheck_base::limits::Budget;
use paramcheck_base::random::Random;
use paramcheck_interface::{PropertyId, Reason, Unknown};
use paramcheck_rewriting_rules::tree::RewritingTree;
use paramcheck_rewriting_search::enumeration::not_enumerated;
use paramcheck_rewriting_search::random::family::Family;
use paramcheck_rewriting_search::sizes::counts_of;
use paramcheck_rewriting_search::sweep::kept::KeptSearch;
use paramcheck_rewriting_unfolding::unfold::{MAX_TRANSITIONS, try_unfold};
use rustc_hash::FxHashSet;

use super::JointMethod;
use super::swarm::{allowance, ending};
use crate::Status;
use crate::facts::{Draft, Fact};
use crate::task::{Target, Task};
use crate::tuning::novelty::{
    LEVEL_FACTOR, LEVELS, MEMORY, MIN_SLICE, SLICE_PARTS, SUSPECT_LEVEL, USUAL_PARTS,
};
use crate::turn::{Attempt, Ending};
use crate::views::Problem;
use crate::work::{INSTANCES, metered};

/// Starts the searches. Each serves all open properties.
pub(crate) fn start<'p, 's>(problem: &'p Problem<'s>) -> JointMethod<'p, 's> {
    let mut searches = None;
    Box::new(move |due, draft, turn| {
        let mut work = allowance(problem, draft, turn)?;
        let searches = searches.get_or_insert_with(|| Searches::new(problem));
        let searches = searches.as_mut().ok_or(Ending::Exhausted)?;

        let suspects = due.iter().flat_map(|target| &draft.task(target.id).suspects);
        for tree in suspects.sorted_by_key(|tree| tree.size()) {
            searches.add(tree.clone(), SUSPECT_LEVEL);
        }

        if !turn.is_unlimited && !due.iter().any(|target| is_not_inductive(draft.task(target.id))) {
            work = (searches.spent.saturating_add(work) / USUAL_PARTS).saturating_sub(searches.spent);
        }

        let mut attempts = vec![Err(ending(problem, turn)); due.len()];
        turn.budget.bounded(work, |budget| searches.resume(due, draft, &mut attempts, budget))?;
        Ok(attempts)
    })
}

/// Whether some step violates a property from a state that satisfies all invariants, so that it may well be false.
fn is_not_inductive(task: &Task<'_>) -> bool {
    task.counterexample_to_induction().is_some_and(|found| found.step.is_some())
}

/// The searches of one problem.
struct Searches<'p, 's> {
    problem: &'p Problem<'s>,
    family: Family<'s>,
    random: Random,
    /// The number of levels whose instances have been added.
    levels: u32,
    /// All instances that have been added.
    known: FxHashSet<RewritingTree>,
    /// Those that have been neither finished nor given up.
    open: Vec<Open<'s>>,
    /// The work of all slices.
    spent: u64,
}

/// An instance that may still have a counterexample.
struct Open<'s> {
    tree: RewritingTree,
    level: u32,
    /// The work that it has had.
    work: u64,
    search: Option<KeptSearch<'s>>,
}

/// Returns the key by which the next instance is chosen, the least first.
fn rank(work: u64, level: u32) -> u128 {
    u128::from(work + MIN_SLICE).saturating_mul(u128::from(LEVEL_FACTOR).saturating_pow(level))
}

/// Whether the end of a slice or of the whole run has stopped a search, which can then go on.
fn is_pause(why: &Unknown) -> bool {
    matches!(why.reason, Reason::WorkLimit | Reason::TimeLimit | Reason::Interrupted)
}

impl<'p, 's> Searches<'p, 's> {
    fn new(problem: &'p Problem<'s>) -> Option<Self> {
        let family = Family::new(problem.subject)?;
        let random = Random::new(problem.tuning.seed);
        Some(Searches {
            problem,
            family,
            random,
            levels: 0,
            known: FxHashSet::default(),
            open: Vec::new(),
            spent: 0,
        })
    }

    fn add(&mut self, tree: RewritingTree, level: u32) {
        if self.known.insert(tree.clone()) {
            self.open.push(Open { tree, level, work: 0, search: None });
        }
    }

    /// Returns the position of the instance whose slice it is, unless none is left.
    fn next(&mut self) -> Option<usize> {
        loop {
            let next = self.open.iter().position_min_by_key(|open| rank(open.work, open.level));
            let least = next.map(|next| rank(self.open[next].work, self.open[next].level));
            if self.levels == LEVELS || least.is_some_and(|least| least <= rank(0, self.levels)) {
                return next;
            }

            for tree in self.family.telling(self.levels as usize, &mut self.random) {
                self.add(tree, self.levels);
            }
            self.levels += 1;
        }
    }

    /// Gives slices to the instances, and records their results in the `attempts` for the properties that are `due`.
    fn resume(
        &mut self,
        due: &[Target<'_>],
        draft: &mut Draft<'_>,
        attempts: &mut [Attempt],
        budget: &Budget,
    ) -> Result<(), Ending> {
        while attempts.iter().any(Result::is_err) && budget.check().is_ok() {
            let Some(next) = self.next() else {
                attempts.iter_mut().filter(|it| it.is_err()).for_each(|it| *it = Err(Ending::Exhausted));
                break;
            };

            let before = budget.work.left();
            let open = &mut self.open[next];
            let goes_on = open.take_slice(self.problem, due, draft, attempts, budget)?;
            let work = 1 + before - budget.work.left();
            open.work += work;
            self.spent += work;
            if !goes_on {
                self.open.remove(next);
            }
            self.free_memory();
        }
        Ok(())
    }

    /// Gives up the largest search, if all together need too much memory.
    fn free_memory(&mut self) {
        let bytes =
            self.open.iter().map(|open| open.search.as_ref().map_or(0, KeptSearch::bytes)).collect_vec();
        let own_limit = self.problem.tuning.memory.and_then(|limit| usize::try_from(limit / 2).ok());
        if bytes.iter().sum::<usize>() > own_limit.unwrap_or(MEMORY).min(MEMORY)
            && let Some(largest) = bytes.iter().position_max()
        {
            self.open.remove(largest);
        }
    }
}

impl<'s> Open<'s> {
    /// Encodes the instance or resumes its search. Returns whether further slices can decide a property in it.
    fn take_slice(
        &mut self,
        problem: &Problem<'s>,
        due: &[Target<'_>],
        draft: &mut Draft<'_>,
        attempts: &mut [Attempt],
        budget: &Budget,
    ) -> Result<bool, Ending> {
        let mut open = attempts.iter().positions(Result::is_err).collect_vec();
        open.retain(|index| !draft.task(due[*index].id).is_cleared(&self.tree));
        let wanted = open.iter().map(|index| due[*index].id).collect_vec();
        if wanted.is_empty() {
            return Ok(false);
        }

        // A search cannot take on a further property, since it has not tested that in its earlier states.
        self.search.take_if(|search| wanted.iter().any(|id| !search.properties.contains(id)));
        let slice = MIN_SLICE.max(self.work / SLICE_PARTS);
        let Some(search) = &mut self.search else {
            return self.encode(problem, wanted, draft, budget);
        };
        let seen = draft.observations();
        let searched = budget.bounded(slice, |it| metered(it, INSTANCES, |it| search.resume(seen, it)));

        let counts = counts_of(problem.subject.architecture(), &self.tree);
        debug!("novelty: {} states with the sizes {counts:?} (work {})", searched.states, self.work);

        let mut goes_on = false;
        for (id, found) in search.properties.iter().zip_eq(searched.found) {
            let Some(&index) = open.iter().find(|index| due[**index].id == *id) else { continue };
            match found? {
                Status::Proved(()) => draft.add(Fact::Cleared(*id, self.tree.clone())),
                Status::Violated(found) => {
                    attempts[index] = Ok(problem.shrunk(*id, found, draft, budget)?.into())
                }
                Status::Unknown(why) => goes_on |= is_pause(&why),
            }
        }
        Ok(goes_on)
    }

    /// Starts the search for the `wanted` properties. Returns `false` if the instance cannot be searched.
    fn encode(
        &mut self,
        problem: &Problem<'s>,
        wanted: Vec<PropertyId>,
        draft: &mut Draft<'_>,
        budget: &Budget,
    ) -> Result<bool, Ending> {
        // An encoding cannot be resumed, so each attempt gets as much work as the earlier ones together.
        let start = |budget: &Budget| match try_unfold(
            problem.subject.architecture(),
            &self.tree,
            MAX_TRANSITIONS,
            budget,
        ) {
            Ok(net) => KeptSearch::new(problem.sweep(1), net, wanted, draft.observations(), budget),
            Err(reason) => Ok(Err(not_enumerated(reason))),
        };
        let started = budget.bounded(self.work + 4 * MIN_SLICE, |budget| metered(budget, INSTANCES, start));

        match started? {
            Ok(search) => self.search = Some(search),
            Err(why) => return Ok(is_pause(&why)),
        }
        Ok(true)
    }
}
