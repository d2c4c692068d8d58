//! The search for a run that fits a description, which replays both traces and the counterexamples of engines.
//!
//! A described step may have several targets. All runs that fit are followed in lockstep, until the [`Guide`] accepts one.

use std::collections::BTreeSet;

use itertools::Itertools;
use paramcheck_base::limits::{Budget, Stop};
use paramcheck_interface::{End, Halt, Mismatch, Run, Semantics};
use rustc_hash::{FxHashMap, FxHashSet};

use super::mismatch;

/// The maximum number of runs that are followed at once.
const MAX_BRANCHES: usize = 10_000;
/// The maximum number of times that a cycle is repeated.
const MAX_ROUNDS: usize = 200;

/// The description of a run. Its methods return [`Halt::Rejected`] to give up one run, but not the search.
pub(crate) trait Guide<S: Semantics> {
    /// The result for an accepted run.
    type Found;

    /// Returns the steps from `state` that fit the description at `position`. There must be at least one.
    fn steps(&self, semantics: &mut S, state: &S::State, position: usize) -> Result<Vec<Successor<S>>, Halt>;

    /// Accepts a complete run, whose end is a loop or still open.
    fn accept(
        &self,
        semantics: &mut S,
        run: Run<S::State, S::Step>,
        last: &S::State,
    ) -> Result<Self::Found, Halt>;
}

/// A step and its target.
pub(crate) struct Successor<S: Semantics> {
    pub(crate) step: S::Step,
    pub(crate) target: S::State,
}

/// The shape of the wanted run.
pub(crate) struct Shape<'a, State> {
    pub(crate) initial: &'a State,
    /// The number of described steps.
    pub(crate) length: usize,
    /// For a lasso, the number of steps before the cycle.
    pub(crate) prefix: Option<usize>,
    /// Whether the cycle may be repeated until a state recurs.
    pub(crate) may_repeat: bool,
    /// Whether acceptance may depend on the states along the run.
    pub(crate) is_judged: bool,
}

/// Returns the result for the first run that `guide` accepts. Fails with [`Stop::Work`] if too many runs fit.
pub(crate) fn find<S: Semantics, G: Guide<S>>(
    semantics: &mut S,
    guide: &G,
    shape: &Shape<'_, S::State>,
    budget: &Budget,
) -> Result<G::Found, Mismatch> {
    let mut merge = Merge::SameState;
    loop {
        let first = Branch { state: shape.initial.clone(), rounds: Vec::new(), history: 0, last: None };
        let mut search = Search {
            semantics,
            guide,
            shape,
            budget,
            merge,
            branches: vec![first],
            taken: Vec::new(),
            has_merged: false,
            is_cut: false,
            position: 0,
            problem: String::new(),
        };
        if let Some(found) = search.run().map_err(|halt| mismatch(search.position, halt))? {
            return Ok(found);
        }

        // A semantics whose budget is exhausted may have omitted a step, so a mismatch would be spurious.
        budget.check().map_err(Mismatch::Stopped)?;
        if shape.is_judged && search.has_merged && merge == Merge::SameState {
            merge = Merge::SameHistory;
        } else if search.is_cut {
            return Err(Mismatch::Stopped(Stop::Work));
        } else {
            return Err(Mismatch::Invalid { replayed: search.position, message: search.problem });
        }
    }
}

/// The criterion for following only one of several runs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Merge {
    /// They lead to the same state. This is fast, but may keep an unfair run and drop a fair one.
    SameState,
    /// They also have the same enabled steps at each position.
    SameHistory,
}

/// A run that fits the steps so far.
struct Branch<State> {
    state: State,
    /// The state in which each round of the cycle began.
    rounds: Vec<State>,
    /// A number for the sequence of enabled steps along the run.
    history: usize,
    /// The position of the last step in [`Search::taken`].
    last: Option<usize>,
}

/// A step of a branch, and the position of the step before it.
struct Taken<Step> {
    step: Step,
    previous: Option<usize>,
}

struct Search<'a, S: Semantics, G> {
    semantics: &'a mut S,
    guide: &'a G,
    shape: &'a Shape<'a, S::State>,
    budget: &'a Budget,
    merge: Merge,
    branches: Vec<Branch<S::State>>,
    taken: Vec<Taken<S::Step>>,
    /// Whether a run was dropped in favor of another.
    has_merged: bool,
    /// Whether a run was dropped because of a limit.
    is_cut: bool,
    /// The number of steps of the longest branch so far.
    position: usize,
    /// The reason why the latest run was rejected.
    problem: String,
}

