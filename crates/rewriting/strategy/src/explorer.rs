//! Bounded exploration of concrete instances for one property. It guides the engines and checks whether their
//! potential counterexamples are reachable.

use paramcheck_base::limits::{Budget, Stop};
use paramcheck_explicit::breadth_first::End;
use paramcheck_explicit::result::Limits;
use paramcheck_rewriting_automata::outcome::BoundedExplorer;
use paramcheck_rewriting_automata::strategy::SHALLOW_STATES;
use paramcheck_rewriting_rules::error::NamedError;
use paramcheck_rewriting_rules::system::System;
use paramcheck_rewriting_rules::tree::{RewritingTree, TreeMarking};
use paramcheck_rewriting_successors::nets::system::Reach;
use paramcheck_rewriting_successors::nets::system::search::{Reduction, Until, explore_net, find_directed};
use paramcheck_rewriting_successors::nets::system::trace::{ReachedError, Trace};
use paramcheck_rewriting_unfolding::marking::{self, Marking};
use paramcheck_rewriting_unfolding::net::Net;
use paramcheck_rewriting_unfolding::unfold::{NotUnfolded, check_tree, try_unfold};

use crate::PotentialCounterexample;

/// The state limit of each strategy for deep searches, before the full limit is used.
const NEAR_STATES: usize = 50_000;

/// Explores concrete instances for one property.
pub(crate) struct Explorer<'a> {
    pub(crate) system: &'a System,
    pub(crate) error: &'a NamedError,
    threads: usize,
    /// Whether an instance is known not to reach the error.
    pub(crate) is_known_safe: &'a dyn Fn(&RewritingTree) -> bool,
    pub(crate) budget: &'a Budget,
    /// An instance that reaches the error, once one was found.
    pub(crate) reached: Option<Box<ReachedError>>,
    /// The last instance explored without reaching the error, and whether its exploration was exhaustive.
    last: Option<(RewritingTree, bool)>,
}

impl<'a> Explorer<'a> {
    pub(crate) fn new(system: &'a System, error: &'a NamedError, threads: usize, budget: &'a Budget) -> Self {
        Explorer { system, error, threads, is_known_safe: &|_| false, budget, reached: None, last: None }
    }

    /// Checks whether the instance of `tree` reaches the error, visiting at most `max_states` states per
    /// search. Tries a short breadth-first search, then one with symmetry reduction, then a search directed
    /// at the error marking `target`, and finally symmetry reduction with the full limit.
    ///
    /// # Errors
    /// The budget is exhausted.
    pub(crate) fn reach(
        &mut self,
        tree: &RewritingTree,
        target: &Marking,
        max_states: usize,
    ) -> Result<Reach, Stop> {
        let of_whole = |whole| if whole { Reach::Unreached } else { Reach::Undecided };
        if let Some((last, whole)) = &self.last
            && last == tree
            && (*whole || max_states <= SHALLOW_STATES)
        {
            return Ok(of_whole(*whole));
        }
        let net = match try_unfold(self.system, tree, usize::MAX, self.budget) {
            Ok(net) => net,
            Err(NotUnfolded::Stopped(stop)) => return Err(stop),
            Err(NotUnfolded::TooLarge) => return Ok(Reach::Undecided),
        };
        let mut reach =
            self.breadth_first(tree, &net, Reduction::default(), max_states.min(SHALLOW_STATES))?;
        if reach == Reach::Undecided && self.reached.is_none() {
            reach = self.far(tree, &net, target, max_states)?;
        }
        if self.reached.is_none() {
            self.last = Some((tree.clone(), reach == Reach::Unreached));
        }
        Ok(reach)
    }

    /// Runs the deeper searches, after a short breadth-first search was inconclusive.
    fn far(
        &mut self,
        tree: &RewritingTree,
        net: &Net,
        target: &Marking,
        max_states: usize,
    ) -> Result<Reach, Stop> {
        let near = max_states.min(NEAR_STATES);
        let reach = self.breadth_first(tree, net, Reduction::Symmetry, near)?;
        if reach != Reach::Undecided {
            return Ok(reach);
        }
        let formula = &self.error.formula;
        let found = find_directed(self.system, net, formula, target, near, self.budget)?;
        if let Some(trace) = found.path {
            self.found(tree, net, trace, false);
            return Ok(Reach::Reached);
        }
        match found.incomplete {
            None if found.undecided == 0 => Ok(Reach::Unreached),
            _ if max_states > near => self.breadth_first(tree, net, Reduction::Symmetry, max_states),
            _ => Ok(Reach::Undecided),
        }
    }

    /// Searches the first `max_states` markings in breadth-first order for the error.
    fn breadth_first(
        &mut self,
        tree: &RewritingTree,
        net: &Net,
        reduction: Reduction,
        max_states: usize,
    ) -> Result<Reach, Stop> {
        let limits = Limits { max_states, threads: self.threads, ..Limits::new(self.budget) };
        let mut found =
            explore_net(self.system, net, &[&self.error.formula], reduction, &limits, Until::Reached);
        let reach = found.reach(0);
        match found.errors.pop().and_then(|error| error.trace) {
            Some(trace) => self.found(tree, net, trace, true),
            None => {
                if let End::Stopped(stop) = found.end {
                    return Err(stop);
                }
            }
        }
        Ok(reach)
    }

    fn found(&mut self, tree: &RewritingTree, net: &Net, trace: Trace, is_shortest: bool) {
        let tree = tree.clone();
        let net = net.clone();
        self.reached = Some(Box::new(ReachedError { tree, net, trace, is_shortest }));
    }

    /// Validates an engine's potential counterexample. Returns `None` if it is not a marking of an instance
    /// of this system, or is known not to satisfy the error condition.
    ///
    /// # Errors
    /// The budget is exhausted, including the grace period for evidence.
    pub(crate) fn potential_counterexample(
        &self,
        tree: RewritingTree,
        marking: &TreeMarking,
    ) -> Result<Option<PotentialCounterexample>, Stop> {
        if check_tree(self.system, &tree).is_err() {
            return Ok(None);
        }
        let net = match try_unfold(self.system, &tree, usize::MAX, &self.budget.for_evidence()) {
            Ok(net) => net,
            Err(NotUnfolded::Stopped(stop)) => return Err(self.budget.check().err().unwrap_or(stop)),
            // Cannot happen, because no size bound was given.
            Err(NotUnfolded::TooLarge) => return Ok(None),
        };
        let Some(marking) = marking::from_tree(&net, marking) else { return Ok(None) };
        let is_error = marking::evaluate(self.system, &net, &self.error.formula, &marking);
        let potential_counterexample =
            PotentialCounterexample { tree, net, marking, reach: Reach::Undecided };
        Ok((is_error != Some(false)).then_some(potential_counterexample))
    }
}

impl BoundedExplorer for Explorer<'_> {
    fn confirms(&mut self, tree: &RewritingTree, marking: &TreeMarking, states: usize) -> bool {
        if (self.is_known_safe)(tree) {
            return false;
        }
        // An exhausted budget confirms nothing.
        let Ok(Some(found)) = self.potential_counterexample(tree.clone(), marking) else { return false };
        self.reach(tree, &found.marking, states) == Ok(Reach::Reached)
    }
}
