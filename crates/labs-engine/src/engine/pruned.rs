//! A search by several processes in which runs end where they go wrong: for bounded runs and for bad prefixes.
//!
//! The caller makes successors of its own from those of a space. A violation comes before a fault, and a limit
//! hides a fault, as in the searches of one process that this stands for.

use paramcheck_explore::breadth_first::Exploration;
use paramcheck_explore::legacy::TransitionSystem;
use paramcheck_explore::system::{Goal, State};

use super::{Options, Reason, reason, search};
use crate::Unfit;
use crate::search::path::Path;
use crate::space::Space;
use crate::step::Scratch;

/// Is given an action and where it leads; says whether more are wanted.
pub(super) type Each<'a, S> = &'a mut dyn FnMut(u32, S) -> bool;

/// As [`TransitionSystem::successors_while`].
type Successors<'a, S> = dyn Fn(&S, &mut Scratch, Each<'_, S>) -> usize + Sync + 'a;

/// What is searched. States that are violated or faulty must have no successors.
pub(super) struct Pruned<'a, 'm, S> {
    pub(super) space: &'a Space<'m, S>,
    pub(super) initial: &'a [S],
    pub(super) max_depth: Option<usize>,
    pub(super) successors: &'a Successors<'a, S>,
    /// Whether a run that ends in a state is a violation.
    pub(super) is_violated: &'a (dyn Fn(&S) -> bool + Sync),
    /// Whether a run has left the language in a state, or a formula has no value there.
    pub(super) is_faulty: &'a (dyn Fn(&S) -> bool + Sync),
}

/// What all processes have found. Paths are shortest.
pub(super) enum Found<S> {
    Violation(Path<S>, Exploration<S>),
    Fault(Path<S>),
    Nothing(Exploration<S>),
    Unknown(Reason),
}

impl<S: State> Pruned<'_, '_, S> {
    /// Searches with the job of the space, whose name must determine all of this.
    pub(super) fn search(&self, options: &Options) -> Result<Found<S>, Unfit> {
        let (space, options) = (self.space, search(options, true));
        let found = space.search_in(self, "violated", Goal::of_dead(self.is_violated), &options);
        space.check()?;
        if let Some(path) = found.trace_to_goal(self, 0, options.threads) {
            return Ok(Found::Violation(path, found));
        }
        if let Some(reason) = reason(found.end) {
            return Ok(Found::Unknown(reason));
        }
        if !space.has_found("is faulty", &found, self.is_faulty)? {
            return Ok(Found::Nothing(found));
        }
        drop(found);
        let found = space.search_in(self, "faulty", Goal::of_dead(self.is_faulty), &options);
        space.check()?;
        let unknown = Found::Unknown(reason(found.end).unwrap_or(Reason::States));
        Ok(found.trace_to_goal(self, 0, options.threads).map_or(unknown, Found::Fault))
    }
}

impl<S: State> TransitionSystem for Pruned<'_, '_, S> {
    type State = S;
    type Scratch = Scratch;

    fn initial(&self) -> Vec<S> {
        self.initial.to_vec()
    }

    fn successors(
        &self,
        state: &S,
        _: Option<u32>,
        scratch: &mut Scratch,
        each: &mut impl FnMut(u32, S),
    ) -> usize {
        (self.successors)(state, scratch, &mut |action, next| {
            each(action, next);
            true
        })
    }

    fn successors_while(
        &self,
        state: &S,
        _: Option<u32>,
        scratch: &mut Scratch,
        each: &mut impl FnMut(u32, S) -> bool,
    ) -> usize {
        (self.successors)(state, scratch, each)
    }

    /// Only whether there is one: nobody reads the number of transitions, and the last level is often the largest.
    fn successor_count(&self, state: &S, scratch: &mut Scratch) -> usize {
        (self.successors)(state, scratch, &mut |_, _| false)
    }

    fn max_depth(&self) -> Option<usize> {
        self.max_depth
    }

    fn is_cut(&self) -> bool {
        self.space.is_cut()
    }

    fn weight(&self) -> usize {
        self.space.weight()
    }
}