impl<S: Semantics, G: Guide<S>> Search<'_, S, G> {
    fn run(&mut self) -> Result<Option<G::Found>, Halt> {
        let Shape { length, prefix, .. } = *self.shape;
        for position in 0..prefix.unwrap_or(length).min(length) {
            self.advance(position)?;
        }
        if let Some(prefix) = prefix {
            return self.cycle(prefix);
        }

        for branch in std::mem::take(&mut self.branches) {
            if let Some(found) = self.accept(&branch, End::Open)? {
                return Ok(Some(found));
            }
        }
        Ok(None)
    }

    /// Takes the steps after `prefix` until a state recurs.
    fn cycle(&mut self, prefix: usize) -> Result<Option<G::Found>, Halt> {
        let Shape { length, may_repeat, .. } = *self.shape;
        let rounds = if prefix >= length {
            0
        } else if may_repeat {
            MAX_ROUNDS
        } else {
            1
        };
        for _ in 0..rounds {
            for branch in &mut self.branches {
                branch.rounds.push(branch.state.clone());
            }
            for position in prefix..length {
                self.advance(position)?;
            }

            for branch in std::mem::take(&mut self.branches) {
                let Some(round) = branch.rounds.iter().position(|first| *first == branch.state) else {
                    self.branches.push(branch);
                    continue;
                };
                let from = prefix + round * (length - prefix);
                if let Some(found) = self.accept(&branch, End::Loop { from })? {
                    return Ok(Some(found));
                }
            }
        }

        if !self.branches.is_empty() {
            self.is_cut |= rounds == MAX_ROUNDS;
            self.problem = "the cycle does not return to the state in which it began".to_owned();
        }
        Ok(None)
    }

    /// Extends each branch by the steps that fit the description at `position`.
    fn advance(&mut self, position: usize) -> Result<(), Halt> {
        let mut seen = FxHashSet::default();
        let mut histories = FxHashMap::default();
        for branch in std::mem::take(&mut self.branches) {
            self.budget.check()?;
            let successors = self.guide.steps(self.semantics, &branch.state, position);
            let Some(successors) = self.unless_rejected(successors)? else { continue };

            let unused = histories.len();
            let history = *histories.entry((branch.history, self.offers(&branch.state)?)).or_insert(unused);
            for Successor { step, target } in successors {
                if self.branches.len() == MAX_BRANCHES {
                    self.is_cut = true;
                } else if seen.insert((target.clone(), branch.rounds.last().cloned(), history)) {
                    let last = Some(self.taken.len());
                    self.taken.push(Taken { step, previous: branch.last });
                    self.branches.push(Branch {
                        state: target,
                        rounds: branch.rounds.clone(),
                        history,
                        last,
                    });
                } else {
                    self.has_merged = true;
                }
            }
        }

        self.position += usize::from(!self.branches.is_empty());
        Ok(())
    }

    /// Returns the labels of the enabled steps, if they distinguish branches.
    fn offers(&mut self, state: &S::State) -> Result<BTreeSet<String>, Halt> {
        if self.merge == Merge::SameState {
            return Ok(BTreeSet::new());
        }
        let steps = self.semantics.enabled(state, 0..u64::MAX)?.steps;
        Ok(steps.iter().map(|step| self.semantics.event(state, step).label).collect())
    }

    /// Offers the run of `branch` to the guide.
    fn accept(&mut self, branch: &Branch<S::State>, end: End) -> Result<Option<G::Found>, Halt> {
        let positions = std::iter::successors(branch.last, |position| self.taken[*position].previous);
        let mut steps = positions.map(|position| self.taken[position].step.clone()).collect_vec();
        steps.reverse();

        let run = Run { initial: self.shape.initial.clone(), steps, end };
        let accepted = self.guide.accept(self.semantics, run, &branch.state);
        self.unless_rejected(accepted)
    }

    fn unless_rejected<T>(&mut self, result: Result<T, Halt>) -> Result<Option<T>, Halt> {
        match result {
            Err(Halt::Rejected(problem)) => {
                self.problem = problem;
                Ok(None)
            }
            other => other.map(Some),
        }
    }
}
